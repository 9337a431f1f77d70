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

// frontListener wraps each HTTP/1.1 connection in a frontConn. HTTP/2 must stay unwrapped, because net/http serves it only on a
// bare *tls.Conn. Only the TLS handshake tells the protocol, so the listener completes it. From the first TLS connection on,
// accepts and handshakes run in the background, so that a slow client delays nobody.
type frontListener struct {
	net.Listener
	server  *Front
	ctx     context.Context // ends when the listener is closed or fails
	cancel  context.CancelCauseFunc
	ready   chan net.Conn // nil until the first TLS connection
	running sync.WaitGroup
}

func (l *frontListener) Accept() (net.Conn, error) {
	if l.ready == nil {
		if conn := l.acceptOne(); conn != nil {
			return conn, nil
		}
		// Either the first TLS connection has arrived, or the listener has failed, which ends the new goroutine at once.
		l.running.Go(l.acceptInBackground)
	}
	select {
	case conn := <-l.ready:
		return conn, nil
	case <-l.ctx.Done():
		return nil, errors.Join(context.Cause(l.ctx)) // wrapped, since net/http would retry a temporary error forever
	}
}

func (l *frontListener) acceptInBackground() {
	for l.ctx.Err() == nil {
		if conn := l.acceptOne(); conn != nil {
			l.deliver(conn)
		}
	}
}

// acceptOne returns nil if the listener has failed, or if a TLS handshake will deliver the connection later.
func (l *frontListener) acceptOne() net.Conn {
	accepted, err := l.Listener.Accept()
	if err != nil {
		l.cancel(err)
		return nil
	}
	switch conn := accepted.(type) {
	case *tls.Conn:
		if l.ready == nil {
			l.ready = make(chan net.Conn)
		}
		l.server.tracker.Opened(conn) // so that a stalled handshake can be closed to make room
		l.running.Go(func() { l.handshake(conn) })
		return nil
	case interface{ ConnectionState() tls.ConnectionState }: // an application's own TLS is left to net/http
		return accepted
	}
	return &frontConn{Conn: accepted, server: l.server, direct: newDirect(accepted)}
}

func (l *frontListener) handshake(conn *tls.Conn) {
	server := l.server
	defer func() {
		if panicked := recover(); panicked != nil { // in a function of the application's tls.Config
			server.http.ErrorLog.Printf("panic in the TLS handshake with %v: %v\n%s", conn.RemoteAddr(), panicked, debug.Stack())
			server.tracker.Closed(conn)
			_ = Below(conn).Close()
		}
	}()

	_ = conn.SetDeadline(time.Now().Add(server.http.ReadHeaderTimeout))
	err := conn.HandshakeContext(l.ctx)
	_ = conn.SetDeadline(time.Time{})
	server.tracker.Closed(conn) // net/http reports the connection to the tracker again

	// A failed connection is delivered too, unwrapped: net/http gets the same error from it, and deals with that.
	speaksHTTP1 := err == nil && cmp.Or(conn.ConnectionState().NegotiatedProtocol, "http/1.1") == "http/1.1"
	if speaksHTTP1 {
		l.deliver(secureConn{&frontConn{Conn: conn, server: server}})
	} else {
		l.deliver(conn)
	}
}

func (l *frontListener) deliver(conn net.Conn) {
	select {
	case l.ready <- conn:
	case <-l.ctx.Done():
		_ = Below(conn).Close()
	}
}

func (l *frontListener) Close() error {
	l.cancel(net.ErrClosed)
	return l.Listener.Close()
}
