package engine

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file handles a change of a hold that only gives tickets back. Such a change is not a sale: the remaining tickets keep their
// prices and types, and only the rules that a buyer could evade by giving tickets back are checked.

// shrink is a change of a hold that only gives tickets back.
type shrink struct {
	ref           *catalog.Event // this node's copy of the hold's event
	before, after []heldTicket   // the hold's tickets, in the order of its bill
}

// heldTicket is a seat or one place of an area, with its ticket type.
type heldTicket struct{ seatID, areaID, ticketType string }

// shrinkTo returns the change that leaves a hold with the wanted tickets. It returns false if the hold lacks any of them. seats and
// bill describe the hold as it is now; bill may be nil.
func shrinkTo(ref *catalog.Event, wanted *HoldRequest, seats []uint32, bill *pricing.Bill) (shrink, bool) {
	// List the tickets that the hold has.
	s := shrink{ref: ref, before: untypedTickets(placesOf(ref, seats))}
	if bill != nil {
		for i := range s.before {
			s.before[i].ticketType = bill.Places[i].TicketType
		}
	}

	// Count the wanted tickets: first all without a type, and then move each typed ticket to its type.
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

	// Keep the held tickets that are still wanted.
	for _, ticket := range s.before {
		if count[ticket] > 0 {
			count[ticket]--
			s.after = append(s.after, ticket)
		}
	}
	return s, len(s.after) == len(all)
}

// untypedTickets returns a ticket without a type for each seat, and for each place in the areas.
func untypedTickets(seatIDs []string, areas []AreaRequest) (tickets []heldTicket) {
	for _, id := range seatIDs {
		tickets = append(tickets, heldTicket{seatID: id})
	}
	for _, a := range areas {
		tickets = append(tickets, slices.Repeat([]heldTicket{{areaID: a.AreaID}}, a.Quantity)...)
	}
	return tickets
}

// prepare completes a command that already lists its seats, and checks the rules that apply unless staff make the change.
func (s *shrink) prepare(ctx context.Context, cmd *boxoffice.ChangeHold, atCounter bool) error {
	cmd.Shrink = true
	cmd.AllowOrphans = atCounter
	cmd.Terms = boxoffice.EventTerms{Event: s.ref.No, Settings: s.ref.Version, HoldTerms: boxoffice.HoldTerms{Types: s.types()}}
	if atCounter {
		return nil
	}
	return cmp.Or(s.checkSize(), s.checkTicketRules(ctx))
}

// types returns the ticket types that stay, in the log's form, whose Seat is a seat's number or the code of an area. The list is in
// reverse order, because the places of an area are given their types from the last place backwards.
func (s *shrink) types() (types []boxoffice.TicketType) {
	for _, ticket := range slices.Backward(s.after) {
		code, _ := s.ref.Chart.Find(ticket.seatID)
		if no, inArea := s.ref.Chart.FindArea(ticket.areaID); inArea {
			code = inventory.AreaCode(uint32(no), 0)
		}

		// Adjacent tickets of one area and type share an element.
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

// checkTicketRules rejects a change after which more tickets break a rule, such as "a child needs an adult", than before.
func (s *shrink) checkTicketRules(ctx context.Context) error {
	prices := s.ref.Prices
	after := countTypes(s.after)
	if prices.Unaccompanied(after) <= prices.Unaccompanied(countTypes(s.before)) {
		return nil
	}

	// Report the first type that lacks its accompanying tickets. Its rule may name types that only staff may see.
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
