//go:build slow

package season

import (
	"fmt"
	"net/http"
	"slices"
)

// party is an entry of a waiting list.
type party struct {
	EntryID string `json:"entry_id"`
	HoldID  string `json:"hold_id"`
	Status  string
}

// sellOut sells the two rows of the studio to six couples, whom it returns in the order of their seats.
func (th *theatre) sellOut(n night) []*sale {
	couples := make([]*sale, 6)
	th.together(len(couples), func(i int) {
		couples[i] = th.buy(n, fmt.Sprint("couple-", i), seats(fmt.Sprint("S", 1+i/3), 1+i%3*2, 2)...)
	})
	return couples
}

func (th *theatre) join(n night, holder string, quantity int) (p party) {
	th.call("POST "+n.path()+"/waitlist", object{"holder_id": holder, "quantity": quantity, "category": "stalls"}).into(http.StatusCreated, &p)
	need(p.Status == "waiting", "%s has joined as %+v", holder, p)
	return p
}

// waitForStatus waits until a party has a status, and returns it as it is then.
func (th *theatre) waitForStatus(p party, status string) party {
	waitFor("a party to be "+status, func() (any, bool) {
		th.read("/v1/waitlist/"+p.EntryID, &p)
		return p, p.Status == status
	})
	return p
}

// offer waits for the hold that a party is offered, which must have the seats.
func (th *theatre) offer(p party, ids ...string) (h hold) {
	th.read("/v1/reservations/"+th.waitForStatus(p, "offered").HoldID, &h)
	need(slices.Equal(h.SeatIDs, ids), "%s is offered %v, want %v", h.HolderID, h.SeatIDs, ids)
	return h
}

// accept has a party pay for its offer.
func (th *theatre) accept(p party, ids ...string) {
	th.pay(th.offer(p, ids...), atListPrice(ids...))
	th.waitForStatus(p, "booked")
}

// fillLastSeats sells out a night. Every seat that comes back goes to the first waiting party that it suits.
func (th *theatre) fillLastSeats() {
	const n = soldOutNight
	th.call("POST "+n.path()+"/waitlist", object{"holder_id": "too-early", "quantity": 2}).refused("seats_left")
	couples := th.sellOut(n)
	four := th.join(n, "four", 4)
	gone := th.join(n, "gone", 2)
	hesitant := th.join(n, "hesitant", 2)
	two := th.join(n, "two", 2)
	one := th.join(n, "one", 1)
	th.call("DELETE /v1/waitlist/"+gone.EntryID, nil).is(http.StatusNoContent)

	// One seat suits only the last in the list, and nobody else can take it meanwhile.
	th.giveBack(couples[5], "S2-6")
	th.claim(n, "passer-by", object{"seat_ids": []string{"S2-6"}}).refused("seats_unavailable")
	th.accept(one, "S2-6")

	// Two seats are too few for the first party. The next one lets its offer go.
	th.cancel(couples[3])
	th.call("DELETE /v1/reservations/"+th.offer(hesitant, "S2-1", "S2-2").HoldID, nil).is(http.StatusNoContent)
	th.waitForStatus(hesitant, "lapsed") // wording:keep
	th.accept(two, "S2-1", "S2-2")

	// The party of four gets all its seats or none.
	th.cancel(couples[0])
	th.waitForStatus(four, "waiting")
	th.cancel(couples[1])
	th.accept(four, seats("S1", 1, 4)...)

	th.waitForStatus(gone, "left")
	left := th.event(n).Seats.Available
	need(left == 0, "%d seats are left", left)
}

// resell has buyers give tickets back. They are refunded what they paid when the seats are sold.
func (th *theatre) resell() {
	const n, higher = resaleNight, 6000
	couples := th.sellOut(n)
	th.raiseStalls(n, higher)
	waiting := th.join(n, "waiting", 2)

	th.waitForPayments()

	// Two neighbours give back a seat each.
	for i, seat := range []string{"S1-2", "S1-3"} {
		th.call("POST "+couples[i].path()+"/resale", object{"seat_ids": []string{seat}}).is(http.StatusOK)
	}
	h := th.offer(waiting, "S1-2", "S1-3")
	var b booking
	th.read(couples[0].path(), &b)
	need(b.Refunded.Amount == 0 && b.PaymentStatus == "captured", "refunded before the seat is sold: %+v", b)
	th.pay(h, []place{{id: "S1-2", price: higher}, {id: "S1-3", price: higher}})
	couples[0].back += couples[0].take("S1-2").price
	couples[1].back += couples[1].take("S1-3").price

	// Of two seats one is sold, and its owner takes the other back.
	seller := couples[4]
	th.call("POST "+seller.path()+"/resale", object{}).is(http.StatusOK)
	th.pay(th.claim(n, "single", object{"seat_ids": []string{"S2-3"}}).hold(), []place{{id: "S2-3", price: higher}})
	seller.back += seller.take("S2-3").price
	th.call("DELETE "+seller.path()+"/resale?seat_id=S2-4", nil).is(http.StatusOK)
}
