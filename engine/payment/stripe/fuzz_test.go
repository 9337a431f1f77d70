package stripe

import (
	"encoding/json"
	"errors"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/fakestripe"
)

// FuzzForeign: input from buyers and from Stripe is either refused with the right error, or is
// within its bounds. The first byte selects the parser of the rest: options, the body of a webhook
// with a valid signature, or a Stripe-Signature header.
func FuzzForeign(f *testing.F) {
	const secret = "whsec_the_secret"
	at := time.Unix(1_900_000_000, 0)
	known := []byte(`{"id":"evt_1"}`)
	event := func(kind, object string) string {
		return `1{"id":"evt_1","object":"event","type":"` + kind + `","data":{"object":` + object + `}}`
	}
	for _, s := range []string{
		`0{"method":"stripe","payment_method":"pm_card_visa","return_url":"https://shop.example/back"}`, `0{"payment_method":"pm_/../x"}`,
		event("payment_intent.succeeded", `{"id":"pi_1","status":"succeeded","amount":4500,"currency":"eur","metadata":{"usher_charge":"hold_1"},"latest_charge":{"id":"ch_1","amount_refunded":4500}}`),
		event("payment_intent.payment_failed", `{"id":"pi_1","status":"requires_payment_method","last_payment_error":{"message":"no"},"metadata":{"usher_charge":"hold_1"}}`),
		event("charge.refunded", `{"id":"ch_1","payment_intent":"pi_1","amount":1,"amount_refunded":1,"currency":"eur","metadata":{"usher_charge":"hold_1"}}`),
		event("refund.failed", `{"id":"re_1","payment_intent":"pi_1","amount":1,"currency":"eur","status":"failed","metadata":{"usher_call":"hold_1:refund:0"}}`),
		`2` + fakestripe.Signature(secret, at, known), strings.NewReplacer("a", "A", "f", "F").Replace(`2` + fakestripe.Signature(secret, at, known)), `2t=1900000000,v1=00,t=1`, `2` + fakestripe.Signature("whsec_another", at, known),
	} {
		f.Add([]byte(s))
	}
	p, err := New(Config{APIKey: "sk_test", WebhookSecrets: []string{secret}})
	if err != nil {
		f.Fatal(err)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if len(data) == 0 {
			return
		}
		rest := data[1:]
		switch data[0] % 3 {
		case 0:
			foreignOptions(t, rest)
		case 1:
			foreignEvent(t, p, fakestripe.Signature(secret, at, rest), rest, at)
		case 2:
			_, right, _ := strings.Cut(fakestripe.Signature(secret, at, known), ",")
			err := p.verify(http.Header{signatureHeader: {string(rest)}}, known, at)
			anyCase := strings.ToLower(string(rest)) // hex digits may be in upper case
			if err == nil && (!strings.Contains(anyCase, right) || !strings.Contains(string(rest), "t=1900000000")) {
				t.Fatalf("%q is believed", rest)
			}
		}
	})
}

func foreignOptions(t *testing.T, raw []byte) {
	o, err := parseOptions(raw)
	if err != nil {
		if !errors.Is(err, payment.ErrBadOptions) {
			t.Fatalf("%q: %v", raw, err)
		}
		return
	}
	field := "payment_method"
	id := o.paymentMethod
	prefix := "pm_"
	if id == "" {
		field = "confirmation_token"
		id = o.confirmationToken
		prefix = "ctoken_"
	}
	if !strings.HasPrefix(id, prefix) || len(id) > maxPaymentMethod || strings.ContainsAny(id, "/?#%. \n") || len(o.returnURL) > maxReturnURL {
		t.Fatalf("%q is %+v", raw, o)
	}
	members := map[string]string{field: id}
	if o.returnURL != "" {
		members["return_url"] = o.returnURL
	}
	anew, err := json.Marshal(members)
	if err != nil {
		t.Fatal(err)
	}
	if again, err := parseOptions(anew); err != nil || again != o {
		t.Fatalf("%q is %+v, written anew %+v, %v", raw, o, again, err)
	}
}

func foreignEvent(t *testing.T, p *Provider, signature string, body []byte, at time.Time) {
	h := http.Header{signatureHeader: {signature}}
	n, err := p.ReadNotice(h, body, at)
	switch {
	case err != nil:
		if !errors.Is(err, payment.ErrBadNotice) || !reflect.DeepEqual(n, payment.Notice{}) {
			t.Fatalf("%q: %+v, %v", body, n, err)
		}
		return
	case n.ID == "", n.Charge == "" && n.RefundFailed == nil && !reflect.DeepEqual(n.Payment, payment.Payment{}):
		t.Fatalf("%q is %+v", body, n)
	case n.Charge != "" && (n.Payment.Status == "" || (n.Payment.Status == payment.Declined) != (n.Payment.Reason != "") || len(n.Payment.Reason) > maxReason):
		t.Fatalf("%q is %+v", body, n)
	case n.RefundFailed != nil && (n.Payment.ID == "" || n.RefundFailed.Refund == ""):
		t.Fatalf("%q is a refund of nothing: %+v", body, n)
	case n.Payment.Status == payment.Captured && n.Payment.Amount != payment.Money{} && n.Payment.Refunded >= n.Payment.Amount.Amount:
		t.Fatalf("%q is captured, and all went back: %+v", body, n)
	}
	if n, err := p.ReadNotice(h, append(body[:len(body):len(body)], ' '), at); !errors.Is(err, payment.ErrBadNotice) {
		t.Fatalf("%q is signed for another body, and is %+v, %v", body, n, err)
	}
}
