package listener

import (
	"bytes"
	"io"
	"net/http"
	"slices"
	"time"
)

// This file is the request loop of the front, the fast path that serves simple HTTP/1.1 requests before net/http sees them. The loop
// reads a request's head, which is its request line and headers, into c.unread. It then either serves the request, or returns so
// that the request is forwarded to net/http.

// serveRequests serves requests until c.unread begins with one for net/http. It then sets c.toForward to that request's length, or to
// forwardAll if the front cannot take the connection back afterwards. An error means that the connection has ended.
//
// buffer is net/http's read buffer. The loop borrows it, so c.unread may point into buffer afterwards.
func (c *frontConn) serveRequests(buffer []byte) error {
	defer func() {
		if c.phase.Load() != phaseUpgraded {
			c.phase.Store(phaseForwarding)
		}
	}()
	c.idleSince = time.Time{}
	for {
		// Wait for the next request. In this phase, a shutdown may close the connection.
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

		// Offer the request to the server's function.
		c.lastWasPost = string(h.method) == http.MethodPost
		if c.lastWasPost || h.upgrade {
			growStack(0)
		}
		sentAt, err := c.offer(&h)
		if err != nil {
			return err
		}

		// If no response was sent, the request is for net/http.
		if sentAt.IsZero() {
			c.prepareForwarding(&h)
			return nil
		}
		c.finishServed(&h, sentAt)
	}
}

// prepareForwarding records how much net/http may read of the request whose head is h. After an upgrade, or a request that closes
// the connection, the front does not take the connection back, so net/http gets everything.
func (c *frontConn) prepareForwarding(h *head) {
	c.lastForwardedWasPost = c.lastWasPost
	if h.upgrade || h.closes {
		c.toForward = forwardAll
	} else {
		c.toForward = int64(h.size) + h.bodySize
	}
}

// finishServed drops the bytes of a request whose response the front has sent at sentAt. It restarts the idle timeout, unless that
// was done a moment ago.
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

// readHead reads until c.unread begins with a complete head, and returns that head. If the head is unusual, too long or too slow, the
// result is not valid, and net/http has to judge the request. readHead fails only if reading fails before a head has begun.
func (c *frontConn) readHead(buffer []byte) (head, error) {
	// Wait for the first bytes.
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

		// Start the timeout for the rest of the head. For a connection's first head, net/http has started it already.
		if c.hadRequest && c.headDeadline.IsZero() {
			c.headDeadline = time.Now().Add(c.server.http.ReadHeaderTimeout)
			c.replaceIdleTimeout(c.headDeadline)
		}

		// Read more, and scan again. An error need not be reported, since net/http's own read will get it too.
		mayComplete := h.size == incomplete && len(c.unread) < maxBytes && reads < maxReads
		if mayComplete && c.fill(len(c.unread)+1) == nil {
			continue
		}

		c.padLineBreaks()
		return h, nil
	}
}

// padLineBreaks prepares a head that the front could not parse for net/http. If the last request that net/http has served was a POST, it
// skips up to four bytes of line breaks before the next head. The front has already skipped the line breaks that are allowed. So four extra
// bytes are put in front, and net/http skips those instead of more of the client's input.
func (c *frontConn) padLineBreaks() {
	if c.lastForwardedWasPost {
		c.unread = append([]byte("\r\n\r\n"), c.unread...)
	}
}

// replaceIdleTimeout sets a read deadline for the rest of a request, and notes that the idle timeout must be set again afterwards.
func (c *frontConn) replaceIdleTimeout(deadline time.Time) {
	c.idleSince = time.Time{}
	_ = c.SetReadDeadline(deadline)
}

// minReadRoom is the least free space, in bytes, that a read from the socket is given.
const minReadRoom = 1 << 10

// fill reads from the socket until c.unread holds at least size bytes.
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

// growStack gives the goroutine the 16 KiB of stack that a POST or a websocket's handshake needs. The runtime would otherwise double the
// stack at the deepest call, and would have to adjust three times as many frames.
//
// Call it with 0. It then returns at once, but the runtime has already made room for its large frame. The code for other arguments
// only keeps the compiler from removing that frame.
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
