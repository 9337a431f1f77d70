package records

import (
	"context"

	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
)

// HoldQuery has the fields of engine.HoldQuery, after validation.
type HoldQuery struct {
	HolderID, EventID, After string
	Limit                    int
}

// Holds offers the active holds of a holder to add, until add has accepted q.Limit of them. It returns the cursor of
// the next page, or "". A multi-event hold is offered for each event's list, and once for the list of all events.
func Holds(ctx context.Context, c *catalog.Catalog, q HoldQuery, add func(Ref) (accepted bool, err error)) (next string, err error) {
	w, err := newWalk(ctx, c, q.EventID)
	if err != nil {
		return "", err
	}
	scope := []string{"holds", q.EventID, q.HolderID}
	if q.After != "" {
		var valid bool
		if w.at, valid = parseCursor(q.After, scope); !valid {
			return "", input.ErrCursor
		}
	}
	room := q.Limit
	err = w.run(ctx, func(g *raftfsm.Group) (bool, error) {
		at := w.at
		if err := g.View(func(s *shard.State) { at.event = w.scanHolds(s, q.HolderID, g.Now()) }); err != nil {
			return false, err
		}
		for _, at.number = range w.buf {
			if room == 0 {
				next = position{at.group, at.event, at.number - 1}.cursor(scope)
				return false, nil
			}
			accepted, err := w.offerHold(ctx, at, add)
			if err != nil {
				return false, err
			}
			if accepted {
				room--
			}
		}
		return true, nil
	})
	return next, err
}

func (w *walk) offerHold(ctx context.Context, at position, add func(Ref) (bool, error)) (accepted bool, err error) {
	whole, ok, err := wholeHold(w.catalog.Replicas, at)
	if err != nil || !ok || w.only == nil && whole != at {
		return false, err
	}
	ref, err := w.catalog.ByNumber(ctx, whole.group, whole.event)
	if err != nil {
		return false, err
	}
	return add(Ref{ref, whole.number})
}

// scanHolds scans up to ScanAtOnce holds, and stops at the first event in which the holder has any. It returns that event,
// and leaves its holds in w.buf.
func (w *walk) scanHolds(s *shard.State, holder string, now int64) (event uint32) {
	w.buf = w.buf[:0]
	for budget := ScanAtOnce; budget > 0 && len(w.buf) == 0 && !w.leaveGroup(s); budget-- {
		if event = w.at.event; !s.Archived(event) { // an archived event has no holds
			ev := s.Event(event)
			if w.buf, w.at.number, budget = ev.HoldsOf(holder, now, w.at.number, budget, w.buf); w.at.number < ev.LastHold() {
				continue
			}
		}
		w.at.event, w.at.number = event+1, 0
	}
	return event
}
