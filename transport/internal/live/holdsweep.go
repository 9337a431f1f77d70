package live

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/transport/internal/backend"
)

// holdSweep reads all followed holds and waiting list entries again after each change, a bounded number in each tick, because the
// engine does not signal which have changed. Only the hub's goroutine uses it.
type holdSweep struct {
	subs  []sweptSub
	next  int // index in subs; wraps around
	dirty int // how many have not been refreshed since the last change
}

// sweptSub is a holdSub or an entrySub.
type sweptSub interface {
	subscription
	refresh(ctx context.Context, b *backend.Backend) error
}

const (
	holdsPerTick = 512         // reads in one tick; an event may have ten thousand followed holds
	holdTimeout  = time.Second // for each read
)

// sweep refreshes the dirty subscriptions. After an error, the next call starts with the one that failed.
func (w *holdSweep) sweep(ctx context.Context, b *backend.Backend, wakeHub func()) error {
	for range min(w.dirty, holdsPerTick) {
		if w.next >= len(w.subs) {
			w.next = 0
		}
		if err := refreshWithTimeout(ctx, b, w.subs[w.next]); err != nil {
			return err
		}
		w.next++
		w.dirty--
	}
	if w.dirty > 0 {
		wakeHub()
	}
	return nil
}

func refreshWithTimeout(ctx context.Context, b *backend.Backend, s sweptSub) error {
	ctx, cancel := context.WithTimeout(ctx, holdTimeout)
	defer cancel()
	return s.refresh(ctx, b)
}

func (w *holdSweep) markAll() { w.dirty = len(w.subs) }

func (w *holdSweep) add(s sweptSub) {
	w.subs = append(w.subs, s)
	w.markAll() // the hold may have changed since its first frame
}

func (w *holdSweep) remove(s sweptSub) {
	index := slices.Index(w.subs, s)
	if index < 0 {
		return
	}

	last := len(w.subs) - 1
	w.subs[index] = w.subs[last]
	w.subs[last] = nil
	w.subs = w.subs[:last]

	// An unfinished sweep may already be beyond the index to which the last subscription moved, so it must cover all again.
	if w.dirty > 0 {
		w.markAll()
	}
}
