package live

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/dispatch"
)

// Under load, subscribers to a seat map take turns at getting deltas (turns.go). Buyers must still see their own changes and lost
// seats at once, so a subscription can be "prompt": for a short time it skips that wait. This begins when its client gets the
// response to a call, when its holder writes over HTTP, and when a hold or holder that it follows changes.

const (
	// promptDeltas is how many of the hub's next versions a prompt follower gets at once. On a gateway, a write may only be in the
	// third: the mirror may have one that the hub has not read, and another may be in flight.
	promptDeltas = 3
	// promptFor is how long it stays prompt if there are fewer.
	promptFor = 2 * time.Second
)

// prompt is how long a follower still does not wait for its turn.
type prompt struct {
	deltas int
	until  time.Time
}

// hurry makes a subscription to seats prompt. Any goroutine may call it. It does not wake the hub: one that has anything to send is
// awake, and an empty tick would delay the change that is about to come.
func (s *sub) hurry() {
	if s.hurriedAt.Swap(time.Now().UnixNano()) == 0 {
		s.hub.postQuietly(op{verb: hurry, sub: s})
	}
}

// makePrompt is the hub's part of hurry.
func (t *turns) makePrompt(s *sub) {
	if at := time.Unix(0, s.hurriedAt.Swap(0)); s.inLane != nil {
		t.prompt[s] = prompt{promptDeltas, at.Add(promptFor)}
	}
}

// countDelta counts a new version of the hub against all prompt followers.
func (t *turns) countDelta() {
	for s, p := range t.prompt {
		t.prompt[s] = prompt{p.deltas - 1, p.until}
	}
}

// sendPrompt serves the prompt followers, outside of the budget and ahead of all other writes.
func (h *hub) sendPrompt(now time.Time) {
	for s, p := range h.turns.prompt {
		expired := now.After(p.until)
		if !expired {
			h.turns.requeue(s)
			h.sendBacklog(s, true)
		}
		if expired || p.deltas <= 0 {
			delete(h.turns.prompt, s)
		}
	}
}

// hurryMaps makes all of a connection's maps prompt. The caller holds mu.
func (c *conn) hurryMaps() {
	for _, s := range c.seatSubs {
		s.hurry()
	}
}

// noteOwnChange reports whether a frame is about a change of the client's hold, holder or entry, and if so makes its maps prompt.
// The caller holds mu.
func (c *conn) noteOwnChange(f frame) (changed bool) {
	s := f.sub
	if s == nil || f.seats || !s.isSwept() && s.topic != topicHolder {
		return false
	}
	// Every page follows a holder, whose first frame only responds to the subscription.
	changed = s.responded || s.isSwept()
	s.responded = true
	if changed {
		c.hurryMaps()
	}
	return changed
}

// watchers finds the websockets on which a holder follows seats.
type watchers struct {
	count atomic.Int64 // subscriptions to seats, also of visitors

	mu       sync.RWMutex // taken before conn.mu
	byHolder map[string][]*conn
}

// Crowded reports whether followers of seats may have to wait for their turn. If not, nobody needs to call Wrote.
func (l *Server) Crowded() bool {
	return float64(l.watchers.count.Load()) > float64(l.limits.Frames)*l.limits.Tick.Seconds()
}

// Wrote says that a holder has changed seats over HTTP, or has tried to. It affects only when frames are sent.
func (l *Server) Wrote(holderID string) {
	l.watchers.mu.RLock()
	defer l.watchers.mu.RUnlock()
	for _, c := range l.watchers.byHolder[holderID] {
		c.mu.Lock()
		c.hurryMaps()
		c.mu.Unlock()
	}
}

func (s *sub) followsSeats() bool { return s.hub != nil && s.topic == topicSeats && !s.isSwept() }

// addSeatSub lets hurryMaps and Wrote find a subscription. Only the reader calls it, with following.
func (c *conn) addSeatSub(s *sub) {
	c.mu.Lock()
	c.seatSubs = append(c.seatSubs, s)
	c.mu.Unlock()
	c.server.watchers.count.Add(1)
	c.indexHolder()
}

// removeSeatSub undoes addSeatSub. The caller holds following.
func (c *conn) removeSeatSub(s *sub) {
	c.mu.Lock()
	c.seatSubs = slices.DeleteFunc(c.seatSubs, func(other *sub) bool { return other == s })
	c.mu.Unlock()
	c.server.watchers.count.Add(-1)
	if len(c.seatSubs) == 0 {
		c.server.watchers.move(c, "")
	}
}

// indexHolder files a connection that follows seats under its current holder. Only the reader calls it, with following.
func (c *conn) indexHolder() {
	if len(c.seatSubs) > 0 {
		holder, _ := dispatch.SocketHolder(engine.CallerFrom(c.ctx).Holder, c.opened, "") // "" after an error
		c.server.watchers.move(c, holder)
	}
}

// move files a connection under a holder, or under none. The caller holds c.following.
func (w *watchers) move(c *conn, holder string) {
	was := c.indexedAs
	if holder == was {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.byHolder == nil {
		w.byHolder = map[string][]*conn{}
	}
	w.byHolder[was] = slices.DeleteFunc(w.byHolder[was], func(other *conn) bool { return other == c })
	if len(w.byHolder[was]) == 0 {
		delete(w.byHolder, was)
	}
	c.indexedAs = holder
	if holder != "" {
		w.byHolder[holder] = append(w.byHolder[holder], c)
	}
}
