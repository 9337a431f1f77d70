package live

import (
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
	"github.com/usherhq/usher/transport/internal/limits"
)

// These limits allow a client many requests, but not an unlimited number of snapshots a second.
const (
	framesPerSecond = 20
	framesAtOnce    = 100 // in a burst; more than the default Limits.Subscriptions
	MaxMalformed    = 16  // malformed frames after which the websocket is closed
)

// conn is one websocket. Only its writer writes messages. The reader and the writer are roles: each is played by at most
// one goroutine at a time, and by none while the websocket is idle.
type conn struct {
	server *Server
	ws     *websocket.Conn
	socket *socket // below ws
	sink   sink    // in place of ws; see newSinkConn
	slot   *limits.Grant
	binary bool
	life   context.Context // ends when the connection does
	cancel func()          // ends life
	opened []string        // the holder that the opening request names; see calls.Inherited
	base   string          // the base path of that request

	// recognise authenticates a token.
	recognise func(ctx context.Context, token string) (engine.Caller, error)

	// following is held while subs is used.
	following sync.Mutex
	subs      map[string]*sub // by clientFrame.key
	seatSubs  []*sub          // those to seats; changed under mu too
	indexedAs string          // its holder in Server.watchers

	// Used only by the reader.
	uncount        func()                        // removes the websocket from its caller's count; see Callers.Count
	ctx            context.Context               // life with the caller
	viewers        map[string]backend.HeatViewer // by event; only events that the client looks at
	malformed      int                           // malformed frames so far
	pace           *rate.Limiter
	readBy         time.Time        // the read deadline
	limited        io.LimitedReader // reused by readFrame, to save an allocation
	memory         *limits.Grant    // for a long frame, while it is read and handled
	inFrame        bool             // the rest of a frame is being read
	onBodyDeadline bool             // the read deadline is request.BodyTimeout, for the rest of that frame
	begun          bool             // the first frame has arrived
	linger         time.Duration    // how long to wait for the next frame before the socket is parked

	mu            sync.Mutex
	writer        writerState
	flushAgain    bool // the writer was woken while it was busy
	opening       bool // responses wait for endOpening; only the reader sets it
	pingDue       bool
	readerEnded   bool
	farewell      chan struct{} // closed when the reader ends; nil unless the writer waits for that
	ping          *time.Timer
	queue         []frame
	bytes         int         // size of the queue and of the frame being written; at most QueueBytes, or one larger frame
	needSnapshots []*sub      // subscriptions that lost frames: they get a snapshot when the queue is empty
	fullSince     time.Time   // when the queue was last full
	ending        *closeFrame // not nil: the connection is ending, and nothing more is queued
	calls         *connCalls  // nil before the first call; only the reader sets it
}

type closeFrame struct {
	code   int
	reason string
}

// sub is one subscription. With ticket set it follows a queue ticket and has no hub. With holdID set it follows a hold,
// with entryID an entry of a waiting list, otherwise a topic of an event.
type sub struct {
	// A broadcast reads only these, which share a cache line.
	conn          *conn
	id            uint64
	unsubscribed  bool // guarded by conn.mu: it gets no more frames
	needsSnapshot bool // guarded by conn.mu: frames were dropped, so it gets no deltas before its next snapshot
	responded     bool // guarded by conn.mu; see noteOwnChange
	follower

	caller    context.Context // has the caller who subscribed
	hub       *hub
	ticket    *ticketFollow
	tunnel    *tunnel
	holdID    string
	entryID   string
	topic     topic
	holderID  string            // of topicHolder; canonical
	key       string            // in conn.subs
	heat      *heatFollow       // nil if the client did not ask for the event's heat
	hurriedAt atomic.Int64      // Unix nanoseconds; 0 unless a hurry is in the hub's inbox
	since     *knownVersion     // used by the hub: the version that the client has; nil if it has none
	last      HoldBody          // used by the hub: what the client was last sent about the hold
	lastState engine.WaitStatus // used by the hub: what the client was last sent about the entry

	settings *backend.Settings // used by the hub: the settings with which the reader has responded, if it has
}

// knownVersion is a client's position in an event's history.
type knownVersion struct {
	epoch   string
	version uint64
	waited  int // ticks that the client has waited for this replica to reach version
}

