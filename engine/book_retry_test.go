package engine_test

import (
	"context"
	"slices"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
)

func paidToTheShop(holdID, reference, key string) engine.BookRequest {
	options := []byte(`{"method":"external","reference":"` + reference + `"}`)
	return engine.BookRequest{HoldID: holdID, PaymentMethod: "external", PaymentOptions: options, IdempotencyKey: key}
}

// slowShop is an external provider that responds only once proceed is closed.
type slowShop struct {
	*payment.External
	asked   func()
	proceed chan struct{}
}

func (s slowShop) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	s.asked()
	select {
	case <-s.proceed:
	case <-ctx.Done():
	}
	return s.External.Authorize(ctx, c)
}

// TestPrepaidRetryWaitsForItsPayment: ErrPaymentOpen would be final for the retry's key, although the payment buys the seats.
func TestPrepaidRetryWaitsForItsPayment(t *testing.T) {
	t.Parallel()
	asked := make(chan struct{})
	shop := slowShop{must(payment.NewExternal())(t), sync.OnceFunc(func() { close(asked) }), make(chan struct{})}
	e, id := open(t, engine.Config{Groups: 1, Payments: map[string]payment.Provider{"external": shop}})
	h := hold(t, e, id, "A-1")
	ctx, leave := context.WithCancel(t.Context())
	go func() {
		<-asked
		leave()
	}()
	wantIs(t, "the first attempt", errOf(e.Book(ctx, paidToTheShop(h.HoldID, "order-1", "first"))), engine.ErrPaymentPending)
	wantIs(t, "another payment", errOf(e.Book(t.Context(), paidToTheShop(h.HoldID, "order-2", "other"))), engine.ErrPaymentOpen)
	eventually(t, "the first attempt has left", func() bool { return e.Waited(1) == 0 })

	var retry sync.WaitGroup
	retry.Go(func() {
		if b, err := e.Book(t.Context(), paidToTheShop(h.HoldID, "order-1", "second")); err != nil || b.PaymentID != "order-1" {
			t.Errorf("%+v, %v", b, err)
		}
	})
	eventually(t, "the retry waits", func() bool { return e.Waited(1) == 1 })
	close(shop.proceed)
	retry.Wait()
}

// TestPrepaidRetryOfALatePayment: the booking belongs to a hold that the shop has never seen.
func TestPrepaidRetryOfALatePayment(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	shop := answerLost{must(payment.NewExternal())(t), clock}
	e, id := open(t, engine.Config{Groups: 1, Clock: jumping{clock}, PaymentGrace: -1, Payments: map[string]payment.Provider{"external": shop}})
	h := hold(t, e, id, "A-1")
	first := must(e.Book(t.Context(), paidToTheShop(h.HoldID, "order-1", "first")))(t)
	if again := must(e.Book(t.Context(), paidToTheShop(h.HoldID, "order-1", "second")))(t); again.BookingID != first.BookingID {
		t.Errorf("the retry has %s, want %s", again.BookingID, first.BookingID)
	}
}

func TestPrepaidRetryOfAnEvictedEvent(t *testing.T) {
	t.Parallel()
	y := openYears(t, t.TempDir(), enginetest.NewClock(firstNight))
	enginetest.Hall(t, y.Engine)
	b := must(y.playNight(t.Context(), 0))(t)
	y.endAll()
	if !y.IsArchived(b.EventID) {
		t.Fatal("the event is in memory")
	}
	if again := must(y.Book(t.Context(), paidToTheShop(b.HoldID, "receipt", "late")))(t); again.BookingID != b.BookingID {
		t.Errorf("the retry has %s, want %s", again.BookingID, b.BookingID)
	}
}

func surchargeToTheShop(b engine.Booking, from, to, reference, key string) engine.MoveRequest {
	paid := paidToTheShop("", reference, key)
	return engine.MoveRequest{
		BookingID: b.BookingID, Seats: map[string]string{from: to}, PaymentMethod: paid.PaymentMethod, PaymentOptions: paid.PaymentOptions, IdempotencyKey: key,
	}
}

// TestPrepaidMoveRetryWaitsForItsPayment: the retry has the outcome of the first attempt, whichever that is.
func TestPrepaidMoveRetryWaitsForItsPayment(t *testing.T) {
	t.Parallel()
	for _, overtaken := range []bool{false, true} {
		asked := make(chan struct{})
		shop := slowShop{must(payment.NewExternal())(t), sync.OnceFunc(func() { close(asked) }), make(chan struct{})}
		e, id := open(t, engine.Config{Groups: 1, Payments: map[string]payment.Provider{"external": shop, "sandbox": payment.NewSandbox(0)}})
		b := book(t, e, hold(t, e, id, "B-1", "B-2"))
		move := func(ctx context.Context, reference, key string) error {
			return errOf(e.MoveBooking(ctx, surchargeToTheShop(b, "B-1", "A-1", reference, key)))
		}
		ctx, leave := context.WithCancel(t.Context())
		go func() {
			<-asked
			leave()
		}()
		wantIs(t, "the first attempt", move(ctx, "extra-1", "first"), context.Canceled)
		wantIs(t, "another payment", move(t.Context(), "extra-2", "other"), engine.ErrPaymentOpen)
		eventually(t, "the first attempt has left", func() bool { return e.Waited(1) == 0 })

		retry := make(chan error)
		go func() { retry <- move(t.Context(), "extra-1", "second") }()
		eventually(t, "the retry waits", func() bool { return e.Waited(1) == 1 })
		var want error
		if overtaken {
			must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"B-2"}}))(t)
			want = engine.ErrBookingChanged
		}
		close(shop.proceed)
		wantIs(t, "the retry", <-retry, want)
		enginetest.Drain(t, e)
		wantIs(t, "a later retry", move(t.Context(), "extra-1", "third"), want)
		if overtaken {
			noError(t, move(t.Context(), "extra-2", "new"))
		}
	}
}

// TestMovesWithOneReference: a shop may give its order number to every payment of an order.
func TestMovesWithOneReference(t *testing.T) {
	t.Parallel()
	e, id := open(t, withExternal(t, engine.Config{Groups: 1}))
	b := book(t, e, hold(t, e, id, "B-1", "B-2"))
	hold(t, e, id, "A-3")
	must(e.MoveBooking(t.Context(), surchargeToTheShop(b, "B-1", "A-1", "order-1", "first")))(t)
	wantIs(t, "a taken seat", errOf(e.MoveBooking(t.Context(), surchargeToTheShop(b, "B-2", "A-3", "order-1", "taken"))), engine.ErrAlreadyBooked)
	if moved := must(e.MoveBooking(t.Context(), surchargeToTheShop(b, "B-2", "A-2", "order-1", "second")))(t); !slices.Equal(moved.SeatIDs, []string{"A-1", "A-2"}) {
		t.Errorf("the booking has %v", moved.SeatIDs)
	}
}
