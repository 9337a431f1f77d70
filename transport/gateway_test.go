package transport

import (
	"encoding/base64"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/gateway/link"
	"github.com/usherhq/usher/transport/internal/live"
)

// keyedNode is a node "a" with keys, whose fields are Authorization headers.
type keyedNode struct {
	*testServer
	net                *network
	admin, shop, relay string
	shopID, relayID    string
	buyer              func(holder string) string
}

func newKeyedNode(t *testing.T, options ...option) *keyedNode {
	n := &keyedNode{testServer: newServer(t, options...)}
	n.net = newNetwork().plug("a", n.testServer)
	var signing string
	_, n.admin, _ = n.key(`{"name":"ops","role":"admin"}`)
	n.shopID, n.shop, signing = n.key(`{"name":"web","role":"shop"}`, n.admin)
	n.relayID, n.relay, _ = n.key(`{"name":"edge","role":"gateway"}`, n.admin)
	n.buyer = func(holder string) string { return bearer(n.shopID, signing, holder, forTestEvent) }
	return n
}

// atEachDepth runs a test in a bubble against a gateway, and against a gateway behind another one.
func atEachDepth(t *testing.T, test func(n *keyedNode, g *testServer), options ...option) {
	for depth := 1; depth <= 2; depth++ {
		t.Run(fmt.Sprint(depth), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newKeyedNode(t, options...)
				g := n.gateway(n.net, n.relay, "a")
				if depth == 2 {
					g = n.gateway(n.net.plug("inner", g), n.relay, "inner")
				}
				test(n, g)
			})
		})
	}
}

func fromAddress(address string) string { return "X-Forwarded-For: " + address }

func TestGatewayHasEveryRoute(t *testing.T) {
	same := func(a, b api.Route) bool { return a.Method == b.Method && a.Pattern == b.Pattern }
	if node := newServer(t).server.api.Routes(); !slices.EqualFunc(node, api.Table(), same) {
		t.Errorf("a node has %d routes, and api.Table %d", len(node), len(api.Table()))
	}
}

func TestGatewayKeyReadsOnlyPublicData(t *testing.T) {
	n := newKeyedNode(t)
	wildcard := regexp.MustCompile(`\{\w+\}`)
	for _, route := range n.server.api.Routes() {
		if !route.IsProviderWebhook && !access.Nobody.May(route.Needs) {
			n.call(route.Method, wildcard.ReplaceAllString(route.Pattern, "x"), "", n.relay).fails(403, "forbidden")
		}
	}
	n.get(testSeats, n.relay).is(200)
	n.get(link.Path, n.relay).fails(426, "upgrade_required")
	ws, _, err := (&websocket.Dialer{Subprotocols: []string{link.Protocol}}).Dial("ws://"+n.addr()+link.Path, headerOf([]string{n.relay}))
	must(ws, err).Close()
	n.patch(testEvent, `{"unpublished":true}`, n.shop).is(200)
	n.get(testSeats, n.relay).fails(404, "unknown_event")
	n.post("/v1/keys", `{"name":"x","role":"gateway","venues":["hall"]}`, n.admin).invalid("venues")
}

func TestGatewayNeedsItsOwnKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newKeyedNode(t)
		forged := link.Client{Authorization: strings.TrimPrefix(n.shop, "Authorization: "), Address: netip.MustParseAddr("192.0.2.1")}
		for key, status := range map[string]int{"": 401, n.shop: 403, n.admin: 403, n.buyer("ann"): 403} {
			g := n.gateway(n.net, key, "a")
			g.ops().get("/readyz").is(503).has("--role gateway")
			g.post("/v1/reservations", reservation("s1"), n.shop).fails(503, "no_quorum").field("outcome", "not_applied")
			n.post("/v1/reservations", reservation("s1"), link.KeyHeader+": "+strings.TrimPrefix(key, "Authorization: Bearer "),
				link.ClientHeader+": "+base64.StdEncoding.EncodeToString([]byte(forged.Encode()))).fails(status, map[int]string{401: "unauthenticated", 403: "forbidden"}[status])
		}

		g := n.gateway(n.net, n.relay, "a")
		g.ops().get("/readyz").is(200)
		g.remoteOps().get("/debug/pprof/", n.admin).fails(403, "forbidden")
		g.post("/v1/reservations", reservation("s1")).fails(401, "unauthenticated") // callers do not borrow the gateway's key
		n.delete("/v1/keys/"+n.relayID, n.admin).is(204)
		g.post("/v1/reservations", reservation("s1"), n.shop).fails(503, "no_quorum")
		n.get(testSeats).lacks("held")
	})
}

