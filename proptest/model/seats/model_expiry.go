package seats

import (
	"math"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// This is the model of the Expire command. It ends holds whose time is up, and forgets old idempotency results, holds, bundles and
// checkouts. Each of these actions costs one unit of the command's limit, and left is what remains of it.
//
// To forget a record is to drop it from the real state, inventory.Retention after it has ended. The model only marks holds, bundles (holds
// over several events) and checkouts as forgotten. e.Answers is an event's idempotency table, oldest first.

// holdsPerChunk is how many holds with consecutive numbers are forgotten together. The chunk must be full, and all its holds must have
// ended. It is forgotten Retention after the last of them has ended.
const holdsPerChunk = 64

// never is the due time of something whose time is not known yet.
const never = int64(math.MaxInt64)

// expire handles what is due, event by event. In each event old results come first, then holds by number.
// Bundles and checkouts come last.
func (m *Model) expire(now int64, c *shard.Expire, out *shard.Result) {
	left := int(c.Limit)
	for _, e := range m.Events {
		m.sweep(now, e, &left, out)
	}
	left = m.forgetBundles(now, left)
	m.forgetCheckouts(now, left)
	out.More = m.Due() <= now
}

// endDue handles everything that is due in one event.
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

// holdChunk returns the chunk of holds that begins at index first.
func (e *ModelEvent) holdChunk(first int) []*ModelHold {
	return e.Holds[first:min(first+holdsPerChunk, len(e.Holds))]
}

// sweepHolds expires the due holds of one chunk, and then forgets the chunk if its time has come.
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

// forgettable returns when these holds can be forgotten, or never if that is not known yet.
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

// moments returns when each of the event's stored results, held holds and chunks of holds is due. Some of the times may be never.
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

// Due returns the earliest of the Moments.
func (m *Model) Due() int64 {
	due := never
	for _, at := range m.Moments() {
		due = min(due, at)
	}
	return due
}
