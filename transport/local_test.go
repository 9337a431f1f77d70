package transport

import (
	"errors"
	"net/http"
	"net/netip"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/sockuser"
	"github.com/usherhq/usher/transport/web"
)

// strangers are the headers that give away a caller who connects from loopback, but is not local.
var strangers = []string{"X-Forwarded-For: 198.51.100.7", "Host: rebound.example"}

func trustsLoopback(s *setup) {
	s.config.TrustedProxies = []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}
}
func localSandbox(s *setup) { s.engine.LocalSandbox = true }
func viaGateway(s *setup)   { s.gateway = true }

// everyWay runs a test on each listener of a node, and through a gateway.
func everyWay(t *testing.T, test func(h *testServer), options ...option) {
	options = append(options, trustsLoopback)
	t.Run("handler", func(t *testing.T) { test(newServer(t, options...)) })
	t.Run("front", func(t *testing.T) { test(newServer(t, options...).mainPort()) })
	t.Run("gateway", func(t *testing.T) { test(newServer(t, append(options, viaGateway)...).mainPort()) })
}

func TestWithoutKeysOnlyLocalCallersAreTrusted(t *testing.T) {
	everyWay(t, func(h *testServer) {
		const list, newKey = "/v1/bookings?event_id=" + testEventID, `{"name":"mine","role":"admin"}`
		h.book("s0")
		for _, stranger := range strangers {
			for _, port := range []*testServer{h, h.apiPort()} {
				port.get(list, stranger).fails(401, "unauthenticated").has("usher key create")
				port.get(list, stranger, "Authorization: Bearer anything").fails(401, "unauthenticated")
				port.post("/v1/keys", newKey, stranger).fails(401, "unauthenticated")
				port.post("/v1/reservations", reservation("s2"), stranger).fails(401, "unauthenticated")
				port.get(testSeats, stranger).is(200)
				port.get(list).is(200)
			}
			h.inBatch("POST", "/v1/keys", newKey, stranger).fails(401, "unauthenticated")
			h.get("/v1/caller", stranger).field("trusted", false)

			socket := h.dial("usher.v1.json", stranger)
			socket.ask("%s", frameOf(1, "GET", list, "")).fails(401, "unauthenticated")
		}
		h.dial("usher.v1.json").ask("%s", frameOf(1, "GET", list, "")).is(200)
	})
}

func TestTrustCallersTrustsStrangersToo(t *testing.T) {
	everyWay(t, func(h *testServer) {
		for _, stranger := range strangers {
			h.get("/v1/caller", stranger).field("trusted", true)
		}
	}, config(func(c *Config) { c.TrustCallers = true }))
}

func TestConsoleLearnsThatCallersStayTrusted(t *testing.T) {
	h := newServer(t, onlyNode, config(func(c *Config) { c.TrustCallers = true }))
	h.get("/v1/sign-in").fields(fields{"keyless": "everything", "trusts_callers": true})
}

func TestConsoleAsksStrangersToSignIn(t *testing.T) {
	h := newServer(t, onlyNode)
	h.get("/v1/sign-in").field("keyless", "everything")
	h.get("/v1/sign-in", strangers[1]).field("keyless", "public")
	h.get("/v1/sign-in", "Usher-Session: ses_ended").field("keyless", "everything")
}

func TestMiddlewareNamesRemoteBuyersWithoutKeys(t *testing.T) {
	h := newServer(t, onlyNode, localSandbox)
	h = h.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.server.Handler().ServeHTTP(w, r.WithContext(engine.WithCaller(r.Context(), engine.BuyerCaller("ann"))))
	}))
	hold := h.post("/v1/reservations", reservation("s0"), strangers[1]).is(201).str("hold_id")
	h.payWith(hold, bySandbox, strangers[1]).fails(403, "forbidden")
	h.payWith(hold, bySandbox).is(201)
}

const bySandbox = `{"method":"sandbox"}`

func TestDefaultSandboxServesOnlyLocalCallers(t *testing.T) {
	for _, stranger := range strangers {
		everyWay(t, func(h *testServer) {
			key := h.keyOf(access.Shop, "hall")
			hold := h.post("/v1/reservations", reservation("s0"), key).is(201).str("hold_id")
			payment := `{"hold_id":"` + hold + `","payment":` + bySandbox + `}`
			h.post("/v1/bookings", payment, key, stranger).fails(403, "forbidden").has("--payments")
			h.apiPort().post("/v1/bookings", payment, key, stranger).fails(403, "forbidden")
			h.inBatch("POST", "/v1/bookings", payment, key, stranger).fails(403, "forbidden")
			h.dial("usher.v1.json", key, stranger).ask("%s", frameOf(1, "POST", "/v1/bookings", payment)).fails(403, "forbidden")
			h.payWith(hold, `{"method":"cheque"}`, key, stranger).invalid("payment.method").lacks("sandbox")
			h.get("/", stranger).has(`payment="none"`)

			// A local caller pays, and a late retry gets that result from wherever it comes.
			h.get("/").has(`payment="sandbox"`)
			booking := h.post("/v1/bookings", payment, key, "Idempotency-Key: first").is(201).str("booking_id")
			h.post("/v1/bookings", payment, key, "Idempotency-Key: first", stranger).is(201).field("booking_id", booking)
		}, localSandbox, config(func(c *Config) { c.Page = web.Handler() }))
	}
}

func TestNamedSandboxServesEverybody(t *testing.T) {
	everyWay(t, func(h *testServer) {
		hold := h.hold("s0")
		h.payWith(hold, bySandbox, h.keyOf(access.Shop, "hall"), strangers[1]).is(201)
		h.get("/", strangers[1]).has(`payment="sandbox"`)
	}, config(func(c *Config) { c.Page = web.Handler() }))
}

func TestClientOfARemoteGatewayIsNotLocal(t *testing.T) {
	node := newServer(t, onlyNode, localSandbox)
	hold := node.hold("s0")
	shop := node.keyOf(access.Shop, "hall")
	hosts := newNetwork().plug("near", node)
	hosts.hosts["127.0.0.1"] = node.opsFrom("192.0.2.8", node.server.Handler())
	node.gateway(hosts, node.keyOf(access.Gateway), "127.0.0.1").payWith(hold, bySandbox, shop).fails(403, "forbidden")
	node.gateway(hosts, node.keyOf(access.Gateway), "near").payWith(hold, bySandbox, shop).is(201)
}

func TestOtherUsersNeedAKeyOnTheOperationsListener(t *testing.T) {
	for _, distrust := range []error{sockuser.ErrOtherUser, sockuser.ErrUnknown, errors.ErrUnsupported} {
		h := newServer(t, onlyNode, withMetrics)
		ops := h.ops()
		h.node.callers.checkUser = func(_, _ netip.AddrPort) error { return distrust }
		ops.get("/cluster").fails(401, "unauthenticated").has(distrust.Error(), "--key-file")
		ops.get("/readyz?verbose").is(200).field("groups", nil)
		ops.get("/metrics").is(200)
		admin := h.keyOf(access.Admin)
		ops.get("/cluster").fails(401, "unauthenticated")
		ops.get("/cluster", admin).is(200)
	}
}
