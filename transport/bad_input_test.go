package transport

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/usherhq/usher/transport/internal/request"
)

// badCalls has requests that must be rejected without effect. The error must name the given field.
var badCalls = slices.Concat(badTerms, badRoomCalls, badBookingCalls, []badCall{
	{"POST", "/v1/reservations", ``, "body"},
	{"POST", "/v1/reservations", `{"event_id":"e"`, "body"},
	{"POST", "/v1/reservations", `{} {}`, "body"},
	{"POST", "/v1/reservations", "{\"holder_id\":\"\xff\"}", "body"},
	{"POST", "/v1/reservations", `null`, "body"},
	{"POST", "/v1/reservations", `[]`, "body"},
	{"POST", "/v1/reservations", `{}`, "event_id"},
	{"POST", "/v1/reservations", `{"event_id":7}`, "event_id"},
	{"POST", "/v1/reservations", `{"event_id":null}`, "event_id"},
	{"POST", "/v1/reservations", `{"event_id":""}`, "event_id"},
	{"POST", "/v1/reservations", `{"event_id":"e","holder_id":"h"}`, "seat_ids"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":"s1","holder_id":"h"}`, "seat_ids"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":["a","b","c",4],"holder_id":"h"}`, "seat_ids[3]"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":[null],"holder_id":"h"}`, "seat_ids[0]"},
	{"POST", "/v1/reservations", `{"event_id":"e","event_id":"e","seat_ids":["a"],"holder_id":"h"}`, "event_id"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":["a"],"holder_id":"h","seats":1}`, "seats"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":["a"],"holder_id":"h","Holder_id":"h"}`, "Holder_id"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":["a"],"holder_id":"h","ttl_seconds":0}`, "ttl_seconds"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":["a"],"holder_id":"h","ttl_seconds":3888001}`, "ttl_seconds"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":["a"],"holder_id":"h","ttl_seconds":-1}`, "ttl_seconds"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":["a"],"holder_id":"h","ttl_seconds":1.5}`, "ttl_seconds"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":["a"],"holder_id":"h","ttl_seconds":1e2}`, "ttl_seconds"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":["a"],"holder_id":"h","ttl_seconds":null}`, "ttl_seconds"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":["a"],"holder_id":"h","ttl_seconds":99999999999999999999}`, "ttl_seconds"},
	{"POST", "/v1/reservations", `{"items":[],"holder_id":"h"}`, "items"},
	{"POST", "/v1/reservations", `{"event_id":"e","seat_ids":["a"],"holder_id":"h","mode":"best"}`, "mode"},
	{"POST", "/v1/reservations?dry=1", `{}`, "dry"},
	{"POST", "/v1/reservations", reservation(), "seat_ids"},
	{"POST", "/v1/reservations", reservation("s1", "s1"), "seat_ids[1]"},
	{"POST", "/v1/reservations/hold_1/extend", `{"fencing_token":1}`, "ttl_seconds"},
	{"POST", "/v1/reservations/hold_1/extend", `{"fencing_token":0,"ttl_seconds":5}`, "fencing_token"},
	{"POST", "/v1/reservations/hold_1/extend", `{"fencing_token":9007199254740992,"ttl_seconds":5}`, "fencing_token"},
	{"POST", "/v1/reservations/hold_1/extend", `{"fencing_tokens":{},"ttl_seconds":5}`, "fencing_tokens"},
	{"DELETE", "/v1/reservations/hold_1?fencing_token=x", ``, "fencing_token"},
	{"DELETE", "/v1/reservations/hold_1?fencing_token=0", ``, "fencing_token"},
	{"DELETE", "/v1/reservations/hold_1?token=1", ``, "token"},
	{"POST", "/v1/bookings", `{"hold_id":"hold_1"}`, "payment"},
	{"POST", "/v1/bookings", `{"hold_id":"hold_1","payment":"sandbox"}`, "payment"},
	{"POST", "/v1/bookings", `{"hold_id":"hold_1","payment":{}}`, "payment.method"},
	{"POST", "/v1/bookings", `{"hold_id":"hold_1","payment":{"method":"a","method":"b"}}`, "payment.method"},
	{"POST", "/v1/events", `{"venue_id":"v","event_date":"2030-02-30","chart_id":"c"}`, "event_date"},
	{"POST", "/v1/events", `{"venue_id":"v","event_date":"2030-02-03","chart_id":"c","onsale_at":"soon"}`, "onsale_at"},
	{"POST", "/v1/events", `{"venue_id":"v","event_date":"2030-02-03","chart_id":"c","offsale_at":"2030-02-03"}`, "offsale_at"},
	{"POST", "/v1/events", `{"venue_id":"v","event_date":"2030-03-31","timezone":"Europe/Berlin","chart_id":"c","offsale_at":"2030-03-31 02:30"}`, "offsale_at"},
	{"POST", "/v1/events", `{"venue_id":"v","event_date":"2030-02-03","chart_id":"c","hold_seconds":0}`, "hold_seconds"},
	{"POST", "/v1/events", `{"venue_id":"v","event_date":"2030-02-03","chart_id":"c","prices":[]}`, "prices"},
	{"POST", "/v1/events", `{"venue_id":"v","event_date":"2030-02-03","chart_id":"c","prices":{"gold":{"amount":1.5,"currency":"EUR"}}}`, "prices.gold.amount"},
	{"POST", "/v1/events", `{"venue_id":"v","event_date":"2030-02-03","chart_id":"c","prices":{"gold":{"amount":1}}}`, "prices.gold.currency"},
	{"POST", "/v1/events", `{"venue_id":"v","event_date":"2030-02-03","chart_id":"c","prices":{"gold":{"amount":1,"currency":"EUR","tax":1}}}`, "prices.gold.tax"},
	{"GET", "/v1/events?limit=0", ``, "limit"},
	{"GET", "/v1/events?limit=1001", ``, "limit"},
	{"GET", "/v1/events?limit=1&limit=2", ``, "limit"},
	{"GET", "/v1/events?series=", ``, "series"},
	{"GET", "/v1/events?colour=red", ``, "colour"},
	{"GET", "/v1/events?%zz", ``, "query"},
	{"GET", testSeats + "?min_version=-1", ``, "min_version"},
	{"POST", testSeats, `{"action":"paint","seat_ids":["s1"]}`, "action"},
	{"POST", testSeats, `{"action":"block","seat_ids":[]}`, "seat_ids"},
	{"POST", testSeats, `{"action":"block","seat_ids":["s1"],"areas":[]}`, "areas"},
})

