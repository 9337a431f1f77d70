package transport

import (
	"bytes"
	"fmt"
	"image/png"
	"net/url"
	"strings"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/enginetest"
)

const testEvent = "/v1/events/" + enginetest.EventID

// tickets books seats and returns the booking's path and its signed tickets.
func (h *testServer) tickets(holder string, seats ...string) (booking string, signed []map[string]any) {
	h.Helper()
	a := h.want(h.claim(enginetest.EventID, holder, fmt.Sprintf(`"seat_ids":["%s"]`, strings.Join(seats, `","`))), 201, "")
	a = h.want(h.call("POST", "/v1/bookings", fmt.Sprintf(`{"hold_id":%q,"payment":{"method":"sandbox"}}`, a.json["hold_id"])), 201, "")
	booking = fmt.Sprint("/v1/bookings/", a.json["booking_id"])
	h.awaitCapture(booking) // the feed has only a booking's last change, which is not to be the capture
	a = h.want(h.call("GET", booking+"/tickets", "", "Usher-Holder: "+holder), 200, "")
	for _, item := range a.json["items"].([]any) {
		signed = append(signed, item.(map[string]any))
	}
	return booking, signed
}

func TestTheDoor(t *testing.T) {
	h := newRealServer(t, 20)
	booking, tickets := h.tickets("ada", "s0", "s1")
	h.want(h.call("GET", booking+"/tickets", "", "Usher-Holder: bob"), 404, "unknown_booking")
	if len(tickets) != 2 || tickets[0]["seat_id"] != "s0" {
		t.Fatalf("%v", tickets)
	}
	keys := h.want(h.call("GET", testEvent+"/ticket-keys", ""), 200, "")
	if !strings.Contains(string(keys.body), `{"keys":[{"kty":"OKP","crv":"Ed25519",`) {
		t.Errorf("%s", keys.body)
	}
	scan := func(ticket any, more string, headers ...string) reply {
		return h.call("POST", "/v1/checkins", fmt.Sprintf(`{"ticket":%q%s}`, ticket, more), headers...)
	}
	in := h.want(scan(tickets[0]["ticket"], `,"door":"north","event_id":"`+enginetest.EventID+`"`, "Idempotency-Key: scan-1"), 201, "")
	path := "/v1/checkins/" + fmt.Sprint(in.json["checkin_id"])
	if in.header.Get("Location") != path || in.json["seat_id"] != "s0" || in.json["door"] != "north" {
		t.Errorf("%v %s", in.header, in.body)
	}
	if again := h.want(scan(tickets[0]["ticket"], `,"door":"north"`, "Idempotency-Key: scan-1"), 201, ""); again.json["checkin_id"] != in.json["checkin_id"] {
		t.Errorf("the same scan again: %s", again.body)
	}
	h.want(scan(tickets[1]["ticket"], "", "Idempotency-Key: scan-1"), 422, "idempotency_mismatch")
	if twice := h.want(scan(tickets[0]["ticket_id"], `,"door":"south"`), 409, "already_checked_in"); twice.json["door"] != "north" || twice.json["checked_in_at"] != in.json["checked_in_at"] {
		t.Errorf("%s", twice.body)
	}
	counts := h.want(h.call("GET", testEvent+"/checkins", ""), 200, "")
	if want := `{"event_id":"` + enginetest.EventID + `","tickets":2,"checked_in":1,"doors":[{"door":"north","checked_in":1}]}`; strings.TrimSpace(string(counts.body)) != want {
		t.Errorf("%s", counts.body)
	}
	h.want(h.call("GET", path, ""), 200, "")
	feed := h.want(h.call("GET", "/v1/feed", ""), 200, "")
	if !strings.Contains(string(feed.body), `"type":"booking.checked_in"`) || strings.Count(string(feed.body), `"checked_in_at":`) != 1 {
		t.Errorf("%s", feed.body)
	}
	for range 2 {
		if undone := h.want(h.call("DELETE", path, ""), 200, ""); undone.json["undone_at"] == nil {
			t.Errorf("%s", undone.body)
		}
	}
	h.want(h.call("DELETE", "/v1/checkins/chk_0", ""), 404, "unknown_checkin")
	h.want(scan(tickets[0]["ticket"], `,"scanned_at":"2029-01-01T10:00:00Z"`), 400, "bad_request")
	h.want(scan("s0", ""), 422, "ticket_invalid")
	h.want(scan(tickets[0]["ticket"], `,"event_id":"hall:2030-05-02"`), 409, "ticket_foreign")
	h.want(h.call("DELETE", booking, ""), 200, "")
	h.want(scan(tickets[0]["ticket"], ""), 409, "ticket_ended")
}

