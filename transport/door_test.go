package transport

import (
	"bytes"
	"encoding/json"
	"fmt"
	"image/png"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// tickets books seats, and returns the booking's path and its signed tickets.
func (h *testServer) tickets(holder string, seats ...string) (booking string, signed []map[string]any) {
	h.Helper()
	held := h.claim(testEventID, holder, fmt.Sprintf(`"seat_ids":%s`, must(json.Marshal(seats)))).is(201)
	booking = h.pay(held.str("hold_id")).is(201).location()
	h.settled(booking) // the feed has only a booking's last change, which must not be the capture
	var page struct{ Items []map[string]any }
	h.get(booking+"/tickets", "Usher-Holder: "+holder).is(200).count("items", len(seats)).field("items.0.seat_id", seats[0]).decode(&page)
	return booking, page.Items
}

func TestTheDoor(t *testing.T) {
	h := newServer(t)
	booking, tickets := h.tickets("ada", "s0", "s1")
	h.get(booking+"/tickets", "Usher-Holder: bob").fails(404, "unknown_booking")
	h.get(testEvent + "/ticket-keys").is(200).has(`{"keys":[{"kty":"OKP","crv":"Ed25519",`)
	scan := func(ticket any, more string, headers ...string) reply {
		return h.post("/v1/checkins", fmt.Sprintf(`{"ticket":%q%s}`, ticket, more), headers...)
	}
	const named = `,"event_id":"` + testEventID + `"`
	scan(tickets[0]["ticket"], "").fails(409, "ticket_foreign").has("event_id").field("event_id", testEventID)
	in := scan(tickets[0]["ticket"], `,"door":"north"`+named, "Idempotency-Key: scan-1").is(201)
	path := "/v1/checkins/" + in.str("checkin_id")
	in.hasHeader("Location", path).field("seat_id", "s0").field("door", "north")
	scan(tickets[0]["ticket"], `,"door":"north"`, "Idempotency-Key: scan-1").is(201).field("checkin_id", in.at("checkin_id"))
	scan(tickets[1]["ticket"], "", "Idempotency-Key: scan-1").fails(422, "idempotency_mismatch")
	scan(tickets[0]["ticket_id"], `,"door":"south"`+named).fails(409, "already_checked_in").
		field("door", "north").field("checked_in_at", in.at("checked_in_at"))
	h.get(testEvent + "/checkins").is(200).equals(`{"event_id":"` + testEventID + `","tickets":2,"checked_in":1,"inside":1,"doors":[{"door":"north","checked_in":1}]}` + "\n")
	h.get(path).is(200)
	h.get("/v1/feed").is(200).has(`"type":"booking.checked_in"`).occurs(`"checked_in_at":`, 1)
	for range 2 {
		h.delete(path).is(200).present("undone_at")
	}
	h.delete("/v1/checkins/chk_0").fails(404, "unknown_checkin")
	scan(tickets[0]["ticket"], `,"scanned_at":"2029-01-01T10:00:00Z"`).fails(400, "bad_request")
	scan("s0", "").fails(422, "ticket_invalid")
	scan(tickets[0]["ticket"], `,"event_id":"hall:2030-05-02"`).fails(409, "ticket_foreign").field("event_id", testEventID)
	h.delete(booking).is(200)
	scan(tickets[0]["ticket"], named).fails(409, "ticket_ended")
}

func TestExitAndReentry(t *testing.T) {
	h := newServer(t)
	_, tickets := h.tickets("ada", "s0", "s1")
	scan := func(ticket int, more string, headers ...string) reply {
		return h.post("/v1/checkins", fmt.Sprintf(`{"event_id":%q,"ticket":%q%s}`, testEventID, tickets[ticket]["ticket"], more), headers...)
	}
	counts := func(came, inside int) {
		t.Helper()
		h.get(testEvent + "/checkins").is(200).fields(fields{"checked_in": came, "inside": inside})
	}
	first := scan(0, `,"door":"north"`, "Idempotency-Key: in").is(201).field("reentry", nil)
	scan(0, `,"exit":true`, "Idempotency-Key: in").fails(422, "idempotency_mismatch")
	out := scan(0, `,"exit":true`, "Idempotency-Key: out").is(201).fields(fields{"exit": true, "not_inside": nil})
	scan(0, `,"exit":true`, "Idempotency-Key: out").is(201).field("checkin_id", out.at("checkin_id"))
	counts(1, 0)
	h.get(testEvent+"/tickets").is(200).field("items.0.left_at", out.at("checked_in_at"))
	h.delete(out.location()).is(200).present("undone_at")
	counts(1, 1)
	scan(0, "").fails(409, "already_checked_in")
	scan(0, `,"exit":true`).is(201)
	scan(0, `,"door":"south"`).is(201).field("reentry", true)
	scan(0, "").fails(409, "already_checked_in").field("door", "south")
	h.get(testEvent + "/tickets").is(200).fields(fields{"items.0.left_at": nil, "items.0.checked_in_at": first.at("checked_in_at"), "items.0.door": "north"})

	// Offline doors report two entries before the exit between them.
	now := must(time.Parse(time.RFC3339, first.str("checked_in_at")))
	ago := func(minutes time.Duration) string {
		return fmt.Sprintf(`,"scanned_at":%q`, now.Add(-minutes*time.Minute).Format(time.RFC3339))
	}
	scan(1, `,"exit":true`+ago(40)).is(201).field("not_inside", true)
	scan(1, `,"door":"north"`+ago(30)).is(201)
	scan(1, ago(10), "Idempotency-Key: back").fails(409, "already_checked_in").field("door", "north")
	scan(1, `,"exit":true`+ago(20)).is(201)
	counts(2, 2)
	scan(1, ago(10), "Idempotency-Key: back").is(201).field("reentry", true)
}

// TestTheDoorListStaysCurrent: after the first pages it has only what has changed, and nothing that door staff may not know.
func TestTheDoorListStaysCurrent(t *testing.T) {
	h := familyServer(t)
	const shop, event, list = "Usher-Holder: ann", testEventID, testEvent + "/door-list"
	sell := func(what, details string) reply {
		return h.settled(h.order(h.claim(event, "ann", what).is(201).str("hold_id"), details, shop).is(201).location())
	}
	ann := sell(`"seats":[{"seat_id":"s0"},{"seat_id":"s4","ticket_type":"child"}]`, `,"email":"ann@example.org","buyer_name":"Ann Lée","names":{"s4":"Kim Ito"}`)
	bob := sell(`"areas":[{"area_id":"pit","quantity":1}]`, "")
	first := h.get(list+"?limit=1").is(200).count("items", 1).occurs("example.org", 0).occurs("holder", 0).fields(fields{
		"reset": true, "area_names.pit": "Pit", "more": true, "sold_after": nil, "items.0.buyer_name": "Ann Lée", "items.0.booking_code": ann.at("code"),
		"items.0.tickets.1.name": "Kim Ito", "items.0.tickets.1.ticket_type": "child",
	})
	last := h.get(list+"?after="+first.str("next")).is(200).count("items", 1).fields(fields{"reset": nil, "more": nil, "items.0.tickets.0.area_id": "pit"})
	changes := func(want int) reply {
		t.Helper()
		last = h.get(list+"?after="+last.str("next")).is(200).count("items", want)
		return last
	}
	mark := changes(0).str("sold_after")
	if late := sell(`"seat_ids":["s2"]`, ""); bob.str("tickets.0.ticket_id") > mark || late.str("tickets.0.ticket_id") < mark {
		t.Errorf("%s is not between %s and %s", mark, bob.str("tickets.0.ticket_id"), late.str("tickets.0.ticket_id"))
	}
	changes(1).field("items.0.tickets.0.seat_id", "s2")
	for _, exit := range []bool{false, true} {
		h.post("/v1/checkins", fmt.Sprintf(`{"event_id":"`+testEventID+`","ticket":%q,"door":"north","exit":%t}`, ann.str("tickets.0.ticket_id"), exit)).is(201)
	}
	changes(1).fields(fields{"items.0.tickets.0.last_scan.door": "north", "items.0.tickets.0.last_scan.exit": true}).present("items.0.tickets.0.checked_in_at")
	h.delete("/v1/bookings/" + bob.str("booking_id")).is(200)
	changes(1).field("items.0.booking_id", bob.at("booking_id")).count("items.0.tickets", 0)

	for name, want := range map[string]int{"lee": 1, "ito+kim": 1, "bob": 0} {
		h.get(list+"?name="+name).is(200).count("items", want)
	}
	h.get(list+"?name=lee&after="+last.str("next")).fails(400, "bad_request")
	h.get("/v1/events/"+h.event("2030-05-03", "")+"/door-list?after="+last.str("next")).fails(400, "bad_request")
	h.get("/v1/events/hall:2031-01-01/door-list").fails(404, "unknown_event")
	h.post(testEvent+"/cancel", `{"reason":"flood"}`).is(202)
	h.get(list).is(200).field("cancelled", true).occurs("ticket_id", 0)

	h.putChart("named", &chart.Chart{Name: "Named", Categories: []chart.Category{{Name: "gold"}}, Sections: []chart.Section{
		{Name: "s", DisplayName: "Stalls", Rows: []chart.Row{{Name: "A", Seats: []chart.Seat{{SeatID: "a1", Number: "1", Category: "gold"}}}}},
	}})
	named := h.post("/v1/events", `{"venue_id":"hall","event_date":"2030-05-04","chart_id":"named"}`).is(201)
	h.get(named.location()+"/door-list").is(200).field("section_names.s", "Stalls")
}

// TestTheDoorListFollowsMultiEventBookings: the feed and the order of such a booking are with its first event.
func TestTheDoorListFollowsMultiEventBookings(t *testing.T) {
	for groups := 1; groups <= 2; groups++ {
		t.Run(fmt.Sprint(groups, " groups"), func(t *testing.T) {
			followMultiEventBooking(newServer(t, engineConfig(func(c *engine.Config) { c.Groups = groups })))
		})
	}
}

func followMultiEventBooking(h *testServer) {
	second := h.event("2030-05-03", `,"prices":{"gold":`+eur(5000)+`,"grey":`+eur(5000)+`}`)
	held := h.post("/v1/reservations", fmt.Sprintf(`{"holder_id":"ann","items":[{"event_id":%q,"seat_ids":["s0"]},{"event_id":%q,"seat_ids":["s0"]}]}`, testEventID, second)).is(201)
	booking := h.order(held.str("hold_id"), `,"buyer_name":"Ann Lée"`).is(201).location()
	code := h.settled(booking).at("code")
	list := "/v1/events/" + second + "/door-list"
	page := h.get(list).is(200).count("items", 1).fields(fields{"items.0.buyer_name": "Ann Lée", "items.0.booking_code": code})
	h.post("/v1/checkins", fmt.Sprintf(`{"event_id":"`+second+`","ticket":%q,"door":"north"}`, page.str("items.0.tickets.0.ticket_id"))).is(201).field("event_id", second)
	page = h.get(list+"?after="+page.str("next")).is(200).field("items.0.tickets.0.last_scan.door", "north")
	h.delete(booking).is(200)
	h.get(list+"?after="+page.str("next")).is(200).count("items", 1).count("items.0.tickets", 0)
}

func TestCodesOfTickets(t *testing.T) {
	h := newServer(t)
	booking, tickets := h.tickets("ada", "s0")
	path := "/v1/tickets/" + fmt.Sprint(tickets[0]["ticket_id"]) + "/code"
	svg := h.get(path).is(200).hasHeader("Content-Type", "image/svg+xml")
	svg.require(bytes.HasPrefix(svg.body, []byte("<svg ")), "want SVG")
	for query, want := range map[string]int{"?format=png": 600, "?format=png&size=300": 300, "?format=png&size=1": 1} {
		picture := h.get(path + query).is(200)
		img := must(png.Decode(bytes.NewReader(picture.body)))
		if side := img.Bounds().Dx(); side > max(want, 80) || side < want*3/4 || side != img.Bounds().Dy() {
			t.Errorf("%s: %v", query, img.Bounds())
		}
	}
	h.get("/v1/tickets/"+url.PathEscape(fmt.Sprint(tickets[0]["ticket"]))+"/code", "Accept: image/png").is(200)
	h.get(path+"?format=gif").fails(400, "bad_request")
	h.get(path, "Accept: text/plain").fails(406, "not_acceptable")
	h.get("/v1/tickets/tkt_1/code").fails(422, "ticket_invalid")
	h.delete(booking).is(200)
	h.get(path).fails(409, "ticket_ended")
}

// TestTheListForTheDoor: it has all valid tickets in each format, and a spreadsheet runs none of their texts as formulas.
func TestTheListForTheDoor(t *testing.T) {
	h := newServer(t)
	_, tickets := h.tickets("=<b>ada", "s0", "s1")
	h.post("/v1/checkins", fmt.Sprintf(`{"event_id":"`+testEventID+`","ticket":%q,"door":"north"}`, tickets[0]["ticket"])).is(201)
	const list = testEvent + "/tickets"
	next := h.get(list+"?limit=1").is(200).field("items.0.door", "north").str("next")
	h.get(list+"?limit=1&after="+next).is(200).field("items.0.seat_id", "s1").field("next", nil)
	h.get(list+"?format=csv").is(200).has(",s1,,", ",'=<b>ada,")
	h.get(list + "?format=ndjson").is(200).has(`"seat_id":"s1"`)
	h.get(list + "?format=html").is(200).has("<td>1<td>=&lt;b&gt;ada")
	h.get("/v1/events/" + h.event("2030-05-03", "") + "/tickets?format=ndjson").is(200).equals("")
	h.get(list+"?sections=moon").fails(404, "unknown_section")
	h.get(list+"?format=csv&limit=1").fails(400, "bad_request")
	h.get(list+"?format=pdf").fails(400, "bad_request")
	h.get(list, "Accept: image/png").fails(406, "not_acceptable")
}

// TestADoorsKey: it makes the calls for the door, and of the others only those that everybody may make.
func TestADoorsKey(t *testing.T) {
	w := newRightsWorld(t)
	made := must(w.e.Access().Create(w.Context(), access.NewKey{Name: "scanner", Role: access.Door}))
	key := "Authorization: Bearer " + made.Secret
	atDoor := []string{"GET /v1/events/{event_id}/sale-check", "GET /v1/events/{event_id}/tickets", "GET /v1/events/{event_id}/door-list", "GET /v1/events/{event_id}/checkins", "POST /v1/checkins", "GET /v1/checkins/{checkin_id}", "DELETE /v1/checkins/{checkin_id}"}
	for _, row := range rights {
		method, _, _ := strings.Cut(row.call, " ")
		if row.call == "GET /v1/live" || strings.Contains(row.call, "/v1/sign-in") { // open to everybody
			continue
		}
		w.nextHolder()
		got := w.overHTTP(key, method, row.ask(w)).status
		may := strings.HasPrefix(row.want, "20") || slices.Contains(atDoor, row.call) // the first status is for a caller without a key
		if may != (got < 300) || !may && got != 403 {
			t.Errorf("%s %s: %d", row.call, row.about, got)
		}
	}
}

func TestLostTicket(t *testing.T) {
	h := familyServer(t)
	restored := engine.Config{Dir: t.TempDir()}
	var file bytes.Buffer
	check(h.engine.Backup(t.Context(), &file))
	sold := h.order(h.claim(testEventID, "ann", `"seat_ids":["s0"]`).is(201).str("hold_id"), "").is(201)
	must(engine.Restore(t.Context(), bytes.NewReader(file.Bytes()), restored.Dir, engine.RestoreOptions{}))
	h = newServer(t, onEngine(enginetest.OpenOnDisk(t, enginetest.WithConfig(restored))))
	id := sold.str("tickets.0.ticket_id")
	list := h.get(testEvent + "/door-list").is(200)
	h.post("/v1/checkins", fmt.Sprintf(`{"event_id":"`+testEventID+`","ticket":%q}`, id)).fails(422, "ticket_invalid").field("lost", true).occurs("not issued", 0)
	if id < list.str("lost.0.from") || id > list.str("lost.0.to") {
		t.Errorf("%s is not in %v", id, list.at("lost"))
	}
}

// An import makes the buyer's address the holder, and a shop may do the same.
func TestDoorSeesNoAddresses(t *testing.T) {
	h := newServer(t)
	h.post("/v1/bookings/import", `{"items":[{"event_id":"`+testEventID+`","order_reference":"old","seat_ids":["s0"],"email":"ann@example.org"}]}`).is(200)
	h.tickets("bob", "s1")
	as := func(role access.Role) string {
		return "Authorization: Bearer " + must(h.engine.Access().Create(t.Context(), access.NewKey{Name: string(role), Role: role})).Secret
	}
	door, viewer := as(access.Door), as(access.Viewer)
	for _, format := range []string{"json", "ndjson", "csv", "html"} {
		list := testEvent + "/tickets?format=" + format
		h.get(list, door).is(200).occurs("ann@example.org", 0).occurs("(hidden)", 1).has("bob")
		h.get(list, viewer).is(200).occurs("ann@example.org", 1)
	}
	h.get(testEvent+"/tickets?format=csv&readable=true", door).is(200).occurs("ann@example.org", 0)
	h.get(testEvent+"/door-list", door).is(200).occurs("ann@example.org", 0)
}
