package stripe_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/paymenttest"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

func TestConforms(t *testing.T) {
	paymenttest.Run(t, func(t *testing.T) payment.Provider {
		p, fake := start(t, fakestripe.Config{})
		t.Cleanup(func() {
			if n := fake.Totals().Twice; n != 0 {
				t.Errorf("%d payments were captured twice", n)
			}
		})
		return p
	}, paymenttest.Charges{
		Good:   charge("", "pm_card_visa").Options,
		Bad:    charge("", "pm_card_chargeDeclinedInsufficientFunds").Options,
		Broken: json.RawMessage(`{"method":"stripe"}`),
	})
}

func TestOptionsAreReadStrictly(t *testing.T) {
	p, _ := start(t, fakestripe.Config{})
	for _, good := range []string{
		`{"payment_method":"pm_1"}`,
		`{"confirmation_token":"ctoken_1"}`,
		`{"method":"stripe","payment_method":"pm_card_visa","return_url":"https://shop.example/back?a=b"}`,
	} {
		if err := p.Check(json.RawMessage(good)); err != nil {
			t.Errorf("%s: %v", good, err)
		}
	}
	for text, names := range map[string]string{
		``:                               "object",
		`{"payment_method":"pm_1"}{}`:    "after the object",
		`{"method":"sandbox"}`:           "payment.method",
		`{"method":null}`:                "payment.method",
		`{"method":"stripe"}`:            "payment.payment_method",
		`{"payment_method":"tok_1"}`:     "payment.payment_method",
		`{"payment_method":"pm_1/../x"}`: "payment.payment_method",
		`{"confirmation_token":"pm_1"}`:  "payment.confirmation_token",
		`{"confirmation_token":"ctoken_1","payment_method":"pm_1"}`: "together",
		`{"payment_method":7}`:                                         "payment.payment_method",
		`{"payment_method":"pm_1","cvc":"1"}`:                          "payment.cvc",
		`{"payment_method":"pm_1","return_url":"javascript:alert(1)"}`: "payment.return_url",
		`{"payment_method":"pm_1","return_url":"/back"}`:               "payment.return_url",
		`{"payment_method":"pm_` + strings.Repeat("1", 300) + `"}`:     "payment.payment_method",
	} {
		if err := p.Check(json.RawMessage(text)); !errors.Is(err, payment.ErrBadOptions) || !strings.Contains(err.Error(), names) {
			t.Errorf("%s: %v; want ErrBadOptions that says %q", text, err, names)
		}
	}
}

// TestCurrenciesThatStripeCountsOtherwise: Stripe charges the right amount, and its response is
// converted back to ISO 4217's units.
func TestCurrenciesThatStripeCountsOtherwise(t *testing.T) {
	for currency, asked := range map[string]int64{"EUR": 9000, "JPY": 9000, "KWD": 9000, "ISK": 900000, "UGX": 900000, "MGA": 90} {
		p, fake := start(t, fakestripe.Config{})
		c := charge("hold_1", "pm_card_visa")
		c.Amount = payment.Money{Amount: 9000, Currency: currency}
		now, err := p.Authorize(t.Context(), c)
		if err != nil || now.Amount != c.Amount || fake.Payments()[0].Amount != asked {
			t.Errorf("%s: %+v, %v; Stripe was asked for %+v", currency, now, err, fake.Payments())
			continue
		}
		now, err = p.Capture(t.Context(), call(c, now.ID, "capture"))
		if err != nil || now.Amount != c.Amount {
			t.Errorf("%s: capture: %+v, %v", currency, now, err)
		}
		some := call(c, now.ID, "refund")
		some.Amount.Amount = 3000
		now, err = p.Refund(t.Context(), some)
		if err != nil || now.Refunded != 3000 || fake.Payments()[0].Refunded != asked/3 {
			t.Errorf("%s: refund: %+v, %v; Stripe gave back %+v", currency, now, err, fake.Payments())
		}
	}
	p, _ := start(t, fakestripe.Config{})
	c := charge("hold_1", "pm_card_visa")
	for _, currency := range []string{"MGA", "KWD"} {
		c.Amount = payment.Money{Amount: 9001, Currency: currency}
		var refused *payment.PriceError
		if _, err := p.Authorize(t.Context(), c); !errors.Is(err, payment.ErrRejected) || !errors.As(err, &refused) {
			t.Errorf("a part of %s that is not charged: %v", currency, err)
		}
	}
}

// TestRefusalsHaveWordsForBuyers: a refusal tells buyers what they can do.
func TestRefusalsHaveWordsForBuyers(t *testing.T) {
	t.Parallel()
	p, _ := start(t, fakestripe.Config{})
	little := charge("hold_1", "pm_card_visa")
	missing := charge("hold_2", "pm_missing")
	invalid := charge("hold_3", "pm_card_visa")
	invalid.Amount.Currency = "EURO"
	little.Amount.Amount = 49
	for _, tt := range []struct {
		charge payment.Charge
		says   string
	}{{little, "too small"}, {missing, "enter it again"}, {invalid, "this currency"}} {
		got, err := p.Authorize(t.Context(), tt.charge)
		if !errors.Is(err, payment.ErrRejected) || !strings.Contains(got.Reason, tt.says) {
			t.Errorf("%s: %q, %v; want %q", tt.charge.Key, got.Reason, err, tt.says)
		}
	}
}

