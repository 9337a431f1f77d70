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

// Write sends the problem, for handlers outside of package dispatch.
func (p *Problem) Write(w http.ResponseWriter, outcome engine.Outcome) {
	data := p.Body(outcome)
	h := w.Header()
	ResetHeader(h)
	maps.Copy(h, p.Header())
	h.Set("Content-Type", Type)
	h.Set("Content-Length", strconv.Itoa(len(data)))
	w.WriteHeader(p.Status)
	_, _ = w.Write(data)
}

// Body returns the problem document. outcome is empty for a read.
func (p *Problem) Body(outcome engine.Outcome) []byte {
	data := p.Document
	if data == nil {
		data = p.json(outcome)
	}
	return append(data, '\n') // like all other responses, so that a terminal's prompt begins on a new line
}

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

const Type = "application/problem+json"

// Help is the page that explains the errors. A problem's code is its fragment.
const Help = "/docs/api/errors#"

// HelpBelow inserts the base path before the help link of the problem in document, which it does not modify.
func HelpBelow(base string, document []byte) []byte {
	if base == "" {
		return document
	}
	const member = `"help":"` // within a string, the quotes would be escaped
	return bytes.Replace(document, []byte(member+Help), []byte(member+base+Help), 1)
}

// Header is nil for most problems.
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

// NextHeader carries the feed's cursor for formats whose body has no room for it.
const NextHeader = "Usher-Next"
