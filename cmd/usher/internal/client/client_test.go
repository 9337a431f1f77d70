package client

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestServerThatStarts: a request is repeated while the server is starting, so that users need not type a command again.
func TestServerThatStarts(t *testing.T) {
	t.Parallel()
	var bodies []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			t.Error(err)
		}
		bodies = append(bodies, string(body))
		if len(bodies) < 3 {
			w.Header().Set("Content-Type", "application/problem+json")
			w.WriteHeader(http.StatusServiceUnavailable)
			fmt.Fprint(w, `{"status":503,"code":"starting","retryable":true,"outcome":"not_applied"}`)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set(clusterHeader, unnamed)
		fmt.Fprint(w, `{}`)
	}))
	defer server.Close()
	a, err := At("--server", server.URL, "")
	if err != nil {
		t.Fatal(err)
	}
	status, raw, err := a.Call(t.Context(), Post("/v1/events", map[string]int{"a": 1}))
	if err != nil || status != 200 || string(raw) != "{}" || fmt.Sprint(bodies) != `[{"a":1} {"a":1} {"a":1}]` {
		t.Errorf("%d %s %v after %q", status, raw, err, bodies)
	}
}

// TestServerThatDoesNotListenYet: a command finds the server that a script started just before it.
func TestServerThatDoesNotListenYet(t *testing.T) {
	t.Parallel()
	addr := testkit.ReservePort(t)
	a, err := At("--server", addr, "")
	if err != nil {
		t.Fatal(err)
	}
	time.AfterFunc(3*retryInterval, func() {
		l, err := net.Listen("tcp", addr)
		if err != nil {
			t.Error(err)
			return
		}
		server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			w.Header().Set(clusterHeader, unnamed)
			_, _ = io.Copy(w, r.Body)
		})}
		t.Cleanup(func() { server.Close() })
		go server.Serve(l)
	})
	if _, raw, err := a.Call(t.Context(), Post("/v1/events", map[string]int{"a": 1})); err != nil || string(raw) != `{"a":1}` {
		t.Errorf("%s %v", raw, err)
	}
}

func TestAddressesAsPeopleWriteThem(t *testing.T) {
	for text, want := range map[string]string{
		"http://127.0.0.1:8080": "http://127.0.0.1:8080", "127.0.0.1:8080": "http://127.0.0.1:8080", "localhost:8080": "http://localhost:8080",
		":8080": "http://127.0.0.1:8080", "[::1]:8080": "http://[::1]:8080", "https://tickets.example/usher/": "https://tickets.example/usher",
		"http://127.0.0.1:8080/?event=hall:2030-05-01": "http://127.0.0.1:8080", "http://tickets.example": "http://tickets.example",
		"": "", "localhost": "", "8080": "", "ftp://x:1": "", "http://": "", "host:port:8080": "", "host:80 80": "",
	} {
		a, err := At("--server", text, DefaultServer)
		if got := ""; err == nil {
			got = a.Base.String()
			if got != want {
				t.Errorf("%q became %q, want %q", text, got, want)
			}
		} else if want != "" {
			t.Errorf("%q: %v", text, err)
		}
	}
}