// A node that was started on the wrong directory must not open itself to everybody through a public gateway.
func TestGatewayWithKeyRefusesNodeWithout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t)
		g := h.gateway(newNetwork().plug("a", h), newKeyedNode(t).relay, "a")
		g.reserve("s1").fails(503, "no_quorum")
		g.ops().get("/readyz").is(503).has("the right cluster")
	})
}

// An application's Callers, or a proxy, may rely on headers that a gateway could invent.
func TestGatewayIsRefusedWhereHeadersAuthenticate(t *testing.T) {
	newServer(t).get(link.Path, "Usher-Holder: ann").fails(403, "forbidden")
	newServer(t).get(link.Path, "Origin: https://shop.example").fails(403, "forbidden")
	newServer(t, config(func(c *Config) { c.NoCalls = true })).unchecked().get(link.Path).fails(404, "not_found")
	h := newServer(t, config(func(c *Config) {
		c.Callers = func(r *http.Request) (engine.Caller, error) {
			if r.Header.Get("Authorization") == "Bearer edge" {
				return engine.Caller{Identity: &access.Identity{Role: access.Gateway}}, nil
			}
			if user, err := r.Cookie("user"); err == nil {
				return engine.Caller{Holder: user.Value}, nil
			}
			return engine.Caller{}, errors.New("log in")
		}
	}))
	h.get(link.Path, "Cookie: user=ann").fails(403, "forbidden")
	net := newNetwork().plug("a", h)
	g := h.gateway(net.plug("inner", h.gateway(net, "edge", "a")), "edge", "inner")
	g.get("/v1/caller").fails(401, "unauthenticated")
	g.get("/v1/caller", "Cookie: user=ann").field("holder_id", "ann")
	g.batch([]string{frameOf(1, "GET", "/v1/caller", "")}, "Cookie: user=bob")[0].field("holder_id", "bob")
	g.dial(live.ProtocolJSON, "Cookie: user=eve").ask(`{"id":1,"call":"GET /v1/caller"}`).field("holder_id", "eve")
}

func TestGatewayReportsItsCallers(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		rename := func(name string) string { return fmt.Sprintf(`{"name":%q}`, name) }
		g.patch(testEvent, rename("a"), n.shop, fromAddress("192.0.2.1")).is(200)
		g.batch([]string{frameOf(1, "PATCH", testEvent, rename("b"))}, n.shop, fromAddress("192.0.2.2"))[0].is(200)
		g.dial(live.ProtocolJSON, n.shop, fromAddress("192.0.2.3")).ask("%s", frameOf(1, "PATCH", testEvent, rename("c"))).is(200)
		n.get("/v1/audit", n.admin).has("192.0.2.1", "192.0.2.2", "192.0.2.3").occurs(`"name":"web"`, 3).lacks(`"name":"edge"`)

		first := g.post("/v1/reservations", reservation("s1"), n.buyer("ann"), "Idempotency-Key: k").is(201)
		n.post("/v1/reservations", reservation("s1"), n.buyer("ann"), "Idempotency-Key: k").is(201).field("hold_id", first.str("hold_id"))
	})
}

// No time passes in this test, so no copy is refreshed because it is old.
func TestGatewayShowsOwnWrites(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		for i := range 10 {
			address := fromAddress(fmt.Sprint("192.0.2.", i))
			g.post("/v1/reservations", reservation(fmt.Sprint("s", i)), n.shop, address).is(201)
			g.get(testEvent, address).field("seats.held", i+1)
			g.get(testSeats, address).occurs(`"held"`, i+1)
		}
	})
}

