package boxoffice

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

func (h *House) move() error {
	n, b := h.someBooking()
	if b == nil || len(b.tickets) == 0 {
		return nil
	}

	// Choose the tickets and their new seats, and skip a move to seats that the booking already has.
	going, staying := h.split(b.tickets)
	coming := h.priced(h.randomSeats(len(going)))
	alreadyHas := func(t ticket) bool {
		isGoing := slices.ContainsFunc(going, func(g ticket) bool { return g.seat == t.seat })
		isStaying := t.seat != place && slices.Contains(codes(staying), t.seat)
		return isGoing || isStaying
	}
	if slices.ContainsFunc(coming, alreadyHas) {
		return nil
	}
	for i := range coming {
		if coming[i].seat != place {
			coming[i].name = going[i].name
		}
	}

	// Pair each old ticket with its new one, and apply the move.
	mv := &move{booking: n, has: sorted(slices.Concat(staying, coming)), take: codes(coming)}
	from := placesAfter(staying, going)
	to := placesAfter(staying, coming)
	for i := range going {
		mv.pairs = append(mv.pairs, boxoffice.Pair{From: from[i].Seat, To: to[i].Seat})
	}
	more := total(coming) - total(going)
	var want error
	switch {
	case h.cancelled:
		want = boxoffice.ErrEventCancelled
	case h.isMoving(n):
		want = shard.ErrPaymentOpen
	case !h.areFree(mv.take):
		want = inventory.ErrSeatsUnavailable
	}
	out, done, err := h.expect(want, &boxoffice.MoveBooking{
		Booking: n, Hold: h.event().Booking(n).Hold, Settings: h.settings, Pairs: mv.pairs, Places: places(mv.has),
		Refund: max(-more, 0), Payment: boxoffice.Payment{Amount: max(more, 0), Currency: euro, Method: []byte("bank"), Grace: minute, TTL: 5 * minute}, Key: h.NewKey(),
	})

	// A move that costs more waits for its payment. Any other move takes effect at once.
	switch {
	case !done:
		return err
	case more > 0:
		mv.number = out.Count
		info, _ := h.First.Office.Move(mv.number)
		h.moves[info.Checkout] = mv
	default:
		h.rebook(mv)
		h.sell(mv.booking, mv.take, h.unsoldPlaces())
		h.Seen["move"]++
		if more < 0 {
			h.Seen["refunded move"]++
		}
	}
	return h.follow()
}

// placesAfter numbers the standing places of tickets after those of staying.
func placesAfter(staying, tickets []ticket) []boxoffice.Place {
	return places(slices.Concat(staying, tickets))[len(staying):]
}

func (m *model) givenBack(booking uint32) (given []ticket) {
	for _, r := range m.resale {
		if r.booking == booking {
			given = append(given, r.ticket)
		}
	}
	return given
}

// checkinOf returns the index of a ticket's first entry in m.checkins, or -1.
func (m *model) checkinOf(t boxoffice.TicketRef) int {
	return slices.IndexFunc(m.checkins, func(c checkin) bool { return c.TicketRef == t && !c.exit })
}

func (m *model) isInside(t boxoffice.TicketRef) bool {
	for _, c := range slices.Backward(m.checkins) {
		if c.TicketRef == t {
			return !c.exit
		}
	}
	return false
}

func (h *House) giveBack() error {
	n, b := h.someBooking()
	if b == nil || len(b.tickets) == 0 {
		return nil
	}
	going, staying := h.split(b.tickets)
	wasUsed := func(p boxoffice.Place) bool { return h.checkinOf(boxoffice.TicketRef{Booking: n, Code: p.Seat}) >= 0 }
	var want error
	switch {
	case h.over:
		want = inventory.ErrSaleOver
	case h.isMoving(n):
		want = shard.ErrPaymentOpen
	case slices.ContainsFunc(placesAfter(staying, going), wasUsed):
		want = boxoffice.ErrAlreadyCheckedIn
		h.Seen["given back from inside"]++
	}
	if _, done, err := h.expect(want, &boxoffice.GiveBack{Booking: n, Seats: codes(going), Has: places(b.tickets), Key: h.NewKey()}); !done {
		return err
	}
	b.tickets = staying
	for _, t := range going {
		h.resale = append(h.resale, forResale{booking: n, ticket: t})

		// From IsolationVersion on, listing a seat again removes one of its old "taken back" listings.
		if h.isolated() && b.takenBack[t.seat] > 0 {
			b.takenBack[t.seat]--
			h.Seen["given back again"]++
		}
	}
	return h.follow()
}

