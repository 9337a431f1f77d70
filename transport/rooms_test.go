package transport

import (
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/live"
)

// roomEvent creates an event with a waiting room. It returns the event's id and path.
func (h *testServer) roomEvent(date, more, room string) (eventID, path string) {
	h.Helper()
	eventID = h.event(date, more+`,"waiting_room":`+room)
	return eventID, "/v1/events/" + eventID
}

// claimAdmitted claims a seat with an admission token.
func (h *testServer) claimAdmitted(eventID, holder, token, seat string) reply {
	h.Helper()
	return h.claim(eventID, holder, `"seat_ids":["`+seat+`"]`, "Admission-Token: "+token)
}

func TestQueueCalls(t *testing.T) {
	h := newServer(t, withRoom, withFaults)
	h.queueUp(0)
	h.post(testQueue, `{"holder_id":"ann","tier":"gold","nights":["b","a"],"invitation":"season 17"}`)
	h.asked("Join", engine.JoinRequest{EventID: testEventID, HolderID: "ann", Tier: "gold", Nights: []string{"b", "a"}, Invitation: "season 17"})
	a := h.post(testQueue, `{"holder_id":"ann"}`).is(201).fields(fields{"state": "waiting", "position": 1, "ahead": 0})
	path := "/v1/queue/" + a.str("ticket")
	a.hasHeader("Location", path).hasHeader("Cache-Control", "no-store")

	h.get(path + "?consistency=linearizable").is(200)
	h.get("/v1/queue/tick_7").fails(404, "unknown_ticket")
	h.delete("/v1/queue/tick_7").fails(404, "unknown_ticket")
	for range 2 {
		h.delete(path, "Idempotency-Key: a").is(204)
	}
	h.get(path).is(200).field("state", "left")
}

func TestVerifyAdmission(t *testing.T) {
	h := newServer(t, withRoom, withFaults)
	place := h.post(testQueue, `{"holder_id":"ann"}`).is(201).field("state", "admitted")
	token := place.str("admission_token")
	a := h.post("/v1/admissions", fmt.Sprintf(`{"event_id":%q,"holder_id":"ann","admission_token":%q,"start":true}`, testEventID, token)).is(200).
		fields(fields{"valid": true, "ticket": place.at("ticket"), "event_id": testEventID, "session_started": true})
	a.require(strings.HasSuffix(a.str("expires_at"), "Z"), "want expires_at in UTC")
	h.asked("VerifyAdmission", engine.VerifyRequest{EventID: testEventID, HolderID: "ann", Token: token, Start: true})
}

func TestRedirects(t *testing.T) {
	h := newServer(t, withRoom, withClock)
	ticket := h.queueUp(1)[0]
	ask := func(to string) reply { return h.get("/v1/queue/" + ticket + "?return_url=" + url.QueryEscape(to)) }
	join := func(path, to string) reply { return h.post(path, fmt.Sprintf(`{"holder_id":"h","return_url":%q}`, to)) }
	const shop = "https://shop.example/usher"
	ask(shop+"/x?a=1").is(200).field("redirect_url", nil) // not admitted yet
	for _, bad := range []string{"https://evil.example/usher", shop + "x", "/usher", shop + "?usher_token=mine", shop + "?a=%"} {
		ask(bad).invalid("return_url")
		join(testQueue, bad).invalid("return_url")
	}
	join(testQueue, shop).is(201) // the rejected requests took no place
	join("/v1/events/"+h.event("2030-05-02", "")+"/queue", shop).fails(404, "no_waiting_room")

	h.admitNext()
	h.clock.Advance(time.Second)
	added := "usher_token=" + ask(shop).present("admission_token").str("admission_token") + "&usher_ticket=" + ticket
	for given, want := range map[string]string{"": "?", "?": "?", "/?a=1": "/?a=1&", "/?a=1&": "/?a=1&"} {
		ask(shop+given).is(200).field("redirect_url", shop+want+added)
	}
}

func TestRoomCalls(t *testing.T) {
	h := newServer(t, withRoom, withClock, eventSpec(func(s *engine.EventSpec) { s.WaitingRoom.Pace = "auto" }))
	h.queueUp(3)
	h.get(testRoom).is(200).fields(fields{"waiting": 3, "state": "open", "events": []string{testEventID}})
	changed := fields{"max_active": 5, "new_per_minute": 8, "pace": 7}
	h.patch(testRoom, `{"max_active":5,"new_per_minute":8,"pace":7,"state":"paused","reason":"Rain.","rotate_key":true}`).is(200).
		fields(changed).field("state", "paused").field("reason", "Rain.")
	h.patch(testRoom, `{"state":"draining"}`).is(200).fields(changed).field("state", "draining")
	h.put(testRoom, `{}`).fails(405, "method_not_allowed")
	if keys := h.roomKeys(testEventID); len(keys) != 2 {
		t.Errorf("%d keys after one rotation", len(keys))
	}
}

