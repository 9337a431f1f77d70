package engine_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// TestSeatsPaidLateAreReservedOnce: the process may crash after it has reserved the seats again and before
// the log has the payment. The next call finds that hold, and makes another one only after it has expired.
func TestSeatsPaidLateAreReservedOnce(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, refs := openNights(t, engine.Config{Clock: jumping{clock}})
	items := items(eventIDs(refs), "A-1", "A-3")
	h := must(e.Hold(t.Context(), engine.HoldRequest{Items: items, HolderID: "ada", TTL: time.Minute}))(t)
	_, number, err := catalog.HoldID(h.HoldID)(t.Context(), e.Parts().Catalog)
	if err != nil {
		t.Fatal(err)
	}
	reserveAgain := func() *shard.Settle {
		t.Helper()
		s := &shard.Settle{Word: shard.ReportCaptured}
		eventually(t, "the seats are reserved or gone", func() bool {
			return e.ReserveAgain(t.Context(), refs[0], &shard.CheckoutInfo{Number: 7, State: shard.CheckoutLapsed, Hold: number}, s) == nil
		})
		return s
	}
	expires := func(hold uint32) {
		t.Helper()
		clock.Advance(2 * time.Minute)
		eventually(t, "the hold has expired", func() (expired bool) {
			view(t, e, refs[0].Group, func(s *shard.State) {
				h, _ := s.Event(refs[0].No).HoldInfo(hold)
				expired = h.State == inventory.HoldExpired
			})
			return expired
		})
	}
	expires(number)
	first := reserveAgain()
	if first.Anew == 0 || first.Anew == number || first.Gone {
		t.Fatalf("%+v", first)
	}
	if again := reserveAgain(); again.Anew != first.Anew {
		t.Errorf("reserved as %d, and once more as %d", first.Anew, again.Anew)
	}
	clock.Advance(2 * time.Minute) // the hold has expired, but usually has not been swept yet
	second := reserveAgain()
	if second.Anew == 0 || second.Anew == first.Anew || second.Gone {
		t.Errorf("after %d had expired: %+v", first.Anew, second)
	}
	expires(second.Anew)
	eventually(t, "the seat is free", func() bool { // the third night's group must learn of the end first
		return errOf(e.Hold(t.Context(), engine.HoldRequest{EventID: refs[2].ID, SeatIDs: []string{"A-3"}, HolderID: "bob"})) == nil
	})
	if got := reserveAgain(); !got.Gone || got.Anew != 0 {
		t.Errorf("others have a seat: %+v", got)
	}
}

// TestWhoWaitsAgainHasAllTickets: the buyer repeats the request after a hold over several nights has
// expired, and then the money arrives. Another node records the payment, and crashes before it tells the
// groups of the other nights.
func TestWhoWaitsAgainHasAllTickets(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	p := newProvider()
	back := make(chan struct{})
	p.authorize = func(context.Context, payment.Charge) (payment.Payment, error) {
		<-back
		return payment.Payment{}, errors.New("connection reset")
	}
	e, refs := openNights(t, engine.Config{Clock: jumping{clock}, PaymentGrace: -1, Payments: sandbox(p)})
	defer close(back)
	items := items(eventIDs(refs), "A-1")
	h := must(e.Hold(t.Context(), engine.HoldRequest{Items: items, HolderID: "ada", TTL: 30 * time.Minute}))(t)
	r := engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox", IdempotencyKey: "order-1"}
	var c shard.CheckoutInfo
	stands := func(want shard.CheckoutState) {
		t.Helper()
		eventually(t, fmt.Sprint("the checkout is in state ", want), func() bool {
			view(t, e, refs[0].Group, func(s *shard.State) { c, _ = s.Checkout(1) })
			return c.State == want
		})
	}
	ctx, leave := context.WithCancel(t.Context())
	left := make(chan error, 1)
	go func() {
		_, err := e.Book(ctx, r)
		left <- err
	}()
	stands(shard.CheckoutPaying)
	leave()
	if err := <-left; !errors.Is(err, engine.ErrPaymentPending) {
		t.Fatal(err)
	}
	// Otherwise the payment would be looked up after the hold's end, not found, and given up.
	eventually(t, "the provider is called", func() bool { return p.count("authorize") > 0 })
	clock.Advance(time.Hour)
	stands(shard.CheckoutLapsed)
	told := make(chan engine.Booking, 1)
	go func() {
		b, err := e.Book(t.Context(), r)
		if err != nil {
			t.Error(err)
		}
		told <- b
	}()
	eventually(t, "the retry waits", func() bool { return e.Waited(refs[0].Group) > 0 })
	word := &shard.Settle{Checkout: 1, Word: shard.ReportCaptured, Payment: []byte("pi_1")}
	eventually(t, "the seats are reserved or gone", func() bool {
		return e.ReserveAgain(t.Context(), refs[0], &c, word) == nil
	})
	if res, err := e.Parts().Payments.Record(t.Context(), refs[0].Group, word); err != nil || res.Checkout != shard.CheckoutCaptured {
		t.Errorf("%+v, %v", res, err)
	}
	if b := <-told; len(b.Tickets) != len(refs) {
		t.Errorf("for %d nights there are the tickets %+v", len(refs), b.Tickets)
	}
}
