// Package live pushes changes to an event's seats and settings, a holder, a hold or a queue ticket to browsers and shops over websockets.
//
//	live       the server, which has all websockets and hubs and closes them
//	conn       one websocket: a reader, a writer, and a queue of frames to send, bounded in bytes
//	slots      who may open a websocket when the server is full
//	socket     the connection below a websocket
//	wire_*     the encodings of seat maps, deltas and heat
//	writers    the few goroutines that write for all websockets
//	opening    several requests in one frame, and one write for the first responses
//	caller     who the client is: it can send another token at any time
//	tokens     ends the subscriptions that need a token when that token expires
//	calls      the calls of the API that come over it
//	subscribe  reads the client's other requests; focus: the request that says what the client looks at
//	hub        one goroutine for each event: reads each change once (advance) and sends it to all followers
//	nights     the hubs of spans and packages, which compare maps (nightsmap); on a gateway, those of its upstream (nightsupstream)
//	turns      which followers get a delta in a tick, by their priority and the event's share of the framebudget
//	own        lets a buyer's own changes skip the wait for a turn
//	heatfeed   sends how contested the seats are, once a second; its frames are dropped first when a queue is full
//	holders    tells each follower of a holder which holds, bookings and entries of the waiting list the holder has
//	settings   sends an event's prices, date and cancellation
//	roomhub    one goroutine for each waiting room: sends each follower of a ticket its place, more often near the
//	           front (ticketfollow), and sends everyone in a lobby the same frame (roomfacts)
//	inbox      the requests of connections to a hub of either kind
//
// A follower's delta begins at the version that it was last sent, so it cannot miss a change. Followers with the same version
// share one prepared frame.
package live

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/gorilla/websocket"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/guard"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/proxy"
	"github.com/usherhq/usher/transport/internal/request"
)

// The close codes. After 4000–4499 clients reconnect, after 4500–4999 they do not.
const (
	CloseRestart    = 4000 // this node is stopping or has no memory for a frame, or a panic ended what the client follows
	CloseSlowReader = 4408 // the client reads too slowly: its queue was full twice
	CloseMisuse     = 4500 // the client sent frames that are not requests
	CloseSignedOut  = 4501 // the session in which it was opened has ended
)

// Limits bounds what websockets may use. All values must be positive.
type Limits struct {
	Subscriptions int           // subscriptions of one websocket, and events that it may look at
	QueueBytes    int           // bytes that may wait to be sent to one websocket
	Tick          time.Duration // the minimum interval between two frames about the same event
	Frames        int           // updates of seat maps a second, for all websockets together
	Drain         time.Duration // how long Close waits for calls in flight
	Budget        limits.Budget // for websockets, maps of spans, long frames, calls and their responses
}

const (
	maxClientFrame = request.MaxList + 4<<10 // bytes: the longest body of a call, and what stands around it
	pingEvery      = 54 * time.Second
	frameTimeout   = 5 * time.Second
	// pongWithin counts from the last pong. An overloaded server is late with its pings and with reading the pongs, and
	// must not drop healthy clients, whose reconnects would add to its load.
	pongWithin = 2 * time.Minute
)

// Server has all websockets, and the hubs of the events and waiting rooms that they follow.
type Server struct {
	backend *backend.Backend
	calls   *calls.Server
	callers Callers
	limits  Limits
	log     *slog.Logger
	guard   *guard.Guard // nil if the engine is Usher's own
	metrics *metrics
	Timing  timing
	Tunnels Tunnels // nil on a node
	slots   *slots
	writers writers
	poller  poller
	tokens  tokenWatch

	frames      frameBudget
	nightsReads *rate.Limiter
	watchers    watchers
	timeouts    timeouts

	ctx     context.Context // Close ends it
	cancel  context.CancelFunc
	running sync.WaitGroup // a reader and a writer for each conn, and the goroutines of writers, calls and hubs

	mu     sync.Mutex
	closed bool
	conns  map[*conn]struct{}
	events map[string]*hub           // by event, those with refs > 0
	rooms  map[backend.Line]*roomHub // by waiting room, those with refs > 0
}

// timing has the timeouts and intervals. Tests set shorter ones.
type timing struct {
	Ping, Pong, Write time.Duration
	Farewell          time.Duration // for a client to answer the close frame
	forgive           time.Duration // a queue that is full again within this time ends the connection
	Heat              time.Duration // between two heat frames
	Stale             time.Duration // between two checks whether an event is stale
	Room              time.Duration // between two polls of a waiting room
	Crowd             time.Duration // between two frames about how many are in a lobby
	Calls             time.Duration // that a client's calls wait for room, before they are refused
	Behind            int           // ticks that a client with a newer version than this replica's waits for the replica
	Tokens            time.Duration // between two checks of the clients' tokens
}

