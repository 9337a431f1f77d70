package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine/payment"
)

func withCounter(s *setup) {
	for _, method := range []string{"cash", "card"} {
		s.engine.Payments[method] = payment.NewCounter(method)
	}
}

func TestCounterNamesItsMethods(t *testing.T) {
	t.Parallel()
	newServer(t).get("/v1/counter").is(200).count("payment_methods", 0)
	newServer(t, withCounter).get("/v1/counter").is(200).has(`["cash","card"]`)
}

func TestCounterNeedsNoAdmission(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	event := h.event("2030-06-01", `,"waiting_room":{"max_active":1,"new_per_minute":1}`)
	body := fmt.Sprintf(`{"event_id":%q,"best":{"quantity":2},"holder_id":"walk-in"}`, event)
	h.post("/v1/quotes", body).fails(403, "admission_required")
	h.post("/v1/reservations", body).fails(403, "admission_required")

	best := h.post("/v1/counter/quotes", body).is(200).shown("seat_ids")
	held := h.post("/v1/counter/reservations", body, "Idempotency-Key: k").is(201).has(best)
	h.post("/v1/counter/reservations", body, "Idempotency-Key: k").is(201).field("hold_id", held.str("hold_id"))
	h.post("/v1/counter/reservations", wants(`"seat_ids":["s1"]`), "Idempotency-Key: other").is(201)
	h.post("/v1/counter/reservations", wants(`"seat_ids":["s2"]`), "Idempotency-Key: other").fails(422, "idempotency_mismatch")
	h.pay(held.str("hold_id")).is(201)
	h.get("/v1/audit?about=/v1/counter/").is(200).has(`"privilege":"override"`).lacks("quotes")
}

func TestCounterSellsSeatsOfAChannel(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	h.post(testEvent+"/seats", `{"action":"allot","seat_ids":["s0"],"channel":"house","channel_key":"nobody knows"}`).is(200)
	h.patch(testEvent, `{"channel_prices":{"house":{"prices":{"gold":{"amount":700,"currency":"EUR"}}}}}`).is(200)
	body := wants(`"seat_ids":["s0"]`)
	h.post("/v1/counter/reservations", body).fails(409, "seats_unavailable")
	h.post("/v1/counter/reservations?channel=other", body).fails(409, "seats_unavailable")
	h.post("/v1/counter/quotes?channel=house", body).is(200).field("amount.amount", 700)
	h.post("/v1/counter/quotes", wants(`"seat_ids":["nowhere"]`)).fails(404, "unknown_seat")
	h.post("/v1/counter/quotes", wants(`"best":{"quantity":1000}`)).fails(409, "seats_unavailable")
	held := h.post("/v1/counter/reservations?channel=house", body).is(201).field("amount.amount", 700)
	h.delete(held.location()).is(204)
	h.post("/v1/reservations", body).fails(409, "seats_unavailable")
}

func TestPayoutSaysHowItWasPaid(t *testing.T) {
	t.Parallel()
	h := newServer(t, withCounter)
	path := h.payWith(h.hold("s0"), `{"method":"card"}`).is(201).location()
	h.settled(path)
	h.delete(path).is(200)
	h.post(path+"/payout", `{"with":"cheque"}`).invalid("with")
	h.post(path+"/payout", `{"with":"cash"}`, "Idempotency-Key: k").is(200).fields(fields{"ledger.entries.1.method": "card", "ledger.entries.1.paid_out_with": "cash"})
	h.post(path+"/payout", `{"with":"card"}`, "Idempotency-Key: k").fails(422, "idempotency_mismatch")
}
