package engine

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/vouchers"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// This file converts the names in a claim, such as seat ids, areas and ticket types, to the numbers that the log uses.

// itemBuilder converts an ItemRequest to the log's form.
type itemBuilder struct {
	ref     *catalog.Event
	in      ItemRequest // a pointer would make every request escape to the heap
	found   []uint32    // the result of chart.Index.FindAll for in.SeatIDs, which the item keeps; nil: they are not found yet
	mode    Mode
	routed  bool // the router chose the mode, so the request cannot contradict it
	accept  Accept
	orphans Orphans
	path    string // of the item in the request, with a final dot
}

func (b *itemBuilder) bad(field, format string, args ...any) error {
	return input.Invalid(b.path+field, format, args...)
}

// build sets an empty item, and returns its number of seats and places.
func (b *itemBuilder) build(it *inventory.Item) (people int, err error) {
	it.Event = b.ref.No
	if b.orphans != "" {
		it.Orphans = settings.OrphanPolicies[b.orphans]
	}
	it.IfGone, err = b.ifGone()
	if err != nil {
		return 0, err
	}
	it.Seats, people, err = b.places()
	if err != nil {
		return 0, err
	}
	if b.in.Best != nil {
		it.Best, err = b.best()
		if err != nil {
			return 0, err
		}
		people += b.in.Best.Quantity
		it.IfGone = inventory.GoneRefuse // a search for the best seats has no substitutes
	}
	switch {
	case people == 0:
		return 0, b.bad("seat_ids", "is required, unless the request has best or areas")
	case people > MaxSeatsPerHold:
		return 0, b.bad("seat_ids", "%d seats and places, at most %d are allowed", people, MaxSeatsPerHold)
	}
	if err := b.versions(it); err != nil {
		return 0, err
	}
	if b.in.ChannelKey != "" {
		if err := input.CheckText(b.path+"channel_key", b.in.ChannelKey); err != nil {
			return 0, err
		}
		it.Channel = settings.ChannelHash(b.ref.ID, b.in.ChannelKey)
	}
	return people, nil
}

// ifGone returns what the claim does if seats are taken: what the caller accepts, or else the mode's default.
func (b *itemBuilder) ifGone() (inventory.IfGone, error) {
	switch b.accept {
	case "", AcceptSubstitute:
		if b.mode == ModeSkipLocked {
			return inventory.GoneReplace, nil
		}
		return inventory.GoneRefuse, nil // the caller accepts substitutes, but this mode takes none
	case AcceptExact:
		return inventory.GoneRefuse, nil
	case AcceptSuggest:
		return inventory.GoneSuggest, nil
	}
	return 0, input.Invalid("accept", "%q is not one of exact, suggest, substitute", b.accept)
}

// places returns the seat numbers, followed by one code for each area, which packs the area's number and the quantity.
func (b *itemBuilder) places() (codes []uint32, people int, err error) {
	if b.in.SeatIDs != nil && b.in.Best != nil {
		return nil, 0, b.bad("best", "cannot be combined with seat_ids")
	}
	if len(b.in.SeatIDs) > 0 {
		codes, err = input.Seats(b.ref.Chart, b.in.SeatIDs, MaxSeatsPerHold, b.found)
		if err != nil {
			return nil, 0, input.WithPath(b.path, err)
		}
	}
	people = len(codes)
	if len(b.in.Areas) == 0 {
		return codes, people, nil
	}
	areas, err := areaCodes(b.ref, b.in.Areas, MaxSeatsPerHold, b.path)
	if err != nil {
		return nil, 0, err
	}
	return append(codes, areas...), people + int(inventory.People(areas)), nil
}

