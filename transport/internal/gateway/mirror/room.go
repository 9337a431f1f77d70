package mirror

import (
	"context"
	"hash/maphash"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/progress"
	"github.com/usherhq/usher/internal/serving"
)

// This file holds a gateway's in-memory copy of one waiting room, for the queue tickets that its clients follow. Each subscription
// is a follower, known by a handle. The room's progress document says how far the line has moved, and most followers' positions are
// computed from it. The hub, which sends positions to websockets, reads them through the methods here, and never waits for the
// upstream.
//
// Before a room opens, its tickets wait in the lobby. A draw then gives each of them a position in the line.

// room is the mirror of one waiting room. It is a serving.Line[engine.Place], whose parameters n are the handles that add returns.
type room struct {
	mirror *Rooms
	id     string
	ctx    context.Context // ends when the last follower has left
	stop   context.CancelFunc
	pacing atomic.Bool // a background fetch of positions that are not urgent is in flight
	// admissions wakes the hub when followers have been admitted. Its buffer holds one signal.
	admissions chan struct{}

	mu sync.Mutex // guards the following fields; never held during a call to the upstream

	// These fields hold the subscriptions.
	followers map[uint32]*ticketFollower // by handle
	admitted  map[uint32]*ticketFollower // the followers whose tickets are admitted
	handles   uint32                     // the last handle that was given out
	revision  uint64                     // grows whenever a position may have changed, so that the hub reads them again

	// These fields hold what the upstream last said about the whole room.
	doc    *progress.Document // nil until the first poll
	origin origin             // doc's epoch and basis; when either changes, all positions may be outdated
	lobby  int                // the last size of the lobby before it was empty
	skew   time.Duration      // the upstream's clock minus this one

	// These fields steer the polling. The room's version on the upstream grows with its changes.
	since     uint64 // the version after which the next poll asks for changes
	lookingUp bool   // positions are being read from the published result of the draw
	unsettled bool   // the next poll must check which followers are outdated, even if it reports no change
}

func newRoom(m *Rooms, id string) *room {
	r := &room{
		mirror: m, id: id, admissions: make(chan struct{}, 1),
		followers: map[uint32]*ticketFollower{}, admitted: map[uint32]*ticketFollower{}, since: never,
	}
	r.ctx, r.stop = context.WithCancel(m.ctx)
	return r
}

// add adds a follower for a queue ticket whose position has just been fetched, and returns the follower's handle.
func (r *room) add(ticket string, found *FoundPosition) uint32 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.handles++
	for r.followers[r.handles] != nil { // after an overflow, skip the handles that are still in use
		r.handles++
	}
	f := &ticketFollower{ticket: ticket, handle: r.handles}
	r.followers[f.handle] = f
	r.store(f, found)
	r.skew = time.Until(found.Position.ServerTime)
	return f.handle
}

// store gives a follower its position; nil means that its ticket does not exist. The caller holds mu.
func (r *room) store(f *ticketFollower, found *FoundPosition) {
	delete(r.admitted, f.handle)
	if found == nil {
		f.state = engine.QueueLeft
		f.fetched = nil
		return
	}
	f.set(found)
	if f.state == engine.QueueAdmitted {
		r.admitted[f.handle] = f
	}
	// The position may be older than the last poll, so the next poll must ask for the changes since its version.
	r.since = min(r.since, found.Version)
	r.unsettled = true
}

// Release ends the subscription n. The last one ends the polling.
func (r *room) Release(n uint32) {
	m := r.mirror
	m.mu.Lock()
	defer m.mu.Unlock()
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.followers, n)
	delete(r.admitted, n)
	if len(r.followers) == 0 && m.rooms[r.id] == r {
		delete(m.rooms, r.id)
		r.stop()
	}
}

// Number returns the number that the ticket of subscription n has on the nodes, or 0 after Release.
func (r *room) Number(n uint32) uint32 {
	r.mu.Lock()
	defer r.mu.Unlock()
	if f := r.followers[n]; f != nil {
		return f.number
	}
	return 0
}

// Ahead reports whether the position of subscription n is served as the upstream has sent it, instead of being computed from the progress
// document. That is so while the fetched position is newer than the document, and once the ticket no longer queues.
func (r *room) Ahead(n uint32) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := r.followers[n]
	return f != nil && f.fetched != nil
}

// Admissions returns a channel that receives a value when followers that queued have been admitted.
func (r *room) Admissions() <-chan struct{} { return r.admissions }

// Place returns the position of subscription n. For a ticket that no longer queues, that is the position as it was last fetched.
func (r *room) Place(_ context.Context, n uint32) (p engine.Place, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch f := r.followers[n]; {
	case f != nil && f.fetched != nil:
		p = *f.fetched
	case f != nil && f.queues():
		p = f.compute(r.doc, r.lobby)
	default:
		return p, engine.ErrUnknownTicket
	}
	p.ServerTime = time.Now().Add(r.skew).Truncate(time.Millisecond).UTC()
	return p, nil
}

// View calls fn with a view of the room, which does not change during the call.
func (r *room) View(fn func(serving.LineView)) error {
	if r.mirror.ctx.Err() != nil {
		return engine.ErrClosed
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	fn(roomView{r})
	return nil
}

// roomView is a room while it is locked.
type roomView struct{ r *room }

func (v roomView) Version() uint64 { return v.r.revision }

// At returns the state of subscription n and its position in line, which is 0 if it has none.
func (v roomView) At(n uint32) (string, int) {
	switch f := v.r.followers[n]; {
	case f == nil:
		return string(engine.QueueLeft), 0
	case f.fetched == nil && f.state == engine.QueueWaiting:
		return string(f.state), v.r.doc.Position(f.position)
	case f.fetched != nil && f.fetched.Position != nil:
		return string(f.state), *f.fetched.Position
	default:
		return string(f.state), 0
	}
}

var stampSeed = maphash.MakeSeed()

// Stamp returns a hash of the preferences of subscription n: the buyer's request for seats, and whether they have given a mail address. The
// buyer can change both while waiting, and the hub compares stamps to notice that.
func (v roomView) Stamp(n uint32) uint64 {
	if f := v.r.followers[n]; f != nil && f.preferences != "" {
		return maphash.String(stampSeed, f.preferences)
	}
	return 0
}

// Admitted calls fn for each followed ticket that is admitted, with its deadline in Unix milliseconds and whether its holder has begun to
// shop.
func (v roomView) Admitted(fn func(n uint32, deadline int64, started bool)) {
	for n, f := range v.r.admitted {
		if p := f.fetched; p.ExpiresAt != nil {
			fn(n, p.ExpiresAt.UnixMilli(), p.SessionStarted)
		}
	}
}
