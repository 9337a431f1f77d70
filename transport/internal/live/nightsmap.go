package live

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine"
)

// nightsMap is the seatSource and the watcher of a combined map's hub, and only that goroutine uses it. The engine keeps no
// history of such a map, so nightsMap compares each read with the one before. The hub sends its changes after each call of set,
// so one delta is enough.
type nightsMap struct {
	subject     *nights
	feed        nightsFeed
	slots       mapSlots
	stale       func(context.Context, string) (time.Duration, error)
	publicEpoch string // the last epoch in which visitors were found to be allowed to see the map

	current engine.SeatMap // the last read that changed anything, with the map's name as EventID
	last    engine.Delta   // the changes that led to current
}

// set makes a read the current map. If no seat or area differs, the map keeps its version, so that sales which do not affect it
// cause no frames.
func (n *nightsMap) set(read *engine.SeatMap) {
	// In a new epoch all subscribers get a snapshot, and need no delta.
	if read.Epoch == n.current.Epoch {
		if read.Version == n.current.Version {
			return
		}
		delta := difference(&n.current, read)
		if len(delta.Seats) == 0 && len(delta.Areas) == 0 {
			return
		}
		n.last = delta
	}
	n.current = *read
	n.current.EventID = n.subject.name()
}

// difference returns the delta between two maps of one epoch.
func difference(from, to *engine.SeatMap) engine.Delta {
	delta := engine.Delta{From: from.Version, To: to.Version}

	for i := range to.Packed {
		if from.Packed[i] == to.Packed[i] {
			continue
		}
		first := i * seatsPerByte
		for seat := first; seat < min(first+seatsPerByte, to.Seats); seat++ {
			if from.Status(seat) != to.Status(seat) {
				delta.Seats = append(delta.Seats, engine.SeatChange{Seat: uint32(seat), Status: to.Status(seat)})
			}
		}
	}

	for i, area := range to.Areas {
		if area.Free != from.Areas[i].Free {
			delta.Areas = append(delta.Areas, engine.AreaFree{Index: uint32(i), Free: area.Free})
		}
	}
	return delta
}

func (n *nightsMap) SeatVersion(context.Context, string) (engine.Cursor, error) {
	return engine.Cursor{Epoch: n.current.Epoch, Version: n.current.Version}, nil
}

func (n *nightsMap) SeatMap(context.Context, string, uint64) (*engine.SeatMap, error) {
	return &n.current, nil
}

// Changes requires each version to be the current one, or the one before it.
func (n *nightsMap) Changes(_ context.Context, _ string, since ...uint64) (engine.Changes, error) {
	changes := engine.Changes{Epoch: n.current.Epoch, Version: n.current.Version}
	for _, version := range since {
		delta := n.last
		if version == changes.Version {
			delta = engine.Delta{From: version, To: version}
		}
		changes.Deltas = append(changes.Deltas, delta)
	}
	return changes, nil
}

// Stale judges by the event that names the map.
func (n *nightsMap) Stale(ctx context.Context, _ string) (time.Duration, error) {
	return n.stale(ctx, n.subject.EventID)
}

func (n *nightsMap) Signal() <-chan struct{} { return n.feed.Signal() }

func (n *nightsMap) Close() {
	n.feed.Close()
	n.slots.release()
}
