package seats

import (
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// holdsPerChunk is how many consecutive holds are forgotten together.
const holdsPerChunk = 64

// never is the due time of something whose time is not known yet.
const never = int64(math.MaxInt64)

// expire handles what is due. Each expired hold, forgotten result and forgotten chunk costs one unit of the limit.
func (m *Model) expire(now int64, c *shard.Expire, out *shard.Result) {
	left := int(c.Limit)
	for _, e := range m.Events {
		m.sweep(now, e, &left, out)
	}
	left = m.forgetBundles(now, left)
	m.forgetCheckouts(now, left)
	out.More = m.Due() <= now
}

func (m *Model) endDue(now int64, e *ModelEvent) {
	left := math.MaxInt
	m.sweep(now, e, &left, &shard.Result{})
}

// sweep handles what is due in one event. It subtracts its work from *left, and counts the expired holds in out.Count.
func (m *Model) sweep(now int64, e *ModelEvent, left *int, out *shard.Result) {
	for *left > 0 && len(e.Answers) > 0 && e.Answers[0].At+inventory.Retention <= now {
		e.Answers = e.Answers[1:]
		*left--
	}
	for first := 0; first < len(e.Holds); first += holdsPerChunk {
		m.sweepHolds(now, e, e.holdChunk(first), left, out)
	}
	m.endBundles(now)
}

func (e *ModelEvent) holdChunk(first int) []*ModelHold {
	return e.Holds[first:min(first+holdsPerChunk, len(e.Holds))]
}

func (m *Model) sweepHolds(now int64, e *ModelEvent, holds []*ModelHold, left *int, out *shard.Result) {
	for _, h := range holds {
		if *left > 0 && h.isDue(now) {
			m.end(now, e, h, inventory.HoldExpired)
			out.Count++
			*left--
		}
	}
	if *left > 0 && forgettable(holds) <= now {
		for _, h := range holds {
			h.Forgotten = true
		}
		*left--
	}
}

func forgettable(holds []*ModelHold) int64 {
	if len(holds) < holdsPerChunk || holds[0].Forgotten {
		return never
	}
	last := int64(0)
	for _, h := range holds {
		if h.State == inventory.HoldHeld {
			return never
		}
		last = max(last, h.EndedAt)
	}
	return last + inventory.Retention
}

// Moments returns all times at which something is or will be due.
func (m *Model) Moments() []int64 {
	var at []int64
	for _, e := range m.Events {
		at = append(at, e.moments()...)
	}
	for first := 0; first < len(m.Bundles); first += bundlesPerChunk {
		at = append(at, m.bundlesForgettable(first))
	}
	for first := 0; first < len(m.Checkouts); first += checkoutsPerChunk {
		at = append(at, m.checkoutsForgettable(first))
	}
	return slices.DeleteFunc(at, func(t int64) bool { return t == never })
}

func (e *ModelEvent) moments() (at []int64) {
	for _, a := range e.Answers {
		at = append(at, a.At+inventory.Retention)
	}
	for _, h := range e.Holds {
		if h.State == inventory.HoldHeld && h.Ends != undecidedEnd {
			at = append(at, h.Ends)
		}
	}
	for first := 0; first < len(e.Holds); first += holdsPerChunk {
		at = append(at, forgettable(e.holdChunk(first)))
	}
	return at
}

func (m *Model) Due() int64 {
	due := never
	for _, at := range m.Moments() {
		due = min(due, at)
	}
	return due
}
