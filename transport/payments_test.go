package transport

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/payment/stripe"
	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/live"
	"github.com/usherhq/usher/transport/internal/request"
)

func TestPaymentsThatGoWrong(t *testing.T) {
	h := newServer(t)
	h.payWith(h.hold("s0"), `{"method":"sandbox","outcome":"decline"}`).fails(402, "payment_declined")
	h.hold("s0") // the seat was released
	h.payWith(h.hold("s2"), `{"method":"sandbox","outcome":"twice","delay_ms":20}`).is(201)
	for payment, field := range map[string]string{
		`{"method":"gold bars"}`:                     "payment.method",
		`{"method":"sandbox","card":"4242"}`:         "payment.card",
		`{"method":"sandbox","delay_ms":"soon"}`:     "payment.delay_ms",
		`{"method":"sandbox","outcome":"explosion"}`: "payment.outcome",
	} {
		hold := h.hold("s4")
		h.payWith(hold, payment).invalid(field)
		h.delete("/v1/reservations/" + hold).is(204)
	}
}

func TestLatePayment(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		hold := h.hold("s0")
		h.payWith(hold, `{"method":"sandbox","outcome":"late","delay_ms":11000}`).is(202).
			hasHeader("Location", "/v1/reservations/"+hold).field("hold_id", hold)
		c := h.dial(live.ProtocolJSON)
		c.follow(1, "hold_id", hold).field("status", "paying")
		c.skipTo("hold.status", "booked")
	})
}

func TestRefusedRefundIsMarkedInTheLedger(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, provider("sandbox", rejectsRefunds{payment.NewSandbox(0)}))
		booking := h.pay(h.hold("s0")).is(201).location()
		synctest.Wait() // for the capture, since a payment that is not captured is voided
		amount := h.post(booking+"/cancel", `{}`).is(200).at("amount.amount")
		time.Sleep(10 * time.Minute) // of virtual time, in which the provider refuses several attempts
		h.get(booking).is(200).fields(fields{"ledger.entries.1.refused": true, "ledger.refunds.refused": amount})
	})
}

func TestCancelledPaymentKeepsTheHold(t *testing.T) {
	h := newServer(t)
	hold := h.hold("s0")
	path := "/v1/reservations/" + hold
	h.payWith(hold, `{"method":"sandbox","outcome":"pending","delay_ms":60000}`).is(202)
	h.pay(hold).fails(409, "payment_in_progress")
	c := h.dial(live.ProtocolJSON)
	c.follow(1, "hold_id", hold).field("status", "paying")
	h.delete(path + "/payment").is(204)
	c.skipTo("hold.status", "held").field("hold.payment.status", "failed")
	h.pay(hold).is(201)
	h.delete(path + "/payment").is(204)
	h.get(path).is(200).field("status", "booked").field("payment.status", "succeeded")
}

func TestOnlyThePayerGetsTheNextStep(t *testing.T) {
	h := newServer(t, withFaults)
	hold := h.hold("s1")
	h.faults.fail("Book", &engine.PaymentPendingError{Next: json.RawMessage(`{"client_secret":"x"}`)})
	h.setPayment(hold, engine.HoldPaying, engine.HoldPayment{Status: engine.HoldPaymentPending, Method: "sandbox", Next: json.RawMessage(`{"stray":1}`)})
	h.pay(hold).is(202).field("status", "paying").field("payment", "map[method:sandbox next:map[client_secret:x] status:pending]")
	h.get("/v1/reservations/"+hold).is(200).field("payment", "map[method:sandbox status:pending]")
}

// setPayment makes the engine report a state of a hold and its payment.
func (h *testServer) setPayment(holdID string, status engine.HoldStatus, p engine.HoldPayment) {
	hold := must(h.engine.HoldByID(h.Context(), holdID))
	hold.Status = status
	hold.Payment = &p
	h.faults.stub("HoldByID", func(string) (engine.Hold, error) { return hold, nil })
}

