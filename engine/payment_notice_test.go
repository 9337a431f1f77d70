package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/signed"
)

// withNotices is withProvider with a provider that sends notices through send.
func withNotices(t *testing.T) (e *engine.Engine, event string, p *provider, send func(id, charge string, said payment.Payment) (engine.NoticeResult, error)) {
	t.Helper()
	p = newProvider()
	notify := notices(t, p)
	e, event = open(t, engine.Config{Groups: 1, Payments: map[string]payment.Provider{"sandbox": p, "mute": withoutNotices{p}}})
	return e, event, p, func(id, charge string, said payment.Payment) (engine.NoticeResult, error) {
		return notify(e, id, charge, said)
	}
}

// notices makes the provider send notices. Call it before the provider is used.
func notices(t *testing.T, p *provider) func(e *engine.Engine, id, charge string, said payment.Payment) (engine.NoticeResult, error) {
	t.Helper()
	secret := must(signed.ParseSecret("whsec_" + strings.Repeat("AAEC", 8)))(t)
	noError(t, p.TakeNotices(secret))
	return func(e *engine.Engine, id, charge string, said payment.Payment) (engine.NoticeResult, error) {
		body := payment.SandboxNotice(charge, said)
		return e.PaymentNotice(t.Context(), "sandbox", signed.Sign([]signed.Secret{secret}, id, time.Now(), body), body)
	}
}

// withoutNotices is a provider without notices.
type withoutNotices struct{ payment.Provider }

// TestNoticeEndsTheWait: the buyer has done what the provider wanted. The provider sends a notice, and the
// waiting call returns at once.
func TestNoticeEndsTheWait(t *testing.T) {
	t.Parallel()
	e, id, p, send := withNotices(t)
	h := hold(t, e, id, "A-1")
	pending := make(chan struct{}, 16)
	done := make(chan struct{})
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		got, err := p.Sandbox.Authorize(ctx, c)
		return stillPending(got, done, pending), err
	}
	p.lookup = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		got, err := p.Sandbox.Lookup(ctx, c)
		return stillPending(got, done, pending), err
	}
	sold := make(chan error, 1)
	go func() {
		_, err := e.Book(context.Background(), bookRequest(h, ""))
		sold <- err
	}()
	<-pending
	close(done)
	if res, err := send("n1", h.HoldID, p.charge(t, h)); err != nil || !res.Known || res.Repeated {
		t.Errorf("%+v, %v", res, err)
	}
	noError(t, <-sold)
	b := readHold(t, e, h.HoldID)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	for range 2 {
		if res, err := send("n1", h.HoldID, p.charge(t, h)); err != nil || !res.Known || !res.Repeated {
			t.Errorf("again: %+v, %v", res, err)
		}
	}
	if p.count("capture") != 1 {
		t.Errorf("provider was told %v", p.callList())
	}
}

// stillPending makes a payment pending until done is closed, and signals asked meanwhile.
func stillPending(p payment.Payment, done <-chan struct{}, asked chan<- struct{}) payment.Payment {
	select {
	case <-done:
	default:
		p.Status = payment.Pending
		select {
		case asked <- struct{}{}:
		default:
		}
	}
	return p
}

// TestPendingTellsTheBuyer: the error has what the provider wants the buyer to do, and the checkout
// continues.
func TestPendingTellsTheBuyer(t *testing.T) {
	t.Parallel()
	e, id, p, send := withNotices(t)
	h := hold(t, e, id, "A-1")
	_, err := e.Book(t.Context(), bookRequest(h, `{"method":"sandbox","outcome":"pending","delay_ms":1}`))
	var pending *engine.PaymentPendingError
	if !errors.As(err, &pending) || !json.Valid(pending.Next) || !errors.Is(err, engine.ErrPaymentPending) || engine.OutcomeOf(err) != engine.OutcomeUnknown {
		t.Fatalf("%v", err)
	}
	if res, err := send("n1", h.HoldID, p.charge(t, h)); err != nil || !res.Known {
		t.Errorf("%+v, %v", res, err)
	}
	got := awaitPayment(t, e, h.HoldID, engine.HoldPaymentSucceeded)
	awaitMoney(t, e, got.BookingID, engine.PaymentCaptured)
}

// awaits waits until done is closed or ctx ends.
func awaits(ctx context.Context, done <-chan struct{}) {
	select {
	case <-done:
	case <-ctx.Done():
	}
}

