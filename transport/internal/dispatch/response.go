package dispatch

import (
	"net/http"
	"slices"
	"strconv"
	"sync"

	"github.com/usherhq/usher/transport/internal/response"
)

// Response is what a route returns. Its content is in at most one of Value, Body and Stream.
type Response struct {
	Status   int
	Type     string // Content-Type. It implies Cache-Control: no-store, unless Header sets another value.
	Location string
	Header   http.Header // further headers; may be nil, and is never modified

	Value  any
	Encode func() ([]byte, error) // encodes Value as Type instead; may be nil
	Body   []byte                 // must not change afterwards
	// Chunks are sent before Body, so that shared bodies need not be copied. Only the main listener supports them. With a Value,
	// they begin a JSON object, and Value must encode to an object with at least one further field.
	Chunks [][]byte
	// Stream takes the connection over, for a download or a websocket. Only the main listener supports it. It sets its own
	// headers. An error that it returns before it has written anything becomes the response.
	Stream func(w http.ResponseWriter, r *http.Request) error
	// KeepsGrants is for a Stream that sends the results of work that is still going on. The request's memory stays charged until it returns.
	KeepsGrants bool

	buffer *buffer // the pooled memory that Body was appended to; may be nil
}

type buffer struct {
	bytes []byte
	pool  *sync.Pool
}

const maxPooled = 2 << 20

// Short and long responses have separate pools, so that a flood of short ones pins no long buffers.
var shortBuffers, longBuffers sync.Pool

func takeBuffer(size int) *buffer {
	pool := &shortBuffers
	if size > shortSize {
		pool = &longBuffers
	}
	b, _ := pool.Get().(*buffer)
	if b == nil {
		b = &buffer{pool: pool}
	}
	b.bytes = slices.Grow(b.bytes[:0], size)
	return b
}

func (b *buffer) free() {
	if cap(b.bytes) <= maxPooled {
		b.pool.Put(b)
	}
}

// shortSize is enough for a hold or a booking of a few seats.
const shortSize = 2 * response.UsualSize

// Rendered returns a response with the JSON that render appends to a pooled buffer.
func Rendered(status int, location string, render func([]byte) []byte) Response {
	res, to := WithBuffer(status, shortSize)
	res.Location = location
	res.Body = append(render(to), '\n')
	return res
}

// WithBuffer returns a JSON response, and pooled memory of at least size bytes for its Body and Chunks.
func WithBuffer(status, size int) (Response, []byte) {
	b := takeBuffer(size)
	return Response{Status: status, Type: response.TypeJSON, buffer: b}, b.bytes
}

// Pooled reports whether Body is reused after Send returns.
func (res *Response) Pooled() bool { return res.buffer != nil }

func (res *Response) size() int {
	n := len(res.Body)
	for _, chunk := range res.Chunks {
		n += len(chunk)
	}
	return n
}

func (res *Response) encode() (err error) {
	if res.Encode != nil {
		res.Body, err = res.Encode()
	} else if res.Value != nil {
		res.Type = response.TypeJSON
		res.Body, err = response.Marshal(res.Value)
		if res.Chunks != nil {
			res.Body[0] = ',' // replaces the opening brace, since the chunks have begun the object
		}
	}
	return err
}

// Headers returns the response's headers except for Type and Location: first those of ResponseHeader, then Response.Header.
// Either map may be nil.
func (r *Request) Headers() [2]http.Header { return [...]http.Header{r.header, r.Response.Header} }

// CopyHeaders adds the response's headers to h, which may already contain headers from an application's middleware.
func (r *Request) CopyHeaders(h http.Header) {
	for _, from := range r.Headers() {
		for name, values := range from {
			if name == "Vary" && h[name] != nil {
				values = append(h[name], values...)
			}
			h[name] = values
		}
	}

	r.Response.setUsualHeaders(h)
}

func (res *Response) setUsualHeaders(h http.Header) {
	// The values share one allocation. Their slices have no spare capacity, so that appending to one header cannot overwrite the next.
	const location, contentType, contentLength, cacheControl = 0, 1, 2, 3
	values := []string{location: res.Location, contentType: res.Type, cacheControl: "no-store"}
	only := func(i int) []string { return values[i : i+1 : i+1] }
	if res.Location != "" {
		h["Location"] = only(location)
	}
	if res.Type == "" || res.Stream != nil {
		return
	}
	values[contentLength] = strconv.Itoa(res.size())
	h["Content-Type"] = only(contentType)
	h["Content-Length"] = only(contentLength)
	if h["Cache-Control"] == nil {
		h["Cache-Control"] = only(cacheControl)
	}
}
