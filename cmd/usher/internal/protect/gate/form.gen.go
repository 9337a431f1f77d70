// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"bytes"
	"io"
	"net/http"
	"regexp"
	"strings"
)

// Many sites merge a form's fields with the query, as PHP's $_REQUEST does. A body could then lead an open URL to a guarded route.

// A form beyond these bounds may have any field.
const (
	maxFormBytes  = 1 << 20
	maxFormFields = 10_000
)

// form is the body of a request. It is read only if a route's parameter is looked up in it.
type form struct {
	request                *http.Request
	isEncoded, isMultipart bool   // both are set for a Content-Type that sites read in different ways
	start                  []byte // what has been read of the body
	parsed                 *query // nil until the body has been read
}

// formOf returns nil if no site would take the request's body for a form. Some do so without a Content-Type.
func formOf(r *http.Request) *form {
	if r.Body == nil || r.ContentLength == 0 {
		return nil
	}
	kind := strings.ToLower(strings.Join(r.Header["Content-Type"], ","))
	isEncoded := kind == "" || strings.Contains(kind, "x-www-form-urlencoded")
	isMultipart := strings.Contains(kind, "multipart/")
	if !isEncoded && !isMultipart {
		return nil
	}
	return &form{request: r, isEncoded: isEncoded, isMultipart: isMultipart}
}

func (f *form) fields() *query {
	if f.parsed == nil {
		f.parsed = f.read()
	}
	return f.parsed
}

func (f *form) read() *query {
	start, err := io.ReadAll(io.LimitReader(f.request.Body, maxFormBytes+1))
	f.start = start
	isUnreadable := err != nil || len(start) > maxFormBytes || f.request.Header["Content-Encoding"] != nil
	if isUnreadable {
		return &query{parsed: true, unknown: true}
	}

	fields := &query{parsed: true}
	if f.isEncoded {
		fields.split(string(start), maxFormFields)
	}
	if f.isMultipart {
		addParts(fields, string(start))
	}
	return fields
}

// usualPart matches what follows the name of a part's Content-Disposition, in lower case, if all parsers find the same field there.
var usualPart = regexp.MustCompile(`^: *form-data; *name=(?:"([^"\\\r\n]*)"|([\w.-]+))` +
	`(?:; *filename\*?=(?:"[^"\\\r\n]*"|[\w.%'-]+))*\r\n(?:\r\n|[a-z0-9-]+:)`)

// addParts adds the names of a multipart body's fields. It ignores the boundaries, on which parsers disagree, and so knows no values.
func addParts(fields *query, body string) {
	pieces := strings.SplitN(strings.ToLower(body), "content-disposition", maxFormFields)
	fields.unknown = fields.unknown || len(pieces) == maxFormFields
	for _, piece := range pieces[1:] {
		found := usualPart.FindStringSubmatch(piece)
		if found == nil {
			fields.unknown = true
			return
		}
		field := parameter{unescapeLeniently(found[1] + found[2]), unknownValue}
		fields.plain = append(fields.plain, field)
		fields.either = append(fields.either, field)
	}
}

// restore gives r, a copy of the form's request, the whole body. f may be nil.
func (f *form) restore(r *http.Request) {
	if f == nil || len(f.start) == 0 {
		return
	}
	r.Body = struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(f.start), r.Body), r.Body}
}
