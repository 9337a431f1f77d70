// Package request reads what clients send, strictly. A field or parameter that is unknown, given twice or of the wrong
// type is a mistake, and the error names it. [Fields] reads a JSON object, [Query] a query string.
package request

import (
	"errors"
	"fmt"
	"io"
	"mime"
	"net/http"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/transport/internal/problem"
)

// The limits of a body, unless its resource has others.
const (
	MaxBody     = 64 << 10
	MaxList     = 2 << 20          // of a list of seats: enough for 20,000 ids of 64 characters
	BodyTimeout = 15 * time.Second // for the body to arrive
)

// ReadBodyNoQuery reads a request without a query: a JSON object of at most MaxBody bytes, and the idempotency key if
// there is one.
func ReadBodyNoQuery(w http.ResponseWriter, r *http.Request) (body *Fields, key string, err error) {
	if err := NoQuery(r); err != nil {
		return nil, "", err
	}
	return ReadJSONBody(w, r, MaxBody)
}

// ReadJSONBody is like ReadBodyNoQuery, but the body may have limit bytes, and the caller reads the query.
func ReadJSONBody(w http.ResponseWriter, r *http.Request, limit int64) (body *Fields, key string, err error) {
	if key, err = IdempotencyKey(r.Header); err != nil {
		return nil, "", err
	}
	allowed := jsonTypes[:1]
	if r.Method == http.MethodPatch {
		allowed = jsonTypes
	}
	if _, err := ContentType(r, allowed...); err != nil {
		return nil, "", err
	}
	text, err := ReadBody(w, r, limit, BodyTimeout)
	if err != nil {
		return nil, "", err
	}
	return ReadObject(text), key, nil
}

// jsonTypes are the content types of JSON bodies. The second is that of RFC 7396, for PATCH.
var jsonTypes = []string{"application/json", "application/merge-patch+json"}

// CurlType is the content type that curl -d gives every body.
const CurlType = "application/x-www-form-urlencoded"

// ContentType returns the body's media type, which must be one of those allowed. A missing type, or the one that curl
// gives every body, is accepted too and returned as "", unless the request has an origin. Browsers let pages of other
// origins send such bodies without a preflight, but always send the page's origin along.
func ContentType(r *http.Request, allowed ...string) (string, error) {
	if coding := r.Header.Get("Content-Encoding"); coding != "" && coding != "identity" {
		return "", &problem.Problem{Kind: problem.UnsupportedMedia, Detail: fmt.Sprintf("Content-Encoding %q is not supported", coding)}
	}
	given := r.Header.Get("Content-Type")
	if given == "application/json" && slices.Contains(allowed, given) {
		return given, nil // as most clients write it
	}
	if (given == "" || given == CurlType) && len(r.Header.Values("Origin")) == 0 {
		return "", nil
	}
	media, params, err := mime.ParseMediaType(given)
	charset := strings.ToLower(params["charset"])
	other := charset != "" && charset != "utf-8" && charset != "us-ascii" && !strings.HasPrefix(media, "text/") // text may have any charset
	if err != nil || !slices.Contains(allowed, media) || other {
		return "", &problem.Problem{
			Kind:   problem.UnsupportedMedia,
			Detail: fmt.Sprintf("the Content-Type is %q; use %s in UTF-8", given, strings.Join(allowed, " or ")),
		}
	}
	return media, nil
}

// ReadBody reads a body of at most limit bytes, which must arrive within the given time.
func ReadBody(w http.ResponseWriter, r *http.Request, limit int64, within time.Duration) ([]byte, error) {
	if r.ContentLength > limit {
		return nil, tooMuch(limit)
	}
	control := http.NewResponseController(w)
	// The error only says that the writer has no deadlines, as a test's recorder.
	_ = control.SetReadDeadline(time.Now().Add(within))
	text, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	var over *http.MaxBytesError
	switch {
	case errors.As(err, &over):
		return nil, tooMuch(limit)
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, &problem.Problem{Kind: problem.BodyTooSlow, Detail: fmt.Sprintf("the body did not arrive within %v", within), Cause: err}
	case err != nil:
		return nil, problem.BadField("body", "ended before it was complete")
	}
	// The deadline would otherwise cancel the request's context while the request is answered.
	_ = control.SetReadDeadline(time.Time{})
	return text, nil
}

func tooMuch(limit int64) error {
	return &problem.Problem{Kind: problem.TooLarge, Detail: fmt.Sprintf("the body may have at most %d bytes", limit), Extra: map[string]any{"limit": limit}}
}

const (
	idempotencyHeader = "Idempotency-Key"
	MaxKey            = 128 // characters
)

// Header has the headers of a request, however it came. An [http.Header] is one.
type Header interface {
	Values(name string) []string
}

// IdempotencyKey returns the request's idempotency key, "" if it has none.
func IdempotencyKey(h Header) (string, error) {
	return HeaderText(h, idempotencyHeader, MaxKey)
}

// HeaderText returns the value of a header, 1 to max printable characters, or "" if the header is absent.
func HeaderText(h Header, name string, max int) (string, error) {
	given := h.Values(name)
	if len(given) == 0 {
		return "", nil
	}
	text := given[0]
	if len(given) > 1 || len(text) < 1 || len(text) > max || !Printable(text) {
		return "", problem.BadField(name, fmt.Sprintf("must be given once, 1 to %d printable ASCII characters", max))
	}
	return text, nil
}

func Printable(s string) bool {
	for i := range len(s) {
		if s[i] < ' ' || s[i] > '~' {
			return false
		}
	}
	return true
}