func TestRoomKeysAreForOperators(t *testing.T) {
	h := newServer(t, withRoom)
	const path = "/rooms/" + testEventID + "/keys"
	key := base64.StdEncoding.EncodeToString(must(h.engine.Rooms().RoomKeys(t.Context(), testEventID))[0].Key)
	h.ops().get(path).lacksOperator().lacks(key)
	h.ops().get(path, asOperator).is(200).equals(`[{"no":1,"key":"` + key + `"}]` + "\n")
	h.unchecked().get(path).fails(404, "not_found")
	h.ops().get("/rooms/"+h.event("2030-05-02", "")+"/keys", asOperator).fails(404, "no_waiting_room")
}

var errDisk = errors.New("the disk has failed")

// TestTheLogKeepsTicketsSecret checks that tickets are not logged. Anyone who has a ticket gets its admission token,
// and many people read logs.
func TestTheLogKeepsTicketsSecret(t *testing.T) {
	var log lines
	broken := failsWith(errDisk)
	h := newServer(t, withRoom, logTo(&log), answering(map[string]answer{
		"GET /v1/queue/{ticket}": broken, "DELETE /v1/queue/{ticket}": broken, "GET /v1/events/{event_id}/room": broken,
	}))
	ticket := h.queueUp(1)[0]
	for _, a := range []reply{h.get("/v1/queue/" + ticket), h.delete("/v1/queue/" + ticket), h.get(testRoom)} {
		a.fails(500, "internal")
	}
	h.eventually("the lines about the failures", func() bool { return len(log.with(errDisk.Error())) >= 3 })
	text := log.String()
	if strings.Contains(text, ticket) {
		t.Errorf("a ticket is in the log:\n%s", text)
	}
	if strings.Count(text, errDisk.Error()) != 3 || !strings.Contains(text, "/v1/queue/{ticket}") || !strings.Contains(text, testEventID) {
		t.Errorf("the log does not say what failed:\n%s", text)
	}
}

// TestRoomFromLobbyToBooking follows three buyers, of whom only one at a time may be in the shop, through lobby, draw, line,
// admission, hold and booking.
func TestRoomFromLobbyToBooking(t *testing.T) {
	h := newServer(t, withLobby, withClock)
	h.server.live.Timing.Room = time.Millisecond
	commitment := h.get(testRoom+"/draw").is(200).field("done", false).field("seed", nil).hasHeader("Cache-Control", neverStored).str("commitment")
	h.get(testRoom+"/entrants").fails(409, "draw_not_done")
	followers := map[string]*client{}
	tickets := map[string]string{}
	for _, who := range []string{"ann", "bob", "cid"} {
		join := fmt.Sprintf(`{"holder_id":%q}`, who)
		tickets[who] = h.post(testQueue, join).is(201).str("ticket")
		h.post(testQueue, join).is(200).fields(fields{"ticket": tickets[who], "state": "lobby", "position": nil})
		followers[who] = h.dial(live.ProtocolBin)
		followers[who].follow(1, "ticket", tickets[who]).field("state", "lobby").present("opens_at")
	}

	h.clock.Advance(20 * time.Second)
	left := maps.Clone(tickets)
	for turn := range 3 {
		h.clock.Advance(time.Second)
		var who, token string
		for holder, ticket := range left {
			if a := h.get("/v1/queue/" + ticket).is(200); a.str("state") == "admitted" {
				who = holder
				token = a.str("admission_token")
			}
		}
		delete(left, who)
		if who == "" {
			t.Fatal("nobody is admitted")
		}
		followers[who].skipTo("queue.state", "admitted").field("queue.admission_token", token).field("queue.ticket", tickets[who])
		for other := range left {
			h.claimAdmitted(testEventID, other, token, "s9").fails(403, "admission_foreign")
		}
		hold := h.claimAdmitted(testEventID, who, token, fmt.Sprint("s", turn)).is(201)
		h.post("/v1/admissions", fmt.Sprintf(`{"event_id":%q,"holder_id":%q,"admission_token":%q}`, testEventID, who, token)).is(200)
		h.pay(hold.str("hold_id")).is(201)
		followers[who].skipTo("queue.state", "left").field("queue.reason", "booked")
		h.claimAdmitted(testEventID, who, token, "s9").fails(403, "admission_replayed")
	}
	h.checkDraw(commitment, tickets)
	h.get(testRoom).is(200).fields(fields{"joined": 3, "over": 3, "phase": "line"})
}

