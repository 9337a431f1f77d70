package claims

import (
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/heat"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/router"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/shard"
)

// This file collects the inputs for package router, which chooses the mode of claims in ModeAuto: how contested an
// event is, how much of it is left, and how long claims take.

// readSignalsEvery is how often an event's signals are read for the router.
const readSignalsEvery = time.Second

// countEvery is how often the events around an event in its series are counted. The count scans the whole
// catalogue, and changes only when events are created.
const countEvery = time.Minute

// Router chooses modes. Set its exported fields before the first call.
type Router struct {
	Clock clock.Clock
	Table *router.Table

	latency latencies
}

// Choose chooses the mode of a claim on these events; the most contested one counts. request has the inputs that describe
// the claim.
func (m *Router) Choose(events iter.Seq[*catalog.Event], request router.Inputs) (router.Decision, error) {
	var in router.Inputs
	var state router.State
	first := true
	gated := false
	for ref := range events {
		x, s, err := m.recentSignals(ref)
		if err != nil {
			return router.Decision{}, err
		}
		if first || x.Contention > in.Contention {
			in = x
			state = s
		}
		first = false
		gated = gated || ref.Gated
	}
	in.WaitingRoom = in.WaitingRoom || gated
	in.Tier = request.Tier
	in.Accept = request.Accept
	in.Nights = request.Nights
	in.Party = request.Party
	in.NamedSeats = request.NamedSeats
	d := router.Choose(&in, state, m.Table)
	if gated {
		d.Because += "; every claim of this event needs an admission, whatever the load and the tier"
	}
	return d, nil
}

// Observe records how long a routed claim took.
func (m *Router) Observe(d time.Duration) { m.latency.add(d) }

// recentSignals returns an event's signals. It reads them at most once in readSignalsEvery.
func (m *Router) recentSignals(ref *catalog.Event) (router.Inputs, router.State, error) {
	rt := &ref.Signals
	now := m.Clock.Monotonic()
	rt.Mu.Lock()
	defer rt.Mu.Unlock()
	if rt.ReadAt != 0 && now-rt.ReadAt < readSignalsEvery {
		return rt.Inputs, rt.State, nil
	}
	in, err := m.readSignals(ref)
	if err != nil {
		return in, rt.State, err
	}
	if in.Series && (rt.CountedAt == 0 || now-rt.CountedAt >= countEvery) {
		rt.Shows, err = showsAround(ref)
		if err != nil {
			return in, rt.State, err
		}
		rt.CountedAt = now
	}
	in.SeriesShows = rt.Shows
	rt.Inputs = in
	rt.ReadAt = now
	rt.State = router.Sense(&in, rt.State, now.Milliseconds(), m.Table)
	return in, rt.State, nil
}

func (m *Router) readSignals(ref *catalog.Event) (router.Inputs, error) {
	p := ref.Catalog.Heat.Pulse(ref.HeatKey())
	in := router.Inputs{
		Contention: p.Contention, Window: heat.HalfLife, AttemptRate: p.Rate, LatencyP99: m.latency.p99(),
		ShowTime: ref.Settings.ShowTime != "", Series: ref.Settings.Series != "",
	}
	err := ref.Replicas.Reader(ref.Group).View(func(s *shard.State) {
		c := s.Event(ref.No).Counts()
		in.Free = int(c.Available)
		if total := c.Available + c.Held + c.Booked; total > 0 {
			in.Left = float64(c.Available) / float64(total)
		}
	})
	return in, err
}

// showsAround counts the events of the same series in the seven days around an event, itself included. A
// claim waits for it, so it does not complete interrupted creations.
func showsAround(ref *catalog.Event) (int, error) {
	day, err := time.Parse(time.DateOnly, ref.Settings.EventDate)
	if err != nil {
		return 0, err
	}
	week := catalog.Filter{Series: ref.Settings.Series, From: day.AddDate(0, 0, -3).Format(time.DateOnly), To: day.AddDate(0, 0, 3).Format(time.DateOnly)}
	list, err := ref.Catalog.List(week)
	if err != nil {
		return 0, err
	}
	shows := 0
	for l := range list {
		if l.Active && l.SeriesNo == ref.SeriesNo {
			shows++
		}
	}
	return shows, nil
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
