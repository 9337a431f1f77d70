package transport

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	realengine "github.com/usherhq/usher/engine/enginetest"
)

// TestWaitingList sells a small hall out, and lets tickets go back and forth.
func TestWaitingList(t *testing.T) {
	clock := realengine.NewClock(time.Date(2030, 5, 1, 18, 0, 0, 0, time.UTC))
	e := realengine.Open(t, realengine.WithClock(clock))
	h := serveEngine(t, View(e))
	event := realengine.Hall(t, e, func(s *engine.EventSpec) { s.Limits = &engine.Limits{PerHolder: 100} })
	list := "/v1/events/" + event + "/waitlist"
	buy := func(holder, what string) string {
		t.Helper()
		a := h.want(h.call("POST", "/v1/reservations", fmt.Sprintf(`{"event_id":%q,"holder_id":%q,%s}`, event, holder, what)), 201, "")
		return payHold(t, h, a.json["hold_id"])
	}
	h.want(h.call("POST", list, `{"holder_id":"ann","quantity":2}`), 409, "seats_left")
	seated := buy("sue", `"best":{"quantity":30,"adjacent":false}`)
	standing := buy("pit", `"areas":[{"area_id":"pit","quantity":100}]`)

	ann := h.want(h.call("POST", list, `{"holder_id":"ann","quantity":2,"category":"seated"}`, "Idempotency-Key: a"), 201, "")
	if again := h.want(h.call("POST", list, `{"holder_id":"ann","quantity":2,"category":"seated"}`, "Idempotency-Key: a"), 201, ""); ann.json["status"] != "waiting" || again.json["entry_id"] != ann.json["entry_id"] {
		t.Errorf("%s, repeated %s", ann.body, again.body)
	}
	h.want(h.call("POST", list, `{"holder_id":"ann","quantity":3,"category":"seated"}`, "Idempotency-Key: a"), 422, "idempotency_mismatch")
	if a := h.want(h.call("POST", list, `{"holder_id":"ann","quantity":1}`), 409, "already_waiting"); a.json["entry_id"] != ann.json["entry_id"] {
		t.Errorf("%s", a.body)
	}
	h.want(h.call("POST", list, `{"holder_id":"pit","quantity":1}`), 409, "limit_exceeded")
	h.want(h.call("POST", list, `{"holder_id":"eve","quantity":11,"category":"seated"}`), 400, "bad_request")
	h.want(h.call("POST", "/v1/events/hall:2030-01-01/waitlist", `{"holder_id":"eve","quantity":1}`), 404, "unknown_event")
	ben := h.want(h.call("POST", list, `{"quantity":3,"adjacent":false}`, "Usher-Holder: ben"), 201, "")
	entry := func(a reply) string { return "/v1/waitlist/" + fmt.Sprint(a.json["entry_id"]) }
	h.want(h.call("GET", entry(ben)+"?holder_id=ann", ""), 404, "unknown_entry")

	resale := "/v1/bookings/" + seated + "/resale"
	if a := h.want(h.call("POST", resale, `{"seat_ids":["A-1","A-2","B-1"]}`, "Usher-Holder: sue", "Idempotency-Key: b"), 200, ""); len(a.json["items"].([]any)) != 3 {
		t.Errorf("%s", a.body)
	}
	ann = h.want(h.call("GET", entry(ann)+"?consistency=leader", ""), 200, "")
	if ann.json["status"] != "offered" || ann.json["offer_expires_at"] != "2030-05-01T18:08:00Z" {
		t.Fatalf("%s", ann.body)
	}
	if a := h.want(h.call("GET", "/v1/feed?news=true", ""), 200, ""); !strings.Contains(string(a.body), `"type":"waitlist.offered"`) {
		t.Errorf("the feed with news: %s", a.body)
	}
	h.want(h.call("DELETE", resale+"?seat_id=A-1", "", "Usher-Holder: sue"), 409, "seats_unavailable")
	h.want(h.call("DELETE", resale+"?seat_id=C-1", ""), 409, "not_for_resale")
	h.want(h.call("DELETE", resale+"?seat_id=B-1&holder_id=sue", "", "Idempotency-Key: c"), 200, "")
	payHold(t, h, ann.json["hold_id"])
	if ann = h.want(h.call("GET", entry(ann), "", "Usher-Holder: ann"), 200, ""); ann.json["status"] != "booked" || ann.json["booking_id"] == nil {
		t.Errorf("%s", ann.body)
	}
	h.want(h.call("DELETE", entry(ann), ""), 409, "already_booked")
	if a := h.want(h.call("GET", resale+"?consistency=leader", "", "Usher-Holder: sue"), 200, ""); strings.Count(string(a.body), `"sold"`) != 2 || strings.Count(string(a.body), `"taken_back"`) != 1 {
		t.Errorf("%s", a.body)
	}
	h.want(h.call("GET", resale+"?holder_id=ann", ""), 404, "unknown_booking")

	h.want(h.call("POST", "/v1/bookings/"+standing+"/resale", `{"areas":[{"area_id":"pit","quantity":3}]}`), 200, "")
	h.want(h.call("DELETE", "/v1/bookings/"+standing+"/resale?area_id=pit", ""), 409, "seats_unavailable") // ben was offered all three
	h.want(h.call("DELETE", entry(ben)+"?holder_id=ben", "", "Idempotency-Key: d"), 204, "")
	if a := h.want(h.call("DELETE", "/v1/bookings/"+standing+"/resale?area_id=pit", ""), 200, ""); strings.Count(string(a.body), `"on_sale"`) != 2 {
		t.Errorf("%s", a.body)
	}

	page := h.want(h.call("GET", list+"?limit=1", ""), 200, "")
	page = h.want(h.call("GET", fmt.Sprintf("%s?limit=1&after=%s&consistency=leader", list, page.json["next"]), ""), 200, "")
	if !strings.Contains(string(page.body), `"holder_id":"ben"`) || page.json["next"] != nil {
		t.Errorf("%s", page.body)
	}
	if a := h.want(h.call("GET", list+"?status=booked", ""), 200, ""); len(a.json["items"].([]any)) != 1 {
		t.Errorf("%s", a.body)
	}
	h.want(h.call("GET", list+"?status=asleep", ""), 400, "bad_request")
}

