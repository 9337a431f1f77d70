package transport

import (
	"fmt"
	"testing"
)

func TestEventsCanBeChanged(t *testing.T) {
	t.Parallel()
	h := newRealServer(t, 20)
	h.want(h.call("POST", "/v1/events", `{"venue_id":"v","event_date":"2030-02-03","show_time":"20:00","timezone":"Europe/Berlin","chart_id":"hall","name":"Hamlet",
		"prices":{"gold":{"amount":400,"currency":"EUR"}},"limits":{"per_holder":4}}`), 201, "")
	const path = "/v1/events/v:2030-02-03:20:00"
	change := func(body string) reply {
		t.Helper()
		return h.want(h.call("PATCH", path, body), 200, "")
	}

	a := change(`{"prices":{"gold":{"amount":4000,"currency":"EUR"}},"if_version":1}`)
	if got := fmt.Sprint(a.json["prices"]); got != "map[gold:map[amount:4000 currency:EUR]]" || a.json["name"] != "Hamlet" ||
		fmt.Sprint(a.json["settings_version"]) != "2" || fmt.Sprint(a.json["version"]) != "0" {
		t.Errorf("after a new price: %s", a.body)
	}
	h.want(h.call("PATCH", path, `{"name":"Macbeth","if_version":1}`), 409, "settings_changed")

	// Postponed by a week: the id stays, and so does the end of the day as the end of the sale.
	if a = change(`{"event_date":"2030-02-10","name":null,"limits":null}`); a.json["event_id"] != "v:2030-02-03:20:00" ||
		a.json["starts_at"] != "2030-02-10T19:00:00Z" || a.json["offsale_at"] != "2030-02-10T23:00:00Z" || a.json["name"] != nil || a.json["limits"] != nil {
		t.Errorf("after postponing: %s", a.body)
	}
	if b := h.want(h.call("GET", path, ""), 200, ""); b.json["starts_at"] != a.json["starts_at"] {
		t.Errorf("read again: %s", b.body)
	}

	for body, field := range map[string]string{
		`{"chart_id":"other"}`:                                                     "chart_id",
		`{"prices":{"gold":{"amount":-1,"currency":"EUR"}}}`:                       "prices.gold.amount",
		`{"prices":{"platinum":{"amount":1,"currency":"EUR"}}}`:                    "prices.platinum",
		`{"event_date":null}`:                                                      "event_date",
		`{"onsale_at":"2030-03-01T10:00:00Z","offsale_at":"2030-02-01T10:00:00Z"}`: "offsale_at",
		`{"nmae":"Hamlet"}`:                                                        "nmae",
		`{"nmae":null}`:                                                            "nmae",
		`{"prices":{"gold":{"currency":"EUR","amount":1.5}}}`:                      "prices.gold.amount",
		`{"if_version":"1"}`:                                                       "if_version",
	} {
		if a := h.want(h.call("PATCH", path, body), 400, "bad_request"); a.json["field"] != field {
			t.Errorf("%s: %s", body, a.body)
		}
	}
	h.want(h.call("PATCH", "/v1/events/v:2031-01-01", `{"name":"x"}`), 404, "unknown_event")
	if a := h.want(h.call("GET", path, ""), 200, ""); fmt.Sprint(a.json["settings_version"]) != "3" {
		t.Errorf("refused changes changed something: %s", a.body)
	}

	// A repeated request changes nothing more.
	key := "Idempotency-Key: rename"
	h.want(h.call("PATCH", path, `{"name":"Lear"}`, key), 200, "")
	change(`{"name":"King Lear"}`)
	if a := h.want(h.call("PATCH", path, `{"name":"Lear"}`, key), 200, ""); a.json["name"] != "King Lear" {
		t.Errorf("a repeated change was made again: %s", a.body)
	}
	h.want(h.call("PATCH", path, `{"name":"Othello"}`, key), 422, "idempotency_mismatch")
}
