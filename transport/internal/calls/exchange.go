package calls

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/botcheck"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/limits"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/response"
)

// ResponseHeaders lists the headers that a call's response includes. The others concern only HTTP.
var ResponseHeaders = []string{"ETag", "Location", "Retry-After", "Usher-Version", "Usher-Epoch", "Usher-Stale", "Usher-Areas", "Usher-Next", "Link", "Allow", botcheck.Header, observe.IDHeader}

type exchange struct {
	dispatch.Request
	server *Server
	ctx    context.Context
	id     ID
	base   string
	frame  Frame
	echo   http.ResponseWriter // gets the response too, for the middleware of a Mount; may be nil
}

// begin resets the exchange for a call. The path is preset to that of claims, whose fast path never parses it.
func (x *exchange) begin(c *Call) {
	x.Request = dispatch.Request{Conn: x, Method: c.Method, Header: &c.header, Text: c.body, WellFormed: c.body != "", Nested: true, ID: c.requestID}
	x.URL.Path = api.ClaimPath
	x.id = c.ID
	x.base = c.Base
}

func (x *exchange) BaseContext() context.Context { return x.ctx }

func (x *exchange) Authenticate() (context.Context, error) {
	return x.server.Resume(x.ctx, &x.Request)
}

// A call has no connection of its own to read from.
func (*exchange) OpenBody(int64) (io.Reader, int64) { return http.NoBody, 0 }

func (*exchange) SetReadDeadline(time.Time) {}

func (*exchange) Breaker() func() { return nil }

func (x *exchange) CanStream() error {
	return &problem.Problem{Kind: problem.OnlyHTTP, Detail: "a websocket, a batch, an upload or a download does not fit into a frame: make this call over HTTP"}
}

// Send encodes the response:
//
//	{"id":7,"status":201,"headers":{"Location":"…","X-Request-Id":"…"},"body":{…}}
func (x *exchange) Send() error {
	res := &x.Response
	res.MoveBelow(x.base)
	media, _, _ := strings.Cut(cmp.Or(res.Type, x.header("Content-Type")), ";")
	isJSON := media == response.TypeJSON || media == problem.Type
	if media != "" && !isJSON {
		return &problem.Problem{Kind: problem.OnlyHTTP, Detail: "the response is " + media + ", not JSON: make this call over HTTP"}
	}

	// A long body is shared instead of copied, unless it is a problem or its buffer will be reused.
	body := bytes.TrimRight(res.Body, "\n")
	if x.Method == http.MethodHead {
		body = nil
	}
	copied := body
	if len(body) > limits.SmallBody && res.Type != problem.Type && !res.Pooled() {
		copied = nil
		x.frame.Body = body
	}
	to := appendHead(make([]byte, 0, len(copied)+256), x.id, res.Status)
	to = x.appendHeaders(to)
	if len(body) > 0 {
		to = append(append(to, `,"body":`...), copied...)
	}
	if x.frame.Body == nil { // otherwise the sender writes FrameEnd after the body
		to = append(to, FrameEnd...)
	}
	x.frame.Text = to
	x.Sent = res.Status
	if x.echo != nil {
		x.echo.Header().Set("Content-Type", media)
		x.echo.WriteHeader(res.Status)
		_, _ = x.echo.Write(body) // the client gets the frame in any case
	}
	return nil
}

func (x *exchange) header(name string) (value string) {
	for _, h := range x.Headers() { // the later one prevails
		if len(h) == 0 {
			continue
		}
		if values := h.Values(name); len(values) > 0 {
			value = strings.Join(values, ", ")
		}
	}
	return value
}

var shownHeaders = slices.Sorted(slices.Values(ResponseHeaders))

func (x *exchange) appendHeaders(to []byte) []byte {
	to = append(to, `,"headers":{`...)
	for _, name := range shownHeaders {
		value := x.header(name)
		switch name {
		case "Location":
			value = cmp.Or(x.Response.Location, value)
		case observe.IDHeader:
			value = cmp.Or(value, x.ID)
		}
		if value != "" {
			to = response.AppendString(to, "", name)
			to = append(response.AppendString(to, ":", value), ',')
		}
	}
	to[len(to)-1] = '}' // replaces a comma, since every call has an id
	return to
}

func appendHead(to []byte, id ID, status int) []byte {
	if id.Given {
		return response.AppendInt(response.AppendUint(to, `{"id":`, id.N), `,"status":`, status)
	}
	return response.AppendInt(to, `{"status":`, status)
}