func newConn(ctx context.Context, l *Server, ws *websocket.Conn, binary bool) *conn {
	c := &conn{
		server:  l,
		ws:      ws,
		binary:  binary,
		subs:    map[string]*sub{},
		viewers: map[string]backend.HeatViewer{},
		uncount: func() {},
	}
	c.life, c.cancel = context.WithCancel(ctx)
	c.ctx = c.life
	if ws != nil { // tests have connections without a client
		c.socket = ws.NetConn().(*socket)
	}
	return c
}

// send queues a frame. It drops frames for a subscription that has ended. It also drops deltas for a subscription that
// has lost frames, until that gets its snapshot.
func (c *conn) send(f frame) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ending != nil {
		return
	}
	if f.sub != nil {
		if f.fresh {
			f.sub.needsSnapshot = false
		}
		if f.sub.unsubscribed || (f.seats && f.sub.needsSnapshot) {
			return
		}
	}
	if c.full(f) {
		c.dropHeatFrames()
	}
	if c.full(f) && !c.dropSeatFrames(f) {
		return
	}
	c.enqueue(f)
}

// enqueue queues a frame. The caller holds mu.
func (c *conn) enqueue(f frame) {
	c.server.metrics.frames[f.label].Inc()
	if c.sink != nil {
		c.sink.frame(f)
		return
	}
	c.queue = append(c.queue, f)
	c.bytes += f.size
	if f.urgent || c.noteOwnChange(f) {
		c.hurryWriter()
	} else if !f.deferred && !c.waitsForOpening(f) {
		c.wakeWriter()
	}
}

// full reports whether a frame does not fit into the queue. An empty queue takes a frame of any size.
func (c *conn) full(f frame) bool {
	return c.bytes > 0 && c.bytes+f.size > c.server.limits.QueueBytes
}

// dropSeatFrames drops all seat frames from a full queue. Their subscriptions get one fresh snapshot once the client
// has read the rest. If the queue is full again within Timing.forgive, the websocket is closed. dropSeatFrames reports
// whether f may be queued.
func (c *conn) dropSeatFrames(f frame) bool {
	now := time.Now()
	if !c.fullSince.IsZero() && now.Sub(c.fullSince) < c.server.Timing.forgive {
		c.end(CloseSlowReader, "the client reads too slowly")
		return false
	}
	c.fullSince = now
	c.dropFrames(func(q frame) bool { return q.seats }, c.markNeedsSnapshot)
	c.wakeWriter()
	if f.seats {
		c.server.metrics.dropped.Inc()
		c.markNeedsSnapshot(f.sub)
		return false
	}
	if c.full(f) {
		c.end(CloseSlowReader, "the client reads too slowly")
		return false
	}
	return true
}

// dropFrames drops the frames that which selects, and calls lost with the subscription of each. The caller holds mu.
func (c *conn) dropFrames(which func(frame) bool, lost func(*sub)) {
	kept := c.queue[:0]
	for _, q := range c.queue {
		if !which(q) {
			kept = append(kept, q)
			continue
		}
		c.bytes -= q.size
		c.server.metrics.dropped.Inc()
		lost(q.sub)
	}
	clear(c.queue[len(kept):])
	c.queue = kept
}

func (c *conn) markNeedsSnapshot(s *sub) {
	if !s.needsSnapshot && !s.unsubscribed {
		s.needsSnapshot = true
		c.needSnapshots = append(c.needSnapshots, s)
	}
}

// stopFrames stops all frames to a subscription.
func (c *conn) stopFrames(s *sub) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s.unsubscribed = true
}

// close ends the connection with a close code. Only the first call counts.
func (c *conn) close(code int, reason string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.end(code, reason)
}

func (c *conn) end(code int, reason string) {
	if c.ending != nil {
		return
	}
	c.ending = &closeFrame{code, reason}
	if c.sink != nil {
		c.sink.end(code, reason)
		return
	}
	c.queue = nil
	c.needSnapshots = nil
	if c.calls != nil {
		release(c.calls.answers)
		c.calls.answers = nil
		c.calls.signalRoom()
	}
	c.wakeWriter()
}

func (c *conn) ended() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ending != nil
}