// New returns a Server. It starts no goroutine. answers serves the calls of clients. g guards the calls to an
// embedder's engine; it is nil if the engine is Usher's own. The only errors are the Registerer's.
func New(e *backend.Backend, answers *calls.Server, callers Callers, limits Limits, log *slog.Logger, g *guard.Guard, r prometheus.Registerer) (*Server, error) {
	m, err := newMetrics(r)
	if err != nil {
		return nil, err
	}
	l := &Server{
		guard:   g,
		backend: e,
		calls:   answers,
		callers: callers,
		limits:  limits,
		log:     log,
		metrics: m,
		Timing:  timing{pingEvery, pongWithin, frameTimeout, time.Second, time.Minute, heatEvery, staleEvery, roomEvery, crowdEvery, time.Second, behindTicks, tokensEvery},
		conns:   map[*conn]struct{}{},
		events:  map[string]*hub{},
		rooms:   map[backend.Line]*roomHub{},
	}
	l.nightsReads = rate.NewLimiter(nightsReadsPerSecond, nightsReadsBurst)
	l.slots = newSlots(limits.Budget.Sockets, l.lookUpTicket)
	l.ctx, l.cancel = context.WithCancel(context.Background())
	return l, nil
}

// Open upgrades a request to a websocket if allow accepts its origin. The request's context has the caller. Open
// returns once the websocket runs, so that net/http can free the request's buffers.
func (l *Server) Open(w http.ResponseWriter, r *http.Request, allow func(*http.Request) bool) error {
	if !websocket.IsWebSocketUpgrade(r) {
		if err := l.slots.Check(r.Context()); err != nil {
			return err // browsers ask in this way, since they cannot read the response to a handshake
		}
		w.Header().Set("Upgrade", "websocket")
		w.Header().Set("Connection", "Upgrade")
		return &problem.Problem{Kind: problem.UpgradeRequired, Detail: "connect with a websocket, subprotocol " + ProtocolJSON + " or " + ProtocolBin}
	}
	if err := request.NoQuery(r); err != nil {
		return err
	}
	if !allow(r) {
		return &problem.Problem{Kind: problem.OriginRefused, Detail: fmt.Sprintf("pages of %q may not connect", r.Header.Get("Origin"))}
	}
	protocol, err := chooseProtocol(r)
	if err != nil {
		return err
	}
	return l.upgrade(w, r, protocol)
}

// chooseProtocol returns the first subprotocol that the client offers and Usher supports, "" if the client offers none.
// It is an error if Usher supports none of those offered.
func chooseProtocol(r *http.Request) (string, error) {
	offered := websocket.Subprotocols(r)
	for _, p := range offered {
		if p == ProtocolJSON || p == ProtocolBin {
			return p, nil
		}
	}
	if len(offered) > 0 {
		return "", problem.BadField("Sec-WebSocket-Protocol", "must offer "+ProtocolJSON+" or "+ProtocolBin)
	}
	return "", nil
}

func (l *Server) upgrade(w http.ResponseWriter, r *http.Request, protocol string) error {
	uncount, err := l.callers.Count(engine.CallerFrom(r.Context()))
	if err != nil {
		return err
	}
	slot, err := l.reserveSocket(r)
	if err != nil {
		uncount()
		return err
	}
	var refused error
	upgrader := websocket.Upgrader{
		HandshakeTimeout: frameTimeout,
		CheckOrigin:      func(*http.Request) bool { return true }, // Open has checked it
		Error: func(_ http.ResponseWriter, _ *http.Request, status int, reason error) {
			refused = handshakeProblem(status, reason)
		},
	}
	if protocol != "" {
		upgrader.Subprotocols = []string{protocol}
	}
	ws, err := upgradeSocket(upgrader, w, r)
	if err != nil {
		uncount()
		slot.Release()
		if refused == nil {
			l.log.Debug("a websocket ended before it began", "error", err) // the TCP connection is gone
		}
		return refused
	}
	c := newConn(l.ctx, l, ws, protocol == ProtocolBin)
	c.ctx = engine.WithCaller(c.life, engine.CallerFrom(r.Context())) // not in life, which would keep it beside the next caller
	c.opened = calls.Inherited(r.Header)
	c.base = proxy.BasePath(r)
	c.recognise = l.callers.Opened(r)
	c.uncount = uncount
	c.slot = slot
	c.watchToken()
	l.start(c)
	return nil
}

