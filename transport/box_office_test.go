package transport

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

const (
	clubID = "club:2030-01-01"
	club   = "/v1/events/" + clubID
)

// newClub returns a server with an event that has a whole table, two seats for a wheelchair and its companion, and two areas.
func newClub(t *testing.T) *testServer {
	h := newServer(t, noEvent)
	h.put("/v1/charts/club", `{"categories":[{"name":"Seated"},{"name":"Standing"}],
		"sections":[{"name":"Floor","rows":[
			{"name":"T","whole":true,"seats":[{"seat_id":"T1","number":"1","category":"Seated"},{"seat_id":"T2","number":"2","category":"Seated"}]},
			{"name":"W","seats":[{"seat_id":"W1","number":"1","category":"Seated","accessible":true},{"seat_id":"W2","number":"2","category":"Seated","companion":true}]}]}],
		"areas":[{"area_id":"pit","name":"Pit","category":"Standing","capacity":9},{"area_id":"bar","name":"Bar","category":"Standing","capacity":9}]}`).is(201)
	h.post("/v1/events", `{"venue_id":"club","event_date":"2030-01-01","timezone":"Europe/Berlin","chart_id":"club",
		"prices":{"Seated":{"amount":3000,"currency":"EUR"},"Standing":{"amount":1000,"currency":"EUR"}}}`).is(201)
	return h
}

// TestEverySettingIsChangedAndRemoved also changes an event with a waiting room, which stays as it is.
func TestEverySettingIsChangedAndRemoved(t *testing.T) {
	h := newClub(t)
	h.get("/v1/charts/club").has(`"whole":true`)
	h.get("/v1/charts/club?format=compact").has(`"whole":true`)
	before := h.get(club).is(200)
	a := h.patch(club, `{"show_time":"21:00","onsale_at":"2029-12-01 10:00","offsale_at":"2030-01-01T19:00:00Z","hold_seconds":60,
		"orphans":"avoid","limits":{"per_holder":2},"keep_after_decline":true}`).is(200)
	a.has(`"starts_at":"2030-01-01T20:00:00Z"`, `"onsale_at":"2029-12-01T09:00:00Z"`, `"offsale_at":"2030-01-01T19:00:00Z"`, `"hold_seconds":60`,
		`"orphans":"avoid"`, `"limits":{"per_holder":2}`, `"keep_after_decline":true`)
	h.get(club, "If-None-Match: "+before.header.Get("ETag")).is(200)
	h.claim(clubID, "ada", `"seat_ids":["T1","T2"]`).fails(409, "not_on_sale")
	a = h.patch(club, `{"show_time":null,"onsale_at":null,"offsale_at":null,"hold_seconds":null,"orphans":null,"limits":{"per_holder":null},
		"keep_after_decline":null}`).is(200)
	a.equals(strings.Replace(string(before.body), `"settings_version":1`, `"settings_version":3`, 1))

	room := h.post("/v1/events", `{"venue_id":"club","event_date":"2030-01-02","chart_id":"club","series":"run",
		"waiting_room":{"max_active":5,"new_per_minute":60,"lobby":false,"invited_only":true,"tiers":{"gold":"3:1"},"return_urls":["https://shop.example/a"]}}`).is(201)
	h.patch("/v1/events/club:2030-01-02", `{"name":"x"}`).is(200).field("waiting_room", room.at("waiting_room"))
	h.patch("/v1/events/club:2030-01-02", `{"waiting_room":{"max_active":6}}`).fails(400, "bad_request")
}

// TestPlacesInAreasFromHoldToDoor: places are held, paid, moved and checked in as seats are.
func TestPlacesInAreasFromHoldToDoor(t *testing.T) {
	h := newClub(t)
	first := h.claim(clubID, "ada", `"areas":[{"area_id":"pit","quantity":2}]`).is(201)
	second := h.claim(clubID, "ada", `"areas":[{"area_id":"bar","quantity":1}]`).is(201)
	page := h.get("/v1/reservations?holder_id=ada&limit=1").is(200)
	rest := h.get(fmt.Sprint("/v1/reservations?holder_id=ada&limit=1&after=", page.at("next"))).is(200)
	reply{t: t, body: append(page.body, rest.body...)}.has(first.shown("hold_id"), second.shown("hold_id"))

	booking := h.pay(first.str("hold_id")).is(201).location()
	h.post(booking+"/move", `{"areas":[{"area_id":"pit","to_area_id":"bar","quantity":2}]}`, "Idempotency-Key: bar").is(200).has(`"areas":[{"area_id":"bar","quantity":2}]`)
	ticket := h.get(booking + "/tickets").is(200).at("items.0.ticket")
	at := time.Now().UTC().Add(-time.Second).Truncate(time.Second).Format(time.RFC3339)
	const place = `"area_id":"bar"`
	h.post("/v1/checkins", fmt.Sprintf(`{"event_id":%q,"ticket":%q,"scanned_at":%q}`, first.str("event_id"), ticket, at)).is(201).has(place, at)
	h.get(booking+"/tickets").has(place, at, `"price":{"amount":1000,"currency":"EUR"}`)
	h.get(club + "/tickets?sections=bar").has(place)

	h.post("/v1/bookings/import", `{"items":[{"event_id":"`+clubID+`","order_reference":"old-1","seat_ids":["W1"],
		"areas":[{"area_id":"pit","quantity":3}],"names":{"W1":"Bob"},"metadata":{"till":"2"}}]}`).is(200)
	h.get("/v1/bookings?order_reference=old-1").has(`{"area_id":"pit","quantity":3}`, `"W1":"Bob"`, `"till":"2"`)
}

// TestTheDoorSeesWhoComes: the name and the ticket type are on the ticket, in the list for the door, and in the response to a scan.
func TestTheDoorSeesWhoComes(t *testing.T) {
	h := newClub(t)
	h.patch(club, `{"ticket_types":{"child":{}}}`).is(200)
	held := h.claim(clubID, "ada", `"seats":[{"seat_id":"W2","ticket_type":"child"}]`).is(201)
	booking := h.post("/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"},"order_reference":"W-1","names":{"W2":"Byron"}}`, held.at("hold_id"))).is(201)
	const name, kind = `"name":"Byron"`, `"ticket_type":"child"`
	tickets := h.get(fmt.Sprintf("/v1/bookings/%v/tickets", booking.at("booking_id"))).is(200)
	tickets.has(name, kind)
	h.get(club+"/tickets").has(name, kind, `"order_reference":"W-1"`)
	h.post("/v1/checkins", fmt.Sprintf(`{"event_id":%q,"ticket":%q}`, booking.at("event_id"), tickets.at("items.0.ticket"))).has(name, kind)
}
