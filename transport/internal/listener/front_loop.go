package listener

import (
	"bytes"
	"io"
	"net/http"
	"slices"
	"time"
)

// serveRequests serves requests until c.unread begins with one for net/http, and sets c.toForward. An error means that the
// connection has ended. c.unread may afterwards point into buffer, which is net/http's.
func (c *frontConn) serveRequests(buffer []byte) error {
	defer func() {
		if c.phase.Load() != phaseUpgraded {
			c.phase.Store(phaseForwarding)
		}
	}()
	c.idleSince = time.Time{}
	for {
		// In this phase, a shutdown may close the connection.
		c.phase.Store(phaseWaiting)
		if c.server.stopping.Load() {
			return io.EOF
		}
		h, err := c.readHead(buffer)
		if err != nil {
			return err
		}
		c.hadRequest = true
		if !h.isValid() {
			c.toForward = forwardAll // the front cannot tell where this request ends
			return nil
		}
		if !c.phase.CompareAndSwap(phaseWaiting, phaseServing) {
			return io.EOF // a shutdown came first
		}

		c.lastWasPost = string(h.method) == http.MethodPost
		if c.lastWasPost || h.upgrade {
			growStack(0)
		}
		sentAt, err := c.offer(&h)
		if err != nil {
			return err
		}

		if sentAt.IsZero() {
			c.prepareForwarding(&h)
			return nil
		}
		c.finishServed(&h, sentAt)
	}
}

func (c *frontConn) prepareForwarding(h *head) {
	c.lastForwardedWasPost = c.lastWasPost
	if h.upgrade || h.closes {
		c.toForward = forwardAll
	} else {
		c.toForward = int64(h.size) + h.bodySize
	}
}

func (c *frontConn) finishServed(h *head, sentAt time.Time) {
	c.unread = c.unread[h.requestSize():]
	c.tracked.SetBusy(false)
	if sentAt.Sub(c.idleSince) > idleSlack {
		c.idleSince = sentAt
		_ = c.SetReadDeadline(sentAt.Add(c.server.http.IdleTimeout))
	}
}

// idleSlack is how much too early an idle connection may be closed. It spares a busy connection from moving its timer for each request.
const idleSlack = 100 * time.Millisecond

const (
	// maxReads limits the reads for one head, because the head is scanned again after each read.
	maxReads = 16
	// headBegun is the number of bytes after which net/http starts the timeout for a head on a reused connection. Fewer bytes may
	// be only the CRLF that old clients send after a body.
	headBegun = 4
)

// readHead reads the next head. The result is invalid if the head is unusual, too long or too slow, for net/http to judge. It
// fails only if reading fails before a head has begun.
func (c *frontConn) readHead(buffer []byte) (head, error) {
	if len(c.unread) == 0 {
		c.unread = buffer[:0:len(buffer)] // a larger buffer of the front's own is not kept while the connection is idle
	}
	minBytes := 1
	if c.hadRequest {
		minBytes = headBegun
	}
	if err := c.fill(minBytes); err != nil {
		return head{}, err
	}

	// Like net/http, skip up to headBegun bytes of line breaks after a POST's body.
	if c.lastWasPost {
		lineBreaks := headBegun - len(bytes.TrimLeft(c.unread[:headBegun], "\r\n"))
		c.unread = c.unread[lineBreaks:]
	}

	maxBytes := c.server.http.MaxHeaderBytes
	for reads := 1; ; reads++ {
		h := scan(c.unread[:min(len(c.unread), maxBytes)])
		if h.isValid() {
			c.headDeadline = time.Time{}
			return h, nil
		}

		// For a connection's first head, net/http has started the timeout already.
		if c.hadRequest && c.headDeadline.IsZero() {
			c.headDeadline = time.Now().Add(c.server.http.ReadHeaderTimeout)
			c.replaceIdleTimeout(c.headDeadline)
		}

		// An error need not be reported, since net/http's own read will get it too.
		mayComplete := h.size == incomplete && len(c.unread) < maxBytes && reads < maxReads
		if mayComplete && c.fill(len(c.unread)+1) == nil {
			continue
		}

		c.padLineBreaks()
		return h, nil
	}
}

// padLineBreaks prepends four bytes for net/http to skip, as it does with line breaks after a POST. The front has already skipped
// those that are allowed, and net/http must not skip more of the client's input.
func (c *frontConn) padLineBreaks() {
	if c.lastForwardedWasPost {
		c.unread = append([]byte("\r\n\r\n"), c.unread...)
	}
}

func (c *frontConn) replaceIdleTimeout(deadline time.Time) {
	c.idleSince = time.Time{}
	_ = c.SetReadDeadline(deadline)
}

const minReadRoom = 1 << 10

func (c *frontConn) fill(size int) error {
	var socket io.Reader = c.Conn
	if c.direct != nil {
		socket = c.direct
	}
	for len(c.unread) < size {
		c.unread = slices.Grow(c.unread, minReadRoom)
		n, err := socket.Read(c.unread[len(c.unread):cap(c.unread)])
		c.unread = c.unread[:len(c.unread)+n]
		if err != nil && len(c.unread) < size {
			return err
		}
	}
	return nil
}

// growStack gives the goroutine the 16 KiB of stack that a POST or a websocket's handshake needs. The runtime would otherwise
// double the stack at the deepest call, and would have to adjust three times as many frames.
//
// Call it with 0. The code for other arguments only keeps the compiler from removing its large frame.
//
//go:noinline
func growStack(i int) byte {
	if i == 0 {
		return 0
	}
	var frame [6 << 10]byte
	frame[i/2] = 1
	return frame[i]
}
