package live

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
)

// roomFacts is what is the same for everyone who queues for an event.
type roomFacts struct {
	shared
	revision    uint64 // 1, and one more for each change of shared, except of its message
	lobbyBehind bool   // someone in the lobby may not have been sent shared
	inLobby     int
	lobbySentAt time.Time // when the lobby was last sent a frame
}

func newRoomFacts(s shared) *roomFacts { return &roomFacts{shared: s, revision: 1, inLobby: -1} }

// shared has the facts that are sent to everybody at once when they change.
type shared struct {
	phase       string
	paused      bool
	reason      string
	nothingLeft bool
	saleOver    bool
	message     string
}

func sharedOf(p engine.Place) shared {
	return shared{p.Phase, p.Paused, p.PausedReason, p.NothingLeft, p.SaleOver, p.Message}
}

// compareFacts compares the facts in a new follower's first frame with those that the other followers have. The waiting
// room may have changed since that frame was made, or before the hub's first poll.
func (h *roomHub) compareFacts(f *ticketFollow) {
	known := h.facts[f.eventID]
	switch {
	case f.state == engine.QueueAdmitted: // these facts matter only to those who still queue
	case known == nil:
		known = newRoomFacts(f.first)
		h.facts[f.eventID], f.factsRevision = known, known.revision
	case known.shared == f.first:
		f.factsRevision = known.revision
	case f.state == engine.QueueLobby:
		known.lobbyBehind = true
	}
}

// factsRevision returns roomFacts.revision of the follower's event, 0 if its facts have not been read yet.
func (h *roomHub) factsRevision(f *ticketFollow) uint64 {
	if known := h.facts[f.eventID]; known != nil {
		return known.revision
	}
	return 0
}

// readFacts reads the place of one follower of each event, which shows the facts for all. It sends changed facts to
// those in the lobby; sweep sends them to those who wait.
func (h *roomHub) readFacts() error {
	for eventID, s := range h.oneOfEachEvent() {
		if m, ok := h.line.(mirroredLine); ok && m.Ahead(s.ticket.n) {
			continue // the frames of the others would not have these facts yet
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
		known := found[f.eventID]
		if f.state == engine.QueueLobby && (known == nil || known.ticket.state != engine.QueueLobby) || f.state == engine.QueueWaiting && known == nil {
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

// noteFacts keeps the facts that a place shows about the event's queue.
func (h *roomHub) noteFacts(eventID string, p engine.Place) {
	now := sharedOf(p)
	known := h.facts[eventID]
	if known == nil { // a follower's place has moved to this event
		known = newRoomFacts(now)
		h.facts[eventID] = known
	}
	if known.message != now.message {
		known.message, known.lobbyBehind = now.message, true
		h.sendToAll(eventID, engine.QueueWaiting, announcementFrame(eventID, p))
	}
	if known.shared != now {
		known.shared, known.lobbyBehind = now, true
		known.revision++
		h.dirty = len(h.subs)
	}
	if p.State == engine.QueueLobby {
		h.sendToLobby(eventID, known, p)
	}
}

// sendToLobby sends everyone in an event's lobby one frame. It does so at once if the facts have changed. If only the
// number of people in the lobby has changed, it waits until Timing.Crowd has passed since the last frame, or longer in a crowd.
func (h *roomHub) sendToLobby(eventID string, known *roomFacts, p engine.Place) {
	crowd := p.InLobby != known.inLobby && time.Since(known.lobbySentAt) >= max(h.server.Timing.Crowd, time.Duration(len(h.subs))*crowdPerFollower)
	if !crowd && !known.lobbyBehind {
		return
	}
	known.inLobby, known.lobbySentAt, known.lobbyBehind = p.InLobby, time.Now(), false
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
