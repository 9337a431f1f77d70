package live

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/internal/serving"
)

// roomHub polls one waiting room for its followers, the subscriptions to its tickets. A follower is dirty if it has not been
// checked since the last change, and checking the dirty ones is a sweep, which can take several ticks.
//
// An update can be delayed, but is never lost. Until it is sent, either its follower stays dirty, or h.deferred makes a later
// tick check all followers again.
type roomHub struct {
	server *Server
	line   serving.Line[engine.Place]
	ctx    context.Context
	stop   context.CancelFunc
	refs   int // guarded by Server.mu

	admissions <-chan struct{} // nil on a node; see mirroredLine

	inbox[roomOp] // emptied before anything is sent; its wake-ups are ignored

	// Only the hub's goroutine uses the remaining fields.
	subs     []*ticketSub
	next     int  // the first dirty follower in subs; the others follow it, and wrap around
	dirty    int  // at most len(subs)
	deferred bool // some follower has an update that is not due yet
	tick     uint64
	version  uint64                // the waiting room's version when the hub last reacted to a change
	facts    map[string]*roomFacts // by event, while somebody follows it
	statuses []ticketStatus        // the result of checkNext

	admissionsLeft bool // the next sweep must search for admitted followers, even without a signal
}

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
	roomEvery = 250 * time.Millisecond
	// crowdEvery is the minimum interval between two frames about how many people are in a lobby.
	crowdEvery = 2 * time.Second
	// crowdPerFollower lengthens that interval in a large lobby, so that these frames are at most 500 a second.
	crowdPerFollower = 2 * time.Millisecond
)

type roomOp struct {
	sub   *ticketSub
	leave bool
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

func (h *roomHub) closeAll(reason string) {
	h.server.mu.Lock()
	h.server.forgetRoom(h)
	h.server.mu.Unlock()
	h.handleOps()
	closeConns(h.subs, reason)
}

func (h *roomHub) handleOps() {
	for _, o := range h.take() {
		if o.leave {
			h.remove(o.sub)
		} else {
			h.add(o.sub)
		}
	}
}

// add adds a follower as dirty, because its ticket may have changed since its first frame.
func (h *roomHub) add(s *ticketSub) {
	s.index = len(h.subs)
	s.tick = h.tick
	h.compareFacts(s)

	// The follower's admission may have been signalled before it joined, and a long sweep would reach it late.
	if h.dirty > statusReadsPerTick {
		h.admissionsLeft = true
	}

	// The dirty followers must stay one range of subs, which begins at h.next.
	if h.dirty == 0 {
		h.next = len(h.subs)
	}

	extendsRange := h.next+h.dirty == len(h.subs)
	h.subs = append(h.subs, s)
	if extendsRange {
		h.dirty++
	} else {
		h.dirty = len(h.subs)
	}
}

func (h *roomHub) remove(s *ticketSub) {
	if s.index == notInHub {
		return
	}

	last := len(h.subs) - 1
	moved := h.subs[last]
	moved.index = s.index
	h.subs[s.index] = moved
	h.subs[last] = nil
	h.subs = h.subs[:last]
	s.index = notInHub

	// An unfinished sweep may already be beyond the index to which the last follower moved, so it must cover all again.
	if h.dirty > 0 {
		h.dirty = len(h.subs)
	}
}
