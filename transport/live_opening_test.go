package transport

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

// openPage sends what a waiting buyer's page does. The batch shares the id of its first request, whose response so has it checked
// against the description.
func (h *testServer) openPage(header, holder, ticket string) *client {
	c := h.dial(live.ProtocolBin)
	c.send(`{"id":1,"batch":[{"id":1,"auth":{"token":%q}},{"id":2,"subscribe":{"ticket":%q}},
		{"id":3,"subscribe":{"event_id":%[3]q,"topic":"settings"}},{"id":4,"subscribe":{"event_id":%[3]q,"topic":"holder","holder_id":%q}}]}`,
		strings.TrimPrefix(header, "Authorization: Bearer "), ticket, testEventID, holder)
	return c
}

func TestAWebsocketOpensInOneStep(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		tickets := n.queueUp(2)
		for i, h := range []*testServer{n.testServer, g} {
			forged := h.openPage(n.buyer("ann")+"x", "ann", tickets[i])
			forged.rejected(1, "unauthenticated")
			forged.rejected(2, "unauthenticated")
			forged.skipTo("id", 4).field("error.code", "unauthenticated")

			lost := h.openPage(n.buyer("bob"), "bob", "none")
			lost.response(1, "caller")
			lost.rejected(2, "unknown_ticket")
			lost.response(3, "settings")

			holder := []string{"h0", "h1"}[i]
			c := h.openPage(n.buyer(holder), holder, tickets[i])
			c.response(1, "caller").field("holder_id", holder)
			c.response(2, "queue").field("position", 1)
			c.response(3, "settings").field("event_id", testEventID)
			c.skipTo("id", 4).field("holder.holder_id", holder)
			n.admitNext()
			c.skipTo("queue.state", "admitted").present("queue.admission_token")
		}
	}, withRoom)
}

func TestBatchesOfRequestsKeepTheLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newServer(t).dial("")
		const request = `{"id":2,"unsubscribe":{"event_id":"e"}}`
		list := func(n int) string { return "[" + request + strings.Repeat(","+request, n-1) + "]" }
		for _, batch := range []string{"[]", request, list(65), list(1) + `,"auth":{"token":"t"}`} {
			c.send(`{"id":1,"batch":%s}`, batch)
			c.response(1, "error")
		}
		c.send(`{"id":1,"batch":[7,{"id":3,"call":"GET /v1/caller"},{"id":4,"batch":%s},%s]}`, list(1), request)
		c.next("error")
		c.rejected(3, "bad_request")
		c.rejected(4, "bad_request")
		c.response(2, "ok")

		start := time.Now()
		for range 3 {
			c.send(`{"id":1,"batch":%s}`, list(64))
			for range 64 {
				c.response(2, "ok")
			}
		}
		if took := time.Since(start); took < 4*time.Second {
			t.Errorf("192 requests took only %v", took)
		}
		c.send(`{"id":1,"batch":[%s0]}`, strings.Repeat("0,", live.MaxMalformed))
		c.closedWith(live.CloseMisuse)
	})
}

func TestAHolderDelaysNoOtherRequest(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		g.dial("").followSettings(1)
		g.dial("", n.buyer("bob")).subscribeHolder(1, "bob").response(1, "holder") // the node has just polled
		c := g.dial("", n.buyer("ann")).subscribeHolder(1, "ann")
		c.unsubscribe(2, "event_id", "none")
		c.response(1, "holder")

		c = g.dial("", n.shop)
		c.send(`{"id":1,"subscribe":{"event_id":"none:2030-01-01:20:00","topic":"holder","holder_id":"ann"}}`)
		c.rejected(1, "unknown_event")
	})
}

func TestSettingsThatChangeRightAfterTheResponse(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		for i := range 5 {
			c := g.dial("")
			c.followSettings(1)
			g.patch(testEvent, fmt.Sprintf(`{"name":"Part %d"}`, i), n.shop).is(200)
			g.dial("").followSettings(1) // makes the mirror catch up before the hub's next tick
			c.next("settings").field("event.name", fmt.Sprint("Part ", i))
		}
	})
}

func TestASlowTokenDelaysNoOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, config(func(c *Config) {
			c.Callers = func(r *http.Request) (engine.Caller, error) {
				token := strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
				switch token {
				case "edge":
					return engine.Caller{Identity: &access.Identity{Role: access.Gateway}}, nil
				case "slow":
					<-r.Context().Done()
				}
				return engine.BuyerCaller(token), nil
			}
		}))
		g := h.gateway(newNetwork().plug("a", h), "edge", "a")
		slow := g.dial("")
		quick := g.dial("")
		start := time.Now()
		slow.authenticate(1, "slow")
		quick.authenticate(1, "ann").response(1, "caller").field("holder_id", "ann")
		if took := time.Since(start); took > 50*time.Millisecond {
			t.Errorf("it took %v", took)
		}
		slow.rejected(1, "no_quorum")
	})
}
