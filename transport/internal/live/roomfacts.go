package live

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
)

// Facts are the fields of a ticket's status that are the same for all who queue for an event, such as a pause. The hub reads them
// from one ticket of each event, since events can share a waiting room. Before the draw, tickets are in the lobby and have no
// position, so their followers share one frame.

type roomFacts struct {
	commonFacts
	revision    uint64 // starts at 1, and counts the changes of commonFacts other than its message
	lobbyBehind bool   // somebody in the lobby may not have the current facts
	inLobby     int    // as last sent, or neverSent
	lobbySentAt time.Time
}

const neverSent = -1

// commonFacts holds the facts that are sent to everybody at once when they change.
type commonFacts struct {
	phase       string
	paused      bool
	reason      string
	nothingLeft bool
	saleOver    bool
	message     string
}

// readFacts sends changed facts to the lobby. Followers with a position get them from the next sweep.
func (h *roomHub) readFacts() error {
	for eventID, s := range h.oneOfEachEvent() {
		if mirror, ok := h.line.(mirroredLine); ok && mirror.Ahead(s.number) {
			// On a gateway, this ticket may be newer than the others, whose frames would not show its facts yet.
			continue
		}
		status, err := h.line.Place(h.ctx, s.number)
		if errors.Is(err, engine.ErrUnknownTicket) {
			continue // sweep tells the follower
		}
		if err != nil {
			return err
		}
		if status.State != s.state {
			continue // sweep sends it the new state, and the next poll reads another follower's ticket
		}
		h.noteFacts(eventID, status)
	}
	return nil
}

// oneOfEachEvent returns a follower of each event, from whose ticket the facts can be read. It forgets the facts of other events.
func (h *roomHub) oneOfEachEvent() map[string]*ticketSub {
	// A ticket in the lobby is preferred, because the lobby's frame is made from it.
	samples := make(map[string]*ticketSub, len(h.facts))
	for _, s := range h.subs {
		sample := samples[s.eventID]
		hasLobbySample := sample != nil && sample.state == engine.QueueLobby
		isFirstInLobby := s.state == engine.QueueLobby && !hasLobbySample
		isFirstWaiting := s.state == engine.QueueWaiting && sample == nil
		if isFirstInLobby || isFirstWaiting {
			samples[s.eventID] = s
		}
	}

	for eventID := range h.facts {
		if samples[eventID] == nil {
			delete(h.facts, eventID)
		}
	}
	return samples
}

func (h *roomHub) noteFacts(eventID string, status engine.Place) {
	current := commonFactsOf(status)
	facts := h.facts[eventID]
	if facts == nil { // a follower's ticket has moved to this event
		facts = newRoomFacts(current)
		h.facts[eventID] = facts
	}

	// A new message from the operator needs only one shared frame for all who wait.
	if facts.message != current.message {
		facts.message = current.message
		facts.lobbyBehind = true
		h.sendToAll(eventID, engine.QueueWaiting, announcementFrame(eventID, status))
	}

	// Any other change gives each waiting follower a frame of its own.
	if facts.commonFacts != current {
		facts.commonFacts = current
		facts.lobbyBehind = true
		facts.revision++
		h.dirty = len(h.subs)
	}
	if status.State == engine.QueueLobby {
		h.sendToLobby(eventID, facts, status)
	}
}

// sendToLobby sends changed facts at once, but a changed number of people only at intervals.
func (h *roomHub) sendToLobby(eventID string, facts *roomFacts, status engine.Place) {
	interval := max(h.server.Timing.Crowd, time.Duration(len(h.subs))*crowdPerFollower)
	countIsDue := status.InLobby != facts.inLobby && time.Since(facts.lobbySentAt) >= interval
	if !countIsDue && !facts.lobbyBehind {
		return
	}
	facts.inLobby = status.InLobby
	facts.lobbySentAt = time.Now()
	facts.lobbyBehind = false
	h.sendToAll(eventID, engine.QueueLobby, lobbyFrame(status))
}

func newRoomFacts(facts commonFacts) *roomFacts {
	return &roomFacts{commonFacts: facts, revision: 1, inLobby: neverSent}
}

func commonFactsOf(status engine.Place) commonFacts {
	return commonFacts{
		phase:       status.Phase,
		paused:      status.Paused,
		reason:      status.PausedReason,
		nothingLeft: status.NothingLeft,
		saleOver:    status.SaleOver,
		message:     status.Message,
	}
}

// compareFacts compares the facts in a new follower's first frame with the hub's. The waiting room may have changed since that frame.
func (h *roomHub) compareFacts(s *ticketSub) {
	facts := h.facts[s.eventID]
	switch {
	case s.state == engine.QueueAdmitted: // these facts matter only to buyers who still queue
	case facts == nil:
		facts = newRoomFacts(s.first)
		s.factsRevision = facts.revision
		h.facts[s.eventID] = facts
	case facts.commonFacts == s.first:
		s.factsRevision = facts.revision
	case s.state == engine.QueueLobby:
		// A follower with a position needs no case: its factsRevision stays 0, which makes the sweep send it a frame.
		facts.lobbyBehind = true
	}
}

func (h *roomHub) factsRevision(s *ticketSub) uint64 {
	if facts := h.facts[s.eventID]; facts != nil {
		return facts.revision
	}
	return 0
}

func (h *roomHub) sendToAll(eventID string, state engine.QueueState, f frame) {
	for _, s := range h.subs {
		if s.state == state && s.eventID == eventID {
			s.send(f)
		}
	}
}
