package live

import (
	"time"

	"github.com/usherhq/usher/engine"
)

// How often a waiting client is sent its new position, in ticks of the room hub (four a second): more often near the front.
// Clients far back are spread over the ticks by ticket number, so that their frames are not all sent at once.
const (
	ticksAtOnce  = 1
	ticksSecond  = 4
	ticksFive    = 20
	ticksFifteen = 60 // also for changes other than the position: the pace, the estimate
)

func ticksBetween(position int) uint64 {
	switch {
	case position <= 100:
		return ticksAtOnce
	case position <= 1_000:
		return ticksSecond
	case position <= 10_000:
		return ticksFive
	}
	return ticksFifteen
}

// milestones are in the order in which a client reaches them.
var milestones = []struct {
	position int
	name     string
}{{1_000, "next_1000"}, {100, "next_100"}, {10, "next_10"}, {1, "next"}}

// ticketFollow is the part of a subscription that follows a queue ticket. Once the subscription is posted to a hub,
// only the hub's goroutine uses it.
type ticketFollow struct {
	hub    *roomHub
	ticket string
	n      uint32 // the ticket's number in its waiting room
	index  int    // in the hub's subs; -1 if it is not there

	// What the client was last sent.
	eventID        string
	state          engine.QueueState
	position       int
	guaranteed     uint16 // at most the highest limit per holder
	sessionStarted bool
	expires        time.Time
	token          string
	holdID         string
	stamp          uint64      // see stampOf
	crossedSoFar   int         // how many milestones the client has reached
	tick           uint64      // the hub's tick of the last frame
	version        uint64      // the waiting room's version at the last frame
	factsRevision  uint64      // roomFacts.revision of the facts that the client has; 0 if it has others
	first          commonFacts // the facts in its first frame
}

// verdict is what the hub must do after it has checked a ticket.
type verdict uint8

const (
	nothingNew   verdict = iota // the client has everything
	later                       // something is new, but not due yet
	maybeStarted                // admitted: the session may have begun or been prolonged, or its hold been replaced
	sendNow
)

// compare compares how a ticket stands with what its client was last sent. sendToLobby serves the clients in the lobby.
func (f *ticketFollow) compare(state engine.QueueState, position int, facts, version, tick uint64) verdict {
	switch {
	case state != f.state:
		return sendNow
	case state == engine.QueueLobby:
		return nothingNew
	case state == engine.QueueAdmitted:
		return f.verdictWhenDue(version == f.version, f.periodEnded(tick, ticksSecond), maybeStarted)
	case f.position == 0 && position > 0: // it was deferred, and has got a place
		return sendNow
	case facts != f.factsRevision || f.milestonesAt(position) > f.crossedSoFar:
		return sendNow
	case position != f.position:
		return f.verdictWhenDue(false, f.periodEnded(tick, ticksBetween(position)), sendNow)
	}
	return f.verdictWhenDue(version == f.version, f.periodEnded(tick, ticksFifteen), sendNow)
}

func (f *ticketFollow) verdictWhenDue(nothing, due bool, v verdict) verdict {
	switch {
	case nothing:
		return nothingNew
	case !due:
		return later
	}
	return v
}

// periodEnded reports whether a period has ended since the client's last frame. The periods of different tickets end in
// different ticks.
func (f *ticketFollow) periodEnded(tick, period uint64) bool {
	offset := uint64(f.n) % period
	return (tick+offset)/period != (f.tick+offset)/period
}

// milestonesAt returns how many milestones a position has reached.
func (f *ticketFollow) milestonesAt(position int) int {
	n := 0
	for n < len(milestones) && position >= 1 && position <= milestones[n].position {
		n++
	}
	return n
}

// noteSent records what the client is being sent. It returns the milestone that the client reaches with it, "" if there
// is none.
func (f *ticketFollow) noteSent(p engine.Place) (milestone string) {
	position := 0
	if p.Position != nil {
		position = *p.Position
	}
	if near := f.milestonesAt(position); near > f.crossedSoFar {
		// The first frame only gives the position, and reaches no milestone.
		if f.position > 0 {
			milestone = milestones[near-1].name
		}
		f.crossedSoFar = near
	}
	f.eventID = p.EventID
	f.state = p.State
	f.position = position
	f.holdID = p.HoldID
	f.sessionStarted = p.SessionStarted
	f.token = p.AdmissionToken
	f.expires = time.Time{}
	if p.Guaranteed != nil {
		f.guaranteed = uint16(*p.Guaranteed)
	}
	if p.ExpiresAt != nil {
		f.expires = *p.ExpiresAt
	}
	return milestone
}

// differs reports whether p has something that an admitted client was not sent yet.
func (f *ticketFollow) differs(p engine.Place) bool {
	return p.State != f.state || p.SessionStarted != f.sessionStarted || p.AdmissionToken != f.token || p.HoldID != f.holdID ||
		p.ExpiresAt != nil && !p.ExpiresAt.Equal(f.expires) || p.Guaranteed != nil && *p.Guaranteed != int(f.guaranteed)
}

// ended reports whether a ticket in this state can never change again.
func ended(state engine.QueueState) bool {
	return state != engine.QueueLobby && state != engine.QueueWaiting && state != engine.QueueAdmitted
}
