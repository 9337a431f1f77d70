package client

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// node passes the probe and the greeting unless it is paused, and records the idempotency key of each other request.
type node struct {
	url    string
	paused atomic.Bool
	mu     sync.Mutex
	keys   []string
}

func newNode(t *testing.T, serve func(*node, http.ResponseWriter)) *node {
	n := &node{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // or the context would not end with the connection
		if r.URL.RequestURI() != probePath && r.URL.Path != greetingPath && !n.paused.Load() {
			n.mu.Lock()
			n.keys = append(n.keys, r.Header.Get("Idempotency-Key"))
			n.mu.Unlock()
			serve(n, w)
		}
		if n.paused.Load() {
			<-r.Context().Done()
		}
	}))
	t.Cleanup(server.Close)
	n.url = server.URL
	return n
}

func (n *node) seen() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.keys
}

func succeeds(_ *node, w http.ResponseWriter) {
	w.Header().Set(clusterHeader, unnamed)
	w.Header().Set("Content-Type", "application/json")
	fmt.Fprint(w, "{}")
}

func breaksOff(*node, http.ResponseWriter) { panic(http.ErrAbortHandler) }

func pauses(n *node, _ http.ResponseWriter) { n.paused.Store(true) }

func refuses(status int, code string) func(*node, http.ResponseWriter) {
	return fails(status, code, "not_applied")
}

func fails(status int, code, outcome string) func(*node, http.ResponseWriter) {
	return func(_ *node, w http.ResponseWriter) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"status":%d,"code":%q,"outcome":%q}`, status, code, outcome)
	}
}

func changeAt(urls ...string) ServerChange {
	return ServerChange{Server: strings.Join(urls, ", ")}
}

func TestWriteGoesOnWithItsKey(t *testing.T) {
	t.Parallel()
	for name, fault := range map[string]func(*node, http.ResponseWriter){
		"lost response": breaksOff, "no quorum": refuses(503, "no_quorum"), "pause": pauses,
		"proxy": func(_ *node, w http.ResponseWriter) { w.WriteHeader(http.StatusBadGateway) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			first, second := newNode(t, fault), newNode(t, succeeds)
			a, err := WriteFlags{ServerChange: changeAt(testkit.ReservePort(t), first.url, second.url)}.API()
			if err != nil {
				t.Fatal(err)
			}
			for range 2 {
				if _, err := a.Do(t.Context(), Post("/v1/reservations", nil), nil); err != nil {
					t.Fatal(err)
				}
			}
			failed := slices.Compact(first.seen())
			served := second.seen()
			if len(failed) != 1 || len(served) != 2 || failed[0] != served[0] || served[0] == served[1] || a.Name() != second.url {
				t.Errorf("the first node got the keys %q, and the second %q; the client is at %s", failed, served, a.Name())
			}
		})
	}
}

func TestPausedServerGetsNoRequest(t *testing.T) {
	t.Parallel()
	paused, up := newNode(t, succeeds), newNode(t, succeeds)
	paused.paused.Store(true)
	if _, err := Send(t.Context(), changeAt(paused.url, up.url), Post("/v1/keys", nil), nil); err != nil {
		t.Error(err)
	}
}

func TestUnknownOutcomeIsReported(t *testing.T) {
	t.Parallel()
	lost, refusing := newNode(t, breaksOff), newNode(t, refuses(409, "seats_unavailable"))
	servers := changeAt(lost.url, refusing.url)

	_, err := Send(t.Context(), servers, Post("/v1/keys", nil), nil)
	if err == nil || !strings.Contains(err.Error(), mayBeDone) || len(refusing.seen()) > 0 {
		t.Errorf("a write without a key: %v, and the second node got %q", err, refusing.seen())
	}

	_, err = Send(t.Context(), WriteFlags{IdempotencyKey: "order-7", ServerChange: servers}, Post("/v1/reservations", nil), nil)
	if p, ok := errors.AsType[*Problem](err); !ok || p.Code != "seats_unavailable" || !strings.Contains(err.Error(), mayBeDone) || !strings.Contains(err.Error(), "order-7") {
		t.Errorf("a refusal after a lost response: %v", err)
	}
}

func TestAppliedWriteIsNotRepeatedWithoutAKey(t *testing.T) {
	t.Parallel()
	applying := newNode(t, fails(503, "no_quorum", "applied"))
	up := newNode(t, succeeds)
	_, err := Send(t.Context(), changeAt(applying.url, up.url), Post("/v1/keys", nil), nil)
	if err == nil || !strings.Contains(err.Error(), "has been done") || len(up.seen()) > 0 {
		t.Errorf("%v, and the second node got %q", err, up.seen())
	}
}

func TestDownloadGoesOn(t *testing.T) {
	t.Parallel()
	a, err := changeAt(newNode(t, breaksOff).url, newNode(t, succeeds).url).API()
	if err != nil {
		t.Fatal(err)
	}
	body, err := a.Open(t.Context(), "/v1/bookings", "")
	if err != nil {
		t.Fatal(err)
	}
	defer body.Close()
	if text, err := io.ReadAll(body); string(text) != "{}" {
		t.Errorf("%q, %v", text, err)
	}
}
