package transport

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/transport/internal/live"
)

type badRegisterer struct{ prometheus.Registerer }

func TestConfigIsChecked(t *testing.T) {
	e := View(enginetest.Open(t))
	used := prometheus.NewRegistry()
	t.Cleanup(must(New(Config{Engine: e, Registerer: used})).Close)
	for i, c := range []struct {
		config Config
		names  string // the error must name this
	}{
		{Config{}, "Config.Engine"},
		{Config{Engine: View(nil)}, "Config.Engine"},
		{Config{Engine: e, AllowedOrigins: []string{"shop.example"}}, "shop.example"},
		{Config{Engine: e, AllowedOrigins: []string{"https://shop.example/"}}, "shop.example"},
		{Config{Engine: e, Limits: Limits{QueueBytes: -1}}, "Limits"},
		{Config{Engine: e, TLS: &tls.Config{}}, "Config.TLS"},
		{Config{Engine: e, TrustedProxies: make([]netip.Prefix, 1)}, "Config.TrustedProxies"},
		{Config{Upstream: &Upstream{URLs: []string{"http://node"}}, Intercept: new(faultyEngine).operation}, "Config.Intercept"},
		{Config{Engine: e, Registerer: used}, "metrics"},
		{Config{Engine: e, Registerer: badRegisterer{}}, "Registerer"}, // it panics
	} {
		if _, err := New(c.config); err == nil || !strings.Contains(err.Error(), c.names) {
			t.Errorf("config %d: got %v, want an error about %s", i, err, c.names)
		}
	}
}

var localNoon = time.Date(2030, 5, 1, 12, 0, 0, 0, time.FixedZone("", 3600))

// TestResultsOfAnEngineAreNormalized gives the routes times that are not in UTC, and nil for empty lists.
func TestResultsOfAnEngineAreNormalized(t *testing.T) {
	h := newServer(t, withFaults, answering(map[string]answer{
		"GET /v1/events/{event_id}/room/draw": succeeds(&engine.Draw{Done: true, At: &localNoon}),
		"GET /v1/events/{event_id}/room":      succeeds(&engine.Room{}),
	})).unchecked()
	h.faults.stub("Feed", func(engine.FeedQuery) (engine.FeedPage, error) {
		return engine.FeedPage{Items: []engine.FeedItem{{At: localNoon}}}, nil
	})
	h.get(testRoom+"/draw").is(200).field("at", "2030-05-01T11:00:00Z")
	h.get("/v1/feed").is(200).field("items.0.timestamp", "2030-05-01T11:00:00Z")
	h.get(testRoom).is(200).count("events", 0)
}

// TestServeDrains stops a server that has a request in flight and an open websocket.
func TestServeDrains(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newServer(t, withFaults)
		entered, release := h.faults.stall("Hold")
		l := listen()
		served := make(chan error, 1)
		ctx, stop := context.WithCancel(t.Context())
		go func() { served <- h.server.Serve(ctx, l, listen()) }()
		port := h.clientOf(l)
		c := port.dial("")
		inFlight := later(func() reply { return port.reserve("s1") })
		<-entered

		stop()
		c.closedWith(live.CloseRestart)
		h.serve(h.server.OpsHandler()).get("/readyz").is(503).field("status", "stopping")
		time.Sleep(2 * time.Second)
		if len(served) > 0 {
			t.Error("Serve returned before the request had its response")
		}
		release()
		(<-inFlight).is(201)
		if err := <-served; err != nil {
			t.Errorf("Serve: %v", err)
		}
		if _, err := l.Accept(); !errors.Is(err, net.ErrClosed) {
			t.Errorf("the listener is still open: %v", err)
		}
	})
}

func TestServeReturnsAListenersError(t *testing.T) {
	s := newServer(t).server
	closed := listen()
	closed.Close()
	if err := s.Serve(t.Context(), closed, listen()); err == nil {
		t.Error("a closed listener is not an error")
	}
	if err := s.Serve(t.Context(), nil, nil); err == nil {
		t.Error("a missing listener is not an error")
	}
}

// TestHeadersAreBounded checks that a client cannot keep a connection by sending endless headers, or by never ending them.
func TestHeadersAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		port := newServer(t).mainPort()
		long := port.connect()
		go fmt.Fprint(long, "GET /v1/events HTTP/1.1\r\nHost: localhost\r\nX: "+strings.Repeat("a", 24<<10)+"\r\n\r\n")
		readResponse(t, long).is(431)

		slow := port.connect()
		start := time.Now()
		fmt.Fprint(slow, "GET /v1/events HTTP/1.1\r\n")
		_, _ = io.ReadAll(slow)
		if took := time.Since(start); took != readHeaderTimeout {
			t.Errorf("the server waited %v for the end of the headers, want %v", took, readHeaderTimeout)
		}
	})
}
