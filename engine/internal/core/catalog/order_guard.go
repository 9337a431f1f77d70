package catalog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// A span must have every event between its ends for as long as it is held or booked. The log does not know the order of a series, so
// both sides check, each after its own write:
//
//   - A new event is placed in the directory and created in its group. CheckSpansAllow then looks for spans, and the event is withdrawn
//     if there is one. Several nodes may do this at once, so the directory's log decides between withdrawal and activation.
//   - A span is held. CheckUnbroken then looks for events, before the hold can be paid.
//
// Of two concurrent requests, at least one therefore sees the other. A reschedule and a change of a stay cannot be taken back after
// their write, so their commands say what they have relied on, and the log has them planned again if that has changed (order_seen.go).

// CheckSpansAllow returns an *invalid.FieldError if a new event would be inside a span that is held or booked. The caller must
// have caught up with the series' group.
func (c *Catalog) CheckSpansAllow(ctx context.Context, series Series, id string, set *settings.Settings) error {
	// Only a bundle or a pending change spans several events. Without one, a new event needs no index.
	mayHaveSpans := false
	if err := c.Replicas.Reader(series.Group).ViewOffice(func(o *boxoffice.Office) {
		mayHaveSpans = o.Seats().Bundles() > 0 || len(o.PendingSpans()) > 0
	}); err != nil || !mayHaveSpans {
		return err
	}
	change := orderChange{catalog: c, series: series, to: rankOfSettings(id, set)}
	_, _, err := change.checkSpans(ctx, set)
	return err
}

func (c *orderChange) checkSpans(ctx context.Context, next *settings.Settings) (order *seriesOrder, spans []boxoffice.Span, err error) {
	// Pending changes are read first, so that one that completes meanwhile is found as a booking.
	if err := c.catalog.Replicas.Reader(c.series.Group).ViewOffice(func(o *boxoffice.Office) { spans = o.PendingSpans() }); err != nil {
		return nil, nil, err
	}

	from := next.EventDate
	if c.was != nil {
		from = min(from, c.was.Settings.EventDate)
	}
	if err := c.catalog.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return nil, nil, err
	}
	order, err = c.catalog.orderFrom(c.series, from)
	if err != nil {
		return nil, nil, err
	}
	c.nearby = c.nearbyEvents(order)
	for _, id := range c.nearby {
		found, err := c.catalog.spansAt(c.series.Group, id)
		if err != nil {
			return nil, nil, err
		}
		spans = append(spans, found...)
	}

	c.passes = c.passesAnother(order)
	for _, span := range spans {
		if err := c.check(ctx, span, next); err != nil {
			return nil, nil, err
		}
	}
	return order, spans, nil
}

// orderChange is a new event of a series, or a new date, time or zone of an existing one.
type orderChange struct {
	catalog *Catalog
	series  Series
	was     *Event // nil for a new event
	to      rank
	nearby  []string
	passes  bool // the event changes sides with another one
}

