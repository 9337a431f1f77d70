//go:build slow

package browser

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/transport"
	"github.com/usherhq/usher/transport/charts/sample"
)

// stadium is the real stadium on sale at a real server, with engine, HTTP and websockets in
// this process. Clients reach it over loopback only.
type stadium struct {
	t      *testing.T
	url    string // http://127.0.0.1:port
	engine *engine.Engine
	event  string
}

func openStadium(t *testing.T, cfg engine.Config) *stadium {
	t.Helper()
	e := enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg))
	addr := serve(t, transport.Config{Engine: transport.View(e)}, listen(t))
	s := &stadium{t: t, url: "http://" + addr, engine: e}
	s.must("PUT", "/v1/charts/metalist", "text/csv", sample.Metalist, 201)
	a := s.must("POST", "/v1/events", "application/json", []byte(`{"venue_id":"metalist","event_date":"2030-05-01","show_time":"19:30","chart_id":"metalist"}`), 201)
	s.event = a["event_id"].(string)
	return s
}

func listen(t *testing.T) net.Listener {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return ln
}

// serve runs a server until the test ends, and returns its host and port.
func serve(t *testing.T, cfg transport.Config, ln net.Listener) string {
	srv, err := transport.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background()) // t.Context would end before the browser does
	done := make(chan error, 1)
	go func() { done <- srv.Serve(ctx, ln, nil) }()
	t.Cleanup(func() {
		stop()
		if err := <-done; err != nil {
			t.Errorf("serve: %v", err)
		}
	})
	return ln.Addr().String()
}

var claimKeys atomic.Int64 // number of keys used so far

func (s *stadium) api() process.API { return process.API{Base: s.url} }

func request(method, path, mediaType string, body []byte) process.Request {
	w := process.Request{Method: method, Path: path, MediaType: mediaType, Body: string(body)}
	if method == "POST" && path == "/v1/reservations" {
		// Without a key, the outcome of a claim would be unknown when the leader of three replicas changes, which
		// happens when the machine stalls for a second. The canonical header lets Go's client retry on a closed connection.
		w.Header = map[string]string{"Idempotency-Key": fmt.Sprint("claim-", claimKeys.Add(1))}
	}
	return w
}

// call may be used concurrently.
func (s *stadium) call(method, path, mediaType string, body []byte) (int, []byte, error) {
	res, err := s.api().Do(request(method, path, mediaType, body))
	return res.Status, []byte(res.Body), err
}

func (s *stadium) must(method, path, mediaType string, body []byte, status int) (out map[string]any) {
	s.t.Helper()
	s.api().Must(s.t, status, request(method, path, mediaType, body), &out)
	return out
}

type seatList struct {
	Epoch   string               `json:"epoch"`
	Version uint64               `json:"version"`
	Seats   []process.SeatStatus `json:"seats"`
}

func (s *stadium) seats() (out seatList) {
	s.t.Helper()
	s.api().Must(s.t, 200, process.Get("/v1/events/"+s.event+"/seats"), &out)
	return out
}

func reservationBody(event, holder string, seats ...string) []byte {
	b, err := json.Marshal(map[string]any{"event_id": event, "seat_ids": seats, "holder_id": holder})
	if err != nil {
		panic(fmt.Sprint("strings: ", err))
	}
	return b
}
