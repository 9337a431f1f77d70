package live

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
)

// Some fields of a queue ticket's status are the same for everybody who queues for an event, such as whether the waiting room
// is paused. This file calls them facts. The waiting room's hub reads them from one ticket, and tells all followers, the
// subscriptions to tickets, when they change. Before the draw, tickets are in the lobby and have no position, so their
// followers all share one frame. All code here runs on the hub's goroutine.
//
// The hub is the goroutine that polls the waiting room. Several events can share one waiting room, so the hub keeps the facts for each
// event. An engine.Place is a ticket's status.

// roomFacts is the hub's record of one event's facts, and of what the lobby has been told.
type roomFacts struct {
	commonFacts
	revision    uint64    // starts at 1, and counts the changes of commonFacts other than its message
	lobbyBehind bool      // somebody in the lobby may not have the current facts
	inLobby     int       // the number of people in the lobby as last sent, or neverSent
	lobbySentAt time.Time // when the lobby was last sent a frame
}

// neverSent differs from every real size of a lobby.
const neverSent = -1

// commonFacts holds the facts that are sent to everybody at once when they change.
type commonFacts struct {
	phase       string
	paused      bool
	reason      string // why the waiting room is paused
	nothingLeft bool
	saleOver    bool
	message     string // the operator's announcement
}

// readFacts reads the facts of each event from one follower's ticket. It sends changed facts to the followers in the lobby.
// The followers who have a position get them from the next sweep, the hub's check of all tickets.
func (h *roomHub) readFacts() error {
	for eventID, s := range h.oneOfEachEvent() {
		if mirror, ok := h.line.(mirroredLine); ok && mirror.Ahead(s.number) {
			// On a gateway, this ticket may have been fetched more recently than the others. Facts read from it would be too new: the
			// frames of the other tickets would not show them yet. So wait for a later poll.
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

// oneOfEachEvent returns one follower of each event, from whose ticket the facts can be read. It forgets the facts of events
// without such a follower.
func (h *roomHub) oneOfEachEvent() map[string]*ticketSub {
	// A ticket in the lobby is preferred, because the lobby's frame is made from it. Otherwise a waiting ticket will do.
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

// noteFacts records the facts in a ticket's status, and broadcasts the facts that have changed.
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
		h.dirty = len(h.subs) // the sweep checks every follower again
	}
	if status.State == engine.QueueLobby {
		h.sendToLobby(eventID, facts, status)
	}
}

// sendToLobby sends everyone in an event's lobby one frame. It does so at once if the facts have changed. If only the
// number of people in the lobby has changed, it waits until Timing.Crowd has passed since the last frame, or longer with many
// followers.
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

// compareFacts compares the facts in a new follower's first frame with those that the other followers have. The waiting
// room may have changed since that frame was made, or before the hub's first poll.
func (h *roomHub) compareFacts(s *ticketSub) {
	facts := h.facts[s.eventID]
	switch {
	case s.state == engine.QueueAdmitted: // these facts matter only to buyers who still queue
	case facts == nil: // this is the event's first follower
		facts = newRoomFacts(s.first)
		s.factsRevision = facts.revision
		h.facts[s.eventID] = facts
	case facts.commonFacts == s.first: // the follower is up to date
		s.factsRevision = facts.revision
	case s.state == engine.QueueLobby:
		// The follower has other facts, so the lobby needs a new frame. A follower with a position needs no such step: its
		// factsRevision stays 0, which makes the sweep send it a frame.
		facts.lobbyBehind = true
	}
}

// factsRevision returns roomFacts.revision of the follower's event, 0 if its facts have not been read yet.
func (h *roomHub) factsRevision(s *ticketSub) uint64 {
	if facts := h.facts[s.eventID]; facts != nil {
		return facts.revision
	}
	return 0
}

// sendToAll sends one frame to all followers of an event whose ticket is in the given state.
func (h *roomHub) sendToAll(eventID string, state engine.QueueState, f frame) {
	for _, s := range h.subs {
		if s.state == state && s.eventID == eventID {
			s.send(f)
		}
	}
}
