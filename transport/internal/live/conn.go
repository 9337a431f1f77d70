package live

import (
	"context"
	"io"
	"sync"
	"time"

	"github.com/gorilla/websocket"
	"golang.org/x/time/rate"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/limits"
)

// conn is the server's end of one websocket. Its reader and its writer are jobs that at most one goroutine at a time does, and an
// idle websocket has neither. Only the writer writes messages.
//
// The queue of outgoing frames is bounded in bytes. When it is full, the connection drops what can be sent again later: first
// heat, then seat frames. If that does not help, it closes the websocket.
type conn struct {
	// These fields are set before the reader and the writer start, and never change.
	server *Server
	ws     *websocket.Conn
	socket *socket
	sink   sink            // takes the frames instead of ws if a gateway relays this client; otherwise nil
	slot   *limits.Grant   // of the server's limit on websockets
	binary bool            // the client gets seats in binary frames
	life   context.Context // ends when the connection does
	cancel func()
	opened []string // the holder header of the opening HTTP request; API calls act for that buyer
	base   string   // the path below which that request reached Usher
	reach  Reach

	recognise func(ctx context.Context, token string) (engine.Caller, error)

	// following guards the subscriptions.
	following sync.Mutex
	subs      map[string]subscription // by clientFrame.key
	seatSubs  []*seatSub              // the subscriptions to seats; a change needs both following and mu, a read either lock
	indexedAs string                  // the holder under which Server.watchers lists the connection

	// Only the reader uses the next two groups of fields.
	uncount   func()                        // removes the websocket from the number that its caller has open
	ctx       context.Context               // life, with the current caller
	viewers   map[string]serving.HeatViewer // by event
	malformed int
	pace      *rate.Limiter // limits the rate of requests other than API calls

	readBy         time.Time        // the read deadline
	limited        io.LimitedReader // reused by readFrame, to save an allocation
	memory         *limits.Grant    // the budget for a long frame, while it is read and handled
	inFrame        bool
	onBodyDeadline bool // the read deadline is request.BodyTimeout, for the rest of that frame
	begun          bool
	linger         time.Duration // how long the reader waits for a frame before it gives up its goroutine

	// mu guards all remaining fields.
	mu          sync.Mutex
	writer      writerState
	flushAgain  bool // the writer was woken while it was busy
	opening     bool // the first responses are held back, to share one write; only the reader sets it
	pingDue     bool
	readerEnded bool
	farewell    chan struct{} // closed when the reader ends; nil unless the writer waits for that
	ping        *time.Timer

	queue         []frame
	bytes         int         // the size of the queue and of the frames being written; at most QueueBytes, or one larger frame
	needSnapshots []*seatSub  // subscriptions that lost frames, and get a snapshot when the queue is empty
	fullSince     time.Time   // when the queue was last full
	ending        *closeFrame // set once the connection is ending; nothing more is queued then
	calls         *connCalls  // the client's API calls; nil before the first call, and only the reader sets it
}

type closeFrame struct {
	code   int
	reason string
}

func newConn(ctx context.Context, l *Server, ws *websocket.Conn, binary bool) *conn {
	c := &conn{
		server:  l,
		ws:      ws,
		binary:  binary,
		subs:    map[string]subscription{},
		viewers: map[string]serving.HeatViewer{},
		uncount: func() {},
	}
	c.life, c.cancel = context.WithCancel(ctx)
	c.ctx = c.life
	if ws != nil { // tests have connections without a client
		c.socket = ws.NetConn().(*socket)
	}
	return c
}

// send queues a frame, or drops it. It never waits for the client, and any goroutine may call it.
func (c *conn) send(f frame) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ending != nil {
		return
	}

	if f.sub != nil && !f.sub.admitFrame(f) {
		return
	}

	if c.full(f) {
		c.dropHeatFrames()
	}
	if c.full(f) && !c.dropSeatFrames(f) {
		return
	}
	c.enqueue(f)
}

// admitFrame reports whether a frame may be queued. The caller holds conn.mu.
func (s *sub) admitFrame(f frame) bool {
	if f.fresh {
		s.needsSnapshot = false
	}
	if s.unsubscribed {
		return false
	}

	// A client that has lost seat frames cannot apply deltas until it has had a snapshot.
	isUseless := f.seats && s.needsSnapshot
	return !isUseless
}

// enqueue requires mu.
func (c *conn) enqueue(f frame) {
	c.server.metrics.frames[f.label].Inc()
	if c.sink != nil {
		c.sink.frame(f)
		return
	}
	c.queue = append(c.queue, f)
	c.bytes += f.size

	switch {
	case f.urgent || c.noteOwnChange(f):
		// Urgent frames, and changes to the buyer's own holds, do not wait behind broadcasts to other websockets.
		c.hurryWriter()
	case f.deferred:
		// The frame's hub wakes the writer later.
	case c.waitsForOpening(f):
		// The reader starts the write when the opening ends.
	default:
		c.wakeWriter()
	}
}

// full reports whether f does not fit. An empty queue takes a frame of any size. The caller holds mu.
func (c *conn) full(f frame) bool {
	return c.bytes > 0 && c.bytes+f.size > c.server.limits.QueueBytes
}

// dropSeatFrames makes room in a full queue, and reports whether next may be queued now. Subscriptions that lose frames get a
// snapshot once the client has read the rest. The caller holds mu.
func (c *conn) dropSeatFrames(next frame) bool {
	const reason = "the client reads too slowly"

	// A client whose queue is full twice within a short time will not catch up.
	now := time.Now()
	wasFullRecently := !c.fullSince.IsZero() && now.Sub(c.fullSince) < c.server.Timing.forgive
	if wasFullRecently {
		c.end(CloseSlowReader, reason)
		return false
	}
	c.fullSince = now

	c.dropFrames(func(queued frame) bool { return queued.seats }, c.markNeedsSnapshot)
	c.wakeWriter()

	// The snapshot replaces this frame too.
	if next.seats {
		c.server.metrics.dropped.Inc()
		c.markNeedsSnapshot(next.sub)
		return false
	}
	if c.full(next) {
		c.end(CloseSlowReader, reason)
		return false
	}
	return true
}

// dropFrames requires mu.
func (c *conn) dropFrames(shouldDrop func(frame) bool, lost func(*sub)) {
	kept := c.queue[:0]
	for _, queued := range c.queue {
		if !shouldDrop(queued) {
			kept = append(kept, queued)
			continue
		}
		c.bytes -= queued.size
		c.server.metrics.dropped.Inc()
		lost(queued.sub)
	}
	clear(c.queue[len(kept):])
	c.queue = kept
}

// markNeedsSnapshot requires mu.
func (c *conn) markNeedsSnapshot(lost *sub) {
	if lost.needsSnapshot || lost.unsubscribed {
		return
	}
	lost.needsSnapshot = true

	for _, s := range c.seatSubs {
		if &s.sub == lost {
			c.needSnapshots = append(c.needSnapshots, s)
			return
		}
	}
}

func (c *conn) stopFrames(s *sub) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s.unsubscribed = true
}

// close ends the connection. Only the first call counts.
func (c *conn) close(code int, reason string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.end(code, reason)
}

// end is close for a caller who holds mu.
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
		releaseResponses(c.calls.responses)
		c.calls.responses = nil
		c.calls.signalRoom()
	}
	c.wakeWriter()
}

func (c *conn) ended() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ending != nil
}
