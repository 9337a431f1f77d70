package engine

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A change that only gives tickets back is not a sale: the remaining tickets keep their prices and types, and only the rules that a buyer
// could evade by giving tickets back are checked.

// ticketsAfter returns the ticket types that a hold has after a change, whose seats and areas are those of wanted. A place that
// stays keeps its type, and the types of dropped places pass to new ones, except where the change names types. It returns an
// *InvalidError if the change can be read in ways that would cost different amounts.
func (old *heldNight) ticketsAfter(r *HoldChange, wanted *HoldRequest) ([]TicketRequest, error) {
	named := slices.DeleteFunc(slices.Clone(r.Tickets), func(t TicketRequest) bool { return t.Type == "" })
	if old.bill == nil {
		return named, nil
	}
	transfer := typeTransfer{old: old, change: r, wanted: wanted, tickets: named, spare: make(map[string]int)}
	transfer.compareSeats()
	transfer.compareAreas()
	transfer.addBest()
	err := transfer.handOver()
	return transfer.tickets, err
}

// typeTransfer works out the ticket types of a changed hold. The empty type stands for the base price.
type typeTransfer struct {
	old    *heldNight
	change *HoldChange
	wanted *HoldRequest

	tickets []TicketRequest
	spare   map[string]int // by type: the dropped places, less the new ones that the change gives this type; may be negative
	untyped []newPlaces    // the new places whose types the change does not name
	unclear string         // the field that must say which places of an area stay; empty if none must
}

type newPlaces struct {
	ticket   TicketRequest // without a Type
	category string        // places with the same category are interchangeable
	field    string        // where a request names their types
}

func (t *typeTransfer) compareSeats() {
	namedTypes := make(map[string]string)
	for _, ticket := range t.change.Tickets {
		namedTypes[ticket.SeatID] = strings.TrimSpace(ticket.Type)
	}
	dropped := make(map[string]string)
	for _, place := range t.old.bill.Places {
		if place.SeatID != "" {
			dropped[place.SeatID] = place.TicketType
		}
	}

	for _, id := range t.wanted.SeatIDs {
		heldAs, stays := dropped[id]
		delete(dropped, id)
		namedAs, isNamed := namedTypes[id]
		number, exists := t.old.ref.Chart.Find(id)
		switch {
		case stays && !isNamed:
			t.give(TicketRequest{SeatID: id}, heldAs, 1)
		case stays, !exists: // an unknown seat is rejected later
		case isNamed:
			t.spare[namedAs]--
		default:
			t.untyped = append(t.untyped, newPlaces{TicketRequest{SeatID: id, Count: 1}, t.old.ref.Chart.Category(number), "seats"})
		}
	}
	for _, heldAs := range dropped {
		t.spare[heldAs]++
	}
}

func (t *typeTransfer) compareAreas() {
	dropped := make(map[string][]string) // by area: the type of each place
	for _, place := range t.old.bill.Places {
		if place.AreaID != "" {
			dropped[place.AreaID] = append(dropped[place.AreaID], place.TicketType)
		}
	}
	item := ItemRequest{SeatIDs: t.wanted.SeatIDs, Areas: t.wanted.Areas, Best: t.change.Best}

	for i, area := range t.wanted.Areas {
		held := dropped[area.AreaID]
		delete(dropped, area.AreaID)
		named := slices.DeleteFunc(slices.Clone(t.change.Tickets), func(ticket TicketRequest) bool { return ticket.areaOf(&item) != i })
		if len(named) > 0 && t.change.Areas != nil {
			t.retypeArea(held, named, area.Quantity)
		} else {
			t.resizeArea(held, area, fmt.Sprintf("areas[%d].ticket_types", i))
		}
	}
	for _, held := range dropped {
		t.release(held)
	}
}

// retypeArea handles an area whose types the change names. Only an area that shrinks has types to spare.
func (t *typeTransfer) retypeArea(held []string, named []TicketRequest, quantity int) {
	if quantity != len(held) {
		t.release(held)
		t.useUp(named, quantity)
	}
}