type badCall struct{ method, path, body, field string }

// badTerms has the badCalls about the terms of a reservation, the tokens of a hold and the rules of an event.
var badTerms = []badCall{
	{"POST", "/v1/reservations", wants(`"mode":"best","seat_ids":["a"]`), "mode"},
	{"POST", "/v1/reservations", wants(`"mode":"","seat_ids":["a"]`), "mode"},
	{"POST", "/v1/reservations", wants(`"accept":"anything","seat_ids":["a"]`), "accept"},
	{"POST", "/v1/reservations", wants(`"accept":true,"seat_ids":["a"]`), "accept"},
	{"POST", "/v1/reservations", wants(`"orphans":"never","seat_ids":["a"]`), "orphans"},
	{"POST", "/v1/reservations", wants(`"tier":1,"seat_ids":["a"]`), "tier"},
	{"POST", "/v1/reservations", wants(`"channel_key":"","seat_ids":["a"]`), "channel_key"},
	{"POST", "/v1/reservations", wants(`"if_version":"1","seat_ids":["a"]`), "if_version"},
	{"POST", "/v1/reservations", wants(`"if_version":-1,"seat_ids":["a"]`), "if_version"},
	{"POST", "/v1/reservations", wants(`"expected":{},"seat_ids":["a"]`), "expected"},
	{"POST", "/v1/reservations", wants(`"expected":[],"seat_ids":["a"]`), "expected"},
	{"POST", "/v1/reservations", wants(`"expected":["a"],"seat_ids":["a"]`), "expected[0]"},
	{"POST", "/v1/reservations", wants(`"expected":[{"seat_id":"a"}],"seat_ids":["a"]`), "expected[0].version"},
	{"POST", "/v1/reservations", wants(`"expected":[{"seat_id":"a","version":1},{"seat_id":"b","version":1.5}],"seat_ids":["a"]`), "expected[1].version"},
	{"POST", "/v1/reservations", wants(`"expected":[{"seat_id":"a","version":1,"status":"held"}],"seat_ids":["a"]`), "expected[0].status"},
	{"POST", "/v1/reservations", wants(`"areas":[]`), "areas"},
	{"POST", "/v1/reservations", wants(`"areas":[{"area_id":"pit"}]`), "areas[0].quantity"},
	{"POST", "/v1/reservations", wants(`"areas":[{"area_id":"pit","quantity":0}]`), "areas[0].quantity"},
	{"POST", "/v1/reservations", wants(`"areas":[{"area_id":"pit","quantity":1001}]`), "areas[0].quantity"},
	{"POST", "/v1/reservations", wants(`"areas":[{"area_id":"pit","quantity":1},{"quantity":1}]`), "areas[1].area_id"},
	{"POST", "/v1/reservations", wants(`"best":2`), "best"},
	{"POST", "/v1/reservations", wants(`"best":{}`), "best.quantity"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":0}`), "best.quantity"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2,"rows":1}`), "best.rows"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2,"adjacent":"yes"}`), "best.adjacent"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2,"across_aisle":null}`), "best.across_aisle"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2,"accessible":true}`), "best.accessible"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2,"companion":-1}`), "best.companion"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2,"category":""}`), "best.category"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2,"near":7}`), "best.near"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2,"near":{"x":1}}`), "best.near.y"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2,"near":{"x":1,"y":"2"}}`), "best.near.y"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2,"near":{"x":1,"y":1e999}}`), "best.near.y"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2,"near":{"x":1,"y":2,"z":3}}`), "best.near.z"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2},"seat_ids":["a"]`), "seat_ids"},
	{"POST", "/v1/reservations", wants(`"best":{"quantity":2},"expected":[{"seat_id":"a","version":1}]`), "expected"},
	{"POST", "/v1/reservations", wants(`"items":[{"event_id":"e","seat_ids":["a"]}]`), "event_id"},
	{"POST", "/v1/reservations", `{"holder_id":"ann","seat_ids":["a"],"items":[{"event_id":"e","seat_ids":["a"]}]}`, "seat_ids"},
	{"POST", "/v1/reservations", `{"holder_id":"ann","channel_key":"12345678","items":[{"event_id":"e","seat_ids":["a"]}]}`, "channel_key"},
	{"POST", "/v1/reservations", `{"holder_id":"ann","items":{}}`, "items"},
	{"POST", "/v1/reservations", ofItems(``), "items"},
	{"POST", "/v1/reservations", ofItems(`"e"`), "items[0]"},
	{"POST", "/v1/reservations", ofItems(`{"event_id":"e"}`), "items[0].seat_ids"},
	{"POST", "/v1/reservations", ofItems(`{"seat_ids":["a"]}`), "items[0].event_id"},
	{"POST", "/v1/reservations", ofItems(`{"event_id":"e","seat_ids":["a"]},{"event_id":"f","seat_ids":[1]}`), "items[1].seat_ids[0]"},
	{"POST", "/v1/reservations", ofItems(`{"event_id":"e","best":{"quantity":"2"}}`), "items[0].best.quantity"},
	{"POST", "/v1/reservations", ofItems(`{"event_id":"e","areas":[{"area_id":"pit","quantity":"2"}]}`), "items[0].areas[0].quantity"},
	{"POST", "/v1/reservations", ofItems(`{"event_id":"e","seat_ids":["a"],"holder_id":"bob"}`), "items[0].holder_id"},
	{"POST", "/v1/reservations", strings.Replace(ofItems(`{"event_id":"e","seat_ids":["a"]}`), `{"holder`, `{"any_of":1,"holder`, 1), "any_of"},
	{"POST", "/v1/reservations", wants(`"seat_ids":["a"],"any_of":true`), "any_of"},
	{"POST", "/v1/reservations", wants(`"seat_ids":["a"],"same_seats":false`), "same_seats"},
	{"POST", "/v1/reservations", wants(`"seat_ids":["a"],"admission_token":"t"`), "admission_token"},

	{"POST", "/v1/reservations/hold_1/extend", `{"ttl_seconds":5}`, "fencing_token"},
	{"POST", "/v1/reservations/hold_1/extend", `{"fencing_tokens":{"e":1},"fencing_token":1,"ttl_seconds":5}`, "fencing_token"},
	{"POST", "/v1/reservations/hold_1/extend", `{"fencing_tokens":{"e":0},"ttl_seconds":5}`, "fencing_tokens.e"},
	{"POST", "/v1/bookings", `{"hold_id":"hold_1","fencing_tokens":[],"payment":{"method":"sandbox"}}`, "fencing_tokens"},
	{"DELETE", "/v1/reservations/hold_1?fencing_tokens=1", ``, "fencing_tokens"},
	{"DELETE", "/v1/reservations/hold_1?fencing_tokens[]=1", ``, "fencing_tokens[]"},
	{"DELETE", "/v1/reservations/hold_1?fencing_tokens[e]=x", ``, "fencing_tokens[e]"},
	{"DELETE", "/v1/reservations/hold_1?fencing_tokens[e]=1&fencing_token=1", ``, "fencing_token"},
	{"GET", "/v1/reservations/hold_1/fence", ``, "token"},
	{"GET", "/v1/reservations/hold_1/fence?token=0", ``, "token"},
	{"GET", "/v1/reservations/hold_1/fence?token=1&token=2", ``, "token"},
	{"GET", "/v1/reservations/hold_1/fence?token=1&fencing_token=1", ``, "fencing_token"},

	{"POST", "/v1/events", eventWith(`"strategy":"lottery"`), "strategy"},
	{"POST", "/v1/events", eventWith(`"orphans":true`), "orphans"},
	{"POST", "/v1/events", eventWith(`"limits":4`), "limits"},
	{"POST", "/v1/events", eventWith(`"limits":{}`), "limits.per_holder"},
	{"POST", "/v1/events", eventWith(`"limits":{"per_holder":0}`), "limits.per_holder"},
	{"POST", "/v1/events", eventWith(`"limits":{"per_holder":1001}`), "limits.per_holder"},
	{"POST", "/v1/events", eventWith(`"limits":{"per_holder":1,"per_day":1}`), "limits.per_day"},
	{"POST", "/v1/events", eventWith(`"waiting_room":true`), "waiting_room"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{}`), "waiting_room.max_active"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1}`), "waiting_room.new_per_minute"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1,"new_per_minute":10000001}`), "waiting_room.new_per_minute"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1,"new_per_minute":1,"session_seconds":0}`), "waiting_room.session_seconds"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1,"new_per_minute":1,"first_use_seconds":604801}`), "waiting_room.first_use_seconds"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1,"new_per_minute":1,"lobby":1}`), "waiting_room.lobby"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1,"new_per_minute":1,"pace":"fast"}`), "waiting_room.pace"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1,"new_per_minute":1,"tiers":[]}`), "waiting_room.tiers"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1,"new_per_minute":1,"tiers":{"gold":3}}`), "waiting_room.tiers.gold"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1,"new_per_minute":1,"doors":2}`), "waiting_room.doors"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1,"new_per_minute":1,"scope":"venue"}`), "waiting_room.scope"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1,"new_per_minute":1,"return_urls":"https://a.example"}`), "waiting_room.return_urls"},
	{"POST", "/v1/events", eventWith(`"waiting_room":{"max_active":1,"new_per_minute":1,"return_urls":[1]}`), "waiting_room.return_urls[0]"},

	{"GET", testSeats + "?versions=0", ``, "versions"},
	{"GET", testSeats + "?versions=true", ``, "versions"},
	{"GET", testEvent + "/blocks?channel=club", ``, "channel"},
	{"POST", testSeats, `{"action":"block","seat_ids":["s1"],"channel":"club"}`, "channel"},
	{"POST", testSeats, `{"action":"unblock","seat_ids":["s1"],"channel_key":"12345678"}`, "channel_key"},
	{"POST", testSeats, `{"action":"allot","seat_ids":["s1"],"channel_key":"12345678"}`, "channel"},
	{"POST", testSeats, `{"action":"allot","seat_ids":["s1"],"channel":"club"}`, "channel_key"},
}

