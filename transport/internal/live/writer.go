package live

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/listener"
)

// This file is the writer of a websocket, which sends the connection's queued frames, its pings and the responses to its API calls.
// The writer has no permanent goroutine. When there is something to send, it runs on one of the goroutines that all connections
// share (writers.go) or, for urgent frames, on a new one. conn.writer, which conn.mu guards, ensures that only one goroutine writes
// at a time. No lock of the connection is held during a write, so queueing a frame never waits for the client.

// write flushes until there is nothing left. The writer ends when the reader has ended, when a write fails or takes too long, or
// after the close frame.
func (c *conn) write() {
	for again := true; again; {
		if !c.flush() {
			c.endWriter()
			return
		}

		// Become idle, unless more has come during the flush.
		c.mu.Lock()
		again = c.flushAgain
		if !again {
			c.writer = writerIdle
		}
		c.mu.Unlock()
	}
}

// flush sends queued frames in order, and then the responses to calls. It returns false when the connection is over.
func (c *conn) flush() bool {
	// Take note of what is due.
	c.mu.Lock()
	ending := c.ending
	readerEnded := c.readerEnded
	ping := c.pingDue
	hasCalls := c.calls != nil
	c.flushAgain = false
	c.pingDue = false
	c.mu.Unlock()

	// A connection that is ending sends nothing but its close frame.
	if ending != nil {
		c.sendClose(ending)
		return false
	}
	if readerEnded {
		return false
	}

	// Gather everything in one batch, which usually takes one system call.
	batch := c.socket.Batch(c.server.Timing.Write)
	if ping {
		batch.Add(websocket.PingMessage)
	}
	frameBytes := c.writeFrames(batch)
	var responses, responseBytes int
	if hasCalls {
		responses, responseBytes = c.writeResponses(batch)
	}
	if batch.Flush() != nil {
		return false
	}

	// What has been written no longer counts against the connection's limits.
	c.framesSent(frameBytes)
	c.responsesSent(responses, responseBytes)
	return true
}

// writerState says whether a goroutine is writing for a connection.
type writerState uint8

const (
	writerBusy   writerState = iota // a goroutine is writing, or the writer has not started or has ended; no other goroutine may write
	writerIdle                      // there is nothing to write
	writerQueued                    // the connection waits for one of the shared goroutines
)

// startWriter starts the writer. The caller must have added it to Server.running.
func (c *conn) startWriter() {
	c.mu.Lock()
	defer c.mu.Unlock()
	firstPing := c.server.Timing.Ping - rand.N(c.server.Timing.Ping/2) // jitter spreads the pings
	c.ping = time.AfterFunc(firstPing, c.sendPing)
	c.writer = writerIdle
	if c.flushAgain {
		c.wakeWriter()
	}
}

// sendPing asks the writer for a ping, and schedules the next one. It runs on the timer's goroutine.
func (c *conn) sendPing() {
	// If this node has stopped serving in favour of another cluster, its subscriptions get no more changes. Close the websocket, so that
	// the client reconnects.
	if e := c.server.backend.Engine; e != nil && errors.Is(e.Ready(), engine.ErrOtherCluster) {
		c.close(CloseRestart, reasonClosing)
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ending == nil {
		c.pingDue = true
		c.ping.Reset(c.server.Timing.Ping)
		c.wakeWriter()
	}
}

// wakeWriter makes sure that a flush follows. The connection normally waits for a shared goroutine, but responses to calls are
// urgent. The caller holds mu.
func (c *conn) wakeWriter() {
	switch {
	case c.writer == writerBusy:
		c.flushAgain = true
	case c.calls != nil && len(c.calls.responses) > 0:
		c.hurryWriter()
	case c.writer == writerIdle:
		c.writer = writerQueued
		c.server.writers.add(c)
	}
}

// hurryWriter makes sure that a flush follows at once. It gives the connection a goroutine of its own, so that a buyer does not wait
// behind a broadcast to all watchers. The caller holds mu.
func (c *conn) hurryWriter() {
	if c.writer == writerBusy {
		c.flushAgain = true
		return
	}
	c.writer = writerBusy
	go c.write()
}

// flushDeferred wakes the writer for frames that were queued without waking it. It reports whether the queue holds any frames.
func (c *conn) flushDeferred(when urgency) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case len(c.queue) == 0:
		return false
	case when == atOnce:
		c.hurryWriter()
	default:
		c.wakeWriter()
	}
	return true
}

