package engine_test

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// provider is a sandbox whose calls a test can replace.
type provider struct {
	*payment.Sandbox
	authorize func(ctx context.Context, c payment.Charge) (payment.Payment, error)
	lookup    func(ctx context.Context, c payment.Charge) (payment.Payment, error)
	capture   func(ctx context.Context, c payment.Call) (payment.Payment, error)
	void      func(ctx context.Context, c payment.Call) (payment.Payment, error)
	refund    func(ctx context.Context, c payment.Call) (payment.Payment, error)
	mu        sync.Mutex
	calls     []string // "authorize", "lookup", "capture", "void", "refund", in order
}

func newProvider() *provider { return &provider{Sandbox: payment.NewSandbox(0)} }

func (p *provider) note(call string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.calls = append(p.calls, call)
}

func (p *provider) count(call string) (n int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, c := range p.calls {
		if c == call {
			n++
		}
	}
	return n
}

func (p *provider) callList() []string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Clone(p.calls)
}

func (p *provider) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	p.note("authorize")
	return either(p.authorize, p.Sandbox.Authorize)(ctx, c)
}

func (p *provider) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	p.note("lookup")
	return either(p.lookup, p.Sandbox.Lookup)(ctx, c)
}

func (p *provider) Capture(ctx context.Context, c payment.Call) (payment.Payment, error) {
	p.note("capture")
	return either(p.capture, p.Sandbox.Capture)(ctx, c)
}

func (p *provider) Void(ctx context.Context, c payment.Call) (payment.Payment, error) {
	p.note("void")
	return either(p.void, p.Sandbox.Void)(ctx, c)
}

func (p *provider) Refund(ctx context.Context, c payment.Call) (payment.Payment, error) {
	p.note("refund")
	return either(p.refund, p.Sandbox.Refund)(ctx, c)
}

func either[A any](own, other func(context.Context, A) (payment.Payment, error)) func(context.Context, A) (payment.Payment, error) {
	if own != nil {
		return own
	}
	return other
}

// charge returns the sandbox's payment for a hold's first checkout.
func (p *provider) charge(t testing.TB, h engine.Hold) payment.Payment {
	t.Helper()
	return must(p.Sandbox.Lookup(context.Background(), payment.Charge{Key: h.HoldID}))(t)
}

// sandbox returns the providers of an engine that has only p.
func sandbox(p payment.Provider) map[string]payment.Provider {
	return map[string]payment.Provider{"sandbox": p}
}

func withProvider(t *testing.T) (*engine.Engine, string, *provider) {
	t.Helper()
	p := newProvider()
	e, id := open(t, engine.Config{Groups: 1, Payments: sandbox(p)})
	return e, id, p
}

// awaitPayment waits until a hold's checkout has this status.
func awaitPayment(t testing.TB, e *engine.Engine, id string, want engine.HoldPaymentStatus) engine.Hold {
	t.Helper()
	return await(t, fmt.Sprintf("payment of %s %s", id, want), id, e.HoldByID, func(h engine.Hold) bool {
		return h.Payment != nil && h.Payment.Status == want
	})
}

// awaitMoney waits until a booking's money has this status.
func awaitMoney(t testing.TB, e *engine.Engine, id string, want engine.PaymentStatus) engine.Booking {
	t.Helper()
	return await(t, fmt.Sprintf("money of %s %s", id, want), id, e.BookingByID, func(b engine.Booking) bool { return b.PaymentStatus == want })
}

// settled waits until all payments of the events' bookings are complete.
func settled(t testing.TB, e *engine.Engine, events []string) {
	t.Helper()
	inFlight := func(b engine.Booking) bool {
		return b.PaymentStatus == engine.PaymentAuthorized || b.PaymentStatus == engine.PaymentRefunding
	}
	for _, ev := range events {
		eventually(t, "all payments are complete", func() bool {
			return !slices.ContainsFunc(must(e.Bookings(t.Context(), engine.BookingQuery{EventID: ev}))(t).Items, inFlight)
		})
	}
}
