package live

import (
	"bytes"
	"errors"
	"io"
	"os"
	"sync"
	"time"

	"github.com/gorilla/websocket"
	"golang.org/x/time/rate"

	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/request"
)

// This file is the reader of a websocket: it reads the client's frames, and gives them to conn.handle. To save memory, an idle
// websocket has no goroutine. The reader "parks" its socket, which means that it registers the socket with the Server's epoll
// poller and returns. When input arrives, the poller calls conn.read on another goroutine. At most one goroutine at a time is a
// connection's reader, so the reader's fields of conn need no lock.

// read handles frames until the socket is parked or the websocket ends. If it ends, read also ends all subscriptions and calls,
// and wakes the writer, which closes the socket.
func (c *conn) read() {
	growStack(0)
	if parked := c.readFrames(); parked {
		return
	}

	// The websocket has ended. Clean up, and tell the writer.
	defer c.server.running.Done()
	c.finish()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.readerEnded = true
	if c.farewell != nil {
		close(c.farewell)
	}
	c.wakeWriter()
}

// readFrames handles frames until the websocket has ended, or the socket is parked.
func (c *conn) readFrames() (parked bool) {
	for {
		// Wait for the next frame, and read it.
		if parked, err := c.awaitFrame(); parked || err != nil {
			return parked
		}
		kind, frame, err := c.readMessage()
		if err != nil {
			c.awaitCloseRead(err)
			return false
		}
		c.linger = linger
		if !c.begun {
			c.beginOpening() // holds back the first responses, so that they share one write
		}

		// Handle the frame, and give back its memory.
		isRequest := c.takeMessage(kind, frame.Bytes())
		c.releaseFrame()
		if frame.Cap() <= maxPooledFrame {
			frameBuffers.Put(frame)
		}

		if !isRequest {
			c.endOpening() // sends the websocket's first responses, if they were still held back to share one write
		} else if !c.awaitRateLimit() {
			return false
		}
	}
}

// takeMessage handles a message of any kind. It reports whether it was a request that counts against the rate limit, such as a
// subscription. API calls do not count, because they have their own limits.
func (c *conn) takeMessage(kind int, data []byte) (isRequest bool) {
	if c.ended() {
		return false // the reader only waits for the client to acknowledge the close frame
	}
	if kind != websocket.TextMessage {
		c.close(CloseMisuse, "requests must be text frames")
		return false
	}
	isCall := c.handle(data)
	return !isCall
}

// awaitFrame waits until a frame other than a pong begins. If none begins within c.linger, it parks the socket and returns true.
// The calling goroutine is then no longer the reader.
func (c *conn) awaitFrame() (parked bool, err error) {
	poller := &c.server.poller
	mayPark := poller.Takes(c.socket)
	for {
		// Wait for input. If the socket could be parked, wait only briefly, and restore the real deadline afterwards.
		lingers := mayPark && !c.socket.HasInput() && time.Until(c.readBy) > c.linger
		if lingers {
			_ = c.socket.SetReadDeadline(time.Now().Add(c.linger))
		}
		pong, err := c.socket.SkipPong()
		if lingers {
			_ = c.socket.SetReadDeadline(c.readBy)
		}

		lingeredInVain := lingers && errors.Is(err, os.ErrDeadlineExceeded)
		switch {
		case pong:
			c.linger = 0 // a client that only responds to a ping is idle, so park at once
			c.extendRead()
		case !lingeredInVain: // a frame has begun, or the read has failed
			return false, err
		case !c.socket.HasInput(): // not even the first byte of a frame has arrived
			// A read calls beforeWait before it blocks, but not if its deadline had already passed. So call it here too.
			c.beforeWait()
			c.linger = linger
			if poller.Park(c.socket, c.readBy, c.read) {
				return true, nil
			}
			mayPark = false // parking has failed, so block in the next read
		}
	}
}

// How long the reader waits for a frame before it parks the socket. A client that sends more often is never parked.
const (
	linger      = 10 * time.Millisecond
	firstLinger = 250 * time.Millisecond // the first frame comes a round trip after the handshake
)

// startReader starts the reader. The caller must have added it to Server.running.
func (c *conn) startReader() {
	c.ws.SetReadLimit(maxClientFrame)
	c.ws.SetPongHandler(func(string) error {
		if !c.inFrame {
			c.extendRead()
		}
		return nil
	})
	c.extendRead()
	c.socket.BeforeWait = c.beforeWait
	c.pace = rate.NewLimiter(framesPerSecond, framesAtOnce)
	c.linger = firstLinger
	go c.read()
}