// TestNoticeIsOvertaken: while the provider is asked about a notice, the seats are booked, the money is
// captured, and the log forgets the checkout. There is no alarm.
func TestNoticeIsOvertaken(t *testing.T) {
	t.Parallel()
	p := newProvider()
	logger, said := newLog()
	notify := notices(t, p)
	var once sync.Once
	asked := make(chan struct{})
	told := make(chan struct{})
	taken := make(chan struct{})
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		got, err := p.Sandbox.Authorize(ctx, c)
		once.Do(func() { close(asked) })
		awaits(ctx, told)
		return got, err
	}
	p.lookup = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		got, err := p.Sandbox.Lookup(ctx, c)
		close(told)
		awaits(ctx, taken)
		return got, err
	}
	e, _ := open(t, engine.Config{Groups: 1, Payments: sandbox(p), Logger: logger})
	putHall(t, e)
	ev := must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", EventDate: "2094-06-01", ChartID: "hall"}))(t)
	h := hold(t, e, ev.EventID, "A-1")
	sold := make(chan engine.Booking, 1)
	go func() {
		b, err := e.Book(t.Context(), bookRequest(h, ""))
		wantIs(t, "Book", err, nil)
		sold <- b
	}()
	<-asked
	noticed := make(chan error, 1)
	go func() {
		_, err := notify(e, "n1", h.HoldID, p.charge(t, h))
		noticed <- err
	}()
	awaitMoney(t, e, (<-sold).BookingID, engine.PaymentCaptured)
	for n := range 70 { // the log forgets 64 checkouts at a time
		book(t, e, hold(t, e, ev.EventID, fmt.Sprintf("%c-%d", 'B'+n/10, n%10+1)))
	}
	eventually(t, "the first is forgotten", func() bool { return e.Forgotten(1, 1) })
	close(taken)
	noError(t, <-noticed)
	if alarms := said.Lines("level=ERROR"); len(alarms) > 0 {
		t.Error(alarms)
	}
}

// TestNoticesOutOfOrder: the status in a notice is never trusted. It only starts a lookup.
func TestNoticesOutOfOrder(t *testing.T) {
	t.Parallel()
	e, id, p, send := withNotices(t)
	h := hold(t, e, id, "A-1")
	b := book(t, e, h)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	said := p.charge(t, h)
	for i, status := range []payment.Status{payment.Refunded, payment.Voided, payment.Declined, payment.Captured, payment.Authorized, payment.Pending} {
		said.Status = status
		said.Amount = payment.Money{Amount: 1, Currency: "XXX"}
		for _, repeated := range []bool{false, true} {
			if res, err := send(fmt.Sprint("n", i), h.HoldID, said); err != nil || !res.Known || res.Repeated != repeated {
				t.Errorf("%s: %+v, %v", status, res, err)
			}
		}
	}
	if got := awaitMoney(t, e, b.BookingID, engine.PaymentCaptured); got.Status != engine.BookingBooked || p.count("refund")+p.count("void") != 0 {
		t.Errorf("%+v, provider was told %v", got, p.callList())
	}
}

// TestNoticesOfOthers: notices about payments of other shops are ignored, and forged notices are refused.
func TestNoticesOfOthers(t *testing.T) {
	t.Parallel()
	e, id, p, send := withNotices(t)
	unpaid := hold(t, e, id, "A-1")
	for _, charge := range []string{"order-4711", unpaid.HoldID, unpaid.HoldID + ".1", unpaid.HoldID[:len(unpaid.HoldID)-1] + "0.1"} {
		paid := must(p.Sandbox.Authorize(t.Context(), payment.Charge{Key: charge}))(t)
		if res, err := send("n-"+strings.ReplaceAll(charge, ".", "-"), charge, paid); err != nil || res.Known {
			t.Errorf("%s: %+v, %v", charge, res, err)
		}
	}
	h := hold(t, e, id, "A-2")
	book(t, e, h)
	body := payment.SandboxNotice(h.HoldID, p.charge(t, h))
	wantIs(t, "not signed", errOf(e.PaymentNotice(t.Context(), "sandbox", http.Header{}, body)), payment.ErrBadNotice)
	for _, method := range []string{"mute", "cash"} {
		_, err := e.PaymentNotice(t.Context(), method, http.Header{}, body)
		wantInvalid(t, method, err, "provider")
	}
}

// TestNoticeOfAnEarlierTry: a payment that had failed succeeds after all. It is voided, and the later
// payment stays.
func TestNoticeOfAnEarlierTry(t *testing.T) {
	t.Parallel()
	e, id, p, send := withNotices(t)
	h := hold(t, e, id, "A-1")
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		if c.Key == h.HoldID {
			return payment.Payment{}, payment.ErrRejected
		}
		return p.Sandbox.Authorize(ctx, c)
	}
	if _, err := e.Book(t.Context(), bookRequest(h, "")); !errors.Is(err, engine.ErrPaymentFailed) {
		t.Fatal(err)
	}
	b := book(t, e, h)
	ghost := must(p.Sandbox.Authorize(t.Context(), payment.Charge{Key: h.HoldID, Amount: *b.Amount}))(t)
	if res, err := send("n1", h.HoldID, ghost); err != nil || !res.Known {
		t.Errorf("%+v, %v", res, err)
	}
	eventually(t, "the first payment is given up", func() bool { return p.charge(t, h).Status == payment.Voided })
	if got := awaitMoney(t, e, b.BookingID, engine.PaymentCaptured); got.Status != engine.BookingBooked {
		t.Errorf("%+v", got)
	}
}

