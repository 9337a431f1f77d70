package guard

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"github.com/usherhq/usher/engine/payment"
)

// Provider guards a payment provider. Checkout treats a *Panic like a broken connection: the outcome is unknown, and
// the provider is queried again later. The result implements payment.Notifier or payment.Believer if p does.
func (g *Guard) Provider(method string, p payment.Provider) payment.Provider {
	guarded := provider{g, fmt.Sprintf("Config.Payments[%q]", method), p}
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
	given payment.Provider
}

// notifier is a separate type, because callers check for payment.Notifier to find out whether a provider sends
// webhooks.
type notifier struct {
	provider
	given payment.Notifier
}

// Callers also check for payment.Believer, to find out who may pay with a provider.
type (
	believer          struct{ *provider }
	believingNotifier struct{ *notifier }
)

func (believer) BelievesCaller()          {}
func (believingNotifier) BelievesCaller() {}

// ask calls a method that moves money or looks up a payment.
func ask[A any](p *provider, method string, call func(payment.Provider, context.Context, A) (payment.Payment, error), ctx context.Context, a A) (got payment.Payment, err error) {
	err = p.guard.Run(p.name, method, func() (err error) {
		got, err = call(p.given, ctx, a)
		return err
	})
	return got, err
}

func (p *provider) Check(options json.RawMessage) error {
	return p.guard.Run(p.name, "Check", func() error { return p.given.Check(options) })
}

func (p *provider) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	return ask(p, "Authorize", payment.Provider.Authorize, ctx, c)
}

func (p *provider) Capture(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return ask(p, "Capture", payment.Provider.Capture, ctx, c)
}

func (p *provider) Void(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return ask(p, "Void", payment.Provider.Void, ctx, c)
}

func (p *provider) Refund(ctx context.Context, c payment.Call) (payment.Payment, error) {
	return ask(p, "Refund", payment.Provider.Refund, ctx, c)
}

func (p *provider) Lookup(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	return ask(p, "Lookup", payment.Provider.Lookup, ctx, c)
}

func (n *notifier) ReadNotice(h http.Header, body []byte, now time.Time) (notice payment.Notice, err error) {
	err = n.guard.Run(n.name, "ReadNotice", func() (err error) {
		notice, err = n.given.ReadNotice(h, body, now)
		return err
	})
	return notice, err
}
