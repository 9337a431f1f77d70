package live

import "time"

// Under load, the subscribers to a seat map take turns at getting deltas. Buyers must still see their own changes, and the
// seats that they lost, at once. So a subscription can be "prompt": for a short time it does not wait for its turn. This
// begins when its client gets the response to an API call, when its holder writes over HTTP, and when a hold or holder that
// the client follows changes.
//
// Any goroutine may ask for this with hurry. The methods of turns and hub run on the hub's goroutine.

// hurry asks the hub to make a subscription prompt. It does not wake the hub: a hub with anything to send is awake, and an empty
// tick would delay the change that is about to come.
func (s *seatSub) hurry() {
	alreadyPosted := s.hurriedAt.Swap(time.Now().UnixNano()) != 0
	if !alreadyPosted {
		s.hub.postQuietly(op{verb: hurry, sub: s})
	}
}

const (
	// promptDeltas is how many of the hub's next versions a prompt follower gets at once. On a gateway, a write may only be in the
	// third: the mirror may have one that the hub has not read, and another may be in flight.
	promptDeltas = 3
	// promptFor is how long a follower stays prompt if fewer versions come.
	promptFor = 2 * time.Second
)

// prompt says how much longer a follower skips the wait for its turn. The first limit that is reached ends it.
type prompt struct {
	deltas int // how many more of the hub's versions it gets at once
	until  time.Time
}

// makePrompt handles the request that hurry posted. A subscription that still waits for its first seat map needs no help.
func (t *turns) makePrompt(s *seatSub) {
	hurriedAt := time.Unix(0, s.hurriedAt.Swap(0))
	if s.isFollower() {
		t.prompt[s] = prompt{deltas: promptDeltas, until: hurriedAt.Add(promptFor)}
	}
}

// countDelta counts a new version of the hub against all prompt followers.
func (t *turns) countDelta() {
	for s, left := range t.prompt {
		t.prompt[s] = prompt{left.deltas - 1, left.until}
	}
}

// sendPrompt serves the prompt followers, outside of the budget and ahead of all other writes.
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

// hurryMaps makes all of a connection's subscriptions to seats prompt. The caller holds c.mu.
func (c *conn) hurryMaps() {
	for _, s := range c.seatSubs {
		s.hurry()
	}
}

// noteOwnChange reports whether a frame is about a change of the client's own hold, waiting list entry or holder. If so, it
// makes the connection's seat maps prompt. The caller holds c.mu.
func (c *conn) noteOwnChange(f frame) (changed bool) {
	s := f.sub
	if s == nil {
		return false
	}
	switch s.subject {
	case subjectHold, subjectEntry:
		changed = true
	case subjectHolder:
		// Every page follows a holder, and the first frame about it only responds to the subscription.
		changed = s.responded
		s.responded = true
	}
	if changed {
		c.hurryMaps()
	}
	return changed
}
