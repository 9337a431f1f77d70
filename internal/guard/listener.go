package guard

import (
	"crypto/tls"
	"errors"
	"net"
	"time"
)

// Listener guards a listener and its connections. TCP and Unix listeners, and TCP, Unix and TLS connections, are returned as they
// are, because servers check for their types.
func (g *Guard) Listener(name string, l net.Listener) net.Listener {
	switch l.(type) {
	case *net.TCPListener, *net.UnixListener:
		return l
	}
	return &listener{g, name, l}
}

type listener struct {
	guard *Guard
	name  string
	inner net.Listener
}

func (l *listener) Accept() (c net.Conn, err error) {
	err = l.guard.Run(l.name, "Accept", func() (err error) {
		c, err = l.inner.Accept()
		if c == nil && err == nil {
			err = errors.New("usher: " + l.name + ".Accept returned neither a connection nor an error")
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	switch c.(type) {
	case *net.TCPConn, *net.UnixConn, *tls.Conn:
		return c, nil
	}
	return &conn{l.guard, l.name, c}, nil
}

func (l *listener) Close() error { return l.guard.Run(l.name, "Close", l.inner.Close) }

func (l *listener) Addr() net.Addr { return l.guard.addr(l.name, l.inner.Addr) }

func (g *Guard) addr(name string, getAddr func() net.Addr) (a net.Addr) {
	err := g.Run(name, "Addr", func() error {
		a = getAddr()
		_ = a.String() // if the address itself panics, let it do so here
		return nil
	})
	if err != nil {
		return &net.TCPAddr{}
	}
	return a
}

type conn struct {
	guard *Guard
	name  string
	inner net.Conn
}

func (c *conn) run(method string, f func() error) error {
	return c.guard.Run(c.name, "conn."+method, f)
}

func (c *conn) Read(b []byte) (n int, err error) {
	err = c.run("Read", func() (err error) { n, err = c.inner.Read(b); return err })
	return n, err
}

func (c *conn) Write(b []byte) (n int, err error) {
	err = c.run("Write", func() (err error) { n, err = c.inner.Write(b); return err })
	return n, err
}

func (c *conn) Close() error         { return c.run("Close", c.inner.Close) }
func (c *conn) LocalAddr() net.Addr  { return c.guard.addr(c.name, c.inner.LocalAddr) }
func (c *conn) RemoteAddr() net.Addr { return c.guard.addr(c.name, c.inner.RemoteAddr) }

// CloseWrite is for net/http, which calls it so that a client can read the response before the connection is reset.
func (c *conn) CloseWrite() error {
	half, ok := c.inner.(interface{ CloseWrite() error })
	if !ok {
		return errors.ErrUnsupported
	}
	return c.run("CloseWrite", half.CloseWrite)
}

func (c *conn) SetDeadline(t time.Time) error {
	return c.run("SetDeadline", func() error { return c.inner.SetDeadline(t) })
}

func (c *conn) SetReadDeadline(t time.Time) error {
	return c.run("SetReadDeadline", func() error { return c.inner.SetReadDeadline(t) })
}

func (c *conn) SetWriteDeadline(t time.Time) error {
	return c.run("SetWriteDeadline", func() error { return c.inner.SetWriteDeadline(t) })
}
