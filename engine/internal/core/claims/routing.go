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

// Router chooses the modes of claims. Set its exported fields before the first call.
type Router struct {
	Clock clock.Clock
	Table *router.Table

	latency latencies
}

// Choose chooses a claim's mode. request holds the inputs that describe the claim itself.
func (m *Router) Choose(events iter.Seq[*catalog.Event], request router.Inputs) (router.Decision, error) {
	// Use the signals of the most contested event.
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

func (m *Router) Observe(d time.Duration) { m.latency.add(d) }

const readSignalsEvery = time.Second

// countEvery is long because showsAround scans the whole catalogue, and its result changes only when events are created.
const countEvery = time.Minute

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

// showsAround counts the events of a series in the week around an event. A claim waits for it, so it does not complete
// interrupted creations.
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

func (l *latencies) p99() time.Duration {
	l.mu.Lock()
	list := slices.Clone(l.kept[:min(l.n, latencyKept)])
	l.mu.Unlock()
	if len(list) == 0 {
		return 0
	}
	slices.Sort(list)
	rank := (len(list)*99 + 99) / 100
	return list[rank-1]
}
