package transport

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/internal/live"
)

func TestEventLifecycle(t *testing.T) {
	h := newServer(t)
	const spec = `{"venue_id":"arena","event_date":"2030-06-01","show_time":"19:30","chart_id":"hall","name":"","timezone":"Europe/Berlin",
		"prices":{"gold":{"amount":5000,"currency":"EUR"},"grey":{"amount":0,"currency":"EUR"}},"onsale_at":"2029-01-01T01:00:00+01:00","offsale_at":"2030-06-01 18:30"}`
	h.post("/v1/events", strings.Replace(spec, "hall", "none", 1)).fails(404, "unknown_chart")
	created := h.post("/v1/events", spec, "Idempotency-Key: e").is(201).
		fields(fields{"starts_at": "2030-06-01T17:30:00Z", "onsale_at": "2029-01-01T00:00:00Z", "offsale_at": "2030-06-01T16:30:00Z"})
	h.post("/v1/events", spec, "Idempotency-Key: e").is(201)
	h.post("/v1/events", spec, "Idempotency-Key: f").fails(409, "event_exists")
	h.post("/v1/events", spec).fails(409, "event_exists").has("show_time") // which makes a second event of the day
	for _, path := range []string{created.location(), "/v1/events/arena:2030-06-01:19:30", "/v1/events/arena%3A2030-06-01%3A19%3a30"} {
		h.get(path).is(200).field("event_id", "arena:2030-06-01:19:30")
	}
	h.get("/v1/events?q=arena").is(200).count("items", 1)
	h.get("/v1/events?q=&after=").is(200).count("items", 2) // an empty search box
	h.get("/v1/events?q=nothing").equals(`{"items":[]}` + "\n")
}

// TestEventsInPages lists some nights of a series, one on each page.
func TestEventsInPages(t *testing.T) {
	h := newServer(t)
	for day := range 4 {
		h.event(fmt.Sprint("2030-07-0", day+1), `,"series":"tour","hold_seconds":60`)
	}
	const path = "/v1/events?series=tour&from=2030-07-02&to=2030-07-03&limit=1&after="
	next := h.get(path).is(200).count("items", 1).field("items.0.event_date", "2030-07-02").str("next")
	h.get(path+url.QueryEscape(next)).is(200).count("items", 1).field("items.0.event_date", "2030-07-03").field("next", nil)
}

func TestRulesOfAnEvent(t *testing.T) {
	h := newServer(t)
	id := h.event("2030-02-03", `,"strategy":"auto","orphans":"avoid","limits":{"per_holder":4},`+
		`"waiting_room":{"max_active":5,"new_per_minute":6,"session_seconds":7,"first_use_seconds":8,"lobby":false,"tiers":{"gold":"3:1"},"pace":"auto"}`)
	h.get("/v1/events/" + id).fields(fields{
		"strategy": "auto", "orphans": "avoid", "limits": "map[per_holder:4]",
		"waiting_room": "map[first_use_seconds:8 lobby:false max_active:5 new_per_minute:6 pace:auto scope:event session_seconds:7 tiers:map[gold:3:1]]",
	})
}

func TestCancelledEventsAreRefunded(t *testing.T) {
	h := newServer(t)
	bookings := []string{h.book("s0"), h.book("s2")}
	held := h.hold("s4")
	h.get(testEvent).is(200).field("status", "open").field("refunds", nil)
	h.patch(testEvent, `{"name":"Hamlet"}`).is(200)
	h.get(testEvent).is(200).field("name", "Hamlet") // not the cached response
	for body, field := range map[string]string{`{}`: "reason", `{"reason":" "}`: "reason", `{"reason":"x","refund":1}`: "refund"} {
		h.post(testEvent+"/cancel", body).invalid(field)
	}
	h.post("/v1/events/hall:2031-01-01/cancel", `{"reason":"x"}`).fails(404, "unknown_event")

	// Without a refund the bookings stay.
	const reason = "The singer is ill"
	h.post(testEvent+"/cancel", `{"reason":"`+reason+`","refund":false}`).is(202).fields(fields{"status": "cancelled", "cancel_reason": reason, "refunds": nil})
	h.settled(bookings[0]).field("status", "booked")

	h.post(testEvent+"/cancel", `{"reason":"again"}`).is(202)
	h.settled(testEvent).field("refunds", "map[done:2 failed:0 total:2]").field("cancel_reason", reason)
	for _, path := range bookings {
		h.get(path).is(200).field("status", "cancelled").field("payment_status", "refunded")
	}
	h.reserve("s8").fails(409, "event_cancelled").field("reason", reason)
	h.patch(testEvent, `{"name":"Lear"}`).fails(409, "event_cancelled")
	h.pay(held).fails(410, "hold_expired")
	h.get("/v1/feed").is(200).has("booking.refunded").lacks("event.cancelled")
	h.get("/v1/feed?news=true").is(200).has(`"type":"event.cancelled"`, `"cancel_reason":"`+reason+`"`)
}

