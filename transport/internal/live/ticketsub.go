package live

import (
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/scope"
)

// ticketSub is a subscription to a queue ticket. Once it has been posted to its hub, only the hub's goroutine uses index and
// the fields after it.
type ticketSub struct {
	sub
	hub     *roomHub
	ticket  string
	number  uint32
	foreign bool // the client is not the ticket's holder, and only watches
	index   int  // in the hub's subs, or notInHub

	// What the client was last sent.
	eventID        string
	state          engine.QueueState
	position       int    // 1 is the front; 0 if the ticket has no position
	guaranteed     uint16 // how many tickets the buyer is guaranteed; at most the highest limit per holder
	sessionStarted bool
	expires        time.Time
	token          string
	holdID         string
	stamp          uint64 // changes with the ticket's details, such as its request for seats
	crossedSoFar   int    // milestones reached

	// The hub's state at the client's last frame.
	tick          uint64
	version       uint64
	factsRevision uint64 // the roomFacts.revision that the client has; 0 if it has other facts
	first         commonFacts
}

// notInHub is the index of a subscription that its hub has not added yet, or has removed.
const notInHub = -1

// shown returns what the client may see of its ticket's status.
func (s *ticketSub) shown(status engine.Place) engine.Place {
	if s.foreign {
		return scope.Watched(status)
	}
	return status
}

type verdict uint8

const (
	nothingNew      verdict = iota
	later                   // something is new, but not due yet
	sendIfDifferent         // the buyer is admitted, and the session may have begun or been prolonged, or its hold been replaced
	sendNow
)

func (s *ticketSub) compare(state engine.QueueState, position int, factsRevision, version, tick uint64) verdict {
	roomChanged := version != s.version
	switch {
	case state != s.state:
		return sendNow
	case state == engine.QueueLobby:
		return nothingNew // see roomHub.sendToLobby
	case state == engine.QueueAdmitted && !roomChanged:
		return nothingNew
	case state == engine.QueueAdmitted:
		return s.whenDue(sendIfDifferent, tick, everySecond)

	case s.position == 0 && position > 0: // the ticket was held back without a position, and has now been given one
		return sendNow
	case factsRevision != s.factsRevision || milestonesAt(position) > s.crossedSoFar:
		return sendNow
	case position != s.position:
		return s.whenDue(sendNow, tick, ticksBetween(position))
	case roomChanged:
		return s.whenDue(sendNow, tick, everyFifteenSeconds)
	}
	return nothingNew
}

// The intervals at which a waiting client is sent its new position, in ticks of 250 ms.
const (
	everyTick           = 1
	everySecond         = 4
	everyFiveSeconds    = 20
	everyFifteenSeconds = 60 // also for changes other than the position, such as the rate and the estimated wait
)

func ticksBetween(position int) uint64 {
	switch {
	case position <= 100:
		return everyTick
	case position <= 1_000:
		return everySecond
	case position <= 10_000:
		return everyFiveSeconds
	}
	return everyFifteenSeconds
}

// milestones are the positions that a client is told of at once, in the order in which it reaches them.
var milestones = []struct {
	position int
	name     string
}{{1_000, "next_1000"}, {100, "next_100"}, {10, "next_10"}, {1, "next"}}

// whenDue returns action if a period has ended since the client's last frame. Each ticket's periods are shifted by its number,
// which spreads a crowd's frames over the ticks.
func (s *ticketSub) whenDue(action verdict, tick, period uint64) verdict {
	offset := uint64(s.number) % period
	inSamePeriod := (tick+offset)/period == (s.tick+offset)/period
	if inSamePeriod {
		return later
	}
	return action
}

func milestonesAt(position int) int {
	reached := 0
	for reached < len(milestones) && position >= 1 && position <= milestones[reached].position {
		reached++
	}
	return reached
}

// noteSent records what the client is being sent. It returns the milestone that the client reaches with it, or "".
func (s *ticketSub) noteSent(status engine.Place) (milestone string) {
	position := 0
	if status.Position != nil {
		position = *status.Position
	}
	if reached := milestonesAt(position); reached > s.crossedSoFar {
		// The first frame only gives the position, and reaches no milestone.
		if s.position > 0 {
			milestone = milestones[reached-1].name
		}
		s.crossedSoFar = reached
	}
	s.eventID = status.EventID
	s.state = status.State
	s.position = position
	s.holdID = status.HoldID
	s.sessionStarted = status.SessionStarted
	s.token = status.AdmissionToken
	s.expires = time.Time{}
	if status.Guaranteed != nil {
		s.guaranteed = uint16(*status.Guaranteed)
	}
	if status.ExpiresAt != nil {
		s.expires = *status.ExpiresAt
	}
	return milestone
}

func (s *ticketSub) differs(status engine.Place) bool {
	sessionChanged := status.State != s.state || status.SessionStarted != s.sessionStarted || status.AdmissionToken != s.token
	expiryChanged := status.ExpiresAt != nil && !status.ExpiresAt.Equal(s.expires)
	guaranteeChanged := status.Guaranteed != nil && *status.Guaranteed != int(s.guaranteed)
	holdChanged := status.HoldID != s.holdID
	return sessionChanged || expiryChanged || guaranteeChanged || holdChanged
}

// ended reports whether a ticket in this state can never change again.
func ended(state engine.QueueState) bool {
	return state != engine.QueueLobby && state != engine.QueueWaiting && state != engine.QueueAdmitted
}
