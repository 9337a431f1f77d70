package boxoffice

import (
	"fmt"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

func (h *NetworkHouse) takeOver() error {
	var guests []liveTicket
	for _, t := range h.liveTickets() {
		if t.Mark.IsAnonymous() && !t.Offer.Pending && h.placesOf(0, t.holder) == 0 {
			guests = append(guests, t)
		}
	}
	if len(guests) == 0 {
		return nil
	}
	before := property.Pick(h.Dice, guests...)
	c := &group.TakeOver{From: before.holder, To: fmt.Sprint("buyer ", len(h.holders))}
	h.holders = append(h.holders, c.To)
	h.marks[c.To] = 0
	if before.Mark.Network() == 2 && !property.OneIn(h.Dice, 3) {
		c.Confirmed = true
		h.marks[c.To] = network.NewMark(2, true)
	}
	if err := h.do(c); err != nil {
		return err
	}

	n, after := h.ticketOf(c.To)
	_, guest := h.ticketOf(c.From)
	if n == 0 || after.Mark != h.marks[c.To] || guest.State != waitroom.GaveUp || !keepsPlace(&before.TicketInfo, &after) {
		return fmt.Errorf("after %+v, the ticket %+v has become %+v, and the guest has %+v", c, before.TicketInfo, after, guest)
	}
	h.successors[n] = true
	h.sawIf(before.Guaranteed > 0, "promise taken over")
	h.sawIf(before.State == waitroom.Deferred && after.State != waitroom.Deferred, "takeover ends a deferral")
	return nil
}

// keepsPlace reports whether a successor has lost nothing. A takeover also admits, so the ticket may have had its turn, or been parked.
func keepsPlace(before, after *waitroom.TicketInfo) bool {
	switch {
	case after.Request != before.Request:
		return false
	case before.Deadline != 0:
		return after.State == before.State && after.Deadline == before.Deadline && after.Guaranteed == before.Guaranteed
	case after.State == waitroom.Deferred:
		return before.State == waitroom.Deferred || after.Mark != 0
	case after.State != waitroom.Waiting && after.State != waitroom.Admitted:
		return false
	}
	return before.State == waitroom.Deferred || after.Ordinal == before.Ordinal
}