func TestGatewayReadsFromMemory(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		paths := []string{testSeats, testEvent, "/v1/events", "/v1/charts/hall", testHeat}
		for i := range 20 {
			for _, path := range paths {
				g.get(path, n.buyer(fmt.Sprint("b", i)), fromAddress(fmt.Sprint("192.0.2.", i))).sameAs(n.get(path))
			}
		}
		g.get("/v1/charts/%68all").is(200)
		if calls := g.callsUpstream(); calls >= len(paths) {
			n.Errorf("100 reads of %d paths made %d calls", len(paths), calls)
		}
		n.take(1)
		time.Sleep(time.Second)
		g.get(testEvent).field("seats.held", 1)
		g.get(testSeats).occurs(`"held"`, 1)
	})
}

func TestGatewayWithoutUpstream(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		c := g.follower(live.ProtocolBin)
		etag := g.get(testEvent).header.Get("ETag")
		n.net.kill("a")
		version := n.take(1)
		c.next("stale")
		for _, path := range []string{testSeats, testEvent} {
			a := g.get(path, "If-None-Match: "+etag).is(200)
			a.require(a.header.Get("Usher-Stale") != "", "want Usher-Stale")
		}
		g.post("/v1/reservations", reservation("s2"), n.shop).fails(503, "no_quorum").field("outcome", "not_applied")
		g.ops().get("/readyz").is(200)

		n.net.plug("a", n.testServer)
		for fresh := false; !fresh || c.version < version; {
			if m := c.read(); !c.apply(m) {
				fresh = m.at("fresh") != nil
			}
		}
		g.get(testEvent).hasHeader("Usher-Stale", "").field("seats.held", 1)
	})
}

func TestGatewayFailsOver(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newKeyedNode(t)
		g := n.gateway(n.net, n.relay, "a", "b")
		other := newServer(t, onEngine(n.engine), withFaults)
		held := g.post("/v1/reservations", reservation("s0"), n.shop).is(201)
		follower := g.dial(live.ProtocolJSON, n.shop)
		follower.follow(1, "hold_id", held.str("hold_id"))
		n.net.plug("b", other).mute("a")

		read := later(func() reply { return g.get(held.location(), n.shop) })
		claim := func() reply { return g.post("/v1/reservations", reservation("s1"), n.shop, "Idempotency-Key: k") }
		claim().fails(503, "no_quorum").field("outcome", "unknown")
		n.get(testEvent).field("seats.held", 2)
		claim().is(201)
		(<-read).is(200)
		follower.closedWith(live.CloseRestart)
		if calls := other.faults.take("Events"); len(calls) != 1 || calls[0].level != engine.Linearizable {
			t.Errorf("the new upstream has not caught up: %+v", calls)
		}
	})
}

func TestGatewayLosesNoCallWhenItsNodeStops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newKeyedNode(t, withFaults)
		g := n.gateway(n.net, n.relay, "a", "b")
		n.net.plug("b", newServer(t, onEngine(n.engine)))
		entered, release := n.faults.stall("Hold")
		slow := later(func() reply { return g.post("/v1/reservations", reservation("s1"), n.shop) })
		<-entered
		go n.server.Close()
		synctest.Wait()
		g.post("/v1/reservations", reservation("s2"), n.shop).is(201)
		release()
		(<-slow).is(201)
	})
}

// cutOff is the engine of a node that has lost the others.
type cutOff struct{ backend.Reader }

func (cutOff) Status() []engine.GroupStatus { return make([]engine.GroupStatus, 1) }

func TestGatewayLeavesNodeWithoutLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newKeyedNode(t, replacing(func(b *backend.Backend) { b.Reader = cutOff{b.Reader} }))
		g := n.gateway(n.net, n.relay, "a", "b")
		other := newServer(t, onEngine(n.engine), withFaults)
		n.net.plug("b", other)
		time.Sleep(5 * time.Second)
		g.post("/v1/reservations", reservation("s1"), n.shop).is(201).require(len(other.faults.take("Hold")) == 1, "it went to the node without a leader")
	})
}

func TestGatewaysFormNoLoop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newKeyedNode(t)
		inner := n.gateway(n.net, n.relay, "a", "inner", "outer")
		outer := n.gateway(n.net.plug("inner", inner), n.relay, "inner")
		n.net.plug("outer", outer).kill("a")
		time.Sleep(time.Minute)
		inner.ops().get("/metrics").has("usher_gateway_upstream_connects_total 1\n")
		n.net.plug("a", n.testServer)
		time.Sleep(2 * time.Second)
		outer.post("/v1/reservations", reservation("s1"), n.shop).is(201)
	})
}