// TestNoticeOfNothing: a notice over 0.00 does not pay the price, and the hold stays held.
func TestNoticeOfNothing(t *testing.T) {
	t.Parallel()
	e, id, p, send := withNotices(t)
	h := hold(t, e, id, "A-1")
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	p.authorize = func(context.Context, payment.Charge) (payment.Payment, error) {
		leave()
		return payment.Payment{}, errors.New("down")
	}
	p.lookup = func(_ context.Context, c payment.Charge) (payment.Payment, error) {
		if c.PaymentID == "" {
			return payment.Payment{}, errors.New("down")
		}
		return payment.Payment{ID: c.PaymentID, Status: payment.Captured, Amount: c.Amount}, nil // as payment.External does
	}
	if _, err := e.Book(ctx, bookRequest(h, "")); !errors.Is(err, engine.ErrPaymentPending) {
		t.Fatal(err)
	}
	said := must(p.Sandbox.Authorize(t.Context(), payment.Charge{Key: h.HoldID}))(t)
	said.Status = payment.Captured
	said.Amount = payment.Money{Currency: "EUR"}
	if res, err := send("n1", h.HoldID, said); err != nil || !res.Known {
		t.Fatalf("%+v, %v", res, err)
	}
	if got := readHold(t, e, h.HoldID); got.Status != engine.HoldHeld {
		t.Errorf("%+v", got)
	}
}

// TestNoticeOfAnotherPayment: if a buyer pays a shop twice for one hold, an alarm says that one payment
// must be returned.
func TestNoticeOfAnotherPayment(t *testing.T) {
	t.Parallel()
	secret := must(signed.ParseSecret("whsec_" + strings.Repeat("AAEC", 8)))(t)
	shop := must(payment.NewExternal(secret))(t)
	logger, said := newLog()
	e, id := open(t, engine.Config{
		Groups: 1, Payments: map[string]payment.Provider{"external": shop, "sandbox": newProvider()}, Logger: logger,
	})
	h := hold(t, e, id, "A-1")
	r := bookRequest(h, `{"method":"external","reference":"A-17"}`)
	r.PaymentMethod = "external"
	must(e.Book(t.Context(), r))(t)
	for _, reference := range []string{"A-17", "A-18", "A-19"} {
		if reference == "A-19" { // much later: the log has forgotten the checkout
			sellMany(t, e)
		}
		body := fmt.Appendf(nil, `{"type":"payment.captured","hold_id":%q,"reference":%q,"amount":{"amount":5000,"currency":"EUR"}}`, h.HoldID, reference)
		res, err := e.PaymentNotice(t.Context(), "external", signed.Sign([]signed.Secret{secret}, "n-"+reference, time.Now(), body), body)
		if err != nil || !res.Known {
			t.Errorf("%s: %+v, %v", reference, res, err)
		}
		if got := logged(said, "level=ERROR", reference+`\"`) > 0; got != (reference != "A-17") {
			t.Errorf("%s: people hear of it: %v", reference, got)
		}
	}
}

// TestNoticeOfAnotherSum: a shop confirms a payment and later reports another amount for it, which raises
// an alarm.
func TestNoticeOfAnotherSum(t *testing.T) {
	t.Parallel()
	secret := must(signed.ParseSecret("whsec_" + strings.Repeat("AAEC", 8)))(t)
	shop := must(payment.NewExternal(secret))(t)
	logger, said := newLog()
	e, id := open(t, engine.Config{Groups: 1, Payments: map[string]payment.Provider{"external": shop}, Logger: logger})
	h := hold(t, e, id, "A-1")
	r := bookRequest(h, `{"method":"external","reference":"A-17"}`)
	r.PaymentMethod = "external"
	must(e.Book(t.Context(), r))(t)
	for _, cents := range []int{5000, 4000} {
		body := fmt.Appendf(nil, `{"type":"payment.captured","hold_id":%q,"reference":"A-17","amount":{"amount":%d,"currency":"EUR"}}`, h.HoldID, cents)
		if res, err := e.PaymentNotice(t.Context(), "external", signed.Sign([]signed.Secret{secret}, fmt.Sprint("n", cents), time.Now(), body), body); err != nil || !res.Known {
			t.Errorf("%d: %+v, %v", cents, res, err)
		}
		if got := logged(said, "level=ERROR", "40.00 EUR", "50.00 EUR") > 0; got != (cents == 4000) {
			t.Errorf("%d: people hear of it: %v\n%s", cents, got, said.Lines(""))
		}
	}
}
