package live

import (
	"cmp"
	"strconv"
	"time"

	"github.com/gorilla/websocket"
)

// write is the writer's goroutine. It ends when the reader ends, when a write fails or takes too long, or after the
// close frame. It closes the socket, which ends the reader too.
func (c *conn) write() {
	defer c.server.releaseSocket(c)
	defer func() {
		c.close(0, "") // the reader may wait for room
		_ = c.ws.Close()
	}()
	ping := time.NewTicker(c.server.Timing.Ping)
	defer ping.Stop()
	for {
		select {
		case <-c.wake:
			if !c.flush() {
				return
			}
		case <-ping.C:
			if c.ws.WriteControl(websocket.PingMessage, nil, time.Now().Add(c.server.Timing.Write)) != nil {
				return
			}
		case <-c.readerEnded:
			return
		}
	}
}

// framesPerFlush is how many frames are sent before the writer looks at its pings again. Otherwise a queue that is
// never empty would delay them.
const framesPerFlush = 64

// flush sends the queued frames in order, and then the responses to calls, with as few system calls as possible. It
// returns false when the connection is over.
func (c *conn) flush() bool {
	_ = c.ws.SetWriteDeadline(time.Now().Add(c.server.Timing.Write))
	_ = c.socket.SetWriteDeadline(time.Now().Add(c.server.Timing.Write))
	c.socket.gather()
	size, all, ending, err := c.writeFrames()
	answers, bytes := 0, 0
	if ending == nil && err == nil {
		answers, bytes, err = c.writeAnswers()
	}
	err = cmp.Or(err, c.socket.release(time.Now().Add(c.server.Timing.Write)))
	if ending != nil {
		c.sendClose(ending)
	}
	if ending != nil || err != nil {
		return false
	}
	c.mu.Lock()
	c.bytes -= size
	c.mu.Unlock()
	c.answersSent(answers, bytes)
	if all {
		c.askForSnapshots()
	}
	return true
}

// writeFrames writes queued frames. It returns their size and whether they were all. ending is not nil if the connection
// is to end.
func (c *conn) writeFrames() (size int, all bool, ending *closeFrame, err error) {
	for range framesPerFlush {
		f, ending := c.next()
		if ending != nil {
			return size, false, ending, nil
		}
		if f.message == nil {
			return size, true, nil, nil
		}
		if _, err := c.socket.Write(f.message.wire); err != nil {
			return size, false, nil, err
		}
		size += f.size
		c.server.metrics.sentBytes.Add(float64(f.size))
	}
	c.wakeWriter()
	return size, false, nil, nil
}

// next takes the first frame from the queue. The frame's size counts in bytes until the frame is sent.
func (c *conn) next() (frame, *closeFrame) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.ending != nil || len(c.queue) == 0 {
		c.queue = nil // an idle connection keeps no array
		return frame{}, c.ending
	}
	f := c.queue[0]
	c.queue[0] = frame{}
	c.queue = c.queue[1:]
	return f, nil
}

// askForSnapshots asks for a snapshot for each subscription that lost frames. flush calls it when all queued frames are
// sent.
func (c *conn) askForSnapshots() {
	c.mu.Lock()
	if len(c.queue) > 0 { // new frames came, which has woken the writer again
		c.mu.Unlock()
		return
	}
	stale := c.needSnapshots
	c.needSnapshots = nil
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
	message := websocket.FormatCloseMessage(f.code, f.reason)
	if c.ws.WriteControl(websocket.CloseMessage, message, time.Now().Add(c.server.Timing.Write)) != nil {
		return
	}
	wait := time.NewTimer(c.server.Timing.Farewell)
	defer wait.Stop()
	select {
	case <-c.readerEnded:
	case <-wait.C:
	}
}
