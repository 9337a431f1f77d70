package engine

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math"
	"sync"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/internal/core/watch"
	"github.com/usherhq/usher/shard"
)

// This file lets callers follow changes on this node's replicas: the seats of one event (Watcher), the seats of many events
// (AllWatcher), and what some holders have at an event (HolderWatcher). Nothing is queued. A watcher remembers the version that its
// caller knows, and reads the net change since then. Versions count within an epoch, which changes when an event is restored or
// moves to another chart.

// Watcher follows the seats of one event on the local replica. It has no queue: a slow reader gets one
// larger delta. It must not be used concurrently, except for Close.
type Watcher struct {
	impl any // *eventWatcher, hidden to keep builds fast: see instance.go
}

// eventWatcher is the state behind a Watcher.
type eventWatcher struct {
	e       *instance
	ref     *catalog.Event
	at      uint64 // the version up to which the caller knows the event
	changed *watch.One
	closed  chan struct{}
	once    sync.Once
}

// Watch follows an event's seats from a version on. With the zero Cursor, the first delta has every seat
// that ever changed. The error for a cursor of another epoch is ErrEpochChanged. The caller must close the
// watcher.
func (eng *Engine) Watch(ctx context.Context, eventID string, from Cursor) (*Watcher, error) {
	e := instanceOf(eng)
	ctx = orBackground(ctx)
	ref, _, err := e.find(ctx, catalog.EventID(eventID))
	if err != nil {
		return nil, err
	}
	if from.Epoch != "" && from.Epoch != ref.Epoch {
		return nil, ErrEpochChanged
	}
	return &Watcher{e.watch(ref, from.Version)}, nil
}

// watch returns a watcher for a caller who knows an event up to the version at.
func (e *instance) watch(ref *catalog.Event, at uint64) *eventWatcher {
	return &eventWatcher{e: e, ref: ref, at: at, changed: e.watchers.Follow(watch.Event{Group: ref.Group, No: ref.No}), closed: make(chan struct{})}
}

// Next waits until the event has changed since the last delta, and returns the net change. It returns an
// error if ctx ends, the watcher is closed (ErrClosed), or the engine ends. The error is ErrEpochChanged if the event
// has moved to another chart: read its SeatMap, and watch it from there. It is ErrUnknownEvent if the event was deleted.
func (watcher *Watcher) Next(ctx context.Context) (Delta, error) {
	w := watcher.impl.(*eventWatcher)
	for {
		now, err := w.cursor()
		if err != nil {
			return Delta{}, err
		}
		if now.Epoch != w.ref.Epoch {
			return Delta{}, ErrEpochChanged
		}
		if now.Version > w.at {
			_, c, err := changesSince(ctx, w.ref, txn.AsIs, w.at)
			if err == nil && c.Epoch != w.ref.Epoch {
				err = ErrEpochChanged
			}
			if err != nil {
				return Delta{}, err
			}
			w.at = c.Version
			return c.Deltas[0], nil
		}
		if err := w.wait(ctx); err != nil {
			return Delta{}, err
		}
	}
}

