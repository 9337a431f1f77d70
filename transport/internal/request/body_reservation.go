package request

import (
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

// This file decodes the JSON of a claim, of a quote (a claim that is only priced), and of a change to a hold. A claim is for one
// event, or has a list of items, one for each event. A Fields is a JSON object whose fields are read by name. It records the first
// error instead of returning it, and the caller checks once with Done.

// MaxTTLSeconds is the longest that a hold may last. The engine grants more than an hour only to operators.
const MaxTTLSeconds = int64(engine.MaxLongHold / time.Second)

var (
	modes = []engine.Mode{engine.ModeDirect, engine.ModeSkipLocked, engine.ModeOptimistic, engine.ModeLease, engine.ModeQueue, engine.ModeAuto}

	acceptances    = []engine.Accept{engine.AcceptExact, engine.AcceptSuggest, engine.AcceptSubstitute}
	orphanPolicies = []engine.Orphans{engine.OrphansAllow, engine.OrphansAvoid, engine.OrphansForbid}
)

// ofOneEvent names the fields that are about one event. If a request has items, these fields are in each item.
var ofOneEvent = []string{"event_id", "seat_ids", "seats", "best", "areas", "ticket_types", "voucher", "expected", "if_version", "channel_key"}

// Reservation reads a claim. claimant reads its holder.
func Reservation(body *Fields, claimant func() string) engine.HoldRequest {
	var req engine.HoldRequest
	if body.Has("items") {
		body.Forbid("must be in each of items instead", ofOneEvent...)
		body.Forbid("cannot be combined with items", "package", "through")
		req.Items = Objects(body, "items", readItem)
		req.AnyOf = body.Flag("any_of", false)
		req.SameSeats = body.Flag("same_seats", false)
	} else {
		body.Forbid("is for requests with items only", "any_of", "same_seats")
		it := readItem(body)
		req.EventID = it.EventID
		req.SeatIDs = it.SeatIDs
		req.Areas = it.Areas
		req.Best = it.Best
		req.Expected = it.Expected
		req.IfVersion = it.IfVersion
		req.ChannelKey = it.ChannelKey
		req.Tickets = it.Tickets
		req.Voucher = it.Voucher
		req.Package = body.OptionalText("package")
		req.Through = body.OptionalText("through")
	}
	req.HolderID = claimant()
	req.TTL = time.Duration(body.OptionalInteger("ttl_seconds", 1, MaxTTLSeconds)) * time.Second
	req.Mode = Choice(body, "mode", modes...)
	req.Accept = Choice(body, "accept", acceptances...)
	req.Orphans = Choice(body, "orphans", orphanPolicies...)
	req.Tier = body.OptionalText("tier")
	return req
}

// Quote reads a claim for one event, a package or a span that is only to be priced. A voucher may come alone.
func Quote(body *Fields) engine.QuoteRequest {
	body.Forbid("is not for a quote, which prices the places of one event, a package or a span", "items", "expected", "if_version")
	var it engine.ItemRequest
	if body.Has("voucher") && !slices.ContainsFunc([]string{"seat_ids", "seats", "best", "areas"}, body.Has) {
		it.EventID, it.Voucher = body.Text("event_id"), body.Text("voucher")
	} else {
		it = readItem(body)
	}
	return engine.QuoteRequest{
		EventID: it.EventID, SeatIDs: it.SeatIDs, Areas: it.Areas, Best: it.Best, Tickets: it.Tickets, Voucher: it.Voucher, ChannelKey: it.ChannelKey,
		Orphans: Choice(body, "orphans", orphanPolicies...), Package: body.OptionalText("package"), Through: body.OptionalText("through"),
	}
}

// HoldChange reads a change of a hold. An empty list or code removes what the hold has.
func HoldChange(body *Fields) (r engine.HoldChange) {
	if !slices.ContainsFunc([]string{"seat_ids", "seats", "best", "areas", "voucher", "reprice", "waive_fees"}, body.Has) { // the counter's route reads the last
		body.Refuse("seat_ids", "is missing: a change needs seat_ids, seats, best, areas, voucher or reprice")
	}
	switch {
	case body.Has("seats"):
		body.Forbid("cannot be combined with seats", "seat_ids")
		r.Tickets = objectsOrNone(body, "seats", readSeat)
		r.SeatIDs = new(make([]string, len(r.Tickets)))
		for i, seat := range r.Tickets {
			(*r.SeatIDs)[i] = seat.SeatID
		}
	case body.Has("seat_ids"):
		r.SeatIDs = new(body.Texts("seat_ids"))
	}
	if body.Has("areas") {
		r.Areas = new(objectsOrNone(body, "areas", func(area *Fields) engine.AreaRequest {
			a := Area(area)
			r.Tickets = append(r.Tickets, readTicketTypes(area, a.AreaID)...)
			return a
		}))
	}
	if body.Has("best") {
		best := body.Object("best")
		r.Tickets = append(r.Tickets, readTicketTypes(best, "")...)
		r.Best = Best(best)
	}
	if body.Has("voucher") {
		r.Voucher = new(body.TextOrEmpty("voucher"))
	}
	r.Reprice = body.Flag("reprice", false)
	r.ChannelKey = body.OptionalText("channel_key")
	r.FencingToken = uint64(body.OptionalInteger("fencing_token", 1, MaxExact))
	return r
}

// objectsOrNone reads a list of objects, each with read. Unlike Objects, it accepts an empty list.
func objectsOrNone[T any](body *Fields, name string, read func(*Fields) T) []T {
	if body.TakeEmptyList(name) {
		return []T{}
	}
	return Objects(body, name, read)
}

// readItem reads what is wanted of one event: seats by id or the best free ones, with or without places in areas, or
// only places in areas.
func readItem(body *Fields) engine.ItemRequest {
	it := engine.ItemRequest{EventID: body.Text("event_id")}
	switch {
	case body.Has("best"):
		body.Forbid("cannot be used with best", "seat_ids", "seats", "expected")
		best := body.Object("best")
		it.Tickets = readTicketTypes(best, "")
		it.Best = Best(best)
	case body.Has("seats"):
		if body.Has("seat_ids") {
			body.Refuse("seats", "cannot be combined with seat_ids")
		}
		readSeats(body, &it)
	case body.Has("seat_ids") || !body.Has("areas"):
		it.SeatIDs = body.Texts("seat_ids")
	}
	it.Areas = OptionalObjects(body, "areas", func(area *Fields) engine.AreaRequest {
		a := Area(area)
		it.Tickets = append(it.Tickets, readTicketTypes(area, a.AreaID)...)
		return a
	})
	it.Tickets = append(it.Tickets, readTicketTypes(body, "")...)
	it.Voucher = body.OptionalText("voucher")
	it.Expected = OptionalObjects(body, "expected", readExpected)
	it.IfVersion = body.OptionalVersion("if_version")
	it.ChannelKey = body.OptionalText("channel_key")
	return it
}

// Area reads a number of places in a standing area.
func Area(body *Fields) engine.AreaRequest {
	return engine.AreaRequest{AreaID: body.Text("area_id"), Quantity: int(body.Integer("quantity", 1, engine.MaxSeatsPerHold))}
}

func readExpected(body *Fields) engine.SeatVersion {
	return engine.SeatVersion{SeatID: body.Text("seat_id"), Version: uint64(body.Integer("version", 0, MaxExact))}
}

// Best reads the criteria for the best seats. The caller has read their ticket types, if it accepts any.
func Best(body *Fields) *engine.BestRequest {
	best := &engine.BestRequest{
		Quantity:    int(body.Integer("quantity", 1, engine.MaxSeatsPerHold)),
		Category:    body.OptionalText("category"),
		Section:     body.OptionalText("section"),
		Apart:       !body.Flag("adjacent", true),
		AcrossAisle: body.Flag("across_aisle", false),
		Accessible:  int(body.OptionalInteger("accessible", 0, engine.MaxSeatsPerHold)),
		Companion:   int(body.OptionalInteger("companion", 0, engine.MaxSeatsPerHold)),
	}
	switch {
	case !body.Has("near"):
	case body.IsText("near"):
		best.Near = body.Text("near")
	default:
		near := body.Object("near")
		best.NearPoint = &engine.Point{X: near.Number("x"), Y: near.Number("y")}
		_ = near.Done() // the whole body's Done returns this error too; the same holds for best
	}
	_ = body.Done()
	return best
}
