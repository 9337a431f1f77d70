package live

import (
	"context"
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

const (
	// holdsPerTick bounds the holds that are read in a tick. An event may have ten thousand followed holds. A change
	// concerns only a few of them, but the hub does not know which.
	holdsPerTick = 512
	holdTimeout  = time.Second
)

// holdSweep reads an event's followed holds, and entries of its waiting list, again after each change of the event, and sends each hold that differs from
// what its client was last sent. A hub owns it.
type holdSweep struct {
	subs  []*sub
	next  int // index of the hold to read next
	dirty int // how many holds have not been read since the last change, <= len(subs)
}

// markAll marks all holds as not read, because any of them may have changed.
func (w *holdSweep) markAll() { w.dirty = len(w.subs) }

func (w *holdSweep) add(s *sub) {
	w.subs = append(w.subs, s)
	w.markAll() // the hold may have changed since its first frame
}

func (w *holdSweep) remove(s *sub) {
	for i, other := range w.subs {
		if other == s {
			last := len(w.subs) - 1
			w.subs[i] = w.subs[last]
			w.subs[last] = nil
			w.subs = w.subs[:last]
			w.dirty = min(w.dirty, last)
			if w.dirty > 0 { // next may have passed the hold that moved
				w.markAll()
			}
			return
		}
	}
}

// sweep reads up to holdsPerTick of the holds that are marked. If more are left it calls wakeHub.
// After an error the next call starts with the hold that failed.
func (w *holdSweep) sweep(ctx context.Context, b *backend.Backend, wakeHub func()) error {
	for range min(w.dirty, holdsPerTick) {
		if w.next >= len(w.subs) {
			w.next = 0
		}
		if err := w.read(ctx, b, w.subs[w.next]); err != nil {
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

func (w *holdSweep) read(ctx context.Context, b *backend.Backend, s *sub) error {
	ctx, cancel := context.WithTimeout(ctx, holdTimeout)
	defer cancel()
	if s.entryID != "" {
		return readEntry(ctx, b, s)
	}
	h, err := b.Engine.HoldByID(ctx, s.holdID)
	if errors.Is(err, engine.ErrUnknownHold) {
		return nil // the hold ended so long ago that the engine forgot it; its client was told the end
	}
	if err != nil {
		return err
	}
	if s.differs(h) {
		s.noteSent(h)
		f := holdFrame(nil, h)
		f.sub = s
		s.conn.send(f)
	}
	return nil
}
