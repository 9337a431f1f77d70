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

// TLS returns a listener that speaks TLS on l. If a client sends a plain HTTP request instead, plain makes the response, and the
// connection then ends.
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

// sniffedConn detects plain HTTP below TLS.
type sniffedConn struct {
	net.Conn
	plain func(*http.Request) *http.Response // nil after the first read
}

func (c *sniffedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	plain := c.plain
	if plain == nil || n <= 0 {
		return n, err
	}
	c.plain = nil

	// A TLS handshake begins with the byte 22, and an HTTP request with the capital letter of a method.
	if 'A' <= b[0] && b[0] <= 'Z' {
		return 0, errors.Join(errPlainHTTP, c.refuse(b[:n], plain))
	}
	return n, err
}

func (c *sniffedConn) NetConn() net.Conn { return c.Conn }

// CloseWrite lets a client read net/http's response to a request that was not read to its end.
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

func (c *sniffedConn) refuse(firstBytes []byte, plain func(*http.Request) *http.Response) error {
	if err := c.SetDeadline(time.Now().Add(plainTimeout)); err != nil {
		return err
	}
	in := io.LimitReader(io.MultiReader(bytes.NewReader(firstBytes), c.Conn), maxPlainRequest)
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

	// Closing a connection with unread input resets it, and the response could be lost.
	_, err = io.Copy(io.Discard, in)
	return err
}
