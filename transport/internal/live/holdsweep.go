package live

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/transport/internal/backend"
)

// This file keeps the subscribers to holds and to waiting list entries up to date. The engine signals that an event has
// changed, but not which holds have. So after each change the event's hub, the goroutine that serves its subscribers,
// sweeps: it reads all followed holds and entries again, a bounded number in each tick.

// holdSweep tracks which of an event's followed holds and entries must be read again. Only the hub's goroutine uses it.
type holdSweep struct {
	subs  []sweptSub
	next  int // the index in subs of the subscription to refresh next; it wraps around
	dirty int // how many subscriptions have not been refreshed since the last change; at most len(subs)
}

// sweptSub is a holdSub or an entrySub.
type sweptSub interface {
	subscription
	// refresh reads the hold or the entry, and sends it to the client if it has changed.
	refresh(ctx context.Context, b *backend.Backend) error
}

const (
	holdsPerTick = 512         // reads in one tick; an event may have ten thousand followed holds
	holdTimeout  = time.Second // for each read
)

// sweep refreshes up to holdsPerTick dirty subscriptions, and calls wakeHub if more are left. After an error, the next call
// starts with the subscription that failed.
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

// markAll marks all subscriptions as dirty, because any hold or entry may have changed.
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

	// Fill the gap with the last subscription.
	last := len(w.subs) - 1
	w.subs[index] = w.subs[last]
	w.subs[last] = nil
	w.subs = w.subs[:last]

	// An unfinished sweep may already be beyond the index to which that subscription moved, so it must cover all again.
	if w.dirty > 0 {
		w.markAll()
	}
}
