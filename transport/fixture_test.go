package transport

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/testkit"
	_ "github.com/usherhq/usher/shard/ballast" // fewer collections
	"github.com/usherhq/usher/transport/internal/backend"
)

// The event that [newServer] creates, and its paths.
const (
	testEventID     = "hall:2030-05-01:20:00"
	testEvent       = "/v1/events/" + testEventID
	testSeats       = testEvent + "/seats"
	testHeat        = testEvent + "/heat"
	testQueue       = testEvent + "/queue"
	testRoom        = testEvent + "/room"
	testInvitations = testRoom + "/invitations"
)

// The API's limits, as clients know them.
const (
	maxChart    = 32 << 20 // bytes
	maxSeatList = 2 << 20  // bytes
	maxListed   = 5_000    // sections in the report on a chart
	exportPage  = 100      // bookings that a streamed list reads from the engine at once

	packedType = "application/vnd.usher.seats"
)

func TestMain(m *testing.M) {
	testkit.Waiting(8)
	goleak.VerifyTestMain(m, goleak.Cleanup(allSeen))
}

// testServer is a Server on an in-memory engine, with a client for one of its listeners.
type testServer struct {
	*testing.T
	server *Server // that clients reach
	node   *Server // that has the engine: server, unless that is a gateway
	engine *engine.Engine
	faults *faultyEngine     // nil without withFaults
	clock  *enginetest.Clock // nil without withClock

	settles bool // see settle

	url     string
	carrier *http.Transport
}

// setup is what the options of [newServer] change.
type setup struct {
	seats    int
	areas    []chart.Area
	event    *engine.EventSpec // nil: no chart and no event
	engine   engine.Config
	running  *engine.Engine // served in place of a new engine
	replace  func(*backend.Backend)
	faults   *faultyEngine
	config   Config
	onlyNode bool // also in TestSuitesThroughGateway
	gateway  bool // also outside of it
}

type option func(*setup)

func seats(n int) option                         { return func(s *setup) { s.seats = n } }
func config(f func(*Config)) option              { return func(s *setup) { f(&s.config) } }
func engineConfig(f func(*engine.Config)) option { return func(s *setup) { f(&s.engine) } }
func eventSpec(f func(*engine.EventSpec)) option { return func(s *setup) { f(s.event) } }
func replacing(f func(*backend.Backend)) option  { return func(s *setup) { s.replace = f } }
func onEngine(e *engine.Engine) option {
	return func(s *setup) {
		s.running = e
		s.event = nil
	}
}

// answering gives the server an interceptor that serves operations in the engine's place, by their names. It passes all others on.
func answering(answers map[string]answer) option {
	return config(func(c *Config) {
		c.Intercept = func(ctx context.Context, call Call, next func(context.Context) (any, error)) (any, error) {
			if answer := answers[call.Name]; answer != nil {
				return answer(call)
			}
			return next(ctx)
		}
	})
}

type answer func(Call) (any, error)

func succeeds(result any) answer { return func(Call) (any, error) { return result, nil } }
func failsWith(err error) answer { return func(Call) (any, error) { return nil, err } }

func provider(method string, p payment.Provider) option {
	return func(s *setup) { s.engine.Payments[method] = p }
}

func allowOrigins(origins ...string) option {
	return func(s *setup) { s.config.AllowedOrigins = origins }
}

// logTo takes no other writer than lines, which has a lock: a request is logged after its response has been sent.
func logTo(w *lines) option {
	return func(s *setup) { s.config.Logger = slog.New(slog.NewTextHandler(w, nil)) }
}

func onlyNode(s *setup)  { s.onlyNode = true }
func noEvent(s *setup)   { s.event = nil }
func withClock(s *setup) { s.engine.Clock = enginetest.NewClock(time.Now()) }

func withMetrics(s *setup) {
	r := prometheus.NewRegistry()
	s.config.Registerer = r
	s.config.Gatherer = r
}

func withAreas(s *setup) {
	s.areas = []chart.Area{
		{AreaID: "pit", Name: "Pit", Capacity: 100, Category: "gold"},
		{AreaID: "hill", Name: `The "Hill"`, Capacity: 20, Category: "grey"},
	}
}

