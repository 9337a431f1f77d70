package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine/payment"
)

func TestCashIsCorrectedToCard(t *testing.T) {
	t.Parallel()
	h := newServer(t, withCounter)
	sold := h.payWith(h.hold("s0"), `{"method":"cash"}`).is(201)
	path := sold.location()
	h.post(path+"/tender", `{"method":"sandbox"}`).invalid("method")
	h.post(path+"/tender", `{"method":"card","payment_id":"other"}`).invalid("payment_id")
	body := fmt.Sprintf(`{"method":"card","payment_id":%q}`, sold.str("payment_id"))
	h.post(path+"/tender", body, "Idempotency-Key: k", "Usher-Reason: wrong button").is(200).fields(fields{"payment_method": "card", "ledger.entries.0.method": "card"})
	h.post(path+"/tender", `{"method":"cash"}`, "Idempotency-Key: k").fails(422, "idempotency_mismatch")
	h.get(path + "/history").is(200).fields(fields{"items.1.type": "tender_corrected", "items.1.method": "card", "items.1.reason": "wrong button"})
	h.post(h.pay(h.hold("s2")).is(201).location()+"/tender", `{"method":"cash"}`).invalid("method")
}

func TestKeptMoneyIsRefundedAtTheCounter(t *testing.T) {
	t.Parallel()
	h := newServer(t, withCounter)
	path := h.payWith(h.hold("s0"), `{"method":"cash"}`).is(201).location()
	h.settled(path)
	h.post(path+"/cancel", `{"seat_ids":["s0"],"keep":`+eur(500)+`}`).is(200)
	h.post(path+"/payout", `{}`).is(200)
	h.post(path+"/refund", `{"amount":`+eur(501)+`}`).invalid("amount")
	body := fmt.Sprintf(`{"amount":%s,"if_revision":%q}`, eur(200), h.get(path).str("revision"))
	for range 2 {
		h.post(path+"/refund", body, "Idempotency-Key: k").is(200).fields(fields{"ledger.kept": 300, "owed.amount": 200})
	}
	h.post(path+"/refund", body).fails(409, "booking_changed")
	h.post(path+"/refund", `{}`, "Idempotency-Key: k").fails(422, "idempotency_mismatch")
	h.get(path + "/history").is(200).has(`"kept_refunded"`).has(`"owed":` + eur(200)).has(`"kept":` + eur(500))
}

func TestOwedCashIsNotDone(t *testing.T) {
	t.Parallel()
	h := newServer(t, withCounter)
	path := h.payWith(h.hold("s0"), `{"method":"cash"}`).is(201).location()
	h.settled(path)
	h.post(testEvent+"/cancel", `{"reason":"flood"}`).is(202)
	h.delete(path).is(200).field("payment_status", "refunding") // waits for the refund
	h.get(testEvent + "?consistency=linearizable").is(200).fields(fields{"refunds.done": 0, "refunds.total": 0, "refunds.owed": 1})
	h.post(path+"/payout", `{}`).is(200).field("payment_status", "refunded")
	h.get(testEvent + "?consistency=linearizable").is(200).fields(fields{"refunds.done": 1, "refunds.total": 1}).lacks("owed")
}

func TestShopsOwnRefundsAreCountedApart(t *testing.T) {
	t.Parallel()
	h := newServer(t, provider("external", must(payment.NewExternal())))
	path := h.payWith(h.hold("s0"), `{"method":"external","reference":"1"}`).is(201).location()
	h.settled(path)
	h.post(testEvent+"/cancel", `{"reason":"flood"}`).is(202)
	h.delete(path).is(200).field("payment_status", "refunded").has(`"owed":{`)
	h.get(testEvent + "?consistency=linearizable").is(200).fields(fields{"refunds.done": 1, "refunds.total": 1, "refunds.with_shop": 1})
}
