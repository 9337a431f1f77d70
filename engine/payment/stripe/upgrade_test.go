package stripe_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
)

// releasedVersion is the API version in which released nodes send a releasedRequest.
const releasedVersion = "2026-02-25.clover"

// releasedRequest is a request as released nodes send it. Never edit one to make a test pass.
type releasedRequest struct{ path, key, form string }

const firstIntent = "pi_fake1"

var (
	releasedCreate = releasedRequest{
		"/v1/payment_intents", "h",
		"amount=4500&capture_method=manual&currency=eur&metadata[hold_id]=h&metadata[usher_charge]=h&payment_method_types[0]=card",
	}
	releasedConfirmCard = releasedRequest{
		"/v1/payment_intents/pi_fake1/confirm", "h:confirm", "expand[0]=latest_charge&payment_method=pm_card_visa&use_stripe_sdk=true",
	}
	releasedConfirmRedirect = releasedRequest{
		"/v1/payment_intents/pi_fake1/confirm", "h:confirm",
		"capture_method=automatic&confirmation_token=ctoken_ideal&expand[0]=latest_charge&payment_method_types[0]=ideal&return_url=https://shop.example/",
	}
	releasedCapture = releasedRequest{"/v1/payment_intents/pi_fake1/capture", "h:capture", "expand[0]=latest_charge"}
	releasedCancel  = releasedRequest{"/v1/payment_intents/pi_fake1/cancel", "h:void", "expand[0]=latest_charge"}
	releasedRefund  = releasedRequest{
		"/v1/refunds", "h:refund:0", "amount=4500&metadata[usher_call]=h:refund:0&metadata[usher_charge]=h&payment_intent=pi_fake1",
	}
)

// send requires a success, and reports whether it was replayed.
func (r releasedRequest) send(t *testing.T, fake *fakestripe.Server) (replayed bool) {
	t.Helper()
	request := httptest.NewRequest(http.MethodPost, r.path, strings.NewReader(r.form))
	request.Header = http.Header{
		"Authorization": {"Bearer " + apiKey}, "Content-Type": {"application/x-www-form-urlencoded"},
		"Idempotency-Key": {r.key}, "Stripe-Version": {releasedVersion},
	}
	response := httptest.NewRecorder()
	fake.ServeHTTP(response, request)
	if response.Code != http.StatusOK {
		t.Fatalf("the released node's %s: %d %s", r.key, response.Code, response.Body)
	}
	return response.Header().Get("Idempotent-Replayed") == "true"
}

// TestPaymentSurvivesARollingUpgrade moves leadership from a released node to this one after each request of a payment, and back at
// the end. Each node retries all that the other has sent, as if no response had arrived.
func TestPaymentSurvivesARollingUpgrade(t *testing.T) {
	card := charge("h", "pm_card_visa")
	redirect := payment.Charge{Key: "h", Amount: price, Options: redirectOptions("ideal")}
	for name, c := range map[string]struct {
		requests []releasedRequest
		finish   func(*testing.T, *stripe.Provider) payment.Payment
		want     payment.Status
	}{
		"card": {
			[]releasedRequest{releasedCreate, releasedConfirmCard, releasedCapture, releasedRefund},
			func(t *testing.T, p *stripe.Provider) payment.Payment {
				id := must(p.Authorize(t.Context(), card))(t).ID
				must(p.Capture(t.Context(), call(card, id, "capture")))(t)
				return must(p.Refund(t.Context(), call(card, id, "refund:0")))(t)
			},
			payment.Refunded,
		},
		"redirect": {
			[]releasedRequest{releasedCreate, releasedConfirmRedirect, releasedCancel},
			func(t *testing.T, p *stripe.Provider) payment.Payment {
				must(p.Authorize(t.Context(), redirect))(t)
				return must(p.Void(t.Context(), call(redirect, "", "void")))(t)
			},
			payment.Voided,
		},
	} {
		for sent := range len(c.requests) + 1 {
			t.Run(fmt.Sprintf("%s after %d requests", name, sent), func(t *testing.T) {
				p, fake := start(t, fakestripe.Config{})
				for _, r := range c.requests[:sent] {
					r.send(t, fake)
				}

				finished := c.finish(t, p)
				found := must(p.Lookup(t.Context(), payment.Charge{Key: "h", Amount: price}))(t)
				if finished.ID != firstIntent || found.ID != firstIntent || finished.Status != c.want || found.Status != c.want {
					t.Errorf("finished as %+v, and found as %+v; want %s", finished, found, c.want)
				}

				for _, r := range c.requests {
					if !r.send(t, fake) {
						t.Errorf("the released node's %s was executed again", r.key)
					}
				}
			})
		}
	}
}

// TestNoticeOfAnyAPIVersionIsRead: an endpoint keeps the version that it was created with, and stripe-go's ConstructEvent would
// refuse all releases but its own.
func TestNoticeOfAnyAPIVersionIsRead(t *testing.T) {
	p, _ := start(t, fakestripe.Config{})
	now := time.Now()
	for _, version := range []string{"2024-06-20", releasedVersion, "2026-12-16.endive", "2099-01-01.zinnia"} {
		body := fmt.Appendf(nil, `{"id":"evt_1","object":"event","api_version":%q,"type":"payment_intent.amount_capturable_updated","data":{"object":
			{"id":"pi_1","object":"payment_intent","status":"requires_capture","amount":4500,"currency":"eur","metadata":{"usher_charge":"h"}}}}`, version)
		n, err := p.ReadNotice(http.Header{"Stripe-Signature": {fakestripe.Signature(secretNew, now, body)}}, body, now)
		if err != nil || n.Charge != "h" || n.Payment.Status != payment.Authorized {
			t.Errorf("%s: %+v, %v", version, n, err)
		}
	}
}
