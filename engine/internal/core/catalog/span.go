package catalog

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

const MaxSpan = shard.MaxItems

// These are the values of the parameter caughtUp.
const (
	mayLag     = false
	isCaughtUp = true
)

// errUnlisted means that this node's list of a series lacks an event of a span, or has it as still being created.
var errUnlisted = errors.New("usher: an event of the span is not listed yet")

// errUnpublished stands for any refusal that would name an event which the caller may not see.
var errUnpublished = fmt.Errorf("%w: an event of the span is not published", inventory.ErrNotOnSale)

// Span returns the span between two events that the caller may see, even if it is not on sale. Evicted events stay on disk.
// Errors: shard.ErrUnknownEvent, *invalid.Error about the field "through", inventory.ErrNotOnSale if an event between the two is
// unpublished, and read errors.
func (c *Catalog) Span(ctx context.Context, firstID, lastID string) (*Package, error) {
	return c.span(ctx, firstID, lastID, func(*Package) error { return nil })
}

// SpanForSale is Span, but rejects a span in which a buyer would get a night for nothing.
func (c *Catalog) SpanForSale(ctx context.Context, firstID, lastID string) (*Package, error) {
	return c.span(ctx, firstID, lastID, (*Package).checkForSale)
}

func (c *Catalog) span(ctx context.Context, firstID, lastID string, check func(*Package) error) (*Package, error) {
	first, err := c.Visible(ctx, firstID)
	if err != nil {
		return nil, err
	}
	if err := c.Replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return nil, err
	}
	p, err := c.readSpan(ctx, first, lastID, check, mayLag)
	if err != errUnlisted && !c.Replicas.MayBeBehind(ctx, err) {
		return p, err
	}

	// The events may just have been created, moved or published through another node.
	if err := c.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return nil, err
	}
	first, err = c.Current(ctx, first)
	if err != nil {
		return nil, err
	}
	p, err = c.readSpan(ctx, first, lastID, check, isCaughtUp)
	if err == errUnlisted { // one of the events has been moved or deleted since
		return nil, boxoffice.ErrSettingsChanged
	}
	return p, err
}

// readSpan reads this node's replicas. After a catch-up, Visible may return a cached event that is older than the replica, so
// Local refreshes it.
func (c *Catalog) readSpan(ctx context.Context, first *Event, lastID string, check func(*Package) error, caughtUp bool) (*Package, error) {
	last, err := c.Visible(ctx, lastID)
	if err == nil && caughtUp {
		last, err = c.Local(ctx, last)
	}
	if err != nil {
		return nil, err
	}
	if err := checkEnds(first, last); err != nil {
		return nil, err
	}
	order, err := c.orderFrom(first.Series(), first.Settings.EventDate)
	if err != nil {
		return nil, err
	}
	listings, err := order.listSpan(c.Identity(ctx), first, last, caughtUp)
	if err != nil {
		return nil, err
	}

	nights := make([]*Event, len(listings))
	var closed *Event
	now := c.Replicas.Reader(first.Group).Now()
	for i, l := range listings {
		ref, err := c.eventOf(ctx, l.Listing)
		if errors.Is(err, shard.ErrUnknownEvent) { // it has just been deleted, or its creation has failed
			return nil, errUnlisted
		}
		if err != nil {
			return nil, err
		}
		if ref.Settings.Unpublished && !c.Identity(ctx).IsStaffOf(ref.ID) {
			return nil, errUnpublished
		}
		if closed == nil && !l.sells(now) {
			closed = ref
		}
		nights[i] = ref
	}
	p := SpanOf(nights)
	p.Closed = closed
	p.order = order
	if err := check(p); err != nil {
		return nil, err
	}
	return p, nil
}

// CachedSpans finds spans for requests that have all arrived, and that must not wait. It keeps the order of the last series, because
// checking that an order is current takes the locks of two groups. The zero value is ready.
type CachedSpans struct {
	series Series
	order  *seriesOrder
}

