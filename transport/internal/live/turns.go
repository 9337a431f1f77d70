package live

import (
	"container/list"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

// A write to a socket costs about the same whatever its size. So when an event has more followers than its share of Limits.Frames
// can serve in every tick, they take turns. A turn is one write, with all that has changed since the follower's last turn.

func (h *hub) sendTurns() {
	turns := &h.turns
	serverLimits := &h.server.limits
	due := turns.due()
	if due == 0 {
		return
	}
	now := time.Now()
	h.sendPrompt(now)

	rate := h.server.frames.share(serverLimits.Frames, h.eventID, due, now)
	turns.pay(rate, serverLimits.Tick, now)
	for i := range turns.lanes {
		lane := &turns.lanes[i]
		for lane.isBehind(turns.round) && lane.canAffordTurn() {
			s := lane.first()
			turns.batch = append(turns.batch, s)
			turns.requeue(s)
			lane.debt++
		}
	}

	// The order is reversed every other time, so that nobody is always the last to learn of a change.
	turns.backwards = !turns.backwards
	if turns.backwards {
		slices.Reverse(turns.batch)
	}
	for _, s := range turns.batch {
		// A turn with nothing to write is free. That is common in a round that began only for the heat.
		if wrote := h.sendBacklog(s, withBroadcast); !wrote {
			turns.lanes[s.priority].debt--
		}
	}
	clear(turns.batch)
	turns.batch = turns.batch[:0]

	// Once no follower waits, the old changes can go.
	if turns.due() > 0 {
		h.server.metrics.throttled.Inc()
		h.wake()
	} else {
		turns.backlog = backlog{}
		clear(h.deltas)
	}
}

// sendBacklog brings a follower up to h.version, and reports whether there was anything to send. The delta is deferred, so that
// it shares one write with all frames that have waited for this turn.
func (h *hub) sendBacklog(s *seatSub, when urgency) bool {
	behind := s.version != h.version
	if behind {
		delta := h.deltas[s.version]
		if delta == nil {
			delta = deltaBroadcast(h.eventID, h.items, h.turns.backlog.delta(s.version, h.version))
			h.deltas[s.version] = delta
			delta.deferred = true
		}
		delta.send(s)
		s.version = h.version
	}
	return s.conn.flushDeferred(when) || behind
}

// turns holds the followers of an event's seats, in the order in which they are served.
type turns struct {
	lanes     [priorities]lane
	prompt    map[*seatSub]prompt
	backlog   backlog
	round     uint64     // grows whenever there is something new for all followers: a delta, or deferred heat
	paidAt    time.Time  // when the lanes' debts were last reduced
	backwards bool       // the last tick wrote in reverse order
	batch     []*seatSub // kept only to reuse the array
}

// lowSlowdown is how many times less often a follower with low priority gets a turn, while both priorities are throttled.
const lowSlowdown = 5

// lane holds the followers of one priority. It is a leaky bucket with room for one turn per follower: after a quiet time all
// followers get a change at once, and in a busy sale an equal number of them get their turn in every tick.
type lane struct {
	queue list.List // of *seatSub; the front has waited longest, so rounds and versions ascend
	debt  float64   // turns that the rate has not paid for yet; 0 <= debt <= queue.Len() after each tick
}

func (l *lane) canAffordTurn() bool { return l.debt+1 <= float64(l.queue.Len()) }

type follower struct {
	inLane   *list.Element // nil until the client has its first seat map
	version  uint64
	round    uint64 // turns.round at its last turn
	priority priority
}

func (f *follower) isFollower() bool { return f.inLane != nil }

func (l *lane) first() *seatSub {
	if e := l.queue.Front(); e != nil {
		return e.Value.(*seatSub)
	}
	return nil
}

// isBehind reports whether a follower in the lane has had no turn in the given round.
func (l *lane) isBehind(round uint64) bool { return l.queue.Len() > 0 && l.first().round < round }

func (t *turns) len() int { return t.lanes[normal].queue.Len() + t.lanes[low].queue.Len() }

// all returns a new slice of all followers.
func (t *turns) all() []*seatSub {
	all := make([]*seatSub, 0, t.len())
	for i := range t.lanes {
		for e := t.lanes[i].queue.Front(); e != nil; e = e.Next() {
			all = append(all, e.Value.(*seatSub))
		}
	}
	return all
}

// add makes a follower of a subscription whose client is up to date with version.
func (t *turns) add(s *seatSub, version uint64) {
	s.inLane = t.lanes[s.priority].queue.PushBack(s)
	s.version = version
	s.round = t.round
}

func (t *turns) remove(s *seatSub) bool {
	delete(t.prompt, s)
	if !s.isFollower() {
		return false
	}
	t.lanes[s.priority].queue.Remove(s.inLane)
	s.inLane = nil
	return true
}

// recordDelta starts a new round. hubVersion is the version before the delta.
func (t *turns) recordDelta(delta engine.Delta, hubVersion uint64) {
	// The front of each lane has the lane's oldest version.
	oldest := hubVersion
	for i := range t.lanes {
		if s := t.lanes[i].first(); s != nil {
			oldest = min(oldest, s.version)
		}
	}
	t.backlog.add(delta, oldest)
	t.round++
	t.countDelta()
}

func (t *turns) due() (n int) {
	for i := range t.lanes {
		if l := &t.lanes[i]; l.isBehind(t.round) {
			n += l.queue.Len()
		}
	}
	return n
}

// pay divides the event's rate, in turns a second, between the lanes, and reduces their debts.
func (t *turns) pay(rate float64, tick time.Duration, now time.Time) {
	// A normal follower gets at most one turn in each tick. The low lane gets the rest of the rate.
	normalCount := float64(t.lanes[normal].queue.Len())
	lowCount := float64(t.lanes[low].queue.Len())
	weightedCount := normalCount + lowCount/lowSlowdown
	ticksPerSecond := 1 / tick.Seconds()
	ratePerNormalFollower := min(rate/weightedCount, ticksPerSecond)
	normalRate := normalCount * ratePerNormalFollower

	for i, laneRate := range [priorities]float64{normal: normalRate, low: rate - normalRate} {
		l := &t.lanes[i]
		size := float64(l.queue.Len())
		earned := laneRate * now.Sub(t.paidAt).Seconds()
		l.debt = max(0, min(l.debt, size)-earned)

		// A lane whose rate covers all its followers in every tick is never throttled, whatever the jitter of the ticks.
		const roundingError = 1e-6
		if laneRate*tick.Seconds() >= size-roundingError {
			l.debt = 0
		}
	}
	t.paidAt = now
}

// requeue moves a follower to the end of its lane. sendBacklog must follow.
func (t *turns) requeue(s *seatSub) {
	s.round = t.round
	t.lanes[s.priority].queue.MoveToBack(s.inLane)
}