// newServer serves an engine with the chart "hall" of 20 seats and the event testEventID, whose gold seats cost 50.00 EUR, and grey ones nothing.
// Every exchange is checked against the API's description.
//
// A test that waits for timers calls it inside synctest.Test. The server then listens on pipes and keeps its default timing.
func newServer(t *testing.T, options ...option) *testServer {
	t.Helper()
	s := setup{
		seats:  20,
		engine: engine.Config{Groups: 1, Payments: map[string]payment.Provider{"sandbox": payment.NewSandbox(0)}},
		event: &engine.EventSpec{VenueID: "hall", EventDate: "2030-05-01", ShowTime: "20:00", ChartID: "hall",
			Prices: map[string]engine.Money{"gold": {Amount: 5000, Currency: "EUR"}, "grey": {Currency: "EUR"}}},
	}
	s.config.DirectCalls = true // the handler that checks exchanges allows every path
	if !inBubble() {
		s.config.Limits.Tick = time.Millisecond
	}
	for _, set := range options {
		set(&s)
	}
	h := &testServer{T: t, engine: s.running}
	if h.engine == nil {
		h.engine = enginetest.Open(t, enginetest.WithConfig(s.engine))
	}
	if s.event != nil {
		h.putChart("hall", hallChart(s.seats, s.areas...))
		if s.seats < 2 && len(s.areas) == 0 { // the chart has nothing grey
			delete(s.event.Prices, "grey")
		}
		must(h.engine.CreateEvent(t.Context(), *s.event))
	}
	s.config.Engine = View(h.engine)
	if s.replace != nil {
		s.replace(s.config.Engine.backend)
	}
	h.clock, _ = s.engine.Clock.(*enginetest.Clock)
	h.faults = s.faults
	if (throughGateway || s.gateway) && !s.onlyNode && !s.config.NoCalls {
		h.startBehindGateway(s.config)
	} else {
		h.server = must(New(s.config))
		h.node = h.server
	}
	h = h.serve(asDescribed(t, h.server.Handler()))
	t.Cleanup(h.server.Close)
	return h
}

// must is for steps of a set-up, which fail only if the test itself is wrong.
func must[T any](v T, err error) T {
	check(err)
	return v
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// hallChart returns a chart of n seats s0, s1, … in rows of ten and sections of a hundred. Even seats are gold, odd ones grey.
func hallChart(n int, areas ...chart.Area) *chart.Chart {
	return enginetest.Chart(enginetest.Layout{Seats: n, PerSection: 100, Areas: areas, Seat: func(i int, s *chart.Seat) {
		s.SeatID = fmt.Sprint("s", i)
		s.Number = fmt.Sprint(i % 10)
		s.Category = []string{"gold", "grey"}[i%2]
	}})
}

func (h *testServer) putChart(id string, c *chart.Chart) {
	_, _, err := h.engine.PutChart(h.Context(), id, c)
	check(err)
}

// serve serves a handler on a new listener, and returns a client for it.
func (h *testServer) serve(handler http.Handler) *testServer {
	l := listen()
	s := &httptest.Server{Listener: l, Config: &http.Server{Handler: handler}}
	s.Start()
	h.Cleanup(s.Close)
	return h.clientOf(l)
}

// run runs Server.Serve or Server.ServeAPI on a new listener, and returns a client for it.
func (h *testServer) run(serve func(context.Context, net.Listener) error) *testServer {
	return h.runOn(listen(), serve)
}

func (h *testServer) runOn(l net.Listener, serve func(context.Context, net.Listener) error) *testServer {
	ended := make(chan error)
	go func() { ended <- serve(h.Context(), l) }()
	h.Cleanup(func() {
		if err := <-ended; err != nil {
			h.Errorf("serving ended with %v", err)
		}
	})
	return h.clientOf(l)
}

func (h *testServer) clientOf(l net.Listener) *testServer {
	c := *h
	c.url = "http://" + l.Addr().String()
	c.carrier = &http.Transport{DialContext: new(net.Dialer).DialContext}
	if p, ok := l.(*pipeListener); ok {
		c.carrier.DialContext = p.dial
	}
	h.Cleanup(c.carrier.CloseIdleConnections)
	return &c
}

// unchecked returns a client whose exchanges are not checked against the description.
func (h *testServer) unchecked() *testServer { return h.serve(h.server.Handler()) }

// mainPort returns a client for the listener that Server.Serve runs.
func (h *testServer) mainPort() *testServer {
	return h.run(func(ctx context.Context, l net.Listener) error { return h.server.Serve(ctx, l, nil) })
}

// apiPort returns a client for the API-only listener. A gateway has only its main port.
func (h *testServer) apiPort() *testServer {
	if h.server != h.node {
		return h.mainPort()
	}
	return h.run(h.server.ServeAPI)
}

// ops returns a client for the operations listener, on the server's own machine.
func (h *testServer) ops() *testServer {
	if inBubble() { // the system does not know the user of a pipe
		h.node.callers.checkUser = func(_, _ netip.AddrPort) error { return nil }
	}
	return h.serve(asDescribed(h.T, h.node.OpsHandler()))
}

// remoteOps is like ops, but the server takes the client for one on another machine. Its exchanges are not checked.
func (h *testServer) remoteOps() *testServer { return h.opsFrom("192.0.2.8", h.node.OpsHandler()) }

func (h *testServer) opsFrom(peer string, handler http.Handler) *testServer {
	return h.serve(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.RemoteAddr = peer + ":50000"
		handler.ServeHTTP(w, r)
	}))
}

