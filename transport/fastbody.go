package transport

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"time"

	"github.com/valyala/fasthttp"
	"golang.org/x/time/rate"

	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// By itself, fasthttp reads a body before it calls the handler. This file makes it behave as net/http, which reads only what the
// pipeline asks for.

// chunked is what fasthttp returns as the length of a body that comes in chunks.
const chunked = -1

// fastBody reads the body of a request of fasthttp.
type fastBody struct {
	stream io.Reader     // nil if there is no body
	left   int           // bytes; chunked until the last chunk is read
	needed bool          // the body is withheld, and was asked for
	peeked *bytes.Buffer // what Config.Callers has read; may be nil
}

// withheld is the stream of a body that the client sends only after 100 Continue.
var withheld io.Reader = new(bytes.Reader)

// errWithheld ends a request that needs such a body. It is not sent.
var errWithheld = problem.BadField("body", "has not been sent yet")

func (b *fastBody) unread() bool { return b.stream != nil && (b.left > 0 || b.left == chunked) }

func (b *fastBody) Read(to []byte) (int, error) {
	if !b.unread() {
		return 0, io.EOF
	}
	if b.needed = b.stream == withheld; b.needed {
		return 0, errWithheld
	}
	n, err := b.stream.Read(to)
	switch {
	case b.left == chunked && err == io.EOF:
		b.left = 0
	case b.left != chunked:
		if b.left -= n; b.left > 0 && err == io.EOF {
			err = io.ErrUnexpectedEOF
		}
	}
	return n, err
}

// peek returns a reader that leaves the body for whole.
func (b *fastBody) peek() io.Reader {
	b.peeked = new(bytes.Buffer)
	return io.TeeReader(io.LimitReader(b, request.MaxList), b.peeked)
}

func (b *fastBody) whole() io.Reader {
	if b.peeked == nil {
		return b
	}
	return io.MultiReader(b.peeked, b)
}

// beforeBody gives a body its own time to arrive, after that of the headers. For one that is too long for every route,
// fasthttp is made to call expect instead of waiting for its first bytes.
func beforeBody(h *fasthttp.RequestHeader) (c fasthttp.RequestConfig) {
	n := h.ContentLength()
	if n > 0 || n == chunked {
		c.ReadTimeout = request.BodyTimeout
	}
	if n > request.MaxList {
		h.Set("Expect", "100-continue")
	}
	return c
}

// expect serves a request with Expect: 100-continue as far as is possible without its body. If the route asks for the body,
// nothing has had an effect yet, and fasthttp passes the request to serveFast when the body arrives.
func (s *Server) expect(c *fasthttp.RequestCtx) int {
	if n := c.Request.Header.ContentLength(); n <= 0 && n != chunked {
		return http.StatusContinue
	}
	if s.serveFastFrom(c, withheld) {
		return c.Response.StatusCode()
	}
	c.Response.Reset()
	c.Response.Header.SetNoDefaultContentType(true)
	return http.StatusContinue
}

// lingerTime is how long a client may go on sending a body that is not read.
const lingerTime = 2 * time.Second

// closeGently sends the response to a request whose body was not read to its end, and closes the connection. It discards
// what arrives meanwhile: closing a socket with unread input resets the connection, and the response could be lost.
func closeGently(c *fasthttp.RequestCtx, pace *rate.Limiter) {
	socket, head := c.Conn(), c.IsHead()
	c.HijackSetNoResponse(true)
	c.Hijack(func(net.Conn) { // c stays valid until this returns
		defer c.ResetUserValues()
		c.Response.SetConnectionClose()
		c.Response.SkipBody = head
		_ = socket.SetDeadline(time.Now().Add(lingerTime))
		if _, err := c.Response.WriteTo(socket); err != nil {
			return
		}
		if half, ok := socket.(interface{ CloseWrite() error }); ok {
			_ = half.CloseWrite()
		}
		discardPaced(socket, pace)
	})
}

// A server discards at most discardRate bytes per second, in steps of discardStep. Without a limit, rejected bodies would keep all
// CPUs copying.
const (
	discardRate = 64 << 20
	discardStep = 64 << 10
)

// discardPaced reads until an error, or until the pace allows no more within lingerTime.
func discardPaced(from io.Reader, pace *rate.Limiter) {
	ctx, cancel := context.WithTimeout(context.Background(), lingerTime)
	defer cancel()
	for {
		if _, err := io.CopyN(io.Discard, from, discardStep); err != nil || pace.WaitN(ctx, discardStep) != nil {
			return
		}
	}
}