// TestEventsMoveToAnotherChart: an event of 20 seats gets other ones while people follow it. All of them see the new chart.
func TestEventsMoveToAnotherChart(t *testing.T) {
	h := newServer(t)
	const path = testEvent + "/chart"
	h.hold("s3", "s12")
	followers := []*client{h.follower(""), h.follower(live.ProtocolBin)}

	// A chart that lacks a held seat is rejected, and nothing changes.
	c := hallChart(20)
	c.Sections[0].Rows[0].Seats = c.Sections[0].Rows[0].Seats[5:]
	h.putChart("hall", c)
	h.post(path, `{"chart_id":"hall"}`).fails(409, "seats_unavailable").field("conflicts", "[map[seat_id:s3 status:held]]")

	// A new row in front, a row with other ids, and an area.
	c = hallChart(20, chart.Area{AreaID: "pit", Name: "Pit", Category: "grey", Capacity: 30})
	rows := c.Sections[0].Rows
	renamed := map[string]string{}
	for i, seat := range rows[1].Seats {
		renamed[seat.SeatID] = "b" + seat.SeatID
		rows[1].Seats[i].SeatID = "b" + seat.SeatID
	}
	front := chart.Row{Name: "front", Seats: []chart.Seat{{SeatID: "f1", Number: "1", Category: "gold"}, {SeatID: "f2", Number: "2", Category: "gold"}}}
	c.Sections[0].Rows = []chart.Row{front, rows[0], rows[1]}
	h.putChart("hall", c)
	a := h.post(path, fmt.Sprintf(`{"chart_id":"hall","if_version":1,"prices":{"grey":{"amount":100,"currency":"EUR"}},"renamed":%s}`, must(json.Marshal(renamed)))).is(200).
		fields(fields{"seats": "map[available:20 blocked:0 booked:0 held:2 total:22]", "settings_version": 2, "warnings": "[]"})

	// Each client gets a snapshot of the new epoch for its subscription, without asking, and then deltas again.
	for _, c := range followers {
		m := c.readSeats()
		m.require(m.str("id") == "1" || m.bin != nil && m.bin.ID == 1, "want the subscription's id")
		m.require(c.epoch == a.str("epoch"), "want the new epoch")
		m.require(c.status[5] == engine.SeatHeld && c.status[14] == engine.SeatHeld, "want s3 as the sixth seat, and bs12 as the fifteenth")
		c.catchUp()
	}
	h.reserve("s12").fails(404, "unknown_seat")
	h.reserve("bs12").fails(409, "seats_unavailable")
	h.hold("f1", "f2")
	for _, c := range followers {
		c.catchUp()
	}

	h.post(path, `{"chart_id":"hall","if_version":1}`).fails(409, "settings_changed")
	h.post(path, `{"chart_id":"other"}`).fails(404, "unknown_chart")
	for body, field := range map[string]string{
		`{}`: "chart_id", `{"chart_id":"hall","renamed":{"s1":"s99"}}`: "renamed", `{"chart_id":"hall","renamed":["s1"]}`: "renamed",
		`{"chart_id":"hall","prices":{"red":{"amount":1,"currency":"EUR"}}}`: "prices.red", `{"chart_id":"hall","rename":{}}`: "rename",
	} {
		h.post(path, body).invalid(field)
	}
}

func TestRenamedCategoriesKeepTheirPrices(t *testing.T) {
	h := newServer(t)
	const path = testEvent + "/chart"
	h.putChart("hall", enginetest.Chart(enginetest.Layout{Seats: 20, PerSection: 100, Seat: func(i int, s *chart.Seat) {
		s.SeatID = fmt.Sprint("s", i)
		s.Category = []string{"front", "grey"}[i%2]
	}}))
	h.post(path, `{"chart_id":"hall","renamed_categories":["gold"]}`).invalid("renamed_categories")
	h.post(path, `{"chart_id":"hall","renamed_categories":{"gold":"front"}}`).is(200).field("prices", "map[front:map[amount:5000 currency:EUR] grey:map[amount:0 currency:EUR]]")
}

