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

// A gateway is a server that mirrors the seats of a node, its upstream. Its mirrors do not know which events make up a span or a
// package, so it cannot combine their seat maps itself. Instead it subscribes to the combined map upstream, once for all its clients
// and as a visitor, and keeps a copy that it updates from the JSON frames.
//
// A span or a package is a set of events that is sold with the same seat in each. A visitor is a caller without credentials. The hub
// is the goroutine that serves the map's subscribers on the gateway.

// upstreamFeed is a gateway's nightsFeed. The tunnel to the upstream calls receive and ended, and the map's hub calls the exported
// methods, from different goroutines.
type upstreamFeed struct {
	tunnel Tunnel
	signal chan struct{} // wakes the hub when the fields below have changed; its capacity is 1

	mu         sync.Mutex     // guards the fields below
	seats      engine.SeatMap // the copy of the map; its Epoch is empty until the first snapshot
	staleSince time.Time      // zero unless the upstream has no leader
	err        error          // why the subscription has ended; nil while it lasts
}

// openUpstreamFeed subscribes upstream, and returns once the feed has a map. ctx must carry no caller.
func openUpstreamFeed(ctx context.Context, tunnels Tunnels, subject *nights) (_ *upstreamFeed, err error) {
	f := &upstreamFeed{signal: make(chan struct{}, 1)}
	const (
		requestID = 1
		binary    = false // the feed reads JSON frames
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

// receive applies a frame from the upstream to the copy, and wakes the hub.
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

// subscribeFrame returns the request with which a client subscribes to a combined map.
func subscribeFrame(id uint64, subject *nights) []byte {
	text, _ := json.Marshal(map[string]any{"id": id, "subscribe": subject}) // strings and numbers cannot fail
	return text
}

// upstreamFrame holds the fields of the upstream's JSON frames that a feed reads. A frame sets at most one of them.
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

// apply brings the copy to a version. seats lists pairs of a seat's index and its status, and areas pairs of an area's index and its
// free places. It returns errUpstreamLost if they do not fit the map. The caller holds f.mu.
func (f *upstreamFeed) apply(version uint64, seats, areas [][2]uint32) error {
	// Check everything before changing anything.
	seatMap := &f.seats
	hasRightSize := len(seatMap.Packed) == (seatMap.Seats+seatsPerByte-1)/seatsPerByte
	if !hasRightSize || hasIndexBeyond(seats, seatMap.Seats) || hasIndexBeyond(areas, len(seatMap.Areas)) {
		return errUpstreamLost
	}

	// Replace each seat's two bits. The first seat of a byte is in its lowest bits.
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

// hasIndexBeyond reports whether the index in any pair is count or more.
func hasIndexBeyond(pairs [][2]uint32, count int) bool {
	return slices.ContainsFunc(pairs, func(pair [2]uint32) bool { return int(pair[0]) >= count })
}

// ended records that the subscription is over, and wakes the hub.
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

// Poll returns a copy of the current map, and the error that has ended the subscription, if any.
func (f *upstreamFeed) Poll(context.Context) (*engine.SeatMap, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	seatMap := f.seats
	seatMap.Packed = slices.Clone(seatMap.Packed)
	seatMap.Areas = slices.Clone(seatMap.Areas)
	return &seatMap, f.err
}

// Stale returns for how long the upstream has had no leader, or 0 if it has one.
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