func handshakeProblem(status int, reason error) error {
	if status >= http.StatusInternalServerError {
		return reason
	}
	return &problem.Problem{Kind: problem.BadRequest, Detail: reason.Error()}
}

// reserveSocket takes a slot for the websocket that r opens.
func (l *Server) reserveSocket(r *http.Request) (*limits.Grant, error) {
	l.mu.Lock()
	closed := l.closed
	l.mu.Unlock()
	if closed {
		return nil, engine.ErrClosed
	}
	return l.slots.Take(r.Context(), websocket.Subprotocols(r))
}

// lookUpTicket is a [ticketLookup].
func (l *Server) lookUpTicket(ctx context.Context, ticket string) (p engine.Place, n uint32, err error) {
	if !l.RunGuarded(func() { p, n, err = l.peekTicket(ctx, ticket) }) {
		err = engine.ErrUnknownTicket
	}
	return p, n, err
}

func (l *Server) releaseSocket(c *conn) {
	c.slot.Release()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.tokens.forget(c)
	delete(l.conns, c)
	l.metrics.connections.Dec()
}

// start runs a new websocket that reserveSocket has counted. If the Server has been closed meanwhile, start closes the
// websocket.
func (l *Server) start(c *conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		c.cancel()
		c.uncount()
		l.tokens.forget(c)
		c.slot.Release()
		_ = c.ws.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(CloseRestart, "restarting"), time.Now().Add(time.Second))
		_ = c.ws.Close()
		return
	}
	l.conns[c] = struct{}{}
	l.metrics.connections.Inc()
	l.running.Add(2)
	c.startWriter()
	c.startReader()
}

// reasonCrashed is the close reason after a panic.
const reasonCrashed = "the server had an internal error"

// RunGuarded runs f, which calls the engine. It returns false if the engine is an embedder's and has panicked. The caller
// must then close the websockets that depend on f. Their clients reconnect after a delay that grows.
func (l *Server) RunGuarded(f func()) bool {
	if l.guard == nil {
		f()
		return true
	}
	return l.guard.Run("Config", "Engine", func() error { f(); return nil }) == nil
}

// Close closes all websockets, tells their clients to reconnect, and returns when all goroutines have ended. Calls in
// flight are completed first. Those that take longer than Limits.Drain are cut off, which their responses say.
func (l *Server) Close() {
	l.mu.Lock()
	l.closed = true
	for c := range l.conns {
		c.closeAfterCalls(CloseRestart, "restarting")
	}
	l.mu.Unlock()
	cutOff := time.AfterFunc(l.limits.Drain, l.cancel) // the responses to calls say whether they had an effect
	l.running.Wait()
	cutOff.Stop()
	l.poller.Close()
	l.cancel()
	l.tokens.running.Wait()
}

// attach returns an event's hub, starts it if necessary, and takes a reference to it, which detach releases. cursor
// is a version that the event has reached. Only a conn's reader may call attach: running counts the reader, so the
// hub's goroutine can safely be added to running.
func (l *Server) attach(eventID string, cursor engine.Cursor) (*hub, error) {
	if h := l.join(eventID, nil); h != nil {
		return h, nil
	}
	w, err := l.backend.Watch(l.ctx, eventID, cursor)
	if err != nil {
		return nil, err
	}
	return l.join(eventID, newHub(l, eventID, cursor, w)), nil
}

// join takes a reference to the event's hub. If there is no hub, it starts candidate; otherwise it drops candidate.
// It returns nil if both are missing.
func (l *Server) join(eventID string, candidate *hub) *hub {
	l.mu.Lock()
	defer l.mu.Unlock()
	h := l.events[eventID]
	switch {
	case h != nil && candidate != nil:
		candidate.watcher.Close()
	case h == nil && candidate != nil:
		h = candidate
		l.events[eventID] = h
		l.metrics.hubs.Inc()
		l.running.Go(func() {
			if !l.RunGuarded(h.run) {
				h.closeAll(reasonCrashed)
			}
		})
	}
	if h != nil {
		h.refs++
	}
	return h
}

// detach releases a reference to a hub. The last one ends the hub.
func (l *Server) detach(h *hub) {
	l.mu.Lock()
	defer l.mu.Unlock()
	h.refs--
	if h.refs == 0 {
		h.stop()
		l.forget(h)
	}
}

// forget removes a hub from the map, so that a new one can be made. The caller holds mu.
func (l *Server) forget(h *hub) {
	if l.events[h.eventID] == h {
		delete(l.events, h.eventID)
		l.metrics.hubs.Dec()
	}
}
