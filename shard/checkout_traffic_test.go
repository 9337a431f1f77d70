package shard

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

// twins has a state and a second one, which is sometimes replaced by a restored snapshot of the first. Both get the
// same commands, and must give the same results and have the same digest.
type twins struct {
	*world
	b *State
	r *rand.Rand
}

func (p *twins) both(do func(s *State, out *Result)) (out Result) {
	p.Helper()
	var other Result
	do(p.s, &out)
	do(p.b, &other)
	if !sameResult(out, other) {
		p.Fatalf("one answers %+v, the restored one %+v", out, other)
	}
	if p.s.Digest() != p.b.Digest() {
		p.Fatal("the digests differ")
	}
	return out
}

func (p *twins) upTo(n uint32) uint32 { return 1 + p.r.Uint32N(n+1) } // sometimes one too high

// step runs a random command on both states.
func (p *twins) step() {
	r := p.r
	ev := r.Uint32N(2)
	e := p.s.Event(ev)
	switch r.IntN(14) {
	case 0, 1:
		seat := r.Uint32N(6)
		c := items(night(ev, seat, inventory.AreaCode(r.Uint32N(2), 1)))
		if r.IntN(3) == 0 {
			c.Items = append(c.Items, night(1-ev, r.Uint32N(6)))
		}
		c.TTL = inventory.MinTTL + r.Int64N(9_000)
		c.Holder = []byte{'a' + byte(r.IntN(3))}
		p.both(func(s *State, out *Result) { s.Apply(p.now, &c, out) })
	case 2, 3, 4:
		c := Pay{Event: ev, Hold: p.upTo(e.LastHold()), Amount: 10, Currency: eur, Method: []byte("m"), Grace: r.Int64N(3_000), Key: key(byte(r.IntN(40)), 1)}
		p.both(func(s *State, out *Result) { s.Apply(p.now, &c, out) })
	case 5, 6, 7, 8, 9:
		c := Settle{Checkout: p.upTo(p.s.Checkouts()), Word: Report(1 + r.IntN(7)), Payment: []byte("pi"), Amount: 10, Currency: eur}
		if open := slices.Collect(p.s.OpenCheckouts(0)); len(open) > 0 && r.IntN(3) > 0 {
			c.Checkout = open[r.IntN(len(open))].Number
		}
		if info, ok := p.s.Checkout(c.Checkout); ok {
			c.Step = info.Returned
		}
		if r.IntN(9) == 0 {
			c.Amount++
		}
		p.both(func(s *State, out *Result) { s.Apply(p.now, &c, out) })
	case 10:
		c := CancelSeats{Event: ev, Booking: p.upTo(e.Bookings())}
		if b, ok := e.BookingInfo(c.Booking); ok && r.IntN(2) == 0 {
			c.Seats = b.Seats[r.IntN(len(b.Seats)):]
			c.Refund = r.Int64N(6)
		}
		p.both(func(s *State, out *Result) { s.Apply(p.now, &c, out) })
	case 11:
		c := Release{Event: ev, Hold: p.upTo(e.LastHold())}
		p.both(func(s *State, out *Result) { s.Apply(p.now, &c, out) })
	case 12:
		p.wait(r.Int64N(5_000))
		if r.IntN(40) == 0 {
			p.wait(inventory.Retention)
		}
		p.b.Advance(p.now)
		c := Expire{Limit: r.Uint32N(30)}
		p.both(func(s *State, out *Result) { s.Apply(p.now, &c, out) })
	case 13:
		c := Deliver{Subscriber: [16]byte{byte(r.IntN(18))}, Seq: r.Uint64N(p.s.FeedEnd() + 2), Gone: r.IntN(9) == 0}
		p.both(func(s *State, out *Result) { s.Apply(p.now, &c, out) })
	}
}

// TestSalesOfRestoredStates runs random sales, late payments and refunds. A restored state must behave like
// the original, and both must pass Check.
func TestSalesOfRestoredStates(t *testing.T) {
	reached := map[CheckoutState]int{}
	for seed := range uint64(12) {
		w := theatre(t, inventory.Rules{PerHolder: uint32(seed%2) * 8}, 2, "......")
		p := &twins{w, restored(t, snapshotOf(t, w.s)), rand.New(rand.NewPCG(seed, 1))}
		for i := range 1500 {
			p.step()
			if i%25 == 0 {
				if err := p.s.Check(); err != nil {
					t.Fatalf("seed %d, step %d: %v", seed, i, err)
				}
				p.b = restored(t, snapshotOf(t, p.s))
			}
			for n := range p.s.Checkouts() {
				if c, ok := p.s.Checkout(n + 1); ok {
					reached[c.State]++
				}
			}
		}
	}
	for st := CheckoutPaying; st <= CheckoutUncollected; st++ {
		if reached[st] == 0 {
			t.Errorf("no checkout is in state %d: %v", st, reached)
		}
	}
}
