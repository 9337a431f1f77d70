package transport

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
)

// refusesRefunds is a payment provider that refuses all refunds.
type refusesRefunds struct{ *payment.Sandbox }

func (refusesRefunds) Refund(context.Context, payment.Call) (payment.Payment, error) {
	return payment.Payment{}, fmt.Errorf("%w: the card is closed", payment.ErrRejected)
}

// awaitCapture waits until the money of the booking at a path is captured. That happens a moment after the booking is answered.
func (h *testServer) awaitCapture(booking string) {
	h.Helper()
	for deadline := time.Now().Add(time.Minute); h.call("GET", booking, "").json["payment_status"] != "captured"; time.Sleep(time.Millisecond) {
		if time.Now().After(deadline) {
			h.Fatal("the payment was not captured")
		}
	}
}

// TestOperatorsEndPayments checks that operators see open payments, can end them, and see who ended them. A page in
// their browser cannot. A malformed request gets an error that names its field.
func TestOperatorsEndPayments(t *testing.T) {
	h := newRealServer(t, 4, func(c *engine.Config) {
		c.Payments = map[string]payment.Provider{"sandbox": refusesRefunds{payment.NewSandbox(0)}}
	})
	if code, body := h.byOperator("GET", "/payments/open", ""); code != 200 || body != `{"items":[]}`+"\n" {
		t.Errorf("nothing is open: %d %s", code, body)
	}
	hold := h.want(h.call("POST", "/v1/reservations", reservation("s0")), 201, "").json["hold_id"].(string)
	booking := h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, hold)), 201, "").json["booking_id"].(string)
	h.awaitCapture("/v1/bookings/" + booking) // a booking that is cancelled earlier needs no refund
	cancelled := make(chan reply, 1)
	go func() { cancelled <- h.call("DELETE", "/v1/bookings/"+booking, "") }() // waits for the refund

	var page engine.OpenPaymentPage
	for end := time.Now().Add(aWhile); len(page.Items) != 1 || page.Items[0].Problem == ""; time.Sleep(time.Millisecond) {
		_, body := h.byOperator("GET", "/payments/open?limit=5", "")
		page = engine.OpenPaymentPage{}
		if err := json.Unmarshal([]byte(body), &page); err != nil || time.Now().After(end) {
			t.Fatalf("nobody is alarmed: %s, %v", body, err)
		}
	}
	if p := page.Items[0]; p.CheckoutID != hold || p.BookingID != booking || p.Wants != "refund" {
		t.Errorf("%+v", p)
	}
	end := fmt.Sprintf(`{"checkout_id":%q,"by":"ann","reason":"in cash"}`, hold)
	for _, c := range []struct {
		method, path, body string
		header             []string
		code               int
		says               string
	}{
		{"POST", "/payments/end", end, nil, 400, OperatorHeader},
		{"POST", "/payments/end", `{"checkout_id":"hold_x","by":"ann","reason":"so"}`, []string{OperatorHeader}, 404, "unknown_hold"},
		{"POST", "/payments/end", `{"checkout_id":"hold_x","by":"ann"}`, []string{OperatorHeader}, 400, `"field":"reason"`},
		{"POST", "/payments/end", `{"checkout_id":"hold_x","by":"ann","reason":"so","amount":5}`, []string{OperatorHeader}, 400, `"field":"amount"`},
		{"GET", "/payments/open?limit=0", "", nil, 400, `"field":"limit"`},
		{"GET", "/payments/ended?after=x", "", nil, 400, `"field":"after"`},
		{"POST", "/payments/end", end, []string{OperatorHeader}, 200, `"state":"refunded"`},
		{"POST", "/payments/end", end, []string{OperatorHeader}, 200, `"state":"refunded"`},
		{"GET", "/payments/open", "", nil, 200, `{"items":[]}`},
		{"GET", "/payments/ended", "", nil, 200, `"returned":{"amount":5000,"currency":"EUR"},"by":"ann","reason":"in cash"`},
	} {
		if code, body := h.byOperator(c.method, c.path, c.body, c.header...); code != c.code || !strings.Contains(body, c.says) {
			t.Errorf("%s %s %s: %d %s, want %d and %s", c.method, c.path, c.body, code, body, c.code, c.says)
		}
	}
	if a := h.want(<-cancelled, 200, ""); a.json["payment_status"] != "refunded" {
		t.Errorf("who cancelled is told %s", a.body)
	}

	slow := h.want(h.call("POST", "/v1/reservations", reservation("s2")), 201, "").json["hold_id"].(string)
	h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox","outcome":"pending","delay_ms":60000}}`, slow)), 202, "")
	if code, body := h.byOperator("POST", "/payments/end", strings.Replace(end, hold, slow, 1), OperatorHeader); code != 409 || !strings.Contains(body, `"money_wanted"`) || !strings.Contains(body, "release it") {
		t.Errorf("ended while it pays: %d %s", code, body)
	}
}

// failedRefunds is an engine with two pages of payments, one of which has a refund that failed late.
type failedRefunds struct{ Engine }

func (failedRefunds) OpenPayments(_ context.Context, q engine.PaymentQuery) (engine.OpenPaymentPage, error) {
	if q != (engine.PaymentQuery{After: "one", Limit: 7}) {
		return engine.OpenPaymentPage{}, fmt.Errorf("asked for %+v", q)
	}
	p := engine.Payment{CheckoutID: "hold_1", EventID: "hall:2030-05-01", HoldID: "hold_1", BookingID: "book_1", State: "refunded", Method: "stripe", PaymentID: "pi_1"}
	sum := &engine.Money{Amount: 500, Currency: "EUR"}
	return engine.OpenPaymentPage{
		Items:                []engine.OpenPayment{{Payment: p, Wants: "refund", OnItsWay: true}},
		Next:                 "two",
		FailedRefunds:        []engine.FailedRefund{{Payment: p, RefundID: "re_1", Amount: sum, Reason: "the account is closed"}},
		FailedRefundsProblem: "stripe does not answer",
	}, nil
}

func (failedRefunds) EndedPayments(_ context.Context, q engine.PaymentQuery) (engine.EndedPaymentPage, error) {
	return engine.EndedPaymentPage{Items: []engine.EndedPayment{}, Next: q.After + fmt.Sprint(q.Limit)}, nil
}

func TestPagesOfPayments(t *testing.T) {
	h := newTestServer(t, 1, func(c *Config) { c.Engine = failedRefunds{c.Engine} })
	if code, body := h.byOperator("GET", "/payments/open?after=one&limit=7", ""); code != 200 || !strings.Contains(body, `"refund_id":"re_1"`) || !strings.Contains(body, `"next":"two"`) {
		t.Errorf("open: %d %s", code, body)
	}
	if code, body := h.byOperator("GET", "/payments/ended?after=one&limit=7", ""); code != 200 || body != `{"items":[],"next":"one7"}`+"\n" {
		t.Errorf("ended: %d %s", code, body)
	}
}
