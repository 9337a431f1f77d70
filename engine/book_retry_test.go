package engine_test

import (
	"context"
	"errors"
	"fmt"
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

func TestOnePaymentBuysOneMove(t *testing.T) {
	t.Parallel()
	e, id := open(t, withExternal(t, engine.Config{Groups: 1}))
	b := must(e.Book(t.Context(), paidToTheShop(hold(t, e, id, "B-1", "B-2").HoldID, "sale", "")))(t)
	move := func(from, to, reference, key string) error {
		return errOf(e.MoveBooking(t.Context(), surchargeToTheShop(b, from, to, reference, key)))
	}
	wantIs(t, "the payment of the sale", move("B-1", "A-1", "sale", ""), engine.ErrAlreadyBooked)
	noError(t, move("B-1", "A-1", "extra", "first"))
	for _, key := range []string{"", "second", "second"} {
		booked, ok := errors.AsType[*engine.AlreadyBookedError](move("B-2", "A-2", "extra", key))
		if !ok || booked.BookingID != b.BookingID {
			t.Errorf("a second move with the key %q gets %v", key, booked)
		}
	}
	wantIs(t, "a second move to the same seat", move("B-2", "A-1", "extra", ""), engine.ErrAlreadyBooked)
	noError(t, move("B-1", "A-1", "extra", "a retry with another key"))
	if now := must(e.BookingByID(t.Context(), b.BookingID))(t); !slices.Equal(now.SeatIDs, []string{"A-1", "B-2"}) {
		t.Errorf("the booking has %v", now.SeatIDs)
	}
	noError(t, move("B-2", "A-2", "another", ""))
}

// openPrepaidInn opens an inn that takes the methods external and cash.
func openPrepaidInn(t *testing.T, nights int) *inn {
	methods := map[string]payment.Provider{"sandbox": payment.NewSandbox(0), "external": must(payment.NewExternal())(t), "cash": payment.NewCounter("cash")}
	return openInnWith(t, engine.Config{Groups: 1, Clock: enginetest.NewClock(firstNight), Payments: methods}, nights, nil)
}

func (s hotelStay) prepay(r engine.MoveRequest, method string, cents int64) error {
	r.BookingID = s.id
	r.PaymentMethod = method
	r.PaymentOptions = fmt.Appendf(nil, `{"method":%q,"reference":"order-1","amount":{"amount":%d,"currency":"EUR"}}`, method, cents)
	return errOf(s.MoveBooking(s.t.Context(), r))
}

func TestOnePaymentExtendsAStayOnce(t *testing.T) {
	t.Parallel()
	for _, method := range []string{"external", "cash"} {
		n := openPrepaidInn(t, 5)
		s := n.sell(n.stay(0, 1, "101"))
		noError(t, s.prepay(s.nights(-1, 2), method, 100_00))
		noError(t, s.prepay(s.nights(-1, 2), method, 100_00))
		wantIs(t, "one more night", s.prepay(s.nights(-1, 3), method, 100_00), engine.ErrAlreadyBooked)
		s.has("0:101 1:101 2:101", 305_00)

		noError(t, s.prepay(s.nights(-1, 4), method, 200_00)) // another amount is another payment
		s.has("0:101 1:101 2:101 3:101 4:101", 505_00)
	}
}

func TestConcurrentMovesSpendOnePaymentOnce(t *testing.T) {
	t.Parallel()
	const nights = 8
	n := openPrepaidInn(t, nights)
	s := n.sell(n.stay(0, nights-1, "101"))
	errs := make([]error, nights)
	var moves sync.WaitGroup
	for i := range nights {
		moves.Go(func() {
			errs[i] = s.prepay(engine.MoveRequest{Seats: map[string]string{"101": "201"}, EventIDs: n.ids[i : i+1]}, "external", 100_00)
		})
	}
	moves.Wait()
	refusals := slices.DeleteFunc(errs, func(err error) bool { return err == nil })
	for _, err := range refusals {
		wantIs(t, "a later move", err, engine.ErrAlreadyBooked)
	}
	n.same("the refusals and the total", []any{len(refusals), s.read().Ledger.Net}, []any{nights - 1, 905_00})
}
