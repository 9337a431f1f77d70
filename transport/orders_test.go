package transport

import (
	"fmt"
	"net/url"
	"testing"
)

func holdsOf(w *rightsWorld) asked {
	return asked{shows: w.newHold().HoldID, path: "/v1/reservations?limit=1000&holder_id=" + w.holder}
}

func correction(w *rightsWorld) asked {
	r := booking("")(w)
	r.body = `{"email":"ann@example.org"}`
	return r
}

func anImport(w *rightsWorld) asked {
	return asked{path: "/v1/bookings/import", body: fmt.Sprintf(`{"items":[{"event_id":%q,"seat_ids":[%q],"order_reference":%q}]}`, w.event, w.seat(), w.holder)}
}

func TestOrdersAreKeptAndFound(t *testing.T) {
	t.Parallel()
	h := newRealServer(t, 20)
	h.want(h.call("POST", "/v1/events", `{"venue_id":"v","event_date":"2030-02-03","chart_id":"hall","prices":{"gold":{"amount":400,"currency":"EUR"}}}`), 201, "")
	held := h.want(h.call("POST", "/v1/reservations", `{"event_id":"v:2030-02-03","seat_ids":["s0","s2"],"holder_id":"ada","ttl_seconds":2592000}`), 201, "")
	const seat = "s0"
	list := h.want(h.call("GET", "/v1/reservations?holder_id=ada&event_id=v:2030-02-03&limit=1", ""), 200, "")
	if items := list.json["items"].([]any); len(items) != 1 || items[0].(map[string]any)["hold_id"] != held.json["hold_id"] {
		t.Errorf("ada's holds: %s", list.body)
	}
	b := h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"},"order_reference":"W-1","email":"Ada@example.org","names":{%q:"Ada Lovelace"},"metadata":{"crm":12,"vip":true}}`,
		held.json["hold_id"], seat)), 201, "")
	for _, q := range []string{"order_reference=w-1", "email=" + url.QueryEscape("ada@EXAMPLE.org"), "name=lovelace", "metadata=crm:12"} {
		found := h.want(h.call("GET", "/v1/bookings?"+q, ""), 200, "")
		if items := found.json["items"].([]any); len(items) != 1 || items[0].(map[string]any)["booking_id"] != b.json["booking_id"] {
			t.Errorf("%s finds %s", q, found.body)
		}
	}
	path := "/v1/bookings/" + fmt.Sprint(b.json["booking_id"])
	c := h.want(h.call("PATCH", path, `{"email":null,"metadata":{"vip":null},"names":null,"order_reference":"W-2"}`), 200, "")
	if c.json["order_reference"] != "W-2" || c.json["email"] != nil || c.json["names"] != nil || fmt.Sprint(c.json["metadata"]) != "map[crm:12]" {
		t.Errorf("corrected: %s", c.body)
	}
	for body, field := range map[string]string{
		`{"email":"ada"}`: "email", `{"names":{"nowhere":"x"}}`: "names.nowhere", `{"metadata":{"a":[1]}}`: "metadata.a", `{"metadata":{"a:b":1}}`: "metadata.a:b", `{"order_reference":5}`: "order_reference", `{"mail":"x"}`: "mail",
	} {
		if a := h.want(h.call("PATCH", path, body), 400, "bad_request"); a.json["field"] != field {
			t.Errorf("%s: %s", body, a.body)
		}
	}

	const item = `{"event_id":"v:2030-02-03","seat_ids":["s5"],"order_reference":"old-7","holder_id":"bob","booked_at":"2025-11-30T18:05:00Z","amount":{"amount":900,"currency":"EUR"},"payment_id":"TX-1"}`
	for _, want := range []string{"valid", "imported", "exists"} {
		a := h.want(h.call("POST", "/v1/bookings/import", fmt.Sprintf(`{"dry_run":%v,"items":[%s,{"event_id":"v:2030-02-03","seat_ids":[%q],"order_reference":"old-8"}]}`, want == "valid", item, seat)), 200, "")
		items := a.json["items"].([]any)
		if items[0].(map[string]any)["status"] != want || items[1].(map[string]any)["status"] != "failed" || items[1].(map[string]any)["error"].(map[string]any)["code"] != "seats_unavailable" {
			t.Errorf("want %s: %s", want, a.body)
		}
	}
	old := h.want(h.call("GET", "/v1/bookings?order_reference=old-7", ""), 200, "").json["items"].([]any)[0].(map[string]any)
	gone := h.want(h.call("DELETE", "/v1/bookings/"+fmt.Sprint(old["booking_id"]), ""), 200, "")
	if old["imported"] != true || old["booked_at"] != "2025-11-30T18:05:00Z" || gone.json["payment_status"] != "elsewhere" || fmt.Sprint(gone.json["to_return"]) != "map[amount:900 currency:EUR]" {
		t.Errorf("%v, cancelled: %s", old, gone.body)
	}
}
