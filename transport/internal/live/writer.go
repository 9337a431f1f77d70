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

// writerState is the state of a connection's writer, which sends the queued frames. The writer has no permanent goroutine: it
// runs on one of the Server's shared ones (writers.go) or, for urgent frames, on a new one.
type writerState uint8

const (
	writerBusy   writerState = iota // a goroutine does; or nobody may, before the start and after the end
	writerIdle                      // there is nothing to write
	writerQueued                    // the connection waits for one of the Server's writers
)

// startWriter starts the writer. The caller must have added it to Server.running.
func (c *conn) startWriter() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ping = time.AfterFunc(c.server.Timing.Ping-rand.N(c.server.Timing.Ping/2), c.sendPing) // jitter spreads the pings
	c.writer = writerIdle
	if c.flushAgain {
		c.wakeWriter()
	}
}

func (c *conn) sendPing() {
	if e := c.server.backend.Core; e != nil && errors.Is(e.Ready(), engine.ErrOtherCluster) { // its subscriptions would stay silent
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

// wakeWriter makes sure that a flush follows. Responses to calls are urgent. The caller holds mu.
func (c *conn) wakeWriter() {
	switch {
	case c.writer == writerBusy, c.calls != nil && len(c.calls.answers) > 0:
		c.hurryWriter()
	case c.writer == writerIdle:
		c.writer = writerQueued
		c.server.writers.add(c)
	}
}

// hurryWriter is wakeWriter with a goroutine of the connection's own, so that a buyer does not wait for a broadcast to all
// watchers. The caller holds mu.
func (c *conn) hurryWriter() {
	if c.writer == writerBusy {
		c.flushAgain = true
		return
	}
	c.writer = writerBusy
	go c.write()
}

// flushDeferred makes sure that the queued frames are sent, and reports whether there are any.
func (c *conn) flushDeferred(urgent bool) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case len(c.queue) == 0:
		return false
	case urgent:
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

// write flushes until there is nothing left. The writer ends when the reader has ended, when a write fails or takes too long, or
// after the close frame.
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

// endWriter closes the socket, which ends the reader too.
func (c *conn) endWriter() {
	defer c.server.running.Done()
	c.close(0, "") // the reader may wait for room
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

// flush sends queued frames in order, and then the responses to calls. It returns false when the connection is over.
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
	}
	if ending != nil || readerEnded {
		return false
	}
	b := c.socket.Batch(c.server.Timing.Write)
	if ping {
		b.Add(websocket.PingMessage)
	}
	size := c.writeFrames(b)
	answers := 0
	bytes := 0
	if hasCalls {
		answers, bytes = c.writeAnswers(b)
	}
	if b.Flush() != nil {
		return false
	}
	c.framesSent(size)
	c.answersSent(answers, bytes)
	return true
}

// framesPerFlush bounds the frames of a flush. Otherwise a queue that is never empty would delay pings and responses.
const framesPerFlush = 64

// writeFrames writes queued frames, and returns their size.
func (c *conn) writeFrames(b *writeBatch) (size int) {
	for n, more := 0, true; more && n < framesPerFlush; n++ {
		var m *message
		m, more = c.next()
		if m != nil {
			b.Add(m.kind, m.data)
			size += len(m.data)
		}
	}
	c.server.metrics.sentBytes.Add(float64(size))
	return size
}

// shortQueue is the capacity up to which a queue keeps its array: a delta and its areas then need no allocation.
const shortQueue = 2

// next takes the first frame from the queue, nil if it is empty. The frame's size counts in bytes until it is sent.
func (c *conn) next() (m *message, more bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.queue) == 0 {
		return nil, false
	}
	m = c.queue[0].message
	switch {
	case cap(c.queue) <= shortQueue:
		c.queue = slices.Delete(c.queue, 0, 1)
	case len(c.queue) <= shortQueue+1: // an idle connection keeps no long array
		c.queue = append(make([]frame, 0, shortQueue), c.queue[1:]...)
	default:
		c.queue[0] = frame{}
		c.queue = c.queue[1:]
	}
	return m, len(c.queue) > 0
}

// framesSent deducts sent bytes from the queue's size. If it is empty, it asks for a snapshot for each subscription that lost
// frames.
func (c *conn) framesSent(size int) {
	var stale []*sub
	c.mu.Lock()
	c.bytes -= size
	if len(c.queue) > 0 {
		c.flushAgain = true
	} else {
		stale = c.needSnapshots
		c.needSnapshots = nil
	}
	c.mu.Unlock()
	for _, s := range stale {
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
	if c.ws.WriteControl(websocket.CloseMessage, message, time.Now().Add(c.server.Timing.Write)) != nil || readerEnded {
		return
	}
	wait := time.NewTimer(c.server.Timing.Farewell)
	defer wait.Stop()
	select {
	case <-c.farewell:
	case <-wait.C:
	}
}
