package request

import (
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

// MaxTTLSeconds is the longest that a hold may last. The engine grants more than an hour only to operators.
const MaxTTLSeconds = int64(engine.MaxLongHold / time.Second)

var (
	modes = []engine.Mode{engine.ModeDirect, engine.ModeSkipLocked, engine.ModeOptimistic, engine.ModeLease, engine.ModeQueue, engine.ModeAuto}

	acceptances    = []engine.Accept{engine.AcceptExact, engine.AcceptSuggest, engine.AcceptSubstitute}
	orphanPolicies = []engine.Orphans{engine.OrphansAllow, engine.OrphansAvoid, engine.OrphansForbid}
)

// ofOneEvent names the fields that move into each item if a request has items.
var ofOneEvent = []string{"event_id", "stock_id", "seat_ids", "seats", "best", "areas", "counts", "ticket_types", "voucher", "expected", "if_version", "channel_key"}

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
		item := readItem(body)
		req.EventID = item.EventID
		req.SeatIDs = item.SeatIDs
		req.Areas = item.Areas
		req.Best = item.Best
		req.Expected = item.Expected
		req.IfVersion = item.IfVersion
		req.ChannelKey = item.ChannelKey
		req.Tickets = item.Tickets
		req.Voucher = item.Voucher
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

func Quote(body *Fields) engine.QuoteRequest {
	body.Forbid("is not for a quote, which prices the places of one event, a package or a span", "items", "expected", "if_version")
	var item engine.ItemRequest
	onlyVoucher := body.Has("voucher") && !slices.ContainsFunc([]string{"seat_ids", "seats", "best", "areas", "counts"}, body.Has)
	if onlyVoucher {
		item.EventID = readEventID(body)
		item.Voucher = body.Text("voucher")
	} else {
		item = readItem(body)
	}
	return engine.QuoteRequest{
		EventID: item.EventID, SeatIDs: item.SeatIDs, Areas: item.Areas, Best: item.Best, Tickets: item.Tickets, Voucher: item.Voucher, ChannelKey: item.ChannelKey,
		Orphans: Choice(body, "orphans", orphanPolicies...), Package: body.OptionalText("package"), Through: body.OptionalText("through"),
	}
}

// HoldChange reads a change of a hold. An empty list or voucher code removes those things from the hold.
func HoldChange(body *Fields) (change engine.HoldChange) {
	// waive_fees counts as a change, although only the route for sales at the counter reads it.
	if !slices.ContainsFunc([]string{"seat_ids", "seats", "best", "areas", "counts", "voucher", "reprice", "waive_fees"}, body.Has) {
		body.Refuse("seat_ids", "is missing: a change needs seat_ids, seats, best, areas, counts, voucher or reprice")
	}
	switch {
	case body.Has("seats"):
		body.Forbid("cannot be combined with seats", "seat_ids")

		change.Tickets = objectsOrNone(body, "seats", readSeat)
		change.SeatIDs = new(make([]string, len(change.Tickets)))
		for i, seat := range change.Tickets {
			(*change.SeatIDs)[i] = seat.SeatID
		}
	case body.Has("seat_ids"):
		change.SeatIDs = new(body.Texts("seat_ids"))
	}

	if body.Has("counts") {
		change.Areas = new(readBasket(body, 0))
	}

	if body.Has("areas") {
		change.Areas = new(objectsOrNone(body, "areas", func(area *Fields) engine.AreaRequest {
			a := Area(area)
			change.Tickets = append(change.Tickets, readChangedTypes(area, a.AreaID)...)
			return a
		}))
	}
	if body.Has("best") {
		best := body.Object("best")
		change.Tickets = append(change.Tickets, readChangedTypes(best, "")...)
		change.Best = Best(best)
	}
	if body.Has("voucher") {
		change.Voucher = new(body.TextOrEmpty("voucher"))
	}
	change.Reprice = body.Flag("reprice", false)
	change.ChannelKey = body.OptionalText("channel_key")
	change.FencingToken = uint64(body.OptionalInteger("fencing_token", 1, MaxExact))
	return change
}

// readChangedTypes returns an untyped entry for ticket_types without tickets. That asks for the base price, which the engine must
// tell from an omitted field.
func readChangedTypes(body *Fields, areaID string) []engine.TicketRequest {
	isNamed := body.Has("ticket_types")
	tickets := readTicketTypes(body, areaID)
	if isNamed && len(tickets) == 0 {
		return []engine.TicketRequest{{AreaID: areaID}}
	}
	return tickets
}

func objectsOrNone[T any](body *Fields, name string, read func(*Fields) T) []T {
	if body.TakeEmptyList(name) {
		return []T{}
	}
	return Objects(body, name, read)
}

func readItem(body *Fields) engine.ItemRequest {
	item := engine.ItemRequest{EventID: readEventID(body)}
	hasCounts := body.Has("counts")
	switch {
	case body.Has("best"):
		body.Forbid("cannot be used with best", "seat_ids", "seats", "expected")
		best := body.Object("best")
		item.Tickets = readTicketTypes(best, "")
		item.Best = Best(best)
	case body.Has("seats"):
		if body.Has("seat_ids") {
			body.Refuse("seats", "cannot be combined with seat_ids")
		}
		readSeats(body, &item)
	case body.Has("seat_ids") || !(hasCounts || body.Has("areas")):
		item.SeatIDs = body.Texts("seat_ids")
	}
	if hasCounts {
		item.Areas = readBasket(body, 1)
	} else {
		item.Areas = OptionalObjects(body, "areas", func(area *Fields) engine.AreaRequest {
			a := Area(area)
			item.Tickets = append(item.Tickets, readTicketTypes(area, a.AreaID)...)
			return a
		})
	}
	item.Tickets = append(item.Tickets, readTicketTypes(body, "")...)
	item.Voucher = body.OptionalText("voucher")
	item.Expected = OptionalObjects(body, "expected", readExpected)
	item.IfVersion = body.OptionalVersion("if_version")
	item.ChannelKey = body.OptionalText("channel_key")
	return item
}

func Area(body *Fields) engine.AreaRequest {
	return engine.AreaRequest{AreaID: body.Text("area_id"), Quantity: int(body.Integer("quantity", 1, engine.MaxSeatsPerHold))}
}

func readExpected(body *Fields) engine.SeatVersion {
	return engine.SeatVersion{SeatID: body.Text("seat_id"), Version: uint64(body.Integer("version", 0, MaxExact))}
}

// Best reads the criteria for the best seats. The caller must have read their ticket types, if it accepts any.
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
		_ = near.Done()
	}
	_ = body.Done()
	return best
}
