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

// To save memory, an idle websocket has no goroutine. Its reader "parks" the socket with the poller and returns, and the poller
// calls conn.read again when input arrives. At most one goroutine at a time is the reader, so the reader's fields of conn need no
// lock.

func (c *conn) read() {
	growStack(0)
	if parked := c.readFrames(); parked {
		return
	}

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

func (c *conn) readFrames() (parked bool) {
	for {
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
			c.beginOpening()
		}

		isRequest := c.takeMessage(kind, frame.Bytes())
		c.releaseFrame()
		if frame.Cap() <= maxPooledFrame {
			frameBuffers.Put(frame)
		}

		if !isRequest {
			c.endOpening()
		} else if !c.awaitRateLimit() {
			return false
		}
	}
}

// takeMessage handles a message, and reports whether it counts against the rate limit. API calls have their own limits.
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

// awaitFrame waits until a frame other than a pong begins. If it parks the socket instead, the calling goroutine is no longer the
// reader.
func (c *conn) awaitFrame() (parked bool, err error) {
	poller := &c.server.poller
	mayPark := poller.Takes(c.socket)
	for {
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
		case !lingeredInVain:
			return false, err
		case !c.socket.HasInput():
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

// startReader requires the reader to be counted in Server.running.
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

// finish is called once by the reader, after its last request.
func (c *conn) finish() {
	defer c.unfocusAll()
	defer c.server.tokens.forget(c)
	c.releaseFrame()
	c.uncount()
	c.cancel()
	c.unsubscribeAll()
}

var frameBuffers = sync.Pool{New: func() any { return new(bytes.Buffer) }}

const maxPooledFrame = 64 << 10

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

	if c.onBodyDeadline {
		c.onBodyDeadline = false
		c.extendRead()
	}
	return kind, frame, err
}

// frameFactor is how many bytes of the budget a frame takes for each of its own: its buffer may be twice as large, and
// parsing copies it twice.
const frameFactor = 4

// readFrame reads in steps that double in size, and charges all but the first to the caller's budget.
func (c *conn) readFrame(frame *bytes.Buffer, r io.Reader) error {
	for step := limits.SmallBody; ; step = frame.Len() {
		c.limited = io.LimitedReader{R: r, N: int64(step)}
		if _, err := frame.ReadFrom(&c.limited); err != nil {
			return err
		}
		if frameEnded := c.limited.N > 0; frameEnded {
			return nil
		}

		// An exhausted budget closes the websocket: an error response would need the id, which is in the unread frame.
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

func (c *conn) releaseFrame() {
	c.memory.Release()
	c.memory = nil
}

// beforeWait is called before a read blocks, and releases what was held back for batching.
func (c *conn) beforeWait() {
	c.decideClaims()
	c.endOpening()
	if c.inFrame && !c.onBodyDeadline {
		c.onBodyDeadline = true
		_ = c.ws.SetReadDeadline(time.Now().Add(request.BodyTimeout))
	}
}

func (c *conn) extendRead() {
	c.readBy = time.Now().Add(c.server.Timing.Pong)
	_ = c.ws.SetReadDeadline(c.readBy)
}

// awaitCloseRead gives the client time to read the library's close frame for an oversized message. Closing a socket with unread
// input resets it, and the frame would be lost.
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
	MaxMalformed    = 16
)
