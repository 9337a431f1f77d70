package live

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/request"
)

// Server owns all websockets, and the hubs of the events and waiting rooms that they follow. Its methods are safe for concurrent
// use. Set Timing, Tunnels and Intercept before the first websocket opens.
type Server struct {
	backend *backend.Backend // the engine, or a gateway's mirrors
	calls   *calls.Server    // nil if calls are turned off
	callers Callers
	limits  Limits
	log     *slog.Logger
	metrics *metrics
	Timing  timing
	Tunnels Tunnels // forwards subscriptions to a gateway's upstream; nil on a node
	// Intercept is asked about each subscription and focus. It may be nil.
	Intercept dispatch.Interceptor

	// Each of these has its own synchronization.
	slots       *slots
	writers     writers
	poller      poller
	tokens      tokenWatch
	frames      frameBudget
	nightsReads *rate.Limiter
	watchers    watchers
	timeouts    timeouts

	ctx     context.Context
	cancel  context.CancelFunc
	running sync.WaitGroup // readers, writers, calls and hubs

	// mu guards these fields, and the reference counts of all hubs.
	mu     sync.Mutex
	closed bool
	conns  map[*conn]struct{}
	events map[string]*hub // by event
	rooms  map[serving.Line[engine.Place]]*roomHub
}

// New returns a Server. The only errors are those of registry.
func New(source *backend.Backend, callServer *calls.Server, callers Callers, limits Limits, log *slog.Logger, registry prometheus.Registerer) (*Server, error) {
	collectors, err := newMetrics(registry)
	if err != nil {
		return nil, err
	}
	l := &Server{
		backend: source,
		calls:   callServer,
		callers: callers,
		limits:  limits,
		log:     log,
		metrics: collectors,
		Timing:  defaultTiming,
		conns:   map[*conn]struct{}{},
		events:  map[string]*hub{},
		rooms:   map[serving.Line[engine.Place]]*roomHub{},
	}
	l.nightsReads = rate.NewLimiter(nightsReadsPerSecond, nightsReadsBurst)
	l.slots = newSlots(limits.Budget.Sockets, l.peekTicket)
	l.ctx, l.cancel = context.WithCancel(context.Background())
	return l, nil
}

// Close tells all clients to reconnect, and returns when all goroutines have ended. Calls in flight are cut off after
// Limits.Drain, and their responses say whether they had an effect.
func (l *Server) Close() {
	l.mu.Lock()
	l.closed = true
	for c := range l.conns {
		c.closeAfterCalls(CloseRestart, "restarting")
	}
	l.mu.Unlock()

	cutOff := time.AfterFunc(l.limits.Drain, l.cancel)
	l.running.Wait()
	cutOff.Stop()

	l.poller.Close()
	l.cancel()
	l.tokens.running.Wait()
}

// The close codes. After 4000–4499 clients reconnect, and after 4500–4999 they do not.
const (
	CloseRestart    = 4000 // this node is stopping or has no memory for a frame
	CloseSlowReader = 4408 // the client reads too slowly: its queue was full twice
	CloseMisuse     = 4500 // the client sent frames that are not requests
	CloseSignedOut  = 4501 // the session in which the websocket was opened has ended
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
	maxClientFrame = request.MaxList + 4<<10 // bytes: the longest body of a call, and the JSON around it
	pingEvery      = 54 * time.Second
	frameTimeout   = 5 * time.Second
	// pongWithin counts from the last pong. An overloaded server is late with its pings and with reading the pongs, and
	// must not drop healthy clients, whose reconnects would add to its load.
	pongWithin = 2 * time.Minute
)

// timing holds the timeouts and intervals. Tests set shorter ones.
type timing struct {
	Ping     time.Duration // between two pings
	Pong     time.Duration // from a client's last pong until its websocket is closed
	Write    time.Duration // for a batch of frames to be written
	Farewell time.Duration // for a client to respond to the close frame
	forgive  time.Duration // a queue that is full again within this time ends the connection
	Heat     time.Duration // between two frames about how contested the seats are
	Stale    time.Duration // between two checks whether the server has lost its leader or upstream
	Room     time.Duration // between two polls of a waiting room
	Crowd    time.Duration // between two frames about how many people wait for the draw
	Calls    time.Duration // for a client's call to wait for room, before it is refused
	Behind   int           // ticks that a client with a newer version than this replica's waits for the replica
	Tokens   time.Duration // between two checks of the clients' tokens
}

var defaultTiming = timing{
	Ping:     pingEvery,
	Pong:     pongWithin,
	Write:    frameTimeout,
	Farewell: time.Second,
	forgive:  time.Minute,
	Heat:     heatEvery,
	Stale:    staleEvery,
	Room:     roomEvery,
	Crowd:    crowdEvery,
	Calls:    time.Second,
	Behind:   20, // a second, with ticks of 50 ms
	Tokens:   tokensEvery,
}