// badRoomCalls has the badCalls about waiting rooms.
var badRoomCalls = []badCall{
	{"POST", testQueue, `{}`, "holder_id"},
	{"POST", testQueue, `{"holder_id":7}`, "holder_id"},
	{"POST", testQueue, `{"holder_id":"h","tier":""}`, "tier"},
	{"POST", testQueue, `{"holder_id":"h","nights":"e"}`, "nights"},
	{"POST", testQueue, `{"holder_id":"h","nights":["e",1]}`, "nights[1]"},
	{"POST", testQueue, `{"holder_id":"h","position":1}`, "position"},
	{"POST", testQueue + "?x=1", `{"holder_id":"h"}`, "x"},
	{"PATCH", testRoom, `{}`, "body"},
	{"PATCH", testRoom, `{"max_active":0}`, "max_active"},
	{"PATCH", testRoom, `{"new_per_minute":10000001}`, "new_per_minute"},
	{"PATCH", testRoom, `{"pace":"slow"}`, "pace"},
	{"PATCH", testRoom, `{"state":"shut"}`, "state"},
	{"PATCH", testRoom, `{"rotate_key":1}`, "rotate_key"},
	{"PATCH", testRoom, `{"max_active":1,"lobby":true}`, "lobby"},
	{"PATCH", testRoom, `{"lobby":true}`, "lobby"},
	{"GET", testRoom + "?x=1", ``, "x"},
	{"GET", testRoom + "/draw?x=1", ``, "x"},
	{"GET", testRoom + "/entrants?x=1", ``, "x"},
	{"GET", "/v1/queue/t?consistency=maybe", ``, "consistency"},
	{"DELETE", "/v1/queue/t?x=1", ``, "x"},
	{"POST", "/v1/admissions", `{"holder_id":"h","admission_token":"t"}`, "event_id"},
	{"POST", "/v1/admissions", `{"event_id":"e","holder_id":"h"}`, "admission_token"},
	{"POST", "/v1/admissions", `{"event_id":"e","holder_id":"h","admission_token":"t","start":"yes"}`, "start"},
}

