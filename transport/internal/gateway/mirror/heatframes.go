package mirror

import (
	"bytes"
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/transport/internal/backend"
)

// This file serves an event's heat, which says how contested its seats are, to a gateway's websockets. The gateway does not compute
// heat: it regularly reports its viewers to the upstream, and keeps the last response. A class is the level of heat of one seat or
// section, packed into four bits. A sight is what some viewers look at, and a look is the heat of a sight.

// reading is the upstream's response to one report of this gateway's viewers. It is immutable.
type reading struct {
	epoch   string
	asOf    time.Time // when the report was collected
	frame   uint64
	classes engine.HeatClasses
	looks   map[string]engine.HeatLook // by Sight.key
	viewers int
}

// HeatFrames returns a stream of an event's heat that begins with the latest reading. It does not wait for the upstream: until there
// is a reading, it returns backend.ErrHeatPending.
func (m *Seats) HeatFrames(ctx context.Context, eventID string) (backend.HeatFrames, error) {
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

// frames is a backend.HeatFrames. It remembers which classes it has handed out, so that Next can return only the changes.
type frames struct {
	heat  *eventHeat
	table *table
	last  *reading
	sent  engine.HeatClasses // its slices are shared, and never changed
}

var _ backend.DelayedHeat = (*frames)(nil)

func (f *frames) latest() *reading {
	f.last = cmp.Or(f.heat.read(f.table), f.last)
	return f.last
}

func (f *frames) AsOf() time.Time { return f.latest().asOf }

func (f *frames) Sections() int { return f.table.shape.Sections() }

func (f *frames) Classes() engine.HeatClasses { return f.sent }

// Next returns the classes that have changed since the last call, the hottest seats first. If there are too many for one frame, More
// is set and the rest follow in later calls.
func (f *frames) Next() engine.HeatChange {
	now := f.latest().classes
	seats, sections := changedClasses(f.sent.Seats, now.Seats), changedClasses(f.sent.Sections, now.Sections)
	slices.SortStableFunc(seats, func(a, b engine.HeatClass) int { return cmp.Compare(b.Class, a.Class) })
	c := engine.HeatChange{
		Seats: seats[:min(len(seats), heat.FrameSeats)], Sections: sections[:min(len(sections), heat.FrameSeats)],
		More: max(len(seats), len(sections)) > heat.FrameSeats,
	}
	f.sent = engine.HeatClasses{Seats: withClasses(f.sent.Seats, c.Seats), Sections: withClasses(f.sent.Sections, c.Sections)}
	return c
}

func (f *frames) Looks(foci []engine.HeatFocus) ([]engine.HeatLook, int, error) {
	r := f.latest()
	looks := make([]engine.HeatLook, len(foci))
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

// estimate returns the look of a sight that was not in the report, from its viewers here and the chance in its section.
func (f *frames) estimate(r *reading, s Sight) engine.HeatLook {
	look := engine.HeatLook{Viewers: 1, Chance: 1}
	f.heat.mu.Lock()
	if t := f.heat.tallies[tallyID{f.table.layout, s.key()}]; t != nil {
		look.Viewers = t.Viewers
	}
	f.heat.mu.Unlock()
	if section, ok := r.looks[Sight{Section: f.table.sectionOf(s)}.key()]; ok {
		look.Chance = section.Chance
	}

	// Seats that are taken have no chance. Otherwise the chance is at most an equal share, rounded to six decimals.
	if !f.table.available(s.Seats) {
		look.Chance = 0
	} else if len(s.Seats) > 0 {
		look.Chance = min(look.Chance, math.Round(1e6/float64(look.Viewers))/1e6)
	}
	return look
}

// changedClasses compares two lists of packed classes of equal length.
func changedClasses(before, now []byte) (changed []engine.HeatClass) {
	if bytes.Equal(before, now) {
		return nil
	}
	for i := range uint32(2 * len(now)) {
		shift := 4 * (i % 2)
		if class := now[i/2] >> shift & 15; class != before[i/2]>>shift&15 {
			changed = append(changed, engine.HeatClass{Index: i, Class: class})
		}
	}
	return changed
}

// withClasses returns packed classes after some changes, or nil if one is out of range. It does not modify packed.
func withClasses(packed []byte, changes []engine.HeatClass) []byte {
	if len(changes) > 0 {
		packed = slices.Clone(packed)
	}
	for _, c := range changes {
		if int(c.Index/2) >= len(packed) || c.Class > heat.MaxClass {
			return nil
		}
		shift := 4 * (c.Index % 2)
		packed[c.Index/2] = packed[c.Index/2]&^(15<<shift) | c.Class<<shift
	}
	return packed
}
