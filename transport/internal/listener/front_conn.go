package listener

import (
	"bytes"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
	"time"
)

// frontConn is the connection that net/http reads from. When net/http waits for a request, Read serves requests until one comes
// that is not for the front (the fast path; see Front). net/http gets exactly the bytes of that one, so nothing is left in its
// buffer when it waits again.
//
// The front thus runs on the goroutine of net/http and reads into its buffer, and costs a connection neither of its own.
type frontConn struct {
	net.Conn
	server  *Front
	direct  *direct // nil unless Conn is a TCP socket of Linux
	tracked *TrackedConn
	phase   atomic.Int32

	// net/http never runs two calls of Read and changed at once.
	between  bool      // net/http waits for the first byte of a request
	reused   bool      // there has been a request
	left     int64     // bytes of the current request that net/http has yet to read, or unframed
	unread   []byte    // has been read from the socket, and is neither served nor passed on
	headBy   time.Time // the deadline of a head that was passed on incomplete; otherwise zero
	idleFrom time.Time // the start of the idle timeout, if the front has set that as the read deadline; otherwise zero

	afterPost  bool // the last request was a POST
	passedPost bool // so was the last one that net/http got

	responding atomic.Bool // net/http has begun to write the current response
}

// unframed is frontConn.left once the connection is net/http's alone.
const unframed = -1

// idleSlack is how much too early an idle connection may be closed, so that a busy one seldom moves its timer.
const idleSlack = 100 * time.Millisecond

// The phases of a connection.
const (
	passing  int32 = iota // net/http has the request
	waiting               // the front waits for a request
	serving               // the front has the request
	upgraded              // the front has given the socket to a websocket, and net/http must not touch it
	closed
)

// secureConn is a frontConn over a *tls.Conn. net/http sets Request.TLS from its method.
type secureConn struct{ *frontConn }

func (c secureConn) ConnectionState() tls.ConnectionState {
	return c.Conn.(*tls.Conn).ConnectionState()
}

// fronted is a *frontConn or a secureConn.
type fronted interface{ front() *frontConn }

func (c *frontConn) front() *frontConn { return c }

// outer returns the connection as net/http and the tracker know it.
func (c *frontConn) outer() net.Conn {
	if _, secure := c.Conn.(*tls.Conn); secure {
		return secureConn{c}
	}
	return c
}

// changed follows the connection's state in net/http.
func (c *frontConn) changed(state http.ConnState) {
	switch state {
	case http.StateNew:
		c.tracked = c.server.tracker.Find(c.outer())
		c.between = true
		c.server.add(c)
	case http.StateActive:
		c.headBy = time.Time{}
	case http.StateIdle:
		c.responding.Store(false)
		c.between = c.left == 0
		if !c.between {
			c.left = unframed
		}
	case http.StateHijacked:
		c.left = unframed
		c.server.remove(c)
	case http.StateClosed:
		c.server.remove(c)
	}
}

func (c *frontConn) Read(to []byte) (int, error) {
	switch {
	case c.phase.Load() == upgraded:
		return 0, io.EOF
	case c.between:
		c.between = false
		if err := c.serveRequests(to); err != nil {
			c.unread = nil
			c.left = unframed
			_ = c.Close()
			return 0, io.EOF // net/http would answer most other errors with a 400
		}
		defer func() { c.unread = slices.Clone(c.unread) }() // it may be a part of to
	case c.left == 0:
		return 0, c.watch(to)
	}
	return c.pass(to)
}

// pass reads the next bytes of net/http's request.
func (c *frontConn) pass(to []byte) (n int, err error) {
	if c.left != unframed {
		to = to[:min(int64(len(to)), c.left)]
	}
	if len(c.unread) > 0 {
		n = copy(to, c.unread)
		c.unread = c.unread[n:]
		if len(c.unread) == 0 {
			c.unread = nil
		}
	} else {
		if !c.headBy.IsZero() { // net/http has started the time anew
			_ = c.SetReadDeadline(c.headBy)
		}
		n, err = c.Conn.Read(to)
	}
	if c.left != unframed {
		c.left -= int64(n)
	}
	return n, err
}

// watch is a read past the end of a request, by which net/http learns that the client has gone. What arrives instead belongs
// to the next request.
func (c *frontConn) watch(scratch []byte) error {
	if len(c.unread) > 0 {
		return nil
	}
	n, err := c.Conn.Read(scratch)
	c.unread = append(c.unread, scratch[:n]...)
	return err
}