// cursor returns the event's current epoch and version.
func (w *eventWatcher) cursor() (c Cursor, err error) {
	var epoch [16]byte
	deleted := false
	err = txn.Group(w.e.replicas, w.ref.Group, func(s *shard.State) {
		facts := s.Facts(w.ref.No)
		epoch = facts.Epoch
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

// wait blocks until the event may have changed.
func (w *eventWatcher) wait(ctx context.Context) error {
	return w.e.awaitChange(ctx, w.changed.Signal, w.closed)
}

// awaitChange waits for the signal of a watcher. closed is closed with the watcher.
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

// EventDelta is the net change of one of the events that an AllWatcher follows.
type EventDelta struct {
	EventID string
	Cursor  Cursor // after this change. Keep it by EventID for a later WatchAll
	Delta
	Chart *chart.Index // the event's chart; shared, read only
}

// SeatsByID yields the seat_id of each seat in Seats, with its status after the change.
func (d *EventDelta) SeatsByID() iter.Seq2[string, SeatStatus] {
	return func(yield func(string, SeatStatus) bool) {
		for _, c := range d.Seats {
			if !yield(d.Chart.ID(c.Seat), c.Status) {
				return
			}
		}
	}
}

// AreasByID yields the area_id of each area in Areas, with the number of its free places.
func (d *EventDelta) AreasByID() iter.Seq2[string, int] {
	return func(yield func(string, int) bool) {
		for _, a := range d.Areas {
			if !yield(d.Chart.Areas()[a.Index].AreaID, a.Free) {
				return
			}
		}
	}
}

// AllWatcher follows the seats of many events on the local replica. Like a Watcher it has no queue of changes:
// a slow reader gets fewer and larger deltas. It must not be used concurrently, except for Close.
type AllWatcher struct {
	impl any // *allWatcher, hidden to keep builds fast: see instance.go
}

// allWatcher is the state behind an AllWatcher.
type allWatcher struct {
	e       *instance
	filter  EventFilter
	from    map[string]Cursor        // the caller's cursors by event id; used only for events that are not in at yet
	at      map[watch.Event]uint64   // the version up to which the caller knows an event
	epochs  map[watch.Event][16]byte // the epoch of that version
	changed *watch.All
	closed  chan struct{}
	once    sync.Once
}

// notSelected is the version in allWatcher.at of an event that the filter leaves out.
const notSelected = math.MaxUint64

// WatchAll follows the seats of all events that the filter selects, including those created later. from has the cursors
// up to which the caller knows the events, by event id: from EventDelta.Cursor, or from Cursors for the present. The
// first delta of any other event has every seat that ever changed, and From 0. The same applies to an event whose
// cursor is from another epoch, so replace your state for it. The caller must close the watcher.
//
// Errors: *InvalidError, for a filter with Limit, After, Status, Own, Unpublished, Descending or a chart, too.
func (eng *Engine) WatchAll(ctx context.Context, filter EventFilter, from map[string]Cursor) (*AllWatcher, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	if filter.Limit != 0 || filter.After != "" {
		return nil, input.Invalid("limit", "cannot be used for a watcher, and neither can after")
	}
	if filter.Own || filter.Unpublished || filter.Descending {
		return nil, input.Invalid("filter", "cannot have Own, Unpublished or Descending for a watcher")
	}
	if filter.ChartID != "" || filter.ChartSHA256 != "" {
		return nil, input.Invalid("filter", "cannot have a chart for a watcher, which selects its events only once")
	}
	if filter.Status != "" {
		return nil, input.Invalid("status", "cannot be used for a watcher, which selects its events only once")
	}
	if err := e.checkReady(ctx, filter.check()); err != nil {
		return nil, err
	}
	return &AllWatcher{&allWatcher{
		e: e, filter: filter, from: maps.Clone(from), at: make(map[watch.Event]uint64), epochs: make(map[watch.Event][16]byte), closed: make(chan struct{}),
		changed: e.watchers.FollowAll(e.replicas.Groups()-1, e.countEvents),
	}}, nil
}

// countEvents returns how many events a group has.
func (e *instance) countEvents(group int) (n uint32) {
	_ = txn.Group(e.replicas, group, func(s *shard.State) { n = uint32(s.Events()) }) // a halted group has none to report
	return n
}

// Next waits until one of the events has changed since its last delta, and returns its net change. The event that
// has waited longest comes first. After an error no change is lost: call Next again. It returns an error if ctx
// ends, the watcher is closed (ErrClosed), or the engine ends.
func (watcher *AllWatcher) Next(ctx context.Context) (EventDelta, error) {
	w := watcher.impl.(*allWatcher)
	if err := w.e.check(ctx); err != nil {
		return EventDelta{}, err
	}
	for {
		ev, ok := w.changed.Take()
		if !ok {
			if err := w.e.awaitChange(ctx, w.changed.Signal, w.closed); err != nil {
				return EventDelta{}, err
			}
			continue
		}
		d, err := w.read(ctx, ev)
		if errors.Is(err, ErrUnknownEvent) { // it was deleted, which the feed reports
			delete(w.at, ev)
			delete(w.epochs, ev)
			continue
		}
		if errors.Is(err, ErrHalted) { // all events of a group count as changed when it resumes
			continue
		}
		if err != nil {
			w.changed.Return(ev)
			return EventDelta{}, err
		}
		if d != nil {
			return *d, nil
		}
	}
}

// read returns what has changed in an event, or nil if the caller knows it or does not want it.
func (w *allWatcher) read(ctx context.Context, ev watch.Event) (*EventDelta, error) {
	// Compare the event's version and epoch with what the caller knows.
	var version uint64
	var epoch [16]byte
	err := txn.Group(w.e.replicas, ev.Group, func(s *shard.State) {
		facts := s.Facts(ev.No)
		version = facts.Version
		epoch = facts.Epoch
	})
	at, known := w.at[ev]
	moved := known && at != notSelected && epoch != w.epochs[ev] // to another chart
	if err != nil || version <= at && !moved {
		return nil, err
	}
	ref, err := w.e.catalog.ByNumber(ctx, ev.Group, ev.No)
	if err != nil {
		return nil, err
	}

	// Choose the version to report from: the beginning after a move, and the caller's cursor for an event that is new to the
	// watcher.
	if moved {
		at = 0
	}
	if !known {
		at = w.begin(ref)
		if version <= at {
			w.at[ev] = at
			w.epochs[ev] = epoch
			return nil, nil
		}
	}

	// Read the changes, and remember how far the caller now knows the event.
	var c Changes
	ref, c, err = changesSince(ctx, ref, txn.AsIs, at)
	if err != nil {
		return nil, err
	}
	if !moved && known && ref.RawEpoch != w.epochs[ev] { // the event moved after its epoch was read
		ref, c, err = changesSince(ctx, ref, txn.AsIs, 0)
		if err != nil {
			return nil, err
		}
	}
	w.at[ev] = c.Version
	w.epochs[ev] = ref.RawEpoch
	return &EventDelta{EventID: ref.ID, Cursor: Cursor{Epoch: ref.Epoch, Version: c.Version}, Delta: c.Deltas[0], Chart: ref.Chart.Shown()}, nil
}

// begin returns the version from which an event's changes are first reported, or notSelected if the filter leaves the event out.
func (w *allWatcher) begin(ref *catalog.Event) uint64 {
	if f := &w.filter; !catalogFilter(f).Selects(ref) || !filterFinds(f, ref) {
		return notSelected
	}
	c := w.from[ref.ID]
	if c.Epoch != "" && c.Epoch != ref.Epoch {
		return 0
	}
	return c.Version
}

// Close stops the watcher.
func (watcher *AllWatcher) Close() {
	w := watcher.impl.(*allWatcher)
	w.once.Do(func() {
		close(w.closed)
		w.e.watchers.DropAll(w.changed)
	})
}

// Cursors returns the current cursors of all events, by event id. Pass them to WatchAll to receive only future changes.
// The events of a halted group are missing, so a watcher gets all their seats once it has resumed.
func (eng *Engine) Cursors(ctx context.Context) (map[string]Cursor, error) {
	e := instanceOf(eng)
	if err := e.checkReady(ctx); err != nil {
		return nil, err
	}
	all := make(map[string]Cursor)
	if _, err := e.replicas.EachRunningGroup(ctx, func(group int) error {
		return txn.Group(e.replicas, group, func(s *shard.State) {
			for no := range s.Events() {
				if ev := s.Facts(uint32(no)); !ev.Deleted {
					all[ev.ID] = Cursor{Epoch: hex.EncodeToString(ev.Epoch[:]), Version: ev.Version}
				}
			}
		})
	}); err != nil {
		return nil, err
	}
	return all, nil
}

// EventRevision tells the states of an event's settings apart.
type EventRevision struct {
	Epoch           string // as in Event, like the next field
	SettingsVersion uint32
	Cancelled       bool // a cancellation does not change SettingsVersion
}

// EventRevision is a cheap way to find out whether an event's settings have changed, or it was cancelled. Errors: ErrUnknownEvent,
// read errors.
func (eng *Engine) EventRevision(ctx context.Context, eventID string) (EventRevision, error) {
	return read(ctx, instanceOf(eng), catalog.EventID(eventID), func(v txn.View, _ uint32) (EventRevision, error) {
		return EventRevision{v.Epoch, v.Version, v.Office.IsCancelled(v.No)}, nil
	})
}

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
