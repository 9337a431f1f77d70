package live

import (
	"container/list"
	"slices"
	"time"
)

// A write to a socket costs about the same whatever its size. So when an event has more followers than its share of Limits.Frames
// can serve in every tick, they take turns. A turn is one write, with all that has changed since the follower's last.

// lowSlowdown is how many times less often a follower with low priority gets a turn, while both priorities are throttled.
const lowSlowdown = 5

// turns has the followers of an event's seats. A hub owns it.
type turns struct {
	lanes     [priorities]lane
	prompt    map[*sub]prompt // followers that do not wait for their turn; see own.go
	backlog   backlog
	round     uint64    // counts the ticks that had something for all followers
	paidAt    time.Time // when the lanes' debts were last reduced
	backwards bool      // the order of the last tick's writes
	batch     []*sub    // empty between ticks
}

// lane has the followers of one priority. It is a leaky bucket that holds one turn for each: after a quiet time all get a change at
// once, and in a busy sale an equal number get theirs in every tick.
type lane struct {
	queue list.List // of *sub; rounds and versions ascend
	debt  float64   // turns that the rate has not paid for yet; 0 <= debt <= queue.Len() after each tick
}

// follower is the part of a subscription to seats that only its hub uses.
type follower struct {
	inLane   *list.Element // nil unless it has had its snapshot
	version  uint64        // up to which it has been sent the seats
	round    uint64        // of its last turn
	priority priority
}

// first returns the follower that has waited longest, or nil.
func (l *lane) first() *sub {
	if e := l.queue.Front(); e != nil {
		return e.Value.(*sub)
	}
	return nil
}

func (l *lane) isBehind(round uint64) bool { return l.queue.Len() > 0 && l.first().round < round }

func (t *turns) len() int { return t.lanes[normal].queue.Len() + t.lanes[low].queue.Len() }

func (t *turns) all() []*sub {
	all := make([]*sub, 0, t.len())
	for i := range t.lanes {
		for e := t.lanes[i].queue.Front(); e != nil; e = e.Next() {
			all = append(all, e.Value.(*sub))
		}
	}
	return all
}

// add adds a subscription that has the hub's version.
func (t *turns) add(s *sub, version uint64) {
	s.inLane = t.lanes[s.priority].queue.PushBack(s)
	s.version = version
	s.round = t.round
}

// remove reports whether s was a follower.
func (t *turns) remove(s *sub) bool {
	delete(t.prompt, s)
	if s.inLane == nil {
		return false
	}
	t.lanes[s.priority].queue.Remove(s.inLane)
	s.inLane = nil
	return true
}

// oldest returns the version that all followers have. newest is the hub's.
func (t *turns) oldest(newest uint64) uint64 {
	for i := range t.lanes {
		if s := t.lanes[i].first(); s != nil {
			newest = min(newest, s.version)
		}
	}
	return newest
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

// pay divides a rate between the lanes, and reduces their debts by the time that has passed.
func (t *turns) pay(rate float64, tick time.Duration, now time.Time) {
	n, m := float64(t.lanes[normal].queue.Len()), float64(t.lanes[low].queue.Len()) // followers with normal and with low priority
	normalRate := n * min(rate/(n+m/lowSlowdown), 1/tick.Seconds())
	for i, share := range [priorities]float64{normal: normalRate, low: rate - normalRate} {
		l := &t.lanes[i]
		size := float64(l.queue.Len())
		l.debt = max(0, min(l.debt, size)-share*now.Sub(t.paidAt).Seconds())
		if share*tick.Seconds() >= size-1e-6 { // whatever the jitter of ticks, and rounding
			l.debt = 0
		}
	}
	t.paidAt = now
}

// sendTurns serves the prompt followers, and as many others as the budget allows.
func (h *hub) sendTurns() {
	t := &h.turns
	limits := &h.server.limits
	due := t.due()
	if due == 0 {
		return
	}
	now := time.Now()
	h.sendPrompt(now)
	t.pay(h.server.frames.share(limits.Frames, h.eventID, due, now), limits.Tick, now)
	for i := range t.lanes {
		for l := &t.lanes[i]; l.isBehind(t.round) && l.debt+1 <= float64(l.queue.Len()); l.debt++ {
			t.batch = append(t.batch, l.first())
			t.requeue(l.first())
		}
	}
	t.backwards = !t.backwards
	if t.backwards { // so that nobody is always the last to learn of a change
		slices.Reverse(t.batch)
	}
	for _, s := range t.batch {
		if !h.sendBacklog(s, false) { // a round of heat has nothing for most
			t.lanes[s.priority].debt--
		}
	}
	clear(t.batch)
	t.batch = t.batch[:0]
	if t.due() > 0 {
		h.server.metrics.throttled.Inc()
		h.ring()
	} else {
		t.backlog = backlog{}
		clear(h.deltas)
	}
}

// requeue moves a follower to the end of its lane. sendBacklog must follow.
func (t *turns) requeue(s *sub) {
	s.round = t.round
	t.lanes[s.priority].queue.MoveToBack(s.inLane)
}

// sendBacklog brings a follower to the hub's version, in one write with the frames that have waited for its turn. It reports
// whether there was anything to send.
func (h *hub) sendBacklog(s *sub, urgent bool) bool {
	behind := s.version != h.version
	if behind {
		delta := h.deltas[s.version]
		if delta == nil {
			delta = newDelta(h.eventID, h.turns.backlog.delta(s.version, h.version))
			h.deltas[s.version] = delta
			delta.deferred = true
		}
		delta.send(s)
		s.version = h.version
	}
	return s.conn.flushDeferred(urgent) || behind
}