// asOperator is the header that changes on the operations listener need.
const asOperator = OperatorHeader + ": test"

func (h *testServer) eventually(what string, ok func() bool) {
	h.Helper()
	enginetest.Eventually(h, what, ok)
}

func seatIDs(numbers []int) []string {
	ids := make([]string, len(numbers))
	for i, n := range numbers {
		ids[i] = fmt.Sprint("s", n)
	}
	return ids
}

// take holds seats directly in the engine, and returns the event's new version. So do block, unblock and fill.
func (h *testServer) take(seats ...int) uint64 {
	return must(h.engine.Hold(h.Context(), engine.HoldRequest{EventID: testEventID, SeatIDs: seatIDs(seats), HolderID: "zoe"})).Version
}

func (h *testServer) block(seats ...int) uint64 {
	return must(h.engine.Block(h.Context(), engine.BlockRequest{EventID: testEventID, SeatIDs: seatIDs(seats)})).Version
}

func (h *testServer) unblock(seats ...int) uint64 {
	return must(h.engine.Block(h.Context(), engine.BlockRequest{EventID: testEventID, SeatIDs: seatIDs(seats), Unblock: true})).Version
}

func (h *testServer) fill(area string, places int) uint64 {
	r := engine.HoldRequest{EventID: testEventID, Areas: []engine.AreaRequest{{AreaID: area, Quantity: places}}, HolderID: "zoe"}
	return must(h.engine.Hold(h.Context(), r)).Version
}

func (h *testServer) cursor() engine.Cursor {
	return must(h.engine.SeatVersion(h.Context(), testEventID))
}

// inBubble reports whether the caller is inside synctest.Test, whose clock starts in the year 2000.
func inBubble() bool { return time.Now().Year() == 2000 }

// listen returns a listener on loopback, or one for pipes in a bubble, whose clock stands still while a goroutine reads a socket.
func listen() net.Listener {
	if inBubble() {
		return &pipeListener{conns: make(chan net.Conn), done: make(chan struct{})}
	}
	return must(net.Listen("tcp", "127.0.0.1:0"))
}

// pipeListener accepts net.Pipe connections. They have no buffer, so a client that does not read blocks the server's writes
// at once.
type pipeListener struct {
	conns chan net.Conn
	done  chan struct{}
	once  sync.Once
}

func (p *pipeListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }

func (p *pipeListener) Close() error {
	p.once.Do(func() { close(p.done) })
	return nil
}

func (p *pipeListener) Accept() (net.Conn, error) {
	select {
	case c := <-p.conns:
		return c, nil
	case <-p.done:
		return nil, net.ErrClosed
	}
}

func (p *pipeListener) dial(context.Context, string, string) (net.Conn, error) {
	ours, theirs := net.Pipe()
	select {
	case p.conns <- loopbackPipe{theirs}:
		return ours, nil
	case <-p.done:
		return nil, net.ErrClosed
	}
}

// loopbackPipe is the server's end of a pipe, with the addresses of a local caller.
type loopbackPipe struct{ net.Conn }

func (loopbackPipe) LocalAddr() net.Addr  { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 1} }
func (loopbackPipe) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: 2} }