// areaCodes returns the ascending codes of the wanted places: see inventory.AreaCode. path prefixes field names in errors.
func areaCodes(ref *catalog.Event, wanted []AreaRequest, maxQuantity int, path string) ([]uint32, error) {
	areas := make([]uint32, 0, len(wanted))
	for i, a := range wanted {
		no, ok := ref.Chart.FindArea(a.AreaID)
		switch {
		case !ok:
			return nil, fmt.Errorf("%w: %s", ErrUnknownArea, a.AreaID)
		case a.Quantity < 1 || a.Quantity > maxQuantity:
			return nil, input.Invalid(fmt.Sprintf("%sareas[%d].quantity", path, i), "%d is not between 1 and %d", a.Quantity, maxQuantity)
		}
		areas = append(areas, inventory.AreaCode(uint32(no), uint32(a.Quantity)))
	}
	slices.Sort(areas)
	for i := 1; i < len(areas); i++ {
		before, _, _ := inventory.SplitCode(areas[i-1])
		if a, _, _ := inventory.SplitCode(areas[i]); a == before {
			return nil, input.Invalid(path+"areas", "area %s is listed twice", ref.Chart.Areas()[a].AreaID)
		}
	}
	return areas, nil
}

// versions sets the versions at which the caller read the seats. The log rejects the claim if a seat has changed since.
func (b *itemBuilder) versions(it *inventory.Item) error {
	if b.in.IfVersion != nil {
		it.Since = *b.in.IfVersion
		it.IfSince = true
	}
	hasVersions := b.in.Expected != nil || it.IfSince
	switch {
	case b.mode == ModeOptimistic && !b.routed && !hasVersions && b.accept != "" && b.accept != AcceptExact:
		return b.bad("accept", "must be exact in mode optimistic")
	case hasVersions && (it.Best != nil || it.IfGone == inventory.GoneReplace):
		return b.bad("expected", "cannot be combined with best or with substitutes")
	case b.in.Expected == nil:
		return nil
	}
	it.Versions = make([]uint64, len(it.Seats))
	seats := len(it.Seats) - len(b.in.Areas)
	if len(b.in.Expected) != seats || len(b.in.Areas) > 0 {
		return b.bad("expected", "has %d versions for %d seats; use if_version for areas", len(b.in.Expected), seats)
	}
	seen := make([]bool, seats)
	for i, x := range b.in.Expected {
		no, ok := b.ref.Chart.Find(x.SeatID)
		at, requested := slices.BinarySearch(it.Seats, no)
		if !ok || !requested || seen[at] {
			return b.bad(fmt.Sprintf("expected[%d].seat_id", i), "%q is not one of seat_ids, or is listed twice", x.SeatID)
		}
		seen[at] = true
		it.Versions[at] = x.Version
	}
	return nil
}

func (b *itemBuilder) best() (*seating.Best, error) {
	in := b.in.Best
	out := &seating.Best{Apart: in.Apart, AcrossAisle: in.AcrossAisle}
	for _, f := range []struct {
		name     string
		v        int
		min, max int
		to       *uint16
	}{
		{"quantity", in.Quantity, 1, MaxSeatsPerHold, &out.Quantity},
		{"accessible", in.Accessible, 0, in.Quantity, &out.Accessible},
		{"companion", in.Companion, 0, in.Quantity - in.Accessible, &out.Companion},
	} {
		if f.v < f.min || f.v > f.max {
			return nil, b.bad("best."+f.name, "%d is not between %d and %d", f.v, f.min, max(f.min, f.max))
		}
		*f.to = uint16(f.v)
	}
	if in.Apart && in.Quantity > inventory.MaxApart {
		return nil, b.bad("best.quantity", "%d: a party that may sit apart has at most %d", in.Quantity, inventory.MaxApart)
	}
	c := b.ref.Chart.Chart()
	if in.Category != "" {
		i := slices.IndexFunc(c.Categories, func(x chart.Category) bool { return x.Name == in.Category })
		if i < 0 {
			return nil, b.bad("best.category", "the chart has no category %q", in.Category)
		}
		out.Category = uint16(i + 1) // from 1, like Section and NearSeat, because 0 means any
	}
	if in.Section != "" {
		i := slices.IndexFunc(c.Sections, func(x chart.Section) bool { return x.Name == in.Section })
		if i < 0 {
			return nil, b.bad("best.section", "the chart has no section %q", in.Section)
		}
		out.Section = uint16(i + 1)
	}
	return out, b.near(out)
}

