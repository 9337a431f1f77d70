package listener

import (
	"bufio"
	"bytes"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"time"
)

// This file makes a listener speak TLS. Clients that speak plain HTTP to it get an explanation instead of a closed
// connection.

// TLS returns l with TLS. plain handles requests that come without it. Their connection then ends.
func TLS(l net.Listener, cfg *tls.Config, plain func(*http.Request) *http.Response) net.Listener {
	return tls.NewListener(&tlsListener{l, plain}, cfg)
}

type tlsListener struct {
	net.Listener
	plain func(*http.Request) *http.Response
}

func (l *tlsListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &sniffedConn{Conn: c, plain: l.plain}, nil
}

// sniffedConn is the connection below TLS.
type sniffedConn struct {
	net.Conn
	plain func(*http.Request) *http.Response // nil after the first read
}

// Read looks at the first bytes. A TLS client begins with the byte 22, and an HTTP request with a letter.
func (c *sniffedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if plain := c.plain; plain != nil && n > 0 {
		c.plain = nil
		if b[0] >= 'A' && b[0] <= 'Z' {
			return 0, errors.Join(errPlainHTTP, c.refuse(b[:n], plain))
		}
	}
	return n, err
}

// NetConn returns the socket, as [tls.Conn.NetConn] returns c.
func (c *sniffedConn) NetConn() net.Conn { return c.Conn }

// CloseWrite closes the sending side. net/http looks for this method, so that a client can read the response to a
// request that was not read to its end.
func (c *sniffedConn) CloseWrite() error {
	if half, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return nil
}

var errPlainHTTP = errors.New("the client speaks plain HTTP, not HTTPS")

const (
	maxPlainRequest = 64 << 10 // bytes that are read of a request without TLS
	plainTimeout    = 2 * time.Second
)

// refuse responds to a request that begins with begun. It reads what else is on its way, because a connection that is
// closed before that is reset, and the client may then not see the response.
func (c *sniffedConn) refuse(begun []byte, plain func(*http.Request) *http.Response) error {
	if err := c.SetDeadline(time.Now().Add(plainTimeout)); err != nil {
		return err
	}
	in := io.LimitReader(io.MultiReader(bytes.NewReader(begun), c.Conn), maxPlainRequest)
	r, err := http.ReadRequest(bufio.NewReader(in))
	if err != nil {
		return err
	}
	res := plain(r)
	res.ProtoMajor = 1
	res.ProtoMinor = 1
	res.Request = r
	res.Close = true
	if err := errors.Join(res.Write(c.Conn), c.CloseWrite()); err != nil {
		return err
	}
	_, err = io.Copy(io.Discard, in)
	return err
}
