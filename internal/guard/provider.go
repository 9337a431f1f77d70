package guard

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine/payment"
)

// This file wraps a payment provider that an embedder supplies, so that a panic in one of its methods becomes an error. The wrapper
// must implement payment.Notifier and payment.Believer exactly if the provider does, so there is one type for each combination.

// Provider guards a payment provider. Checkout treats a *Panic like a broken connection: the outcome is unknown, and
// the provider is queried again later. The result implements payment.Notifier or payment.Believer if p does.
//
// gate, which may be nil, is consulted before each call that begins a payment or may reach the provider's servers. If it returns an
// error, that error is returned and the call is not made.
func (g *Guard) Provider(method string, p payment.Provider, gate func(context.Context) error) payment.Provider {
	guarded := provider{g, fmt.Sprintf("Config.Payments[%q]", method), p, gate}
	_, believes := p.(payment.Believer)
	n, notifies := p.(payment.Notifier)
	switch {
	case believes && notifies:
		return believingNotifier{&notifier{guarded, n}}
	case believes:
		return believer{&guarded}
	case notifies:
		return &notifier{guarded, n}
	}
	return &guarded
}

// provider is the guarded form of a payment.Provider.
type provider struct {
	guard *Guard                      // its Run method turns a panic into an error
	name  string                      // the setting that supplied the provider, for reports of panics
	inner payment.Provider            // the embedder's provider
	gate  func(context.Context) error // can refuse a call; may be nil
}

// notifier is a separate type, because callers check for payment.Notifier to find out whether a provider sends
// webhooks.
type notifier struct {
	provider
	inner payment.Notifier
}

// These wrap a payment.Believer, a provider that accepts the caller's word that it has collected the money. Callers check for that
// interface to find out who may pay with a provider.
type (
	believer          struct{ *provider }
	believingNotifier struct{ *notifier }
)

func (believer) BelievesCaller()          {}
func (believingNotifier) BelievesCaller() {}

func (p *provider) Check(options json.RawMessage) error {
	return p.run(context.Background(), "Check", func() error { return p.inner.Check(options) })
}

func (p *provider) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	return call(ctx, p, "Authorize", func() (payment.Payment, error) { return p.inner.Authorize(ctx, c) })
}

func (p *provider) Capture(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return call(ctx, p, "Capture", func() (payment.Payment, error) { return p.inner.Capture(ctx, c) })
}

func (p *provider) Void(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return call(ctx, p, "Void", func() (payment.Payment, error) { return p.inner.Void(ctx, c) })
}

func (p *provider) Refund(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return call(ctx, p, "Refund", func() (payment.Payment, error) { return p.inner.Refund(ctx, c) })
}

func (p *provider) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	return call(ctx, p, "Lookup", func() (payment.Payment, error) { return p.inner.Lookup(ctx, c) })
}

func (n *notifier) ReadNotice(h http.Header, body []byte, now time.Time) (payment.Notice, error) {
	return call(context.Background(), &n.provider, "ReadNotice", func() (payment.Notice, error) { return n.inner.ReadNotice(h, body, now) })
}

// run consults the gate, and then calls f with its panics turned into errors.
func (p *provider) run(ctx context.Context, method string, f func() error) error {
	if p.gate != nil {
		if err := p.gate(ctx); err != nil {
			return err
		}
	}
	return p.guard.Run(p.name, method, f)
}

// call runs a method of the provider that has a result, behind the gate and the guard.
func call[T any](ctx context.Context, p *provider, method string, f func() (T, error)) (result T, err error) {
	err = p.run(ctx, method, func() (err error) {
		result, err = f()
		return err
	})
	return result, err
}