// checkDraw verifies the draw as anyone can. The seed must match the commitment, and the list must be complete.
func (h *testServer) checkDraw(commitment string, tickets map[string]string) {
	h.Helper()
	draw := h.get(testRoom+"/draw").is(200).field("commitment", commitment)
	draw.field("commitment", fmt.Sprintf("%x", sha256.Sum256(must(hex.DecodeString(draw.str("seed"))))))
	draw.require(strings.HasSuffix(draw.str("at"), "Z") && strings.Contains(draw.header.Get("Cache-Control"), "public"), "want UTC, and a cacheable response")
	rows := csvOf(h.get(testRoom + "/entrants"))
	if len(rows) != 1+len(tickets) || strings.Join(rows[0], ",") != "entrant,tier,place" {
		h.Fatalf("the list: %v", rows)
	}
	places := map[string]string{}
	ids := []byte{}
	for _, row := range rows[1:] {
		ids = append(ids, must(hex.DecodeString(row[0]))...)
		places[row[0]] = row[2]
	}
	draw.field("digest", fmt.Sprintf("%x", sha256.Sum256(ids))).require(len(ids) == 16*len(tickets), "want 16 bytes for each entrant")
	for _, ticket := range tickets {
		a := h.get("/v1/queue/" + ticket).is(200)
		a.field("drawn_place", places[a.str("entrant")])
	}
}

// TestPlacesWithoutSeats checks that people in line learn that no seats are left, and later that the sale is over.
func TestPlacesWithoutSeats(t *testing.T) {
	h := newServer(t, seats(2), withRoom, withClock, eventSpec(func(s *engine.EventSpec) { s.OffsaleAt = new(time.Now().Add(time.Minute)) }))
	h.block(0, 1)
	path := h.post(testQueue, `{"holder_id":"ann"}`).is(201).location()
	h.settled(path).field("nothing_left", true).field("state", "waiting")
	h.clock.Advance(2 * time.Minute)
	h.settled(path).field("sale_over", true).field("state", "waiting")
}

// TestRoomOfASeries checks that a holder has one place and one admission for all nights of a series, with the wanted
// nights in order.
func TestRoomOfASeries(t *testing.T) {
	h := newServer(t)
	const room = `{"max_active":5,"new_per_minute":6000,"tiers":{"gold":"1:1"}}`
	first, path := h.roomEvent("2031-02-01", `,"series":"run"`, room)
	second, other := h.roomEvent("2031-02-02", `,"series":"run"`, room)
	alone, apart := h.roomEvent("2031-02-03", `,"series":"run"`, `{"max_active":1,"new_per_minute":60,"scope":"event"}`)
	spec := `{"venue_id":"hall","event_date":"2031-02-04","chart_id":"hall"%s,"waiting_room":{"max_active":6,"new_per_minute":6000%s}}`
	for _, x := range []struct{ series, room, field string }{
		{`,"series":"run"`, "", "waiting_room"}, {"", `,"scope":"series"`, "waiting_room.scope"},
		{"", `,"return_urls":["http://shop.example"]`, "waiting_room.return_urls[0]"}, {"", `,"return_urls":["https://shop.example/?a"]`, "waiting_room.return_urls[0]"},
	} {
		h.post("/v1/events", fmt.Sprintf(spec, x.series, x.room)).invalid(x.field)
	}
	a := h.post(path+"/queue", fmt.Sprintf(`{"holder_id":"ann","tier":"gold","nights":[%q,%q]}`, second, first)).is(201)
	a.fields(fields{"event_id": second, "events": fmt.Sprint([]string{second, first}), "tier": "gold", "state": "admitted"})
	h.post(other+"/queue", `{"holder_id":"ann"}`).is(200).field("ticket", a.at("ticket"))
	token := a.str("admission_token")
	h.claimAdmitted(first, "ann", token, "s1").is(201)
	h.claimAdmitted(second, "ann", token, "s1").is(201)
	h.get("/v1/queue/"+a.str("ticket")).is(200).field("session_started", true)
	h.post("/v1/admissions", fmt.Sprintf(`{"event_id":%q,"admission_token":%q}`, first, token)).is(200).field("tier", "gold")
	h.claimAdmitted(alone, "ann", token, "s1").fails(403, "admission_foreign")
	for _, bad := range []string{`"tier":"silver"`, fmt.Sprintf(`"nights":[%q]`, alone), fmt.Sprintf(`"nights":[%q,%q]`, first, first)} {
		h.post(path+"/queue", fmt.Sprintf(`{"holder_id":"bob",%s}`, bad)).fails(400, "bad_request")
	}
	h.delete("/v1/queue/" + a.str("ticket")).is(204)
	h.claimAdmitted(first, "ann", token, "s2").fails(403, "admission_replayed")

	h.patch(apart+"/room", `{"state":"paused","reason":"Rain."}`).is(200)
	h.post(apart+"/queue", `{"holder_id":"bob"}`).is(201).fields(fields{"paused": true, "paused_reason": "Rain.", "eta_seconds": nil, "position": "1"})
	h.patch(apart+"/room", `{"state":"closed"}`).is(200)
	h.post(apart+"/queue", `{"holder_id":"cid"}`).fails(409, "room_closed")
	h.post(testQueue, `{"holder_id":"cid"}`).fails(404, "no_waiting_room")
	h.patch(apart+"/room", `{"pace":5}`).fails(400, "bad_request")
	h.get("/v1/queue/tick_forged").fails(404, "unknown_ticket")
}

