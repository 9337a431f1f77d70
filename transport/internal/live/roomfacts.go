package live

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
)

// roomFacts is a room hub's record of the "facts" of an event: the fields of a queue ticket's place that are equal for everyone
// who queues for it. The hub reads them from one ticket, and broadcasts changes to the other followers (subscriptions to
// tickets). Before the draw, tickets are in the lobby and have no position, so all of them can share one frame.
type roomFacts struct {
	commonFacts
	revision    uint64    // starts at 1, and counts the changes of commonFacts other than its message
	lobbyBehind bool      // someone in the lobby may not have the current facts
	inLobby     int       // the size of the lobby as last sent; -1 before the first frame
	lobbySentAt time.Time // when the lobby was last sent a frame
}

func newRoomFacts(s commonFacts) *roomFacts {
	return &roomFacts{commonFacts: s, revision: 1, inLobby: -1}
}

// commonFacts has the facts that are sent to everybody at once when they change.
type commonFacts struct {
	phase       string
	paused      bool
	reason      string // why the waiting room is paused
	nothingLeft bool
	saleOver    bool
	message     string // the operator's announcement
}

func commonFactsOf(p engine.Place) commonFacts {
	return commonFacts{p.Phase, p.Paused, p.PausedReason, p.NothingLeft, p.SaleOver, p.Message}
}

// compareFacts compares the facts in a new follower's first frame with those that the other followers have. The waiting
// room may have changed since that frame was made, or before the hub's first poll.
func (h *roomHub) compareFacts(f *ticketFollow) {
	facts := h.facts[f.eventID]
	switch {
	case f.state == engine.QueueAdmitted: // these facts matter only to those who still queue
	case facts == nil:
		facts = newRoomFacts(f.first)
		f.factsRevision = facts.revision
		h.facts[f.eventID] = facts
	case facts.commonFacts == f.first:
		f.factsRevision = facts.revision
	case f.state == engine.QueueLobby:
		facts.lobbyBehind = true
	}
}

// factsRevision returns roomFacts.revision of the follower's event, 0 if its facts have not been read yet.
func (h *roomHub) factsRevision(f *ticketFollow) uint64 {
	if facts := h.facts[f.eventID]; facts != nil {
		return facts.revision
	}
	return 0
}

// readFacts reads the place of one follower of each event, which shows the facts for all. It sends changed facts to
// those in the lobby; roomHub.sweep sends them to those who have a position in the line.
func (h *roomHub) readFacts() error {
	for eventID, s := range h.oneOfEachEvent() {
		if m, ok := h.line.(mirroredLine); ok && m.Ahead(s.ticket.n) {
			continue // on a gateway this place may be newer than the others, whose frames would lack these facts
		}
		p, err := h.line.Place(h.ctx, s.ticket.n)
		if errors.Is(err, engine.ErrUnknownTicket) {
			continue // sweep tells the follower
		}
		if err != nil {
			return err
		}
		if p.State != s.ticket.state {
			continue // sweep sends it the new state, and the next poll reads another follower's place
		}
		h.noteFacts(eventID, p)
	}
	return nil
}

// oneOfEachEvent returns one follower of each event: one in the lobby if possible, otherwise one that waits. It forgets
// the facts of events without such a follower.
func (h *roomHub) oneOfEachEvent() map[string]*sub {
	found := make(map[string]*sub, len(h.facts))
	for _, s := range h.subs {
		f := s.ticket
		facts := found[f.eventID]
		if f.state == engine.QueueLobby && (facts == nil || facts.ticket.state != engine.QueueLobby) || f.state == engine.QueueWaiting && facts == nil {
			found[f.eventID] = s
		}
	}
	for eventID := range h.facts {
		if found[eventID] == nil {
			delete(h.facts, eventID)
		}
	}
	return found
}

// noteFacts records the facts in p, and broadcasts those that have changed.
func (h *roomHub) noteFacts(eventID string, p engine.Place) {
	current := commonFactsOf(p)
	facts := h.facts[eventID]
	if facts == nil { // a follower's place has moved to this event
		facts = newRoomFacts(current)
		h.facts[eventID] = facts
	}
	if facts.message != current.message {
		facts.message = current.message
		facts.lobbyBehind = true
		h.sendToAll(eventID, engine.QueueWaiting, announcementFrame(eventID, p))
	}
	if facts.commonFacts != current {
		facts.commonFacts = current
		facts.lobbyBehind = true
		facts.revision++
		h.dirty = len(h.subs) // the sweep checks every follower again
	}
	if p.State == engine.QueueLobby {
		h.sendToLobby(eventID, facts, p)
	}
}

// sendToLobby sends everyone in an event's lobby one frame. It does so at once if the facts have changed. If only the
// number of people in the lobby has changed, it waits until Timing.Crowd has passed since the last frame, or longer with many
// followers.
func (h *roomHub) sendToLobby(eventID string, facts *roomFacts, p engine.Place) {
	countIsDue := p.InLobby != facts.inLobby && time.Since(facts.lobbySentAt) >= max(h.server.Timing.Crowd, time.Duration(len(h.subs))*crowdPerFollower)
	if !countIsDue && !facts.lobbyBehind {
		return
	}
	facts.inLobby = p.InLobby
	facts.lobbySentAt = time.Now()
	facts.lobbyBehind = false
	h.sendToAll(eventID, engine.QueueLobby, lobbyFrame(p))
}

// sendToAll sends one frame to all followers of an event whose ticket is in a state.
func (h *roomHub) sendToAll(eventID string, state engine.QueueState, f frame) {
	for _, s := range h.subs {
		if s.ticket.state == state && s.ticket.eventID == eventID {
			h.send(s, f)
		}
	}
}
