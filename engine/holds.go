package engine

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// HoldQuery selects the holds that a holder has now.
type HoldQuery struct {
	HolderID string
	EventID  string // empty: of all events
	After    string // HoldPage.Next of the previous page of the same query
	Limit    int    // 1…1000; 0 means 100
}

// HoldPage is one page of holds, by event, oldest first.
type HoldPage struct {
	Items []Hold `json:"items"`
	Next  string `json:"next,omitempty"` // empty on the last page
}

// Holds lists the holds that a holder has now, also those that are being paid. A hold over several events is in the list of
// each event, and once in the list of all events. There is no index by holder: the list of all events looks at every hold
// that anybody has, a few at a time. Errors: ErrUnknownEvent, *InvalidError, those of reads.
func (e *Engine) Holds(ctx context.Context, q HoldQuery) (HoldPage, error) {
	if err := e.check(ctx); err != nil {
		return HoldPage{}, err
	}
	if q.Limit == 0 {
		q.Limit = defaultPage
	}
	if q.Limit < 1 || q.Limit > maxPage {
		return HoldPage{}, &InvalidError{"limit", fmt.Sprintf("%d is not between 1 and %d", q.Limit, maxPage)}
	}
	var err error
	if q.HolderID, err = CanonicalHolderID(q.HolderID); err != nil {
		return HoldPage{}, err
	}
	if err := e.Ready(); err != nil {
		return HoldPage{}, err
	}
	w := holdWalk{e: e, q: &q, last: e.replicas.Groups() - 1, page: HoldPage{Items: []Hold{}}}
	if err := w.begin(ctx); err != nil {
		return HoldPage{}, err
	}
	for w.at.group <= w.last && w.page.Next == "" {
		if err := w.walkGroup(ctx); err != nil {
			return HoldPage{}, err
		}
	}
	return w.page, nil
}

// holdWalk looks for the holds of one page. A position is a hold's; those up to at have been looked at.
type holdWalk struct {
	e    *Engine
	q    *HoldQuery
	only *eventRef // the query's event; nil: all events
	last int       // the last group to look at
	at   bookingAt // number is that of a hold
	buf  []uint32
	page HoldPage
}

// begin sets the position where the walk starts.
func (w *holdWalk) begin(ctx context.Context) (err error) {
	w.at.group = 1
	if w.q.EventID != "" {
		if w.only, err = w.e.catalogue.event(ctx, w.q.EventID); err != nil {
			return err
		}
		w.last, w.at = w.only.group, bookingAt{group: w.only.group, event: w.only.no}
	}
	if w.q.After == "" {
		return nil
	}
	b, ok := publicid.OpenPosition(w.q.After, w.scope()...)
	if !ok || len(b) != 9 {
		return &InvalidError{"after", "is not a value of next from this list"}
	}
	w.at = bookingAt{int(b[0]), binary.BigEndian.Uint32(b[1:]), binary.BigEndian.Uint32(b[5:])}
	return nil
}

func (w *holdWalk) scope() []string { return []string{"holds", w.q.EventID, w.q.HolderID} }

// walkGroup looks at the rest of a group, until the page is full.
func (w *holdWalk) walkGroup(ctx context.Context) error {
	group := w.at.group
	if err := w.e.replicas.AwaitFreshness(ctx, group); err != nil {
		return err
	}
	g := w.e.replicas.Reader(group)
	for w.at.group == group {
		if err := ctx.Err(); err != nil {
			return err
		}
		event := w.at.event
		if err := g.View(func(s *shard.State) { event = w.scan(s, g.Now()) }); err != nil {
			return err
		}
		for _, n := range w.buf {
			if len(w.page.Items) == w.q.Limit {
				b := binary.BigEndian.AppendUint32([]byte{byte(group)}, event)
				w.page.Next = publicid.SealPosition(binary.BigEndian.AppendUint32(b, n-1), w.scope()...)
				return nil
			}
			h, err := w.e.holdWith(ctx, group, event, n, w.only != nil)
			if err != nil && !errors.Is(err, ErrUnknownHold) {
				return err
			}
			if err == nil && (h.Status == HoldHeld || h.Status == HoldPaying) {
				w.page.Items = append(w.page.Items, h)
			}
		}
	}
	return nil
}

// scan looks at some holds, at most of one event in which the holder has any. It returns that event; w.buf has its holds.
func (w *holdWalk) scan(s *shard.State, now int64) (event uint32) {
	w.buf = w.buf[:0]
	for look := scanAtOnce; look > 0 && len(w.buf) == 0; look-- {
		event = w.at.event
		if int(event) >= s.Events() || w.only != nil && event != w.only.no {
			w.at = bookingAt{group: w.at.group + 1}
			return event
		}
		if s.Archived(event) { // it has no holds
			w.at.event, w.at.number = event+1, 0
			continue
		}
		ev := s.Event(event)
		w.buf, w.at.number, look = ev.HoldsOf(w.q.HolderID, now, w.at.number, look, w.buf)
		if w.at.number >= ev.LastHold() {
			w.at.event, w.at.number = event+1, 0
		}
	}
	return event
}

// holdWith returns the hold that has hold n of an event. That can be a hold over several events, which begins with another
// one: the error is then ErrUnknownHold, unless parts is set.
func (e *Engine) holdWith(ctx context.Context, group int, event, n uint32, parts bool) (Hold, error) {
	var info inventory.HoldInfo
	var b shard.BundleInfo
	if err := e.replicas.Reader(group).View(func(s *shard.State) {
		info, _ = s.Event(event).HoldInfo(n)
		b, _ = s.Bundle(info.Bundle)
	}); err != nil {
		return Hold{}, err
	}
	if b.Number != 0 {
		home := group
		if b.Home != 0 {
			home = int(b.Home)
			if err := e.replicas.Reader(home).View(func(s *shard.State) { b, _ = s.Bundle(b.At) }); err != nil {
				return Hold{}, err
			}
		}
		if len(b.Parts) == 0 {
			return Hold{}, ErrUnknownHold
		}
		first := b.Parts[0]
		if !parts && (home != group || first.Event != event || first.Hold != n) {
			return Hold{}, ErrUnknownHold
		}
		group, event, n = home, first.Event, first.Hold
	}
	ref, err := e.catalogue.eventByNumber(ctx, group, event)
	if err != nil {
		return Hold{}, err
	}
	h, _, err := e.readHold(ctx, ref, n)
	return h, err
}
