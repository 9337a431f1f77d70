package transport

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/transport/internal/enginetest"
)

// shown returns a field of an answer as JSON.
func (a reply) shown(field string) string {
	text, _ := json.Marshal(a.json[field])
	return string(text)
}

func TestChannelsAreASetting(t *testing.T) {
	t.Parallel()
	h := newRealServer(t, 20)
	const id = "v:2030-02-03"
	const path = "/v1/events/" + id
	created := h.want(h.call("POST", "/v1/events", `{"venue_id":"v","event_date":"2030-02-03","chart_id":"hall",
		"channels":{"fans":{"key":"open sesame","seat_ids":["s0","s1"]}}}`), 201, "")
	if got := created.shown("channels"); got != `{"fans":{"available":2,"booked":0,"held":0,"total":2}}` {
		t.Errorf("%s", created.body)
	}
	claim := func(seat, key string, status int, code string) {
		t.Helper()
		if key != "" {
			key = fmt.Sprintf(`,"channel_key":%q`, key)
		}
		h.want(h.call("POST", "/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q],"holder_id":"ada"%s}`, id, seat, key)), status, code)
	}
	claim("s0", "", 409, "seats_unavailable")
	h.want(h.call("POST", path+"/seats", `{"action":"allot","seat_ids":["s5"],"channel":"press","channel_key":"extra extra"}`), 200, "")
	a := h.want(h.call("PATCH", path, `{"channels":{"fans":{"key":"new secret"}}}`, "Content-Type: application/merge-patch+json"), 200, "")
	if got := a.shown("channels"); !strings.Contains(got, `"fans":{"available":2`) || !strings.Contains(got, `"press":{"available":1`) {
		t.Errorf("a new key: %s", a.body)
	}
	claim("s0", "open sesame", 403, "channel_key_refused")
	claim("s0", "new secret", 201, "")
	if public := h.want(h.call("GET", path, ""), 200, ""); strings.Contains(string(public.body), "fans") || strings.Contains(string(a.body), "secret") {
		t.Errorf("names or keys are shown: %s\n%s", public.body, a.body)
	}

	h.want(h.call("PATCH", path, `{"name":"x","channels":{"press":{"seat_ids":["s0"]}}}`), 409, "seats_unavailable")
	h.want(h.call("PATCH", path, `{"channels":{"press":{"seat_ids":["nowhere"]}}}`), 404, "unknown_seat")
	for body, field := range map[string]string{
		`{"fnas":{"key":"new secret 2"}}`:       "channels.fnas.seat_ids",
		`{"staff":{"seat_ids":["s7"]}}`:         "channels.staff.key",
		`{"fans":{"key":null}}`:                 "channels.fans.key",
		`{"fans":{"seat_ids":null}}`:            "channels.fans.seat_ids",
		`{"fans":{"key":"short"}}`:              "channels.fans.key",
		`{"fans":{"key":"extra extra"}}`:        "channels",
		`{"fans":{"seats":["s7"]}}`:             "channels.fans.seats",
		`{"fans":{"sections":["nowhere"]}}`:     "channels.fans.sections[0]",
		`{"a b":{"key":"12345678"}}`:            "channels",
		`{"fans":{"seat_ids":["s7","s7"]}}`:     "channels.fans.seat_ids[1]",
		`[{"name":"fans","key":"open sesame"}]`: "channels",
	} {
		if a := h.want(h.call("PATCH", path, `{"channels":`+body+`}`), 400, "bad_request"); a.json["field"] != field {
			t.Errorf("%s: %s", body, a.body)
		}
	}

	if a = h.want(h.call("PATCH", path, `{"channels":{"press":null,"fans":{"sections":["S0"]}},"if_version":2}`), 200, ""); a.json["name"] != nil {
		t.Errorf("a part of a refused change was made: %s", a.body)
	}
	if blocks := h.want(h.call("GET", path+"/blocks", ""), 200, ""); strings.Contains(string(blocks.body), "press") || !strings.Contains(string(blocks.body), `"s2"`) {
		t.Errorf("%s", blocks.body)
	}
	if a = h.want(h.call("PATCH", path, `{"channels":null}`), 200, ""); a.json["channels"] != nil || !strings.Contains(a.shown("seats"), `"blocked":0`) {
		t.Errorf("%s", a.body)
	}
	claim("s1", "", 201, "")
}

func TestClaimsHaveASize(t *testing.T) {
	t.Parallel()
	h := newRealServer(t, 20)
	a := h.want(h.call("PATCH", testEvent, `{"limits":{"min_per_claim":2,"max_per_claim":3}}`), 200, "")
	if a.shown("limits") != `{"max_per_claim":3,"min_per_claim":2}` {
		t.Errorf("%s", a.body)
	}
	claim := func(what string) string {
		return fmt.Sprintf(`{"event_id":%q,"holder_id":"ada",%s}`, enginetest.EventID, what)
	}
	a = h.want(h.call("POST", "/v1/reservations", claim(`"seat_ids":["s0"]`)), 409, "claim_size")
	if a.shown("quantity")+a.shown("min_per_claim")+a.shown("max_per_claim") != "123" {
		t.Errorf("%s", a.body)
	}
	h.want(h.call("POST", "/v1/reservations", claim(`"best":{"quantity":4}`)), 409, "claim_size")
	h.want(h.call("POST", testEvent+"/waitlist", `{"holder_id":"ada","quantity":1}`), 409, "claim_size")
	batch := h.want(h.call("POST", "/v1/batch", fmt.Sprintf(`{"calls":[{"call":"POST /v1/reservations","body":%s},{"call":"POST /v1/reservations","body":%s}]}`,
		claim(`"seat_ids":["s0"]`), claim(`"seat_ids":["s1","s2"]`))), 200, "")
	if text := string(batch.body); strings.Count(text, `"code":"claim_size"`) != 1 || strings.Count(text, `"hold_id"`) != 1 {
		t.Errorf("%s", text)
	}
	if a = h.want(h.call("PATCH", testEvent, `{"limits":{"per_holder":1}}`), 400, "bad_request"); a.json["field"] != "limits.min_per_claim" {
		t.Errorf("%s", a.body)
	}
	if a = h.want(h.call("PATCH", testEvent, `{"limits":{"min_per_claim":null,"max_per_claim":null}}`), 200, ""); a.json["limits"] != nil {
		t.Errorf("%s", a.body)
	}
	h.want(h.call("POST", "/v1/reservations", claim(`"seat_ids":["s0"]`)), 201, "")
}

func TestVouchersCanBeReadAndChanged(t *testing.T) {
	t.Parallel()
	h := newRealServer(t, 20)
	vouchers := func(want string) {
		t.Helper()
		if a := h.want(h.call("GET", testEvent+"/vouchers", ""), 200, ""); a.shown("items") != want {
			t.Errorf("%s, want %s", a.body, want)
		}
	}
	vouchers(`[]`)
	h.want(h.call("PATCH", testEvent, `{"vouchers":{"summer":{"percent":12.5,"uses":2},"gift":{"amount":{"amount":500,"currency":"EUR"}}}}`), 200, "")
	claim := fmt.Sprintf(`{"event_id":%q,"holder_id":"ada","seat_ids":["s0"],"voucher":"Summer"}`, enginetest.EventID)
	first := h.want(h.call("POST", "/v1/reservations", claim, "Idempotency-Key: k"), 201, "")
	h.want(h.call("PATCH", testEvent, `{"vouchers":{"Summer":{"uses":5}}}`), 200, "")
	vouchers(`[{"amount":{"amount":500,"currency":"EUR"},"code":"GIFT","used":0},{"code":"SUMMER","percent":12.5,"used":1,"uses":5}]`)
	h.want(h.call("PATCH", testEvent, `{"vouchers":{"summer":null,"gift":null}}`), 200, "")
	vouchers(`[]`)
	if again := h.want(h.call("POST", "/v1/reservations", claim, "Idempotency-Key: k"), 201, ""); again.shown("amount") != first.shown("amount") {
		t.Errorf("first %s\nagain %s", first.body, again.body)
	}
}

func TestPostponedEventsInTheList(t *testing.T) {
	t.Parallel()
	h := newRealServer(t, 20)
	create := func(date string) reply {
		return h.call("POST", "/v1/events", fmt.Sprintf(`{"venue_id":"v","event_date":%q,"chart_id":"hall"}`, date))
	}
	for _, date := range []string{"2030-02-01", "2030-02-02", "2030-02-03"} {
		h.want(create(date), 201, "")
	}
	list := func(query, want string) string {
		t.Helper()
		a := h.want(h.call("GET", "/v1/events?venue_id=v"+query, ""), 200, "")
		got := ""
		for _, e := range a.json["items"].([]any) {
			got += e.(map[string]any)["event_id"].(string)[len("v:2030-02-0"):]
		}
		if got != want {
			t.Errorf("%s: events %s, want %s", query, got, want)
		}
		return a.header.Get("ETag")
	}
	before := list("", "123")
	h.want(h.call("PATCH", "/v1/events/v:2030-02-01", `{"event_date":"2030-02-02"}`), 409, "event_exists")
	h.want(h.call("PATCH", "/v1/events/v:2030-02-01", `{"event_date":"2030-02-09"}`), 200, "")
	if list("", "231") == before {
		t.Error("the list has the same ETag")
	}
	list("&from=2030-02-04", "1")
	list("&to=2030-02-02", "2")
	h.want(create("2030-02-09"), 409, "event_exists")
	if a := h.want(create("2030-02-01"), 409, "event_exists"); !strings.Contains(string(a.body), "was moved to 2030-02-09") {
		t.Errorf("%s", a.body)
	}
	h.want(h.call("POST", "/v1/events/v:2030-02-02/cancel", `{"reason":"ill"}`), 202, "")
	h.want(h.call("PATCH", "/v1/events/v:2030-02-02", `{"name":"x"}`), 409, "event_cancelled")
	list("&status=open&limit=1", "3")
	list("&status=cancelled", "2")
	list("&status=ended", "")
	h.want(h.call("GET", "/v1/events?status=closed", ""), 400, "bad_request")
	h.want(h.call("PATCH", "/v1/events/v:2030-02-01", `{"event_date":"2030-02-02"}`), 200, "")
}
