package live

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

// A roomHub is the goroutine that serves all subscribers to the queue tickets of one waiting room. It polls the waiting room
// several times a second; each poll is a tick. After a change it must check every follower's ticket, which in a large crowd
// takes several ticks. A follower is a subscription to one ticket. It is dirty if it has not been checked since the last
// change, and checking the dirty followers is called a sweep. A gateway is a server that mirrors a node's waiting room.

// roomHub sends the followers of one waiting room the updates of their tickets. An update can be delayed, but is never lost. Until it is
// sent, either its follower stays dirty, or h.deferred is set, which makes a later tick check all followers again.
type roomHub struct {
	server *Server
	line   serving.Line[engine.Place] // the waiting room's queue
	ctx    context.Context
	stop   context.CancelFunc // ends ctx, and with it the goroutine
	refs   int                // how many subscriptions use the hub; guarded by Server.mu

	admissions <-chan struct{} // on a gateway, signals that followed tickets have been admitted; nil on a node

	inbox[roomOp] // followers that join or leave; the hub empties it before it sends anything, and ignores its wake-ups

	// Only the hub's goroutine uses the remaining fields. A sweep works through the dirty followers, in a ring.
	subs     []*ticketSub          // the followers whose ticket may still change
	next     int                   // the index in subs of the first dirty follower; the others follow it, and wrap around
	dirty    int                   // how many followers are dirty; at most len(subs)
	deferred bool                  // some follower has an update that is not due yet
	tick     uint64                // counts the polls
	version  uint64                // the waiting room's version when the hub last reacted to a change
	facts    map[string]*roomFacts // what all tickets of an event share, by event; kept while somebody follows the event
	statuses []ticketStatus        // the result of checkNext, which reuses the array

	admissionsLeft bool // the next sweep must search for admitted followers, even without a signal
}

// run is the hub's goroutine. It ends with the last follower, or when the engine closes.
func (h *roomHub) run() {
	defer h.stop()
	ticker := time.NewTicker(h.server.Timing.Room)
	defer ticker.Stop()
	for {
		select {
		case <-h.ctx.Done():
			return
		case <-h.server.backend.Done():
			h.closeAll(reasonClosing)
			return
		case <-h.admissions:
			// Admitted buyers are told at once, between two ticks.
			h.handleOps()
			_, _ = h.sendAdmissions() // the next tick tries again, and reports an error
			continue
		case <-ticker.C:
		}

		// Poll the waiting room. After an error, back off and try again.
		h.handleOps()
		err := h.advance()
		if errors.Is(err, engine.ErrClosed) {
			h.closeAll(reasonClosing)
			return
		}
		if err != nil && h.ctx.Err() == nil {
			h.server.log.Warn("a waiting room could not be read", "error", err)
			h.dirty = len(h.subs) // check all followers again: some were not sent their update
			if !wait(h.ctx, hubRetry) {
				return
			}
		}
	}
}

const (
	// roomEvery is the polling interval of a waiting room.
	roomEvery = 250 * time.Millisecond
	// crowdEvery is the minimum interval between two frames about how many people are in a lobby.
	crowdEvery = 2 * time.Second
	// crowdPerFollower lengthens that interval in a large lobby, so that these frames are at most 500 a second.
	crowdPerFollower = 2 * time.Millisecond
)

// roomOp adds a follower to the hub or removes one.
type roomOp struct {
	sub   *ticketSub
	leave bool // if false, the follower joins
}

func newRoomHub(l *Server, line serving.Line[engine.Place]) *roomHub {
	h := &roomHub{server: l, line: line, inbox: newInbox[roomOp](), facts: map[string]*roomFacts{}}
	if mirror, ok := line.(mirroredLine); ok {
		h.admissions = mirror.Admissions()
	}
	// The hub reads this replica's memory, even while there is no leader.
	h.ctx, h.stop = context.WithCancel(engine.WithConsistency(l.ctx, engine.Local))
	return h
}

// closeAll closes the websockets of all followers, because this hub will send nothing more.
func (h *roomHub) closeAll(reason string) {
	h.server.mu.Lock()
	h.server.forgetRoom(h)
	h.server.mu.Unlock()
	h.handleOps()
	closeConns(h.subs, reason)
}

// handleOps adds and removes the followers that are in the inbox.
func (h *roomHub) handleOps() {
	for _, o := range h.take() {
		if o.leave {
			h.remove(o.sub)
		} else {
			h.add(o.sub)
		}
	}
}

// add adds a follower. It is dirty, because its ticket may have changed since its first frame.
func (h *roomHub) add(s *ticketSub) {
	s.index = len(h.subs)
	s.tick = h.tick
	// Check whether the follower's first frame still agrees with what all tickets share, such as a pause.
	h.compareFacts(s)

	// The follower's admission may have been signalled before it joined. If more followers are dirty than one tick can serve, the
	// sweep would reach it late, so ask for a search for admitted followers.
	if h.dirty > statusReadsPerTick {
		h.admissionsLeft = true
	}

	// The dirty followers must be one range of subs, which begins at h.next. If there are none, the range begins with the new follower.
	if h.dirty == 0 {
		h.next = len(h.subs)
	}

	// The new follower goes to the end. It can extend the range only if the range ends there. Otherwise all followers become dirty.
	extendsRange := h.next+h.dirty == len(h.subs)
	h.subs = append(h.subs, s)
	if extendsRange {
		h.dirty++
	} else {
		h.dirty = len(h.subs)
	}
}

// remove removes a follower, if the hub has it.
func (h *roomHub) remove(s *ticketSub) {
	if s.index == notInHub {
		return
	}

	// Fill the gap with the last follower.
	last := len(h.subs) - 1
	moved := h.subs[last]
	moved.index = s.index
	h.subs[s.index] = moved
	h.subs[last] = nil
	h.subs = h.subs[:last]
	s.index = notInHub

	// An unfinished sweep may already be beyond the index to which that follower moved, so it must cover all again.
	if h.dirty > 0 {
		h.dirty = len(h.subs)
	}
}
