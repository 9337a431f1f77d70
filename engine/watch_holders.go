package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/watch"
)

// This file lets a caller follow what some holders, the owners of holds and bookings, have at one event. It is a thin wrapper:
// watch.Tracker finds the changes on this node's replica. A party is the people of one entry of a waiting list.

// Holdings names what one holder has at an event. A hold or a booking over several events is among those of each event.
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
	// Revision is opaque, and the same on all replicas. It changes when a hold is extended or paid for, with each change of a booking that
	// the feed reports, and with an entry. For a party with more than 8 ahead of it, only a change of that number by a fifth or
	// more is sure to count.
	Revision string
}

// HolderWatcher follows what any number of holders have at one event, on the local replica. A poll's cost is proportional to the
// number of changes, plus one scan of the event for all holders that are new to it. Claims do no work for it. It must not be used
// concurrently, and need not be closed.
type HolderWatcher struct {
	impl any // *holderWatcher, hidden to keep builds fast: see instance.go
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

// Follow makes the next Poll return a holder's holdings, even if they are empty or were returned before, and later ones when they
// have changed. holderID must be as CanonicalHolderID returns it.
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