// TestWhatCannotBeMadeWasNotMade: Stripe refuses amounts below its minimum. A later Lookup must
// then report that there is no payment, or checkout would look for it forever.
func TestWhatCannotBeMadeWasNotMade(t *testing.T) {
	p, _ := start(t, fakestripe.Config{})
	c := charge("hold_1", "pm_card_visa")
	c.Amount.Amount = 49
	if _, err := p.Authorize(t.Context(), c); !errors.Is(err, payment.ErrRejected) || errors.Is(err, payment.ErrUnknownPayment) {
		t.Errorf("authorize: %v", err)
	}
	if _, err := p.Lookup(t.Context(), c); !errors.Is(err, payment.ErrUnknownPayment) {
		t.Errorf("lookup: %v", err)
	}
	if _, err := p.Void(t.Context(), call(c, "", "void")); !errors.Is(err, payment.ErrUnknownPayment) {
		t.Errorf("void: %v", err)
	}
}

func TestTheBankAsksTheBuyer(t *testing.T) {
	p, fake := start(t, fakestripe.Config{})
	for i, c := range []struct {
		options, kind string
		ok            bool
		want          payment.Status
	}{
		{`{"confirmation_token":"ctoken_card_authenticationRequired"}`, "use_stripe_sdk", true, payment.Authorized},
		{`{"payment_method":"pm_card_authenticationRequired"}`, "use_stripe_sdk", true, payment.Authorized},
		{`{"payment_method":"pm_card_authenticationRequired","return_url":"https://shop.example/"}`, "redirect_to_url", false, payment.Declined},
	} {
		ask := charge("hold_"+strconv.Itoa(i), "")
		ask.Options = json.RawMessage(c.options)
		for range 2 {
			now, err := p.Authorize(t.Context(), ask)
			if err != nil || now.Status != payment.Pending {
				t.Fatalf("%+v, %v", now, err)
			}
			var next struct{ Type, Client_secret, URL string }
			if err := json.Unmarshal(now.Next, &next); err != nil || next.Type != c.kind || next.Client_secret == "" || (next.URL == "") == (c.kind == "redirect_to_url") {
				t.Errorf("next: %s, %v", now.Next, err)
			}
		}
		now, err := p.Lookup(t.Context(), ask)
		if err != nil || now.Status != payment.Pending {
			t.Errorf("lookup: %+v, %v", now, err)
		}
		if err := fake.Authenticate(now.ID, c.ok); err != nil {
			t.Fatal(err)
		}
		now, err = p.Authorize(t.Context(), ask)
		if err != nil || now.Status != c.want || c.ok != (now.Reason == "") || c.ok == (now.Reason == payment.ReasonAuthenticationFailed) {
			t.Errorf("after that: %+v, %v", now, err)
		}
	}
}

func TestACaptureThatIsRefused(t *testing.T) {
	p, _ := start(t, fakestripe.Config{})
	c := charge("hold_1", "pm_card_usherCaptureFails")
	now, err := p.Authorize(t.Context(), c)
	if err != nil || now.Status != payment.Authorized {
		t.Fatalf("%+v, %v", now, err)
	}
	for range 2 {
		if _, err := p.Capture(t.Context(), call(c, now.ID, "capture")); !errors.Is(err, payment.ErrRejected) {
			t.Errorf("capture: %v", err)
		}
	}
	now, err = p.Lookup(t.Context(), c)
	if err != nil || now.Status != payment.Voided {
		t.Errorf("lookup: %+v, %v", now, err)
	}
}

func TestWhatIsWrongWithTheRequestIsRejected(t *testing.T) {
	p, fake := start(t, fakestripe.Config{})
	if _, err := p.Authorize(t.Context(), charge("hold_1", "pm_missing")); !errors.Is(err, payment.ErrRejected) || errors.Is(err, payment.ErrUnknownPayment) {
		t.Errorf("a payment method that is not there: %v", err)
	}
	c := charge("hold_2", "pm_card_visa")
	c.Amount.Currency = "EURO"
	if _, err := p.Authorize(t.Context(), c); !errors.Is(err, payment.ErrRejected) {
		t.Errorf("a currency that is none: %v", err)
	}
	good := charge("hold_3", "pm_card_visa")
	if _, err := p.Authorize(t.Context(), good); err != nil {
		t.Fatal(err)
	}
	other := charge("hold_3", "pm_card_mastercard")
	if _, err := p.Authorize(t.Context(), other); !errors.Is(err, payment.ErrKeyReused) {
		t.Errorf("the key with another card: %v", err)
	}
	if now, err := p.Lookup(t.Context(), good); err != nil || now.Status != payment.Authorized {
		t.Errorf("the first: %+v, %v", now, err)
	}
	if all := fake.Totals(); all.Authorized.Count != 1 || all.Unconfirmed.Count != 1 {
		t.Errorf("totals %+v", all)
	}
}

