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

// exactSights is the most sights that a report lists with their seats. Less popular ones count only in their sections, which
// bounds the upstream's work.
const exactSights = maxSights / 2

// eventHeat reports an event's viewers to the upstream, and keeps the heat that comes back. It has a goroutine while any viewer looks
// at something, or anybody reads the heat.
type eventHeat struct {
	ev *event

	mu      sync.Mutex
	wake    chan struct{} // for a report before it is due; nil while there is no goroutine
	tallies map[tallyID]*tally
	readAt  time.Time
	latest  *reading // nil while the heat is not followed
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

// read returns the latest heat for the table's epoch, or nil. Calling it keeps the heat coming for heatExpiry.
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

func (h *eventHeat) run(wake <-chan struct{}) {
	for {
		due := time.After(heatInterval)
		st := h.ev.state.Load()
		asOf := time.Now()
		req, before := h.collect(st.table)
		if st.status == published {
			// The next report replaces a failed one, and the follower notices an outage.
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

// stopIfIdle resets h if it is idle. If it returns true, the goroutine must end.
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

	if h.latest != nil && h.latest.epoch == t.epoch && req.Follow {
		before = h.latest
		req.Frame = h.latest.frame
	}
	h.latest = before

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

	after, _ := slices.BinarySearch(l.starts, s.Seats[0]+1)
	return after
}

func (h *eventHeat) report(t *table, req HeatRequest, before *reading, asOf time.Time) error {
	ctx, cancel := context.WithTimeout(h.ev.ctx, heatExpiry)
	defer cancel()
	res, err := h.ev.mirror.src.Heat(ctx, req)
	if err != nil || res.Frame == 0 {
		return err
	}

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

	for i, s := range req.Sights {
		latest.looks[s.key()] = res.Looks[i]
	}
	h.mu.Lock()
	h.latest = latest
	h.mu.Unlock()
	h.ev.signalWatchers()
	return nil
}