func (b *itemBuilder) near(out *seating.Best) error {
	in := b.in.Best
	switch {
	case in.Near != "" && in.NearPoint != nil:
		return b.bad("best.near", "must be a seat or a point, not both")
	case in.Near != "":
		no, ok := b.ref.Chart.Find(in.Near)
		if !ok {
			return &UnknownSeatError{SeatIDs: []string{in.Near}}
		}
		out.NearSeat = no + 1
	case in.NearPoint != nil:
		out.NearPoint = true
		out.X, out.Y = b.ref.Scale.ConvertNearest(in.NearPoint.X, in.NearPoint.Y)
	}
	return nil
}

// resolveOne makes the only part of a request for one event that is not sent as a claim: a quote, or a change of a hold.
func (c *claim) resolveOne(ref *catalog.Event, r *HoldRequest) (*claimPart, error) {
	c.firstPart[0] = claimPart{ref: ref, byChannel: len(r.Channels) > 0 && r.ChannelKey == ""}
	c.parts = c.firstPart[:]
	p := &c.parts[0]
	b := itemBuilder{ref: ref, in: r.items()[0], orphans: r.Orphans}
	people, err := b.build(&p.item)
	p.people = int32(people)
	return p, err
}

// termsOrUsual returns a copy of the part's terms; if it needs none, terms that name only the event and its settings.
func (p *claimPart) termsOrUsual() boxoffice.EventTerms {
	if p.terms == nil {
		return boxoffice.EventTerms{Event: p.ref.No, Settings: p.ref.Version}
	}
	t := *p.terms
	t.Types = slices.Clone(t.Types)
	return t
}

// termsBuilder makes the terms of one item: the ticket types and the voucher, which determine its price.
type termsBuilder struct {
	ref      *catalog.Event
	in       ItemRequest
	path     string // of the item in the request, with a final dot
	terms    *boxoffice.EventTerms
	offered  *pricing.Settings // has the ticket types that the caller may have, and their rules
	oldBill  *pricing.Bill     // of the hold that is being changed, or nil
	anyPlace bool              // its tickets may take their types to other places, as a subscriber's do
}

// hideReserved limits b.offered to the ticket types that the caller may buy, given its channels and the hash of a channel key.
func (b *termsBuilder) hideReserved(i *access.Identity, channels []string, key [16]byte) error {
	s := &b.ref.Settings
	if i.IsStaffOf(b.ref.ID) {
		return nil
	}
	if key != [16]byte{} {
		name := ""
		if err := txn.Group(b.ref.Replicas, b.ref.Group, func(s *shard.State) { name = s.Event(b.ref.No).ChannelWithKey(key) }); err != nil {
			return err
		}
		if name == "" {
			return ErrUnknownChannel // an error about the type would bypass the rate limit on wrong channel keys
		}
		channels = append(slices.Clip(channels), name)
	}
	b.offered = b.ref.Prices.ForBuyers
	if len(channels) > 0 {
		b.offered = s.TypesFor(channels)
	}
	return nil
}

// build sets the ticket types and the voucher of empty terms.
func (b *termsBuilder) build(people int) error {
	list := b.ref.Prices
	t := b.terms
	for _, ticket := range b.in.Tickets {
		ticket.Type = strings.TrimSpace(ticket.Type)
		ticket.Count = max(ticket.Count, 1)
		if err := b.add(&ticket); err != nil {
			return err
		}
	}
	if len(list.TicketRules) > 0 {
		count := map[string]int{"": people} // by ticket type; "" counts the tickets without one
		for _, typed := range t.Types {
			count[typed.Name] += int(typed.Count)
			count[""] -= int(typed.Count)
		}
		if missing := list.Company(count); missing != nil { // checks rules such as "a child's ticket needs an adult's"
			return &TicketsMissingError{b.ref.ID, missing.Type, b.offered.TicketRules[missing.Type]}
		}
	}
	if b.in.Voucher != "" {
		t.Voucher = pricing.Code(b.in.Voucher)
		if found, err := vouchers.SetTerms(b.ref, t); !found || err != nil {
			return cmp.Or(err, ErrUnknownVoucher)
		}
		t.SetTickets(uint32(people))
	}
	return nil
}

