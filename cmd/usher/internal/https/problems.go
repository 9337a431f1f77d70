package https

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"sync"
)

// problemRecorder is the http.RoundTripper for requests to an ACME authority. It records the last error, because package autocert
// does not report why a challenge or a renewal has failed.
type problemRecorder struct {
	next  *http.Transport
	until context.Context // cancels all requests when it ends, because autocert's own timeouts are minutes long

	mu   sync.Mutex
	last string
}

// problem returns the last error, or "" if there was none.
func (a *problemRecorder) problem() string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.last
}

func (a *problemRecorder) note(problem string) {
	if problem != "" {
		a.mu.Lock()
		defer a.mu.Unlock()
		a.last = problem
	}
}

// RoundTrip sends a request and reads its response to the end.
func (a *problemRecorder) RoundTrip(r *http.Request) (*http.Response, error) {
	ctx, cancel := context.WithCancel(r.Context())
	defer cancel()
	defer context.AfterFunc(a.until, cancel)()
	res, err := a.next.RoundTrip(r.WithContext(ctx))
	if err != nil {
		a.note(err.Error())
		return nil, err
	}
	defer res.Body.Close()
	body, err := io.ReadAll(io.LimitReader(res.Body, maxFile))
	if err != nil {
		a.note(err.Error())
		return nil, err
	}
	a.note(problemIn(body))
	res.Body = io.NopCloser(bytes.NewReader(body))
	return res, nil
}

// problemIn returns the error in an ACME response, or "" if there is none. The response may be a problem document, or an object
// with a failed challenge or an error field (RFC 8555, 6.7 and 7.1.4).
func problemIn(body []byte) string {
	type problem struct{ Type, Detail string }
	var doc struct {
		problem
		Error      problem
		Challenges []struct{ Error problem }
	}
	if json.Unmarshal(body, &doc) != nil {
		return ""
	}
	found := doc.problem
	for _, c := range doc.Challenges {
		if c.Error.Detail != "" {
			found = c.Error
		}
	}
	if found.Detail == "" {
		found = doc.Error
	}
	if strings.HasSuffix(found.Type, ":badNonce") { // the client tries again
		return ""
	}
	return found.Detail
}
