package listener

import (
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"slices"
	"sync/atomic"
	"time"
)

// frontConn is the connection that net/http reads from.
//
// When net/http calls Read to wait for the next request, Read serves requests until one arrives that the front does not want.
// net/http gets exactly that request's bytes, so that nothing is left in its buffer when it waits again. If the end of a request
// is in doubt, net/http gets the whole rest of the connection.
//
// The front thus runs on net/http's goroutine, and reads into net/http's buffer.
type frontConn struct {
	net.Conn
	server  *Front
	direct  *direct // nil unless Conn is a TCP socket on Linux
	tracked *TrackedConn
	phase   atomic.Int32 // a shutdown changes it from another goroutine

	// The following fields need no lock, because net/http never runs two calls of Read and stateChanged at once.

	betweenRequests bool // net/http waits for the first byte of a request
	hadRequest      bool
	toForward       int64  // bytes of the current request that net/http has yet to read, or forwardAll
	unread          []byte // read from the socket, but neither served nor forwarded yet

	headDeadline time.Time // when the headers of a request that was forwarded incomplete are due; otherwise zero
	idleSince    time.Time // the start of the idle timeout, if the front has set that as the read deadline; otherwise zero

	lastWasPost          bool
	lastForwardedWasPost bool

	framing framingWatch // of the bytes that are forwarded once toForward is forwardAll

	responding atomic.Bool // net/http has begun to write the current response
}

// forwardAll is the value of frontConn.toForward once the connection belongs to net/http alone.
const forwardAll = -1

const (
	phaseForwarding int32 = iota // net/http has the request
	phaseWaiting                 // the front waits for a request
	phaseServing                 // the front has the request
	phaseUpgraded                // the front has given the socket to a websocket, and net/http must not touch it
	phaseClosed                  // the connection was closed while the front waited
)

func (c *frontConn) Read(buffer []byte) (int, error) {
	switch {
	case c.phase.Load() == phaseUpgraded:
		return 0, io.EOF
	case c.betweenRequests:
		return c.serveThenForward(buffer)
	case c.toForward == 0:
		return 0, c.watchForHangUp(buffer)
	}
	return c.forward(buffer)
}

func (c *frontConn) serveThenForward(buffer []byte) (int, error) {
	c.betweenRequests = false
	if err := c.serveRequests(buffer); err != nil {
		c.unread = nil
		c.toForward = forwardAll
		_ = c.Close()
		return 0, io.EOF // net/http would respond to most other errors with a 400
	}
	n, err := c.forward(buffer)
	c.unread = slices.Clone(c.unread) // it may point into buffer, which belongs to net/http
	return n, err
}

func (c *frontConn) forward(buffer []byte) (n int, err error) {
	if c.toForward != forwardAll {
		buffer = buffer[:min(int64(len(buffer)), c.toForward)]
	}

	if len(c.unread) > 0 {
		n = copy(buffer, c.unread)
		c.unread = c.unread[n:]
		if len(c.unread) == 0 {
			c.unread = nil
		}
	} else {
		if !c.headDeadline.IsZero() { // net/http has restarted the timeout for headers, so restore the front's earlier deadline
			_ = c.SetReadDeadline(c.headDeadline)
		}
		n, err = c.Conn.Read(buffer)
	}

	if c.toForward == forwardAll {
		c.framing.note(buffer[:n])
	} else {
		c.toForward -= int64(n)
	}
	return n, err
}

// watchForHangUp handles a read past the end of a request, which net/http makes to learn whether the client has gone. Any bytes that
// arrive instead belong to the next request, and are kept for the front.
func (c *frontConn) watchForHangUp(scratch []byte) error {
	if len(c.unread) > 0 {
		return nil
	}
	n, err := c.Conn.Read(scratch)
	c.unread = append(c.unread, scratch[:n]...)
	return err
}

func (c *frontConn) stateChanged(state http.ConnState) {
	switch state {
	case http.StateNew:
		c.tracked = c.server.tracker.Find(c.outer())
		c.betweenRequests = true
		c.server.add(c)
	case http.StateActive:
		c.headDeadline = time.Time{}
	case http.StateIdle:
		// The front takes over again only if net/http has read exactly the request that was forwarded.
		c.responding.Store(false)
		c.betweenRequests = c.toForward == 0
		if !c.betweenRequests {
			c.toForward = forwardAll
		}
	case http.StateHijacked:
		c.toForward = forwardAll
		c.server.remove(c)
	case http.StateClosed:
		c.server.remove(c)
	}
}

// Close closes the socket, unless a websocket has taken it over or the front is serving a request. In the latter case only a
// shutdown calls Close, and the connection ends after the response.
func (c *frontConn) Close() error {
	c.phase.CompareAndSwap(phaseWaiting, phaseClosed)
	if phase := c.phase.Load(); phase == phaseServing || phase == phaseUpgraded {
		return nil
	}
	return c.Conn.Close()
}

func (c *frontConn) closeIfWaiting() {
	if c.phase.CompareAndSwap(phaseWaiting, phaseClosed) {
		_ = Below(c).Close()
	}
}

func (c *frontConn) NetConn() net.Conn { return c.Conn }

// secureConn adds the method from which net/http sets Request.TLS.
type secureConn struct{ *frontConn }

func (c secureConn) ConnectionState() tls.ConnectionState {
	return c.Conn.(*tls.Conn).ConnectionState()
}

func (c *frontConn) outer() net.Conn {
	if _, secure := c.Conn.(*tls.Conn); secure {
		return secureConn{c}
	}
	return c
}

type fronted interface{ front() *frontConn }

func (c *frontConn) front() *frontConn { return c }
