package live

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// The limits of a websocket's calls. A call is an API request that is sent in a frame; see package calls.
const (
	callsAtOnce    = 1024    // calls in flight, including responses that are not sent yet
	callBytes      = 4 << 20 // of these calls, or of these responses
	claimsTogether = 256     // claims that the engine gets at once
	// freeBytes is what its calls may take outside of the budget, like a small HTTP request: one call of limits.SmallBody bytes,
	// or four ordinary ones.
	freeBytes = 4 * (calls.CallCost + limits.SmallFrame)
)

// connCalls has the calls of one connection. When too many are in flight, the reader waits. If none of them ends within
// Timing.Calls, it refuses further ones until one does: so pings and subscriptions never wait for long.
type connCalls struct {
	claims []*calls.Call   // used only by the reader: claims that were read, and not given to the engine yet
	caller context.Context // used only by the reader: who made these claims
	room   chan struct{}   // capacity 1: wakes the reader when a call ends, or responses are sent
	free   atomic.Int64    // bytes of calls in flight outside of the budget; only the reader adds to it

	// Guarded by conn.mu.
	inFlight map[uint64]int // the bytes of each call, by id
	bytes    int            // of these calls
	stuck    bool           // a wait for room has timed out, and no call has ended since
	waits    bool           // the reader waits for room
	answers  []queued       // not sent
	drained  chan struct{}  // closed when size falls below callBytes; nil if no read waits for that
	unsent   int            // responses that are queued or being sent
	size     int            // bytes of these
	closing  *closeFrame    // if not nil, the connection ends when all calls in flight have a response
	closed   bool           // all calls have a response, and no more are sent
}

// queued is a response that waits to be sent.
type queued struct {
	calls.Frame
	unread *limits.Grant // nil for a small one
}

// callsOf returns the connection's calls. Only the reader calls it.
func (c *conn) callsOf() *connCalls {
	if c.calls == nil {
		q := &connCalls{room: make(chan struct{}, 1), inFlight: map[uint64]int{}}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.calls = q
	}
	return c.calls
}

// takeCall starts the call in a frame. Claims gather until the reader has nothing more to read; any other call has a goroutine of
// its own.
func (c *conn) takeCall(body *request.Fields, size int) {
	q := c.callsOf()
	call := calls.ReadCall(body, c.opened)
	call.Base = c.base
	isClaim := c.server.calls.IsClaim(call)
	if !isClaim {
		c.decideClaims()
	}
	if err := c.begin(&call.ID, size); err != nil {
		c.refuseCall(call, err)
		return
	}
	if len(q.claims) == 0 {
		q.caller = c.currentCallerCtx()
	}
	if ctx := q.caller; !isClaim {
		c.startCall(ctx, call, size)
	} else if q.claims = append(q.claims, call); len(q.claims) == claimsTogether {
		c.decideClaims()
	}
}

// startCall starts the goroutine of a call whose frame has size bytes.
func (c *conn) startCall(ctx context.Context, call *calls.Call, size int) {
	q := c.calls
	cost := calls.CallCost + size
	if size <= limits.SmallBody && int(q.free.Load())+cost <= freeBytes {
		q.free.Add(int64(cost))
		c.server.running.Go(func() {
			frame := c.server.calls.Do(ctx, call, c.backlog)
			q.free.Add(-int64(cost)) // before the client can send its next call
			c.answered(ctx, call.ID.N, frame)
		})
		return
	}
	memory, err := c.server.limits.Budget.Requests.Take(partyOf(ctx), cost)
	if err != nil {
		c.answered(ctx, call.ID.N, c.server.calls.Refuse(call, err))
		return
	}
	c.server.running.Go(func() {
		defer memory.Release()
		c.answered(ctx, call.ID.N, c.server.calls.Do(ctx, call, c.backlog))
	})
}

func partyOf(ctx context.Context) limits.Party { return limits.PartyOf(engine.CallerFrom(ctx)) }

// backlog is [dispatch.Request.Backlog]: reads that are in flight wait while the client has too much to read.
func (c *conn) backlog() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	q := c.calls
	if q.size < callBytes {
		return nil
	}
	if q.drained == nil {
		q.drained = make(chan struct{})
	}
	return q.drained
}

// decideClaims gives the engine the claims that were read.
func (c *conn) decideClaims() {
	if c.calls == nil || len(c.calls.claims) == 0 {
		return
	}
	ctx, claims := c.calls.caller, c.calls.claims
	c.calls.claims = nil
	c.server.calls.Decide(ctx, claims, func(i int, answer calls.Frame) { c.answered(ctx, claims[i].ID.N, answer) })
}

func (c *conn) refuseCall(call *calls.Call, err error) {
	answer := c.counted(c.ctx, c.server.calls.Refuse(call, err))
	c.mu.Lock()
	defer c.mu.Unlock()
	c.queueAnswer(answer)
}

// begin registers a call as in flight, once there is room. After an error the call is refused.
func (c *conn) begin(id *calls.ID, size int) error {
	for waited := false; ; {
		begun, err := c.tryBegin(id, size, waited)
		if begun || err != nil {
			return err
		}
		c.decideClaims() // they may be what takes the room
		waited = !c.calls.awaitRoom(c.server.Timing.Calls)
		c.extendRead() // the client's pongs were not read meanwhile
	}
}

