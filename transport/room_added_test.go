package transport

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine/access"
)

func TestRoomIsAddedAndChangedByPatch(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	event := h.event("2030-06-01", "")
	path := "/v1/events/" + event
	h.patch(path, `{"waiting_room":{"max_active":2,"new_per_minute":600}}`).is(200).field("waiting_room.max_active", 2)
	h.claim(event, "bob", `"seat_ids":["s0"]`).fails(403, "admission_required")

	const join = `{"holder_id":"bob","return_url":"https://shop.example/a"}`
	h.post(path+"/queue", join).fails(400, "bad_request")
	h.patch(path, `{"waiting_room":{"return_urls":["https://shop.example/"]}}`).is(200)
	h.post(path+"/queue", join).is(201)
	h.patch(path, `{"waiting_room":{"return_urls":null}}`).is(200)
	h.post(path+"/queue", join).fails(400, "bad_request")
	h.patch(path, `{"waiting_room":null}`).fails(400, "bad_request")
}

func TestStandaloneRoomAdmitsOneBrowser(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	event := h.unchecked().post("/v1/events", `{"venue_id":"kicks","event_date":"2030-03-01","waiting_room":{"standalone":true}}`).is(201).str("event_id")
	h.get("/v1/events/" + event).fields(fields{"waiting_room.standalone": true, "waiting_room.max_active": 500, "offsale_at": nil})
	shop := h.keyOf(access.Admin)
	visitor := "Authorization: Bearer " + h.post("/v1/guests", `{"event_id":"`+event+`"}`, noKey).is(201).str("token")
	token := h.post("/v1/events/"+event+"/queue", `{}`, visitor).is(201).str("admission_token")

	verify := func(session string) reply {
		return h.post("/v1/admissions", fmt.Sprintf(`{"event_id":%q,"admission_token":%q,"session":%q,"idle_seconds":60}`, event, token, session), shop)
	}
	verify("laptop").is(200).field("session_started", true)
	verify("phone").fails(403, "admission_in_use")
	verify("laptop").is(200)
}

func TestRoomOfASeriesKeepsToTheScopeOfAKey(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	first := "/v1/events/" + h.event("2080-06-01", `,"series":"tour"`)
	h.event("2080-06-02", `,"series":"tour"`)
	away := h.post("/v1/events", `{"venue_id":"arena","event_date":"2080-06-03","chart_id":"hall","series":"tour"}`).is(201).location()
	admin := h.keyOf(access.Admin)
	hall := h.keyOf(access.Shop, "hall")

	const add = `{"waiting_room":{"max_active":2,"new_per_minute":600,"per_holder":4}}`
	h.patch(first, add, hall).fails(403, "forbidden")
	addAtHall := func() {
		h.patch(first+"/series", add, hall, "Idempotency-Key: rush").is(200).fields(fields{"items.0.status": "applied", "items.1.status": "applied"})
	}
	addAtHall()
	addAtHall()
	h.get(first+"/room", admin).is(200).count("events", 2)
	h.get(away+"/room", admin).fails(404, "no_waiting_room")

	// Once the other venue shares the room, only a key for both can change it. A late retry changes nothing.
	h.patch(away, add, admin).is(200)
	const shorten = `{"waiting_room":{"session_seconds":60}}`
	h.patch(first+"/series", shorten, hall).is(200).field("items.0.status", "rejected")
	h.patch(first+"/series", shorten, admin).is(200).field("items.2.status", "applied")
	addAtHall()
	h.get(first+"/room", admin).is(200).count("events", 3).field("session_seconds", 60)
}
