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
)

// TestOneProviderHoldsUpNoOther: the most possible checkouts wait for a provider that does not answer.
// Payments with another provider still work.
func TestOneProviderHoldsUpNoOther(t *testing.T) {
	t.Parallel()
	away, well := newProvider(), newProvider()
	away.authorize = func(ctx context.Context, _ payment.Charge) (payment.Payment, error) {
		<-ctx.Done()
		return payment.Payment{}, ctx.Err()
	}
	e, id := open(t, engine.Config{Groups: 1, Payments: map[string]payment.Provider{"away": away, "sandbox": well}})
	e.FewAtWork(2)
	ctx, leave := context.WithCancel(t.Context())
	var waiting sync.WaitGroup
	for _, seat := range []string{"A-1", "A-2", "A-3"} {
		r := bookRequest(hold(t, e, id, seat), "")
		r.PaymentMethod = "away"
		waiting.Go(func() {
			_, err := e.Book(ctx, r)
			wantErr(t, "away", err, engine.ErrPaymentPending, engine.OutcomeUnknown)
		})
		eventually(t, "the payment has begun", func() bool {
			return must(e.HoldByID(t.Context(), r.HoldID))(t).Status == engine.HoldPaying
		})
	}
	eventually(t, "two at work", func() bool { return away.count("authorize") == 2 })
	wantIs(t, "Book", errOf(e.Book(t.Context(), bookRequest(hold(t, e, id, "B-1"), ""))), nil)
	if n := away.count("authorize"); n != 2 {
		t.Errorf("%d at work, where two may be", n)
	}
	leave()
	waiting.Wait()
}

// blockedUntil returns a provider call that waits for release before it makes call.
func blockedUntil(release <-chan struct{}, call func(context.Context, payment.Call) (payment.Payment, error)) func(context.Context, payment.Call) (payment.Payment, error) {
	return func(ctx context.Context, c payment.Call) (payment.Payment, error) {
		select {
		case <-release:
			return call(ctx, c)
		case <-ctx.Done():
			return payment.Payment{}, ctx.Err()
		}
	}
}

// TestRefundsHoldUpNoBuyer: slow refunds of a whole event do not delay buyers who pay with the same
// provider.
func TestRefundsHoldUpNoBuyer(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	e.FewAtWork(2)
	slow, done := context.WithCancel(t.Context())
	defer done()
	p.refund = blockedUntil(slow.Done(), p.Sandbox.Refund)
	var sold []engine.Booking
	for _, seat := range []string{"A-1", "A-2", "A-3", "A-4"} {
		sold = append(sold, book(t, e, hold(t, e, id, seat)))
	}
	for _, b := range sold {
		awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	}
	var cancelled sync.WaitGroup
	for _, b := range sold {
		cancelled.Go(func() {
			wantIs(t, "CancelBooking", errOf(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID})), nil)
		})
	}
	defer cancelled.Wait()
	eventually(t, "a refund is at work", func() bool { return p.count("refund") > 0 })
	wantIs(t, "Book", errOf(e.Book(t.Context(), bookRequest(hold(t, e, id, "A-5"), ""))), nil)
	if n := p.count("refund"); n != 1 {
		t.Errorf("%d refunds have begun, and the first one still blocks", n)
	}
	done()
	for _, b := range sold {
		awaitMoney(t, e, b.BookingID, engine.PaymentRefunded)
	}
}

// TestCapturesHoldUpNoBuyer: slow captures do not delay the next buyers, although each of these checkouts began with a
// buyer who waited for it.
func TestCapturesHoldUpNoBuyer(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	e.FewAtWork(2)
	slow, done := context.WithCancel(t.Context())
	defer done()
	p.capture = blockedUntil(slow.Done(), p.Sandbox.Capture)
	var sold []engine.Booking
	for _, seat := range []string{"A-1", "A-2", "A-3", "A-4"} {
		sold = append(sold, book(t, e, hold(t, e, id, seat)))
		eventually(t, "a capture is at work", func() bool { return p.count("capture") > 0 })
	}
	if n := p.count("capture"); n != 1 {
		t.Errorf("%d captures have begun, and the first one still blocks", n)
	}
	done()
	for _, b := range sold {
		awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	}
}

