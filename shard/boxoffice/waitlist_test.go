package boxoffice

import (
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// newHall returns a world with an event of ten seats in one row, the last two of a second category, and an area of three
// places of that category. Everything but the area is sold to bob, in one booking a seat.
func newHall(t *testing.T, rules inventory.Rules) *world {
	w := newWorld(t)
	spec := seating.PlanSpec{Categories: 2, Sections: 1, Areas: []seating.PlanArea{{Capacity: 3, Category: 1}}}
	for i := range 10 {
		seat := seating.PlanSeat{Row: i == 0, X: int32(i) * 10}
		if i >= 8 {
			seat.Category = 1
		}
		spec.Seats = append(spec.Seats, seat)
	}
	doc := spec.Encode()
	if err := w.s.PutChart(&shard.ChartChunk{Sum: [32]byte{2}, Blob: sha(doc), Seats: 10, Size: uint32(len(doc)), Data: doc}); err != nil {
		t.Fatal(err)
	}
	var out shard.Result
	w.s.Apply(w.now, &shard.CreateEvent{ID: "scala:2030-06-02", Chart: [32]byte{1}, Plan: [32]byte{2}, Rules: rules}, &out)
	if out.Err != nil || out.Event != 1 {
		t.Fatal(out)
	}
	for seat := range uint32(10) {
		w.book(w.claim("bob", seat))
	}
	return w
}

// claim holds seats of the hall for a minute, as a plain claim does.
func (w *world) claim(holder string, seats ...uint32) uint32 {
	w.Helper()
	out := w.try(holder, seats...)
	if out.Err != nil {
		w.Fatal(out.Err)
	}
	return out.Number
}

func (w *world) try(holder string, seats ...uint32) (out shard.Result) {
	w.o.BeforeClaim(w.now, 1)
	w.s.Apply(w.now, &shard.Hold{Event: 1, Seats: seats, TTL: 60_000, Holder: []byte(holder)}, &out)
	w.after()
	return out
}

func (w *world) after() {
	w.Helper()
	w.o.After(w.now)
	w.check()
}

// book sells a hold of the hall for 10.00 a seat.
func (w *world) book(hold uint32) uint32 {
	w.Helper()
	h, _ := w.s.Event(1).HoldInfo(hold)
	price := int64(0)
	for _, seat := range h.Seats {
		if _, n, inArea := inventory.SplitCode(seat); inArea {
			price += 1000 * int64(n)
		} else {
			price += 1000
		}
	}
	var out shard.Result
	w.s.Apply(w.now, &shard.Book{Event: 1, Hold: hold, Amount: price, Currency: [3]byte{'E', 'U', 'R'}, Payment: []byte("sandbox:p")}, &out)
	if out.Err != nil {
		w.Fatal(out.Err)
	}
	w.after()
	return out.Number
}

func (w *world) cancel(booking uint32) {
	w.Helper()
	var out shard.Result
	w.s.Apply(w.now, &shard.Cancel{Event: 1, Booking: booking}, &out)
	if out.Err != nil {
		w.Fatal(out.Err)
	}
	w.after()
}

// join lets a party wait, and returns its number.
func (w *world) join(holder string, wish Wish) uint32 {
	w.Helper()
	out := w.do(&JoinWaitlist{Event: 1, Holder: []byte(holder), Wish: wish, Offer: 900_000})
	if out.Err != nil {
		w.Fatalf("%s cannot wait for %+v: %v", holder, wish, out.Err)
	}
	return out.Number
}

// want fails the test unless the parties have these states.
func (w *world) want(what string, states map[uint32]PartyStatus) {
	w.Helper()
	for n, want := range states {
		if p, ok := w.o.Party(1, n); !ok || p.Status != want {
			w.Errorf("%s: party %d is in state %d, want %d", what, n, p.Status, want)
		}
	}
}

func TestSeatsGoToTheFirstPartyTheySuit(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	pair := w.join("pam", Wish{Quantity: 2, Category: 1})
	single := w.join("sam", Wish{Quantity: 1, Category: 1})
	later := w.join("lou", Wish{Quantity: 1, Category: 1})
	w.cancel(3) // seat 2
	w.want("one seat is free", map[uint32]PartyStatus{pair: PartyWaiting, single: PartyOffered, later: PartyWaiting})
	if p, _ := w.o.Party(1, later); p.Ahead != 1 {
		t.Errorf("%d parties are ahead of lou, want pam's", p.Ahead)
	}
	w.cancel(5)
	w.cancel(6) // seat 4 went to lou
	w.want("lou has seat 4", map[uint32]PartyStatus{pair: PartyWaiting, later: PartyOffered})
	w.cancel(7)
	w.want("seats 5 and 6 are free", map[uint32]PartyStatus{pair: PartyOffered})
	p, _ := w.o.Party(1, pair)
	h, _ := w.s.Event(1).HoldInfo(p.Hold)
	if !slices.Equal(h.Seats, []uint32{5, 6}) || h.Holder != "pam" || p.Expires != w.now+900_000 || h.Expires != p.Expires {
		t.Errorf("pam was offered %+v", h)
	}
	b := w.book(p.Hold)
	if p, _ := w.o.Party(1, pair); p.Status != PartyBooked || p.Booking != b {
		t.Errorf("after the booking: %+v", p)
	}
}

// The search for the first party ends expired holds. What that frees is the first party's too.
func TestPlacesOfALapsedHoldGoToTheFirstParty(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	w.claim("eve", inventory.AreaCode(0, 3))
	w.cancel(1)
	first, second := w.join("ann", Wish{Quantity: 2}), w.join("ben", Wish{Quantity: 2, Category: 2})
	w.now += 60_000
	w.s.Advance(w.now)
	w.cancel(3) // two seats are free, but not side by side
	w.want("the area has room for one party", map[uint32]PartyStatus{first: PartyOffered, second: PartyWaiting})
}

func TestLapsedOfferGoesToTheNextPartyBeforeAnyClaim(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	first, second := w.join("ann", Wish{Quantity: 1, Category: 1}), w.join("ben", Wish{Quantity: 1, Category: 1})
	w.cancel(1)
	w.want("a seat is free", map[uint32]PartyStatus{first: PartyOffered, second: PartyWaiting})
	w.now += 900_000
	w.s.Advance(w.now)
	if out := w.try("eve", 0); !errors.Is(out.Err, inventory.ErrSeatsUnavailable) {
		t.Errorf("a claim got a seat that somebody waits for: %v", out.Err)
	}
	w.want("the offer has expired", map[uint32]PartyStatus{first: PartyLapsed, second: PartyOffered})
	if out := w.do(&LeaveWaitlist{Event: 1, Party: second}); out.Err != nil {
		t.Fatal(out.Err)
	}
	w.want("both have gone", map[uint32]PartyStatus{second: PartyLeft})
	w.claim("eve", 0)
}

func TestPlacesInAreasAreOffered(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	places := w.claim("cat", inventory.AreaCode(0, 3))
	pair, any := w.join("pam", Wish{Quantity: 2, Category: 2}), w.join("zoe", Wish{Quantity: 1})
	var out shard.Result
	w.s.Apply(w.now, &shard.Release{Event: 1, Hold: places}, &out)
	w.after()
	w.want("three places are free", map[uint32]PartyStatus{pair: PartyOffered, any: PartyOffered})
}

func TestWhoCannotWait(t *testing.T) {
	w := newHall(t, inventory.Rules{PerHolder: 20})
	first := w.join("ann", Wish{Quantity: 1, Category: 1})
	for _, c := range []struct {
		holder string
		wish   Wish
		want   error
	}{
		{"ann", Wish{Quantity: 2, Category: 1}, ErrAlreadyWaiting},
		{"eve", Wish{Quantity: 3}, ErrSeatsLeft}, // in the area
		{"eve", Wish{}, inventory.ErrBadRequest},
		{"eve", Wish{Quantity: 1, Category: 3}, inventory.ErrBadRequest},
		{"bob", Wish{Quantity: 11}, inventory.ErrLimitExceeded},
	} {
		out := w.do(&JoinWaitlist{Event: 1, Holder: []byte(c.holder), Wish: c.wish, Offer: 900_000})
		if !errors.Is(out.Err, c.want) {
			t.Errorf("%s wants %+v: %v, want %v", c.holder, c.wish, out.Err, c.want)
		}
		if c.want == ErrAlreadyWaiting && out.Number != first {
			t.Errorf("ann waits as party %d, not %d", first, out.Number)
		}
	}
}

func TestOffersKeepToTheLimitOfAHolder(t *testing.T) {
	w := newHall(t, inventory.Rules{PerHolder: 10})
	ann, ben := w.join("ann", Wish{Quantity: 2, Category: 1}), w.join("ben", Wish{Quantity: 2, Category: 1})
	w.do(&ChangeEvent{Event: 1, Rules: inventory.Rules{PerHolder: 2}})
	w.claim("ann", inventory.AreaCode(0, 1))
	w.cancel(1)
	w.cancel(2)
	w.want("ann may have only one more seat", map[uint32]PartyStatus{ann: PartyWaiting, ben: PartyOffered})
}

func TestOffersEndWithTheSale(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	ann, ben := w.join("ann", Wish{Quantity: 1, Category: 1}), w.join("ben", Wish{Quantity: 1, Category: 1})
	w.do(&ChangeEvent{Event: 1, OffsaleAt: w.now + 60_000})
	w.cancel(1)
	if p, _ := w.o.Party(1, ann); p.Status != PartyOffered || p.Expires != w.now+60_000 {
		t.Errorf("ann's offer lasts longer than the sale: %+v", p)
	}
	w.now += 60_000
	w.s.Advance(w.now)
	var out shard.Result
	w.s.Apply(w.now, &shard.Expire{Limit: 100}, &out)
	w.after()
	w.want("the sale is over", map[uint32]PartyStatus{ann: PartyLapsed, ben: PartyLapsed})
}
