package stripe_test

import (
	"context"
	"encoding/json"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

const (
	apiKey    = "sk_test_very_secret"
	secretOld = "whsec_the_old_secret"
	secretNew = "whsec_the_new_secret"
)

var price = payment.Money{Amount: 4500, Currency: "EUR"}

// start returns a provider with its own fake server.
func start(t testing.TB, cfg fakestripe.Config) (*stripe.Provider, *fakestripe.Server) {
	t.Helper()
	fake := fakestripe.New(cfg)
	server := httptest.NewServer(fake)
	t.Cleanup(server.Close)
	t.Cleanup(fake.Close) // runs first: it ends hanging requests
	p, err := stripe.New(stripe.Config{APIKey: apiKey, WebhookSecrets: []string{secretOld, secretNew}, BaseURL: server.URL, HTTPClient: server.Client()})
	if err != nil {
		t.Fatal(err)
	}
	return p, fake
}

func charge(key, method string) payment.Charge {
	options := json.RawMessage(`{"method":"stripe","payment_method":"` + method + `"}`)
	return payment.Charge{Key: key, Reference: "hold_1", Amount: price, Options: options}
}

func call(c payment.Charge, id, step string) payment.Call {
	return payment.Call{Key: c.Key + ":" + step, Charge: c.Key, PaymentID: id, Amount: c.Amount}
}

// brief returns a context for a call that gets no response.
func brief(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 400*time.Millisecond)
	t.Cleanup(cancel)
	return ctx
}

// serve starts a fake server without a provider.
func serve(t testing.TB) (*fakestripe.Server, string) {
	t.Helper()
	fake := fakestripe.New(fakestripe.Config{})
	server := httptest.NewServer(fake)
	t.Cleanup(server.Close)
	t.Cleanup(fake.Close)
	return fake, server.URL
}

// over returns a provider with a short timeout.
func over(t testing.TB, fake *fakestripe.Server) *stripe.Provider {
	t.Helper()
	server := httptest.NewServer(fake)
	t.Cleanup(server.Close)
	t.Cleanup(fake.Close)
	p, err := stripe.New(stripe.Config{APIKey: apiKey, BaseURL: server.URL, HTTPClient: server.Client(), Timeout: 50 * time.Millisecond})
	if err != nil {
		t.Fatal(err)
	}
	return p
}
