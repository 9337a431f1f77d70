package catalog

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// PlanReschedule checks new settings against the spans of the event's series, with the errors of CheckSpansAllow. It also rejects
// settings that would reorder a span that has the event. The result lets the log reject the change if the check no longer holds.
// It is nil if the event stays where it is.
func (c *Catalog) PlanReschedule(ctx context.Context, was *Event, next *settings.Settings) (*boxoffice.Reschedule, error) {
	series := was.Series()
	if series.Name == "" {
		return nil, nil
	}
	change := orderChange{catalog: c, series: series, to: rankOfSettings(was.ID, next), was: was}
	if was.rank == change.to {
		return nil, nil
	}
	seen, err := c.BeforeOrder(series)
	if err != nil {
		return nil, err
	}
	order, spans, err := change.checkSpans(ctx, next)
	if err != nil {
		return nil, err
	}

	// An event that the group lacks gets no number here. The log counts it as an arrival.
	r := &boxoffice.Reschedule{Seen: *seen, Position: change.to.position, Start: change.to.start, Passes: change.passes}
	byStart := order.byStart()
	r.Seen.From, r.Seen.To = change.timeThatMatters(order, byStart)
	setDates(&r.Seen)
	err = c.Replicas.Reader(series.Group).View(func(s *shard.State) {
		r.Seen.Near = numbersOf(s, change.nearby)
		r.ByPosition = order.sides(s, change.to)
		if change.to.rescheduled {
			r.ByStart = byStart.sides(s, change.to.atStart())
		}
	})
	r.Allowed = r.Affected(was.No, spans)
	return r, err
}

// BeforeOrder notes how far a series' group is, before the caller catches up with the directory and reads the order.
func (c *Catalog) BeforeOrder(series Series) (seen *boxoffice.OrderSeen, _ error) {
	inMeta := []byte(`"series":"` + series.Name + `"`) // a name has no character that JSON escapes
	err := c.Replicas.Reader(series.Group).ViewOffice(func(o *boxoffice.Office) { seen = new(o.OrderSeen(inMeta)) })
	return seen, err
}

// RelyOn adds the events of a span to a result of BeforeOrder.
func RelyOn(seen *boxoffice.OrderSeen, span []*Event) {
	seen.From = math.MaxInt64
	seen.To = math.MinInt64
	for _, ref := range span {
		seen.From = min(seen.From, ref.rank.position, ref.rank.start)
		seen.To = max(seen.To, ref.rank.position, ref.rank.start)
		seen.Near = append(seen.Near, ref.No)
	}
	setDates(seen)
}

// setDates derives the dates from From and To, which may be unbounded, because the state machine knows no calendar.
func setDates(seen *boxoffice.OrderSeen) {
	const maxZoneOffset = 14 * 60 * 60 // seconds
	const earliest = -62135596800      // 0001-01-01, in unix seconds
	const latest = localtime.LastMilli / 1000
	dateOf := func(at, offset int64) string {
		at = min(max(at, earliest+maxZoneOffset), latest-maxZoneOffset)
		return time.Unix(at+offset, 0).UTC().Format(time.DateOnly)
	}
	seen.FirstDate = dateOf(seen.From, -maxZoneOffset)
	seen.LastDate = dateOf(seen.To, maxZoneOffset)
}

// timeThatMatters spans the event's old position and its new neighbours. It is unbounded on a side without a neighbour.
func (c *orderChange) timeThatMatters(order, byStart *seriesOrder) (from, to int64) {
	times := []int64{c.was.rank.position, c.was.rank.start}
	add := func(order *seriesOrder, at rank) {
		previous, next := order.neighbours(at)
		times = append(times, order.positionOf(previous, math.MinInt64), order.positionOf(next, math.MaxInt64))
	}
	add(order, c.to)
	add(byStart, c.to.atStart())
	return slices.Min(times), slices.Max(times)
}

func (o *seriesOrder) positionOf(l *Listing, ifNil int64) int64 {
	if i := slices.IndexFunc(o.events, func(e ranked) bool { return e.Listing == l }); i >= 0 {
		return o.events[i].rank.position
	}
	return ifNil
}

func (o *seriesOrder) sides(s *shard.State, at rank) boxoffice.Sides {
	numbers := func(events []ranked) []uint32 {
		var ids []string
		for _, e := range events {
			if e.ID != at.id {
				ids = append(ids, e.ID)
			}
		}
		return numbersOf(s, ids)
	}
	index, _ := o.search(at)
	return boxoffice.Sides{
		Before: numbers(o.events[max(index-MaxSpan, 0):index]),
		After:  numbers(o.events[index:min(index+MaxSpan, len(o.events))]),
	}
}

func numbersOf(s *shard.State, ids []string) (numbers []uint32) {
	for _, id := range ids {
		if no, found := s.Find(id); found {
			numbers = append(numbers, no)
		}
	}
	return numbers
}
