package live

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/problem"
)

// errUpstreamLost means that a gateway no longer follows a map. Its subscribers reconnect, as when a node stops.
var errUpstreamLost = &problem.Problem{Kind: problem.Overloaded, Detail: reasonUpstream}

// upstreamFeed is a gateway's nightsFeed. The mirrors do not know which events a span or a package has, so the gateway subscribes to
// the map upstream, as one visitor for all its clients.
type upstreamFeed struct {
	tunnel Tunnel
	signal chan struct{}

	mu         sync.Mutex
	seats      engine.SeatMap
	staleSince time.Time // zero unless the upstream has no leader
	err        error     // why the subscription has ended
}

func subscribeFrame(id uint64, n *nights) []byte {
	text, _ := json.Marshal(map[string]any{"id": id, "subscribe": n}) // strings and numbers cannot fail
	return text
}

// openUpstreamFeed returns once the feed has a map. ctx must have no caller.
func openUpstreamFeed(ctx context.Context, tunnels Tunnels, n *nights) (_ *upstreamFeed, err error) {
	f := &upstreamFeed{signal: make(chan struct{}, 1)}
	f.tunnel, err = tunnels.OpenTunnel(ctx, subscribeFrame(1, n), false, false, f.receive, f.ended)
	if err != nil {
		return nil, err
	}
	select {
	case <-f.signal:
		_, err = f.Poll(ctx)
	case <-ctx.Done():
		err = ctx.Err()
	}
	if err != nil {
		f.Close()
		return nil, err
	}
	return f, nil
}

// upstreamFrame has what a feed reads of the upstream's JSON frames.
type upstreamFrame struct {
	Snapshot *struct {
		Epoch   string
		Version uint64
		Seats   []byte
		N       int
		Areas   [][2]uint32
	}
	Delta *struct {
		From, To     uint64
		Seats, Areas [][2]uint32
	}
	Stale *StaleBody
	Fresh *FreshBody
	Error *ErrorBody
}

func (f *upstreamFeed) receive(from TunnelFrame) {
	var frame upstreamFrame
	if err := json.Unmarshal(from.Payload, &frame); err != nil {
		f.ended(err)
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case f.err != nil:
		return
	case frame.Error != nil:
		f.err = frame.Error.problem()
	case frame.Snapshot != nil:
		s := frame.Snapshot
		f.seats = engine.SeatMap{Epoch: s.Epoch, Seats: s.N, Packed: s.Seats, Areas: make([]engine.AreaCount, len(s.Areas))}
		f.staleSince = time.Time{}
		f.err = f.apply(s.Version, nil, s.Areas)
	case frame.Delta != nil && frame.Delta.From == f.seats.Version:
		f.err = f.apply(frame.Delta.To, frame.Delta.Seats, frame.Delta.Areas)
	case frame.Delta != nil:
		f.err = errUpstreamLost
	case frame.Stale != nil:
		f.staleSince = time.Now().Add(-time.Duration(frame.Stale.Seconds) * time.Second)
	case frame.Fresh != nil:
		f.staleSince = time.Time{}
	default:
		return
	}
	f.wake()
}

// apply brings the map to a version. seats and areas are pairs as in a frame. The caller holds mu.
func (f *upstreamFeed) apply(version uint64, seats, areas [][2]uint32) error {
	m := &f.seats
	isOutside := func(n int) func([2]uint32) bool {
		return func(pair [2]uint32) bool { return int(pair[0]) >= n }
	}
	if len(m.Packed) != (m.Seats+3)/4 || slices.ContainsFunc(seats, isOutside(m.Seats)) || slices.ContainsFunc(areas, isOutside(len(m.Areas))) {
		return errUpstreamLost
	}
	for _, pair := range seats {
		i := pair[0] / 4
		shift := 2 * (pair[0] % 4)
		m.Packed[i] = m.Packed[i]&^(3<<shift) | byte(pair[1]&3)<<shift
	}
	for _, pair := range areas {
		m.Areas[pair[0]].Free = int(pair[1])
	}
	m.Version = version
	return nil
}

func (f *upstreamFeed) ended(why error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.err != nil {
		return
	}
	f.err = errUpstreamLost
	if f.seats.Epoch == "" && !errors.Is(why, context.Canceled) { // the upstream may refuse visitors
		f.err = why
	}
	f.wake()
}

func (f *upstreamFeed) wake() {
	select {
	case f.signal <- struct{}{}:
	default:
	}
}

func (f *upstreamFeed) Poll(context.Context) (*engine.SeatMap, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	m := f.seats
	m.Packed = slices.Clone(m.Packed)
	m.Areas = slices.Clone(m.Areas)
	return &m, f.err
}

func (f *upstreamFeed) Stale(context.Context, string) (time.Duration, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.staleSince.IsZero() {
		return 0, nil
	}
	return time.Since(f.staleSince), nil
}

func (f *upstreamFeed) Signal() <-chan struct{} { return f.signal }

func (f *upstreamFeed) Close() { f.tunnel.Close() }