// resizeArea handles an area whose types the change does not name.
func (t *typeTransfer) resizeArea(held []string, area AreaRequest, field string) {
	staying := min(max(area.Quantity, 0), len(held))
	isMixed := slices.ContainsFunc(held, func(name string) bool { return name != held[0] })
	if isMixed && staying > 0 && staying < len(held) {
		t.unclear = field
	}
	for _, name := range held[:staying] {
		t.give(TicketRequest{AreaID: area.AreaID}, name, 1)
	}
	t.release(held[staying:])
	if more := area.Quantity - len(held); more > 0 {
		t.untyped = append(t.untyped, newPlaces{TicketRequest{AreaID: area.AreaID, Count: more}, "area " + area.AreaID, field})
	}
}

func (t *typeTransfer) addBest() {
	best := t.change.Best
	if best == nil || best.Quantity <= 0 {
		return
	}
	named := slices.DeleteFunc(slices.Clone(t.change.Tickets), func(ticket TicketRequest) bool { return ticket.SeatID+ticket.AreaID != "" })
	if len(named) > 0 {
		t.useUp(named, best.Quantity)
		return
	}
	t.untyped = append(t.untyped, newPlaces{TicketRequest{Count: best.Quantity}, best.Category, "best.ticket_types"})
}

func (t *typeTransfer) release(types []string) {
	for _, name := range types {
		t.spare[name]++
	}
}

// useUp counts places whose types the change names. Those that named does not cover have the base price.
func (t *typeTransfer) useUp(named []TicketRequest, places int) {
	for _, ticket := range named {
		if name := strings.TrimSpace(ticket.Type); name != "" {
			t.spare[name] -= max(ticket.Count, 1)
			places -= max(ticket.Count, 1)
		}
	}
	t.spare[""] -= places
}

func (t *typeTransfer) handOver() error {
	if t.unclear != "" {
		return input.Invalid(t.unclear, "is needed: the area has tickets of several types, so say which of them stay")
	}
	maps.DeleteFunc(t.spare, func(_ string, count int) bool { return count <= 0 })
	types := slices.DeleteFunc(input.SortedKeys(t.spare), func(name string) bool { return name == "" })
	if len(types) == 0 || len(t.untyped) == 0 {
		return nil
	}
	if t.isAmbiguous() {
		return input.Invalid(t.untyped[0].field, "must name the ticket types: it is unclear which new places replace the tickets of type %s", strings.Join(types, ", "))
	}
	for _, places := range t.untyped {
		left := places.ticket.Count
		for _, name := range types {
			count := min(left, t.spare[name])
			t.give(places.ticket, name, count)
			t.spare[name] -= count
			left -= count
		}
	}
	return nil
}

// isAmbiguous reports whether it matters which dropped place each new place replaces.
func (t *typeTransfer) isAmbiguous() bool {
	var dropped, added int
	for _, count := range t.spare {
		dropped += count
	}
	for _, places := range t.untyped {
		added += places.ticket.Count
	}
	if len(t.spare) == 1 && added <= dropped {
		return false // all new places get the one type
	}
	differ := slices.ContainsFunc(t.untyped, func(places newPlaces) bool { return places.category != t.untyped[0].category })
	return added < dropped || differ
}

func (t *typeTransfer) give(to TicketRequest, name string, count int) {
	if name != "" && count > 0 {
		to.Type = name
		to.Count = count
		t.tickets = append(t.tickets, to)
	}
}

// shrink is a change of a hold that only gives tickets back.
type shrink struct {
	ref           *catalog.Event
	before, after []heldTicket // the hold's tickets, in the order of its bill
}

type heldTicket struct{ seatID, areaID, ticketType string }