// growStack gives the goroutine 8 KiB of stack while the stack is nearly empty, and so cheap to copy. Otherwise the runtime would
// grow and copy it twice in the middle of a request.
//
//go:noinline
func growStack(i int) byte {
	var room [5 << 10]byte
	return room[i]
}

// finish ends all subscriptions and calls. The reader calls it once, after its last request.
func (c *conn) finish() {
	// unfocusAll stops counting the client as a viewer of seats, and uncount removes the websocket from its caller's limit.
	defer c.unfocusAll()
	defer c.server.tokens.forget(c)
	c.releaseFrame()
	c.uncount()
	c.cancel()
	c.unsubscribeAll()
}

// frameBuffers pools the buffers for clients' frames, up to a size of maxPooledFrame bytes.
var frameBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

const maxPooledFrame = 64 << 10

// readMessage reads the client's next message into a buffer from frameBuffers. kind is a message type of package websocket.
func (c *conn) readMessage() (kind int, frame *bytes.Buffer, err error) {
	kind, r, err := c.ws.NextReader()
	if err != nil {
		return kind, nil, err
	}
	frame = frameBuffers.Get().(*bytes.Buffer)
	frame.Reset()
	c.inFrame = true
	err = c.readFrame(frame, r)
	c.inFrame = false

	// If the frame arrived in pieces, beforeWait has changed the deadline. Restore it.
	if c.onBodyDeadline {
		c.onBodyDeadline = false
		c.extendRead()
	}
	return kind, frame, err
}

// frameFactor is how many bytes of the budget a frame takes for each of its own: its buffer may be twice as large, and
// parsing copies it twice.
const frameFactor = 4

// readFrame reads a frame from r in steps that double in size. The first step is free, and each further step takes its memory from
// the caller's budget.
func (c *conn) readFrame(frame *bytes.Buffer, r io.Reader) error {
	for step := limits.SmallBody; ; step = frame.Len() {
		c.limited = io.LimitedReader{R: r, N: int64(step)}
		if _, err := frame.ReadFrom(&c.limited); err != nil {
			return err
		}
		if frameEnded := c.limited.N > 0; frameEnded {
			return nil
		}

		// Pay for the next step. If the budget is exhausted, close the websocket: an error response would need the id, which
		// is in the unread frame.
		if c.memory == nil {
			c.memory = c.server.limits.Budget.Requests.Open(partyOf(c.ctx))
		}
		nextStep := min(frame.Len(), maxClientFrame-frame.Len())
		if c.memory.Grow(frameFactor*nextStep) != nil {
			c.close(CloseRestart, "request-memory: the share of this caller is used up")
			_, err := io.Copy(io.Discard, r)
			return err
		}
	}
}

// releaseFrame gives back the budget that the last frame took, if it took any.
func (c *conn) releaseFrame() {
	c.memory.Release()
	c.memory = nil
}

// beforeWait is called before a read blocks. It submits the claims and sends the responses that were held back for batching. If a
// frame is half read, its rest must arrive within the timeout of an HTTP body.
func (c *conn) beforeWait() {
	c.decideClaims()
	c.endOpening()
	if c.inFrame && !c.onBodyDeadline {
		c.onBodyDeadline = true
		_ = c.ws.SetReadDeadline(time.Now().Add(request.BodyTimeout))
	}
}

// extendRead moves the read deadline to Timing.Pong from now.
func (c *conn) extendRead() {
	c.readBy = time.Now().Add(c.server.Timing.Pong)
	_ = c.ws.SetReadDeadline(c.readBy)
}

// awaitCloseRead gives the client time to read the close frame that the websocket library sent because a frame was too large. Closing
// a socket with unread input resets the connection, and the close frame would be lost.
func (c *conn) awaitCloseRead(err error) {
	if !errors.Is(err, websocket.ErrReadLimit) {
		return
	}
	_ = c.socket.CloseWrite()
	_ = c.socket.SetReadDeadline(time.Now().Add(c.server.Timing.Farewell))
	_, _ = io.Copy(io.Discard, io.LimitReader(c.socket, 2*maxClientFrame))
}

// These limits allow a client many requests, but not an unlimited number of snapshots a second.
const (
	framesPerSecond = 20
	framesAtOnce    = 100 // in a burst; more than the default Limits.Subscriptions
	MaxMalformed    = 16  // malformed frames after which the websocket is closed
)
