package transport

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/live"
	"github.com/usherhq/usher/transport/internal/testutil"
)

// withRoom gives the test event a waiting room that admits one holder at a time.
func withRoom(s *setup) {
	s.event.WaitingRoom = &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 6000, ReturnURLs: []string{"https://shop.example/usher"}}
}

// withLobby is withRoom for a sale that begins in 20 seconds.
func withLobby(s *setup) {
	withRoom(s)
	s.event.OnsaleAt = new(time.Now().Add(20 * time.Second))
}

// queueUp lets the holders h0, h1, … join the test event's waiting room, and returns their tickets. If the sale has begun, a
// holder before them takes the only admission.
func (h *testServer) queueUp(n int) (tickets []string) {
	if room := must(h.engine.Rooms().Room(h.Context(), testEventID)); room.Phase == "line" {
		must(h.engine.Join(h.Context(), engine.JoinRequest{EventID: testEventID, HolderID: "first"}))
	}
	joins := make([]engine.JoinRequest, n)
	for i := range joins {
		joins[i].HolderID = fmt.Sprint("h", i)
	}
	for _, joined := range must(h.engine.JoinMany(h.Context(), testEventID, joins)) {
		tickets = append(tickets, joined.Ticket)
	}
	return tickets
}

// admitNext makes room for one more holder.
func (h *testServer) admitNext() {
	active := must(h.engine.Rooms().Room(h.Context(), testEventID)).MaxActive
	must(h.engine.Rooms().SetRoom(h.Context(), testEventID, engine.RoomChange{MaxActive: new(active + 1)}))
}

// editPlaces changes each place that the engine reports to a websocket.
func (h *testServer) editPlaces(edit func(*engine.Place)) {
	h.faults.stub("Place", func(p engine.Place) (engine.Place, error) {
		edit(&p)
		return p, nil
	})
}

func (h *testServer) awaitNoHubs() {
	h.Helper()
	h.eventually("no waiting room is followed", func() bool { return h.server.live.HubCount() == 0 })
}

func TestATicketIsFollowed(t *testing.T) {
	bothProtocols(t, func(t *testing.T, protocol string) {
		h := newServer(t, withRoom)
		ticket := h.queueUp(3)[2]
		c := h.dial(protocol)
		c.follow(7, "ticket", ticket).fields(fields{"ticket": ticket, "state": "waiting", "position": 3, "ahead": 2, "milestone": nil, "admission_token": nil})
		h.admitNext()
		c.next("queue").field("position", 2).field("milestone", nil) // was among the next ten from the beginning
		h.admitNext()
		c.next("queue").field("position", 1).field("milestone", "next")
		h.admitNext()
		q := c.next("queue").field("state", "admitted").field("position", nil).present("admission_token")
		q.require(strings.HasSuffix(q.str("expires_at"), "Z"), "want expires_at in UTC")

		hold := h.claim(testEventID, "h2", `"seat_ids":["s1"]`, "Admission-Token: "+q.str("admission_token")).is(201)
		c.next("queue").field("session_started", true).field("expires_at", h.get("/v1/queue/"+ticket).at("expires_at"))
		h.pay(hold.str("hold_id")).is(201)
		c.next("queue").field("state", "left").field("reason", "booked")
		h.patch(testRoom, `{"state":"paused"}`).is(200) // nothing is sent after the last frame
		c.checkQuiet()
	})
}

// TestAPlaceIsToldInFull checks what a place in a series has besides its position.
func TestAPlaceIsToldInFull(t *testing.T) {
	h := newServer(t, withRoom, withFaults)
	request := testutil.Filled[*engine.SeatRequest]()
	request.MaxPrice.Currency = "EUR"
	h.editPlaces(func(p *engine.Place) {
		p.Events = []string{testEventID}
		p.Tier = "gold"
		p.SaleOver = true
		p.Request = request
		p.NoHold = engine.NoHoldSeats
		p.TypesDropped = true
	})
	h.dial(live.ProtocolJSON).follow(1, "ticket", h.queueUp(1)[0]).count("events", 1).has(string(must(json.Marshal(request)))).
		fields(fields{"tier": "gold", "sale_over": true, "no_hold_reason": "no_seats", "types_dropped": true})
}

// TestOnlyTheTicketsFollowerGetsItsToken checks that the other clients in a waiting room are sent only frames about their
// own tickets.
func TestOnlyTheTicketsFollowerGetsItsToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withRoom)
		tickets := h.queueUp(2)
		mine, other := h.dial(live.ProtocolJSON), h.dial(live.ProtocolJSON)
		mine.follow(1, "ticket", tickets[0])
		other.follow(1, "ticket", tickets[1])
		h.admitNext()
		mine.next("queue").field("ticket", tickets[0]).present("admission_token")
		other.next("queue").fields(fields{"ticket": tickets[1], "position": 1, "admission_token": nil})
		other.checkQuiet()
	})
}