// shrinkTo returns false if the hold, described by seats and bill, lacks any of the wanted tickets. bill may be nil.
func shrinkTo(ref *catalog.Event, wanted *HoldRequest, seats []uint32, bill *pricing.Bill) (shrink, bool) {
	s := shrink{ref: ref, before: untypedTickets(placesOf(ref, seats))}
	if bill != nil {
		for i := range s.before {
			s.before[i].ticketType = bill.Places[i].TicketType
		}
	}

	// Count the wanted tickets without types, and then move each typed ticket to its type.
	all := untypedTickets(wanted.SeatIDs, wanted.Areas)
	count := make(map[heldTicket]int)
	for _, ticket := range all {
		count[ticket]++
	}
	for _, typed := range wanted.Tickets {
		ticket := heldTicket{seatID: typed.SeatID}
		if area := typed.areaOf(&wanted.items()[0]); area >= 0 {
			ticket.areaID = wanted.Areas[area].AreaID
		}
		n := max(typed.Count, 1)
		count[ticket] -= n
		if count[ticket] < 0 {
			return s, false
		}
		ticket.ticketType = strings.TrimSpace(typed.Type)
		count[ticket] += n
	}

	for _, ticket := range s.before {
		if count[ticket] > 0 {
			count[ticket]--
			s.after = append(s.after, ticket)
		}
	}
	return s, len(s.after) == len(all)
}

func untypedTickets(seatIDs []string, areas []AreaRequest) (tickets []heldTicket) {
	for _, id := range seatIDs {
		tickets = append(tickets, heldTicket{seatID: id})
	}
	for _, a := range areas {
		tickets = append(tickets, slices.Repeat([]heldTicket{{areaID: a.AreaID}}, a.Quantity)...)
	}
	return tickets
}

// prepare completes a command that already lists its seats.
func (s *shrink) prepare(ctx context.Context, cmd *boxoffice.ChangeHold, atCounter bool) error {
	cmd.Shrink = true
	cmd.AllowOrphans = atCounter
	cmd.Terms = boxoffice.EventTerms{Event: s.ref.No, Settings: s.ref.Version, Types: s.types()}
	if atCounter {
		return nil
	}
	return cmp.Or(s.checkSize(), s.checkTicketRules(ctx))
}

// types returns the remaining ticket types. They are in reverse order, because an area's places get their types from the last
// place backwards.
func (s *shrink) types() (types []boxoffice.TicketType) {
	for _, ticket := range slices.Backward(s.after) {
		code, _ := s.ref.Chart.Find(ticket.seatID)
		if no, inArea := s.ref.Chart.FindArea(ticket.areaID); inArea {
			code = inventory.AreaCode(uint32(no), 0)
		}

		last := len(types) - 1
		if last >= 0 && types[last].Seat == code && types[last].Name == ticket.ticketType {
			types[last].Count++
		} else if ticket.ticketType != "" {
			types = append(types, boxoffice.TicketType{Name: ticket.ticketType, Count: 1, Seat: code, OfSeat: true})
		}
	}
	return types
}

// checkSize rejects falling below the minimum size of a claim, which a buyer could otherwise evade in two steps.
func (s *shrink) checkSize() error {
	if l := s.ref.Settings.Limits; l != nil && len(s.after) < l.MinPerClaim && len(s.before) >= l.MinPerClaim {
		return checkClaimSize(s.ref, len(s.after))
	}
	return nil
}

// checkTicketRules rejects a change after which more tickets break a rule than before.
func (s *shrink) checkTicketRules(ctx context.Context) error {
	prices := s.ref.Prices
	after := countTypes(s.after)
	if prices.Unaccompanied(after) <= prices.Unaccompanied(countTypes(s.before)) {
		return nil
	}

	// The rule may name types that only staff may see.
	missing := prices.Company(after)
	if !identityFrom(ctx).IsStaffOf(s.ref.ID) {
		missing.Rule = prices.ForBuyers.TicketRules[missing.Type]
	}
	return &TicketsMissingError{s.ref.ID, missing.Type, missing.Rule}
}

func countTypes(tickets []heldTicket) map[string]int {
	count := make(map[string]int)
	for _, t := range tickets {
		count[t.ticketType]++
	}
	return count
}
