package engine

import (
	"context"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/watch"
)

// This file lets a caller follow what some holders, the owners of holds and bookings, have at one event. It is a thin wrapper:
// watch.Tracker finds the changes on this node's replica. A party is the people of one entry of a waiting list.

// Holdings names what one holder has at an event. A hold or a booking that covers several events is listed in the Holdings of each of
// these events.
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
	// Revision is opaque, and the same on all replicas. A hold's revision changes when the hold is extended or paid for. A booking's
	// changes whenever the feed reports the booking. An entry's changes when the entry does, including the number of parties ahead of
	// it. Above 8 parties, however, a change of that number by less than a fifth may leave the revision as it is.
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

// Follow starts to follow a holder. The next Poll returns the holder's holdings, even if they are empty or were returned before. Later
// polls return them only if they have changed. holderID must be as CanonicalHolderID returns it.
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
