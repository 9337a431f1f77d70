package front

import (
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/transport/internal/conns"
)

// conn is the connection that net/http reads from. When net/http waits for a request, Read serves requests until one comes
// that is not for the front. net/http gets exactly the bytes of that one, so nothing is left in its buffer when it waits again.
//
// The front thus runs on the goroutine of net/http and reads into its buffer, and costs a connection neither of its own.
type conn struct {
	net.Conn
	server  *Server
	direct  *direct // nil unless Conn is a TCP socket of Linux
	tracked *conns.Conn
	phase   atomic.Int32

	// net/http never runs two calls of Read and changed at once.
	between  bool      // net/http waits for the first byte of a request
	reused   bool      // there has been a request
	left     int64     // bytes of the current request that net/http has yet to read, or unframed
	unread   []byte    // has been read from the socket, and is neither served nor passed on
	headBy   time.Time // the deadline of a head that was passed on incomplete; otherwise zero
	idleFrom time.Time // the start of the idle timeout, if the front has set that as the read deadline; otherwise zero
}

// unframed is conn.left once the connection is net/http's alone.
const unframed = -1

// idleSlack is how much too early an idle connection may be closed, so that a busy one seldom moves its timer.
const idleSlack = 100 * time.Millisecond

// The phases of a connection.
const (
	passing int32 = iota // net/http has the request
	waiting              // the front waits for a request
	serving              // the front has the request
	closed
)

// secureConn is a conn over a *tls.Conn. net/http sets Request.TLS from its method.
type secureConn struct{ *conn }

func (c secureConn) ConnectionState() tls.ConnectionState {
	return c.Conn.(*tls.Conn).ConnectionState()
}

// fronted is a *conn or a secureConn.
type fronted interface{ front() *conn }

func (c *conn) front() *conn { return c }

// outer returns the connection as net/http and the tracker know it.
func (c *conn) outer() net.Conn {
	if _, secure := c.Conn.(*tls.Conn); secure {
		return secureConn{c}
	}
	return c
}

// changed follows the connection's state in net/http.
func (c *conn) changed(state http.ConnState) {
	switch state {
	case http.StateNew:
		c.between, c.tracked = true, c.server.tracker.Find(c.outer())
		c.server.add(c)
	case http.StateActive:
		c.headBy = time.Time{}
	case http.StateIdle:
		if c.between = c.left == 0; !c.between {
			c.left = unframed
		}
	case http.StateHijacked:
		c.left = unframed
		c.server.remove(c)
	case http.StateClosed:
		c.server.remove(c)
	}
}

func (c *conn) Read(to []byte) (int, error) {
	switch {
	case c.between:
		c.between = false
		if err := c.serveRequests(to); err != nil {
			c.unread, c.left = nil, unframed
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
func (c *conn) pass(to []byte) (n int, err error) {
	if c.left != unframed {
		to = to[:min(int64(len(to)), c.left)]
	}
	if len(c.unread) > 0 {
		n = copy(to, c.unread)
		if c.unread = c.unread[n:]; len(c.unread) == 0 {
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
func (c *conn) watch(scratch []byte) error {
	if len(c.unread) > 0 {
		return nil
	}
	n, err := c.Conn.Read(scratch)
	c.unread = append(c.unread, scratch[:n]...)
	return err
}

// serveRequests serves requests until unread begins with one for net/http, and sets left. unread may then be a part of buffer.
func (c *conn) serveRequests(buffer []byte) error {
	defer c.phase.Store(passing)
	c.idleFrom = time.Time{}
	for {
		if c.phase.Store(waiting); c.server.stopping.Load() {
			return io.EOF
		}
		h, err := c.readHead(buffer)
		if err != nil {
			return err
		}
		if c.reused = true; h.size <= 0 {
			c.left = unframed
			return nil
		}
		if !c.phase.CompareAndSwap(waiting, serving) {
			return io.EOF
		}
		sent, err := c.offer(h)
		if err != nil {
			return err
		}
		if sent.IsZero() {
			c.left = int64(h.size) + h.body
			return nil
		}
		c.unread = c.unread[h.size:]
		c.tracked.SetBusy(false)
		if sent.Sub(c.idleFrom) > idleSlack {
			c.idleFrom = sent
			_ = c.SetReadDeadline(sent.Add(c.server.http.IdleTimeout))
		}
	}
}

const (
	maxReads  = 16 // for one head, which is scanned again after each
	headBegun = 4  // bytes after which net/http starts the time for a head: old clients send a CRLF after a body
)

// readHead reads until unread begins with a head, or with something that net/http has to judge. It fails only if nothing
// arrives before the read deadline.
func (c *conn) readHead(buffer []byte) (head, error) {
	if len(c.unread) == 0 {
		c.unread = nil // not kept while the connection is idle
		var from io.Reader = c.Conn
		if c.direct != nil {
			from = c.direct
		}
		n, err := io.ReadAtLeast(from, buffer, 1)
		if err != nil {
			return head{}, err
		}
		c.unread = buffer[:n:len(buffer)]
	}
	most := c.server.http.MaxHeaderBytes
	for reads := 1; ; reads++ {
		h := scan(c.unread[:min(len(c.unread), most)])
		if h.size > 0 {
			c.headBy = time.Time{}
			return h, nil
		}
		if c.reused && c.headBy.IsZero() && len(c.unread) >= headBegun { // the time for the first head runs from the start of the connection
			c.headBy, c.idleFrom = time.Now().Add(c.server.http.ReadHeaderTimeout), time.Time{}
			_ = c.SetReadDeadline(c.headBy)
		}
		if h.size == unusual || len(c.unread) >= most || reads == maxReads || !c.readMore() {
			return h, nil
		}
	}
}

// readMore adds to unread. It returns false after an error, which net/http's own read will repeat.
func (c *conn) readMore() bool {
	c.unread = slices.Grow(c.unread, 1<<10)
	n, err := c.Conn.Read(c.unread[len(c.unread):cap(c.unread)])
	c.unread = c.unread[:len(c.unread)+n]
	return err == nil
}

// Close leaves a connection open while the front serves a request. Only a shutdown calls it then, and the connection ends
// after the response.
func (c *conn) Close() error {
	if !c.phase.CompareAndSwap(waiting, closed) && c.phase.Load() == serving {
		return nil
	}
	return c.Conn.Close()
}

func (c *conn) closeIfWaiting() {
	if c.phase.CompareAndSwap(waiting, closed) {
		_ = conns.Below(c).Close()
	}
}

// NetConn is for [conns.Below].
func (c *conn) NetConn() net.Conn { return c.Conn }

// CloseWrite is for net/http, so that a client can read the response to a request that was not read to its end.
func (c *conn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}
