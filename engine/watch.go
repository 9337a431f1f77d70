package engine

import (
	"context"
	"encoding/hex"
	"fmt"
	"sync"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/internal/core/watch"
	"github.com/usherhq/usher/shard"
)

// This file lets a caller follow the seats of one event on this node's replica. Nothing is queued. A watcher remembers the version
// that its caller knows, and reads the net change since then. An event's version counts the changes of its seats within an epoch,
// and the epoch changes when the event is restored or moves to another chart.

// Watcher follows the seats of one event on the local replica. It has no queue: a slow reader gets one
// larger delta. It must not be used concurrently, except for Close.
type Watcher struct {
	impl any // *eventWatcher, hidden to keep builds fast: see instance.go
}

// eventWatcher is the state behind a Watcher.
type eventWatcher struct {
	e       *instance
	ref     *catalog.Event // the event as it was when the watch began, with its epoch at that time
	at      uint64         // the version up to which the caller knows the event
	changed *watch.One     // the subscription that signals changes of the event
	closed  chan struct{}  // is closed with the watcher
	once    sync.Once      // makes close idempotent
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
