package mirror

import (
	"bytes"
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/internal/serving"
	"github.com/usherhq/usher/transport/internal/backend"
)

// reading is the upstream's immutable response to one report of this gateway's viewers. A class is a level of heat. A look is
// what the viewers of one [Sight] are told: how many they are, and their chance of getting a seat.
type reading struct {
	epoch   string    // a reading is valid only for this epoch, since another can have another chart
	asOf    time.Time // when the report was collected
	frame   uint64    // the response's random ID, which the next report quotes to get only the changes
	classes heat.Snapshot
	looks   map[string]heat.Look // by Sight.key
	viewers int                  // as counted by the upstream
}

// HeatFrames returns a stream of an event's heat. It does not wait for the upstream: until there is a reading, it returns
// backend.ErrHeatPending.
func (m *Seats) HeatFrames(ctx context.Context, eventID string) (serving.HeatFrames, error) {
	ev, st, err := m.find(ctx, eventID)
	if err != nil {
		return nil, err
	}
	r := ev.heat.read(st.table)
	if r == nil {
		return nil, backend.ErrHeatPending
	}
	return &frames{heat: &ev.heat, table: st.table, last: r, sent: r.classes}, nil
}

type frames struct {
	heat  *eventHeat
	table *table
	last  *reading
	sent  heat.Snapshot // the classes handed out so far; its slices are shared, and never changed
}

var _ backend.DelayedHeat = (*frames)(nil)

// latest falls back to the previous reading if the event has none for this table now.
func (f *frames) latest() *reading {
	f.last = cmp.Or(f.heat.read(f.table), f.last)
	return f.last
}

func (f *frames) AsOf() time.Time { return f.latest().asOf }

func (f *frames) Sections() int { return f.table.shape.Sections() }

func (f *frames) Classes() heat.Snapshot { return f.sent }

// Next returns the changed classes, the hottest seats first. More says that the rest follow in later calls.
func (f *frames) Next() heat.Change {
	now := f.latest().classes
	seats := changedClasses(f.sent.Seats, now.Seats)
	sections := changedClasses(f.sent.Sections, now.Sections)
	slices.SortStableFunc(seats, func(a, b heat.ClassAt) int { return cmp.Compare(b.Class, a.Class) })

	change := heat.Change{
		Seats:    seats[:min(len(seats), heat.FrameSeats)],
		Sections: sections[:min(len(sections), heat.FrameSeats)],
		More:     max(len(seats), len(sections)) > heat.FrameSeats,
	}
	f.sent = heat.Snapshot{Seats: withClasses(f.sent.Seats, change.Seats), Sections: withClasses(f.sent.Sections, change.Sections)}
	return change
}

// Looks returns a look for each focus, and the upstream's count of viewers.
func (f *frames) Looks(foci []heat.Focus) ([]heat.Look, int, error) {
	r := f.latest()
	looks := make([]heat.Look, len(foci))
	for i, focus := range foci {
		s := f.table.sight(focus)
		look, ok := r.looks[s.key()]
		if !ok {
			look = f.estimate(r, s)
		}
		looks[i] = look
	}
	return looks, r.viewers, nil
}

// estimate returns the look of a sight that was not in the last report.
func (f *frames) estimate(r *reading, s Sight) heat.Look {
	look := heat.Look{Viewers: 1, Chance: 1}
	f.heat.mu.Lock()
	if t := f.heat.tallies[tallyID{f.table.layout, s.key()}]; t != nil {
		look.Viewers = t.Viewers
	}
	f.heat.mu.Unlock()
	if section, ok := r.looks[Sight{Section: f.table.sectionOf(s)}.key()]; ok {
		look.Chance = section.Chance
	}

	// The chance is at most an equal share, rounded to six decimals.
	if !f.table.available(s.Seats) {
		look.Chance = 0
	} else if len(s.Seats) > 0 {
		look.Chance = min(look.Chance, math.Round(1e6/float64(look.Viewers))/1e6)
	}
	return look
}

// Two classes are packed into each byte. The class with the even index is in the low bits.
const (
	classBits = 4
	classMask = 1<<classBits - 1
)

func classAt(packed []byte, i uint32) byte {
	shift := classBits * (i % 2)
	return packed[i/2] >> shift & classMask
}

func changedClasses(before, now []byte) (changed []heat.ClassAt) {
	if bytes.Equal(before, now) {
		return nil
	}
	for i := range uint32(2 * len(now)) {
		if class := classAt(now, i); class != classAt(before, i) {
			changed = append(changed, heat.ClassAt{Index: i, Class: class})
		}
	}
	return changed
}

// withClasses returns packed classes after some changes, or nil if one is out of range. It does not modify packed.
func withClasses(packed []byte, changes []heat.ClassAt) []byte {
	if len(changes) > 0 {
		packed = slices.Clone(packed)
	}
	for _, c := range changes {
		if int(c.Index/2) >= len(packed) || c.Class > heat.MaxClass {
			return nil
		}
		shift := classBits * (c.Index % 2)
		packed[c.Index/2] = packed[c.Index/2]&^(classMask<<shift) | c.Class<<shift
	}
	return packed
}