func TestEventsCanBeChanged(t *testing.T) {
	h := newServer(t)
	h.post("/v1/events", `{"venue_id":"v","event_date":"2030-02-03","show_time":"20:00","timezone":"Europe/Berlin","chart_id":"hall","name":"Hamlet",
		"prices":{"gold":{"amount":400,"currency":"EUR"},"grey":{"amount":0,"currency":"EUR"}},"limits":{"per_holder":4}}`).is(201)
	const path = "/v1/events/v:2030-02-03:20:00"
	change := func(body string) reply {
		t.Helper()
		return h.patch(path, body).is(200)
	}

	a := change(`{"prices":{"gold":{"amount":4000,"currency":"EUR"}},"if_version":1}`)
	a.fields(fields{"prices": "map[gold:map[amount:4000 currency:EUR] grey:map[amount:0 currency:EUR]]", "name": "Hamlet", "settings_version": "2", "version": "0"})
	h.patch(path, `{"name":"Macbeth","if_version":1}`).fails(409, "settings_changed")

	// Postponed by a week: the id stays, and so does the end of the day as the end of the sale.
	a = change(`{"event_date":"2030-02-10","name":null,"limits":null}`).
		fields(fields{"event_id": "v:2030-02-03:20:00", "starts_at": "2030-02-10T19:00:00Z", "offsale_at": "2030-02-10T23:00:00Z", "name": nil, "limits": nil})
	h.get(path).is(200).field("starts_at", a.at("starts_at"))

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
		h.patch(path, body).invalid(field)
	}
	h.patch("/v1/events/v:2031-01-01", `{"name":"x"}`).fails(404, "unknown_event")
	h.get(path).is(200).field("settings_version", "3")

	// A retry changes nothing more.
	key := "Idempotency-Key: rename"
	h.patch(path, `{"name":"Lear"}`, key).is(200)
	change(`{"name":"King Lear"}`)
	h.patch(path, `{"name":"Lear"}`, key).is(200).field("name", "King Lear")
	h.patch(path, `{"name":"Othello"}`, key).fails(422, "idempotency_mismatch")
}

func TestChannelsAreASetting(t *testing.T) {
	h := newServer(t)
	const id = "v:2030-02-03"
	const path = "/v1/events/" + id
	created := h.post("/v1/events", `{"venue_id":"v","event_date":"2030-02-03","chart_id":"hall",
		"channels":{"fans":{"key":"open sesame","seat_ids":["s0","s1"]}}}`).is(201)
	created.field("channels", "map[fans:map[available:2 booked:0 held:0 total:2]]")
	claim := func(seat, key string, status int, code string) {
		t.Helper()
		if key != "" {
			key = fmt.Sprintf(`,"channel_key":%q`, key)
		}
		h.post("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q],"holder_id":"ada"%s}`, id, seat, key)).fails(status, code)
	}
	claim("s0", "", 409, "seats_unavailable")
	h.post(path+"/seats", `{"action":"allot","seat_ids":["s5"],"channel":"press","channel_key":"extra extra"}`).is(200)
	h.patch(path, `{"channels":{"fans":{"key":"new secret"}}}`, "Content-Type: application/merge-patch+json").is(200).
		field("channels.fans.available", 2).field("channels.press.available", 1).lacks("secret")
	claim("s0", "open sesame", 403, "channel_key_refused")
	claim("s0", "new secret", 201, "")
	h.get(path).is(200).lacks("fans")

	h.patch(path, `{"name":"x","channels":{"press":{"seat_ids":["s0"]}}}`).fails(409, "seats_unavailable")
	h.patch(path, `{"channels":{"press":{"seat_ids":["nowhere"]}}}`).fails(404, "unknown_seat")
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
		h.patch(path, `{"channels":`+body+`}`).invalid(field)
	}

	h.patch(path, `{"channels":{"press":null,"fans":{"sections":["S0"]}},"if_version":2}`).is(200).field("name", nil)
	h.get(path + "/blocks").is(200).lacks("press").has(`"s2"`)
	h.patch(path, `{"channels":null}`).is(200).field("channels", nil).field("seats.blocked", 0)
	claim("s1", "", 201, "")
}

