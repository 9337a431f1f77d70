package listener

import (
	"bytes"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/textproto"
	"net/url"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/net/http/httpguts"

	"github.com/usherhq/usher/transport/internal/request"
)

// MaxFrontBody is the longest body of a request that the front serves, in bytes. A connection has a buffer of that size anyway.
const MaxFrontBody = 4 << 10

// Exchange is a request on the fast path (see Front), with at most a short body, and its response. It is valid only during the
// call that it is passed to, but its strings may be kept.
type Exchange struct {
	Method string
	Target string // the path and the query, as they were sent

	conn    *frontConn
	head    head
	body    string
	bodyErr error
	sent    time.Time // when the response was written; zero until then
	err     error     // why the connection ends here

	// Kept for the next response.
	header []byte // the lines of Add
	text   []byte
	date   []byte // the Date header
	dated  int64  // its Unix time
}

var exchanges = sync.Pool{New: func() any { return new(Exchange) }}

// methods are those of the requests that the front serves.
var methods = [...]string{http.MethodGet, http.MethodPost, http.MethodOptions, http.MethodDelete, http.MethodPut, http.MethodPatch}

// servable returns the request's method, or "" if the request is not for the front.
func (h *head) servable() string {
	for _, method := range &methods {
		if string(h.method) == method && (h.body == 0 || h.body <= MaxFrontBody && method != http.MethodGet) {
			return method
		}
	}
	return ""
}

// offer lets the server's function serve a request, if it is one for the front. sent is zero if it was not served. After an error,
// no request follows.
func (c *frontConn) offer(h *head) (sent time.Time, err error) {
	method := h.servable()
	after := int64(len(c.unread) - h.size)
	if method == "" || h.upgrade && after > 0 || h.last && after < h.body { // net/http has its own rules for the last two
		return sent, nil
	}
	c.tracked.SetBusy(true)
	x := exchanges.Get().(*Exchange)
	x.conn = c
	x.Method = method
	x.Target = string(h.target)
	x.head = *h
	c.server.serve(x)
	sent, err = x.sent, x.err
	if x.head.last && !sent.IsZero() {
		err = io.EOF
	}
	*x = Exchange{header: x.header[:0], text: x.text, date: x.date, dated: x.dated}
	exchanges.Put(x)
	return sent, err
}

// Conn returns the connection.
func (x *Exchange) Conn() net.Conn { return x.conn.Conn }

// Context ends soon after the client has gone.
func (x *Exchange) Context() context.Context { return x.conn.tracked.Context() }

// ReadHeader adds the request's headers to a list, except for the host. Unless there is exactly one valid host, it returns
// false, and the request must be left to net/http.
func (x *Exchange) ReadHeader(to *request.HeaderList) (host string, ok bool) {
	hosts := 0
	for rest := bytes.Clone(x.head.lines); len(rest) > 0; {
		colon := canonicalize(rest)
		end := bytes.IndexByte(rest, '\r')
		line := unsafe.String(&rest[0], end) // this part of the copy does not change again
		if name, value := line[:colon], textproto.TrimString(line[colon+1:]); name == "Host" {
			host = value
			hosts++
		} else {
			to.Add(name, value)
		}
		rest = rest[end+len("\r\n"):]
	}
	return host, hosts == 1 && httpguts.ValidHostHeader(host)
}

// canonicalize gives the name at the start of a valid header line its canonical form, and returns its length. Package textproto
// would allocate for each of the names that browsers and proxies send in lower case.
func canonicalize(line []byte) (n int) {
	for wrong := byte('a'); line[n] != ':'; n++ { // wrong is the first letter of the case to change
		b := line[n]
		if b-wrong < 26 {
			line[n] = b ^ ('a' - 'A')
		}
		wrong = 'A'
		if b == '-' {
			wrong = 'a'
		}
	}
	return n
}

// Length returns the declared length of the body, in bytes.
func (x *Exchange) Length() int64 { return x.head.body }

// Arrived reports whether ReadBody has nothing to wait for. Browsers send a body after its head, in a segment of its own.
func (x *Exchange) Arrived() bool { return len(x.conn.unread) >= x.head.size+int(x.head.body) }

// ReadBody returns the body, and waits for it for up to [request.BodyTimeout]. The request can no longer be left to net/http.
// After an error, the connection ends with the response.
func (x *Exchange) ReadBody() (string, error) {
	c := x.conn
	h := &x.head
	if h.body == 0 || x.body != "" || x.bodyErr != nil {
		return x.body, x.bodyErr
	}
	end := h.size + int(h.body)
	if !x.Arrived() {
		c.limitRead(time.Now().Add(request.BodyTimeout))
	}
	if x.bodyErr = c.fill(end); x.bodyErr == nil {
		x.body = string(c.unread[h.size:end])
	} else if h.last = true; x.bodyErr == io.EOF {
		x.bodyErr = io.ErrUnexpectedEOF
	}
	return x.body, x.bodyErr
}

// Request converts the request, without its body. It takes the parsed Target and the results of ReadHeader.
func (x *Exchange) Request(ctx context.Context, target url.URL, host string, header *request.HeaderList) *http.Request {
	r := http.Request{
		Method: x.Method, URL: &target, RequestURI: x.Target, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
		Host: host, Header: request.HTTPHeader(header), Body: http.NoBody,
	}
	if peer := x.conn.RemoteAddr(); peer != nil {
		r.RemoteAddr = peer.String()
	}
	if secure, ok := x.conn.Conn.(*tls.Conn); ok {
		r.TLS = new(secure.ConnectionState())
	}
	return r.WithContext(ctx)
}
