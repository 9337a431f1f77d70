package transport

import (
	"net/http"
	"net/netip"
	"testing"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/live"
)

var proxyHeaders = []string{
	"Via: 1.1 x", "X-Forwarded-For: 198.51.100.1", "Forwarded: for=198.51.100.1", "X-Real-Ip: 10.0.0.1", "X-Forwarded-Proto: https", "X-Forwarded-Host: a",
}

// fromPeer returns a client whose connections seem to come from an address.
func (h *testServer) fromPeer(address string) *testServer {
	return h.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.RemoteAddr = address + ":50000"
		h.server.Handler().ServeHTTP(w, r)
	}))
}

// withNodeAndGateway runs a test that makes its own server, with the option for a node and with that for a gateway.
func withNodeAndGateway(t *testing.T, test func(t *testing.T, where option)) {
	t.Run("node", func(t *testing.T) { test(t, onlyNode) })
	t.Run("gateway", func(t *testing.T) { test(t, func(s *setup) { s.gateway = true }) })
}

func TestNoHeaderLiftsANetworksBounds(t *testing.T) {
	withNodeAndGateway(t, func(t *testing.T, where option) {
		h := newGuestServer(t, where, seats(100), config(func(c *Config) { c.Limits.Callers = CallerLimits{AddressSockets: 1, AddressMails: 1} }))
		h.testServer = h.fromPeer("203.0.113.7")
		const plain = "Accept: */*"
		h.guestClaims(bestAt(testEventID, 15), plain).is(201)
		h.askCode(testEventID, stranger, plain).is(202)
		h.dial(live.ProtocolJSON)
		for _, header := range proxyHeaders {
			refused, eve := h.byNewGuest("/v1/reservations", seatClaim("s99"), header)
			refused.fails(429, "network_limit")
			h.inBatch("POST", "/v1/reservations", seatClaim("s99"), eve, header).fails(429, "network_limit")
			h.askCode(testEventID, "ann@example.org", header).fails(429, "rate_limited")
			h.dialStatus(429, live.ProtocolJSON, header)
		}
	})
}

func TestGuestsBehindAnUnlistedProxyAreRefused(t *testing.T) {
	withNodeAndGateway(t, func(t *testing.T, where option) {
		h := newGuestServer(t, where)
		earlier := h.guest(testEventID, "", atHome)
		eve := earlier.auth()
		held := h.post("/v1/reservations", seatClaim("s0"), eve, atHome).is(201)

		hidden := fromAddress("203.0.113.7, 192.168.0.2") // a load balancer in front of the trusted proxy
		socket := h.dial(live.ProtocolJSON, hidden)
		socket.authenticate(1, eve).response(1, "ok")
		for _, got := range []reply{
			h.guest(testEventID, "", hidden),
			h.fromPeer("192.168.0.2").guest(testEventID, "", atCampus),
			h.askCode(testEventID, stranger, hidden),
			h.post("/v1/reservations", seatClaim("s1"), eve, hidden),
			h.mainPort().post("/v1/reservations", seatClaim("s1"), eve, hidden),
			h.apiPort().post("/v1/reservations", seatClaim("s1"), eve, hidden),
			h.post(testEvent+"/waitlist", `{"quantity":1}`, eve, hidden),
			h.inBatchUnlessLimited("POST", "/v1/reservations", seatClaim("s1"), eve, hidden),
			socket.ask("%s", frameOf(2, "POST", "/v1/reservations", seatClaim("s1"))),
		} {
			got.fails(403, "forbidden").has("--trusted-proxy")
		}

		// What needs no share still works.
		h.guest(testEventID, earlier.refresh(), hidden).is(201)
		h.get(held.location(), eve, hidden).is(200)
		h.delete(held.location(), eve, hidden).is(204)
		shop := h.keyFor(access.Shop)
		h.post("/v1/reservations", seatClaim("s1"), bearer(shop.KeyID, shop.SigningKey, "sue", forTestEvent), hidden).is(201)
	})
}

func TestUnlistedPeerIsReported(t *testing.T) {
	h := newServer(t, withMetrics, config(func(c *Config) { c.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")} }))
	main := h.mainPort()
	for range proxyQuorum {
		main.get("/v1/events", atCampus)
	}
	h.ops().get("/metrics").has("\nusher_unlisted_proxy 1")
}
