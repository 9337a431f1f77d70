package catalog

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A span is the consecutive events of a series from a first one through a last one: the nights of a stay, or the legs of a journey.
// It is sold like a package that has no name and no prices of its own, so its value is a Package.
//
// The events between the two ends are found in this node's sorted index of Listings, which describe events without loading them. The
// index follows the directory, the Raft group that lists all events, and may lag. Listing.Active says that an event's creation is
// complete.

// MaxSpan is the maximum number of events in a span.
const MaxSpan = shard.MaxItems

// usualSpan is the initial capacity of a span's list. Few spans are longer.
const usualSpan = 16

// These are the values of the parameter caughtUp, which says whether this node's replicas have just caught up with their leaders.
const (
	mayLag     = false
	isCaughtUp = true
)

// errUnlisted means that this node's list of a series lacks an event of a span, or has it as still being created.
var errUnlisted = errors.New("usher: an event of the span is not listed yet")

// Span returns the span between two events that the caller may see. It does not check that the span is on sale. It needs only each
// night's settings, so the seats and bookings of an evicted event stay on disk. Errors: shard.ErrUnknownEvent, *invalid.Error about the
// field "through", inventory.ErrNotOnSale if an event between the two is unpublished, and read errors.
func (c *Catalog) Span(ctx context.Context, firstID, lastID string) (*Package, error) {
	first, err := c.Visible(ctx, firstID)
	if err != nil {
		return nil, err
	}
	if err := c.Replicas.AwaitFreshness(ctx, directoryGroup); err != nil {
		return nil, err
	}
	p, err := c.readSpan(ctx, first, lastID, mayLag)
	// The result stands unless it is an error that may only mean that this node's replicas lag.
	if err != errUnlisted && !c.Replicas.MayBeBehind(ctx, err) {
		return p, err
	}

	// The events may just have been created, moved or published through another node. So catch up with the directory, and then with the
	// events' group (Current), and try again.
	if err := c.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return nil, err
	}
	first, err = c.Current(ctx, first)
	if err != nil {
		return nil, err
	}
	p, err = c.readSpan(ctx, first, lastID, isCaughtUp)
	if err == errUnlisted { // one of the two events has been moved or deleted since
		return nil, boxoffice.ErrSettingsChanged
	}
	return p, err
}

// readSpan returns a span as this node's replicas have it. caughtUp means that they have just caught up with their leaders. Visible,
// which hides unpublished events from buyers, may then return a cached event that is older than the replica, so Local refreshes it.
func (c *Catalog) readSpan(ctx context.Context, first *Event, lastID string, caughtUp bool) (*Package, error) {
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
	listings, err := c.listSpan(first, last, caughtUp)
	if err != nil {
		return nil, err
	}

	// Look up each night's settings, and note the first night that is cancelled or whose sale has ended.
	nights := make([]*Event, len(listings))
	var closed *Event
	now := c.Replicas.Reader(first.Group).Now()
	for i, l := range listings {
		ref, err := c.eventOf(ctx, l)
		if err != nil {
			return nil, err
		}
		if ref.Settings.Unpublished && !c.Identity(ctx).IsStaffOf(ref.ID) {
			return nil, fmt.Errorf("%w: an event of the span is not published", inventory.ErrNotOnSale)
		}
		if closed == nil && !l.sells(now) {
			closed = ref
		}
		nights[i] = ref
	}
	p := SpanOf(nights)
	p.Closed = closed
	return p, nil
}

// CachedSpan returns a span for a caller that must not wait. It returns nil unless all its events are in the cache, published and
// on sale.
func (c *Catalog) CachedSpan(first *Event, lastID string) *Package {
	last := c.Cached(lastID)
	if last == nil || checkEnds(first, last) != nil {
		return nil
	}
	listings, err := c.listSpan(first, last, mayLag)
	if err != nil {
		return nil
	}
	nights := make([]*Event, len(listings))
	now := c.Replicas.Reader(first.Group).Now()
	for i, l := range listings {
		ref := c.Cached(l.ID)
		if ref == nil || ref.Version != l.version {
			return nil // the cache lacks the listed version of the event
		}
		if ref.Settings.Unpublished || !l.sells(now) {
			return nil
		}
		nights[i] = ref
	}
	return SpanOf(nights)
}

