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

// A websocket's writer has no permanent goroutine. It runs on one that all connections share or, for urgent frames, on a new one.
// conn.writer, under conn.mu, admits one goroutine at a time. No lock of the connection is held during a write, so queueing a
// frame never waits for the client.

func (c *conn) write() {
	for again := true; again; {
		if !c.flush() {
			c.endWriter()
			return
		}

		c.mu.Lock()
		again = c.flushAgain
		if !again {
			c.writer = writerIdle
		}
		c.mu.Unlock()
	}
}

// flush returns false when the connection is over.
func (c *conn) flush() bool {
	c.mu.Lock()
	ending := c.ending
	readerEnded := c.readerEnded
	ping := c.pingDue
	hasCalls := c.calls != nil
	c.flushAgain = false
	c.pingDue = false
	c.mu.Unlock()

	if ending != nil {
		c.sendClose(ending)
		return false
	}
	if readerEnded {
		return false
	}

	// One batch usually takes one system call.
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

	c.framesSent(frameBytes)
	c.responsesSent(responses, responseBytes)
	return true
}

type writerState uint8

const (
	writerBusy writerState = iota // a goroutine is writing, or the writer has not started or has ended; no other goroutine may write
	writerIdle
	writerQueued
)

// startWriter requires that the caller has added the writer to Server.running.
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

func (c *conn) sendPing() {
	// A node that has yielded to another cluster gets no more changes, so make the client reconnect.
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

// wakeWriter makes sure that a flush follows. The caller holds mu.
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

// hurryWriter flushes on a goroutine of its own, so that a buyer does not wait behind a broadcast. The caller holds mu.
func (c *conn) hurryWriter() {
	if c.writer == writerBusy {
		c.flushAgain = true
		return
	}
	c.writer = writerBusy
	go c.write()
}

// flushDeferred wakes the writer for frames that were queued without waking it, and reports whether there are any.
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

// takeTurn writes, unless another goroutine has done so since the connection was queued.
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

// endWriter closes the socket, which ends the reader too, and wakes the reader if it waits in the poller.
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

// framesPerFlush keeps a queue that is never empty from delaying pings and responses.
const framesPerFlush = 64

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

// next returns nil if the queue is empty. The frame's size counts in c.bytes until framesSent.
func (c *conn) next() (msg *message, more bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.queue) == 0 {
		return nil, false
	}
	msg = c.queue[0].message

	// Leave an idle connection with a short array.
	switch {
	case cap(c.queue) <= shortQueue:
		c.queue = slices.Delete(c.queue, 0, 1)
	case len(c.queue) <= shortQueue+1:
		c.queue = append(make([]frame, 0, shortQueue), c.queue[1:]...)
	default:
		c.queue[0] = frame{}
		c.queue = c.queue[1:]
	}
	return msg, len(c.queue) > 0
}

// framesSent deducts sent bytes from the queue's size. Once the queue is empty, it requests snapshots for the subscriptions that
// lost frames.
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

// sendClose waits a moment for the client's response, so that the client reads the code before the socket closes.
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
	withBroadcast urgency = false
	atOnce        urgency = true
)