// serveRequests serves requests until unread begins with one for net/http, and sets left. unread may then be a part of buffer.
func (c *frontConn) serveRequests(buffer []byte) error {
	defer func() {
		if c.phase.Load() != upgraded {
			c.phase.Store(passing)
		}
	}()
	c.idleFrom = time.Time{}
	for {
		c.phase.Store(waiting)
		if c.server.stopping.Load() {
			return io.EOF
		}
		h, err := c.readHead(buffer)
		if err != nil {
			return err
		}
		c.reused = true
		if h.size <= 0 {
			c.left = unframed
			return nil
		}
		if !c.phase.CompareAndSwap(waiting, serving) {
			return io.EOF
		}
		c.afterPost = string(h.method) == http.MethodPost
		if c.afterPost || h.upgrade {
			growStack(0)
		}
		sent, err := c.offer(&h)
		if err != nil {
			return err
		}
		if sent.IsZero() {
			c.left = int64(h.size) + h.body
			c.passedPost = c.afterPost
			if h.upgrade || h.last {
				c.left = unframed
			}
			return nil
		}
		c.unread = c.unread[h.size+int(h.body):]
		c.tracked.SetBusy(false)
		if sent.Sub(c.idleFrom) > idleSlack {
			c.idleFrom = sent
			_ = c.SetReadDeadline(sent.Add(c.server.http.IdleTimeout))
		}
	}
}

// growStack gives the goroutine the 16 KiB of stack that a write or a handshake needs. The runtime would otherwise double it at the
// deepest call, and adjust three times as many frames. Call it with 0.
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

const (
	maxReads  = 16 // for one head, which is scanned again after each
	headBegun = 4  // bytes after which net/http starts the time for a head: old clients send a CRLF after a body
)

// readHead reads until unread begins with a head, or with something that net/http has to judge. It fails only if no head
// begins before the read deadline.
func (c *frontConn) readHead(buffer []byte) (head, error) {
	if len(c.unread) == 0 {
		c.unread = buffer[:0:len(buffer)] // a larger one is not kept while the connection is idle
	}
	minBytes := 1
	if c.reused {
		minBytes = headBegun
	}
	if err := c.fill(minBytes); err != nil {
		return head{}, err
	}
	if c.afterPost { // like net/http, skip line breaks after a POST's body
		c.unread = c.unread[headBegun-len(bytes.TrimLeft(c.unread[:headBegun], "\r\n")):]
	}
	maxBytes := c.server.http.MaxHeaderBytes
	for reads := 1; ; reads++ {
		h := scan(c.unread[:min(len(c.unread), maxBytes)])
		if h.size > 0 {
			c.headBy = time.Time{}
			return h, nil
		}
		if c.reused && c.headBy.IsZero() { // the time for the first head runs from the start of the connection
			c.headBy = time.Now().Add(c.server.http.ReadHeaderTimeout)
			c.limitRead(c.headBy)
		}
		// net/http's own read repeats an error.
		if h.size == unusual || len(c.unread) >= maxBytes || reads == maxReads || c.fill(len(c.unread)+1) != nil {
			if c.passedPost { // net/http skips this much, and must not skip line breaks that the front has left
				c.unread = append([]byte("\r\n\r\n"), c.unread...)
			}
			return h, nil
		}
	}
}

// limitRead replaces the idle timeout.
func (c *frontConn) limitRead(by time.Time) {
	c.idleFrom = time.Time{}
	_ = c.SetReadDeadline(by)
}

// fill reads until unread has at least n bytes.
func (c *frontConn) fill(n int) error {
	var from io.Reader = c.Conn
	if c.direct != nil {
		from = c.direct
	}
	for len(c.unread) < n {
		c.unread = slices.Grow(c.unread, 1<<10)
		more, err := from.Read(c.unread[len(c.unread):cap(c.unread)])
		c.unread = c.unread[:len(c.unread)+more]
		if err != nil && len(c.unread) < n {
			return err
		}
	}
	return nil
}

// Close leaves a connection open while the front serves a request. Only a shutdown calls it then, and the connection ends
// after the response.
func (c *frontConn) Close() error {
	c.phase.CompareAndSwap(waiting, closed)
	if phase := c.phase.Load(); phase == serving || phase == upgraded {
		return nil
	}
	return c.Conn.Close()
}

func (c *frontConn) closeIfWaiting() {
	if c.phase.CompareAndSwap(waiting, closed) {
		_ = Below(c).Close()
	}
}

// NetConn is for [Below].
func (c *frontConn) NetConn() net.Conn { return c.Conn }