func TestClaimsHaveASize(t *testing.T) {
	h := newServer(t)
	h.patch(testEvent, `{"limits":{"min_per_claim":2,"max_per_claim":3}}`).is(200).field("limits", "map[max_per_claim:3 min_per_claim:2]")
	h.reserve("s0").fails(409, "claim_size").fields(fields{"quantity": 1, "min_per_claim": 2, "max_per_claim": 3})
	h.claim(testEventID, "ada", `"best":{"quantity":4}`).fails(409, "claim_size")
	h.post(testEvent+"/waitlist", `{"holder_id":"ada","quantity":1}`).fails(409, "claim_size")
	both := h.batch([]string{claimFrame(1, "s0"), frameOf(2, "POST", "/v1/reservations", reservation("s1", "s2"))})
	both[0].fails(409, "claim_size")
	both[1].is(201)
	h.patch(testEvent, `{"limits":{"per_holder":1}}`).invalid("limits.min_per_claim")
	h.patch(testEvent, `{"limits":{"min_per_claim":null,"max_per_claim":null}}`).is(200).field("limits", nil)
	h.hold("s0")
}

func TestVouchersCanBeReadAndChanged(t *testing.T) {
	h := newServer(t)
	const list = testEvent + "/vouchers"
	h.get(list).is(200).count("items", 0)
	h.patch(testEvent, `{"vouchers":{"summer":{"percent":12.5,"uses":2},"gift":{"amount":{"amount":500,"currency":"EUR"}}}}`).is(200)
	claim := fmt.Sprintf(`{"event_id":%q,"holder_id":"ada","seat_ids":["s0"],"voucher":"Summer"}`, testEventID)
	first := h.post("/v1/reservations", claim, "Idempotency-Key: k").is(201)
	h.patch(testEvent, `{"vouchers":{"Summer":{"uses":5}}}`).is(200)
	h.get(list).is(200).field("items", "[map[amount:map[amount:500 currency:EUR] code:GIFT tickets_used:0 used:0] map[code:SUMMER percent:12.5 tickets_used:1 used:1 uses:5]]")
	h.patch(testEvent, `{"vouchers":{"summer":null,"gift":null}}`).is(200)
	h.get(list).is(200).count("items", 0)
	h.post("/v1/reservations", claim, "Idempotency-Key: k").is(201).field("amount", first.at("amount"))
}

func TestPostponedEventsInTheList(t *testing.T) {
	h := newServer(t)
	create := func(date string) reply {
		return h.post("/v1/events", fmt.Sprintf(`{"venue_id":"v","event_date":%q,"chart_id":"hall"}`, date))
	}
	for _, date := range []string{"2030-02-01", "2030-02-02", "2030-02-03"} {
		create(date).is(201)
	}
	list := func(query, want string) string {
		t.Helper()
		a := h.get("/v1/events?venue_id=v" + query).is(200)
		got := ""
		for _, e := range a.at("items").([]any) {
			got += e.(map[string]any)["event_id"].(string)[len("v:2030-02-0"):]
		}
		if got != want {
			t.Errorf("%s: events %s, want %s", query, got, want)
		}
		return a.header.Get("ETag")
	}
	before := list("", "123")
	h.patch("/v1/events/v:2030-02-01", `{"event_date":"2030-02-02"}`).fails(409, "event_exists")
	h.patch("/v1/events/v:2030-02-01", `{"event_date":"2030-02-09"}`).is(200)
	if list("", "231") == before {
		t.Error("the list has the same ETag")
	}
	list("&from=2030-02-04", "1")
	list("&to=2030-02-02", "2")
	create("2030-02-09").fails(409, "event_exists")
	create("2030-02-01").fails(409, "event_exists").has("2030-02-09")
	h.post("/v1/events/v:2030-02-02/cancel", `{"reason":"ill"}`).is(202)
	h.patch("/v1/events/v:2030-02-02", `{"name":"x"}`).fails(409, "event_cancelled")
	list("&status=open&limit=1", "3")
	list("&status=cancelled", "2")
	list("&status=ended", "")
	h.get("/v1/events?status=closed").fails(400, "bad_request")
	h.patch("/v1/events/v:2030-02-01", `{"event_date":"2030-02-02"}`).is(200)
}