// tryBegin is begin without waiting. It returns false if there is no room yet. It clears an id that is already in use, because
// the client would mistake the rejection for the response to the other call.
func (c *conn) tryBegin(id *calls.ID, size int, waited bool) (begun bool, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	q := c.calls
	_, used := q.inFlight[id.N]
	switch {
	case c.ending != nil:
		return false, engine.ErrClosed // nobody gets this
	case q.unsent >= callsAtOnce || q.size >= callBytes:
		// The client does not read. It gets no further responses, not even rejections, until it does or the writer gives up.
	case !id.Given:
		return false, problem.BadField("id", "is missing")
	case used:
		*id = calls.ID{}
		return false, problem.BadField("id", "is already used by a call in flight")
	case q.closing != nil:
		return false, engine.ErrClosed
	case len(q.inFlight) < callsAtOnce && (q.bytes == 0 || q.bytes+size <= callBytes):
		q.inFlight[id.N] = size
		q.bytes += size
		return true, nil
	case waited || q.stuck:
		q.stuck = true
		return false, &problem.Problem{Kind: problem.Overloaded, Detail: fmt.Sprintf("%d calls are already in flight on this websocket", len(q.inFlight))}
	}
	q.waits = true
	return false, nil
}

// awaitRoom waits until a call has ended or responses were sent. It returns false if the time is up before.
func (q *connCalls) awaitRoom(within time.Duration) bool {
	timer := time.NewTimer(within)
	defer timer.Stop()
	select {
	case <-q.room:
		return true
	case <-timer.C:
		return false
	}
}

// signalRoom wakes the reader if it waits for room. The caller holds conn.mu.
func (q *connCalls) signalRoom() {
	if q.waits {
		q.waits = false
		select {
		case q.room <- struct{}{}:
		default: // already woken
		}
	}
}

// counted charges a response to the caller in ctx. If the budget drops it, the connection ends.
func (c *conn) counted(ctx context.Context, frame calls.Frame) queued {
	counted := frame.Counted()
	if counted == nil {
		return queued{Frame: frame}
	}
	cut := func() { go c.cutOff() } // it waits for the reader, which may be using the budget
	return queued{frame, c.server.limits.Budget.Responses.Unread(partyOf(ctx), cut, counted)}
}

// answered ends a call in flight, and queues its response. ctx has its caller. Any goroutine may call it.
func (c *conn) answered(ctx context.Context, id uint64, frame calls.Frame) {
	answer := c.counted(ctx, frame)
	c.mu.Lock()
	defer c.mu.Unlock()
	q := c.calls
	q.bytes -= q.inFlight[id]
	delete(q.inFlight, id)
	q.stuck = false
	c.hurryMaps()
	q.signalRoom()
	c.queueAnswer(answer)
	q.closed = q.closing != nil && len(q.inFlight) == 0
}

// queueAnswer queues a response. The caller holds mu.
func (c *conn) queueAnswer(answer queued) {
	if c.ending != nil || c.calls.closed {
		answer.unread.Release()
		return
	}
	c.calls.answers = append(c.calls.answers, answer)
	c.calls.unsent++
	c.calls.size += answer.Len()
	c.wakeWriter()
}

// writeAnswers writes the responses that are queued, each as a frame of its own. Only the writer calls it. It returns
// how many there were, and their bytes, for answersSent.
func (c *conn) writeAnswers(b *writeBatch) (n, size int) {
	c.mu.Lock()
	var answers []queued
	if c.calls != nil {
		answers, c.calls.answers = c.calls.answers, nil // an idle connection keeps no array
	}
	c.mu.Unlock()
	if len(answers) == 0 {
		return 0, 0
	}
	c.server.metrics.frames["answer"].Add(float64(len(answers))) // before the write, so that no client is ahead of the metric
	for i, answer := range answers {
		c.writeAnswer(b, answer.Frame)
		size += answer.Len()
		answer.unread.Release()
		answers[i] = queued{}
	}
	return len(answers), size
}

func (c *conn) writeAnswer(b *writeBatch, f calls.Frame) {
	if f.Len() > SocketBufferSize {
		// A long response gets more time: enough for a client that reads 64 KiB a second.
		b.SetTimeout(c.server.Timing.Write + time.Duration(f.Len()>>16)*time.Second)
	}
	if f.Body == nil {
		b.Add(websocket.TextMessage, f.Text)
	} else {
		b.Add(websocket.TextMessage, f.Text, f.Body, []byte(calls.FrameEnd))
	}
}

// release gives back the budget of responses that will not be sent.
func release(answers []queued) {
	for _, answer := range answers {
		answer.unread.Release()
	}
}

// answersSent deducts n sent responses of size bytes from the backlog, and completes a pending closeAfterCalls.
func (c *conn) answersSent(n, size int) {
	if n == 0 {
		return
	}
	c.server.metrics.sentBytes.Add(float64(size))
	c.mu.Lock()
	defer c.mu.Unlock()
	q := c.calls
	q.unsent -= n
	q.size -= size
	if q.size < callBytes && q.drained != nil {
		close(q.drained)
		q.drained = nil
	}
	q.signalRoom()
	c.endIfAnswered()
}

// closeAfterCalls ends the connection once all calls in flight have a response. Further calls are rejected.
func (c *conn) closeAfterCalls(code int, reason string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.calls == nil {
		c.end(code, reason)
		return
	}
	c.calls.closing = &closeFrame{code, reason}
	c.calls.closed = len(c.calls.inFlight) == 0
	c.endIfAnswered()
}

// endIfAnswered ends the connection if it was only waiting for calls that have now completed. The caller holds mu.
func (c *conn) endIfAnswered() {
	if q := c.calls; q.closed && q.unsent == 0 {
		c.end(q.closing.code, q.closing.reason)
	}
}
