package stripe_test

import (
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/internal/fakestripe"
)

const (
	refundOfOurs = `{"id":"re_1","object":"refund","payment_intent":"pi_1","amount":1500,"currency":"eur","status":"STATUS","failure_reason":"lost_or_stolen_card","metadata":{"usher_call":"hold_1.2:refund:0"}}`
	refundByHand = `{"id":"re_1","object":"refund","payment_intent":"pi_1","amount":1500,"currency":"eur","status":"STATUS","metadata":{}}`
)

// TestNoticesOfRefunds: whichever of Stripe's events reports a failed refund, it becomes one
// notice. This includes refunds made in the Dashboard, whose notices name only the payment.
func TestNoticesOfRefunds(t *testing.T) {
	p, _ := start(t, fakestripe.Config{})
	at := time.Now()
	failed := &payment.RefundFailedError{Refund: "re_1", Amount: payment.Money{Amount: 1500, Currency: "EUR"}}
	for _, tt := range []struct {
		event, object, status string
		want                  payment.Notice
	}{
		{"refund.failed", refundOfOurs, "failed", payment.Notice{ID: "re_1 failed", Charge: "hold_1.2", RefundFailed: failed}},
		{"refund.updated", refundOfOurs, "failed", payment.Notice{ID: "re_1 failed", Charge: "hold_1.2", RefundFailed: failed}},
		{"charge.refund.updated", refundOfOurs, "canceled", payment.Notice{ID: "re_1 failed", Charge: "hold_1.2", RefundFailed: failed}},
		{"refund.failed", refundByHand, "failed", payment.Notice{ID: "re_1 failed", RefundFailed: failed}},
		{"refund.updated", refundOfOurs, "succeeded", payment.Notice{ID: "evt_1", Charge: "hold_1.2"}},
		{"refund.updated", refundByHand, "succeeded", payment.Notice{ID: "evt_1"}},
		{"refund.created", refundOfOurs, "pending", payment.Notice{ID: "evt_1"}},
	} {
		body := event(tt.event, strings.Replace(tt.object, "STATUS", tt.status, 1))
		n, err := p.ReadNotice(signature(secretOld, at, body), body, at)
		if err != nil {
			t.Errorf("%s: %v", tt.event, err)
			continue
		}
		if n.RefundFailed != nil {
			if n.RefundFailed.Reason == "" || n.Payment.ID != "pi_1" {
				t.Errorf("%s: %+v, %+v", tt.event, n, n.RefundFailed)
			}
			n.RefundFailed.Reason = ""
		}
		n.Payment = payment.Payment{}
		if !reflect.DeepEqual(n, tt.want) {
			t.Errorf("%s, %s: %+v; want %+v", tt.event, tt.status, n, tt.want)
		}
	}
}