var badBookingCalls = []badCall{
	{"GET", "/v1/bookings", ``, "event_id"},
	{"GET", "/v1/bookings?event_id=", ``, "event_id"},
	{"GET", "/v1/bookings?event_id=e&status=paid", ``, "status"},
	{"GET", "/v1/bookings?event_id=e&limit=1001", ``, "limit"},
	{"GET", "/v1/bookings?event_id=e&format=pdf", ``, "format"},
	{"GET", "/v1/bookings?event_id=e&format=csv&limit=5", ``, "limit"},
	{"GET", "/v1/bookings?event_id=e&page=2", ``, "page"},
	{"GET", "/v1/bookings?event_id=e&consistency=eventual", ``, "consistency"},
	{"GET", "/v1/bookings?holder_id=a%0Ab", ``, "holder_id"},
	{"GET", "/v1/bookings/book_1?holder=ann", ``, "holder"},
	{"GET", "/v1/bookings/book_1?holder_id=", ``, "holder_id"},
	{"DELETE", "/v1/bookings/book_1?seat_ids=s1", ``, "seat_ids"},
	{"POST", "/v1/bookings/book_1/cancel", `{"seat_ids":[]}`, "seat_ids"},
	{"POST", "/v1/bookings/book_1/cancel", `{"seat_ids":["s1",2]}`, "seat_ids[1]"},
	{"POST", "/v1/bookings/book_1/cancel", `{"areas":[]}`, "areas"},
	{"POST", "/v1/bookings/book_1/cancel", `{"areas":[{"area_id":"pit","quantity":0}]}`, "areas[0].quantity"},
	{"POST", "/v1/bookings/book_1/cancel", `{"seats":["s1"]}`, "seats"},
	{"POST", "/v1/bookings/book_1/cancel?holder_id=ann", `{"holder_id":"bob"}`, "holder_id"},
	{"POST", "/v1/bookings/book_1/cancel?all=1", `{}`, "all"},
	{"GET", "/v1/feed?wait_seconds=31", ``, "wait_seconds"},
	{"GET", "/v1/feed?limit=0", ``, "limit"},
	{"GET", "/v1/feed?since=x", ``, "since"},
}

