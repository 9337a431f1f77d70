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

// problemRecorder records the last error of the requests to an ACME authority, because autocert does not report why a challenge
// or a renewal has failed.
type problemRecorder struct {
	next  *http.Transport
	until context.Context // cancels all requests when it ends, because autocert's own timeouts are minutes long

	mu   sync.Mutex
	last string
}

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

// problemIn returns the error in an ACME response, or "" (RFC 8555, 6.7 and 7.1.4).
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
