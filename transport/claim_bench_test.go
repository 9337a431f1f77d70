package transport

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

// BenchmarkClaim is all that a claim over HTTP costs but for net/http and the engine.
func BenchmarkClaim(b *testing.B) {
	e := View(new(engine.Engine))
	e.backend.Sales = grantsAll{at: time.Now().Truncate(time.Millisecond)}
	s := must(New(Config{Engine: e}))
	defer s.Close()
	const body = `{"event_id":"` + testEventID + `","seat_ids":["s1"],"holder_id":"ann"}`
	u, _ := url.Parse("/v1/reservations")
	header := http.Header{"Content-Type": {"application/json"}, "User-Agent": {"bench"}}
	b.ReportAllocs()
	for b.Loop() {
		r := (&http.Request{Method: "POST", URL: u, Host: "127.0.0.1:8080", RemoteAddr: "127.0.0.1:50000", Header: header, Body: io.NopCloser(strings.NewReader(body)), ContentLength: int64(len(body))}).WithContext(b.Context())
		s.Handler().ServeHTTP(&discard{http.Header{}}, r)
	}
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, localRequest("POST", "/v1/reservations", strings.NewReader(body)))
	if w.Code != 201 {
		b.Fatalf("%d %s", w.Code, w.Body)
	}
}

// grantsAll grants every claim at once.
type grantsAll struct {
	backend.Sales
	at time.Time
}

func (e grantsAll) Hold(_ context.Context, r engine.HoldRequest) (engine.Hold, error) {
	return engine.Hold{HoldID: "hold_04000000000036017ns2pryjme7dt", EventID: r.EventID, SeatIDs: r.SeatIDs, HolderID: r.HolderID,
		Status: "held", FencingToken: 7, Version: 31, ExpiresAt: e.at, ServerTime: e.at}, nil
}

// discard is a ResponseWriter that keeps nothing.
type discard struct{ header http.Header }

func (w *discard) Header() http.Header { return w.header }

func (w *discard) WriteHeader(int) {}

func (w *discard) Write(b []byte) (int, error) { return len(b), nil }

func (w *discard) SetReadDeadline(time.Time) error { return nil }