func eventWith(field string) string {
	return `{"venue_id":"v","event_date":"2030-02-03","chart_id":"c",` + field + `}`
}

func TestRequestsNoRouteAccepts(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	h.get("/v1/nothing").fails(404, "not_found")
	h.get("/").fails(404, "not_found")
	h.post(testEvent+"/queues", `{}`).fails(404, "not_found")
	h.delete("/v1/events").fails(405, "method_not_allowed").hasHeader("Allow", "GET, HEAD, POST")
	h.post("/v1/reservations", reservation("s1"), "Content-Type: text/plain").fails(415, "unsupported_media_type")
	h.post("/v1/reservations", reservation("s1"), "Content-Type: application/json; charset=latin1").fails(415, "unsupported_media_type")
	h.post("/v1/reservations", reservation("s1"), "Content-Encoding: gzip").fails(415, "unsupported_media_type")
	h.post("/v1/reservations", reservation("s1"), noType, "Origin: https://evil.example").fails(415, "unsupported_media_type")
	h.post("/v1/reservations", reservation("s1"), noType).is(201)
	form := "Content-Type: application/x-www-form-urlencoded" // as curl -d sends for every body
	h.post("/v1/reservations", reservation("s2"), form, "Origin: null").fails(415, "unsupported_media_type")
	h.post("/v1/reservations", reservation("s2"), form).is(201)
	h.post("/v1/reservations", strings.Repeat(" ", request.MaxBody)+reservation("s1")).fails(413, "too_large")
	h.put("/v1/charts/big", strings.Repeat(" ", maxChart+1)).fails(413, "too_large")
	h.put("/v1/charts/cut", `{"name":"Hall","sections":[`).fails(422, "bad_chart")
	h.reserve("s1", "nowhere").fails(404, "unknown_seat")
	h.post("/v1/reservations", strings.Replace(reservation("s1"), testEventID, "x", 1)).fails(404, "unknown_event")
	h.get("/v1/live").fails(426, "upgrade_required")
	h.call("HEAD", testSeats, "").is(200).equals("")
}

