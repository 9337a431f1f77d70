package transport

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/transport/internal/live"
)

func (w *rightsWorld) drawChunk() asked {
	var id string
	enginetest.Eventually(w.h.T, "the draw is published", func() bool {
		id = must(w.e.Rooms().Progress(context.Background(), w.drawn)).DrawID
		return id != ""
	})
	return asked{path: "/v1/events/" + w.drawn + "/room/draw/" + id + "/0"}
}

// lobbyOf creates an event whose draw is in ten seconds, with a third of the people in a tier.
func (h *testServer) lobbyOf(people int) (path string, tickets []string) {
	const settings = `,"onsale_at":%q,"waiting_room":{"max_active":1,"new_per_minute":60,"tiers":{"gold":"1:1"}}`
	id := h.event("2030-06-01", fmt.Sprintf(settings, time.Now().Add(10*time.Second).Format(time.RFC3339)))
	joins := make([]engine.JoinRequest, people)
	for i := range joins {
		joins[i] = engine.JoinRequest{HolderID: fmt.Sprint("h", i), Tier: []string{"", "", "gold"}[i%3]}
	}
	for _, joined := range must(h.engine.JoinMany(context.Background(), id, joins)) {
		tickets = append(tickets, joined.Ticket)
	}
	return "/v1/events/" + id, tickets
}

func (h *testServer) afterTheDraw(event string) (d *progress.Document) {
	time.Sleep(15 * time.Second)
	h.get(event + "/room/progress").is(200).present("draw_id").decode(&d)
	return d
}

func TestTheDrawInChunks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		event, tickets := h.lobbyOf(1100)
		before := h.get(event+"/room/progress").field("draw_id", nil)
		h.post(event+"/queue", `{"holder_id":"ann"}`).is(201).field("epoch", before.str("epoch"))
		h.get("/v1/queue/"+tickets[0]).field("epoch", before.str("epoch"))
		h.get(event+"/room/draw/0/0").fails(409, "draw_not_done").hasHeader("Cache-Control", neverStored)
		must(0, h.engine.LeaveQueue(t.Context(), tickets[1]))

		d := h.afterTheDraw(event)
		must(0, h.engine.LeaveQueue(t.Context(), tickets[2]))
		h.post(event+"/queue", `{"holder_id":"late"}`).is(201).field("epoch", nil)
		c := h.behind(cloudflare)
		for _, ticket := range tickets {
			n, _ := progress.TicketNumber(ticket)
			chunk := c.get(d.ChunkPath(n)).is(200).hasHeader("Cache-Control", "public, max-age=31536000, immutable")
			if got, want := progress.DrawnPlace(chunk.body, n), must(h.engine.QueuePlace(t.Context(), ticket)).Drawn; got != want {
				t.Fatalf("ticket %d has place %d, but its chunk has %d", n, want, got)
			}
		}
		if last := h.get(d.ChunkPath(1101), "Accept: application/octet-stream").body; len(c.kept) != 2 || len(last) != 4*(1101-1024) {
			t.Errorf("%d chunks, of which the last has %d bytes", len(c.kept), len(last))
		}
		draw := strings.TrimSuffix(d.ChunkPath(1), "0")
		for _, path := range []string{draw + "2", draw + "-1", draw + "4194304", event + "/room/draw/other/0"} {
			h.unchecked().get(path).fails(404, "not_found").hasHeader("Cache-Control", neverStored)
		}
		for _, chunk := range []string{"00", "+1", "x", "99999999999999999999"} {
			h.unchecked().get(draw + chunk).invalid("chunk")
		}
		h.unchecked().get(draw + "0?v=1").invalid("v")
	})
}

func TestARecreatedEventHasOtherChunks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		event, _ := h.lobbyOf(1100)
		old := h.afterTheDraw(event)
		h.get(old.ChunkPath(1)).is(200)
		h.delete(event).is(204)
		h.get(old.ChunkPath(1)).fails(404, "unknown_event")
		h.lobbyOf(1100)
		if d := h.afterTheDraw(event); d.DrawID == old.DrawID || d.Epoch == old.Epoch {
			t.Errorf("the new event has the old draw %s or epoch %s", d.DrawID, d.Epoch)
		}
		h.get(old.ChunkPath(1100)).fails(404, "not_found")
	})
}

func TestGatewayReadsEachChunkOnce(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		ctx := context.Background()
		opens := time.Now().Add(5 * time.Second)
		e := must(n.engine.CreateEvent(ctx, engine.EventSpec{
			VenueID: "hall", EventDate: "2030-06-01", ChartID: "hall", OnsaleAt: &opens, WaitingRoom: &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 60},
		}))
		must(n.engine.Rooms().SetRoom(ctx, e.EventID, engine.RoomChange{State: new("paused")}))
		event := "/v1/events/" + e.EventID
		c := g.dial(live.ProtocolJSON, n.shop)
		ticket := must(n.engine.Join(ctx, engine.JoinRequest{EventID: e.EventID, HolderID: "ann"})).Ticket
		c.follow(1, "ticket", ticket).field("state", "lobby").present("epoch")
		q := c.next("queue")
		for q.str("state") == "lobby" {
			q = c.next("queue")
		}
		q.field("drawn_place", 1)

		// The websocket's place came from the chunk, so only the event is revalidated.
		chunk := g.afterTheDraw(event).ChunkPath(1)
		for _, coding := range []string{"gzip", "zstd"} {
			time.Sleep(time.Second)
			before := g.callsUpstream()
			a := g.get(chunk, "Accept-Encoding: "+coding).is(200).equals("\x00\x00\x00\x01")
			a.require(g.callsUpstream() == before+1, "%d calls", g.callsUpstream()-before)
		}
		n.patch(event, `{"unpublished":true}`, n.shop).is(200)
		time.Sleep(time.Second)
		g.get(chunk).fails(404, "unknown_event")
		g.get(chunk, n.shop).is(200).hasHeader("Cache-Control", neverStored)
	})
}
