package transport

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine/access"
)

const feesBySale = `,"prices":{"gold":{"amount":2500,"currency":"EUR"},"grey":{"amount":0,"currency":"EUR"}},"fees":{
	"desk":{"per":"booking","amount":{"amount":100,"currency":"EUR"},"only":"counter"},
	"service":{"per":"ticket","amount":{"amount":150,"currency":"EUR"},"skip_free":true},
	"web":{"per":"booking","amount":{"amount":200,"currency":"EUR"},"only":"online","skip_free":true}}`

func TestFeesFitTheSale(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	event := h.event("2030-06-01", feesBySale)
	both := claimOf(event, `"seat_ids":["s0","s1"]`)
	h.post("/v1/quotes", both).is(200).costs("s0 2500, s1 0, service 150, web 200 = 2850 EUR")
	h.post("/v1/counter/quotes", both).is(200).costs("s0 2500, s1 0, desk 100, service 150 = 2750 EUR")
	h.post("/v1/quotes", claimOf(event, `"seat_ids":["s1"]`)).is(200).field("amount.amount", 0)

	waiver := claimOf(event, `"seat_ids":["s0"],"waive_fees":["service"]`)
	h.post("/v1/counter/quotes", waiver).is(200).field("price.fees.1.waived", true).costs("s0 2500, desk 100, service 0 = 2600 EUR")
	held := h.inBatch("POST", "/v1/counter/reservations", waiver).is(201).fields(fields{"amount.amount": 2600, "price.fees.1.waived": true})
	h.patch("/v1/reservations/"+held.str("hold_id"), `{`+threeGold+`}`).fails(409, "prices_changed").field("amount.amount", 8150)
	for _, tt := range []struct {
		change string
		amount int
	}{
		{threeGold, 7600},
		{`"waive_fees":["desk","service"]`, 7500},
		{`"seat_ids":["s0"]`, 2500},
		{`"waive_fees":[]`, 2750},
	} {
		held = h.patch("/v1/counter/reservations/"+held.str("hold_id"), `{`+tt.change+`}`).is(200).field("amount.amount", tt.amount)
	}
}

func TestWaiversAreAudited(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	event := h.event("2030-06-01", feesBySale)
	_, admin, _ := h.key(`{"name":"Ada","role":"admin"}`)
	_, olga, _ := h.key(`{"name":"Olga","role":"box-office"}`, admin)
	waivers := func(n int) (a reply) {
		t.Helper()
		h.eventually("the entry has its result", func() bool {
			a = h.get("/v1/audit?about=waive_fees", admin).is(200)
			return a.at("items.0.status") != nil
		})
		return a.count("items", n)
	}
	h.post("/v1/counter/quotes", claimOf(event, `"seat_ids":["s0"],"waive_fees":["desk"]`), olga).is(200)
	plain := h.post("/v1/counter/reservations", claimOf(event, `"seat_ids":["s2"],"waive_fees":[]`), olga).is(201).str("hold_id")
	long := h.post("/v1/counter/reservations", claimOf(event, `"seat_ids":["s0"],"ttl_seconds":7200,"waive_fees":["service","desk","service"]`), olga, "Usher-Reason: regular").is(201)
	waivers(1).fields(fields{
		"items.0.name": "Olga", "items.0.action": "POST /v1/counter/reservations?waive_fees=desk&waive_fees=service",
		"items.0.made": long.location(), "items.0.reason": "regular", "items.0.privilege": nil,
	})

	changed := h.patch("/v1/counter/reservations/"+plain+"?channel="+strings.Repeat("x", 1100), `{"waive_fees":["desk"]}`, olga).is(200).str("hold_id")
	waivers(2).field("items.0.made", "/v1/reservations/"+changed).has(plain + "?waive_fees=desk")

	b := h.payWith(changed, `{"method":"sandbox"}`, olga).is(201).location()
	h.post(b+"/move", `{"seats":{"s2":"s4"}}`, olga).is(200).field("amount.amount", 2650)
	h.get(b+"/history", olga).is(200).fields(fields{"items.0.type": "booked", "items.0.waived_fees": "[desk]"})
}

func TestWaiverForSeveralEvents(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	claim := func(fees string) reply {
		return h.post("/v1/counter/reservations", fmt.Sprintf(`{"holder_id":"ann","waive_fees":[%s],"items":[{"event_id":%q,"seat_ids":["s0"]},
			{"event_id":"hall:2030-06-01","seat_ids":["s0"]},{"event_id":"hall:2030-06-02","seat_ids":["s0"]}]}`, fees, testEventID), "Idempotency-Key: k")
	}
	h.event("2030-06-01", feesBySale)
	h.event("2030-06-02", feesBySale)
	hold := claim(`"service","desk"`).is(201).field("amount.amount", 10000).str("hold_id")
	claim(`"desk","service"`).is(201).fields(fields{"hold_id": hold, "amount.amount": 10000})
	claim(`"desk"`).fails(422, "idempotency_mismatch")
	h.get(h.pay(hold).is(201).location()+"/history").is(200).field("items.0.waived_fees", "[desk service]")
}

func TestOnlyTheCounterWaivesFees(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	event := h.event("2030-06-01", feesBySale)
	hold := h.claim(event, "ann", `"seat_ids":["s2"]`).is(201).str("hold_id")
	key := h.keyFor(access.Shop)
	shop := h.keyOf(access.Shop, "hall")
	rival := h.keyOf(access.Shop, "arena")
	ann := bearer(key.KeyID, key.SigningKey, "ann", nil)
	waiver := claimOf(event, `"seat_ids":["s0"],"waive_fees":["service"]`)
	for _, tt := range []struct{ method, path, body, unknown string }{
		{"POST", "/quotes", waiver, "unknown_event"},
		{"POST", "/reservations", waiver, "unknown_event"},
		{"PATCH", "/reservations/" + hold, `{"waive_fees":["service"]}`, "unknown_hold"},
	} {
		h.call(tt.method, "/v1"+tt.path, tt.body, ann).invalid("waive_fees")
		h.inBatch(tt.method, "/v1"+tt.path, tt.body, shop).invalid("waive_fees")
		counter := "/v1/counter" + tt.path
		h.call(tt.method, counter, tt.body, ann).fails(403, "forbidden")
		h.call(tt.method, counter, tt.body, rival).fails(404, tt.unknown)
		for _, bad := range []string{`"service"`, `["servise"]`, `[""]`, `[` + strings.Repeat(`"desk",`, 20) + `"desk"]`} {
			h.call(tt.method, counter, strings.Replace(tt.body, `["service"]`, bad, 1), shop).invalid("waive_fees")
		}
	}
}