// TestCheckoutIsFollowed checks what the follower of a hold is sent while the hold is paid.
func TestCheckoutIsFollowed(t *testing.T) {
	till := waitingProvider{payment.NewSandbox(0), make(chan struct{})}
	h := newServer(t, provider("sandbox", till))
	hold := h.hold("s0", "s2")
	c := h.dial(live.ProtocolJSON)
	c.follow(1, "hold_id", hold).field("status", "held").field("payment", nil)
	sold := later(func() reply { return h.pay(hold) })
	c.next("hold").field("status", "paying").field("payment.status", "pending")
	close(till.open)
	(<-sold).is(201)
	c.skipTo("hold.status", "booked").field("hold.payment.status", "succeeded")
}

// TestAHoldsPaymentIsFollowed checks that each state of a payment is sent once, as a read of the hold shows it.
func TestAHoldsPaymentIsFollowed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withFaults)
		hold := h.hold("s19")
		c := h.dial(live.ProtocolJSON)
		c.follow(3, "hold_id", hold)
		for i, step := range []struct {
			status  engine.HoldStatus
			payment engine.HoldPayment
			want    fields
		}{
			{engine.HoldPaying, engine.HoldPayment{Status: engine.HoldPaymentPending, Next: json.RawMessage(`{"client_secret":"x"}`)}, nil},
			{engine.HoldHeld, engine.HoldPayment{Status: engine.HoldPaymentFailed, Reason: "no such card"}, fields{"reason": "no such card"}},
			{engine.HoldPaying, engine.HoldPayment{Status: engine.HoldPaymentPending}, nil},
			{engine.HoldExpired, engine.HoldPayment{Status: engine.HoldPaymentLate}, nil},
			{engine.HoldExpired, engine.HoldPayment{Status: engine.HoldPaymentReturning}, nil},
			{engine.HoldExpired, engine.HoldPayment{Status: engine.HoldPaymentSucceeded, Late: true, BookingID: "book_9"}, fields{"late": true, "booking_id": "book_9"}},
		} {
			step.payment.Method = "sandbox"
			step.payment.Amount = &engine.Money{Amount: 5000, Currency: "EUR"}
			want := fields{"status": step.payment.Status, "method": "sandbox", "amount": "map[amount:5000 currency:EUR]"}
			maps.Copy(want, step.want)
			h.setPayment(hold, step.status, step.payment)
			h.block(i) // any change of the event makes the hub read the hold
			c.next("hold").field("status", step.status).field("payment", want)
			h.get("/v1/reservations/"+hold).is(200).field("payment", want)
			h.unblock(i)
			c.checkQuiet()
		}
		h.dial(live.ProtocolJSON).follow(1, "hold_id", hold).field("payment.booking_id", "book_9").present("expires_at")
	})
}

// TestDeclineCodes: the error, the hold and the websocket name a reason that the buyer can act on, and no other.
func TestDeclineCodes(t *testing.T) {
	t.Parallel()
	h := newServer(t, seats(40), provider("stripe", fakeStripe(t)))
	for _, keeps := range []bool{false, true} {
		h.patch(testEvent, fmt.Sprintf(`{"keep_after_decline":%v}`, keeps)).is(200)
		for card, want := range map[string]any{
			"InsufficientFunds": "insufficient_funds", "ExpiredCard": "expired_card", "IncorrectNumber": "incorrect_number",
			"InvalidExpiryYear": "incorrect_expiry", "IncorrectCvc": "incorrect_cvc", "AuthenticationRequired": "authentication_failed",
			"": nil, "LostCard": nil, "StolenCard": nil, "Fraudulent": nil,
		} {
			hold := h.claim(testEventID, "ann", `"best":{"quantity":1,"category":"gold"}`).is(201).str("hold_id")
			h.payWith(hold, `{"method":"stripe","payment_method":"pm_card_chargeDeclined`+card+`"}`).fails(402, "payment_declined").field("decline_code", want)
			h.get("/v1/reservations/"+hold).is(200).field("payment.decline_code", want)
			h.dial(live.ProtocolJSON).follow(1, "hold_id", hold).field("payment.decline_code", want)
		}
	}
}

// fakeStripe returns the Stripe provider with a fake of Stripe behind it.
func fakeStripe(t *testing.T) payment.Provider {
	fake := fakestripe.New(fakestripe.Config{})
	t.Cleanup(fake.Close)
	server := httptest.NewServer(fake)
	t.Cleanup(server.Close)
	return must(stripe.New(stripe.Config{APIKey: "sk_test_x", Methods: []string{"ideal"}, BaseURL: server.URL, HTTPClient: server.Client()}))
}

