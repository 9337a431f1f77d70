package listener

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"net"
	"runtime/debug"
	"sync"
	"time"
)

// queue is the listener that a Front gives to net/http. It completes TLS handshakes, and wraps HTTP/1.1 connections in frontConn.
type queue struct {
	net.Listener
	server  *Front
	ctx     context.Context // ends when the listener is closed or fails
	cancel  context.CancelCauseFunc
	conns   chan net.Conn // nil until the first TLS handshake: without those, net/http's goroutine accepts by itself
	running sync.WaitGroup
}

func (q *queue) Accept() (net.Conn, error) {
	if q.conns == nil {
		if c := q.next(); c != nil {
			return c, nil
		}
		q.running.Go(func() {
			for q.ctx.Err() == nil {
				if c := q.next(); c != nil {
					q.put(c)
				}
			}
		})
	}
	select {
	case c := <-q.conns:
		return c, nil
	case <-q.ctx.Done():
		return nil, errors.Join(context.Cause(q.ctx)) // wrapped, since net/http would retry a temporary error forever
	}
}

// next accepts a connection. It returns nil if the listener has failed, or if the connection needs a TLS handshake, after which
// it is sent to conns.
func (q *queue) next() net.Conn {
	accepted, err := q.Listener.Accept()
	if err != nil {
		q.cancel(err)
		return nil
	}
	switch c := accepted.(type) {
	case *tls.Conn:
		if q.conns == nil {
			q.conns = make(chan net.Conn)
		}
		q.server.tracker.Opened(c)
		q.running.Go(func() { q.server.handshake(c, q) })
		return nil
	case interface{ ConnectionState() tls.ConnectionState }: // an application's own TLS
		return accepted
	}
	return &frontConn{Conn: accepted, server: q.server, direct: newDirect(accepted)}
}

// handshake learns which protocol a client speaks, since net/http serves HTTP/2 only on a bare *tls.Conn.
func (s *Front) handshake(c *tls.Conn, ready *queue) {
	defer func() {
		if v := recover(); v != nil { // in a function of the application's tls.Config
			s.http.ErrorLog.Printf("panic in the TLS handshake with %v: %v\n%s", c.RemoteAddr(), v, debug.Stack())
			s.tracker.Closed(c)
			_ = Below(c).Close()
		}
	}()
	_ = c.SetDeadline(time.Now().Add(s.http.ReadHeaderTimeout))
	err := c.HandshakeContext(ready.ctx)
	_ = c.SetDeadline(time.Time{})
	s.tracker.Closed(c)
	if err != nil || cmp.Or(c.ConnectionState().NegotiatedProtocol, "http/1.1") != "http/1.1" {
		ready.put(c) // net/http gets the same error, and deals with it
		return
	}
	ready.put(secureConn{&frontConn{Conn: c, server: s}})
}

func (q *queue) put(c net.Conn) {
	select {
	case q.conns <- c:
	case <-q.ctx.Done():
		_ = Below(c).Close()
	}
}

func (q *queue) Close() error {
	q.cancel(net.ErrClosed)
	return q.Listener.Close()
}
