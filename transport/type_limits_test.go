package transport

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine/access"
)

// earlyBird returns the settings of an event whose type early has these limits.
func earlyBird(limits string) string {
	return goldWithVAT + `,"ticket_types":{"early":{"gold":{"amount":2000,"currency":"EUR"}}},"ticket_type_info":{"early":{` + limits + `}}`
}

// earlyPlaces returns the field of a claim for n places of the type early.
func earlyPlaces(n int) string {
	return fmt.Sprintf(`"areas":[{"area_id":"pit","quantity":%d,"ticket_types":{"early":%[1]d}}]`, n)
}

// rejectsEarlyBirds checks the error of every way to ask for two tickets of the type early. It returns a booking of s0 and s2.
func (h *testServer) rejectsEarlyBirds(event, code string, want fields) (booking string) {
	h.Helper()
	rejected := func(a reply) {
		h.Helper()
		a.fails(409, code).fields(fields{"event_id": event, "ticket_type": "early"}).fields(want)
	}
	claim := claimOf(event, earlyPlaces(2))
	hold := h.claim(event, "ann", `"seat_ids":["s0","s2"]`).is(201).str("hold_id")
	for _, prefix := range []string{"/v1", "/v1/counter"} {
		rejected(h.post(prefix+"/quotes", claim))
		rejected(h.post(prefix+"/reservations", claim))
		rejected(h.patch(prefix+"/reservations/"+hold, `{`+earlyPlaces(2)+`}`))
	}
	rejected(h.inBatch("POST", "/v1/reservations", claim))
	rejected(h.dial("").ask("%s", frameOf(1, "POST", "/v1/reservations", claim)))
	rejected(h.post("/v1/reservations", ofItems(fmt.Sprintf(`{"event_id":%q,"seat_ids":["s0"]},{"event_id":%q,%s}`, testEventID, event, earlyPlaces(2)))))
	booking = h.pay(hold).is(201).location()
	h.settled(booking)
	for _, path := range []string{"/move/preview", "/move"} {
		rejected(h.post(booking+path, `{"ticket_types":{"s0":"early","s2":"early"}}`))
	}
	return booking
}

func TestCapOfATicketType(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas)
	event := h.event("2030-06-01", earlyBird(`"tickets":3,"preselect":true`))
	state := func(status string, left int) {
		t.Helper()
		h.get("/v1/events/" + event + "?consistency=linearizable").is(200).fields(fields{"ticket_type_states.early.status": status, "ticket_type_states.early.left": left})
	}
	first := h.claim(event, "bob", earlyPlaces(2), "Idempotency-Key: k").is(201)
	state("on_sale", 1)
	b := h.rejectsEarlyBirds(event, "ticket_type_sold_out", fields{"left": 1})
	h.post(b+"/move", `{"ticket_types":{"s0":"early"}}`).is(200)
	h.post(b+"/move", `{"ticket_types":{"s2":"early"},"override":true}`).fails(409, "ticket_type_sold_out").field("left", 0)
	h.claim(event, "bob", earlyPlaces(2), "Idempotency-Key: k").is(201).field("hold_id", first.str("hold_id")).field("price", first.at("price"))
	state("sold_out", 0)

	anyOf := fmt.Sprintf(`{"holder_id":"cy","any_of":true,"items":[{"event_id":%q,%s},{"event_id":%q,"seat_ids":["s0"]}]}`, event, earlyPlaces(1), testEventID)
	h.post("/v1/reservations", anyOf).is(201).field("event_id", testEventID)
	h.delete(first.location()).is(204)
	state("on_sale", 2)
	h.delete(b).is(200)
	state("on_sale", 3)
}

