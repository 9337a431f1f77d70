package calls

import (
	"net/http"
	"strings"
	"unicode"

	"github.com/usherhq/usher/transport/internal/request"
)

// ID is the number that a client gave a call. Its answer repeats it.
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

	target  string // path and query
	headers []header
	body    string // JSON; "" if there is none
	err     error  // a mistake in the frame itself

	room [3]header // for the usual headers
}

// header is one line of a call's header. A list of a few is much cheaper than an [http.Header].
type header struct {
	name  string // in canonical form
	value [1]string
}

func (c *Call) add(name, value string) { c.headers = append(c.headers, header{name, [1]string{value}}) }

// Values returns the values of a header, whose name must be in canonical form.
func (c *Call) Values(name string) (values []string) {
	for i := range c.headers {
		switch h := &c.headers[i]; {
		case h.name != name:
		case values == nil:
			values = h.value[:]
		default:
			values = append(values, h.value[0])
		}
	}
	return values
}

// ReadCall reads a call, and frees f. A mistake becomes its answer. opened is the header of the request that opened the
// websocket, or that brought the batch. If it names a holder, as a proxy does that knows its callers, the call acts for that holder.
func ReadCall(f *request.Fields, opened http.Header) *Call {
	defer f.Free()
	f.Share()
	c := &Call{Method: http.MethodPost}
	c.headers = c.room[:0]
	if f.Has("id") {
		n := f.Integer("id", 0, request.MaxExact)
		c.ID = ID{uint64(n), f.Failed() == nil}
	}
	c.readRoute(f)
	if c.body = f.AnyText("body"); c.body != "" {
		c.add("Content-Type", "application/json")
	}
	if f.Has("idempotency_key") {
		c.add("Idempotency-Key", f.TextOrEmpty("idempotency_key"))
	}
	if f.Has("headers") {
		c.readHeaders(f.Object("headers"))
	}
	if c.err = f.Done(); c.err == nil {
		c.err = c.inherit(opened[holderHeader])
	}
	return c
}

// readRoute reads the method and the target. A method is checked like that of an HTTP request: one that no route has is
// refused there.
func (c *Call) readRoute(f *request.Fields) {
	text := f.Text("call")
	method, target, ok := strings.Cut(text, " ")
	if f.Failed() != nil {
		return
	}
	if !ok || !isToken(method) || !strings.HasPrefix(target, "/") || !request.Printable(target) {
		f.Refuse("call", `must be a method and a path, such as "GET /v1/events"`)
		return
	}
	c.Method, c.target = method, target
}

// readHeaders reads the call's headers. Those that are about an HTTP connection or its body's form mean nothing here.
func (c *Call) readHeaders(f *request.Fields) {
	for _, name := range f.Names() {
		value := f.TextOrEmpty(name)
		switch {
		case !isToken(name) || !request.Printable(value) && strings.ContainsFunc(value, unicode.IsControl):
			f.Refuse(name, "is not a header")
		case !strings.EqualFold(name, "Accept-Encoding"):
			c.add(http.CanonicalHeaderKey(name), strings.TrimSpace(value))
		}
	}
	_ = f.Done() // the call's Done returns this mistake too
}

// isToken reports whether HTTP allows s as a method or as a header's name.
func isToken(s string) bool {
	for i := range len(s) {
		c := s[i]
		if (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && (c < '0' || c > '9') && !strings.ContainsRune("!#$%&'*+-.^_`|~", rune(c)) {
			return false
		}
	}
	return s != ""
}
