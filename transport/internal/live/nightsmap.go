package live

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine"
)

// A span or a package is sold with the same seat on several nights, and its seat map combines their maps. The engine can read such a
// map, but keeps no history of it. nightsMap supplies the history that a hub needs to send deltas, by comparing each read with the
// one before. The hub, the goroutine that serves the map's subscribers, can then treat the map like a single event.

// nightsMap is the seatSource and the watcher of a combined map's hub. Only that hub's goroutine uses it. The hub sends its changes
// after each call of set, so one delta of history is enough.
type nightsMap struct {
	subject     *nights                                              // which span or package this is
	feed        nightsFeed                                           // reads the map
	slots       mapSlots                                             // the map's share of the server's budget
	stale       func(context.Context, string) (time.Duration, error) // tells for how long an event, given by its ID, has been stale
	publicEpoch string                                               // the last epoch in which visitors were found to be allowed to see the map

	current engine.SeatMap // the last read that changed anything, with the map's name as EventID
	last    engine.Delta   // the changes that led to current
}

// set makes a newer read the current map, and records the delta that leads to it. If no seat or area differs, the map keeps its
// version, so that sales which do not affect it cause no frames.
func (n *nightsMap) set(read *engine.SeatMap) {
	// Versions are comparable only within an epoch. In a new epoch all subscribers get a snapshot, and need no delta.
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

	// Compare the packed statuses a byte at a time, and single seats only where a byte differs.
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

// SeatVersion returns the current map's version. Like the next methods, it ignores the event ID, since there is only one map.
func (n *nightsMap) SeatVersion(context.Context, string) (engine.Cursor, error) {
	return engine.Cursor{Epoch: n.current.Epoch, Version: n.current.Version}, nil
}

func (n *nightsMap) SeatMap(context.Context, string, uint64) (*engine.SeatMap, error) {
	return &n.current, nil
}

// Changes returns a delta for each version in since. Each version must be the current one, or the one before it.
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

// Stale reports for how long this server has been out of contact with the leader, judged by the event that names the map.
func (n *nightsMap) Stale(ctx context.Context, _ string) (time.Duration, error) {
	return n.stale(ctx, n.subject.EventID)
}

func (n *nightsMap) Signal() <-chan struct{} { return n.feed.Signal() }

// Close stops the feed, and gives back the map's share of the budget.
func (n *nightsMap) Close() {
	n.feed.Close()
	n.slots.release()
}
