package stripe_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

func redirectOptions(method string) json.RawMessage {
	return json.RawMessage(`{"method":"stripe","confirmation_token":"ctoken_` + method + `","payment_method_type":"` + method + `","return_url":"https://shop.example/"}`)
}

func TestParseMethods(t *testing.T) {
	if got := must(stripe.ParseMethods([]string{" iDEAL, card", "", "Klarna ideal\n"}))(t); !slices.Equal(got, []string{"ideal", "klarna"}) {
		t.Error(got)
	}
	for name, want := range map[string]string{"SEPA-debit": "days", "customer_balance": "days", "oxxo": "days", "idael": "ideal", "apple_pay": "card"} {
		if _, err := stripe.New(stripe.Config{APIKey: apiKey, Methods: []string{name}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q in it", name, err, want)
		}
	}
}

func TestOnlyEnabledMethodsPassTheCheck(t *testing.T) {
	p := must(stripe.New(stripe.Config{APIKey: apiKey, BaseURL: "http://127.0.0.1:1", Methods: []string{"iDEAL"}}))(t)
	noError(t, errors.Join(p.Check(redirectOptions("ideal")), p.Check(redirectOptions("card"))))
	for options, field := range map[string]string{
		string(redirectOptions("klarna")):                             "payment_method_type",
		string(redirectOptions("sepa_debit")):                         "payment_method_type",
		`{"payment_method":"pm_ideal","payment_method_type":"ideal"}`: "return_url",
	} {
		if bad, ok := errors.AsType[*payment.OptionError](p.Check(json.RawMessage(options))); !ok || bad.Field != field {
			t.Errorf("%s: %v", options, bad)
		}
	}
}

// TestCardRequestsNeverChange: Stripe refuses an idempotency key with other parameters, so a payment would not survive an upgrade.
func TestCardRequestsNeverChange(t *testing.T) {
	for _, methods := range [][]string{nil, {"ideal", "klarna"}} {
		fake := fakestripe.New(fakestripe.Config{})
		sent := make(chan string, 8)
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fake.ServeHTTP(w, r)
			sent <- strings.NewReplacer("%5B", "[", "%5D", "]").Replace(r.PostForm.Encode())
		}))
		t.Cleanup(server.Close)
		p := must(stripe.New(stripe.Config{APIKey: apiKey, BaseURL: server.URL, HTTPClient: server.Client(), Methods: methods}))(t)
		must(p.Authorize(t.Context(), charge("h", "pm_card_visa")))(t)
		for _, want := range []string{
			"amount=4500&capture_method=manual&currency=eur&metadata[hold_id]=h&metadata[usher_charge]=h&payment_method_types[0]=card",
			"expand[0]=latest_charge&payment_method=pm_card_visa&use_stripe_sdk=true",
		} {
			if got := <-sent; got != want {
				t.Errorf("with %q: sent %s, want %s", methods, got, want)
			}
		}
	}
}

func TestNodeWithAnotherListContinuesAPayment(t *testing.T) {
	other, fake := start(t, fakestripe.Config{})
	server := httptest.NewServer(fake)
	t.Cleanup(server.Close)
	first := must(stripe.New(stripe.Config{APIKey: apiKey, BaseURL: server.URL, HTTPClient: server.Client(), Methods: []string{"ideal"}}))(t)
	c := payment.Charge{Key: "h", Amount: price, Options: redirectOptions("ideal")}
	began := must(first.Authorize(t.Context(), c))(t)
	if again := must(other.Authorize(t.Context(), c))(t); again.ID != began.ID || again.Status != payment.Pending || !again.Redirect {
		t.Errorf("%+v", again)
	}
	noError(t, fake.Authenticate(began.ID, true))
	if got := must(other.Lookup(t.Context(), payment.Charge{Key: "h", Amount: price}))(t); got.ID != began.ID || got.Status != payment.Captured {
		t.Errorf("%+v", got)
	}
	if notices := must(first.RecentNotices(t.Context(), time.Unix(0, 0)))(t); len(notices) != 1 || notices[0].Payment.Status != payment.Captured {
		t.Errorf("%+v", notices)
	}
}
