//go:build slow

package season

import "net/http"

// What is done at the counter in many acts. Each step calls Usher, and then writes the ledger.

// claim asks for seats of a night.
func (th *theatre) claim(n night, holder string, wish object) answer {
	wish["event_id"] = n.id()
	wish["holder_id"] = holder
	return th.call("POST /v1/reservations", wish)
}

// hold returns the hold that a claim must have won.
func (a answer) hold() (h hold) {
	a.into(http.StatusCreated, &h)
	return h
}

// buy holds seats and pays their list price.
func (th *theatre) buy(n night, holder string, ids ...string) *sale {
	return th.pay(th.claim(n, holder, object{"seat_ids": ids}).hold(), atListPrice(ids...))
}

// pay books a hold, which must cost what its places cost together.
func (th *theatre) pay(h hold, places []place) *sale {
	s := &sale{eventID: h.EventID, holderID: h.HolderID, holdID: h.HoldID, places: places}
	for _, p := range places {
		s.paid += p.price
	}
	need(h.Amount == euros(s.paid), "the hold of %s for %+v costs %v, want %d cents", h.HolderID, places, h.Amount, s.paid)
	var b booking
	th.call("POST /v1/bookings", object{"hold_id": h.HoldID, "payment": goodCard, "order_reference": "web-" + h.HolderID}).into(http.StatusCreated, &b)
	need(b.Amount == h.Amount, "%s pays %v for a hold of %v", h.HolderID, b.Amount, h.Amount)
	s.bookingID = b.BookingID
	return th.ledger.add(s)
}

// waitForCapture waits until the provider has taken a sale's money. A cancellation before that only releases the money, and the
// ledger could not tell what is taken and returned.
func (th *theatre) waitForCapture(s *sale) {
	waitFor("the money of "+s.holderID, func() (any, bool) {
		var b booking
		th.read(s.path(), &b)
		return b, b.PaymentStatus != "authorized"
	})
}

// giveBack cancels one seat of a sale that has more.
func (th *theatre) giveBack(s *sale, seat string) {
	th.waitForCapture(s)
	th.call("POST "+s.path()+"/cancel", object{"seat_ids": []string{seat}}).is(http.StatusOK)
	s.back += s.take(seat).price
}

// cancel cancels all of a sale.
func (th *theatre) cancel(s *sale) {
	th.waitForCapture(s)
	th.call("DELETE "+s.path(), nil).is(http.StatusOK)
	s.cancel()
}

// move gives a sale another seat for one of its own. The buyer pays the difference, or gets it back.
func (th *theatre) move(s *sale, from, to string) {
	th.waitForCapture(s)
	th.moved(s, from, to, th.call("POST "+s.path()+"/move", object{"seats": object{from: to}, "payment": goodCard}))
}

// moved writes a move into the ledger, which must have succeeded. The new seat costs its price of today, unless the old one
// has the same price today.
func (th *theatre) moved(s *sale, from, to string, a answer) {
	a.is(http.StatusOK)
	p := s.take(from)
	more := int64(0)
	if today := th.priceToday(s.eventID, to); today != th.priceToday(s.eventID, from) {
		more = today - p.price
	}
	s.places = append(s.places, place{id: to, price: p.price + more, cameIn: p.cameIn})
	s.paid += max(more, 0)
	s.back += max(-more, 0)
}

// priceToday returns what a seat of an event costs now, in cents.
func (th *theatre) priceToday(eventID, seat string) int64 {
	if raised, ok := th.stalls[eventID]; ok && categories[seat[0]] == "stalls" {
		return raised
	}
	return listPrice(seat)
}

// raiseStalls changes the price of a night's stalls, while nobody buys.
func (th *theatre) raiseStalls(n night, cents int64) {
	th.change(n, object{"prices": object{"stalls": euros(cents)}})
	th.stalls[n.id()] = cents
}

// change changes settings of a night.
func (th *theatre) change(n night, settings object) (e event) {
	th.call("PATCH "+n.path(), settings).into(http.StatusOK, &e)
	return e
}

func (th *theatre) event(n night) (e event) {
	th.read(n.path(), &e)
	return e
}

func (th *theatre) tickets(s *sale) []ticket {
	var list struct{ Items []ticket }
	th.read(s.path()+"/tickets", &list)
	return list.Items
}
