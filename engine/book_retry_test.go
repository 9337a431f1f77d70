package engine_test

import (
	"context"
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
