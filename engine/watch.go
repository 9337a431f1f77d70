package engine

import (
	"context"
	"encoding/hex"
	"fmt"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/internal/core/watch"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Watcher follows the seats of one event on the local replica. It has no queue: a slow reader gets one larger delta. Only Close
// may be called concurrently.
type Watcher struct {
	impl any // *eventWatcher: see instance.go
}

type eventWatcher struct {
	e       *instance
	ref     *catalog.Event // as it was when the watch began
	at      uint64         // the version up to which the caller knows the event
	changed *watch.One
	closed  chan struct{}
	once    sync.Once
}

// Watch follows an event's seats from a version on. With the zero Cursor, the first delta has every seat
// that ever changed. The error for a cursor of another epoch is ErrEpochChanged. The caller must close the
// watcher.
func (eng *Engine) Watch(ctx context.Context, eventID string, from Cursor) (*Watcher, error) {
	e := instanceOf(eng)
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return nil, err
	}
	ref, err = e.catalog.Local(ctx, ref) // a cancellation may have begun an epoch just now
	if err != nil {
		return nil, err
	}
	if from.Epoch != "" && from.Epoch != ref.Epoch {
		return nil, ErrEpochChanged
	}
	return &Watcher{e.watch(ref, from.Version)}, nil
}

func (e *instance) watch(ref *catalog.Event, at uint64) *eventWatcher {
	return &eventWatcher{e: e, ref: ref, at: at, changed: e.watchers.Follow(watch.Event{Group: ref.Group, No: ref.No}), closed: make(chan struct{})}
}

// Next waits for a change since the last delta, and returns the net change. Errors: that of ctx or of the ended engine;
// ErrClosed; ErrUnknownEvent if the event was deleted; ErrEpochChanged if it has moved to another chart or was cancelled: read its
// SeatMap, and watch from there.
func (watcher *Watcher) Next(ctx context.Context) (Delta, error) {
	w := watcher.impl.(*eventWatcher)
	for {
		current, err := w.cursor()
		if err != nil {
			return Delta{}, err
		}
		if current.Epoch != w.ref.Epoch {
			return Delta{}, ErrEpochChanged
		}
		if current.Version > w.at {
			_, changes, err := changesSince(ctx, w.ref, txn.AsIs, w.at)
			if err == nil && changes.Epoch != w.ref.Epoch {
				err = ErrEpochChanged
			}
			if err != nil {
				return Delta{}, err
			}
			w.at = changes.Version
			return changes.Deltas[0], nil
		}
		if err := w.wait(ctx); err != nil {
			return Delta{}, err
		}
	}
}

func (w *eventWatcher) cursor() (c Cursor, err error) {
	var epoch [16]byte
	deleted := false
	err = txn.Office(w.e.replicas, w.ref.Group, func(o *boxoffice.Office) {
		facts := o.Seats().Facts(w.ref.No)
		epoch = catalog.MapEpoch(facts.Epoch, o.IsCancelled(w.ref.No))
		c.Version = facts.Version
		deleted = facts.Deleted
	})
	if deleted {
		return c, fmt.Errorf("%w: %s was deleted", ErrUnknownEvent, w.ref.ID)
	}
	c.Epoch = w.ref.Epoch // encoded again only if it has changed
	if epoch != w.ref.RawEpoch {
		c.Epoch = hex.EncodeToString(epoch[:])
	}
	return c, err
}

func (w *eventWatcher) wait(ctx context.Context) error {
	return w.e.awaitChange(ctx, w.changed.Signal, w.closed)
}

func (e *instance) awaitChange(ctx context.Context, signal, closed <-chan struct{}) error {
	select {
	case <-signal:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-closed:
		return ErrClosed
	case <-e.done:
		return e.Err()
	}
}

// Signal is for callers that read the event themselves. The channel gets one value for one or more changes
// of seats or holds, and one when the engine is closed.
//
//go:noinline
func (watcher *Watcher) Signal() <-chan struct{} { return watcher.impl.(*eventWatcher).changed.Signal }

// Close stops the watcher.
//
//go:noinline
func (watcher *Watcher) Close() { watcher.impl.(*eventWatcher).close() }

func (w *eventWatcher) close() {
	w.once.Do(func() {
		close(w.closed)
		w.e.watchers.Drop(w.changed)
	})
}

// Holdings names what one holder has at an event. A hold or a booking over several events is listed at each.
type Holdings struct {
	HolderID  string
	Holds     []Holding // the active ones
	Bookings  []Holding // including cancelled ones
	Entries   []Holding // the newest entry of the waiting list, in any state
	Truncated bool      // the holder has had more than 100 of a kind, and older ones are missing
}

// Holding is a hold, a booking or an entry of a waiting list.
type Holding struct {
	ID string // its hold_id, booking_id or entry_id
	// Revision is opaque, and the same on all replicas. It changes when a hold is extended or paid for, when the feed reports a
	// booking, and when an entry or the number of parties ahead of it changes. Above 8 parties, a change of that number by less
	// than a fifth may not count.
	Revision string
}

// HolderWatcher follows what any number of holders have at one event, on the local replica. A poll's cost is proportional to the
// number of changes, plus one scan of the event for all holders that are new to it. Claims do no work for it. It must not be used
// concurrently, and need not be closed.
type HolderWatcher struct {
	impl any // *holderWatcher: see instance.go
}

type holderWatcher struct {
	e       *instance
	eventID string
	tracker watch.Tracker
}

// WatchHolders returns a watcher that follows no holder yet.
//
//go:noinline
func (eng *Engine) WatchHolders(eventID string) *HolderWatcher {
	return &HolderWatcher{&holderWatcher{e: instanceOf(eng), eventID: eventID}}
}

// Follow adds a holder, whose id must be canonical: see CanonicalHolderID. The next Poll returns the holdings even if they are
// empty or unchanged.
//
//go:noinline
func (watcher *HolderWatcher) Follow(holderID string) {
	watcher.impl.(*holderWatcher).tracker.Follow(holderID)
}

// Unfollow ends all Follows of a holder.
//
//go:noinline
func (watcher *HolderWatcher) Unfollow(holderID string) {
	watcher.impl.(*holderWatcher).tracker.Unfollow(holderID)
}

// Poll returns the holdings that have changed since the last poll, in no order. It does not wait for a change. The result is valid
// even with an error, and the next poll has the rest. Errors: ErrUnknownEvent, read errors.
func (watcher *HolderWatcher) Poll(ctx context.Context) ([]Holdings, error) {
	w := watcher.impl.(*holderWatcher)
	ref, _, err := w.e.find(ctx, catalog.EventID(w.eventID))
	if err != nil {
		return nil, err
	}
	changed, err := w.tracker.Poll(ctx, ref)
	item := func(i watch.Holding) Holding { return Holding(i) }
	return convert(changed, func(h watch.Holdings) Holdings {
		return Holdings{h.Holder, convert(h.Holds, item), convert(h.Bookings, item), convert(h.Entries, item), h.Truncated}
	}), err
}
