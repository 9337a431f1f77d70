package dispatch

import (
	"net/http"
	"strconv"
	"sync"

	"github.com/usherhq/usher/transport/internal/response"
)

// Response is what a route returns. It has at most one of Value, Body and Stream.
type Response struct {
	Status   int
	Type     string      // Content-Type. If it is set, so is Cache-Control: no-store, unless Header has another.
	Location string      // "" for none
	Header   http.Header // further headers; may be nil, and is never modified

	Value  any                    // is encoded as JSON
	Encode func() ([]byte, error) // encodes Value as Type instead; may be nil
	Body   []byte                 // must not change afterwards
	// Parts are sent before Body, so that shared bodies need not be copied into one. Only the main listener supports them.
	// With a Value, which must then be an object that has fields, they are its opening brace and its first fields.
	Parts [][]byte
	// Stream takes the connection over, for a download or a websocket. Only the main listener supports it. It sets its own
	// headers. An error that it returns before it has written anything becomes the response.
	Stream func(w http.ResponseWriter, r *http.Request) error

	buffer *buffer // that Body was appended to
}

type buffer [response.UsualSize]byte

var buffers = sync.Pool{New: func() any { return new(buffer) }}

// Rendered returns a response with the JSON that render appends to a pooled buffer.
func Rendered(status int, location string, render func([]byte) []byte) Response {
	b := buffers.Get().(*buffer)
	return Response{Status: status, Type: response.TypeJSON, Location: location, Body: append(render(b[:0]), '\n'), buffer: b}
}

// Pooled reports whether Body is reused after Send returns.
func (res *Response) Pooled() bool { return res.buffer != nil }

func (res *Response) size() int {
	n := len(res.Body)
	for _, part := range res.Parts {
		n += len(part)
	}
	return n
}

func (res *Response) encode() (err error) {
	if res.Encode != nil {
		res.Body, err = res.Encode()
	} else if res.Value != nil {
		res.Type = response.TypeJSON
		res.Body, err = response.Marshal(res.Value)
		if res.Parts != nil {
			res.Body[0] = ','
		}
	}
	return err
}

// Headers returns the response's headers other than those in its fields Type and Location. Either may be nil.
func (r *Request) Headers() [2]http.Header { return [...]http.Header{r.header, r.Response.Header} }

// CopyHeaders adds the response's headers to h, which may already have those of an application's middleware.
func (r *Request) CopyHeaders(h http.Header) {
	for _, from := range r.Headers() {
		for name, values := range from {
			if name == "Vary" && h[name] != nil {
				values = append(h[name], values...)
			}
			h[name] = values
		}
	}
	res := &r.Response
	values := []string{res.Location, res.Type, "", "no-store"} // one allocation for all
	if res.Location != "" {
		h["Location"] = values[0:1:1]
	}
	if res.Type == "" || res.Stream != nil {
		return
	}
	values[2] = strconv.Itoa(res.size())
	h["Content-Type"], h["Content-Length"] = values[1:2:2], values[2:3:3]
	if h["Cache-Control"] == nil {
		h["Cache-Control"] = values[3:4:4]
	}
}
