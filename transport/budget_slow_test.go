//go:build slow

package transport

import (
	"crypto/tls"
	"fmt"
	"io"
	"runtime"
	"strings"
	"sync"
	"testing"

	"golang.org/x/net/http2"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/transport/internal/limits"

	"github.com/gorilla/websocket"
	"github.com/usherhq/usher/transport/internal/listener"
)

func liveHeap() int {
	var m runtime.MemStats
	runtime.GC()
	runtime.GC() // empties the pools
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// TestVisitorsCannotFillTheHeap sends thousands of calls for the map of a stadium, and large bodies, and reads nothing.
func TestVisitorsCannotFillTheHeap(t *testing.T) {
	h := newServer(t, seats(40_000))
	h.keyOf(access.Admin)
	p := h.pipes()
	port := h.apiPort()
	p.leaveUnread("http", testSeats, noKey)
	before := liveHeap()
	var frames []string
	for i := range 1000 {
		frames = append(frames, frameOf(i, "GET", testSeats, ""))
	}
	batch := `{"calls":[` + strings.Join(frames[:100], ",") + `]}`
	for range 3 {
		ws := p.main.dial("").ws
		go func() {
			for _, frame := range frames {
				_ = ws.WriteMessage(websocket.TextMessage, []byte(frame))
			}
		}()
		must(ws.NetConn().Read(make([]byte, 1)))
	}
	for range 10 {
		c := p.main.connect()
		must(fmt.Fprint(c, head("POST", "/v1/batch", fmt.Sprint("Content-Length: ", len(batch))), batch))
		must(c.Read(make([]byte, 1)))
	}
	body := strings.Repeat(" ", 2_000_000)
	for range 50 {
		c := port.connect()
		must(fmt.Fprint(c, head("POST", testSeats, fmt.Sprint("Content-Length: ", len(body))), body))
		readResponse(t, c).fails(401, "unauthenticated")
	}
	if grown := liveHeap() - before; grown > 32<<20 {
		t.Errorf("the heap has grown by %d MiB", grown>>20)
	}
}

func TestBothListenersTimeOutAlike(t *testing.T) {
	t.Parallel()
	h := newServer(t)
	var all sync.WaitGroup
	for _, l := range []*testServer{h.mainPort(), h.apiPort()} {
		for _, sent := range []string{"", "GET /v1/events HTTP/1.1\r\nHost: localhost\r\n"} {
			all.Go(func() {
				c := l.connect()
				must(fmt.Fprint(c, sent))
				if got, _ := io.ReadAll(c); len(got) > 0 {
					t.Errorf("after %q: %s", sent, got)
				}
			})
		}
		for _, length := range []int{9, 2 * listener.MaxFrontBody} {
			all.Go(func() {
				c := l.connect()
				must(fmt.Fprintf(c, "%s%*s", head("POST", "/v1/reservations", fmt.Sprint("Content-Length: ", length)), length-1, ""))
				readResponse(t, c).fails(408, "body_timeout")
			})
		}
	}
	all.Wait()
}

// TestStalledStreamsOverTLS is TestStalledStreamsAreCounted with the HTTP/2 server of Serve.
func TestStalledStreamsOverTLS(t *testing.T) {
	const size = 1 << 20
	h := serveSecurely(t, config(func(c *Config) { c.Limits.ResponseBytes = size }))[0]
	h.keyOf(access.Admin)
	h.settle()
	secure := h.carrier.TLSClientConfig.Clone()
	secure.NextProtos = []string{"h2"}
	c := must(tls.Dial("tcp", h.addr(), secure))
	defer c.Close()
	stallStreams(c, "GET "+testEvent, maxStreams)
	frames := http2.NewFramer(nil, c)
	for resets := 0; resets < maxStreams-size/3/limits.SmallBody; {
		if reset, ok := must(frames.ReadFrame()).(*http2.RSTStreamFrame); ok && reset.ErrCode == http2.ErrCodeInternal {
			resets++
		}
	}
	if _, dropped := h.server.pipeline.Budget.Responses.Stats(); dropped == 0 {
		t.Error("the streams were kept until they timed out")
	}
	h.get(testEvent).is(200)
}