func TestIntentsSayWhoseTheyAre(t *testing.T) {
	p, fake := start(t, fakestripe.Config{})
	if _, err := p.Authorize(t.Context(), charge("hold_1.2", "pm_card_visa")); err != nil {
		t.Fatal(err)
	}
	all := fake.Payments()
	if len(all) != 1 || all[0].Charge != "hold_1.2" || all[0].Hold != "hold_1" || all[0].Amount != 4500 || all[0].Currency != "eur" {
		t.Errorf("%+v", all)
	}
}

func TestConfigIsChecked(t *testing.T) {
	for names, cfg := range map[string]stripe.Config{
		"APIKey":         {APIKey: "pk_test_1"},
		"WebhookSecrets": {APIKey: apiKey, WebhookSecrets: []string{secretOld, secretNew, secretOld}},
		"number 2":       {APIKey: apiKey, WebhookSecrets: []string{secretOld, "very secret"}},
		"BaseURL":        {APIKey: apiKey, BaseURL: "localhost:1"},
		"Timeout":        {APIKey: apiKey, Timeout: -1},
	} {
		if p, err := stripe.New(cfg); err == nil || !strings.Contains(err.Error(), names) || strings.Contains(err.Error(), "very") {
			t.Errorf("%s: %v, %v", names, p, err)
		}
	}
}

func TestSecretsDoNotPrintThemselves(t *testing.T) {
	var out strings.Builder
	cfg := stripe.Config{APIKey: apiKey, WebhookSecrets: []string{secretOld}}
	p, err := stripe.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%x"} {
		fmt.Fprintf(&out, verb+verb+verb+verb+"\n", cfg, &cfg, p, *p)
		fmt.Fprintf(&out, verb+"\n", map[string]payment.Provider{"stripe": p})
	}
	slog.New(slog.NewTextHandler(&out, nil)).Info("x", "cfg", cfg, "p", p)
	if text, err := json.Marshal(map[string]any{"cfg": cfg, "p": p}); err != nil || !strings.Contains(string(text), "redacted") {
		t.Errorf("%s, %v", text, err)
	} else {
		out.Write(text)
	}
	for _, piece := range []string{"very_secret", "old_secret", "766572795f"} {
		if strings.Contains(out.String(), piece) {
			t.Errorf("%q is in\n%s", piece, out.String())
		}
	}
	bad, _ := start(t, fakestripe.Config{Before: func(fakestripe.Call) fakestripe.Fault { return fakestripe.Fault{Kind: fakestripe.Fail} }})
	if _, err := bad.Authorize(t.Context(), charge("k", "pm_card_visa")); err == nil || strings.Contains(err.Error(), apiKey) {
		t.Errorf("error %v", err)
	}
	kept, _ := start(t, fakestripe.Config{})
	c := charge("k", "pm_card_visa")
	now, err := kept.Authorize(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := kept.Capture(t.Context(), call(c, now.ID, "capture")); err != nil {
		t.Fatal(err)
	}
	if _, err := kept.Void(t.Context(), call(c, now.ID, "void")); err == nil || strings.Contains(err.Error(), "secret") {
		t.Errorf("error %v", err)
	}
}

// TestAnswersThatDoNotParseKeepTheSecret: stripe-go's error quotes a response that it cannot parse.
// Our error must not contain the client_secret from it.
func TestAnswersThatDoNotParseKeepTheSecret(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"id":"pi_1","client_secret":"pi_1_secret_tell3nobody","amount":"what?"}`)
	}))
	t.Cleanup(server.Close)
	p, err := stripe.New(stripe.Config{APIKey: apiKey, BaseURL: server.URL, HTTPClient: server.Client()})
	if err != nil {
		t.Fatal(err)
	}
	if _, err = p.Authorize(t.Context(), charge("hold_1", "pm_card_visa")); err == nil || errors.Is(err, payment.ErrRejected) || strings.Contains(err.Error(), "tell3nobody") {
		t.Errorf("%v", err)
	}
}

// TestDefaultTransportOfOthers: New works in a program that has replaced http.DefaultTransport,
// e.g. for tracing.
func TestDefaultTransportOfOthers(t *testing.T) {
	was := http.DefaultTransport
	t.Cleanup(func() { http.DefaultTransport = was })
	http.DefaultTransport = struct{ http.RoundTripper }{was}
	if _, err := stripe.New(stripe.Config{APIKey: apiKey}); err != nil {
		t.Error(err)
	}
}
