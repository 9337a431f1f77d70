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

// room is the mirror of one waiting room. It is a serving.Line[engine.Place], whose parameters n are the handles that add
// returns. Its methods never wait for the upstream.
type room struct {
	mirror *Rooms
	id     string
	ctx    context.Context // ends when the last follower has left
	stop   context.CancelFunc
	pacing atomic.Bool // a background fetch of positions that are not urgent is in flight
	// admissions wakes the hub, which sends positions to websockets.
	admissions chan struct{}

	mu sync.Mutex // guards the following fields; never held during a call to the upstream

	followers map[uint32]*ticketFollower
	admitted  map[uint32]*ticketFollower
	handles   uint32
	revision  uint64 // grows whenever a position may have changed, so that the hub reads them again

	doc    *progress.Document // nil until the first poll
	origin origin             // doc's epoch and basis; when either changes, all positions may be outdated
	lobby  int                // the last size of the lobby before it was empty
	skew   time.Duration      // the upstream's clock minus this one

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

func (r *room) add(ticket string, found *FoundPosition, foreign bool) uint32 {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.handles++
	for r.followers[r.handles] != nil {
		r.handles++
	}
	f := &ticketFollower{ticket: ticket, handle: r.handles, foreign: foreign}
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

// IsForeign reports whether subscription n was made for somebody other than the ticket's holder.
func (r *room) IsForeign(n uint32) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := r.followers[n]
	return f == nil || f.foreign
}

// Ahead reports whether the position is served as it was fetched: while it is newer than the progress document, and once the
// ticket no longer queues.
func (r *room) Ahead(n uint32) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	f := r.followers[n]
	return f != nil && f.fetched != nil
}

func (r *room) Admissions() <-chan struct{} { return r.admissions }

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

// Stamp hashes the buyer's preferences (see preferenceFields), so that the hub notices when they change.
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
