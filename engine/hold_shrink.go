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

// shrink is a change of a hold that only gives tickets back.
type shrink struct {
	ref           *catalog.Event
	before, after []heldTicket // in the order of the hold's bill
}

// heldTicket is a seat or one place of an area, with its ticket type.
type heldTicket struct{ seatID, areaID, ticketType string }

// shrinkTo returns the change that leaves a hold with the wanted tickets; false if it lacks any of them. bill may be nil.
func shrinkTo(ref *catalog.Event, wanted *HoldRequest, seats []uint32, bill *pricing.Bill) (shrink, bool) {
	s := shrink{ref: ref, before: untypedTickets(placesOf(ref, seats))}
	for i := 0; bill != nil && i < len(s.before); i++ {
		s.before[i].ticketType = bill.Places[i].TicketType
	}
	all := untypedTickets(wanted.SeatIDs, wanted.Areas)
	count := make(map[heldTicket]int)
	for _, t := range all {
		count[t]++
	}
	for _, t := range wanted.Tickets {
		place := heldTicket{seatID: t.SeatID}
		n := max(t.Count, 1)
		if area := t.areaOf(&wanted.items()[0]); area >= 0 {
			place.areaID = wanted.Areas[area].AreaID
		}
		count[place] -= n
		if count[place] < 0 {
			return s, false
		}
		place.ticketType = strings.TrimSpace(t.Type)
		count[place] += n
	}
	for _, t := range s.before {
		count[t]--
		if count[t] >= 0 {
			s.after = append(s.after, t)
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

// prepare completes the command, which has its seats.
func (s *shrink) prepare(ctx context.Context, cmd *boxoffice.ChangeHold, atCounter bool) error {
	cmd.Shrink = true
	cmd.AllowOrphans = atCounter
	cmd.Terms = boxoffice.EventTerms{Event: s.ref.No, Settings: s.ref.Version, HoldTerms: boxoffice.HoldTerms{Types: s.types()}}
	if atCounter {
		return nil
	}
	return cmp.Or(s.checkSize(), s.checkTicketRules(ctx))
}

// types returns the ticket types that stay, in reverse order, because an area's places are given their types from the last place.
func (s *shrink) types() (types []boxoffice.TicketType) {
	for _, t := range slices.Backward(s.after) {
		code, _ := s.ref.Chart.Find(t.seatID)
		if no, inArea := s.ref.Chart.FindArea(t.areaID); inArea {
			code = inventory.AreaCode(uint32(no), 0)
		}
		if last := len(types) - 1; last >= 0 && types[last].Seat == code && types[last].Name == t.ticketType {
			types[last].Count++
		} else if t.ticketType != "" {
			types = append(types, boxoffice.TicketType{Name: t.ticketType, Count: 1, Seat: code, OfSeat: true})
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
	list := s.ref.Prices
	after := countTypes(s.after)
	if list.Unaccompanied(after) <= list.Unaccompanied(countTypes(s.before)) {
		return nil
	}
	missing := list.Company(after)
	if !identityFrom(ctx).IsStaffOf(s.ref.ID) { // the rule may name reserved types
		missing.Rule = list.ForBuyers.TicketRules[missing.Type]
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
