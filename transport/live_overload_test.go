package transport

import (
	"strconv"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/live"
)

func TestFullServerPrefersTheFrontOfTheLine(t *testing.T) {
	h := newServer(t, withRoom, config(func(c *Config) { c.Limits.Connections = 200 }))
	tickets := h.queueUp(1001)
	admitted := must(h.engine.Join(h.Context(), engine.JoinRequest{EventID: testEventID, HolderID: "first"})).Ticket
	shop := h.keyOf(access.Shop)
	watcher := h.follower(live.ProtocolJSON)
	others := must(h.server.pipeline.Budget.Sockets.Take(limits.PartyOf(engine.Caller{Identity: &access.Identity{Role: access.Nobody}}), 189))

	h.dialStatus(503, live.ProtocolJSON)
	waits := map[int]bool{}
	for range 30 {
		r := h.get("/v1/live").fails(503, "overloaded")
		wait := must(strconv.Atoi(r.header.Get("Retry-After")))
		r.require(wait >= 5 && wait <= 15, "want a wait of 5 to 15 s")
		waits[wait] = true
	}
	if len(waits) < 3 {
		t.Errorf("all return after %v seconds", waits)
	}

	with := func(ticket string) string { return live.ProtocolJSON + " " + live.TicketPrefix + ticket }
	h.dialStatus(503, with("invalid"))
	h.dialStatus(503, with(tickets[1000]))
	h.dialStatus(101, with(tickets[999]))
	buyer := h.dial(with(admitted))
	for _, status := range []int{101, 101, 503} {
		h.dialStatus(status, with(admitted))
	}
	buyer.ws.Close()
	h.eventually("the ticket has a slot again", func() bool { c, _ := h.tryDial(with(admitted)); return c != nil })
	h.dialStatus(101, "", shop)

	watcher.until(h.block(1))
	others.Release()
	h.get("/v1/live").fails(426, "upgrade_required")
	h.dialStatus(101, with("invalid"))
}
