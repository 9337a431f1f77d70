package transport

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
)

// withFansPresale has a presale of all seats that begins in 20 seconds, an hour before the general sale.
func withFansPresale(s *setup) {
	withRoom(s)
	s.event.OnsaleAt = new(time.Now().Add(time.Hour))
	s.event.WaitingRoom.FirstUseSeconds = 600
	from := time.Now().Add(20 * time.Second).Format(time.RFC3339)
	s.event.Channels = map[string]engine.Channel{"fans": {Key: "fans-only", Presale: &engine.Presale{From: from, AllSeats: true}}}
}

// TestARequestIsFollowedThroughAPresale goes from the lobby to a changed hold.
func TestARequestIsFollowedThroughAPresale(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withFansPresale)
		general := h.dial("")
		general.follow(1, "ticket", h.queueUp(2)[0])
		general.next("queue").field("line_id", nil)
		joined := h.post(testEvent+"/queue", `{"holder_id":"ann","channel_key":"fans-only"}`).is(201)
		place := "/v1/queue/" + joined.str("ticket")
		line := joined.str("line_id")
		room := testRoom + "?line=" + line
		h.patch(room, `{"state":"paused"}`).is(200)
		h.get(testRoom + "/progress").fields(fields{"in_lobby": 2, "line_id": nil})
		h.get(testRoom + "/progress?line=" + line).fields(fields{"in_lobby": 1, "line_id": line})

		c, holder := h.dial(""), h.dial("")
		holder.subscribeHolder(1, "ann").response(1, "holder")
		c.follow(1, "ticket", joined.str("ticket")).field("channel", "fans")
		c.next("queue").fields(fields{"ticket": nil, "line_id": line})
		told := func(path string, want any) reply {
			t.Helper()
			start := time.Now()
			h.get(place).field(path, want)
			q := c.next("queue").fields(fields{path: want, "channel": "fans", "line_id": line})
			return q.require(time.Since(start) < 2*time.Second, "it took %v", time.Since(start))
		}
		h.put(place+"/request", `{"quantity":3,"categories":["gold"]}`).is(200)
		told("request.quantity", 3)
		must(h.engine.Join(t.Context(), engine.JoinRequest{EventID: testEventID, HolderID: "ann", ChannelKey: "fans-only", Email: "ann@example.com"}))
		told("has_email", true)
		c.checkQuiet()

		time.Sleep(20 * time.Second)
		c.skipTo("queue.state", "waiting").part("queue").count("request.categories", 1).fields(fields{"has_email": true, "line_id": line})
		h.patch(room, `{"message":"Soon."}`).is(200)
		c.skipTo("announcement.line_id", line)
		h.get(testRoom+"/draw").field("seed", nil)
		h.get(testRoom + "/draw?line=" + line).present("seed")
		h.get(testRoom + "/draw/" + h.get(testRoom+"/progress?line="+line).str("draw_id") + "/0").is(200)
		h.delete(place + "/request").is(200)
		told("request", nil)
		h.put(place+"/request", `{"quantity":2}`).is(200)
		told("request.quantity", 2)

		h.patch(room, `{"state":"open"}`).is(200)
		id := c.skipTo("queue.state", "admitted").present("queue.hold_id").str("queue.hold_id")
		holder.checkQuiet()
		hold := h.post("/v1/reservations/"+id+"/accept", `{"holder_id":"ann"}`).is(200)
		admission := "Admission-Token: " + told("session_started", true).str("admission_token")
		holder.response(1, "holder").present("holds." + id)
		changed := h.patch("/v1/reservations/"+id, `{"fencing_token":`+hold.str("fencing_token")+`,"channel_key":"fans-only","seat_ids":["s0"]}`, admission).is(200)
		told("hold_id", changed.str("hold_id"))
		h.claim(testEventID, "ann", `"channel_key":"fans-only","seat_ids":["s1"]`, admission).is(201)
		general.checkQuiet()
	})
}

func TestAFollowedOfferIsExtendedWhenItIsAccepted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withRoom)
		id := h.post(testEvent+"/queue", `{"holder_id":"ann","request":{"quantity":1}}`).is(201).str("hold_id")
		c := h.dial("")
		c.follow(1, "hold_id", id)
		c.checkQuiet()
		hold := must(h.engine.HoldByID(engine.WithCaller(t.Context(), engine.BuyerCaller("ann")), id))
		c.next("hold").field("expires_at", hold.ExpiresAt.UTC().Format(time.RFC3339Nano))
	})
}

func TestAFollowedEntryHasItsChoices(t *testing.T) {
	h := newServer(t)
	h.claim(testEventID, "sue", `"best":{"quantity":20,"adjacent":false}`).is(201)
	entry := h.post(testEvent+"/waitlist", `{"holder_id":"ann","quantity":1,"categories":["gold"],"max_price":{"amount":99000,"currency":"EUR"}}`).is(201)
	h.dial("").follow(1, "entry_id", entry.str("entry_id")).fields(fields{"choices.categories": "[gold]", "choices.max_price.amount": 99000})
}
