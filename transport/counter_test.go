package transport

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/enginetest"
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

func TestCounterChangesWhatItCouldSell(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	event := h.event("2030-06-01", `,"waiting_room":{"max_active":1,"new_per_minute":1},"channels":{"house":{"key":"nobody knows","seat_ids":["s2","s4"]}}`)
	id := h.post("/v1/counter/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":["s0"],"holder_id":"walk-in"}`, event)).is(201).str("hold_id")
	path := "/v1/counter/reservations/" + id
	more := `{"seat_ids":["s0","s2"],"best":{"quantity":1,"near":"s8"}}`
	h.patch("/v1/reservations/"+id, more).fails(403, "admission_required")
	h.patch(path, more).fails(409, "seats_unavailable")
	held := h.patch(path+"?channel=house", more, "Idempotency-Key: k").is(200).has(`["s0","s2","s8"]`)
	h.patch(path+"?channel=house", `{"best":{"quantity":2}}`, "Idempotency-Key: k").fails(422, "idempotency_mismatch")
	h.get("/v1/audit?about=" + path).is(200).has(`"privilege":"override"`)

	move := h.pay(held.str("hold_id")).is(201).location() + "/move"
	h.post(move, `{"seats":{"s0":"s4"}}`).fails(409, "seats_unavailable")
	h.post(move, `{"best":{"quantity":1}}`).invalid("best_for")
	h.post(move, `{"best":{"quantity":1,"accessible":1},"best_for":["s0"]}`).fails(409, "seats_unavailable").field("event_id", event)
	h.post(move+"/preview", `{"seats":{"s0":"s4"},"channel":"house"}`).is(200)
	h.post(move, `{"best":{"quantity":1,"near":"s4"},"best_for":["s0"],"channel":"house"}`).is(200).has(`["s2","s4","s8"]`)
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

func (w *rightsWorld) closeTill() asked {
	return asked{path: "/v1/till/closings", body: fmt.Sprintf(`{"seller":%q,"to":"2000-01-01T00:00:00Z","counts":[]}`, w.holder)}
}

func TestTillIsReadAndClosed(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(time.Now())
	h := newServer(t, withCounter, func(s *setup) { s.engine.Clock = clock })
	first, second := h.hold("s0"), h.hold("s2")
	_, olga, _ := h.key(`{"name":"=Olga","role":"box-office"}`)
	pay := func(hold, method string) reply {
		defer clock.Advance(time.Second)
		return h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":%q}}`, hold, method), olga).is(201)
	}
	sold := pay(first, "cash")
	open := h.get("/v1/till/report", olga).is(200).fields(fields{"seller": "=Olga", "items.0.net": 5000, "entries.0.booking_id": sold.str("booking_id")})
	pay(second, "card")
	h.get("/v1/till/report?limit=1", olga).is(200).count("items", 2).count("entries", 1).field("entry_count", 2)
	h.get("/v1/till/report?format=csv&bom=true", olga).is(200).has("\ufeffseller,from,to,", "'=Olga,,", ",cash,1,EUR,5000,0,5000")
	h.get("/v1/till/report?format=csv&entries=true&to="+open.str("to"), olga).is(200).has(",sale," + sold.str("booking_id")).lacks("card")
	h.get("/v1/till/report?from=today", olga).invalid("from")
	h.get("/v1/till/report", olga, "Accept: image/png").fails(406, "not_acceptable")
	h.get("/v1/till/closings", olga, "Accept: image/png").fails(406, "not_acceptable")

	closing := func(counted int) string {
		return fmt.Sprintf(`{"seller":"=Olga","from":"2020-01-01T00:00:00Z","to":%q,"counts":[{"method":"cash","currency":"EUR","float":1000,"counted":%d}]}`, open.str("to"), counted)
	}
	closed := h.post("/v1/till/closings", closing(5900), olga, "Usher-Reason: a coin fell").is(201).
		fields(fields{"closed_by": "=Olga", "reason": "a coin fell", "items.0.expected": 6000, "items.0.difference": -100})
	h.post("/v1/till/closings", closing(5900), olga).is(201).field("closed_at", closed.str("closed_at"))
	h.post("/v1/till/closings", closing(6000), olga).fails(409, "till_closed")

	h.get("/v1/till/report?seller=%3DOlga", olga).is(200).count("items", 1).fields(fields{"from": open.str("to"), "closed_until": open.str("to"), "items.0.method": "card", "last_closing.items.0.float": 1000})
	h.get("/v1/till/report?from=2020-01-01T00:00:00Z", olga).is(200).count("items", 2)
	h.get("/v1/till/closings?seller=%3DOlga&limit=5", olga).is(200).count("items", 1)
	h.get("/v1/till/closings?until=2020-01-01T00:00:00Z", olga).is(200).count("items", 0)
	h.get("/v1/till/closings?format=csv&bom=true", olga).is(200).has(",'=Olga,a coin fell,cash,EUR,1000,5000,0,6000,5900,-100")
}