// Find returns a span, or nil unless all its events are in the cache, published and on sale, and SpanForSale would accept it.
func (s *CachedSpans) Find(first *Event, lastID string) *Package {
	if first.Settings.Series == "" || s.readOrder(first) != nil {
		return nil
	}
	from, hasFirst := s.order.indexOf[first.ID]
	to, hasLast := s.order.indexOf[lastID]
	if !hasFirst || !hasLast || to < from {
		return nil
	}
	listings, err := s.order.listBetween(nil, from, to, mayLag) // no caller sees the error
	if err != nil {
		return nil
	}
	nights := make([]*Event, len(listings))
	now := first.Replicas.Reader(first.Group).Now()
	for i, l := range listings {
		ref := s.order.cachedEvent(first.Catalog, from+i)
		if ref == nil {
			return nil
		}
		if ref.Settings.Unpublished || !l.sells(now) {
			return nil
		}
		if i > 0 && !mayFollow(nights[i-1], ref) {
			return nil
		}
		nights[i] = ref
	}
	p := SpanOf(nights)
	p.order = s.order
	return p
}

// cachedEvent returns event i of the order, or nil if the cache lacks its listed version.
func (o *seriesOrder) cachedEvent(c *Catalog, i int) *Event {
	if ref := o.loaded[i].Load(); ref != nil {
		return ref
	}
	ref := c.Cached(o.events[i].ID)
	if ref == nil || ref.Version != o.events[i].version || ref.RawEpoch != o.events[i].epoch {
		return nil
	}
	o.loaded[i].Store(ref)
	return ref
}

func (s *CachedSpans) readOrder(first *Event) error {
	if s.order != nil && s.series == first.Series() && s.order.from <= first.Settings.EventDate {
		return nil
	}
	order, err := first.Catalog.orderFrom(first.Series(), first.Settings.EventDate)
	if err != nil {
		return err
	}
	s.series = first.Series()
	s.order = order
	return nil
}

func checkEnds(first, last *Event) error {
	switch {
	case first.Settings.Series == "":
		return input.Invalid("through", "needs events of a series, and %s is in none", first.ID)
	case !first.SameSeries(last):
		return input.Invalid("through", "%s is not in one series with %s", last.ID, first.ID)
	case InOrder(last, first) < 0:
		return input.Invalid("through", "%s is before %s", last.ID, first.ID)
	}
	return nil
}

// listSpan returns the events from first through last, or errUnlisted. Callers must not change the list. An event that is still
// being created is listed only if caughtUp, and loading it then completes its creation.
func (o *seriesOrder) listSpan(caller *access.Identity, first, last *Event, caughtUp bool) ([]ranked, error) {
	from, hasFirst := o.search(first.rank)
	to, hasLast := o.search(last.rank)
	if !hasFirst || !hasLast {
		return nil, errUnlisted
	}
	return o.listBetween(caller, from, to, caughtUp)
}

func (o *seriesOrder) listBetween(caller *access.Identity, from, to int, caughtUp bool) ([]ranked, error) {
	span := o.events[from : to+1]
	if len(span) > MaxSpan {
		return nil, input.Refused(invalid.TooManyNights, "through", "makes a span of more than %d events, which is the limit", MaxSpan)
	}
	if !caughtUp && slices.ContainsFunc(span, func(e ranked) bool { return !e.Active }) {
		return nil, errUnlisted
	}

	// Parallel events are alternatives: a stay must not get both as two of its nights.
	for i := range span {
		if other := span[i].parallel - 1; other >= from {
			if o.events[other].isHiddenFrom(caller) || span[i].isHiddenFrom(caller) {
				return nil, errUnpublished
			}
			return nil, input.Refused(invalid.NotASpan, "through", "makes a span of %s and %s, which take place at the same time. Give each space a series of its own",
				o.events[other].ID, span[i].ID)
		}
	}

	if a, b := o.inTwoVenuesAtOnce(span); a != nil {
		if a.isHiddenFrom(caller) || b.isHiddenFrom(caller) {
			return nil, errUnpublished
		}
		return nil, input.Refused(invalid.NotASpan, "through", "makes a span of %s and %s, which take place at the same time. Give each venue a series of its own", a.ID, b.ID)
	}

	// A late leg and a slot that was moved within its day look alike, so a span that either now falls into is not sold.
	first := &o.events[from]
	last := &o.events[to]
	for _, other := range o.overtaking {
		isOutside := other.rank.compare(first.rank) < 0 || other.rank.compare(last.rank) > 0
		if isOutside && !other.Cancelled && other.rank.isBetween(first.rank, last.rank) {
			if other.isHiddenFrom(caller) {
				return nil, errUnpublished
			}
			return nil, input.Refused(invalid.NotASpan, "through", "makes a span that lacks %s, which was moved into its time. If the trip is late, change show_time of its later legs too", other.ID)
		}
	}
	return span, nil
}

