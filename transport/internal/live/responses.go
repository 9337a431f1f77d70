package live

import (
	"context"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/transport/internal/calls"
	"github.com/usherhq/usher/transport/internal/limits"
)

// This file sends the responses to the API calls that a client makes over its websocket. They have a queue of their own, apart from
// the frames of subscriptions, and are never dropped while the connection lasts. The goroutine that completes a call queues its
// response, and the connection's writer sends it. conn.mu guards the queue.

// completeCall ends a call in flight, and queues its response. ctx carries the call's caller. Any goroutine may call it.
func (c *conn) completeCall(ctx context.Context, id uint64, frame calls.Frame) {
	reply := c.charge(ctx, frame)
	c.mu.Lock()
	defer c.mu.Unlock()

	// The call no longer takes room.
	state := c.calls
	state.inFlightBytes -= state.inFlight[id]
	delete(state.inFlight, id)
	state.stuck = false
	c.hurryMaps() // the call may have changed seats, which the buyer must see at once
	state.signalRoom()

	c.queueResponse(reply)
	state.closed = state.closing != nil && len(state.inFlight) == 0
}

// queuedResponse is a response that waits to be sent.
type queuedResponse struct {
	calls.Frame
	unread *limits.Grant // the response's share of the server's memory budget; nil for a small response
}

// charge counts a large response against the memory budget of the caller in ctx. If the budget later drops the response, because
// the client does not read it, the connection is cut off.
func (c *conn) charge(ctx context.Context, frame calls.Frame) queuedResponse {
	counted := frame.Counted()
	if counted == nil {
		return queuedResponse{Frame: frame}
	}
	cutOff := func() { go c.cutOff() } // cutOff waits for the reader, which may be using the budget
	return queuedResponse{frame, c.server.limits.Budget.Responses.Unread(partyOf(ctx), cutOff, counted)}
}

// queueResponse queues a response and wakes the writer, unless the connection sends no more responses. The caller holds c.mu.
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

// writeResponses adds the queued responses to a batch, each as a frame of its own. It returns their number and their bytes, for
// responsesSent. Only the writer calls it.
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
	// A long response gets enough time for a slow client to read it.
	if f.Len() > SocketBufferSize {
		const slowBytesPerSecond = 64 << 10
		batch.SetTimeout(c.server.Timing.Write + time.Duration(f.Len()/slowBytesPerSecond)*time.Second)
	}

	// A separate body is written from where it is, between the beginning of the frame's JSON and its end.
	if f.Body == nil {
		batch.Add(websocket.TextMessage, f.Text)
	} else {
		batch.Add(websocket.TextMessage, f.Text, f.Body, []byte(calls.FrameEnd))
	}
}

// releaseResponses gives back the budget of responses that will not be sent.
func releaseResponses(responses []queuedResponse) {
	for _, reply := range responses {
		reply.unread.Release()
	}
}

// responsesSent records that count responses of size bytes have been written. It wakes whatever has waited for the client to read
// them, and completes a pending closeAfterCalls. Only the writer calls it.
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

// backlog lets a call wait while its client has too much to read ([dispatch.Request.Backlog]). It returns nil if there is no need
// to wait, and otherwise a channel that is closed when the client has caught up.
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

// endIfCallsDone ends the connection if it was only waiting for calls that have now completed. The caller holds mu.
func (c *conn) endIfCallsDone() {
	state := c.calls
	if state.closed && state.unsent == 0 {
		c.end(state.closing.code, state.closing.reason)
	}
}
