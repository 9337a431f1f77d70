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

// A route's read function decodes the query first, then the body, then the headers. It does not check for errors: the first one
// becomes the response, and the engine is not called. Parameters and fields that it does not read are rejected as unknown, but a
// body that it never asks for is ignored.

type input struct {
	query          request.Query
	queryParsed    bool
	body           *request.Fields // nil until Body or BodyOf is called, and again after Decoded
	idempotencyKey string          // set when the JSON body is read
	err            error           // the first error outside the query and the JSON body, which keep their own
	denied         error           // set if what the path names is unknown or out of the caller's scope
}

// Query returns the query parameters. Asking for the body rejects all parameters that have not been read by then.
func (r *Request) Query() *request.Query {
	if !r.input.queryParsed { // parsed on demand, since a cached response does not need it
		r.input.query = request.ParseQuery(r.URL.RawQuery)
		r.input.queryParsed = true
	}
	return &r.input.query
}

// Consistency makes the engine read at the level that ?consistency= names.
func (r *Request) Consistency() {
	r.ctx, _ = r.Query().Consistency(r.ctx)
}

// Line selects the waiting room's line that ?line= names, and returns its id. "" is the general line.
func (r *Request) Line() string {
	id := r.Query().TextOrEmpty("line")
	r.ctx = engine.WithLine(r.ctx, id)
	return id
}

func (r *Request) Body() *request.Fields { return r.BodyOf(request.MaxBody) }

// BodyOf returns the body, one JSON object of at most limit bytes. Only the first call reads it.
func (r *Request) BodyOf(limit int64) *request.Fields {
	if r.input.body == nil {
		var err error
		r.input.body, err = r.readJSON(limit)
		if err != nil {
			r.input.body = request.Unreadable(err)
		}
	}
	return r.input.body
}

func (r *Request) readJSON(limit int64) (_ *request.Fields, err error) {
	// First check everything that needs no body, so that the body of an invalid request is never read.
	if err := r.Query().Done(); err != nil {
		return nil, err
	}
	r.input.idempotencyKey, err = request.IdempotencyKey(r.Header)
	if err != nil {
		return nil, err
	}
	allowedTypes := request.JSONTypes[:1]
	if r.Method == http.MethodPatch {
		allowedTypes = request.JSONTypes
	}
	if err := request.CheckContentType(r.Header, allowedTypes...); err != nil {
		return nil, err
	}
	if err := r.checkSubject(); err != nil {
		return nil, err
	}

	if r.Text != "" && int64(len(r.Text)) <= limit {
		if err := r.reserve(r.bodyCost(len(r.Text))); err != nil {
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
	noteBody(r, text)
	if len(text) > largeBody {
		if err := r.takeWriteTurn(); err != nil {
			return nil, err
		}
	}
	if r.WellFormed {
		return request.ReadPart(string(text)), nil
	}
	return request.ReadObject(text), nil
}

// RawBody returns a body in any format. It returns false, and reads nothing, if the request is already invalid.
func (r *Request) RawBody(limit int64, timeout time.Duration) (body []byte, ok bool) {
	if r.Err() != nil || r.checkSubject() != nil {
		return nil, false
	}
	body, r.input.err = r.readBody(limit, timeout)
	noteBody(r, body)
	return body, r.input.err == nil
}

// OpaqueBody returns the body without examining the rest of the request. A gateway uses it to forward a call.
func (r *Request) OpaqueBody(limit int64) ([]byte, error) {
	return r.readBody(limit, request.BodyTimeout)
}

// Deny, unless err is nil, rejects a request whose path names something outside the caller's scope. The body is not read. Unlike
// invalid input, the attempt is audited.
func (r *Request) Deny(err error) {
	if r.input.denied == nil {
		r.input.denied = err
	}
}

func (r *Request) checkSubject() error {
	hasUncheckedSubject := r.params[0] != "" && !r.SubjectFound
	if r.input.denied == nil && hasUncheckedSubject && r.pipeline.Subject != nil {
		r.input.denied = r.pipeline.Subject(r)
	}
	return r.input.denied
}

func (r *Request) IdempotencyKey() string {
	if r.input.body != nil {
		return r.input.idempotencyKey
	}
	key, err := request.IdempotencyKey(r.Header)
	r.Reject(err)
	return key
}

var formats = map[string]string{
	response.TypeJSON: "json", response.TypeNDJSON: "ndjson", response.TypeCSV: "csv", response.TypeHTML: "html",
	response.TypeSVG: "svg", response.TypePNG: "png", response.TypeXLSX: "xlsx",
}

// Format chooses among offers by ?format=, or else by the Accept header. If none fits, it rejects the request and returns the first.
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

// Accepted is like Format, but uses only the Accept header.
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
	if r.input.err == nil {
		r.input.err = err
	}
}

// Err returns the first error in the request. A parameter or field that has not been read by now counts as unknown.
func (r *Request) Err() error {
	if r.input.body == nil {
		return cmp.Or(r.Query().Done(), r.input.err)
	}
	return cmp.Or(r.input.body.Done(), r.input.err)
}

// Decoded ends the decoding, and returns the first error in the request. It frees the body, which must not be used afterwards.
func (r *Request) Decoded() error {
	err := r.Err()
	if r.input.body != nil {
		r.input.body.Free()
		r.input.body = nil
	}
	return err
}
