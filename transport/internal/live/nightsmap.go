package live

import (
	"context"
	"time"

	"github.com/usherhq/usher/engine"
)

// nightsMap is the seatSource and the watcher of a hub for a span or a package. Only that hub's goroutine uses it. The hub advances
// after each set, so it never asks for older changes than the last ones.
type nightsMap struct {
	subject     *nights
	feed        nightsFeed
	slots       mapSlots
	stale       func(context.Context, string) (time.Duration, error) // by the id of an event
	publicEpoch string                                               // visitors may see the map at this epoch

	current engine.SeatMap // with the map's name as EventID
	last    engine.Delta   // what has led to current
}

// set takes a newer read. If nothing differs, the map keeps its version, so that sales which do not affect it cause no frames.
func (n *nightsMap) set(m *engine.SeatMap) {
	if m.Epoch == n.current.Epoch {
		if m.Version == n.current.Version {
			return
		}
		d := difference(&n.current, m)
		if len(d.Seats) == 0 && len(d.Areas) == 0 {
			return
		}
		n.last = d
	}
	n.current = *m
	n.current.EventID = n.subject.name()
}

// difference returns the delta between two maps of one epoch.
func difference(from, to *engine.SeatMap) engine.Delta {
	d := engine.Delta{From: from.Version, To: to.Version}
	for i := range to.Packed {
		if from.Packed[i] == to.Packed[i] {
			continue
		}
		for seat := 4 * i; seat < min(4*i+4, to.Seats); seat++ {
			if from.Status(seat) != to.Status(seat) {
				d.Seats = append(d.Seats, engine.SeatChange{Seat: uint32(seat), Status: to.Status(seat)})
			}
		}
	}
	for i, a := range to.Areas {
		if a.Free != from.Areas[i].Free {
			d.Areas = append(d.Areas, engine.AreaFree{Index: uint32(i), Free: a.Free})
		}
	}
	return d
}

func (n *nightsMap) SeatVersion(context.Context, string) (engine.Cursor, error) {
	return engine.Cursor{Epoch: n.current.Epoch, Version: n.current.Version}, nil
}

func (n *nightsMap) SeatMap(context.Context, string, uint64) (*engine.SeatMap, error) {
	return &n.current, nil
}

func (n *nightsMap) Changes(_ context.Context, _ string, since ...uint64) (engine.Changes, error) {
	changes := engine.Changes{Epoch: n.current.Epoch, Version: n.current.Version}
	for _, version := range since {
		d := n.last
		if version == changes.Version {
			d = engine.Delta{From: version, To: version}
		}
		changes.Deltas = append(changes.Deltas, d)
	}
	return changes, nil
}

func (n *nightsMap) Stale(ctx context.Context, _ string) (time.Duration, error) {
	return n.stale(ctx, n.subject.EventID)
}

func (n *nightsMap) Signal() <-chan struct{} { return n.feed.Signal() }

func (n *nightsMap) Close() {
	n.feed.Close()
	n.slots.release()
}