// checkEnds rejects two events that cannot be the first and the last of a span.
func checkEnds(first, last *Event) error {
	switch {
	case first.Settings.Series == "":
		return input.Invalid("through", "needs events of a series, and %s is in none", first.ID)
	case !first.SameSeries(last):
		return input.Invalid("through", "%s is not in one series with %s", last.ID, first.ID)
	case ByTime(last, first) < 0:
		return input.Invalid("through", "%s is before %s", last.ID, first.ID)
	}
	return nil
}

// listSpan returns the listings from first through last, or errUnlisted. An event that is still being created is skipped if the
// replicas have caught up, and otherwise gives errUnlisted.
func (c *Catalog) listSpan(first, last *Event, caughtUp bool) (span []*Listing, _ error) {
	x, err := c.indexOfGroup(first.Group)
	if err != nil {
		return nil, err
	}
	span = make([]*Listing, 0, usualSpan)
	for l := range x.list(Filter{Series: first.Settings.Series, After: first.timeKey(), To: last.Settings.EventDate}) {
		switch {
		case l.SeriesNo != first.SeriesNo:
			continue // it belongs to another series with the same name
		case l.Halted:
			continue // its Raft group cannot be read
		case len(span) == 0 && l.ID != first.ID:
			continue // it begins at the same time as first, but sorts before it
		case !l.Active && !caughtUp:
			return nil, errUnlisted
		case !l.Active && l.ID != first.ID && l.ID != last.ID:
			continue // it is still being created, so no caller can expect it in the span
		case len(span) == MaxSpan:
			return nil, input.Invalid("through", "makes a span of more than %d events, which is the limit", MaxSpan)
		}
		span = append(span, l)
		if l.ID == last.ID {
			return span, nil
		}
	}
	return nil, errUnlisted
}

// timeKey returns the beginning of the event's Listing.Key, which sorts before all events at the same time.
func (ref *Event) timeKey() string {
	return ref.Settings.EventDate + "!" + ref.Settings.ShowTime + "!"
}

// ByTime compares two events as a series orders them.
func ByTime(a, b *Event) int { return strings.Compare(a.timeKey()+a.ID, b.timeKey()+b.ID) }

// SpanOf returns the span with exactly these events of one series. There must be at least one.
func SpanOf(nights []*Event) *Package { return newPackage("", 0, nights) }

// IsSpan reports whether the nights are a span, and not a named package.
func (p *Package) IsSpan() bool { return p.Name == "" }

// Through returns the id of a span's last event; empty for a named package.
func (p *Package) Through() string {
	if !p.IsSpan() {
		return ""
	}
	return p.Nights[len(p.Nights)-1].ID
}

// CheckScope rejects a caller who does not reach all nights.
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

// CachedAdjacent returns what Adjacent does, for a caller that must not wait. It returns false if one of the events is not in the
// cache.
func (p *Package) CachedAdjacent() ([]*Event, bool) {
	adjacent, err := p.adjacent(func(id string) (*Event, error) {
		if ref := p.Nights[0].Catalog.Cached(id); ref != nil {
			return ref, nil
		}
		return nil, errUnlisted
	})
	return adjacent, err == nil
}

// adjacent returns the events beside a span. find loads an event.
func (p *Package) adjacent(find func(id string) (*Event, error)) (adjacent []*Event, _ error) {
	if !p.IsSpan() {
		return nil, nil
	}
	first, last := p.Nights[0], p.Nights[len(p.Nights)-1]
	x, err := first.Catalog.indexOfGroup(first.Group)
	if err != nil {
		return nil, err
	}
	now := first.Replicas.Reader(first.Group).Now()
	const previous, next = true, false
	for _, l := range [...]*Listing{x.neighbour(first, previous), x.neighbour(last, next)} {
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

// neighbour returns the next or the previous event of a series, or nil.
func (x *index) neighbour(ref *Event, previous bool) *Listing {
	for l := range x.list(Filter{Series: ref.Settings.Series, After: ref.timeKey() + ref.ID, Descending: previous}) {
		if l.SeriesNo == ref.SeriesNo && !l.Halted && l.Active {
			return l
		}
	}
	return nil
}
