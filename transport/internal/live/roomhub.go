package live

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

const (
	// roomEvery is the polling interval of a waiting room.
	roomEvery = 250 * time.Millisecond
	// crowdEvery is the minimum interval between two frames about how many are in a lobby.
	crowdEvery = 2 * time.Second
	// crowdPerFollower lengthens it, so that these frames are at most 500 a second.
	crowdPerFollower = 2 * time.Millisecond
)

// roomHub tells the followers of one waiting room's tickets their tickets' state. One goroutine polls the waiting room
// several times a second, and checks all followers after changes. Invariant between ticks: a follower that has not
// been sent everything up to version is one of the dirty ones, which begin at next, or its update is not due yet and deferred is
// true.
type roomHub struct {
	server *Server
	line   backend.Line
	ctx    context.Context
	stop   context.CancelFunc
	refs   int // guarded by Server.mu

	admissions <-chan struct{} // see mirroredLine; nil on a node

	inbox[roomOp] // read before the hub sends anything, so requests need not wake it

	// Used only by the hub's goroutine.
	subs     []*sub // followers whose ticket may still change
	next     int    // index of the follower to check next
	dirty    int    // how many followers have not been checked since the last change, <= len(subs)
	deferred bool   // some update is not due yet
	tick     uint64
	version  uint64
	facts    map[string]*roomFacts // by event; kept while someone follows the event
	statuses []ticketStatus        // reused by checkNext

	admissionsLeft bool // the next sweep must search for admitted followers, even without a signal
}

// roomOp adds a follower to the hub or removes one.
type roomOp struct {
	sub   *sub
	leave bool // false: the follower joins
}

func newRoomHub(l *Server, line backend.Line) *roomHub {
	h := &roomHub{server: l, line: line, inbox: newInbox[roomOp](), facts: map[string]*roomFacts{}}
	if m, ok := line.(mirroredLine); ok {
		h.admissions = m.Admissions()
	}
	// The hub reads this replica's memory, even while there is no leader.
	h.ctx, h.stop = context.WithCancel(engine.WithConsistency(l.ctx, engine.Local))
	return h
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

// closeAll closes the websockets of all followers, because this hub will send nothing more.
func (h *roomHub) closeAll(reason string) {
	h.server.mu.Lock()
	h.server.forgetRoom(h)
	h.server.mu.Unlock()
	h.handleOps()
	for _, s := range h.subs {
		s.conn.close(CloseRestart, reason)
	}
}

func (h *roomHub) handleOps() {
	for _, o := range h.take() {
		if o.leave {
			h.remove(o.sub)
			continue
		}
		f := o.sub.ticket
		f.index = len(h.subs)
		f.tick = h.tick
		h.compareFacts(f)
		h.add(o.sub)
	}
}

// add adds a follower as a dirty one, since its ticket may have changed after its first frame.
func (h *roomHub) add(s *sub) {
	if h.dirty == 0 {
		h.next = len(h.subs)
	}
	h.admissionsLeft = h.admissionsLeft || h.dirty > placesPerTick // its signal may have come before it
	h.subs = append(h.subs, s)
	h.dirty++
	if h.next+h.dirty != len(h.subs) { // the dirty ones must be adjacent
		h.dirty = len(h.subs)
	}
}

// remove removes a follower, if the hub has it.
func (h *roomHub) remove(s *sub) {
	i := s.ticket.index
	last := len(h.subs) - 1
	if i < 0 {
		return
	}
	h.subs[i] = h.subs[last]
	h.subs[i].ticket.index = i
	h.subs[last] = nil
	h.subs = h.subs[:last]
	s.ticket.index = -1
	h.dirty = min(h.dirty, last)
	if h.dirty > 0 { // next may have passed the follower that moved
		h.dirty = last
	}
}
