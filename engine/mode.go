package engine

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/router"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/shard"
)

// readSignalsEvery is how often an event's signals are read for the router.
const readSignalsEvery = time.Second

// countEvery is how often the events around an event in its series are counted. The count scans the whole
// catalogue, and changes only when events are created.
const countEvery = time.Minute

// modeRouter finds the mode of claims. For ModeAuto it reads how contested the events are, and package
// router chooses.
type modeRouter struct {
	ctx       context.Context // ends when the engine is closed
	replicas  *replicas.Set
	catalogue *catalogue
	heat      *heat.Heat
	clock     clock.Clock
	table     *router.Table
	latency   latencies
}

// mode returns the mode of a claim: the request's or else that of its first event, or the router's choice
// for ModeAuto.
func (m *modeRouter) mode(parts []claimPart, r *HoldRequest) (Mode, *Routing, error) {
	mode := cmp.Or(r.Mode, parts[0].ref.settings.Strategy)
	switch {
	case mode == ModeAuto:
		return m.choose(parts, r)
	case !mode.known():
		return "", nil, &InvalidError{"mode", fmt.Sprintf("%q is not one of %s", mode, modeNames)}
	}
	return mode, nil, nil
}

// eventRouting is what the router remembers about an event.
type eventRouting struct {
	mu        sync.Mutex
	signalsAt time.Duration // when the signals were last read (monotonic); 0: never
	countedAt time.Duration // when the series' events were last counted
	shows     int
	state     router.State
	signals   router.Inputs // the last signals, without the fields about a request
}

// choose lets the router choose the mode. With several events, the most contested one counts.
func (m *modeRouter) choose(parts []claimPart, r *HoldRequest) (Mode, *Routing, error) {
	var in router.Inputs
	var state router.State
	gated := false
	for i := range parts {
		gated = gated || parts[i].ref.gated
		x, s, err := m.recentSignals(parts[i].ref)
		if err != nil {
			return "", nil, err
		}
		if i == 0 || x.Contention > in.Contention {
			in, state = x, s
		}
	}
	in.Tier, in.Accept = r.Tier, string(r.Accept)
	if in.Accept == "" || r.hasVersions() {
		in.Accept = string(AcceptExact)
	}
	in.Nights, in.Party, in.NamedSeats = r.shape()
	in.WaitingRoom = in.WaitingRoom || gated
	d := router.Choose(&in, state, m.table)
	mode := Mode(d.Pattern)
	return mode, &Routing{Pattern: mode, Because: d.Because}, nil
}

// hasVersions reports whether the claim has versions that its caller read. Such a claim takes no substitutes.
func (r *HoldRequest) hasVersions() bool {
	return r.Expected != nil || r.IfVersion != nil ||
		slices.ContainsFunc(r.Items, func(it ItemRequest) bool { return it.Expected != nil || it.IfVersion != nil })
}

// shape returns what the router needs to know about a request.
func (r *HoldRequest) shape() (nights, party int, named bool) {
	one := func(seats []string, areas []AreaRequest, best *BestRequest) int {
		n := len(seats)
		for _, a := range areas {
			n += a.Quantity
		}
		if best != nil {
			n += best.Quantity
		}
		return n
	}
	if len(r.Items) == 0 {
		return 1, one(r.SeatIDs, r.Areas, r.Best), r.Best == nil
	}
	named = true
	for i := range r.Items {
		it := &r.Items[i]
		party = max(party, one(it.SeatIDs, it.Areas, it.Best))
		named = named && it.Best == nil
	}
	if r.AnyOf {
		return 1, party, named
	}
	return len(r.Items), party, named
}

// recentSignals returns an event's signals. It reads them at most once in readSignalsEvery.
func (m *modeRouter) recentSignals(ref *eventRef) (router.Inputs, router.State, error) {
	rt := &ref.routing
	now := m.clock.Monotonic()
	rt.mu.Lock()
	defer rt.mu.Unlock()
	if rt.signalsAt != 0 && now-rt.signalsAt < readSignalsEvery {
		return rt.signals, rt.state, nil
	}
	in, err := m.readSignals(ref)
	if err != nil {
		return in, rt.state, err
	}
	if in.Series && (rt.countedAt == 0 || now-rt.countedAt >= countEvery) {
		if rt.shows, err = m.showsAround(ref); err != nil {
			return in, rt.state, err
		}
		rt.countedAt = now
	}
	in.SeriesShows = rt.shows
	rt.signals, rt.signalsAt = in, now
	rt.state = router.Sense(&in, rt.state, now.Milliseconds(), m.table)
	return in, rt.state, nil
}

func (m *modeRouter) readSignals(ref *eventRef) (router.Inputs, error) {
	p := m.heat.Pulse(ref.heatKey())
	in := router.Inputs{
		Contention: p.Contention, Window: heat.HalfLife, AttemptRate: p.Rate, LatencyP99: m.latency.p99(),
		ShowTime: ref.settings.ShowTime != "", Series: ref.settings.Series != "",
	}
	err := m.replicas.Reader(ref.group).View(func(s *shard.State) {
		c := s.Event(ref.no).Counts()
		in.Free = int(c.Available)
		if total := c.Available + c.Held + c.Booked; total > 0 {
			in.Left = float64(c.Available) / float64(total)
		}
	})
	return in, err
}

// showsAround counts the events of the same series in the seven days around an event, itself included. A
// claim waits for it, so it does not complete interrupted creations.
func (m *modeRouter) showsAround(ref *eventRef) (int, error) {
	day, err := time.Parse(time.DateOnly, ref.settings.EventDate)
	if err != nil {
		return 0, err
	}
	week := EventFilter{Series: ref.settings.Series, From: day.AddDate(0, 0, -3).Format(time.DateOnly), To: day.AddDate(0, 0, 3).Format(time.DateOnly)}
	list, err := m.catalogue.list(&week)
	return len(slices.DeleteFunc(list, func(l listing) bool { return !l.Active })), err
}

const latencyKept = 256

// latencies has the durations of the latest routed claims on this node. Other claims are not timed: in a
// rush, reading the clock for each one costs too much.
type latencies struct {
	mu   sync.Mutex
	kept [latencyKept]time.Duration
	n    int
}

func (l *latencies) add(d time.Duration) {
	l.mu.Lock()
	l.kept[l.n%latencyKept] = d
	l.n++
	l.mu.Unlock()
}

// p99 returns the 99th percentile of the kept durations; 0 if there are none.
func (l *latencies) p99() time.Duration {
	l.mu.Lock()
	list := slices.Clone(l.kept[:min(l.n, latencyKept)])
	l.mu.Unlock()
	if len(list) == 0 {
		return 0
	}
	slices.Sort(list)
	return list[(len(list)*99+99)/100-1]
}