// TestWrongAmountIsNamed checks a shop that confirms another sum than the hold's. The error names both sums as people
// write them, and the shop can confirm the right one afterwards.
func TestWrongAmountIsNamed(t *testing.T) {
	h := newServer(t, provider("external", must(payment.NewExternal())))
	hold := h.hold("s0", "s2")
	pay := func(cents int) reply {
		return h.payWith(hold, fmt.Sprintf(`{"method":"external","reference":"p1","amount":{"amount":%d,"currency":"EUR"}}`, cents), "Idempotency-Key: pay")
	}
	pay(6000).fails(422, "amount_mismatch").has("60.00 EUR", "100.00 EUR").
		fields(fields{"retryable": false, "outcome": "not_applied", "paid": "map[amount:6000 currency:EUR]", "due": "map[amount:10000 currency:EUR]"})
	pay(10000).is(201)
}

// webhookEngine passes provider webhooks to a function.
type webhookEngine struct {
	backend.Sales
	receive func(method string, h http.Header, body []byte) (engine.NoticeResult, error)
}

func (e *webhookEngine) PaymentNotice(_ context.Context, method string, h http.Header, body []byte) (engine.NoticeResult, error) {
	return e.receive(method, h, body)
}

func (e *webhookEngine) replace(b *backend.Backend) {
	e.Sales = b.Sales
	b.Sales = e
}

func TestProviderWebhookIsPassedOnUnchanged(t *testing.T) {
	const sent = "{\"id\" : \"evt_1\",\r\n \"\xff\": 1}"
	e := &webhookEngine{receive: func(method string, h http.Header, body []byte) (engine.NoticeResult, error) {
		if method != "stripe" || h.Get("Stripe-Signature") != "t=1,v1=ab" || string(body) != sent {
			t.Errorf("the engine got %q %q %q", method, h, body)
		}
		return engine.NoticeResult{Known: true, Repeated: true}, nil
	}}
	h := newServer(t, replacing(e.replace), allowOrigins("https://shop.example"))
	h.post("/v1/webhooks/stripe", sent, "Content-Type: text/plain", "Stripe-Signature: t=1,v1=ab", "Origin: https://shop.example").is(200).
		equals(`{"known":true,"repeated":true}`+"\n").hasHeader("Access-Control-Allow-Origin", "")
	h.post("/v1/webhooks/stripe", strings.Repeat("x", request.MaxBody+1)).fails(413, "too_large")
	h.get("/v1/webhooks/stripe").fails(405, "method_not_allowed")
}

func TestRejectedProviderWebhooks(t *testing.T) {
	h := newServer(t)
	h.post("/v1/webhooks/nobody", `{}`).fails(404, "not_found").field("retryable", false)
	h.post("/v1/webhooks/sandbox", `{}`).fails(400, "bad_notice")

	var log lines
	e := &webhookEngine{}
	h = newServer(t, replacing(e.replace), logTo(&log))
	for _, c := range []struct {
		err    error
		status int
		code   string
	}{
		{fmt.Errorf("%w: wrong signature", payment.ErrBadNotice), 400, "bad_notice"},
		{engine.ErrNoQuorum, 503, "no_quorum"},
		{errors.New("an internal secret"), 503, "internal"},
		{engine.ErrDamaged, 503, "damaged"}, // the provider must retry
	} {
		e.receive = func(string, http.Header, []byte) (engine.NoticeResult, error) { return engine.NoticeResult{}, c.err }
		h.post("/v1/webhooks/stripe", "the buyer's data").fails(c.status, c.code).field("retryable", c.status == 503).lacks("secret")
	}
	if !strings.Contains(log.String(), "wrong signature") || strings.Contains(log.String(), "buyer's data") {
		t.Errorf("the log has %s", &log)
	}
}

// waitingProvider is a payment provider that authorizes nothing until open is closed.
type waitingProvider struct {
	*payment.Sandbox
	open chan struct{}
}

func (t waitingProvider) Authorize(ctx context.Context, c payment.Charge) (payment.Payment, error) {
	select {
	case <-t.open:
		return t.Sandbox.Authorize(ctx, c)
	case <-ctx.Done():
		return payment.Payment{}, ctx.Err()
	}
}
