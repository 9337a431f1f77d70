package records

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/paging"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/lookup"
)

type HoldQuery struct {
	HolderID, EventID, After string
	Limit                    int
	Scope                    *access.Identity
}

// Holds returns one page of a holder's active holds. A hold over several events is listed if the query names any of them, and
// only once if it names none.
func Holds[T any](ctx context.Context, c *catalog.Catalog, q HoldQuery, read Read[T]) (out Page[T], err error) {
	w, err := newWalk(ctx, c, q.Scope, q.EventID)
	if err != nil {
		return out, err
	}
	cursorScope := []string{"holds", q.EventID, q.HolderID} // a cursor is valid only for the same query
	if q.After != "" {
		var valid bool
		w.at, valid = parseCursor(q.After, cursorScope)
		if !valid || !c.Replicas.Has(w.at.group) {
			return out, input.ErrCursor
		}
	}

	p := page[T]{read: read, room: paging.Room{Limit: q.Limit}, items: []T{}}
	err = w.run(ctx, func(g *raftfsm.Replica) (bool, error) {
		at := w.at
		if err := g.LookUp(func(o *boxoffice.Office) { at.event = w.scanHolds(o.Seats(), q.HolderID, g.Now()) }); err != nil {
			return false, err
		}
		for _, hold := range w.buf {
			at.number = hold
			whole, ok, err := w.listedHold(ctx, at)
			if ok {
				err = p.offer(at, whole)
			}
			if errors.Is(err, shard.ErrUnknownEvent) {
				continue // the event has just been deleted, with its holds
			}
			if err = replicas.SkipHalted(err, &w.partial); err != nil || p.more {
				return false, err
			}
		}
		return true, nil
	})

	out.Items = p.items
	out.Incomplete = w.partial
	if p.more {
		out.Next = p.last.cursor(cursorScope)
	}
	return out, err
}

// listedHold returns the first part of a hold that the scan has found. In a scan of all events, ok is false for the other parts.
func (w *walk) listedHold(ctx context.Context, at position) (r Ref, ok bool, err error) {
	whole, ok, err := wholeHold(w.catalog.Replicas, at)
	isListedElsewhere := w.onlyEvent == nil && whole != at
	if err != nil || !ok || isListedElsewhere {
		return r, false, err
	}
	event, err := w.catalog.ByNumber(ctx, whole.group, whole.event)
	return Ref{event, whole.number}, err == nil, err
}

// scanHolds stops at the first event in which the holder has holds, and leaves them in w.buf.
func (w *walk) scanHolds(s *shard.State, holder string, now int64) (event uint32) {
	w.buf = w.buf[:0]
	w.narrow(func() lookup.Search { return s.SearchHolds(holder) })
	for budget := ScanAtOnce; budget > 0 && len(w.buf) == 0; budget-- {
		if w.leaveGroup(s) {
			break
		}
		if w.skipEvent(s) {
			continue
		}
		event = w.at.event
		scan := shard.HoldScan{Event: event, After: w.at.number, Holder: holder, Now: now, Look: budget}
		var done bool
		w.buf, done = s.ScanHolds(&scan, w.buf)
		budget = scan.Look
		w.at.number = scan.After
		if done {
			w.leaveEvent()
		}
	}
	return event
}
