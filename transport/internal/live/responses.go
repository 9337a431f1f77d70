package live

import (
	"context"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/limits"
)

// Responses to API calls have a queue of their own, guarded by conn.mu, and are never dropped while the connection lasts.

// completeCall may be called by any goroutine.
func (c *conn) completeCall(ctx context.Context, id uint64, frame calls.Frame) {
	reply := c.charge(ctx, frame)
	c.mu.Lock()
	defer c.mu.Unlock()

	state := c.calls
	state.inFlightBytes -= state.inFlight[id]
	delete(state.inFlight, id)
	state.stuck = false
	c.hurryMaps() // the call may have changed seats, which the buyer must see at once
	state.signalRoom()

	c.queueResponse(reply)
	state.closed = state.closing != nil && len(state.inFlight) == 0
}

type queuedResponse struct {
	calls.Frame
	unread *limits.Grant // nil for a small response
}

// charge counts a large response against the caller's budget. If the budget later drops the response, the connection is cut off.
func (c *conn) charge(ctx context.Context, frame calls.Frame) queuedResponse {
	counted := frame.Counted()
	if counted == nil {
		return queuedResponse{Frame: frame}
	}
	cutOff := func() { go c.cutOff() } // cutOff waits for the reader, which may be using the budget
	return queuedResponse{frame, c.server.limits.Budget.Responses.Unread(partyOf(ctx), cutOff, counted)}
}

// queueResponse requires c.mu.
func (c *conn) queueResponse(reply queuedResponse) {
	if c.ending != nil || c.calls.closed {
		reply.unread.Release()
		return
	}
	c.calls.responses = append(c.calls.responses, reply)
	c.calls.unsent++
	c.calls.unsentBytes += reply.Len()
	c.wakeWriter()
}

// writeResponses adds the queued responses to a batch, and returns the arguments for responsesSent. Only the writer calls either.
func (c *conn) writeResponses(batch *writeBatch) (count, size int) {
	c.mu.Lock()
	var responses []queuedResponse
	if c.calls != nil {
		responses = c.calls.responses
		c.calls.responses = nil // an idle connection keeps no array
	}
	c.mu.Unlock()
	if len(responses) == 0 {
		return 0, 0
	}

	// Count the responses before the write, so that no client is ahead of the metric.
	c.server.metrics.frames["answer"].Add(float64(len(responses)))
	for i, reply := range responses {
		c.writeResponse(batch, reply.Frame)
		size += reply.Len()
		reply.unread.Release()
		responses[i] = queuedResponse{}
	}
	return len(responses), size
}

func (c *conn) writeResponse(batch *writeBatch, f calls.Frame) {
	if f.Len() > SocketBufferSize {
		const slowBytesPerSecond = 64 << 10
		batch.SetTimeout(c.server.Timing.Write + time.Duration(f.Len()/slowBytesPerSecond)*time.Second)
	}

	if f.Body == nil {
		batch.Add(websocket.TextMessage, f.Text)
	} else {
		batch.Add(websocket.TextMessage, f.Text, f.Body, []byte(calls.FrameEnd))
	}
}

func releaseResponses(responses []queuedResponse) {
	for _, reply := range responses {
		reply.unread.Release()
	}
}

func (c *conn) responsesSent(count, size int) {
	if count == 0 {
		return
	}
	c.server.metrics.sentBytes.Add(float64(size))
	c.mu.Lock()
	defer c.mu.Unlock()
	state := c.calls
	state.unsent -= count
	state.unsentBytes -= size
	if state.unsentBytes < callBytes && state.drained != nil {
		close(state.drained)
		state.drained = nil
	}
	state.signalRoom()
	c.endIfCallsDone()
}

// backlog implements [dispatch.Request.Backlog]. It returns nil, or a channel that is closed when the client has caught up.
func (c *conn) backlog() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	state := c.calls
	if state.unsentBytes < callBytes {
		return nil
	}
	if state.drained == nil {
		state.drained = make(chan struct{})
	}
	return state.drained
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
	c.endIfCallsDone()
}

// endIfCallsDone requires mu.
func (c *conn) endIfCallsDone() {
	state := c.calls
	if state.closed && state.unsent == 0 {
		c.end(state.closing.code, state.closing.reason)
	}
}
