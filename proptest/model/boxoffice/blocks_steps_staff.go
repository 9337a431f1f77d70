package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// shrinkHold gives back one spot of a hold, without a channel's key. Now and then it tries to add a place instead, which must fail.
func (h *BlockHouse) shrinkHold() error {
	o := h.someOrder(aHold)
	if o == nil || len(o.spots) < 2 {
		return nil
	}
	one := []uint32{property.Pick(h.Dice, o.spots...).code}
	c := &boxoffice.ChangeHold{Hold: o.hold, Shrink: true, Key: h.NewKey()}
	var want error
	c.Seats, _ = inventory.Without(listOf(o.spots), one)
	if property.OneIn(h.Dice, 4) {
		c.Seats = inventory.Union(listOf(o.spots), []uint32{inventory.AreaCode(1, 1)})
		want = inventory.ErrBadRequest
	}
	out, done, err := h.expect(want, c)
	if done {
		o.hold = out.Number
		o.give(one)
	}
	return err
}

func (h *BlockHouse) exchange() error {
	o := h.someOrder(aBooking)
	to := []uint32{property.Pick(h.Dice, h.spots...).code}
	if o == nil {
		return nil
	}
	from := property.Pick(h.Dice, o.spots...).code
	hasThatSeat := !isPlace(to[0]) && slices.Contains(listOf(o.spots), to[0])
	if from == to[0] || hasThatSeat {
		return nil
	}

	// A wrong FromChannel rejects the command as stale. find returns nothing for a taken seat, so the seat's own label is
	// consulted too.
	c := h.changeOf(o, boxoffice.ActionExchange, from)
	c.Changes[0].Seat = to[0]
	c.Channel = h.someChannel()
	spots, enough := h.find(to, c.Channel)
	getsChannelSpot := enough && spots[0].off
	namesChannelSeat := !isPlace(to[0]) && c.Channel != "" && h.spots[to[0]].label.Channel == c.Channel
	if getsChannelSpot || namesChannelSeat {
		c.FromChannel = 1
	}
	want := unavailableUnless(enough)
	if property.OneIn(h.Dice, 8) { // it was priced before the channel changed
		c.FromChannel = 1 - c.FromChannel
		want = boxoffice.ErrBookingChanged
	}
	if property.OneIn(h.Dice, 2) {
		c.Payment = boxoffice.Payment{Amount: 100, Currency: [3]byte{'E', 'U', 'R'}, Method: []byte("bank"), TTL: minute}
	}

	_, done, err := h.expect(want, c)
	if done && c.Payment.Amount > 0 {
		done, err = h.settle(&c.Payment)
	}
	if done {
		h.Seen["moved into a channel"] += int(c.FromChannel)
		o.give([]uint32{from})
		o.take(spots)
	}
	return err
}

// settle ends the newest payment, and reports whether it has succeeded.
func (h *BlockHouse) settle(p *boxoffice.Payment) (paid bool, err error) {
	c := &shard.Settle{Checkout: h.Second.State.Checkouts(), Word: shard.ReportDeclined, Amount: p.Amount, Currency: p.Currency}
	paid = !property.OneIn(h.Dice, 4)
	if paid {
		c.Word = shard.ReportCaptured
		c.Payment = []byte("payment")
	}
	_, _, err = h.expect(nil, c)
	return paid, err
}

// hasTicketList reports whether the office stores a list of the booking's tickets. Commands must then name tickets, not seats.
func (h *BlockHouse) hasTicketList(o *blockOrder) bool {
	return h.Second.Office.Tickets(0, o.booking).Revision != 0
}

// changeOf applies action to the booking's first valid ticket for place, the code of a seat or of one place in an area.
func (h *BlockHouse) changeOf(o *blockOrder, action boxoffice.Action, place uint32) *boxoffice.ChangeTickets {
	tickets := h.Second.Office.Tickets(0, o.booking)

	// Without a stored list, the command brings the tickets as they were sold. The nth place of an area has the code for the
	// quantity n.
	if !h.hasTicketList(o) {
		before := make(map[uint32]uint32)
		for _, code := range singleCodes(listOf(o.spots)) {
			tickets.List = append(tickets.List, boxoffice.SoldTicket(code+before[code]))
			before[code]++
		}
	}
	i := slices.IndexFunc(tickets.List, func(t boxoffice.Ticket) bool { return t.Seat == place && !t.Ended })
	return &boxoffice.ChangeTickets{
		Booking: o.booking, Action: action, Settings: h.Second.Office.SettingsVersion(0), Hold: h.event().Booking(o.booking).Hold,
		From: tickets, Changes: []boxoffice.TicketChange{{Index: uint32(i)}}, Key: h.NewKey(),
	}
}