func TestDatesOfATicketType(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas, withClock)
	event := h.event("2099-06-01", `,"timezone":"Europe/Berlin"`+earlyBird(`"from":"2099-01-01","until":"2099-01-31"`))
	h.get("/v1/events/" + event).is(200).fields(fields{
		"ticket_type_info.early.from": "2099-01-01T00:00:00+01:00", "ticket_type_info.early.until": "2099-02-01T00:00:00+01:00",
		"ticket_type_states.early.status": "upcoming", "ticket_type_states.early.left": nil,
	})
	h.delete(h.rejectsEarlyBirds(event, "ticket_type_not_on_sale", fields{"from": "2098-12-31T23:00:00Z", "until": nil})).is(200)

	until := h.clock.Now().Add(time.Minute).UTC().Format(time.RFC3339)
	h.patch("/v1/events/"+event, fmt.Sprintf(`{"ticket_type_info":{"early":{"from":null,"until":%q}}}`, until)).is(200).field("ticket_type_states.early.status", "on_sale")
	first := h.claim(event, "bob", earlyPlaces(2), "Idempotency-Key: k").is(201)
	h.clock.Advance(time.Minute)
	h.post("/v1/quotes", claimOf(event, earlyPlaces(1))).fails(409, "ticket_type_not_on_sale") // without a log entry since
	b := h.rejectsEarlyBirds(event, "ticket_type_not_on_sale", fields{"from": nil, "until": until})
	h.post(b+"/move", `{"ticket_types":{"s0":"early"},"override":true}`).is(200)
	h.patch("/v1/events/"+event, `{"name":"Gala"}`).is(200).field("ticket_type_states.early.status", "ended")

	h.claim(event, "bob", earlyPlaces(2), "Idempotency-Key: k").is(201).field("hold_id", first.str("hold_id")).field("price", first.at("price"))
	h.pay(h.patch(first.location(), `{"seat_ids":["s4"]}`).is(200).str("hold_id")).is(201).field("amount.amount", 6500)
}

func TestOfferDropsATypeThatHasEnded(t *testing.T) {
	t.Parallel()
	h := newServer(t, seats(2))
	event := h.event("2030-06-01", earlyBird(`"until":"2020-01-01"`))
	hold := h.claim(event, "bob", `"seat_ids":["s0","s1"]`).is(201).location()
	entry := h.post("/v1/events/"+event+"/waitlist", `{"holder_id":"ann","quantity":1,"ticket_types":{"early":1}}`).is(201).field("pricing.types_dropped", nil).location()
	h.delete(hold).is(204)
	h.eventually("the party has an offer", func() bool { return h.settled(entry).at("hold_id") != nil })
	offer := h.get(entry).is(200).fields(fields{"pricing.types_dropped": true, "pricing.ticket_types": nil}).str("hold_id")
	h.dial("").follow(1, "entry_id", h.get(entry).str("entry_id")).has(`"types_dropped":true`)
	h.get("/v1/reservations/" + offer).is(200).fields(fields{"amount.amount": 2500, "price.tax.amount": 164})
	h.put(entry+"/tickets", `{"ticket_types":{"early":1}}`).fails(409, "ticket_type_not_on_sale").field("ticket_type", "early")
}

func TestLimitsOfReservedTypesAreHidden(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas)
	event := h.event("2030-06-01", earlyBird(`"tickets":1,"taxes":{"Crew levy":{"percent":1}}`)+`,"reserved_types":{"early":{}}`)
	key := h.keyFor(access.Shop)
	owner := h.keyOf(access.Shop, "hall")
	rival := h.keyOf(access.Shop, "arena")
	ann := bearer(key.KeyID, key.SigningKey, "ann", nil)
	for _, path := range []string{"/v1/events/" + event, "/v1/events"} {
		h.get(path, owner).is(200).has("ticket_type_states", "Crew levy")
		for _, caller := range []string{ann, rival, noKey} {
			h.get(path, caller).is(200).lacks("early", "ticket_type_states", "Crew levy")
		}
	}
	for _, path := range []string{"/v1/quotes", "/v1/reservations"} {
		claim := claimOf(event, earlyPlaces(2))
		h.post(path, claim, owner).fails(409, "ticket_type_sold_out")
		h.post(path, claim, ann).fails(400, "bad_request")
		h.post(path, claim, rival).fails(404, "unknown_event")
	}
}

// TestSoldOutTypeIsNoGuess checks that a buyer who misses the early birds can still buy with a voucher.
func TestSoldOutTypeIsNoGuess(t *testing.T) {
	t.Parallel()
	h := newServer(t, withAreas, config(func(c *Config) { c.Limits.Callers = CallerLimits{HolderGuesses: 1} }))
	event := h.event("2030-06-01", earlyBird(`"tickets":1`)+`,"vouchers":{"SUMMER":{"percent":10}}`)
	key := h.keyFor(access.Shop)
	ann := bearer(key.KeyID, key.SigningKey, "ann", nil)
	for range 3 {
		h.claim(event, "ann", earlyPlaces(2)+`,"voucher":"summer"`, ann).fails(409, "ticket_type_sold_out")
	}
	h.claim(event, "ann", earlyPlaces(2)+`,"voucher":"winter"`, ann).fails(404, "unknown_voucher")
	h.claim(event, "ann", earlyPlaces(2)+`,"voucher":"spring"`, ann).fails(429, "rate_limited")
}