// nearbyEvents returns the ids of some events, of which every span that the change affects has at least one.
func (c *orderChange) nearbyEvents(order *seriesOrder) (ids []string) {
	add := func(previous, next *Listing) {
		for _, l := range []*Listing{previous, next} {
			if l != nil {
				ids = append(ids, l.ID)
			}
		}
	}
	add(order.neighbours(c.to))
	if c.was != nil {
		ids = append(ids, c.was.ID)
		add(order.neighbours(c.was.rank))
		add(order.byStart().neighbours(c.to.atStart()))
		for _, e := range order.events {
			if !e.Active { // it may be a neighbour by the time that the change is applied
				ids = append(ids, e.ID)
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

func (c *orderChange) passesAnother(order *seriesOrder) bool {
	return c.was != nil && slices.ContainsFunc(order.events, func(other ranked) bool {
		return other.ID != c.was.ID && other.rank.compare(c.was.rank) != other.rank.compare(c.to)
	})
}

// spansAt returns the spans that have an event, which it loads if it was evicted.
func (c *Catalog) spansAt(group int, id string) (spans []boxoffice.Span, _ error) {
	replica := c.Replicas.Reader(group)
	var no uint32
	found := false
	if err := replica.View(func(s *shard.State) { no, found = s.Find(id) }); err != nil || !found {
		return nil, err
	}
	unpin := replica.Pin(no)
	defer unpin()
	err := replica.ViewOffice(func(o *boxoffice.Office) { spans = o.SpansAt(replica.Now(), no) })
	return spans, err
}

func (c *orderChange) check(ctx context.Context, span boxoffice.Span, next *settings.Settings) error {
	nights, err := c.catalog.InGroup(ctx, c.series.Group, span.Nights)
	if err != nil || nights[0].Series() != c.series {
		return err
	}
	first := slices.MinFunc(nights, InOrder)
	last := slices.MaxFunc(nights, InOrder)
	hasEvent := slices.ContainsFunc(nights, func(ref *Event) bool { return ref.ID == c.to.id })
	wasBetween := c.was != nil && c.was.rank.isBetween(first.rank, last.rank) // as after the span has given up that night

	var problem string
	switch {
	case hasEvent && c.passes:
		problem = "%s would move this event past another of its series, and so reorder %s. Choose another time, or change or end that first"
	case hasEvent, wasBetween, !c.to.isBetween(first.rank, last.rank):
		return nil
	case c.was != nil && c.was.rank.position == c.to.position:
		problem = "%s is during %s, whose places would be sold again. If the trip is late, change its later legs first"
	default:
		problem = "%s is during %s, whose places would be sold again. Choose another time, or change or end that first"
	}
	name, err := c.nameOf(ctx, span)
	if err != nil {
		return err
	}
	return input.Invalid(c.field(next), problem, next.When(), fmt.Sprintf("%s from %s through %s", name, first.ID, last.ID))
}

// nameOf reveals the id of a span's hold or booking only within the caller's scope.
func (c *orderChange) nameOf(ctx context.Context, span boxoffice.Span) (string, error) {
	ref, err := c.catalog.ByNumber(ctx, c.series.Group, span.Event)
	switch {
	case err != nil:
		return "", err
	case !c.catalog.Identity(ctx).Reaches(ref.ID):
		return "a stay or a journey", nil
	case span.Booking != 0:
		return "the booking " + ref.BookingID(span.Booking), nil
	}
	return "the hold " + ref.HoldID(span.Hold), nil
}

func (c *orderChange) field(next *settings.Settings) string {
	switch {
	case c.was == nil, c.was.Settings.EventDate != next.EventDate:
		return "event_date"
	case c.was.Settings.ShowTime != next.ShowTime:
		return "show_time"
	}
	return "timezone"
}

var ErrSpanBroken = fmt.Errorf("%w: the series has another event during this hold. Release the hold, and reserve again", boxoffice.ErrSettingsChanged)

// CheckUnbroken catches up, and returns ErrSpanBroken if an event that is not cancelled has come between the events of a span's hold.
func (c *Catalog) CheckUnbroken(ctx context.Context, group int, events []uint32) error {
	if len(events) < 2 {
		return nil
	}
	if err := cmp.Or(c.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable), c.Replicas.CatchUp(ctx, group, replicas.Linearizable)); err != nil {
		return err
	}
	nights, err := c.InGroup(ctx, group, events)
	if err != nil {
		return err
	}
	first := slices.MinFunc(nights, InOrder)
	last := slices.MaxFunc(nights, InOrder)
	order, err := c.orderFrom(first.Series(), first.Settings.EventDate)
	if err != nil {
		return err
	}
	from, _ := order.search(first.rank)
	to, _ := order.search(last.rank)
	for _, other := range slices.Concat(order.events[from:to], order.overtaking) {
		isHeld := slices.ContainsFunc(nights, func(ref *Event) bool { return ref.ID == other.ID })
		if isHeld || other.Cancelled || !other.rank.isBetween(first.rank, last.rank) {
			continue
		}
		// If the event is still being created, loading it completes that, and this very hold then makes it fail.
		if _, err := c.Event(ctx, other.ID); !errors.Is(err, shard.ErrUnknownEvent) {
			return cmp.Or(err, ErrSpanBroken)
		}
	}
	return nil
}
