package front

import (
	"net"
	"net/http"
	"net/textproto"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/usherhq/usher/transport/internal/request"
)

// Exchange is a GET request without a body, and its response. It is valid only during the call that it is passed to, but its
// strings may be kept.
type Exchange struct {
	Target string      // the path and the query, as they were sent
	Header http.Header // of the response

	conn  *conn
	lines []byte
	sent  bool
	err   error // of writing

	// Kept for the next response.
	text   []byte
	parts  [2][]byte
	vector net.Buffers // of parts
	date   []byte      // the Date header
	dated  int64       // its Unix time
}

var exchanges = sync.Pool{New: func() any { return &Exchange{Header: http.Header{}} }}

// offer lets the server's function serve a request, if it is one for the front.
func (c *conn) offer(h head) (served bool, err error) {
	if h.target == nil {
		return false, nil
	}
	c.server.tracker.SetBusy(c.outer(), true)
	x := exchanges.Get().(*Exchange)
	x.conn, x.Target, x.lines = c, string(h.target), h.lines
	c.server.serve(x)
	served, err = x.sent, x.err
	clear(x.Header)
	x.conn, x.lines, x.sent, x.err, x.parts = nil, nil, false, nil, [2][]byte{}
	exchanges.Put(x)
	return served, err
}

// Conn returns the connection, as the tracker knows it.
func (x *Exchange) Conn() net.Conn { return x.conn.outer() }

// ReadHeader adds the request's headers to a list, except for the host. Unless there is exactly one valid host, it returns
// false, and the request must be left to net/http.
func (x *Exchange) ReadHeader(to *request.HeaderList) (host string, ok bool) {
	hosts := 0
	for line := range strings.Lines(string(x.lines)) {
		name, value, _ := strings.Cut(line, ":")
		if name, value = textproto.CanonicalMIMEHeaderKey(name), textproto.TrimString(value); name == "Host" {
			host, hosts = value, hosts+1
		} else {
			to.Add(name, value)
		}
	}
	return host, hosts == 1 && httpguts.ValidHostHeader(host)
}

// How many bytes of a response are copied, to be written together with its head.
const (
	worthCopying = 4 << 10  // writev is cheaper for more
	tlsRecord    = 16 << 10 // where there is no writev
)

// Send writes the response, on a TCP connection with one system call. If that fails, the connection is closed.
func (x *Exchange) Send(status int, body []byte) {
	socket, now := x.conn.Conn, time.Now()
	if !hasBody(status) {
		body = nil
	}
	x.sent, x.text = true, x.appendHead(x.text[:0], status, len(body), now)
	if _, vectored := socket.(*net.TCPConn); !vectored || len(body) <= worthCopying {
		n := min(len(body), max(0, tlsRecord-len(x.text)))
		x.text, body = append(x.text, body[:n]...), body[n:]
	}
	_ = socket.SetWriteDeadline(now.Add(x.conn.server.http.WriteTimeout))
	if len(body) == 0 {
		_, x.err = socket.Write(x.text)
		return
	}
	x.vector = append(x.parts[:0], x.text, body)
	_, x.err = x.vector.WriteTo(socket)
}

func hasBody(status int) bool {
	return status != http.StatusNoContent && status != http.StatusNotModified
}

func (x *Exchange) appendHead(b []byte, status, length int, now time.Time) []byte {
	b = strconv.AppendInt(append(b, "HTTP/1.1 "...), int64(status), 10)
	b = append(append(b, ' '), http.StatusText(status)...)
	for name, values := range x.Header {
		switch name {
		case "Content-Length", "Transfer-Encoding", "Connection", "Date":
			continue
		case "Content-Type":
			if status == http.StatusNotModified {
				continue
			}
		}
		for _, value := range values {
			b = appendHeader(b, name, value)
		}
	}
	if hasBody(status) {
		b = strconv.AppendInt(append(b, "\r\nContent-Length: "...), int64(length), 10)
	}
	if x.conn.server.stopping.Load() {
		b = append(b, "\r\nConnection: close"...)
	}
	if x.dated != now.Unix() {
		x.dated, x.date = now.Unix(), now.UTC().AppendFormat(append(x.date[:0], "\r\nDate: "...), http.TimeFormat)
	}
	return append(append(b, x.date...), "\r\n\r\n"...)
}

// appendHeader begins a new line with a header. Line breaks within it become spaces, as with net/http.
func appendHeader(b []byte, name, value string) []byte {
	b = append(b, "\r\n"...)
	start := len(b)
	b = append(append(append(b, name...), ": "...), value...)
	for i, c := range b[start:] {
		if c == '\r' || c == '\n' {
			b[start+i] = ' '
		}
	}
	return b
}