// TestGatewayPassesAdmissionsOnAtOnce checks that an admission waits only for the gateway's next poll, and not for the hub too.
func TestGatewayPassesAdmissionsOnAtOnce(t *testing.T) {
	const poll, firstUse = 250 * time.Millisecond, 2 * time.Minute
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		for i, ticket := range n.queueUp(8) {
			c := g.dial(live.ProtocolJSON, n.buyer(fmt.Sprint("h", i)))
			c.follow(1, "ticket", ticket).field("state", "waiting")
			time.Sleep(time.Duration(i) * poll / 8) // virtual time: each is admitted at another phase of the polls
			n.admitNext()
			q := c.next("queue").field("state", "admitted")
			admitted := must(time.Parse(time.RFC3339, q.str("expires_at"))).Add(-firstUse)
			q.require(time.Since(admitted) <= poll+10*time.Millisecond, "holder %d was told after %v", i, time.Since(admitted))
		}
	}, withRoom)
}

func TestGatewayFollowsHolds(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		ann := n.buyer("ann")
		held := g.post("/v1/reservations", reservation("s1"), ann).is(201)
		c := g.dial(live.ProtocolJSON, n.buyer("eve"))
		c.send(`{"id":1,"subscribe":{"hold_id":%q}}`, held.str("hold_id"))
		c.rejected(1, "unknown_hold")
		c.authenticate(2, ann).response(2, "ok")
		c.follow(3, "hold_id", held.str("hold_id"))
		n.delete(held.location(), ann).is(204)
		c.next("hold").field("status", "released")

		idle := g.dial(live.ProtocolJSON, ann)
		n.delete("/v1/keys/"+n.shopID, n.admin).is(204)
		c.next("auth").field("status", "ended")
		c.rejected(3, "unauthenticated")
		idle.next("auth").field("status", "ended")
	})
}

// An event that is on sale moves to its chart with drawings. A gateway must then read that chart to follow the seats.
func TestGatewayFollowsAnEventToAChartWithDrawings(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		g.post("/v1/reservations", reservation("s1"), n.shop).is(201)
		const drawings = `"drawings":[{"kind":"text","x":1,"y":2,"text":"Bar"}]`
		plain := strings.TrimSpace(string(n.get("/v1/charts/hall", "Accept-Encoding: identity").body))
		sum := n.put("/v1/charts/hall", strings.TrimSuffix(plain, "}")+","+drawings+"}", n.shop).is(201).str("sha256")
		g.post(testEvent+"/chart", `{"chart_id":"hall"}`, n.shop).is(200)
		g.get(testEvent).field("chart_sha256", sum)
		g.get(testSeats).occurs(`"held"`, 1)
		g.get("/v1/charts/hall?format=compact&sha256="+sum, "Accept-Encoding: identity").has(drawings)
	})
}

func TestGatewayPassesLongBodies(t *testing.T) {
	atEachDepth(t, func(n *keyedNode, g *testServer) {
		chart := g.get("/v1/charts/hall", "Accept-Encoding: identity").is(200)
		g.put("/v1/charts/copy", string(chart.body), n.shop).is(201)
		exact := testSeats + "?consistency=leader"
		g.get(exact, "Accept-Encoding: identity").count("seats", 3000)
		g.dial(live.ProtocolJSON).ask(`{"id":1,"call":"GET %s"}`, exact).count("seats", 3000)
		g.get("/v1/bookings?format=csv&event_id="+testEventID, n.shop).is(200).has("booking_id")
	}, seats(3000))
}

func TestGatewayCutsNoResponseOff(t *testing.T) {
	h := newServer(t)
	g := h.gateway(newNetwork().plug("a", h), "", "a").unchecked()
	frames := slices.Repeat([]string{frameOf(1, "GET", testSeats, "")}, 5) // more than one buffer
	for range 200 {
		g.batch(frames)[4].count("seats", 20)
	}
}
