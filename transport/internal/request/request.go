// Package request reads what clients send, strictly. A field or parameter that is unknown, given twice or of the wrong type is an
// error, and the error names it. [Fields] reads a JSON object, [Query] a query string.
//
// The decoders in body_*.go check a body's form, and the engine checks what depends on the event.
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

// JSONTypes includes the type of RFC 7396, for PATCH.
var JSONTypes = []string{"application/json", "application/merge-patch+json"}

// CurlType is the content type that curl -d gives every body.
const CurlType = "application/x-www-form-urlencoded"

// CheckContentType accepts the allowed media types. It also accepts a missing type or CurlType unless the request has an Origin
// header, because a page of another origin can send such a body without a CORS preflight, and browsers then always add that
// header.
func CheckContentType(h Header, allowed ...string) error {
	if coding := First(h.Values("Content-Encoding")); coding != "" && coding != "identity" {
		return &problem.Problem{Kind: problem.UnsupportedMedia, Detail: fmt.Sprintf("Content-Encoding %q is not supported", coding)}
	}
	given := First(h.Values("Content-Type"))
	if given == "application/json" && slices.Contains(allowed, given) {
		return nil
	}
	unspecified := given == "" || given == CurlType
	if unspecified && len(h.Values("Origin")) == 0 {
		return nil
	}
	media, params, err := mime.ParseMediaType(given)
	if err != nil || !slices.Contains(allowed, media) || !isCharsetAllowed(media, params["charset"]) {
		return &problem.Problem{
			Kind:   problem.UnsupportedMedia,
			Detail: fmt.Sprintf("the Content-Type is %q; use %s in UTF-8", given, strings.Join(allowed, " or ")),
		}
	}
	return nil
}

func isCharsetAllowed(media, charset string) bool {
	switch strings.ToLower(charset) {
	case "", "utf-8", "us-ascii":
		return true
	}
	return !slices.Contains(JSONTypes, media)
}

func ReadBody(w http.ResponseWriter, r *http.Request, limit int64, within time.Duration) ([]byte, error) {
	if r.ContentLength > limit {
		return nil, TooLarge(limit)
	}
	control := http.NewResponseController(w)
	// A test's recorder does not support deadlines.
	_ = control.SetReadDeadline(time.Now().Add(within))
	text, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	var over *http.MaxBytesError
	switch {
	case errors.As(err, &over):
		return nil, TooLarge(limit)
	case errors.Is(err, os.ErrDeadlineExceeded):
		return nil, &problem.Problem{Kind: problem.BodyTooSlow, Detail: fmt.Sprintf("the body did not arrive within %v", within), Cause: err}
	case err != nil:
		return nil, problem.BadField("body", "ended before it was complete")
	}
	// The deadline would otherwise cancel the request's context while the request is served.
	_ = control.SetReadDeadline(time.Time{})
	return text, nil
}

func TooLarge(limit int64) error {
	return &problem.Problem{Kind: problem.TooLarge, Detail: fmt.Sprintf("the body may have at most %d bytes", limit), Extra: map[string]any{"limit": limit}}
}
