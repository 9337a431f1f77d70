package transport

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestCancelledEventsAreRefunded(t *testing.T) {
	t.Parallel()
	h := newRealServer(t, 20)
	const event = "/v1/events/hall:2030-05-01:20:00"
	hold := func(seat string) string {
		t.Helper()
		a := h.want(h.call("POST", "/v1/reservations", fmt.Sprintf(`{"event_id":"hall:2030-05-01:20:00","seat_ids":[%q],"holder_id":"ann"}`, seat)), 201, "")
		return fmt.Sprint(a.json["hold_id"])
	}
	var booked []string
	for _, seat := range []string{"s0", "s2"} {
		a := h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, hold(seat))), 201, "")
		booked = append(booked, fmt.Sprint(a.json["booking_id"]))
	}
	held := hold("s4")
	if a := h.want(h.call("GET", event, ""), 200, ""); a.json["status"] != "open" || a.json["refunds"] != nil {
		t.Errorf("before: %s", a.body)
	}
	h.want(h.call("PATCH", event, `{"name":"Hamlet"}`), 200, "")
	if a := h.want(h.call("GET", event, ""), 200, ""); a.json["name"] != "Hamlet" {
		t.Errorf("an answer from before the change: %s", a.body)
	}

	for body, field := range map[string]string{`{}`: "reason", `{"reason":" "}`: "reason", `{"reason":"x","refund":1}`: "refund"} {
		if a := h.want(h.call("POST", event+"/cancel", body), 400, "bad_request"); a.json["field"] != field {
			t.Errorf("%s: %s", body, a.body)
		}
	}
	h.want(h.call("POST", "/v1/events/hall:2031-01-01/cancel", `{"reason":"x"}`), 404, "unknown_event")

	// Without a refund the bookings stay.
	a := h.want(h.call("POST", event+"/cancel", `{"reason":"The singer is ill","refund":false}`), 202, "")
	if a.json["status"] != "cancelled" || a.json["cancel_reason"] != "The singer is ill" || a.json["refunds"] != nil {
		t.Errorf("cancelled: %s", a.body)
	}
	if a := h.want(h.call("GET", "/v1/bookings/"+booked[0], ""), 200, ""); a.json["status"] != "booked" {
		t.Errorf("without a refund: %s", a.body)
	}
	h.want(h.call("POST", event+"/cancel", `{"reason":"again"}`), 202, "")
	for end := time.Now().Add(aWhile); ; time.Sleep(20 * time.Millisecond) {
		a = h.want(h.call("GET", event, ""), 200, "")
		if fmt.Sprint(a.json["refunds"]) == "map[done:2 failed:0 total:2]" {
			break
		}
		if time.Now().After(end) {
			t.Fatalf("the refunds are not done: %s", a.body)
		}
	}
	if a.json["cancel_reason"] != "The singer is ill" {
		t.Errorf("the first reason has gone: %s", a.body)
	}
	for _, id := range booked {
		if a := h.want(h.call("GET", "/v1/bookings/"+id, ""), 200, ""); a.json["status"] != "cancelled" || a.json["payment_status"] != "refunded" {
			t.Errorf("%s", a.body)
		}
	}

	refused := h.want(h.call("POST", "/v1/reservations", `{"event_id":"hall:2030-05-01:20:00","seat_ids":["s8"],"holder_id":"bob"}`), 409, "event_cancelled")
	if refused.json["reason"] != "The singer is ill" {
		t.Errorf("%s", refused.body)
	}
	h.want(h.call("PATCH", event, `{"name":"Lear"}`), 409, "event_cancelled")
	h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, held)), 410, "hold_expired")

	if a := h.want(h.call("GET", "/v1/feed", ""), 200, ""); strings.Contains(string(a.body), "event.cancelled") || !strings.Contains(string(a.body), "booking.refunded") {
		t.Errorf("the feed of those who do not ask for news: %s", a.body)
	}
	if a := h.want(h.call("GET", "/v1/feed?news=true", ""), 200, ""); !strings.Contains(string(a.body), `"type":"event.cancelled"`) || !strings.Contains(string(a.body), `"cancel_reason":"The singer is ill"`) {
		t.Errorf("the feed with news: %s", a.body)
	}
}