func TestCodesOfTickets(t *testing.T) {
	h := newRealServer(t, 20)
	booking, tickets := h.tickets("ada", "s0")
	path := "/v1/tickets/" + fmt.Sprint(tickets[0]["ticket_id"]) + "/code"
	if svg := h.want(h.call("GET", path, ""), 200, ""); svg.header.Get("Content-Type") != "image/svg+xml" || !strings.HasPrefix(string(svg.body), "<svg ") {
		t.Errorf("%v %.100s", svg.header, svg.body)
	}
	for query, want := range map[string]int{"?format=png": 600, "?format=png&size=300": 300, "?format=png&size=1": 1} {
		picture := h.want(h.call("GET", path+query, ""), 200, "")
		img, err := png.Decode(bytes.NewReader(picture.body))
		if err != nil {
			t.Fatal(err)
		}
		if side := img.Bounds().Dx(); side > max(want, 80) || side < want*3/4 || side != img.Bounds().Dy() {
			t.Errorf("%s: %v", query, img.Bounds())
		}
	}
	h.want(h.call("GET", "/v1/tickets/"+url.PathEscape(fmt.Sprint(tickets[0]["ticket"]))+"/code", "", "Accept: image/png"), 200, "")
	h.want(h.call("GET", path+"?format=gif", ""), 400, "bad_request")
	h.want(h.call("GET", path, "", "Accept: text/plain"), 406, "not_acceptable")
	h.want(h.call("GET", "/v1/tickets/tkt_1/code", ""), 422, "ticket_invalid")
	h.want(h.call("DELETE", booking, ""), 200, "")
	h.want(h.call("GET", path, ""), 409, "ticket_ended")
}

// TestTheListForTheDoor: it has all valid tickets in each format, and a spreadsheet runs none of their texts as formulas.
func TestTheListForTheDoor(t *testing.T) {
	h := newRealServer(t, 20)
	_, tickets := h.tickets("=<b>ada", "s0", "s1")
	h.want(h.call("POST", "/v1/checkins", fmt.Sprintf(`{"ticket":%q,"door":"north"}`, tickets[0]["ticket"])), 201, "")
	first := h.want(h.call("GET", testEvent+"/tickets?limit=1", ""), 200, "")
	second := h.want(h.call("GET", testEvent+"/tickets?limit=1&after="+fmt.Sprint(first.json["next"]), ""), 200, "")
	if !strings.Contains(string(first.body), `"door":"north"`) || !strings.Contains(string(second.body), `"seat_id":"s1"`) || second.json["next"] != nil {
		t.Errorf("%s\n%s", first.body, second.body)
	}
	for format, has := range map[string]string{"csv": ",s1,,", "ndjson": `"seat_id":"s1"`, "html": "<td>1<td>=&lt;b&gt;ada"} {
		list := h.want(h.call("GET", testEvent+"/tickets?format="+format, ""), 200, "")
		if !strings.Contains(string(list.body), has) {
			t.Errorf("%s: %s", format, list.body)
		}
		if format == "csv" && !strings.Contains(string(list.body), ",'=<b>ada,") {
			t.Errorf("a formula: %s", list.body)
		}
	}
	if none := h.want(h.call("GET", "/v1/events/"+h.event("2030-05-03", "")+"/tickets?format=ndjson", ""), 200, ""); len(none.body) != 0 {
		t.Errorf("a list of nobody: %q", none.body)
	}
	h.want(h.call("GET", testEvent+"/tickets?sections=moon", ""), 404, "unknown_section")
	h.want(h.call("GET", testEvent+"/tickets?format=csv&limit=1", ""), 400, "bad_request")
	h.want(h.call("GET", testEvent+"/tickets?format=pdf", ""), 400, "bad_request")
	h.want(h.call("GET", testEvent+"/tickets", "", "Accept: image/png"), 406, "not_acceptable")
}

// TestADoorsKey: it makes the calls for the door, and of the others only those that everybody may make.
func TestADoorsKey(t *testing.T) {
	w := newRightsWorld(t)
	made, err := w.e.Access().Create(w.Context(), access.NewKey{Name: "scanner", Role: access.Door})
	if err != nil {
		t.Fatal(err)
	}
	key := "Authorization: Bearer " + made.Secret
	atDoor := []string{"GET /v1/events/{event_id}/tickets", "GET /v1/events/{event_id}/checkins", "POST /v1/checkins", "GET /v1/checkins/{checkin_id}", "DELETE /v1/checkins/{checkin_id}"}
	for _, row := range rights {
		method, _, _ := strings.Cut(row.call, " ")
		if row.call == "GET /v1/live" {
			continue
		}
		w.nextHolder()
		got := w.overHTTP(key, method, row.ask(w)).status
		may := strings.HasPrefix(row.want, "200 ") // also without a key
		for _, call := range atDoor {
			may = may || call == row.call
		}
		if may != (got < 300) || !may && got != 403 {
			t.Errorf("%s %s: %d", row.call, row.about, got)
		}
	}
}

// ticket returns the signed text of a new booking's ticket.
func (w *rightsWorld) ticket() engine.SignedTicket {
	w.Helper()
	tickets, err := w.e.SignedTickets(w.Context(), w.newBooking().BookingID)
	if err != nil {
		w.Fatal(err)
	}
	return tickets[0]
}

func (w *rightsWorld) ticketCode() asked {
	return asked{path: "/v1/tickets/" + w.ticket().TicketID + "/code"}
}

func (w *rightsWorld) scan() asked {
	return asked{path: "/v1/checkins", body: fmt.Sprintf(`{"ticket":%q}`, w.ticket().Signed)}
}

func (w *rightsWorld) checkin() asked {
	c, err := w.e.CheckIn(w.Context(), engine.CheckinRequest{Ticket: w.ticket().Signed})
	if err != nil {
		w.Fatal(err)
	}
	return asked{path: "/v1/checkins/" + c.CheckinID}
}
