package calls

import (
	"cmp"
	"net/http"
	"strings"
	"unicode"

	"golang.org/x/net/http/httpguts"

	"github.com/usherhq/usher/transport/internal/dispatch"
	"github.com/usherhq/usher/transport/internal/observe"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
)

type ID struct {
	N     uint64
	Given bool
}

// Call is one call of the API:
//
//	{"id":7,"call":"POST /v1/reservations","body":{…},"idempotency_key":"order-1","headers":{"Admission-Token":"…"}}
type Call struct {
	ID     ID
	Method string
	Base   string // the path below which the server is mounted, as seen by the websocket or batch; may be ""
	Mount  *Mount

	requestID string
	target    string // path and query
	header    request.HeaderList
	body      string // JSON; "" if there is none
	err       error  // an error in the frame itself
	relayed   bool   // its batch has come through a gateway
}

// ReadCall decodes a call, and frees f. An invalid call keeps its error, which becomes its response. inherited is the result of
// [Inherited].
func ReadCall(f *request.Fields, inherited []string) *Call { return readCall(f, inherited, "") }

// readCall is like ReadCall. A call that brings no request ID gets requestID, or a random ID if that is "".
func readCall(f *request.Fields, inherited []string, requestID string) *Call {
	defer f.Free()
	f.Share()
	c := &Call{Method: http.MethodPost}
	if f.Has("id") {
		n := f.Integer("id", 0, request.MaxExact)
		c.ID = ID{uint64(n), f.Failed() == nil}
	}
	c.readRoute(f)

	c.body = f.AnyText("body")
	if c.body != "" {
		c.header.Add("Content-Type", "application/json")
	}
	if f.Has("idempotency_key") {
		c.header.Add("Idempotency-Key", f.TextOrEmpty("idempotency_key"))
	}
	if f.Has("headers") {
		c.readHeaders(f.Object("headers"))
	}
	c.requestID = cmp.Or(observe.GivenID(&c.header), requestID)
	if c.requestID == "" {
		c.requestID = observe.NewID()
	}

	// An invalid call is still returned, so that its error can be sent with its ID.
	if c.err = f.Done(); c.err == nil {
		c.err = c.inherit(inherited)
	}
	return c
}

func (c *Call) inherit(named []string) error {
	if len(named) == 0 {
		return nil
	}
	own := c.header.Values(dispatch.HolderHeader)
	namesAnother := len(own) == 1 && own[0] != named[0]
	if namesAnother || len(own) > 1 {
		return problem.BadField(dispatch.HolderHeader, "is not the holder that this connection or batch acts for")
	}

	for _, holder := range named[len(own):] {
		c.header.Add(dispatch.HolderHeader, holder)
	}
	return nil
}

const badRoute = `must be a method and a path, such as "GET /v1/events"`

// readRoute checks only syntax. The router refuses unsupported methods.
func (c *Call) readRoute(f *request.Fields) {
	text := f.Text("call")
	method, target, ok := strings.Cut(text, " ")
	if f.Failed() != nil {
		return
	}
	isPath := strings.HasPrefix(target, "/") && request.Printable(target)
	isMethod := httpguts.ValidHeaderFieldName(method) // both are tokens of RFC 9110
	if !ok || !isMethod || !isPath {
		f.Refuse("call", badRoute)
		return
	}
	c.Method = method
	c.target = target
}

// readHeaders drops Accept-Encoding, because a body inside a frame cannot be compressed.
func (c *Call) readHeaders(f *request.Fields) {
	for _, name := range f.Names() {
		value := f.TextOrEmpty(name)
		hasControl := !request.Printable(value) && strings.ContainsFunc(value, unicode.IsControl) // Printable is only a fast path
		switch {
		case !httpguts.ValidHeaderFieldName(name) || hasControl:
			f.Refuse(name, "is not a header")
		case !strings.EqualFold(name, "Accept-Encoding"):
			c.header.Add(http.CanonicalHeaderKey(name), strings.TrimSpace(value))
		}
	}
	_ = f.Done() // the call's Done returns this error too
}
