package transport

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestAnOfferIsTold(t *testing.T) {
	h := newServer(t)
	held := h.claim(testEventID, "sue", `"best":{"quantity":20,"adjacent":false}`).is(201)
	entry := h.post(testEvent+"/waitlist", `{"holder_id":"ann","email":"ann@example.org","quantity":1,"category":"gold"}`).is(201).str("entry_id")
	c := h.dial("")
	c.follow(1, "entry_id", entry).field("status", "waiting").field("category", "gold")
	h.delete(held.location()).is(204)
	h.pay(c.next("waitlist").field("status", "offered").str("hold_id")).is(201)
	c.next("waitlist").field("status", "booked").field("email", "ann@example.org")
	c.unsubscribe(2, "entry_id", entry)
}

func TestAHolderFindsTheirEntry(t *testing.T) {
	h := newServer(t)
	h.claim(testEventID, "sue", `"best":{"quantity":20,"adjacent":false}`).is(201)
	join := func() string {
		return h.post(testEvent+"/waitlist", `{"holder_id":"ann","quantity":1,"category":"gold"}`).is(201).str("entry_id")
	}
	const list = "/v1/waitlist?event_id=" + testEventID
	h.get(list+"&holder_id=ann").is(200).count("items", 0)
	h.delete("/v1/waitlist/" + join()).is(204)
	h.get(list+"&holder_id=ann").is(200).field("items.0.status", "left")
	again := join()
	h.get(list, "Usher-Holder: ann").is(200).count("items", 1).field("items.0.entry_id", again)
	h.get(list+"&holder_id=sue").is(200).count("items", 0)
	h.get(list).fails(400, "bad_request")
	h.get("/v1/waitlist?holder_id=ann").fails(400, "bad_request")
	h.get("/v1/waitlist?holder_id=ann&event_id=hall:2031-01-01").fails(404, "unknown_event")
}

func TestPartyWithAWheelchairWaits(t *testing.T) {
	h := newClub(t)
	held := h.claim(clubID, "ada", `"seat_ids":["W1","W2"]`).is(201)
	entry := h.post(club+"/waitlist", `{"holder_id":"bob","quantity":2,"accessible":1,"companion":1,"adjacent":false}`).is(201).
		field("accessible", 1).field("companion", 1)
	c := h.dial("")
	c.follow(1, "entry_id", entry.str("entry_id"))
	h.delete(held.location()).is(204)
	c.next("waitlist").field("status", "offered")
}

// TestWaitingList sells a small hall out, and lets tickets go back and forth.
func TestWaitingList(t *testing.T) {
	h := newServer(t, noEvent, engineConfig(func(c *engine.Config) { c.Clock = enginetest.NewClock(time.Date(2030, 5, 1, 18, 0, 0, 0, time.UTC)) }))
	event := enginetest.Hall(t, h.engine, func(s *engine.EventSpec) { s.Limits = &engine.Limits{PerHolder: 100} })
	list := "/v1/events/" + event + "/waitlist"
	buy := func(holder, what string) string {
		t.Helper()
		return h.pay(h.claim(event, holder, what).is(201).str("hold_id")).is(201).str("booking_id")
	}
	h.post(list, `{"holder_id":"ann","quantity":2}`).fails(409, "seats_left")
	seated := buy("sue", `"best":{"quantity":30,"adjacent":false}`)
	standing := buy("pit", `"areas":[{"area_id":"pit","quantity":100}]`)

	ann := h.post(list, `{"holder_id":"ann","quantity":2,"category":"seated"}`, "Idempotency-Key: a").is(201)
	h.post(list, `{"holder_id":"ann","quantity":2,"category":"seated"}`, "Idempotency-Key: a").is(201).field("status", "waiting").field("entry_id", ann.at("entry_id"))
	h.post(list, `{"holder_id":"ann","quantity":3,"category":"seated"}`, "Idempotency-Key: a").fails(422, "idempotency_mismatch")
	h.post(list, `{"holder_id":"ann","quantity":1}`).fails(409, "already_waiting").field("entry_id", ann.at("entry_id"))
	h.post(list, `{"holder_id":"pit","quantity":1}`).fails(409, "limit_exceeded")
	h.post(list, `{"holder_id":"eve","quantity":11,"category":"seated"}`).fails(400, "bad_request")
	h.post("/v1/events/hall:2030-01-01/waitlist", `{"holder_id":"eve","quantity":1}`).fails(404, "unknown_event")
	ben := h.post(list, `{"quantity":3,"adjacent":false}`, "Usher-Holder: ben").is(201)
	entry := func(a reply) string { return "/v1/waitlist/" + a.str("entry_id") }
	h.get(entry(ben)+"?holder_id=ann").fails(404, "unknown_entry")

	resale := "/v1/bookings/" + seated + "/resale"
	h.post(resale, `{"seat_ids":["A-1","A-2","B-1"]}`, "Usher-Holder: sue", "Idempotency-Key: b").is(200).count("items", 3)
	ann = h.get(entry(ann)+"?consistency=leader").is(200).field("status", "offered").field("offer_expires_at", "2030-05-01T18:08:00Z")
	h.get("/v1/feed?news=true").is(200).has(`"type":"waitlist.offered"`)
	h.delete(resale+"?seat_id=A-1", "Usher-Holder: sue").fails(409, "seats_unavailable")
	h.delete(resale+"?seat_id=C-1").fails(409, "not_for_resale")
	h.delete(resale+"?seat_id=B-1&holder_id=sue", "Idempotency-Key: c").is(200)
	h.pay(ann.str("hold_id")).is(201)
	ann = h.get(entry(ann), "Usher-Holder: ann").is(200).field("status", "booked").present("booking_id")
	h.delete(entry(ann)).fails(409, "already_booked")
	h.settled("/v1/bookings/" + ann.str("booking_id")) // the seats are resold with the capture
	h.get(resale+"?consistency=leader", "Usher-Holder: sue").is(200).occurs(`"sold"`, 2).occurs(`"taken_back"`, 1)
	h.get(resale+"?holder_id=ann").fails(404, "unknown_booking")

	h.post("/v1/bookings/"+standing+"/resale", `{"areas":[{"area_id":"pit","quantity":3}]}`, "Idempotency-Key: three").is(200)
	h.delete("/v1/bookings/"+standing+"/resale?area_id=pit", "Idempotency-Key: early").fails(409, "seats_unavailable") // ben was offered all three
	h.delete(entry(ben)+"?holder_id=ben", "Idempotency-Key: d").is(204)
	h.delete("/v1/bookings/"+standing+"/resale?area_id=pit", "Idempotency-Key: one").is(200).occurs(`"on_sale"`, 2)

	page := h.get(list + "?limit=1").is(200)
	h.get(fmt.Sprintf("%s?limit=1&after=%s&consistency=leader", list, page.at("next"))).is(200).has(`"holder_id":"ben"`).field("next", nil)
	h.get(list+"?status=booked").is(200).count("items", 1)
	h.get(list+"?status=asleep").fails(400, "bad_request")
}

func TestWaitlistAsksForTheInvitation(t *testing.T) {
	h := newServer(t, seats(2), invitedOnly)
	h.block(0, 1)
	h.post(testInvitations, "code\nSEASON-17\n", "Content-Type: text/csv").is(200)
	h.post(testEvent+"/waitlist", `{"holder_id":"ann","quantity":1}`).fails(403, "invitation_required")
	h.post(testEvent+"/waitlist", `{"holder_id":"ann","quantity":1,"invitation":"SEASON-17"}`).is(201)
}
