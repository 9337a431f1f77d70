package engine

import (
	"context"
	"encoding/hex"
	"errors"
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
	"github.com/usherhq/usher/shard/boxoffice"
)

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

// AllWatcher follows the seats of many events on the local replica. A slow reader gets fewer and larger deltas. Only Close may be
// called concurrently.
type AllWatcher struct {
	impl any // *allWatcher: see instance.go
}

type allWatcher struct {
	e       *instance
	filter  EventFilter
	from    map[string]Cursor        // the caller's, for events that are not in at yet
	at      map[watch.Event]uint64   // the version up to which the caller knows an event
	epochs  map[watch.Event][16]byte // the epoch of that version
	changed *watch.All               // changed, and not read yet
	closed  chan struct{}
	once    sync.Once
}

// notSelected is the version in allWatcher.at of an event that the filter leaves out, which thus never seems to have changed.
const notSelected = math.MaxUint64

// WatchAll follows the seats of all events that the filter selects, including those created later. from says, by event id, how
// far the caller knows each event: use EventDelta.Cursor to resume, or Cursors to start at the present. An event without a
// cursor, or with one from another epoch, gets a first delta from 0 with every seat that ever changed. Discard what you know of
// such an event. The caller must close the watcher.
//
// Errors: *InvalidError if the filter is invalid, or sets Limit, After, Status, Own, Unpublished, Descending or a chart.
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
		changed: e.watchers.FollowAll(e.replicas.Groups()-1, e.countEvents), // all groups but the directory, which has no seats
	}}, nil
}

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
		delta, err := w.read(ctx, ev)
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
		if delta != nil {
			return *delta, nil
		}
	}
}

// read returns what has changed in an event, or nil if the caller knows it or does not want it.
func (w *allWatcher) read(ctx context.Context, ev watch.Event) (*EventDelta, error) {
	var version uint64
	var epoch [16]byte
	cancelled := false
	err := txn.Office(w.e.replicas, ev.Group, func(o *boxoffice.Office) {
		facts := o.Seats().Facts(ev.No)
		version = facts.Version
		cancelled = o.IsCancelled(ev.No)
		epoch = catalog.MapEpoch(facts.Epoch, cancelled)
	})
	knownVersion, known := w.at[ev]
	newEpoch := known && knownVersion != notSelected && epoch != w.epochs[ev] // such as after a move to another chart
	mayBeUnseen := cancelled && !known                                        // a cancellation raises no version
	upToDate := version <= knownVersion && !newEpoch && !mayBeUnseen
	if err != nil || upToDate {
		return nil, err
	}
	ref, err := w.e.catalog.ByNumber(ctx, ev.Group, ev.No)
	if err != nil {
		return nil, err
	}

	var changes Changes
	switch {
	case newEpoch:
		ref, changes, err = changesSince(ctx, ref, txn.AsIs, 0)
	case known:
		ref, changes, err = changesSince(ctx, ref, txn.AsIs, knownVersion)
		if err == nil && ref.RawEpoch != w.epochs[ev] { // the epoch has changed just now, after it was read above
			ref, changes, err = changesSince(ctx, ref, txn.AsIs, 0)
		}
	default:
		ref, err = w.e.catalog.Local(ctx, ref)
		if err != nil {
			return nil, err
		}
		first := w.begin(ref)
		missesCancellation := ref.Cancelled && first == 0 && w.from[ref.ID].Epoch != ref.Epoch
		if version <= first && !missesCancellation {
			w.at[ev] = first
			w.epochs[ev] = epoch
			return nil, nil
		}
		ref, changes, err = changesSince(ctx, ref, txn.AsIs, first)
	}
	if err != nil {
		return nil, err
	}

	w.at[ev] = changes.Version
	w.epochs[ev] = ref.RawEpoch
	return &EventDelta{EventID: ref.ID, Cursor: Cursor{Epoch: ref.Epoch, Version: changes.Version}, Delta: changes.Deltas[0], Chart: ref.Chart.Shown()}, nil
}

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
		return txn.Office(e.replicas, group, func(o *boxoffice.Office) {
			for no := range uint32(o.Seats().Events()) {
				if ev := o.Seats().Facts(no); !ev.Deleted {
					epoch := catalog.MapEpoch(ev.Epoch, o.IsCancelled(no))
					all[ev.ID] = Cursor{Epoch: hex.EncodeToString(epoch[:]), Version: ev.Version}
				}
			}
		})
	}); err != nil {
		return nil, err
	}
	return all, nil
}
