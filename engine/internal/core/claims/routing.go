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

// This file collects the inputs for package router, which chooses the mode of a claim in ModeAuto: how the claim competes for
// seats. An event's inputs are called its signals: how contested it is, how much of it is left, and how long claims take.

// Router chooses the modes of claims. Set its exported fields before the first call.
type Router struct {
	Clock clock.Clock
	Table *router.Table

	latency latencies
}

// Choose chooses the mode of a claim on these events. request holds the inputs that describe the claim itself.
func (m *Router) Choose(events iter.Seq[*catalog.Event], request router.Inputs) (router.Decision, error) {
	// Use the signals of the most contested event. An event is gated if every claim needs a waiting room's admission.
	var in router.Inputs
	var state router.State
	first := true
	gated := false
	for ref := range events {
		signals, eventState, err := m.recentSignals(ref)
		if err != nil {
			return router.Decision{}, err
		}
		if first || signals.Contention > in.Contention {
			in = signals
			state = eventState
		}
		first = false
		gated = gated || ref.Gated
	}
	in.WaitingRoom = in.WaitingRoom || gated

	// Add what the request says.
	in.Tier = request.Tier
	in.Accept = request.Accept
	in.Nights = request.Nights
	in.Party = request.Party
	in.NamedSeats = request.NamedSeats

	decision := router.Choose(&in, state, m.Table)
	if gated {
		decision.Because += "; every claim of this event needs an admission, whatever the load and the tier"
	}
	return decision, nil
}

// Observe records how long a routed claim took.
func (m *Router) Observe(d time.Duration) { m.latency.add(d) }

// readSignalsEvery is how often an event's signals are read for the router.
const readSignalsEvery = time.Second

// countEvery is how often the events around an event in its series are counted. The count scans the whole
// catalogue, and changes only when events are created.
const countEvery = time.Minute

// recentSignals returns an event's signals, and the router's state for it. It reads them at most once in readSignalsEvery.
func (m *Router) recentSignals(ref *catalog.Event) (router.Inputs, router.State, error) {
	cache := &ref.Signals
	now := m.Clock.Monotonic()
	cache.Mu.Lock()
	defer cache.Mu.Unlock()
	if cache.ReadAt != 0 && now-cache.ReadAt < readSignalsEvery {
		return cache.Inputs, cache.State, nil
	}

	in, err := m.readSignals(ref)
	if err != nil {
		return in, cache.State, err
	}
	countIsOld := cache.CountedAt == 0 || now-cache.CountedAt >= countEvery
	if in.Series && countIsOld {
		cache.Shows, err = showsAround(ref)
		if err != nil {
			return in, cache.State, err
		}
		cache.CountedAt = now
	}
	in.SeriesShows = cache.Shows

	cache.Inputs = in
	cache.ReadAt = now
	cache.State = router.Sense(&in, cache.State, now.Milliseconds(), m.Table)
	return in, cache.State, nil
}

// readSignals reads an event's contention from its statistics, and its free places from this node's replica.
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

// latencyKept is the number of durations that latencies keeps.
const latencyKept = 256

// latencies is a ring of the durations of the latest routed claims on this node. Other claims are not timed: in a rush, reading the
// clock for each one costs too much.
type latencies struct {
	mu   sync.Mutex
	kept [latencyKept]time.Duration
	n    int // how many durations were ever added
}

func (l *latencies) add(d time.Duration) {
	l.mu.Lock()
	l.kept[l.n%latencyKept] = d
	l.n++
	l.mu.Unlock()
}

// p99 returns the 99th percentile of the kept durations, or 0 if there are none.
func (l *latencies) p99() time.Duration {
	l.mu.Lock()
	list := slices.Clone(l.kept[:min(l.n, latencyKept)])
	l.mu.Unlock()
	if len(list) == 0 {
		return 0
	}
	slices.Sort(list)
	rank := (len(list)*99 + 99) / 100 // 99% of the length, rounded up
	return list[rank-1]
}
