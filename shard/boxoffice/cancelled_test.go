package boxoffice

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// pay begins to pay a hold, and reports that the money is reserved.
func (w *world) pay(hold uint32, amount int64) (checkout, booking uint32) {
	w.Helper()
	var out shard.Result
	w.s.Apply(w.now, &shard.Pay{Hold: hold, Amount: amount, Currency: [3]byte{'E', 'U', 'R'}, Method: []byte("card")}, &out)
	if out.Err != nil {
		w.Fatal(out.Err)
	}
	n := out.Number
	return n, w.report(n, &shard.Settle{Word: shard.ReportAuthorized, Payment: []byte("p"), Amount: amount, Currency: [3]byte{'E', 'U', 'R'}})
}

func (w *world) report(checkout uint32, c *shard.Settle) (booking uint32) {
	w.Helper()
	var out shard.Result
	c.Checkout = checkout
	w.s.Apply(w.now, c, &out)
	w.o.After(w.now)
	w.check()
	return out.Number
}

func TestCancelledEventSellsNothingAndRefundsAll(t *testing.T) {
	w := newWorld(t)
	held, err := w.hold(nil, 1)
	if err != nil {
		t.Fatal(err)
	}
	paying, _ := w.hold(nil, 2)
	var out shard.Result
	w.s.Apply(w.now, &shard.Pay{Hold: paying, Amount: 5, Currency: [3]byte{'E', 'U', 'R'}, Method: []byte("card")}, &out)
	pending := out.Number
	sold, _ := w.hold(nil, 3)
	checkout, booking := w.pay(sold, 7)
	w.report(checkout, &shard.Settle{Word: shard.ReportCaptured, Payment: []byte("p"), Amount: 7, Currency: [3]byte{'E', 'U', 'R'}})

	w.now += 1000
	if out := w.do(&CancelEvent{Reason: "storm", Refund: true}); out.Err != nil {
		t.Fatal(out.Err)
	}
	if _, err := w.hold(nil, 5); !errors.Is(err, inventory.ErrSaleOver) {
		t.Errorf("a claim after it: %v", err)
	}
	if out := w.do(&ChangeEvent{Meta: []byte("new")}); !errors.Is(out.Err, ErrEventCancelled) {
		t.Errorf("a change after it: %v", out.Err)
	}
	e := w.s.Event(0)
	if h, _ := e.Hold(held); h.State() != inventory.HoldReleased || e.Counts().Available != 10 {
		t.Errorf("the hold is in state %d; free: %+v", h.State(), e.Counts())
	}
	if c, _ := w.s.Checkout(pending); c.State != shard.CheckoutUnwinding {
		t.Errorf("the payment in progress is in state %d", c.State)
	}
	if c, _ := w.s.Checkout(checkout); c.State != shard.CheckoutRefunding || c.Refunding != 7 || e.Booking(booking).State != inventory.BookingCancelled {
		t.Errorf("the booking is %+v, its checkout %+v", e.Booking(booking), c)
	}
	if c := w.o.Cancellation(0); c != (Cancellation{At: w.now, Reason: "storm", Refund: true, Done: true}) || w.o.NextDue() <= w.now {
		t.Errorf("%+v, due at %d", c, w.o.NextDue())
	}
	if news := w.s.NewestNews(0); news.Kind != inventory.NewsEventCancelled || w.s.Feed(news.Seq-1, 1, nil)[0] != news {
		t.Errorf("the feed has %+v", w.s.Feed(0, 9, nil))
	}
	digest := w.o.Digest()
	if out := w.do(&CancelEvent{Reason: "again"}); out.Err != nil || w.o.Digest() != digest {
		t.Errorf("repeated: %v, %+v", out.Err, w.o.Cancellation(0))
	}
}

func TestBookingsStayUntilTheyAreToBeRefunded(t *testing.T) {
	w := newWorld(t)
	hold, _ := w.hold(nil, 3)
	_, booking := w.pay(hold, 7)
	w.do(&CancelEvent{Reason: "storm"})
	if b := w.s.Event(0).Booking(booking); b.State != inventory.BookingBooked || b.Money != inventory.MoneyReserved {
		t.Errorf("without a refund the booking is %+v", b)
	}
	w.do(&CancelEvent{Reason: "all the same", Refund: true})
	if b := w.s.Event(0).Booking(booking); b.State != inventory.BookingCancelled || b.Money != inventory.MoneyReturning {
		t.Errorf("with a refund it is %+v", b)
	}
	if c := w.o.Cancellation(0); c.Reason != "storm" || !c.Refund {
		t.Errorf("%+v", c)
	}
}

func TestCancellationGoesOnInPieces(t *testing.T) {
	w := newWorld(t)
	const bookings = 2*cancelledAtOnce + 10
	for range bookings { // given back singly, so that ten seats are enough
		hold, err := w.hold(nil, 3)
		if err != nil {
			t.Fatal(err)
		}
		var out shard.Result
		w.s.Apply(w.now, &shard.Book{Hold: hold}, &out)
		if w.s.Event(0).Bookings() < bookings {
			w.s.Apply(w.now, &shard.Cancel{Booking: out.Number}, &out)
		}
		w.o.After(w.now)
	}
	w.do(&CancelEvent{Reason: "storm", Refund: true})
	steps := 0
	for ; w.o.NextDue() <= w.now; steps++ {
		if more := w.do(&Step{Limit: 1 << 20}).More; more != (w.o.NextDue() <= w.now) {
			t.Fatalf("after step %d there is more: %v", steps, more)
		}
	}
	if c := w.o.Cancellation(0); steps < 2 || !c.Done || w.s.Event(0).Booking(bookings).State != inventory.BookingCancelled {
		t.Errorf("after %d steps: %+v", steps, c)
	}
}

func TestEventsEndOnce(t *testing.T) {
	w := newWorld(t)
	w.do(&ChangeEvent{Meta: []byte("x"), OffsaleAt: w.now + 10})
	if out := w.do(&EndEvents{Events: []uint32{0, 5}}); out.Count != 0 {
		t.Errorf("%d events have ended during their sale", out.Count)
	}
	w.now += 10
	if out := w.do(&EndEvents{Events: []uint32{0, 0}}); out.Count != 1 || w.s.NewestNews(0).Kind != inventory.NewsEventEnded {
		t.Errorf("%d have ended; the newest news is %+v", out.Count, w.s.NewestNews(0))
	}
	w.do(&ChangeEvent{Meta: []byte("y"), OffsaleAt: w.now + 10}) // postponed
	w.now += 10
	if out := w.do(&EndEvents{Events: []uint32{0}}); out.Count != 1 {
		t.Errorf("a postponed event does not end again")
	}
}
