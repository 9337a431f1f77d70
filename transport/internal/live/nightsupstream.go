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

// upstreamFeed is a gateway's nightsFeed. Its mirrors do not know which events make up a span or a package, so it subscribes to
// the combined map upstream, as a visitor. The tunnel calls receive and ended, and the hub the exported methods, from different
// goroutines.
type upstreamFeed struct {
	tunnel Tunnel
	signal chan struct{} // wakes the hub when the fields below have changed

	mu         sync.Mutex
	seats      engine.SeatMap // the copy of the map; its Epoch is empty until the first snapshot
	staleSince time.Time      // zero unless the upstream has no leader
	err        error          // why the subscription has ended; nil while it lasts
}

// openUpstreamFeed returns once the feed has a map. ctx must carry no caller.
func openUpstreamFeed(ctx context.Context, tunnels Tunnels, subject *nights) (_ *upstreamFeed, err error) {
	f := &upstreamFeed{signal: make(chan struct{}, 1)}
	const (
		requestID = 1
		binary    = false
		toHolder  = false
	)
	f.tunnel, err = tunnels.OpenTunnel(ctx, subscribeFrame(requestID, subject), binary, toHolder, f.receive, f.ended)
	if err != nil {
		return nil, err
	}

	// The first signal brings the snapshot, or the upstream's refusal.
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
		snapshot := frame.Snapshot
		f.seats = engine.SeatMap{Epoch: snapshot.Epoch, Seats: snapshot.N, Packed: snapshot.Seats, Areas: make([]engine.AreaCount, len(snapshot.Areas))}
		f.staleSince = time.Time{}
		f.err = f.apply(snapshot.Version, nil, snapshot.Areas)
	case frame.Delta != nil && frame.Delta.From == f.seats.Version:
		f.err = f.apply(frame.Delta.To, frame.Delta.Seats, frame.Delta.Areas)
	case frame.Delta != nil: // a delta is missing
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

// errUpstreamLost means that a gateway no longer follows a map. Its subscribers reconnect, as when a node stops.
var errUpstreamLost = &problem.Problem{Kind: problem.Overloaded, Detail: reasonUpstream}

func subscribeFrame(id uint64, subject *nights) []byte {
	text, _ := json.Marshal(map[string]any{"id": id, "subscribe": subject})
	return text
}

// upstreamFrame has at most one field set.
type upstreamFrame struct {
	Snapshot *struct {
		Epoch   string
		Version uint64
		Seats   []byte
		N       int // the number of seats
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

// apply brings the copy to a version, from pairs of an index and a seat's status or an area's free places. The caller holds f.mu.
func (f *upstreamFeed) apply(version uint64, seats, areas [][2]uint32) error {
	seatMap := &f.seats
	hasRightSize := len(seatMap.Packed) == (seatMap.Seats+seatsPerByte-1)/seatsPerByte
	if !hasRightSize || hasIndexBeyond(seats, seatMap.Seats) || hasIndexBeyond(areas, len(seatMap.Areas)) {
		return errUpstreamLost
	}

	// The first seat of a byte is in its lowest bits.
	for _, pair := range seats {
		seat := pair[0]
		status := byte(pair[1] & statusMask)
		packed := &seatMap.Packed[seat/seatsPerByte]
		shift := statusBits * (seat % seatsPerByte)
		*packed = *packed&^(statusMask<<shift) | status<<shift
	}
	for _, pair := range areas {
		seatMap.Areas[pair[0]].Free = int(pair[1])
	}
	seatMap.Version = version
	return nil
}

func hasIndexBeyond(pairs [][2]uint32, count int) bool {
	return slices.ContainsFunc(pairs, func(pair [2]uint32) bool { return int(pair[0]) >= count })
}

func (f *upstreamFeed) ended(why error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.err != nil {
		return
	}
	f.err = errUpstreamLost

	// Before the first snapshot the real error matters, since the upstream may refuse visitors.
	if f.seats.Epoch == "" && !errors.Is(why, context.Canceled) {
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
	seatMap := f.seats
	seatMap.Packed = slices.Clone(seatMap.Packed)
	seatMap.Areas = slices.Clone(seatMap.Areas)
	return &seatMap, f.err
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
