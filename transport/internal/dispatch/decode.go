package dispatch

import (
	"cmp"
	"net/http"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/content"
	"github.com/usherhq/usher/transport/internal/problem"
	"github.com/usherhq/usher/transport/internal/request"
	"github.com/usherhq/usher/transport/internal/response"
)

// A route's read function takes the query first, then the body, then the headers. A query parameter or a body field that it
// does not read is rejected, but a body is ignored if it is never asked for. The function does not check for errors: the
// first one becomes the response, and the engine is not called.

// Query returns the query parameters. Asking for the body rejects all that have not been read by then.
func (r *Request) Query() *request.Query {
	if !r.parsed { // a cached response needs no parsing
		r.query = request.ParseQuery(r.URL.RawQuery)
		r.parsed = true
	}
	return &r.query
}

// Consistency makes the engine read at the level that ?consistency= names.
func (r *Request) Consistency() {
	r.ctx, _ = r.Query().Consistency(r.ctx)
}

// Line makes the engine use the waiting room's line that ?line= names, and returns its id. "" is the general line.
func (r *Request) Line() string {
	id := r.Query().TextOrEmpty("line")
	r.ctx = engine.WithLine(r.ctx, id)
	return id
}

// Body returns the body, one JSON object of at most [request.MaxBody] bytes.
func (r *Request) Body() *request.Fields { return r.BodyOf(request.MaxBody) }

// BodyOf is like Body, but for a body of at most limit bytes.
func (r *Request) BodyOf(limit int64) *request.Fields {
	if r.body == nil {
		var err error
		r.body, err = r.readJSON(limit)
		if err != nil {
			r.body = request.Unreadable(err)
		}
	}
	return r.body
}

func (r *Request) readJSON(limit int64) (_ *request.Fields, err error) {
	if err := r.Query().Done(); err != nil {
		return nil, err
	}
	r.key, err = request.IdempotencyKey(r.Header)
	if err != nil {
		return nil, err
	}
	allowed := request.JSONTypes[:1]
	if r.Method == http.MethodPatch {
		allowed = request.JSONTypes
	}
	if err := request.CheckContentType(r.Header, allowed...); err != nil {
		return nil, err
	}
	if err := r.checkSubject(); err != nil {
		return nil, err
	}
	if r.Text != "" && int64(len(r.Text)) <= limit {
		if err := r.reserve(r.costOf(len(r.Text))); err != nil {
			return nil, err
		}
		return parse(r, r.Text)
	}
	text, err := r.readBody(limit, request.BodyTimeout)
	if err != nil {
		return nil, err
	}
	return parse(r, text)
}

func parse[Text string | []byte](r *Request, text Text) (*request.Fields, error) {
	if len(text) > largeBody {
		if err := r.takeWriteTurn(); err != nil {
			return nil, err
		}
	}
	return request.ReadObject(text), nil
}

// RawBody returns a body in any format. It returns false, and reads nothing, if the request is already invalid.
func (r *Request) RawBody(limit int64, timeout time.Duration) (body []byte, ok bool) {
	if r.Err() != nil || r.checkSubject() != nil {
		return nil, false
	}
	body, r.err = r.readBody(limit, timeout)
	return body, r.err == nil
}

// OpaqueBody returns the body without examining the rest of the request, for a gateway.
func (r *Request) OpaqueBody(limit int64) ([]byte, error) {
	return r.readBody(limit, request.BodyTimeout)
}

// Deny rejects a request whose subject is out of the caller's scope, unless err is nil. Its body is not read. Unlike invalid
// input, such an attempt is recorded in the audit log.
func (r *Request) Deny(err error) {
	if r.denied == nil {
		r.denied = err
	}
}

// checkSubject returns an error if the body must not be read.
func (r *Request) checkSubject() error {
	if r.denied == nil && r.params[0] != "" && !r.SubjectFound && r.pipeline.Subject != nil {
		r.denied = r.pipeline.Subject(r)
	}
	return r.denied
}

// IdempotencyKey returns the key that makes a write safe to retry, "" if the request has none.
func (r *Request) IdempotencyKey() string {
	if r.body != nil {
		return r.key
	}
	key, err := request.IdempotencyKey(r.Header)
	r.Reject(err)
	return key
}

// formats are the values of ?format=, by media type.
var formats = map[string]string{
	response.TypeJSON: "json", response.TypeNDJSON: "ndjson", response.TypeCSV: "csv", response.TypeHTML: "html",
	response.TypeSVG: "svg", response.TypePNG: "png", response.TypeXLSX: "xlsx",
}

// Format returns the media type that ?format= names or, without it, the one that the Accept header prefers.
func (r *Request) Format(offers ...string) string {
	format := r.Query().Text("format")
	if format == "" {
		r.ResponseHeader().Add("Vary", "Accept")
		return r.Accepted(offers...)
	}
	names := make([]string, len(offers))
	for i, media := range offers {
		names[i] = formats[media]
		if names[i] == format {
			return media
		}
	}
	r.Query().Refuse("format", "must be one of "+strings.Join(names, ", "))
	return offers[0]
}

// Accepted returns the media type that the Accept header prefers.
func (r *Request) Accepted(offers ...string) string {
	media, ok := content.AcceptedType(r.Header.Values("Accept"), offers...)
	if !ok {
		r.Reject(&problem.Problem{Kind: problem.NotAcceptable, Detail: "the available formats are " + strings.Join(offers, ", ")})
		return offers[0]
	}
	return media
}

// Reject makes err the response, unless it is nil or there was an earlier error.
func (r *Request) Reject(err error) {
	if r.err == nil {
		r.err = err
	}
}

// Err returns the first error in the request. What has not been read by now counts as unknown.
func (r *Request) Err() error {
	if r.body == nil {
		return cmp.Or(r.Query().Done(), r.err)
	}
	return cmp.Or(r.body.Done(), r.err)
}

// Decoded is Err at the end of decoding. The body must not be used afterwards.
func (r *Request) Decoded() error {
	err := r.Err()
	if r.body != nil {
		r.body.Free()
		r.body = nil
	}
	return err
}