// TestProviderFails: after a lost response the payment is looked up, and nothing is paid twice.
func TestProviderFails(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1")
	broken := errors.New("connection reset")
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		wantIs(t, "Authorize", errOf(p.Sandbox.Authorize(ctx, c)), nil)
		return payment.Payment{}, broken
	}
	p.capture = func(ctx context.Context, c payment.Call) (payment.Payment, error) {
		wantIs(t, "Capture", errOf(p.Sandbox.Capture(ctx, c)), nil)
		return payment.Payment{}, broken
	}
	b := book(t, e, h)
	awaitMoney(t, e, b.BookingID, engine.PaymentCaptured)
	if got := fmt.Sprint(p.callList()); got != "[authorize lookup capture lookup]" {
		t.Errorf("provider was told %v", got)
	}
}

// TestRejectedIsPaidAgain: after a rejected payment the hold stays held, and the next try is a separate
// payment.
func TestRejectedIsPaidAgain(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1")
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		if c.Key == h.HoldID {
			return payment.Payment{}, fmt.Errorf("%w: no such card", payment.ErrRejected)
		}
		return p.Sandbox.Authorize(ctx, c)
	}
	_, err := e.Book(t.Context(), bookRequest(h, ""))
	var failed *engine.PaymentFailedError
	if !errors.As(err, &failed) || failed.Reason == "" || strings.Contains(err.Error(), "no such card") {
		t.Fatalf("%v: buyers are told in words for people", err)
	}
	if got := readHold(t, e, h.HoldID); got.Payment.Reason != failed.Reason || got.Status != engine.HoldHeld || got.Payment.Status != engine.HoldPaymentFailed || !got.ExpiresAt.Equal(h.ExpiresAt) {
		t.Errorf("%+v", got)
	}
	b := book(t, e, h)
	paid, err := p.Sandbox.Lookup(t.Context(), payment.Charge{Key: h.HoldID + ".1"})
	if err != nil || b.PaymentID != paid.ID {
		t.Errorf("%+v paid by %+v, %v", b, paid, err)
	}
}

// TestRefusalIsLogged: the provider's reason for a refusal is in the log for operators, and not in the
// buyer's error.
func TestRefusalIsLogged(t *testing.T) {
	t.Parallel()
	p := newProvider()
	logger, said := newLog()
	p.authorize = func(context.Context, payment.Charge) (payment.Payment, error) {
		return payment.Payment{Reason: "This card cannot be used here."}, fmt.Errorf("%w: request req_7", payment.ErrRejected)
	}
	e, id := open(t, engine.Config{Groups: 1, Payments: sandbox(p), Logger: logger})
	h := hold(t, e, id, "A-1")
	_, err := e.Book(t.Context(), bookRequest(h, ""))
	var failed *engine.PaymentFailedError
	if !errors.As(err, &failed) || failed.Reason != "This card cannot be used here." {
		t.Fatal(err)
	}
	eventually(t, "the log says why", func() bool { return logged(said, "level=WARN", "request req_7", h.HoldID) == 1 })
}

// TestSilenceIsLogged: if a provider is unreachable or refuses the API key, the log has one line a minute
// about that, not one for each checkout.
func TestSilenceIsLogged(t *testing.T) {
	t.Parallel()
	p := newProvider()
	logger, said := newLog()
	p.authorize = func(context.Context, payment.Charge) (payment.Payment, error) {
		return payment.Payment{}, errors.New("401 invalid API key")
	}
	e, id := open(t, engine.Config{Groups: 1, Payments: sandbox(p), Logger: logger})
	h := hold(t, e, id, "A-1")
	ctx, cancel := context.WithCancel(t.Context())
	p.lookup = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		if p.count("lookup") == 3 {
			cancel()
		}
		return p.authorize(ctx, c)
	}
	_, err := e.Book(ctx, bookRequest(h, ""))
	wantErr(t, "no answer", err, engine.ErrPaymentPending, engine.OutcomeUnknown)
	if logged(said, "401 invalid API key") != 1 || logged(said, "401 invalid API key", "method=sandbox") != 1 {
		t.Errorf("want one line with the reason in %q", said.Lines(""))
	}
}