// add checks a ticket request, and adds it to the types.
func (b *termsBuilder) add(t *TicketRequest) error {
	in := &b.in
	out := boxoffice.TicketType{Name: t.Type, Count: uint32(t.Count)}
	seat, area, places := -1, t.areaOf(in), 1 // seat and area are indexes in the request; -1: none
	switch {
	case t.SeatID != "":
		seat = slices.Index(in.SeatIDs, t.SeatID)
		if seat < 0 {
			return b.bad("seats", "seat %s has a ticket type, but is not in the request", t.SeatID)
		}
		out.OfSeat = true
		out.Seat, _ = b.ref.Chart.Find(t.SeatID)
	case area >= 0:
		no, _ := b.ref.Chart.FindArea(in.Areas[area].AreaID)
		out.OfSeat = true
		out.Seat = inventory.AreaCode(uint32(no), 0)
		places = in.Areas[area].Quantity
	case t.AreaID != "":
		return b.bad("areas", "area %s has a ticket type, but is not in the request", t.AreaID)
	case in.Best != nil:
		places = in.Best.Quantity
	default:
		return b.bad("ticket_types", "must name a seat or an area")
	}
	left := places
	for _, other := range b.terms.Types {
		if other.OfSeat == out.OfSeat && other.Seat == out.Seat {
			left -= int(other.Count)
		}
	}
	typeErr := b.offered.CheckType("", t.Type)
	if typeErr != nil && b.alreadyHeld(t, area, &out) {
		typeErr = nil
	}
	if typeErr == nil && t.Count <= left {
		b.terms.Types = append(b.terms.Types, out)
		return nil
	}
	field := "best.ticket_types." + t.Type
	if seat >= 0 {
		field = fmt.Sprintf("seats[%d].ticket_type", seat)
	} else if area >= 0 {
		field = fmt.Sprintf("areas[%d].ticket_types.%s", area, t.Type)
	}
	if p, ok := errors.AsType[*pricing.Problem](typeErr); ok {
		return b.bad(field, "%s", p.What)
	}
	return b.bad(field, "more tickets have a type than there are places: %d", places)
}

// alreadyHeld reports whether the hold that is being changed already has these tickets, and the event still has their type. They
// then stay, even if the type is reserved for others. area is their index in the request's areas; -1: a seat.
func (b *termsBuilder) alreadyHeld(t *TicketRequest, area int, resolved *boxoffice.TicketType) bool {
	if b.oldBill == nil || b.ref.Prices.CheckType("", t.Type) != nil {
		return false
	}
	spare := 0
	for _, p := range b.oldBill.Places {
		if samePlace := p.SeatID == t.SeatID && (area < 0 && p.AreaID == "" || area >= 0 && p.AreaID == b.in.Areas[area].AreaID); p.TicketType == t.Type && (samePlace || b.anyPlace) {
			spare++
		}
	}
	for _, other := range b.terms.Types {
		if (other.Seat == resolved.Seat || b.anyPlace) && other.Name == resolved.Name {
			spare -= int(other.Count)
		}
	}
	return t.Count <= spare
}

func (b *termsBuilder) bad(field, format string, args ...any) error {
	return input.Invalid(b.path+field, format, args...)
}

// areaOf returns the index of the area that is meant; -1: none. Places that are asked for in a single area need not name it.
func (t *TicketRequest) areaOf(in *ItemRequest) int {
	if t.AreaID == "" && t.SeatID == "" && in.Best == nil && len(in.SeatIDs) == 0 && len(in.Areas) == 1 {
		return 0
	}
	return slices.IndexFunc(in.Areas, func(a AreaRequest) bool { return a.AreaID == t.AreaID })
}

// resolvePlaces returns the log's codes for the seats and places that a request about a booking names. There may be none.
func resolvePlaces(ref *catalog.Event, seatIDs []string, areas []AreaRequest) ([]uint32, error) {
	b := itemBuilder{ref: ref, in: ItemRequest{SeatIDs: seatIDs, Areas: areas}}
	codes, people, err := b.places()
	if people > MaxSeatsPerHold {
		return nil, b.bad("seat_ids", "%d seats and places, at most %d are allowed", people, MaxSeatsPerHold)
	}
	return codes, err
}
