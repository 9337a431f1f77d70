package transport

import (
	"fmt"
	"net/http"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/gateway/upstream"
)

func TestGatewayServesBuyersWhileJoinsPileUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newKeyedNode(t, withFaults)
		g := n.gateway(n.net, n.relay, "a")
		entered, _ := n.faults.stall("Join")
		shop := link.Client{Authorization: strings.TrimPrefix(n.shop, "Authorization: ")}
		join := &link.Call{Client: shop.Encode(), Method: "POST", Target: testQueue, Header: http.Header{"Content-Type": {"application/json"}}, Body: `{"holder_id":"ann"}`}
		fillHalf := func(from netip.Addr) {
			for range upstream.MaxInFlight / 2 {
				go g.server.mirrors.Upstream.Call(t.Context(), upstream.Join, from, join)
			}
			for range upstream.MaxInFlight / 2 {
				<-entered
			}
		}
		fillHalf(netip.MustParseAddr("192.0.2.1"))
		g.post(testQueue, `{}`, n.buyer("bob"), fromAddress("192.0.2.1")).fails(503, "overloaded") // one address gets no more
		fillHalf(netip.Addr{})
		g.post(testQueue, `{}`, n.buyer("bob")).fails(503, "overloaded").field("outcome", "not_applied").hasHeader("Retry-After", "1")
		g.post("/v1/reservations", reservation("s1"), n.buyer("ann")).is(201)
	})
}

func TestGatewayBatchesGrowWithTheBacklog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newKeyedNode(t, withFaults)
		g := n.gateway(n.net, n.relay, "a")
		n.faults.stall("Join")
		shop := link.Client{Authorization: strings.TrimPrefix(n.shop, "Authorization: ")}
		join := &link.Call{Client: shop.Encode(), Method: "POST", Target: testQueue, Header: http.Header{"Content-Type": {"application/json"}}, Body: `{"holder_id":"ann"}`}
		batchesFor := func(calls int, class upstream.Class) int { // ten calls each millisecond, none of which ends
			before := g.counter("usher_gateway_batches_total")
			for range calls {
				go g.server.mirrors.Upstream.Call(t.Context(), class, netip.Addr{}, join)
				time.Sleep(100 * time.Microsecond)
			}
			return g.counter("usher_gateway_batches_total") - before
		}
		if got := batchesFor(10, upstream.Write); got != 10 {
			t.Errorf("on an idle link, 10 calls went in %d batches, want each at once", got)
		}
		batchesFor(200, upstream.Join)
		if got := batchesFor(1600, upstream.Join); got < 3 || got > 5 {
			t.Errorf("on a busy link, the calls of 160 ms went in %d batches, want one every 40 ms", got)
		}
	})
}

func TestGatewayLetsLimitedJoinersBuy(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		ann := n.buyer("ann")
		g.post(testEvent+"/waitlist", `{"quantity":1}`, ann).fails(409, "seats_left")
		g.post(testEvent+"/waitlist", `{"quantity":1}`, ann).fails(429, "rate_limited")
		g.post("/v1/reservations", reservation("s1"), ann).is(201)
	}, config(func(c *Config) { c.Limits.Callers.HolderJoins = 1 }))
}

func TestGatewayLimitsWhatOneBuyerFollows(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newKeyedNode(t)
		g := n.gateway(n.net, n.relay, "a")
		ann := n.buyer("ann")
		var holds []string
		for i := range 8 {
			holds = append(holds, n.post("/v1/reservations", reservation(fmt.Sprint("s", i)), n.shop).is(201).str("hold_id"))
		}
		var last *client
		for range 16 {
			last = g.dial("", ann)
			for id, hold := range holds {
				last.follow(id, "hold_id", hold)
			}
		}
		c := g.dial("", ann)
		c.send(`{"id":1,"subscribe":{"hold_id":%q}}`, holds[0])
		c.rejected(1, "overloaded")
		g.dial("", n.shop).follow(1, "hold_id", holds[0])
		last.unsubscribe(9, "hold_id", holds[0])
		c.send(`{"id":2,"subscribe":{"hold_id":%q}%*s}`, holds[0], 100_000, "")
		c.rejected(2, "too_large")
		c.follow(3, "hold_id", holds[0])
	})
}