// takeTurn is called by a shared goroutine. It writes, unless another goroutine has done so since the connection was queued.
func (c *conn) takeTurn() {
	c.mu.Lock()
	queued := c.writer == writerQueued
	if queued {
		c.writer = writerBusy
	}
	c.mu.Unlock()
	if queued {
		c.write()
	}
}

// endWriter closes the socket, which ends the reader too. The reader, which handles the client's frames, may be waiting in the server's
// poller for the socket to become readable, and is woken there.
func (c *conn) endWriter() {
	defer c.server.running.Done()
	const noCode = 0    // no close frame is sent any more
	c.close(noCode, "") // wakes the reader if it waits for room for a call
	c.ping.Stop()
	_ = c.ws.Close()
	c.server.poller.Wake(c.socket)
	c.server.releaseSocket(c)
}

// cutOff closes the connection without a close frame, even during a write.
func (c *conn) cutOff() {
	_ = listener.Below(c.socket.Conn).Close()
	c.server.poller.Wake(c.socket)
}

// framesPerFlush bounds the frames of a flush. Otherwise a queue that is never empty would delay pings and responses.
const framesPerFlush = 64

// writeFrames moves up to framesPerFlush frames from the queue to a batch, and returns their size in bytes.
func (c *conn) writeFrames(batch *writeBatch) (size int) {
	for range framesPerFlush {
		msg, more := c.next()
		if msg != nil {
			batch.Add(msg.kind, msg.data)
			size += len(msg.data)
		}
		if !more {
			break
		}
	}
	c.server.metrics.sentBytes.Add(float64(size))
	return size
}

// shortQueue is the capacity up to which a queue keeps its array: a delta and its areas then need no allocation.
const shortQueue = 2

// next takes the first frame from the queue, and reports whether more follow. It returns nil if the queue is empty. The frame's size
// still counts in c.bytes until framesSent.
func (c *conn) next() (msg *message, more bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.queue) == 0 {
		return nil, false
	}
	msg = c.queue[0].message

	// Remove the frame in such a way that an idle connection is left with a short array.
	switch {
	case cap(c.queue) <= shortQueue: // the array is short, and is kept for reuse
		c.queue = slices.Delete(c.queue, 0, 1)
	case len(c.queue) <= shortQueue+1: // the array is long, but the remaining frames fit into a short one
		c.queue = append(make([]frame, 0, shortQueue), c.queue[1:]...)
	default:
		c.queue[0] = frame{}
		c.queue = c.queue[1:]
	}
	return msg, len(c.queue) > 0
}

// framesSent deducts sent bytes from the queue's size. A subscription to seats that lost frames needs a whole seat map (a snapshot) again.
// Once the queue is empty, framesSent asks for it from the hub, the goroutine that serves the event's subscribers.
func (c *conn) framesSent(size int) {
	var needSnapshots []*seatSub
	c.mu.Lock()
	c.bytes -= size
	if len(c.queue) > 0 {
		c.flushAgain = true
	} else {
		needSnapshots = c.needSnapshots
		c.needSnapshots = nil
	}
	c.mu.Unlock()
	for _, s := range needSnapshots {
		c.server.metrics.resyncs.Inc()
		s.hub.post(op{verb: rejoin, sub: s})
	}
}

// sendClose sends the close frame and waits a moment for the client's response, so that the client reads the code
// before the socket closes.
func (c *conn) sendClose(f *closeFrame) {
	c.server.metrics.closes.WithLabelValues(strconv.Itoa(f.code)).Inc()
	c.mu.Lock()
	readerEnded := c.readerEnded
	c.farewell = make(chan struct{})
	c.mu.Unlock()

	message := websocket.FormatCloseMessage(f.code, f.reason)
	err := c.ws.WriteControl(websocket.CloseMessage, message, time.Now().Add(c.server.Timing.Write))
	if err != nil || readerEnded {
		return
	}

	// The reader ends when the client's response arrives.
	wait := time.NewTimer(c.server.Timing.Farewell)
	defer wait.Stop()
	select {
	case <-c.farewell:
	case <-wait.C:
	}
}

// urgency says whether a connection's frames may wait behind the writes to other websockets.
type urgency bool

const (
	withBroadcast urgency = false // the shared writers serve the connection in its turn
	atOnce        urgency = true  // the connection gets a goroutine of its own
)
