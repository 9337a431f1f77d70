package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/transport/internal/live"
)

func selection(fields string) string { return fmt.Sprintf(`{"event_id":%q,%s}`, testEventID, fields) }

func TestQuoteAndChangeOfAHold(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	chart := h.get("/v1/charts/hall").is(200)
	price := func(cents int) string {
		money := fmt.Sprintf(`{"amount":%d,"currency":"EUR"}`, cents)
		return fmt.Sprintf(`{%q:%s,%q:%s}`, chart.str("categories.0.name"), money, chart.str("categories.1.name"), money)
	}
	h.patch(testEvent, fmt.Sprintf(`{"prices":%s,"ticket_types":{"child":%s},"ticket_rules":{"child":{"per_needed":1}},"fees":{"service":{"per":"ticket","percent":10}}}`, price(4000), price(2000))).is(200)
	h.get(testEvent).is(200).lacks("has_vouchers")
	h.post(testEvent+"/vouchers", `{"items":[{"code":"HALF-PRICE","percent":50}]}`).is(200)
	h.get(testEvent).is(200).field("has_vouchers", true)

	family := `"seats":[{"seat_id":"s1"},{"seat_id":"s2","ticket_type":"child"}],"voucher":" half-price"`
	h.post("/v1/quotes", selection(family)).is(200).fields(fields{"amount.amount": 3300, "price.discounts.0.voucher": "HALF-PRICE"})
	h.post("/v1/quotes", selection(`"voucher":"half-price"`)).is(200).lacks("amount")
	h.post("/v1/quotes", selection(`"best":{"quantity":2}`)).is(200).field("amount.amount", 8800).present("seat_ids.1")
	h.post("/v1/quotes", selection(`"seats":[{"seat_id":"s2","ticket_type":"child"}]`)).fails(409, "tickets_missing").fields(fields{"ticket_type": "child", "per_needed": 1})
	h.post("/v1/quotes", selection(`"items":[]`)).invalid("items")

	old := h.claim(testEventID, "ann", `"seat_ids":["s1"]`).is(201)
	h.claim(testEventID, "bob", `"seat_ids":["s5"]`).is(201)
	h.patch(old.location(), `{}`).invalid("seat_ids")
	h.patch(old.location(), `{"seats":[]}`).invalid("seat_ids")
	h.patch(old.location(), `{"seat_ids":["s5"]}`).fails(409, "seats_unavailable")
	changed := h.patch(old.location(), "{"+family+`,"areas":[ ]}`).is(200).fields(fields{"amount.amount": 3300, "expires_at": old.str("expires_at")})
	h.get(old.location()).is(200).fields(fields{"status": "released", "replaced_by": changed.str("hold_id")})

	path := "/v1/reservations/" + changed.str("hold_id")
	h.patch(testEvent, `{"prices":`+price(5000)+`}`).is(200)
	h.patch(path, `{"voucher":""}`).fails(409, "prices_changed").field("amount.amount", 7700)
	h.patch(path, `{"voucher":"","reprice":true}`).is(200).field("amount.amount", 7700)
}

func TestQuotesAndChangesAreGuessesToo(t *testing.T) {
	t.Parallel()
	h, shop, buyer := limitedServer(t, CallerLimits{HolderGuesses: 3, HolderHolds: 1})
	h.patch(testEvent, `{"vouchers":{"SUMMER":{"percent":10}}}`, shop).is(200)
	eve := buyer("eve")
	path := h.post("/v1/reservations", selection(`"seat_ids":["s1"]`), eve).is(201).location()
	for range 4 { // right codes cost nothing, and a change abandons no hold
		h.post("/v1/quotes", selection(`"voucher":"summer"`), eve).is(200)
		path = "/v1/reservations/" + h.patch(path, `{"voucher":"summer"}`, eve).is(200).str("hold_id")
	}
	h.post("/v1/quotes", selection(`"voucher":"winter"`), eve).fails(404, "unknown_voucher")
	h.post("/v1/quotes", selection(`"seat_ids":["s1"],"channel_key":"wrong key"`), eve).fails(403, "channel_key_refused")
	changed := h.patch(path, `{"seat_ids":["s1","s2"]}`, eve).is(200).str("hold_id")
	h.patch("/v1/reservations/"+changed, `{"voucher":"spring"}`, eve).fails(404, "unknown_voucher")
	h.post("/v1/quotes", selection(`"voucher":"summer"`), eve).fails(429, "rate_limited").has("holder-guesses")
	h.post("/v1/quotes", selection(`"seat_ids":["s1"]`), eve).is(200)

	h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, changed), eve).is(201)
	h.post("/v1/reservations", selection(`"seat_ids":["s3"]`), eve).is(201) // the booking has given the only hold back
}

func TestQuotesAndChangesWithAreasAndChannels(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas)
	h.patch(testEvent, `{"ticket_types":{"child":{"gold":{"amount":2000,"currency":"EUR"}}}}`).is(200)
	h.post(testEvent+"/seats", `{"action":"allot","seat_ids":["s4"],"channel":"club","channel_key":"open sesame"}`).is(200)
	const places = `"areas":[{"area_id":"pit","quantity":2}]`
	standing := selection(places + `,"ticket_types":{"child":1},"holder_id":"ann","orphans":"allow"`)
	quote := h.post("/v1/quotes", standing).is(200).field("areas.0.quantity", 2)
	h.post("/v1/reservations", standing).is(201).field("amount", quote.at("amount"))
	h.post("/v1/quotes", selection(`"seat_ids":["s4"],"channel_key":"open sesame"`)).is(200).field("amount.amount", 5000)

	lease := h.claim(testEventID, "bob", `"seat_ids":["s0"],"mode":"lease"`).is(201)
	c := h.dial(live.ProtocolJSON)
	c.follow(1, "hold_id", lease.str("hold_id"))
	token := fmt.Sprintf(`"fencing_token":%v`, lease.at("fencing_token"))
	h.patch(lease.location(), `{"seat_ids":["s0","s4"],`+token+`}`).fails(409, "seats_unavailable")
	changed := h.patch(lease.location(), `{"seat_ids":["s0","s4"],"channel_key":"open sesame",`+token+`}`).is(200).count("seat_ids", 2)
	c.next("hold").fields(fields{"status": "released", "replaced_by": changed.str("hold_id")})
}

func TestHoldOfSeveralEventsIsNotChangeable(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	other := h.event("2030-05-02", "")
	both := fmt.Sprintf(`{"holder_id":"ann","items":[{"event_id":%q,"seat_ids":["s1"]},{"event_id":%q,"seat_ids":["s1"]}]}`, testEventID, other)
	path := h.post("/v1/reservations", both).is(201).location()
	h.patch(path, `{"seat_ids":["s3"]}`).fails(409, "not_changeable")
	h.get(path).is(200).field("status", "held")
}
