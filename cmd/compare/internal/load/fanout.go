//go:build linux

package load

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	"golang.org/x/sync/errgroup"

	"github.com/usherhq/usher/cmd/internal/process"
)

const (
	changeEvery    = 50 * time.Millisecond // the shortest interval between changes; Usher sends updates at this interval
	seatsPerChange = 4
	dialsAtOnce    = 128
	fanOutTimeout  = time.Minute // for a watcher to subscribe, or for all to get a change
)

// fanOut measures the frames that a server delivers to websockets per CPU second. The next change is made only when all watchers
// have the last one, so no server can merge two changes.
type fanOut struct {
	server   process.Tier
	url      string
	watchers int
	// greeting returns the requests that authenticate and subscribe a watcher. Each gets one response.
	greeting func(watcher int) []string
	// change makes change number n, from 0. Its frame must contain seatsChanged(n).
	change func(ctx context.Context, n int) error
}

// seatsChanged returns the "seats" field of change n in Usher's JSON. Status 3 means blocked.
func seatsChanged(n int) string {
	var seats []string
	for i := range seatsPerChange {
		seats = append(seats, fmt.Sprintf("[%d,3]", n*seatsPerChange+i))
	}
	return `"seats":[` + strings.Join(seats, ",") + `]`
}

type delivery struct {
	want    []byte // text that the frame of this change must contain
	began   time.Time
	arrived []time.Time // by watcher
	count   atomic.Int64
	done    chan struct{} // closed when all have it
}

func (f fanOut) measure(ctx context.Context, d time.Duration) (Figures, error) {
	changes := make([]delivery, max(1, d/changeEvery))
	for n := range changes {
		changes[n] = delivery{want: []byte(seatsChanged(n)), arrived: make([]time.Time, f.watchers), done: make(chan struct{})}
	}

	// The first watcher that fails cancels ctx, which closes all websockets.
	var watching sync.WaitGroup
	defer watching.Wait()
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)

	// The growth of the server's memory is what the websockets cost.
	empty, emptyErr := f.server.Memory()
	var dials errgroup.Group
	dials.SetLimit(dialsAtOnce)
	for i := range f.watchers {
		dials.Go(func() error {
			ws, err := f.subscribe(ctx, i)
			if err != nil {
				stop(fmt.Errorf("watcher %d: %w", i, err))
				return context.Cause(ctx)
			}
			watching.Go(func() { stop(watch(ws, i, changes)) })
			return nil
		})
	}
	if err := dials.Wait(); err != nil {
		return Figures{}, err
	}
	time.Sleep(500 * time.Millisecond) // the handshakes have caused a garbage collection: let it finish
	full, fullErr := f.server.Memory()

	before := f.server.CPU()
	for n := range changes {
		if err := f.deliver(ctx, n, &changes[n]); err != nil {
			return Figures{}, err
		}
	}
	used := f.server.CPU() - before

	var took []time.Duration
	for n := range changes {
		for _, at := range changes[n].arrived {
			took = append(took, at.Sub(changes[n].began))
		}
	}
	found := Figures{
		PerSecond: float64(len(took)) / used.Seconds(),
		Bytes:     float64(full-empty) / float64(f.watchers),
	}
	found.latencies(took)
	return found, errors.Join(emptyErr, fullErr)
}

// subscribe opens a websocket that lasts until ctx ends. Each watcher pretends to have its own address, from the range for
// benchmarks (RFC 2544), because Usher keeps counts by address.
func (f fanOut) subscribe(ctx context.Context, watcher int) (*websocket.Conn, error) {
	dialer := websocket.Dialer{HandshakeTimeout: fanOutTimeout, ReadBufferSize: 1 << 10, WriteBufferSize: 1 << 10}
	ws, _, err := dialer.DialContext(ctx, f.url, http.Header{"X-Forwarded-For": {fmt.Sprintf("198.18.%d.%d", watcher/256, watcher%256)}})
	if err != nil {
		return nil, err
	}
	context.AfterFunc(ctx, func() { _ = ws.Close() })
	_ = ws.SetReadDeadline(time.Now().Add(fanOutTimeout))
	for _, request := range f.greeting(watcher) {
		if err := ws.WriteMessage(websocket.TextMessage, []byte(request)); err != nil {
			return nil, err
		}
		if _, response, err := ws.ReadMessage(); err != nil {
			return nil, err
		} else if bytes.Contains(response, []byte(`"error"`)) {
			return nil, fmt.Errorf("rejected with %s", response)
		}
	}
	return ws, ws.SetReadDeadline(time.Time{})
}

func watch(ws *websocket.Conn, watcher int, changes []delivery) error {
	var frame bytes.Buffer
	for n := 0; ; n++ {
		_, r, err := ws.NextReader()
		frame.Reset()
		if err == nil {
			_, err = frame.ReadFrom(r)
		}
		if err != nil {
			return err
		}
		if n == len(changes) || !bytes.Contains(frame.Bytes(), changes[n].want) {
			return fmt.Errorf("watcher %d got %s in place of change %d", watcher, &frame, n)
		}
		c := &changes[n]
		c.arrived[watcher] = time.Now()
		if int(c.count.Add(1)) == len(c.arrived) {
			close(c.done)
		}
	}
}

func (f fanOut) deliver(ctx context.Context, n int, c *delivery) error {
	ctx, cancel := context.WithTimeout(ctx, fanOutTimeout)
	defer cancel()
	c.began = time.Now()
	if err := f.change(ctx, n); err != nil {
		return err
	}
	select {
	case <-c.done:
		time.Sleep(changeEvery - time.Since(c.began))
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%d of %d watchers got change %d: %w", c.count.Load(), f.watchers, n, context.Cause(ctx))
	}
}
