package boxoffice

import (
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// giveBack gives back seats, which cost 10.00 each.
func (w *world) giveBack(booking uint32, seats ...uint32) shard.Result {
	w.Helper()
	c := GiveBack{Event: 1, Booking: booking}
	for _, seat := range seats {
		c.Seats = inventory.Union(c.Seats, []uint32{seat})
	}
	for _, code := range w.s.Event(1).BookingSeats(booking) {
		for range inventory.People([]uint32{code}) {
			c.Has, _ = WithPlace(c.Has, Place{Seat: code, Amount: 1000})
		}
	}
	return w.do(&c)
}

// refunds returns what goes back to the buyer of a booking, in all.
func (w *world) refunds(booking uint32) (sum int64) {
	for _, r := range w.o.Resales(1, booking) {
		sum += r.Refunded
	}
	b := w.s.Event(1).Booking(booking)
	if c, ok := w.s.Checkout(b.Checkout); ok && c.Returned+c.Refunding > sum || !ok && sum > 0 {
		w.Errorf("booking %d is owed %d, but its checkout returns %+v", booking, sum, c)
	}
	return sum
}

func TestMoneyGoesBackWhenTheSeatIsSold(t *testing.T) {
	w := newHall(t, inventory.Rules{PerHolder: 20})
	if out := w.giveBack(1, 0); out.Err != nil || len(w.s.Event(1).BookingSeats(1)) != 0 || w.s.Event(1).Booking(1).State != inventory.BookingBooked {
		t.Fatalf("%+v", out)
	}
	if has := w.s.Event(1).HolderSeats("bob"); has != 9 || w.refunds(1) != 0 {
		t.Errorf("bob has %d seats, and is refunded %d before the seat is sold", has, w.refunds(1))
	}
	hold := w.claim("eve", 0)
	if out := w.do(&TakeBack{Event: 1, Booking: 1}); !errors.Is(out.Err, inventory.ErrSeatsUnavailable) || len(out.Conflicts) != 1 {
		t.Errorf("bob took back a seat that eve holds: %+v", out)
	}
	w.book(hold)
	if w.refunds(1) != 1000 {
		t.Errorf("%d goes back, want 1000", w.refunds(1))
	}
	if out := w.do(&TakeBack{Event: 1, Booking: 1, Seats: []uint32{0}}); !errors.Is(out.Err, ErrNotForResale) {
		t.Errorf("bob took back a sold seat: %v", out.Err)
	}
	if out := w.do(&TakeBack{Event: 1, Booking: 1}); out.Err != nil {
		t.Errorf("nothing is left to take back: %v", out.Err)
	}
}

func TestBookingWithoutSeatsIsInSnapshots(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	w.giveBack(1, 0)
	s, _ := w.restore(nil)
	if s.Digest() != w.s.Digest() || len(s.Event(1).BookingSeats(1)) != 0 || s.Event(1).Booking(1).State != inventory.BookingBooked {
		t.Errorf("restored as %+v", s.Event(1).Booking(1))
	}
}

func TestUnsoldSeatsCanBeTakenBack(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	b := w.book(w.claim("cat", inventory.AreaCode(0, 2)))
	w.cancel(4)
	w.cancel(5)
	b2 := w.book(w.claim("cat", 3, 4))
	w.giveBack(b2, 3, 4)
	if out := w.do(&TakeBack{Event: 1, Booking: b2, Seats: []uint32{4}}); out.Err != nil || !slices.Equal(w.s.Event(1).BookingSeats(b2), []uint32{4}) {
		t.Errorf("%+v: %v", out, w.s.Event(1).BookingSeats(b2))
	}
	w.giveBack(b, inventory.AreaCode(0, 1))
	if out := w.giveBack(b, inventory.AreaCode(0, 1), inventory.AreaCode(0, 1)); !errors.Is(out.Err, inventory.ErrNotOfBooking) {
		t.Errorf("cat gave back three places of two: %v", out.Err)
	}
	if out := w.do(&TakeBack{Event: 1, Booking: b}); out.Err != nil || !slices.Equal(w.s.Event(1).BookingSeats(b), []uint32{inventory.AreaCode(0, 2)}) {
		t.Errorf("%+v: %v", out, w.s.Event(1).BookingSeats(b))
	}
	w.claim("eve", 3)
}

func TestPlacesOfTheOrganizerAreSoldFirst(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	place := inventory.AreaCode(0, 1)
	first, second := w.book(w.claim("ann", place)), w.book(w.claim("ben", place))
	w.giveBack(first, place)
	w.giveBack(second, place)
	for i, want := range [][2]int64{{0, 0}, {1000, 0}, {1000, 1000}} {
		w.book(w.claim("eve", place))
		if got := [2]int64{w.refunds(first), w.refunds(second)}; got != want {
			t.Errorf("after %d places: %v goes back, want %v", i+1, got, want)
		}
	}
}

func TestCancelledBookingGetsItsMoneyOnce(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	w.giveBack(1, 0)
	var out shard.Result
	w.s.Apply(w.now, &shard.CancelSeats{Event: 1, Booking: 1}, &out)
	w.after()
	w.book(w.claim("eve", 0))
	c, _ := w.s.Checkout(w.s.Event(1).Booking(1).Checkout)
	if r := w.o.Resales(1, 1); c.Refunding != 1000 || len(r) != 1 || r[0].Refunded != 0 || r[0].Status != ResaleCancelled {
		t.Errorf("the checkout returns %d, and the resale is %+v", c.Refunding, r)
	}
}

func TestSeatsForResaleGoToTheWaitingListFirst(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	ann := w.join("ann", Wish{Quantity: 1, Category: 1})
	w.giveBack(1, 0)
	w.want("a seat was given back", map[uint32]PartyStatus{ann: PartyOffered})
	p, _ := w.o.Party(1, ann)
	w.book(p.Hold)
	if w.refunds(1) != 1000 {
		t.Errorf("%d goes back, want 1000", w.refunds(1))
	}
}
