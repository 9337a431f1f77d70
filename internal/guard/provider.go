package guard

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine/payment"
)

// Provider guards a payment provider. Checkout treats a *Panic like a broken connection: the outcome is unknown, and the provider
// is queried again later. The result implements payment.Notifier or payment.Believer if p does.
//
// gate, if not nil, can refuse each call that begins a payment or may reach the provider's servers. Its error is then returned.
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

type provider struct {
	guard *Guard
	name  string
	inner payment.Provider
	gate  func(context.Context) error
}

// notifier is a separate type, because callers check for payment.Notifier to learn whether a provider sends webhooks.
type notifier struct {
	provider
	inner payment.Notifier
}

// These are separate types, because callers check for payment.Believer to learn who may pay with a provider.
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

func (p *provider) run(ctx context.Context, method string, f func() error) error {
	if p.gate != nil {
		if err := p.gate(ctx); err != nil {
			return err
		}
	}
	return p.guard.Run(p.name, method, f)
}

func call[T any](ctx context.Context, p *provider, method string, f func() (T, error)) (result T, err error) {
	err = p.run(ctx, method, func() (err error) {
		result, err = f()
		return err
	})
	return result, err
}