// inTwoVenuesAtOnce returns two events of a span that nobody can both attend, or nil. They are at different venues, and have the same
// position or, if one lasts the whole day, the same date.
func (o *seriesOrder) inTwoVenuesAtOnce(span []ranked) (a, b *ranked) {
	if !o.hasSeveralVenues {
		return nil, nil
	}
	for i := range span {
		if span[i].Cancelled {
			continue
		}
		a = b
		b = &span[i]
		if a == nil || a.Venue() == b.Venue() {
			continue
		}
		first := a.summary.Load()
		second := b.summary.Load()
		shareDay := first.EventDate == second.EventDate && (first.ShowTime == "" || second.ShowTime == "")
		if shareDay || a.rank.position == b.rank.position {
			return a, b
		}
	}
	return nil, nil
}

// isHiddenFrom reports whether the caller may not see the event. sortSeries has read its summary.
func (e *ranked) isHiddenFrom(caller *access.Identity) bool {
	return e.summary.Load().Unpublished && !caller.IsStaffOf(e.ID)
}

// SpanOf returns the span of one or more events of one series.
func SpanOf(nights []*Event) *Package { return newPackage("", 0, nights) }

func (p *Package) IsSpan() bool { return p.Name == "" }

func (p *Package) Through() string {
	if !p.IsSpan() {
		return ""
	}
	return p.Nights[len(p.Nights)-1].ID
}

func (p *Package) CheckScope(ctx context.Context) error {
	for _, ref := range p.Nights {
		if ref.Catalog.Identity(ctx).Reaches(ref.ID) {
			continue
		}
		if p.IsSpan() {
			return fmt.Errorf("%w: the span has an event outside of the caller's scope", access.ErrForbidden)
		}
		return errNightOutOfScope
	}
	return nil
}

// Adjacent returns the events just before and just after a span, if they still sell and number their seats like its first event.
// A named package has none.
func (p *Package) Adjacent(ctx context.Context) ([]*Event, error) {
	return p.adjacent(func(id string) (*Event, error) { return p.Nights[0].Catalog.Event(ctx, id) })
}

// CachedAdjacent is Adjacent for a caller that must not wait. It returns false if an event is not in the cache.
func (p *Package) CachedAdjacent() ([]*Event, bool) {
	adjacent, err := p.adjacent(func(id string) (*Event, error) {
		if ref := p.Nights[0].Catalog.Cached(id); ref != nil {
			return ref, nil
		}
		return nil, errUnlisted
	})
	return adjacent, err == nil
}

func (p *Package) adjacent(find func(id string) (*Event, error)) (adjacent []*Event, _ error) {
	if !p.IsSpan() {
		return nil, nil
	}
	first, last := p.Nights[0], p.Nights[len(p.Nights)-1]
	order := p.order
	if order == nil {
		var err error
		order, err = first.Catalog.orderFrom(first.Series(), first.Settings.EventDate)
		if err != nil {
			return nil, err
		}
	}
	now := first.Replicas.Reader(first.Group).Now()
	previous, _ := order.neighbours(first.rank)
	_, next := order.neighbours(last.rank)
	for _, l := range [...]*Listing{previous, next} {
		if l == nil || !l.sells(now) {
			continue
		}
		ref, err := find(l.ID)
		if errors.Is(err, shard.ErrUnknownEvent) { // it has just been deleted
			continue
		}
		if err != nil {
			return nil, err
		}
		if ref.NumbersSeatsLike(first) {
			adjacent = append(adjacent, ref)
		}
	}
	return adjacent, nil
}