// TestCaptureRefusedForGood: if the provider refuses a capture permanently, the booking is cancelled and its
// seats are free again.
func TestCaptureRefusedForGood(t *testing.T) {
	t.Parallel()
	e, id, _ := withProvider(t)
	h := hold(t, e, id, "A-1")
	b, err := e.Book(t.Context(), bookRequest(h, `{"method":"sandbox","outcome":"capture_fail"}`))
	if err != nil && !errors.Is(err, engine.ErrPaymentDeclined) {
		t.Fatal(err)
	}
	awaitPayment(t, e, h.HoldID, engine.HoldPaymentReturned)
	if err == nil {
		if got := awaitMoney(t, e, b.BookingID, engine.PaymentUncollected); got.Status != engine.BookingCancelled {
			t.Errorf("%+v", got)
		}
	}
	hold(t, e, id, "A-1")
}

// TestWrongAmount: the paid amount differs from the price, and the payment cannot be voided at once. The
// log ensures that the money is returned later.
func TestWrongAmount(t *testing.T) {
	t.Parallel()
	e, id, p := withProvider(t)
	h := hold(t, e, id, "A-1")
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		c.Amount.Amount = 1
		return p.Sandbox.Authorize(ctx, c)
	}
	p.void = func(ctx context.Context, c payment.Call) (payment.Payment, error) {
		if p.count("void") == 1 {
			return payment.Payment{}, errors.New("down")
		}
		return p.Sandbox.Void(ctx, c)
	}
	_, err := e.Book(t.Context(), bookRequest(h, ""))
	wantRefusal(t, "one cent", err, engine.ErrHoldReleased)
	got := awaitPayment(t, e, h.HoldID, engine.HoldPaymentReturned)
	if p.charge(t, h).Status != payment.Voided || !strings.Contains(got.Payment.Reason, "0.01 EUR") || !strings.Contains(got.Payment.Reason, "50.00 EUR") {
		t.Errorf("provider was told %v, the holder %q", p.callList(), got.Payment.Reason)
	}
}

// TestHaltedGroupIsLeftAlone: the engine must not ask again and again about checkouts of a halted replica,
// since nobody can record the responses.
func TestHaltedGroupIsLeftAlone(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	_, err := e.Book(t.Context(), bookRequest(hold(t, e, id, "A-1"), `{"method":"sandbox","outcome":"pending","delay_ms":60000}`))
	wantErr(t, "pending", err, engine.ErrPaymentPending, engine.OutcomeUnknown)
	eventually(t, "the checkout rests", func() bool { return e.Resting(1) == 1 })
	wantErr(t, "halt", e.Halt(t.Context(), 1), engine.ErrHalted, engine.OutcomeUnknown)
	eventually(t, "nothing rests", func() bool { return e.Resting(1) == 0 })
}

// panicking is a sandbox that panics in the methods that a test chooses.
type panicking struct {
	*payment.Sandbox
	mu      sync.Mutex
	breaks  map[string]bool
	crashes map[string]int // number of panics by method, since the last set
}

func newPanicking() *panicking {
	return &panicking{Sandbox: payment.NewSandbox(0), breaks: map[string]bool{}, crashes: map[string]int{}}
}

func (b *panicking) enter(method string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.breaks[method] {
		b.crashes[method]++
		panic("brittle in " + method)
	}
}

// set makes these methods panic from now on, and no others.
func (b *panicking) set(methods ...string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	clear(b.breaks)
	clear(b.crashes)
	for _, m := range methods {
		b.breaks[m] = true
	}
}

func (b *panicking) crashed(method string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.crashes[method]
}

func (b *panicking) Check(options json.RawMessage) error {
	b.enter("check")
	return b.Sandbox.Check(options)
}

func (b *panicking) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	b.enter("authorize")
	return b.Sandbox.Authorize(ctx, c)
}

func (b *panicking) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	b.enter("lookup")
	return b.Sandbox.Lookup(ctx, c)
}

func (b *panicking) Capture(ctx context.Context, c payment.Call) (payment.Payment, error) {
	b.enter("capture")
	return b.Sandbox.Capture(ctx, c)
}

func (b *panicking) Void(ctx context.Context, c payment.Call) (payment.Payment, error) {
	b.enter("void")
	return b.Sandbox.Void(ctx, c)
}

func (b *panicking) Refund(ctx context.Context, c payment.Call) (payment.Payment, error) {
	b.enter("refund")
	return b.Sandbox.Refund(ctx, c)
}

func (b *panicking) ReadNotice(http.Header, []byte, time.Time) (payment.Notice, error) {
	b.enter("notice")
	return payment.Notice{}, payment.ErrBadNotice
}
