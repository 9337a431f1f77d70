package live

import (
	"container/list"
	"slices"
	"time"

	"github.com/usherhq/usher/engine"
)

// This file decides which followers of an event's seats get a delta in a tick. A follower is a subscription that has a seat map,
// and needs only its changes. All code here runs on the event's hub, the goroutine that serves the event's subscribers.
//
// A write to a socket costs about the same whatever its size. So when an event has more followers than its share of
// Limits.Frames can serve in every tick, they take turns. A turn is one write, with all that has changed since the follower's
// last turn.
//
// Followers wait in lanes, one queue for each priority. A lane's debt counts the turns that it has taken, and the event's share of
// the budget pays the debt off over time. A round begins whenever there is something new for all followers. A prompt follower, whose
// buyer has just acted, is served without waiting for its turn.

// sendTurns serves the prompt followers, and as many others as the budget allows.
func (h *hub) sendTurns() {
	turns := &h.turns
	serverLimits := &h.server.limits
	due := turns.due()
	if due == 0 {
		return
	}
	now := time.Now()
	h.sendPrompt(now)

	// From each lane, take the followers that have waited longest, as far as the event's share of the budget allows.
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

	// Serve them, in reverse order every other time, so that nobody is always the last to learn of a change.
	turns.backwards = !turns.backwards
	if turns.backwards {
		slices.Reverse(turns.batch)
	}
	for _, s := range turns.batch {
		// If there was nothing to write, the turn is taken off the lane's debt again. That often happens when a round began because the
		// heat (how contested the seats are) has changed: most followers then have nothing new to receive.
		if wrote := h.sendBacklog(s, withBroadcast); !wrote {
			turns.lanes[s.priority].debt--
		}
	}
	clear(turns.batch)
	turns.batch = turns.batch[:0]

	// If followers still wait, ask for another tick. Otherwise nobody needs the old changes any more.
	if turns.due() > 0 {
		h.server.metrics.throttled.Inc()
		h.wake()
	} else {
		turns.backlog = backlog{}
		clear(h.deltas)
	}
}

// sendBacklog brings a follower up to h.version, the newest version of the seats that the hub knows. It reports whether there was
// anything to send.
//
// The turn must take only one write. So the delta is marked as deferred, which queues it without waking the connection's writer.
// flushDeferred then wakes the writer once, for the delta and for all other frames that have waited for this turn.
func (h *hub) sendBacklog(s *seatSub, when urgency) bool {
	behind := s.version != h.version
	if behind {
		// Followers with the same version share one encoded delta.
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
	prompt    map[*seatSub]prompt // the followers that skip the wait for a while, because their buyers have just acted
	backlog   backlog             // the changes that some followers have not been sent
	round     uint64              // grows whenever there is something new for all followers: a delta, or deferred heat
	paidAt    time.Time           // when the lanes' debts were last reduced
	backwards bool                // the last tick wrote in reverse order
	batch     []*seatSub          // the followers to serve in this tick; kept only to reuse the array
}

// lowSlowdown is how many times less often a follower with low priority gets a turn, while both priorities are throttled.
const lowSlowdown = 5

// lane holds the followers of one priority. It is a leaky bucket with room for one turn per follower: after a quiet time all
// followers get a change at once, and in a busy sale an equal number of them get their turn in every tick.
type lane struct {
	queue list.List // of *seatSub; the front has waited longest, so rounds and versions ascend
	debt  float64   // turns that the rate has not paid for yet; 0 <= debt <= queue.Len() after each tick
}

// canAffordTurn reports whether the bucket has room for one more turn.
func (l *lane) canAffordTurn() bool { return l.debt+1 <= float64(l.queue.Len()) }

// follower is embedded in seatSub, and holds the fields that say where it stands in the turns.
type follower struct {
	inLane   *list.Element // nil until the client has its first seat map
	version  uint64        // the version up to which the client has been sent the seats
	round    uint64        // turns.round at its last turn
	priority priority
}

func (f *follower) isFollower() bool { return f.inLane != nil }

// first returns the follower that has waited longest, or nil.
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

// add makes a subscription a follower. Its client must be up to date: version is the hub's newest version of the seats.
func (t *turns) add(s *seatSub, version uint64) {
	s.inLane = t.lanes[s.priority].queue.PushBack(s)
	s.version = version
	s.round = t.round
}

// remove takes a subscription out of the turns, and reports whether it was a follower.
func (t *turns) remove(s *seatSub) bool {
	delete(t.prompt, s)
	if !s.isFollower() {
		return false
	}
	t.lanes[s.priority].queue.Remove(s.inLane)
	s.inLane = nil
	return true
}

// recordDelta adds the hub's next delta to the backlog, and starts a new round. hubVersion is the version before the delta.
func (t *turns) recordDelta(delta engine.Delta, hubVersion uint64) {
	// The backlog can forget the changes that all followers have. The front of each lane has the lane's oldest version.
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

// due returns how many followers are in lanes that have something to send.
func (t *turns) due() (n int) {
	for i := range t.lanes {
		if l := &t.lanes[i]; l.isBehind(t.round) {
			n += l.queue.Len()
		}
	}
	return n
}

// pay divides the event's rate, in turns a second, between the lanes, and reduces their debts by the turns that they have earned
// since the last call.
func (t *turns) pay(rate float64, tick time.Duration, now time.Time) {
	// A follower of normal priority gets lowSlowdown times as many turns as a follower of low priority, but at most one in each
	// tick. The low lane gets the rest of the rate.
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
