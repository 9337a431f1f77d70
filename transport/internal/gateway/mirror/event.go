package mirror

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/transport/internal/backend"
)

// A gateway mirrors the events that its clients read. This file defines the copy of one event. A goroutine, the follower, polls the
// upstream (a node, or another gateway) and replaces the event's state. Readers normally just load that state. A reader who must see
// a recent write of their own asks for a refresh, an immediate poll, and waits for it.
//
// The gateway numbers the writes that pass through it. A refresh that is sent after write n shows all writes up to n.

// event is the mirror's copy of one event. Readers share it with its follower.
type event struct {
	mirror *Seats
	id     string
	ctx    context.Context // ends when the event is dropped
	stop   context.CancelFunc
	state  atomic.Pointer[state]
	read   atomic.Bool // set by readers; says that the event has been read since readAt

	// These fields decide when the event is evicted. Seats.mu guards them.
	readAt  time.Time // when the read flag was last found set, or else when the event was opened
	pins    int       // watchers and goroutines that keep it from being evicted
	dropped bool      // the event has been removed from the mirror

	// mu guards the fields through which readers and the follower wake each other.
	mu        sync.Mutex
	watchers  map[*watcher]struct{}
	current   *refresh           // the refresh in flight, or the first refresh if that has failed; may be nil
	next      *refresh           // the refresh that a reader has asked for; may be nil
	interrupt context.CancelFunc // ends the follower's wait or long poll

	heat eventHeat // how contested the seats are; it has its own lock and goroutine
}

// newEvent returns an event that is loading. Its first refresh is already requested, so the follower loads it at once.
func newEvent(m *Seats, id string) *event {
	ev := &event{mirror: m, id: id, readAt: time.Now(), watchers: map[*watcher]struct{}{}, next: newRefresh(), interrupt: func() {}}
	ev.ctx, ev.stop = context.WithCancel(m.ctx)
	ev.state.Store(&state{})
	ev.heat.ev = ev
	return ev
}

// state is an immutable view of an event. The follower replaces it as a whole.
type state struct {
	status     status
	table      *table    // the seats; nil while loading
	writes     uint64    // table shows the gateway's writes up to this number; see Writes
	staleSince time.Time // since when the copy may have missed changes; zero if it is current
	settings   backend.Settings
}

// status says whether readers can see an event.
type status uint8

const (
	loading   status = iota // the first response has not arrived yet
	published               // everybody may read the event
	// unpublished means that the event was public until a moment ago. Readers are told that it is unknown, with one exception: the event's
	// hub, the goroutine that sends its changes to websockets. The hub would take an unknown event for a deleted one, and close the
	// websockets. So it still gets the last public state, and ends only the subscriptions. See isHub for how the hub is recognized.
	unpublished
	gone // the event was deleted, or has been unpublished for a while
)

// staleFor returns how long the event has been stale. The result is 0 only if the event is not stale.
func (st *state) staleFor() time.Duration {
	if st.staleSince.IsZero() {
		return 0
	}
	return max(time.Since(st.staleSince), 1)
}

// refresh is a request to the upstream that readers wait for.
type refresh struct {
	writes uint64    // the number of the gateway's latest write when the request was sent
	since  time.Time // when it was first wanted
	done   chan struct{}
	err    error // valid after done
}

func newRefresh() *refresh { return &refresh{since: time.Now(), done: make(chan struct{})} }

// errDropped means that an event was removed from memory, and must be opened again.
var errDropped = errors.New("mirror: the event was dropped")

// awaitRefresh waits for a refresh that shows the write with this number. It returns errDropped if the event is removed from memory first.
//
// If briefly is set, it gives up after writesTimeout, and returns nil. That time runs from when the refresh was first wanted, not from this
// call. A request that reads the event several times therefore waits for a slow refresh only once.
func (ev *event) awaitRefresh(ctx context.Context, write uint64, briefly bool) error {
	r := ev.refreshFor(write)
	var timeout <-chan time.Time
	if briefly {
		timeout = time.After(writesTimeout - time.Since(r.since))
	}
	select {
	case <-r.done:
	case <-ev.ctx.Done():
	case <-timeout:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}

	// The refresh has ended, or the event was dropped. If both have happened, prefer the refresh's result.
	select {
	case <-r.done:
		return r.err
	default:
		return errDropped
	}
}

// refreshFor returns a refresh that will show the write: the one in flight if that is recent enough, and otherwise the next.
func (ev *event) refreshFor(write uint64) *refresh {
	ev.mu.Lock()
	defer ev.mu.Unlock()
	if ev.current != nil && ev.current.writes >= write {
		return ev.current
	}
	if ev.next == nil {
		ev.next = newRefresh()
		ev.interrupt()
	}
	return ev.next
}

// watcher is a serving.Watcher, which is signalled when the event changes. It keeps the event in memory.
type watcher struct {
	ev     *event
	signal chan struct{}
}

// watch returns a new watcher. The caller must have pinned the event in memory, and the watcher's Close releases that pin.
func (ev *event) watch() *watcher {
	w := &watcher{ev, make(chan struct{}, 1)}
	ev.mu.Lock()
	defer ev.mu.Unlock()
	ev.watchers[w] = struct{}{}
	return w
}

func (w *watcher) Signal() <-chan struct{} { return w.signal }

func (w *watcher) Close() {
	w.ev.mu.Lock()
	_, open := w.ev.watchers[w]
	delete(w.ev.watchers, w)
	w.ev.mu.Unlock()
	if open {
		w.ev.mirror.unpin(w.ev)
	}
}

func (ev *event) signalWatchers() {
	ev.mu.Lock()
	defer ev.mu.Unlock()
	for w := range ev.watchers {
		notify(w.signal)
	}
}

// notify signals a channel without waiting. It does nothing if a signal is already pending.
func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
