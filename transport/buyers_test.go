package transport

import (
	"fmt"
	"strings"
	"testing"
)

// TestBuyersAreLimitedOnEveryWayIn: claims have fast paths, each of which must tell the engine who the caller is.
func TestBuyersAreLimitedOnEveryWayIn(t *testing.T) {
	t.Parallel()
	w := newRightsWorld(t)
	var seats []string
	for i := range 100 {
		seats = append(seats, fmt.Sprintf(`"s%d"`, i))
	}
	hundred := asked{path: "/v1/reservations", body: fmt.Sprintf(`{"event_id":%q,"seat_ids":[%s]}`, w.event, strings.Join(seats, ","))}
	for _, send := range []func(caller, method string, r asked) reply{w.overHTTP, w.inBatch, w.overSocket, w.overAPIPort} {
		w.nextHolder()
		buyer := w.as("buyer")
		held := send(buyer, "POST", hundred).is(201).present("extendable_until")
		send(buyer, "POST", w.claim()).fails(409, "limit_exceeded").fields(fields{"limit": 100, "has": 100, "at_a_time": true})
		w.h.delete("/v1/reservations/"+held.str("hold_id"), buyer).is(204)
	}
}

func TestHoldAtTheEndOfItsLife(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	id, shop, signing := h.key(`{"name":"web","role":"shop"}`)
	h.patch("/v1/events/"+testEventID, `{"limits":{"max_hold_seconds":60}}`, shop).is(200).field("limits.max_hold_seconds", 60)
	ann := bearer(id, signing, "ann", nil)
	held := h.post("/v1/reservations", reservation("s1"), ann).is(201)
	end := held.str("expires_at")
	held.field("extendable_until", end)
	extend := func(caller string) reply {
		return h.post("/v1/reservations/"+held.str("hold_id")+"/extend", `{"ttl_seconds":600,"fencing_token":1}`, caller)
	}
	for _, caller := range []string{ann, shop} {
		extend(caller).fails(409, "not_extendable").fields(fields{"expires_at": end, "max_hold_seconds": 60, "retryable": false})
	}
	h.patch("/v1/events/"+testEventID, `{"limits":{"max_hold_seconds":null}}`, shop).is(200)
	extend(ann).is(200)
	h.patch("/v1/events/"+testEventID, `{"limits":{"max_hold_seconds":0}}`, shop).invalid("limits.max_hold_seconds")
}

func TestBuyerUsesUpOnlyItsOwnShares(t *testing.T) {
	t.Parallel()
	h := newServer(t, seats(101), config(func(c *Config) {
		c.Limits.Callers.HolderCalls = 100_000
		c.Limits.Callers.AddressCalls = 100_000
	}))
	id, _, signing := h.key(`{"name":"web","role":"shop"}`)
	ann, bob := bearer(id, signing, "ann", nil), bearer(id, signing, "bob", nil)
	held := h.claim(testEventID, "ann", `"best":{"quantity":100,"adjacent":false}`, ann).is(201)
	more := `"best":{"quantity":1}`
	h.claim(testEventID, "ann", more, ann).fails(409, "limit_exceeded").field("at_a_time", true)

	extend := held.location() + "/extend"
	body := fmt.Sprintf(`{"ttl_seconds":60,"fencing_token":%v}`, held.at("fencing_token"))
	for batch := range 2 {
		frames := make([]string, 600)
		for i := range frames {
			frames[i] = frameOf(i, "POST", extend, body, fmt.Sprint("Idempotency-Key: k", batch, "-", i))
		}
		h.unchecked().batch(frames, ann)
	}
	h.post(extend, body, ann, "Idempotency-Key: one more").fails(429, "idempotency_share_used")
	h.claim(testEventID, "bob", more, bob, "Idempotency-Key: one more").is(201)
}
