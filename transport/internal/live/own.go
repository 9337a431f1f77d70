package live

import "time"

// Although followers take turns under load, buyers must see their own changes, and the seats that they lost, at once. So a
// follower is "prompt" for a short time, and skips the wait, after an API call, after its buyer's write over HTTP, and after a
// change of a followed hold or holder.

// hurry asks the hub to make a subscription prompt. Any goroutine may call it. It does not wake the hub: a tick could then begin
// before the change of seats has arrived, and the change would wait for the next tick.
func (s *seatSub) hurry() {
	alreadyPosted := s.hurriedAt.Swap(time.Now().UnixNano()) != 0
	if !alreadyPosted {
		s.hub.postQuietly(op{verb: hurry, sub: s})
	}
}

const (
	// promptDeltas is how many deltas a prompt follower gets at once. On a gateway, the buyer's change may come only with the
	// third: the mirror may hold one unread delta, and a second may be on its way from the node.
	promptDeltas = 3
	// promptFor is how long a follower stays prompt if fewer versions come.
	promptFor = 2 * time.Second
)

type prompt struct {
	deltas int
	until  time.Time
}

func (t *turns) makePrompt(s *seatSub) {
	hurriedAt := time.Unix(0, s.hurriedAt.Swap(0))
	if s.isFollower() {
		t.prompt[s] = prompt{deltas: promptDeltas, until: hurriedAt.Add(promptFor)}
	}
}

func (t *turns) countDelta() {
	for s, left := range t.prompt {
		t.prompt[s] = prompt{deltas: left.deltas - 1, until: left.until}
	}
}

// sendPrompt serves the prompt followers outside of the budget for frames, and ahead of all other writes.
func (h *hub) sendPrompt(now time.Time) {
	for s, left := range h.turns.prompt {
		expired := now.After(left.until)
		if !expired {
			h.turns.requeue(s)
			h.sendBacklog(s, atOnce)
		}
		if expired || left.deltas <= 0 {
			delete(h.turns.prompt, s)
		}
	}
}

// hurryMaps requires c.mu.
func (c *conn) hurryMaps() {
	for _, s := range c.seatSubs {
		s.hurry()
	}
}

// noteOwnChange reports whether a frame is about the client's own hold, entry or holder, and then makes its seat maps prompt. The
// caller holds c.mu.
func (c *conn) noteOwnChange(f frame) (changed bool) {
	s := f.sub
	if s == nil {
		return false
	}
	switch s.subject {
	case subjectHold, subjectEntry:
		changed = true
	case subjectHolder:
		// The first frame about a holder only responds to the subscription.
		changed = s.responded
		s.responded = true
	}
	if changed {
		c.hurryMaps()
	}
	return changed
}
