package transport

import "testing"

func TestRoomOfASiteIsEndedOnlyOnPurpose(t *testing.T) {
	h := newGuestServer(t)
	create := func() string {
		return h.post("/v1/events", `{"venue_id":"shop","event_date":"2030-06-01","waiting_room":{"standalone":true,"max_active":1,"new_per_minute":600}}`, h.admin).is(201).location()
	}
	h.delete(create(), h.admin).is(204) // nobody has come

	event := create()
	ada := h.post(event+"/queue", `{"holder_id":"ada"}`, h.admin).is(201).location()
	h.post(event+"/queue", `{"holder_id":"bob"}`, h.admin).is(201)
	for _, state := range []string{"open", "paused", "draining"} {
		h.patch(event+"/room", `{"state":"`+state+`"}`, h.admin).is(200)
		h.delete(event, h.admin).fails(409, "room_in_use").has("close the room")
		h.post(event+"/cancel", `{"reason":"Oops."}`, h.admin).fails(409, "room_in_use")
	}
	h.get(ada, h.admin).is(200).field("state", "admitted")

	h.patch(event+"/room", `{"state":"closed"}`, h.admin).is(200)
	h.post(event+"/cancel", `{"reason":"The drop is over."}`, h.admin).is(202)
	h.patch(event+"/room", `{"state":"open"}`, h.admin).is(200)
	h.delete(event, h.admin).is(204) // it admits nobody any more
}
