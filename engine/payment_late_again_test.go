package engine

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
)

// TestSeatsPaidLateAreReservedOnce: the process may crash after it has reserved the seats again and before
// the log has the payment. The next call finds that hold, and makes another one only after it has expired.
func TestSeatsPaidLateAreReservedOnce(t *testing.T) {
	t.Parallel()
	clock := newAheadClock()
	e, refs := openNightsOf(t, Config{Dir: t.TempDir(), Groups: 3, Clock: clock}, 4)
	defer e.Close()
	var items []ItemRequest
	for _, ref := range refs {
		items = append(items, ItemRequest{EventID: ref.ID, SeatIDs: []string{"1", "3"}})
	}
	h, err := e.Hold(t.Context(), HoldRequest{Items: items, HolderID: "ada", TTL: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	_, number, err := catalog.HoldID(h.HoldID)(t.Context(), e.catalog)
	if err != nil {
		t.Fatal(err)
	}
	reserveAgain := func() *shard.Settle {
		t.Helper()
		s := &shard.Settle{Word: shard.ReportCaptured}
		inTime(t, func() error {
			return e.reserveAgain(t.Context(), refs[0], &shard.CheckoutInfo{Number: 7, State: shard.CheckoutLapsed, Hold: number}, s)
		})
		return s
	}
	lapses := func(hold uint32) {
		t.Helper()
		clock.pass(2 * time.Minute)
		inTime(t, func() error {
			if got, _, err := readHold(t.Context(), refs[0], hold); err != nil || got.Status != HoldExpired {
				return fmt.Errorf("hold %d is %s, %v", hold, got.Status, err)
			}
			return nil
		})
	}
	lapses(number)
	first := reserveAgain()
	if first.Anew == 0 || first.Anew == number || first.Gone {
		t.Fatalf("%+v", first)
	}
	if again := reserveAgain(); again.Anew != first.Anew {
		t.Errorf("reserved as %d, and once more as %d", first.Anew, again.Anew)
	}
	clock.pass(2 * time.Minute) // the hold has expired, but usually has not been swept yet
	second := reserveAgain()
	if second.Anew == 0 || second.Anew == first.Anew || second.Gone {
		t.Errorf("after %d had lapsed: %+v", first.Anew, second)
	}
	lapses(second.Anew)
	inTime(t, func() error { // the third night's group must learn of the end first
		_, err := e.Hold(t.Context(), HoldRequest{EventID: refs[2].ID, SeatIDs: []string{"3"}, HolderID: "bob"})
		return err
	})
	if got := reserveAgain(); !got.Gone || got.Anew != 0 {
		t.Errorf("others have a seat: %+v", got)
	}
}

// silentProvider is a provider that does not answer the checkout's leader.
type silentProvider struct {
	*payment.Sandbox
	asked atomic.Bool
	back  chan struct{}
}

func (m *silentProvider) Authorize(context.Context, payment.Charge) (payment.Payment, error) {
	m.asked.Store(true)
	<-m.back
	return payment.Payment{}, errors.New("connection reset")
}

// TestWhoWaitsAgainHasAllTickets: the buyer repeats the request after a hold over several nights has
// expired, and then the money arrives. Another node records the payment, and crashes before it tells the
// groups of the other nights.
func TestWhoWaitsAgainHasAllTickets(t *testing.T) {
	t.Parallel()
	clock, away := newAheadClock(), &silentProvider{Sandbox: payment.NewSandbox(0), back: make(chan struct{})}
	e, refs := openNightsOf(t, Config{Dir: t.TempDir(), Groups: 3, Clock: clock, PaymentGrace: -1, Payments: map[string]payment.Provider{"sandbox": away}}, 4)
	defer e.Close()
	defer close(away.back)
	var items []ItemRequest
	for _, ref := range refs {
		items = append(items, ItemRequest{EventID: ref.ID, SeatIDs: []string{"1"}})
	}
	h, err := e.Hold(t.Context(), HoldRequest{Items: items, HolderID: "ada", TTL: 30 * time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	r := BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox", IdempotencyKey: "order-1"}
	var c shard.CheckoutInfo
	stands := func(want shard.CheckoutState) {
		t.Helper()
		inTime(t, func() error {
			err := e.replicas.Reader(refs[0].Group).View(func(s *shard.State) { c, _ = s.Checkout(1) })
			if err == nil && c.State != want {
				err = fmt.Errorf("the checkout is in state %d, not %d", c.State, want)
			}
			return err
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
	if err := <-left; !errors.Is(err, ErrPaymentPending) {
		t.Fatal(err)
	}
	inTime(t, func() error { // otherwise the payment would be looked up after the hold's end, not found, and given up
		if !away.asked.Load() {
			return errors.New("the provider was not asked")
		}
		return nil
	})
	clock.pass(time.Hour)
	stands(shard.CheckoutLapsed)
	told := make(chan Booking, 1)
	go func() {
		b, err := e.Book(t.Context(), r)
		if err != nil {
			t.Error(err)
		}
		told <- b
	}()
	inTime(t, func() error {
		if e.Waited(refs[0].Group) == 0 {
			return errors.New("nobody waits")
		}
		return nil
	})
	word := &shard.Settle{Checkout: 1, Word: shard.ReportCaptured, Payment: []byte("pi_1")}
	inTime(t, func() error { return e.reserveAgain(t.Context(), refs[0], &c, word) })
	if res, err := e.payments.Record(t.Context(), refs[0].Group, word); err != nil || res.Checkout != shard.CheckoutCaptured {
		t.Errorf("%+v, %v", res, err)
	}
	if b := <-told; len(b.Tickets) != len(refs) {
		t.Errorf("for %d nights there are the tickets %+v", len(refs), b.Tickets)
	}
}

// inTime repeats a call until it succeeds, for up to a minute.
func inTime(t *testing.T, do func() error) {
	t.Helper()
	for end := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		err := do()
		if err == nil {
			return
		}
		if time.Now().After(end) {
			t.Fatal(err)
		}
	}
}
