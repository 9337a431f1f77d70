package calls

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"strings"
	"time"

	"github.com/usherhq/usher/transport/internal/answer"
	"github.com/usherhq/usher/transport/internal/api"
	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/jsonw"
	"github.com/usherhq/usher/transport/internal/people"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

// ResponseHeaders are the headers that mean something to the caller. All others are about HTTP.
var ResponseHeaders = []string{"ETag", "Location", "Retry-After", "Usher-Version", "Usher-Epoch", "Usher-Stale", "Usher-Next", "Link", "Allow", people.Header}

// exchange is the [dispatch.Conn] of one call.
type exchange struct {
	dispatch.Request
	server *Server
	ctx    context.Context // has the caller
	id     ID
	frame  []byte // the response
}

func (x *exchange) begin(c *Call) {
	x.Request = dispatch.Request{Conn: x, Method: c.Method, Header: &c.header, Text: c.body, Nested: true}
	x.URL.Path, x.id = api.ClaimPath, c.ID // Do sets the URL of other calls
}

func (x *exchange) BaseContext() context.Context { return x.ctx }

func (x *exchange) Authenticate() (context.Context, error) {
	x.server.Resumed(x.ctx)
	return x.ctx, nil
}

func (x *exchange) ReadBody(limit int64, _ time.Duration) ([]byte, error) {
	if int64(len(x.Text)) > limit {
		return nil, request.TooLarge(limit)
	}
	return []byte(x.Text), nil
}

func (x *exchange) CanStream() error {
	return &problem.Problem{Kind: problem.OnlyHTTP, Detail: "a websocket, a batch, an upload or a download does not fit into a frame: make this call over HTTP"}
}

// Send encodes the response:
//
//	{"id":7,"status":201,"headers":{"Location":"…"},"body":{…}}
func (x *exchange) Send() error {
	res, h := &x.Response, http.Header{}
	x.CopyHeaders(h)
	if media, _, _ := strings.Cut(cmp.Or(res.Type, h.Get("Content-Type")), ";"); media != "" && media != answer.TypeJSON && media != problem.Type {
		return &problem.Problem{Kind: problem.OnlyHTTP, Detail: "the response is " + media + ", not JSON: make this call over HTTP"}
	}
	shown := map[string]string{}
	for _, name := range ResponseHeaders {
		if values := h.Values(name); len(values) > 0 {
			shown[name] = strings.Join(values, ", ")
		}
	}
	to := appendHead(make([]byte, 0, len(res.Body)+256), x.id, res.Status)
	if len(shown) > 0 {
		to = jsonw.Value(to, `,"headers":`, shown)
	}
	if len(res.Body) > 0 && x.Method != http.MethodHead {
		to = append(append(to, `,"body":`...), bytes.TrimRight(res.Body, "\n")...)
	}
	x.frame, x.Sent = append(to, '}'), res.Status
	return nil
}

// appendHead begins a response.
func appendHead(to []byte, id ID, status int) []byte {
	if id.Given {
		return jsonw.Int(jsonw.Uint(to, `{"id":`, id.N), `,"status":`, status)
	}
	return jsonw.Int(to, `{"status":`, status)
}
