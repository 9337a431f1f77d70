package seats

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// paymentMoves returns the moves in the tiny world of one buyer's checkout: two seats, one of which another
// buyer may take, a payment with one tick of grace, and every provider's report at any time.
func (p *tiny) paymentMoves() []move {
	all := []move{
		{"tick", -1, nil}, {"expire", -1, &shard.Expire{Limit: 9}}, {"block", -1, &shard.Block{Seats: []uint32{0}}},
		{"a holds", 0, &shard.Hold{Seats: []uint32{0, 1}, TTL: inventory.MinTTL, Holder: []byte("a")}},
		{"b holds", 1, &shard.Hold{Seats: []uint32{1}, TTL: inventory.MinTTL, Holder: []byte("b")}},
	}
	if n := p.mine[0]; n != 0 {
		all = append(all,
			move{"a pays", 0, &shard.Pay{Hold: n, Amount: 9, Currency: euros, Method: []byte("m"), Grace: tinyTick, Key: inventory.Key{Hash: [16]byte{byte(n)}}}},
			move{"a releases", 0, &shard.Release{Hold: n}},
			move{"a extends", 0, &shard.Extend{Hold: n, TTL: inventory.MinTTL}})
	}
	for _, k := range p.m.Checkouts[max(0, len(p.m.Checkouts)-1):] {
		for w := shard.ReportAuthorized; w <= shard.ReportUncollected; w++ {
			c := &shard.Settle{Checkout: k.Number, Word: w, Payment: []byte("p"), Step: k.Returned}
			if w <= shard.ReportCaptured {
				c.Amount = 9
				c.Currency = euros
			}
			all = append(all, move{fmt.Sprintf("report %d", w), -1, c})
		}
		all = append(all, move{"report of another amount", -1, &shard.Settle{Checkout: k.Number, Word: shard.ReportCaptured, Payment: []byte("p"), Amount: 8, Currency: euros}})
		if k.Booking == 0 {
			continue
		}
		all = append(all, move{"a cancels", -1, &shard.CancelSeats{Booking: k.Booking}})
		if b := p.m.Events[0].Bookings[k.Booking-1]; !b.Cancelled {
			all = append(all, move{"a cancels a seat", -1, &shard.CancelSeats{Booking: k.Booking, Seats: b.Seats[:1], Refund: min(3, p.m.refundable(b))}})
		}
	}
	return all
}

// paymentLikeness extends likeness by the latest checkout and the bookings.
func (p *tiny) paymentLikeness() string {
	b := []byte(p.likeness())
	for _, k := range p.m.Checkouts[max(0, len(p.m.Checkouts)-1):] {
		b = fmt.Appendf(b, "|%d/%d/%v/%v/%d/%d/%d/%d/%q/%d", k.State, max(0, k.Until-p.now), k.Taken, k.Late, k.Returned, k.Refunding, k.Next, k.Booking, k.Payment,
			max(0, k.Own-p.now))
	}
	for _, h := range p.m.Events[0].Bookings {
		b = fmt.Appendf(b, "+%d/%v/%v/%d", h.Money, h.Cancelled, h.Seats, h.Refunded)
	}
	return string(b)
}

// TestTinyCheckoutEveryState tries every result and command from every distinct situation of a checkout.
func TestTinyCheckoutEveryState(t *testing.T) {
	t.Parallel()
	const deepEnough = 9 // to reach every state
	limit := property.Rounds(t, "USHER_PROPTEST_TILL_DEPTH", 5, deepEnough)
	states := map[shard.CheckoutState]int{}
	explore(t, limit, (*tiny).paymentMoves, (*tiny).paymentLikeness, func(p *tiny) {
		for _, k := range p.m.Checkouts {
			states[k.State]++
		}
	})
	t.Log(states)
	for st := shard.CheckoutPaying; st <= shard.CheckoutUncollected; st++ {
		if states[st] == 0 && limit >= deepEnough {
			t.Errorf("no checkout ever reached state %d", st)
		}
	}
}