// payHold books a hold with the sandbox, and returns the booking's id.
func payHold(t *testing.T, h *testServer, hold any) string {
	t.Helper()
	a := h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, hold)), 201, "")
	return a.json["booking_id"].(string)
}

func TestAnOfferIsTold(t *testing.T) {
	e := realengine.Open(t)
	h := serveEngine(t, View(e))
	event := realengine.Hall(t, e)
	held := h.want(h.call("POST", "/v1/reservations", fmt.Sprintf(`{"event_id":%q,"holder_id":"sue","best":{"quantity":30,"adjacent":false}}`, event)), 201, "")
	ann := h.want(h.call("POST", "/v1/events/"+event+"/waitlist", `{"holder_id":"ann","quantity":10,"category":"seated"}`), 201, "")
	c := h.dial("")
	c.send(`{"id":1,"subscribe":{"entry_id":%q}}`, ann.json["entry_id"])
	if m := c.readFrame(); m.Waitlist == nil || *m.ID != 1 || m.Waitlist.Status != engine.WaitWaiting {
		t.Fatalf("%+v", m)
	}
	h.want(h.call("DELETE", fmt.Sprintf("/v1/reservations/%v", held.json["hold_id"]), ""), 204, "")
	offered := c.readFrame()
	if offered.Waitlist == nil || offered.Waitlist.Status != engine.WaitOffered || offered.Waitlist.HoldID == "" {
		t.Fatalf("%+v", offered)
	}
	payHold(t, h, offered.Waitlist.HoldID)
	if m := c.readFrame(); m.Waitlist == nil || m.Waitlist.Status != engine.WaitBooked {
		t.Errorf("%+v", m)
	}
	c.send(`{"id":2,"unsubscribe":{"entry_id":%q}}`, ann.json["entry_id"])
	if m := c.readFrame(); !m.OK {
		t.Errorf("%+v", m)
	}
	c.send(`{"id":3,"subscribe":{"entry_id":"wait_nobody"}}`)
	if m := c.readFrame(); m.Error == nil || m.Error.Code != "unknown_entry" {
		t.Errorf("%+v", m)
	}
}
