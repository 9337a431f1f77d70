package listener

import (
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/textproto"
	"net/url"
	"os"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/net/http/httpguts"

	"github.com/usherhq/usher/transport/internal/request"
)

// Exchange is one request on the fast path, with at most a short body, and its response. It is valid only during the call of the
// server's function, but the strings that it returns may be kept.
type Exchange struct {
	Method string
	Target string // the path and the query, as they were sent

	conn    *frontConn // its unread bytes begin with this request
	head    head
	body    string
	bodyErr error
	sentAt  time.Time // when the response was written; zero until then
	connErr error     // why the connection ends with this request; nil if it goes on

	// These fields are kept when the Exchange is reused, to save allocations.

	responseHeader []byte // the headers given to Add, each preceded by CRLF
	output         []byte // the bytes of the response's first write
	dateHeader     []byte // the formatted Date header, preceded by CRLF
	dateSecond     int64
}

var exchanges = sync.Pool{New: func() any { return new(Exchange) }}

// offer offers the request at the start of c.unread to the server's function. sentAt is zero if the request is left to net/http.
// After an error, no further request may be read.
func (c *frontConn) offer(h *head) (sentAt time.Time, err error) {
	// net/http has its own rules for bytes that follow a websocket's handshake, and for the unfinished body of a connection's
	// last request.
	method := h.servableMethod()
	bytesAfterHead := int64(len(c.unread) - h.size)
	dataFollowsHandshake := h.upgrade && bytesAfterHead > 0
	lastBodyUnfinished := h.closes && bytesAfterHead < h.bodySize
	if method == "" || dataFollowsHandshake || lastBodyUnfinished {
		return time.Time{}, nil
	}

	c.tracked.SetBusy(true)
	x := exchanges.Get().(*Exchange)
	x.conn = c
	x.Method = method
	x.Target = string(h.target)
	x.head = *h
	c.server.serve(x)

	sentAt, err = x.sentAt, x.connErr
	if x.head.closes && !sentAt.IsZero() {
		err = io.EOF
	}
	if errors.Is(x.bodyErr, os.ErrDeadlineExceeded) {
		c.awaitReading()
	}
	*x = Exchange{responseHeader: x.responseHeader[:0], output: x.output, dateHeader: x.dateHeader, dateSecond: x.dateSecond}
	exchanges.Put(x)
	return sentAt, err
}

// MaxFrontBody is the longest body of a request that the front serves, in bytes. A connection has a buffer of that size anyway.
const MaxFrontBody = 4 << 10

var servableMethods = [...]string{http.MethodGet, http.MethodPost, http.MethodOptions, http.MethodDelete, http.MethodPut, http.MethodPatch}

// servableMethod returns the method as a constant, which needs no allocation, or "" if the front does not serve the request.
func (h *head) servableMethod() string {
	for _, method := range &servableMethods {
		if string(h.method) != method {
			continue
		}
		isGetWithBody := method == http.MethodGet && h.bodySize > 0
		if h.bodySize > MaxFrontBody || isGetWithBody {
			return ""
		}
		return method
	}
	return ""
}

func (x *Exchange) Conn() net.Conn { return x.conn.Conn }

// Context returns a context that ends soon after the client has gone.
func (x *Exchange) Context() context.Context { return x.conn.tracked.Context() }

// ReadHeader adds the request's headers to list, except for Host, which it returns. It returns false unless there is exactly one
// valid Host header. The request must then be left to net/http.
func (x *Exchange) ReadHeader(list *request.HeaderList) (host string, ok bool) {
	// All names and values point into one copy. scan has checked that each line has a colon and ends with CRLF.
	rest := bytes.Clone(x.head.headerLines)
	hosts := 0
	for len(rest) > 0 {
		colon := canonicalizeName(rest)
		end := bytes.IndexByte(rest, '\r')
		line := unsafe.String(&rest[0], end) // safe, because these bytes of the copy never change again
		rest = rest[end+len("\r\n"):]

		name := line[:colon]
		value := textproto.TrimString(line[colon+1:])
		if name == "Host" {
			host = value
			hosts++
		} else {
			list.Add(name, value)
		}
	}
	return host, hosts == 1 && httpguts.ValidHostHeader(host)
}

// canonicalizeName rewrites the name of a valid header line in place. Package textproto would allocate for each name in lower case.
func canonicalizeName(line []byte) (colon int) {
	const caseDistance = 'a' - 'A'
	startsWord := true
	for ; line[colon] != ':'; colon++ {
		b := line[colon]
		switch {
		case startsWord && 'a' <= b && b <= 'z':
			line[colon] = b - caseDistance
		case !startsWord && 'A' <= b && b <= 'Z':
			line[colon] = b + caseDistance
		}
		startsWord = b == '-'
	}
	return colon
}

func (x *Exchange) Length() int64 { return x.head.bodySize }

// Arrived reports whether the whole body is here, so that ReadBody will not wait. Browsers send a body after its head, in a TCP
// segment of its own.
func (x *Exchange) Arrived() bool { return len(x.conn.unread) >= x.head.requestSize() }

// ReadBody returns the body, for which it waits up to [request.BodyTimeout]. Later calls return the same result. After the first call,
// the request can no longer be left to net/http. After an error, the connection ends with the response.
func (x *Exchange) ReadBody() (string, error) {
	alreadyRead := x.body != "" || x.bodyErr != nil
	if alreadyRead || x.head.bodySize == 0 {
		return x.body, x.bodyErr
	}

	conn := x.conn
	if !x.Arrived() {
		conn.replaceIdleTimeout(time.Now().Add(request.BodyTimeout))
	}
	end := x.head.requestSize()
	if err := conn.fill(end); err != nil {
		if err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
		x.bodyErr = err
		x.head.closes = true // without the whole body, the start of the next request is unknown
		return "", err
	}
	x.body = string(conn.unread[x.head.size:end])
	return x.body, nil
}

// Request returns an [http.Request] without a body, from the parsed Target and the results of ReadHeader.
func (x *Exchange) Request(ctx context.Context, target url.URL, host string, header *request.HeaderList) *http.Request {
	r := http.Request{
		Method:     x.Method,
		URL:        &target,
		RequestURI: x.Target,
		Proto:      "HTTP/1.1",
		ProtoMajor: 1,
		ProtoMinor: 1,
		Host:       host,
		Header:     request.HTTPHeader(header),
		Body:       http.NoBody,
	}
	if peer := x.conn.RemoteAddr(); peer != nil {
		r.RemoteAddr = peer.String()
	}
	if secure, ok := x.conn.Conn.(*tls.Conn); ok {
		r.TLS = new(secure.ConnectionState())
	}
	return r.WithContext(ctx)
}