func TestTicketsThatAreOverOrUnknown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withRoom, withFaults, eventSpec(func(s *engine.EventSpec) { s.WaitingRoom.FirstUseSeconds = 2 }))
		tickets := h.queueUp(30)
		time.Sleep(6 * time.Second) // the first two admissions expire
		c := h.dial(live.ProtocolJSON)
		c.follow(1, "ticket", tickets[0]).field("state", "expired").field("reason", "not_used")
		c.follow(2, "ticket", tickets[29])
		h.faults.fail("Place", engine.ErrUnknownTicket) // the engine has forgotten the ticket
		h.faults.fail("Line", engine.ErrUnknownTicket)  // which a gateway learns from this call
		c.next("queue").fields(fields{"state": "left", "reason": live.ReasonUnknown, "ticket": tickets[29]}).lacks(`"server_time":"0001`)
		for id, ticket := range []string{tickets[0], tickets[29], "tick_99"} {
			c.unsubscribe(id, "ticket", ticket)
		}
		h.awaitNoHubs()
	})
}

func TestARoomsHubEndsWithItsLastFollower(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withRoom)
		tickets := h.queueUp(2)
		a, b := h.dial(live.ProtocolJSON), h.dial(live.ProtocolJSON)
		a.follow(1, "ticket", tickets[0])
		b.follow(1, "ticket", tickets[1])
		b.follow(2, "ticket", tickets[1]) // replaces the first subscription
		a.ws.Close()
		h.admitNext()
		b.skipTo("queue.position", 1)
		b.unsubscribe(2, "ticket", tickets[1])
		h.awaitNoHubs()

		b.follow(3, "ticket", tickets[1]) // starts a new hub
		h.admitNext()
		b.next("queue").field("state", "admitted")
	})
}

// TestTheLobbySharesOneFrame checks that everyone in a lobby is sent the same frame, without anything that belongs to
// one ticket.
func TestTheLobbySharesOneFrame(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withLobby, withFaults)
		tickets := h.queueUp(2)
		clients := []*client{h.dial(live.ProtocolJSON), h.dial(live.ProtocolJSON)}
		all := func(path string, want any, and fields) {
			t.Helper()
			for _, c := range clients {
				c.skipTo("queue."+path, want).part("queue").fields(and)
			}
		}
		for i, c := range clients {
			c.follow(1, "ticket", tickets[i]).fields(fields{"state": "lobby", "in_lobby": 2, "position": nil, "ticket": tickets[i]})
		}
		h.queueUp(7)
		all("in_lobby", 7, fields{"ticket": nil, "entrant": nil, "event_id": testEventID, "state": "lobby", "phase": "before"})
		h.patch(testRoom, `{"state":"paused","reason":"a broken gate"}`).is(200)
		all("paused", true, fields{"ticket": nil, "paused_reason": "a broken gate"})
		if !throughGateway { // a gateway has the phase from the progress document, which no stub reaches
			h.editPlaces(func(p *engine.Place) { p.Phase = "drawing" }) // a small draw takes no time
			all("phase", "drawing", fields{"state": "lobby"})
			h.faults.stub("Place", nil)
		}

		var drawn sync.WaitGroup
		for i, c := range clients {
			drawn.Go(func() {
				c.skipTo("queue.state", "waiting").part("queue").
					fields(fields{"ticket": tickets[i], "position": h.get("/v1/queue/" + tickets[i]).at("position"), "milestone": nil})
			})
		}
		drawn.Wait()
	})
}

// TestSharedFactsAreSentAtOnce has a follower so far back that its position is sent only every 15 seconds.
func TestSharedFactsAreSentAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, seats(2), withRoom)
		far := h.dial(live.ProtocolJSON)
		h.queueUp(10_009)
		far.follow(1, "ticket", h.post(testQueue, `{"holder_id":"last"}`).is(201).str("ticket"))
		start := time.Now()
		h.patch(testRoom, `{"state":"paused","reason":"Rain."}`).is(200)
		far.skipTo("queue.paused", true).field("queue.paused_reason", "Rain.").field("queue.position", 10_010)
		h.patch(testRoom, `{"state":"open"}`).is(200)
		far.next("queue").field("paused", nil)
		h.block(0, 1) // the waiting room's version does not change
		far.skipTo("queue.nothing_left", true)
		if took := time.Since(start); took > 5*time.Second {
			t.Errorf("three changes took %v of the bubble's time", took)
		}
	})
}

// TestAnUnreadableRoomIsReadAgain checks that followers stay connected while a waiting room cannot be read, and are
// then sent what has changed meanwhile.
func TestAnUnreadableRoomIsReadAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withRoom, withFaults)
		c := h.dial(live.ProtocolJSON)
		c.follow(1, "ticket", h.queueUp(1)[0])
		h.faults.fail("View", errDisk)
		h.faults.fail("Place", errDisk)
		h.admitNext()
		for _, method := range []string{"View", "Place"} {
			c.checkQuiet()
			h.faults.fail(method, nil)
		}
		c.next("queue").field("state", "admitted")
	})
}
