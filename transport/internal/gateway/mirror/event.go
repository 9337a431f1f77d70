package mirror

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/usherhq/usher/transport/internal/backend"
)

// An event's follower polls the upstream, and replaces the event's state. Readers normally just load that state. A reader who
// must see a recent write waits for a refresh, which is an immediate poll. The gateway numbers the writes that pass through it,
// and a refresh that is sent after write n shows all writes up to n.

type event struct {
	mirror *Seats
	id     string
	ctx    context.Context // ends when the event is dropped
	stop   context.CancelFunc
	state  atomic.Pointer[state]
	read   atomic.Bool

	// These fields decide when the event is evicted. Seats.mu guards them.
	readAt  time.Time // when the read flag was last found set, or else when the event was opened
	pins    int       // watchers and goroutines that keep it from being evicted
	dropped bool

	// mu guards the fields through which readers and the follower wake each other.
	mu        sync.Mutex
	watchers  map[*watcher]struct{}
	current   *refresh           // the refresh in flight, or the first refresh if that has failed; may be nil
	next      *refresh           // the refresh that a reader has asked for; may be nil
	interrupt context.CancelFunc // ends the follower's wait or long poll

	heat eventHeat
}

// newEvent returns an event whose first refresh is already requested.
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

type status uint8

const (
	loading status = iota // the first response has not arrived yet
	published
	// unpublished means that the event was public until a moment ago. Readers are told that it is unknown, except its hub (see
	// isHub), which would take it for deleted and close the websockets. The hub gets the last public state, and ends only the
	// subscriptions.
	unpublished
	gone // the event was deleted, or has been unpublished for a while
)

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

// awaitRefresh waits for a refresh that shows the write, or returns errDropped. If briefly is set, it returns nil after
// writesTimeout. That time runs from when the refresh was first wanted, so that a request that reads the event several times
// waits only once.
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

	// If the refresh has ended and the event was dropped, prefer the refresh's result.
	select {
	case <-r.done:
		return r.err
	default:
		return errDropped
	}
}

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

// watch returns a new watcher. It takes over the caller's pin of the event, which the watcher's Close releases.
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

func notify(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