func TestBadInputNamesItsFieldAndDoesNothing(t *testing.T) {
	h := newServer(t)
	existing := strings.NewReplacer("hold_1", h.hold("s8"), "/v1/bookings/book_1", h.book("s9")) // or their bodies are not read
	version := h.cursor().Version
	for _, c := range badCalls {
		a := h.call(c.method, existing.Replace(c.path), c.body, "Content-Type: application/json")
		a.about += " " + c.body
		a.invalid(c.field).field("retryable", false).require(strings.Contains(a.str("detail"), c.field), "want the field in the detail")
	}
	for header, longest := range map[string]int{"Idempotency-Key": 128, "Admission-Token": 1024} {
		for _, value := range []string{"", strings.Repeat("k", longest+1), "k\u00e9"} {
			h.post("/v1/reservations", reservation("s1"), header+": "+value).invalid(header)
		}
	}
	for more, field := range map[string]string{
		`"show_time":"25:00"`:                                 "show_time",
		`"timezone":"Mars/Olympus"`:                           "timezone",
		`"series":"a b"`:                                      "series",
		`"prices":{"gold":{"amount":1,"currency":"euro"}}`:    "prices.gold.currency",
		`"prices":{"platinum":{"amount":1,"currency":"EUR"}}`: "prices.platinum",
		`"name":"` + strings.Repeat("n", 1000) + `"`:          "name",
	} {
		h.post("/v1/events", `{"venue_id":"v","event_date":"2030-02-03","chart_id":"hall",`+more+`}`).invalid(field)
	}
	h.get("/v1/events?from=2030-13-01").invalid("from")
	h.get("/v1/events?after=%2e%2e").invalid("after")
	h.get("/v1/events").count("items", 1)
	h.get(testEvent).field("version", version)
}

func TestABodyWithoutALengthIsBounded(t *testing.T) {
	chunked := io.MultiReader(strings.NewReader(strings.Repeat(" ", request.MaxBody+1)))
	must(newServer(t).try("POST", "/v1/reservations", chunked)).fails(413, "too_large")
}

func TestBodyTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newServer(t).connect()
		fmt.Fprint(c, "POST /v1/reservations HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9\r\n\r\n{")
		readResponse(t, c).fails(408, "body_timeout")
	})
}

// readResponse reads a response from a connection.
func readResponse(t *testing.T, c net.Conn) reply {
	res := must(http.ReadResponse(bufio.NewReader(c), nil))
	defer res.Body.Close()
	a := reply{t: t, about: "raw bytes", status: res.StatusCode, header: res.Header, raw: res}
	if res.Header.Get("Content-Type") == "application/problem+json" {
		a.body = must(io.ReadAll(res.Body))
		a.parse()
	}
	return a
}
