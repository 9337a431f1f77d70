package problem

import (
	"bytes"
	"encoding/json"
	"maps"
	"math"
	"net/http"
	"strconv"

	"github.com/usherhq/usher/engine"
)

// This file sends a Problem to the client: its JSON (RFC 9457) and its HTTP headers. An outcome tells the client whether a failed
// write was applied.

// Write sends the problem, for handlers outside of package dispatch.
func (p *Problem) Write(w http.ResponseWriter, outcome engine.Outcome) {
	data := p.Body(outcome)
	h := w.Header()
	ResetHeader(h)
	maps.Copy(h, p.Header())
	h.Set("Content-Type", Type)
	h.Set("Content-Length", strconv.Itoa(len(data)))
	w.WriteHeader(p.Status)
	_, _ = w.Write(data) // an error means that the client has gone
}

// Body returns the problem document. outcome is empty for a read.
func (p *Problem) Body(outcome engine.Outcome) []byte {
	data := p.Document
	if data == nil {
		data = p.json(outcome)
	}
	return append(data, '\n') // like all other responses, so that a terminal's prompt begins on a new line
}

// json returns the problem's JSON.
func (p *Problem) json(outcome engine.Outcome) []byte {
	body := map[string]any{
		"type":      "about:blank",
		"title":     p.Title,
		"status":    p.Status,
		"detail":    p.Detail,
		"code":      p.Code,
		"help":      Help + p.Code,
		"retryable": p.Retryable,
	}
	if outcome != "" {
		body["outcome"] = outcome
	}
	for name, value := range p.Extra {
		body[name] = value
	}
	data, err := json.Marshal(body)
	if err != nil { // a bug in Extra, but the client must get a response
		data = []byte(`{"type":"about:blank","title":"Internal Server Error","status":500,"code":"internal","help":"` + Help + `internal","retryable":false}`)
	}
	return data
}

// Type is the content type of problem documents.
const Type = "application/problem+json"

// Help is the address of the page that explains the errors. A problem's code is appended to it, as the fragment.
const Help = "/docs/api/errors#"

// HelpBelow returns JSON that contains a problem document, with base inserted before the document's help link. base is the path
// below which Usher is served, or empty at the root. HelpBelow does not modify document.
func HelpBelow(base string, document []byte) []byte {
	if base == "" {
		return document
	}
	const member = `"help":"` // within a string, the quotes would be escaped
	return bytes.Replace(document, []byte(member+Help), []byte(member+base+Help), 1)
}

// Header returns the headers that only some problems have. It is nil for most.
func (p *Problem) Header() http.Header {
	switch {
	case p.Status == http.StatusServiceUnavailable || p.RetryAfter > 0:
		return http.Header{"Retry-After": {strconv.Itoa(max(1, int(math.Ceil(p.RetryAfter.Seconds()))))}}
	case p.Status == http.StatusUnauthorized:
		return http.Header{"Www-Authenticate": {"Bearer"}}
	}
	return nil
}

// ResetHeader removes the headers of a response that has failed, and forbids caching.
func ResetHeader(h http.Header) {
	for _, name := range [...]string{"Etag", "Content-Encoding", "Location", "Usher-Version", "Usher-Epoch", NextHeader, "Link"} {
		delete(h, name)
	}
	h["Cache-Control"] = []string{"no-store"}
}

// NextHeader carries the cursor of the next page in the feed of changed bookings. It is for formats whose body has no place for a cursor.
const NextHeader = "Usher-Next"
