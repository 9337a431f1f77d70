package live

import "time"

// Under load, the followers of a seat map, the subscriptions that get its changes as deltas, take turns at being served. Buyers must
// still see their own changes, and the seats that they lost, at once. So a follower can be "prompt": for a short time it does not
// wait for its turn. This begins when its client gets the response to an API call, when its buyer writes over HTTP, and when a hold
// or holder that the client follows changes.
//
// Any goroutine may ask for this with hurry. The methods of turns and hub run on the event's hub, the goroutine that serves its
// subscribers in ticks.

// hurry asks the hub to make a subscription prompt. It does not wake the hub, because the change of seats will do that. Waking it now could
// start a tick before the change has arrived. The change would then have to wait for the minimum interval between two ticks.
func (s *seatSub) hurry() {
	// hurriedAt is nonzero while a request is in the hub's inbox. A further call only updates the time.
	alreadyPosted := s.hurriedAt.Swap(time.Now().UnixNano()) != 0
	if !alreadyPosted {
		s.hub.postQuietly(op{verb: hurry, sub: s})
	}
}

const (
	// promptDeltas is how many of the hub's next deltas a prompt follower gets at once. On a gateway, a server that mirrors a node,
	// the buyer's change may arrive only with the third delta: the mirror may hold one delta that the hub has not read yet, and a
	// second may be on its way from the node.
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
		t.prompt[s] = prompt{deltas: left.deltas - 1, until: left.until}
	}
}

// sendPrompt sends the prompt followers the changes that they lack, outside of the server's budget for frames and ahead of all other
// writes. It then ends the promptness that has run out.
func (h *hub) sendPrompt(now time.Time) {
	for s, left := range h.turns.prompt {
		expired := now.After(left.until)
		if !expired {
			// Move the follower to the back of the queue for turns, and send it all changes since its version.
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
