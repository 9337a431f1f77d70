package engine

import (
	"bytes"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/watch"
)

// recheckNightsEvery bounds how late a watcher sees an added night or an ended sale, neither of which signals it.
const recheckNightsEvery = 2 * time.Second

// SpanWatcher follows the map of a span or a package on the local replica. A slow reader skips maps. It sees a change of seats at
// once, and an added event or an ended sale within two seconds. Only Close may be called concurrently.
type SpanWatcher struct {
	impl any // *nightsWatcher: see instance.go
}

type nightsWatcher struct {
	e       *instance
	find    func(context.Context) (*catalog.Package, error)
	channel channelChoice
	signal  chan struct{}
	closed  chan struct{}

	// Only the reader uses these fields.
	nights   *catalog.Package
	read     *SeatMap
	returned *SeatMap // the last result of Next

	// mu guards the rest, which Close also uses.
	mu       sync.Mutex
	followed []*watch.One
	recheck  *time.Timer
	isClosed bool
}

// Watch follows the map that Seats returns, and has its errors. It ignores VersionOnly. The caller must close the watcher.
func (s *Spans) Watch(ctx context.Context, q SpanSeatsQuery) (*SpanWatcher, error) {
	e := instanceOf(s.eng)
	find := func(ctx context.Context) (*catalog.Package, error) {
		return e.findSpan(ctx, SpanQuery{q.EventID, q.Through})
	}
	return e.watchNights(ctx, find, channelChoice{q.ChannelKey, q.Channels})
}

// WatchPackage follows the map that [Engine.PackageSeats] returns. The caller must close the watcher.
func (s *Spans) WatchPackage(ctx context.Context, q PackageSeatsQuery) (*SpanWatcher, error) {
	e := instanceOf(s.eng)
	find := func(ctx context.Context) (*catalog.Package, error) { return e.catalog.Package(ctx, q.EventID, q.Name) }
	return e.watchNights(ctx, find, channelChoice{q.ChannelKey, q.Channels})
}

// watchNights reads the map once, to report errors at once.
func (e *instance) watchNights(ctx context.Context, find func(context.Context) (*catalog.Package, error), channel channelChoice) (*SpanWatcher, error) {
	w := &nightsWatcher{e: e, find: find, channel: channel, signal: make(chan struct{}, 1), closed: make(chan struct{})}
	w.recheck = time.AfterFunc(recheckNightsEvery, w.wake)
	if _, err := w.poll(ctx); err != nil {
		w.close()
		return nil, err
	}
	return &SpanWatcher{w}, nil
}

// Next returns the current map at the first call. Later calls wait until the seats, the areas or the Epoch differ from the last result.
// The caller must not change a map. The errors are those of the read, such as a *SaleOverError, that of ctx, and ErrClosed.
func (watcher *SpanWatcher) Next(ctx context.Context) (*SeatMap, error) {
	w := watcher.impl.(*nightsWatcher)
	for {
		m, err := w.poll(ctx)
		if err != nil {
			return nil, err
		}
		if w.returned == nil || !showSameSeats(m, w.returned) {
			w.returned = m
			return m, nil
		}
		if err := w.e.awaitChange(ctx, w.signal, w.closed); err != nil {
			return nil, err
		}
	}
}

func showSameSeats(a, b *SeatMap) bool {
	return a.Epoch == b.Epoch && bytes.Equal(a.Packed, b.Packed) && slices.Equal(a.Areas, b.Areas)
}

// Signal is for callers that wait for other things too. The channel gets a value when the map may have changed since the last Poll.
//
//go:noinline
func (watcher *SpanWatcher) Signal() <-chan struct{} { return watcher.impl.(*nightsWatcher).signal }

// Poll returns the current map without waiting. While no event has changed, it returns the same pointer.
//
//go:noinline
func (watcher *SpanWatcher) Poll(ctx context.Context) (*SeatMap, error) {
	return watcher.impl.(*nightsWatcher).poll(ctx)
}

// Close stops the watcher.
//
//go:noinline
func (watcher *SpanWatcher) Close() { watcher.impl.(*nightsWatcher).close() }

func (w *nightsWatcher) poll(ctx context.Context) (*SeatMap, error) {
	if err := w.e.check(ctx); err != nil {
		return nil, err
	}
	if !w.scheduleRecheck() {
		return nil, ErrClosed
	}

	const onlyVersion, wholeMap = true, false

	// Comparing versions is much cheaper than reading the map.
	find := func() (*catalog.Package, error) { return w.findAndFollow(ctx) }
	if last := w.read; last != nil {
		current, err := w.e.nightsSeatMap(ctx, find, w.channel, onlyVersion)
		if err != nil {
			return nil, err
		}
		if current.Epoch == last.Epoch && current.Version == last.Version {
			return last, nil
		}
	}
	m, err := w.e.nightsSeatMap(ctx, find, w.channel, wholeMap)
	if err == nil {
		w.read = m
	}
	return m, err
}

// findAndFollow follows the nights before their seats are read, so that no change is missed.
func (w *nightsWatcher) findAndFollow(ctx context.Context) (*catalog.Package, error) {
	p, err := w.find(ctx)
	if err != nil || p.Closed != nil { // a night sells no more, which the read will report
		return p, err
	}
	if w.nights != nil && slices.Equal(p.Nights, w.nights.Nights) {
		// Keep the old Package, which has already matched the seats of the nights' charts.
		return w.nights, nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.isClosed {
		return nil, ErrClosed
	}
	w.unfollow()
	for _, ref := range p.Nights {
		w.followed = append(w.followed, w.e.watchers.FollowWith(watch.Event{Group: ref.Group, No: ref.No}, w.signal))
	}
	w.nights = p
	return p, nil
}

func (w *nightsWatcher) scheduleRecheck() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.isClosed {
		w.recheck.Reset(recheckNightsEvery)
	}
	return !w.isClosed
}

func (w *nightsWatcher) wake() {
	select {
	case w.signal <- struct{}{}:
	default:
	}
}

// unfollow requires mu.
func (w *nightsWatcher) unfollow() {
	for _, one := range w.followed {
		w.e.watchers.Drop(one)
	}
	w.followed = nil
}

func (w *nightsWatcher) close() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.isClosed {
		return
	}
	w.isClosed = true
	w.recheck.Stop()
	w.unfollow()
	close(w.closed)
}