func (h *House) takeBack() error {
	if len(h.resale) == 0 {
		return nil
	}
	n := property.Pick(h.Dice, h.resale...).booking
	given := h.givenBack(n)
	var want error
	switch {
	case h.isMoving(n):
		want = shard.ErrPaymentOpen
	case !h.areFree(codes(given)), slices.ContainsFunc(h.resale, func(r forResale) bool { return r.booking == n && r.awaits != 0 }):
		want = inventory.ErrSeatsUnavailable
	}
	if _, done, err := h.expect(want, &boxoffice.TakeBack{Booking: n, Key: h.NewKey()}); !done {
		return err
	}
	b := h.bookings[n]
	b.tickets = sorted(slices.Concat(b.tickets, given))
	if b.takenBack == nil {
		b.takenBack = make(map[uint32]int)
	}
	for _, t := range given {
		b.takenBack[t.seat]++
	}
	h.resale = slices.DeleteFunc(h.resale, func(r forResale) bool { return r.booking == n })
	h.Seen["taken back"]++
	return h.follow()
}

func (h *House) checkIn() error {
	n, b := h.someBooking()
	if b == nil {
		return nil
	}

	has := places(b.tickets)
	t := boxoffice.TicketRef{Booking: n, Code: property.Pick(h.Dice, uint32(h.Roll(seats)), inventory.AreaCode(0, uint32(1+h.Roll(2))))}
	if len(has) > 0 && !property.OneIn(h.Dice, 3) {
		t.Code = property.Pick(h.Dice, has...).Seat
	}
	if len(h.checkins) > 0 && property.OneIn(h.Dice, 3) {
		t = property.Pick(h.Dice, h.checkins...).TicketRef
		has = nil
		if b := h.bookings[t.Booking]; b != nil {
			has = places(b.tickets)
		}
	}

	// Somebody who has come in can always go out.
	exit := property.OneIn(h.Dice, 3)
	came := h.checkinOf(t) >= 0
	var want error
	switch {
	case exit && came:
	case !exit && h.isInside(t):
		want = boxoffice.ErrAlreadyCheckedIn
	case h.cancelled:
		want = boxoffice.ErrEventCancelled
	case !slices.ContainsFunc(has, func(p boxoffice.Place) bool { return p.Seat == t.Code }):
		want = boxoffice.ErrTicketEnded
	}
	scan := boxoffice.CheckIn{Ticket: t, Door: property.Pick(h.Dice, "north", "south"), Once: h.NewKey().Hash}
	var c boxoffice.Command = &scan
	if exit {
		c = &boxoffice.CheckOut{CheckIn: scan}
	}
	out, done, err := h.expect(want, c)
	if done {
		h.checkins = append(h.checkins, checkin{out.Number, t, exit, h.now})
		if came && !exit {
			h.Seen["came back"]++
		}
	}
	return err
}

func (h *House) undoCheckIn() error {
	if len(h.checkins) == 0 || property.OneIn(h.Dice, 2) {
		return nil
	}
	i := h.Roll(len(h.checkins))
	_, _, err := h.expect(nil, &boxoffice.UndoCheckIn{Checkin: h.checkins[i].number, Booking: h.checkins[i].Booking})
	h.checkins = slices.Delete(h.checkins, i, i+1)
	h.Seen["undone"]++
	return err
}

func (h *House) hasRoomFor(quantity uint32) bool {
	return h.event().Counts().Available >= quantity || h.areFree([]uint32{inventory.AreaCode(0, quantity)})
}

func (h *House) join() error {
	key := h.NewKey()
	p := &party{holder: fmt.Sprint("party ", h.Keys), quantity: uint32(1 + h.Roll(4))}
	c := &boxoffice.JoinWaitlist{Wish: boxoffice.Wish{Quantity: p.quantity, Apart: true}, Holder: []byte(p.holder), Offer: 5 * minute, Key: key}

	if h.isolated() {
		if !h.hasRoomFor(p.quantity) && property.OneIn(h.Dice, 4) {
			var err error
			p.ticket, err = h.visit(key.Hash)
			if err != nil {
				return err
			}
		}
		c.Entrant = key.Hash
		p.behind = h.queue.newest
	}
	var want error
	switch {
	case h.over:
		want = inventory.ErrSaleOver
	case h.isolated() && !h.queue.takesVisitors():
		want = waitroom.ErrRoomClosed
	case h.hasRoomFor(p.quantity):
		want = boxoffice.ErrSeatsLeft
	}
	out, done, err := h.expect(want, c)
	if done {
		h.parties[out.Number] = p
	}
	return err
}

func (h *House) leave() error {
	if len(h.parties) == 0 || property.OneIn(h.Dice, 2) {
		return nil
	}
	n := property.Pick(h.Dice, slices.Sorted(maps.Keys(h.parties))...)
	if !h.over || h.First.State.Version() >= shard.TicketsVersion { // earlier versions ignore it after the sale
		delete(h.parties, n)
	}
	_, _, err := h.expect(nil, &boxoffice.LeaveWaitlist{Party: n})
	return errors.Join(err, h.follow())
}
