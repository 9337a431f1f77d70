package mirror

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/heat"
)

// This file is a gateway's side of heat, the measure of how contested an event's seats are. Each second it reports its sights to the
// upstream: which seats or sections its viewers look at, and how many viewers each has. The response, kept as a reading, holds the
// heat of the whole event.
//
// A table is the gateway's copy of the event's seats in one epoch, and a layout is the table's chart. A new epoch can bring another
// chart, so a reading is valid only for the epoch of its report.

// exactSights is the most sights that a report lists with their individual seats. The viewers of less popular sights count only in
// their sections, so that the upstream's work is bounded however many people look at different seats.
const exactSights = maxSights / 2

// eventHeat reports an event's viewers to the upstream, and keeps the heat that comes back. It has a goroutine while any viewer looks
// at something, or anybody reads the heat.
type eventHeat struct {
	ev *event

	mu      sync.Mutex
	wake    chan struct{}      // for a report before it is due; nil while there is no goroutine
	tallies map[tallyID]*tally // the number of viewers for each sight
	readAt  time.Time          // when read was last called
	latest  *reading           // nil while the heat is not followed
}

// start starts the goroutine, unless it is running. The caller holds mu.
func (h *eventHeat) start() {
	if h.wake == nil {
		wake := make(chan struct{}, 1)
		h.wake = wake
		h.tallies = map[tallyID]*tally{}
		h.ev.mirror.goPinned(h.ev, func() { h.run(wake) })
	}
}

// read returns the latest heat for the epoch of the seat table, or nil if there is none yet. Calling it keeps the heat coming for
// heatExpiry.
func (h *eventHeat) read(t *table) *reading {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !h.followed() { // the reports have not asked for the heat lately, so send one now
		notify(h.wake)
	}
	h.readAt = time.Now()
	h.start()
	if h.latest == nil || h.latest.epoch != t.epoch {
		return nil
	}
	return h.latest
}

// followed reports whether anybody has read the heat recently. Only then do reports ask for it. The caller holds mu.
func (h *eventHeat) followed() bool { return time.Since(h.readAt) < heatExpiry }

// run is the goroutine that sends a report every heatInterval, until nobody views the event or reads its heat.
func (h *eventHeat) run(wake <-chan struct{}) {
	for {
		due := time.After(heatInterval)
		st := h.ev.state.Load()
		asOf := time.Now()
		req, before := h.collect(st.table)
		if st.status == published {
			// A failed report needs no retry, since the next one replaces it. Only a malformed response is logged here: an outage is
			// noticed by the goroutine that polls the event's seats.
			if err := h.report(st.table, req, before, asOf); errors.Is(err, errMalformed) {
				h.ev.mirror.log.Warn("an event's heat could not be read from the upstream", "event_id", h.ev.id, "error", err)
			}
		}
		select {
		case <-due:
		case <-wake:
		case <-h.ev.ctx.Done():
			return
		}
		if len(req.Sights) == 0 && h.stopIfIdle() {
			return
		}
	}
}

// stopIfIdle resets h if the event has no viewers and nobody reads its heat. If it returns true, the goroutine must end.
func (h *eventHeat) stopIfIdle() bool {
	h.mu.Lock()
	defer h.mu.Unlock()
	if len(h.tallies) > 0 || h.followed() {
		return false
	}
	h.wake = nil
	h.tallies = nil
	h.latest = nil
	return true
}

// collect returns the next report, and the reading that its response builds on, if any.
func (h *eventHeat) collect(t *table) (req HeatRequest, before *reading) {
	h.mu.Lock()
	req = HeatRequest{EventID: t.eventID, Epoch: t.epoch, Follow: h.followed()}

	// Quote the latest reading, so that the upstream sends only the changes. Forget a reading that is unwanted or of another epoch.
	if h.latest != nil && h.latest.epoch == t.epoch && req.Follow {
		before = h.latest
		req.Frame = h.latest.frame
	}
	h.latest = before

	// List the viewers of each sight.
	sights := make([]Sight, 0, len(h.tallies))
	for id, counted := range h.tallies {
		if id.layout == t.layout {
			sights = append(sights, counted.Sight)
		} else { // the event has a new chart, in which these viewers' seat numbers mean nothing
			sights = append(sights, Sight{Viewers: counted.Viewers})
		}
	}
	h.mu.Unlock()
	req.Sights = t.condense(sights)
	return req, before
}

// condense reduces sights to at most maxSights, the most popular first. It reuses their memory.
func (l *layout) condense(sights []Sight) []Sight {
	popular := func(a, b Sight) int { // a total order, so that successive reports agree
		return cmp.Or(cmp.Compare(b.Viewers, a.Viewers), cmp.Compare(a.Section, b.Section), slices.Compare(a.Seats, b.Seats))
	}
	slices.SortFunc(sights, popular)

	// Keep the most popular sights on seats as they are, and merge all others into one sight for each section.
	out := sights[:0]
	sections := map[int]int{}
	for _, s := range sights {
		if len(s.Seats) > 0 && len(out) < exactSights {
			out = append(out, s)
		} else {
			sections[l.sectionOf(s)] += s.Viewers
		}
	}
	for section, viewers := range sections {
		out = append(out, Sight{Section: section, Viewers: viewers})
	}
	slices.SortFunc(out, popular)
	return out[:min(len(out), maxSights)]
}

// sectionOf returns the section of a sight or of its first seat, counted from 1.
func (l *layout) sectionOf(s Sight) int {
	if len(s.Seats) == 0 {
		return s.Section
	}

	// The number of sections that start at or before the seat is the number of the seat's own section.
	after, _ := slices.BinarySearch(l.starts, s.Seats[0]+1)
	return after
}

// report sends a report, stores the response as the latest reading, and wakes the event's watchers.
func (h *eventHeat) report(t *table, req HeatRequest, before *reading, asOf time.Time) error {
	ctx, cancel := context.WithTimeout(h.ev.ctx, heatExpiry)
	defer cancel()
	res, err := h.ev.mirror.src.Heat(ctx, req)
	if err != nil || res.Frame == 0 { // frame 0 marks an empty response
		return err
	}

	// The response holds either all classes (levels of heat, two to a byte), or the changes since the reading before.
	latest := &reading{epoch: t.epoch, asOf: asOf, frame: res.Frame, viewers: res.Viewers, looks: make(map[string]heat.Look, len(req.Sights))}
	if res.Classes != nil {
		latest.classes = *res.Classes
	} else if before != nil {
		latest.classes = heat.Snapshot{Seats: withClasses(before.classes.Seats, res.Change.Seats), Sections: withClasses(before.classes.Sections, res.Change.Sections)}
	}
	classesFitChart := len(latest.classes.Seats) == (t.shape.Seats()+1)/2 && len(latest.classes.Sections) == (t.shape.Sections()+1)/2
	if len(res.Looks) != len(req.Sights) || !classesFitChart {
		return errMalformed
	}

	// The response also has a look for each reported sight, which is that sight's own heat.
	for i, s := range req.Sights {
		latest.looks[s.key()] = res.Looks[i]
	}
	h.mu.Lock()
	h.latest = latest
	h.mu.Unlock()
	h.ev.signalWatchers()
	return nil
}
