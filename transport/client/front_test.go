package client_test

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/transport/client"
)

// front is a proxy before the real server. Several of them stand for the nodes of a cluster.
type front struct {
	*httptest.Server
	real    http.Handler
	instead atomic.Pointer[http.HandlerFunc] // serves the requests in place of real

	mu   sync.Mutex
	seen []seenRequest
}

type seenRequest struct {
	route  string // method and path
	header http.Header
	body   string
}

const batchRoute, claimRoute = "POST /v1/batch", "POST /v1/reservations"

func newFront(t *testing.T) *front {
	real := httputil.NewSingleHostReverseProxy(must(url.Parse(server)))
	real.ErrorLog = log.New(io.Discard, "", 0)
	f := &front{real: real}
	f.serve(real.ServeHTTP)
	f.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // the client may have gone
		r.Body = io.NopCloser(bytes.NewReader(body))
		f.mu.Lock()
		f.seen = append(f.seen, seenRequest{r.Method + " " + r.URL.Path, r.Header.Clone(), string(body)})
		f.mu.Unlock()
		(*f.instead.Load())(w, r)
	}))
	t.Cleanup(func() {
		f.CloseClientConnections()
		f.Close()
	})
	return f
}

func (f *front) serve(h http.HandlerFunc) { f.instead.Store(&h) }

// serveBatches lets h serve the batches, and the real server all else.
func (f *front) serveBatches(h http.HandlerFunc) {
	f.serve(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/v1/batch" {
			h(w, r)
		} else {
			f.real.ServeHTTP(w, r)
		}
	})
}

// requests returns the requests to a route so far.
func (f *front) requests(route string) []seenRequest {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(f.seen), func(r seenRequest) bool { return r.route != route })
}

func (f *front) wantRequests(t *testing.T, route string, want int) {
	t.Helper()
	if got := len(f.requests(route)); got != want {
		t.Errorf("%d requests to %s, want %d", got, route, want)
	}
}

// loseAnswer lets the real server carry a request out, and then breaks the connection.
func (f *front) loseAnswer(_ http.ResponseWriter, r *http.Request) {
	f.real.ServeHTTP(httptest.NewRecorder(), r)
	panic(http.ErrAbortHandler)
}

func breakOff(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func hang(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }

func respond(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		fmt.Fprint(w, body)
	}
}

// unavailable responds as a node does that has not applied the request.
func unavailable(code string) http.HandlerFunc {
	return respond(http.StatusServiceUnavailable, `{"code":"`+code+`","retryable":true,"outcome":"not_applied"}`)
}

func clientOf(fronts ...*front) *client.Client {
	list := fronts[0].URL
	for _, f := range fronts[1:] {
		list += ", " + f.URL + "/"
	}
	return must(client.New(client.Config{Server: list, Key: adminKey})).WithoutGreeting()
}