func invitedOnly(s *setup) {
	s.event.WaitingRoom = &engine.WaitingRoom{MaxActive: 10, NewPerMinute: 600, InvitedOnly: true}
}

func TestInvitations(t *testing.T) {
	h := newServer(t, invitedOnly)
	const path, asCSV = testInvitations, "Content-Type: text/csv"
	const counted = path + "?allow_guessable=true"
	h.post(counted, "Code;Seats\r\nseason 17;1\r\nseason 18;\r\n", asCSV).is(200).field("added", 2)
	h.post(path, `[{"code":"season 17","seats":2}]`).is(200).field("added", 0).field("changed", 1)
	token := h.post(testQueue, `{"holder_id":"=ada","invitation":"season 17"}`).is(201).str("admission_token")
	h.claimAdmitted(testEventID, "=ada", token, "s1").is(201)

	next := h.get(path+"?limit=1").is(200).field("items", "[map[code:season 17 holder_id:=ada holder_seats:1 seats:2]]").str("next")
	h.get(path+"?after="+next).is(200).field("items", "[map[code:season 18]]").field("next", nil)
	for _, a := range []reply{h.get(path + "?format=csv"), h.get(path, "Accept: text/csv")} {
		a.is(200).equals("code,seats,holder_id,holder_seats\nseason 17,2,'=ada,1\nseason 18,,,\n")
	}
	h.get(path + "?format=csv&limit=1").invalid("limit")
	h.get(path + "?format=ndjson").invalid("format")
	h.get(path, "Accept: image/png").fails(406, "not_acceptable")
	h.delete(path + "/season%2018").is(204)
	h.delete(path+"/abcd").fails(404, "unknown_invitation")
	h.post(testQueue, `{"holder_id":"bob","invitation":"season 18"}`).fails(403, "invitation_invalid")
	h.post(testQueue, `{"holder_id":"bob","invitation":"season 17"}`).fails(403, "invitation_used")

	// The server makes the codes that a request leaves out.
	made := h.post(counted, `[{"code":"season 19","seats":2},{"seats":3},{}]`, "Idempotency-Key: k").is(200).count("made", 2).
		fields(fields{"added": 3, "changed": 0, "made.0.seats": 3, "made.1.seats": nil})
	h.post(counted, `[{"code":"season 19","seats":2},{"seats":3},{}]`, "Idempotency-Key: k").is(200).field("made", made.at("made"))
	h.post(path+"?seats=7", `[{"seats":5},{}]`).is(200).field("made.0.seats", 5).field("made.1.seats", 7)
	h.post(path, `{"count":2,"seats":5}`).is(200).count("made", 2).field("made.0.seats", 5).field("made.1.seats", 5)
	h.post(path, "codes\nabcd", asCSV).fails(400, "bad_request")
	h.post(path, "<codes/>", "Content-Type: text/xml").fails(415, "unsupported_media_type")
}

// TestInvitedOnly follows an invited buyer to the limit of the invitation.
func TestInvitedOnly(t *testing.T) {
	h := newServer(t)
	event, path := h.roomEvent("2030-07-01", "", `{"max_active":10,"new_per_minute":600,"invited_only":true}`)
	h.get(path).field("waiting_room.invited_only", true)
	h.post(path+"/room/invitations", "code,seats\nseason 17,1\nlate comer,2,3,4\n", "Content-Type: text/csv").is(200)
	for _, lines := range []string{"season 17,1\nSEASON-17,2", "season 17,1\nab c,2"} {
		h.post(path+"/room/invitations", "code,seats\n"+lines, "Content-Type: text/csv").fails(400, "bad_request").has("line 3")
	}
	h.post(path+"/queue", `{"holder_id":"ann"}`).fails(403, "invitation_required")
	token := h.post(path+"/queue", `{"holder_id":"ann","invitation":"Season-17"}`).is(201).str("admission_token")
	h.claim(event, "ann", `"seat_ids":["s1","s2"]`, "Admission-Token: "+token).fails(409, "limit_exceeded").field("limit", 1).field("has", 0)
	h.get(path+"/room").is(200).field("invitations", "map[total:2 used:1]")
}
