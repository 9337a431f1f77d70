package catalog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file finds packages. A package is a named set of events of one series, its nights, that are sold together. Each night stores
// a copy of the definition in its settings, with a revision. A package is saved night by night, so it is incomplete, and not on
// sale, while the copies differ.
//
// The type Package also represents a "span": consecutive events, such as a hotel stay, that are sold together without a name or a
// definition. The directory is the Raft group that lists all events, and a Listing describes an event without loading it.

// Errors of packages.
var (
	// ErrUnknownPackage means that the series has no such package, or that the caller may not see it.
	ErrUnknownPackage = errors.New("usher: unknown package")
	// ErrPackageIncomplete means that the nights of a package have different definitions of it.
	ErrPackageIncomplete = fmt.Errorf("%w: the package is being saved, or must be saved again", inventory.ErrNotOnSale)
)

// Season is a series with its packages. Reading it loads none of its events, since those that have passed may be evicted.
type Season struct {
	Group    int
	Listings []*Listing                  // by date; none if the event has no series
	Packages map[string]settings.Package // by name, the copy with the highest revision
	catalog  *Catalog
}

// Season returns the series of an event that the caller may see.
//
// The list of nights comes from the directory, and the packages from the series' group. If this node's directory lags behind that
// group, Season waits for it at any consistency level. A package would otherwise be sold without its newest nights.
func (c *Catalog) Season(ctx context.Context, eventID string) (*Season, error) {
	// confirmed holds the nights that were unlisted before the last catch-up. If the same nights are unlisted after it, lag is not the
	// cause.
	var confirmed []string
	for {
		s, err := c.readSeason(ctx, eventID)
		if err != nil {
			return nil, err
		}
		unlisted, err := s.unlistedNights()
		if err != nil {
			return nil, err
		}
		if len(unlisted) == 0 || slices.Equal(unlisted, confirmed) {
			return s, nil
		}
		if err := c.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
			return nil, err
		}
		confirmed = unlisted
	}
}

// unlistedNights returns the sorted ids of the packages' nights that exist in the group, but are not in s.Listings. Either the
// directory lags, or a night was deleted and an event of another series has its id now.
func (s *Season) unlistedNights() ([]string, error) {
	unlisted := make(map[string]bool)
	for _, p := range s.Packages {
		for _, id := range p.EventIDs {
			unlisted[id] = true
		}
	}
	for _, l := range s.Listings {
		delete(unlisted, l.ID)
	}
	if len(unlisted) == 0 {
		return nil, nil
	}
	var existing []string
	err := s.catalog.Replicas.Reader(s.Group).View(func(state *shard.State) {
		for id := range unlisted {
			if _, found := state.Find(id); found {
				existing = append(existing, id)
			}
		}
	})
	slices.Sort(existing)
	return existing, err
}

// readSeason returns a series as this node's replicas have it.
func (c *Catalog) readSeason(ctx context.Context, eventID string) (*Season, error) {
	// Find the event's series and group. The directory's entry is usually enough, which spares loading the event.
	var named *directory.Listed
	if err := c.Ready(); err != nil {
		return nil, err
	}
	if err := c.Replicas.Reader(directoryGroup).ViewDirectory(func(d *directory.Directory) { named = d.Listed(eventID) }); err != nil {
		return nil, err
	}
	if named == nil || !named.Active || named.Series == "" {
		ref, err := c.Visible(ctx, eventID)
		if err != nil {
			return nil, err
		}
		named = &directory.Listed{Group: uint16(ref.Group), Series: ref.Settings.Series, SeriesNo: ref.SeriesNo}
	}

	// Collect the newest copy of each package from the summaries of the series' events.
	listings, err := c.seriesListings(ctx, int(named.Group), named.Series, named.SeriesNo, Period{})
	s := &Season{Group: int(named.Group), Listings: listings, Packages: make(map[string]settings.Package), catalog: c}
	for _, l := range listings {
		summary, err := c.Summary(l)
		if err == nil && l.ID == eventID && summary.Unpublished {
			_, err = c.Visible(ctx, eventID) // only staff may name an unpublished event
		}
		if err != nil {
			return nil, err
		}
		for name, p := range summary.Packages {
			if !l.Cancelled && p.Revision > s.Packages[name].Revision { // a cancelled event's copy can no longer be updated
				s.Packages[name] = p
			}
		}
	}
	return s, err
}

// ToCome loads the events with these ids that have not begun and can still be sold, in the order of their dates.
func (s *Season) ToCome(ctx context.Context, ids []string) (nights []*Event, _ error) {
	now := s.catalog.Replicas.Reader(s.Group).Now()
	for _, l := range s.Listings {
		if !l.sells(now) || !slices.Contains(ids, l.ID) {
			continue
		}
		ref, err := s.catalog.eventOf(ctx, l)
		switch {
		case errors.Is(err, shard.ErrUnknownEvent): // it has just been deleted
		case err != nil:
			return nil, err
		case !ref.Settings.HasBegun(now):
			nights = append(nights, ref)
		}
	}
	return nights, nil
}

// Package is a package or a span as it is sold at one moment. It is shared, and immutable.
type Package struct {
	Name     string       // empty for a span
	Nights   []*Event     // in the series' order; for a named package, the nights to come, by date
	Complete bool         // all nights have the newest definition
	Closed   *Event       // a span's first event that is cancelled or whose sale is over; nil if there is none
	revision uint64       // of the newest definition
	sold     uint64       // a bit mask of Nights, by each night's index in the definition
	order    *seriesOrder // what a span was listed from; may be nil
	// These caches are filled on first use.
	matching sync.Once
	matched  *packageSeats
	pricing  sync.Once
	prices   []PackagePrice
}

// PackagePrice is what one place costs on all nights of a package, in minor units.
type PackagePrice struct {
	Category, TicketType         string
	Price, Fees, PerOrder, Gross int64 // Fees includes PerOrder, and Gross includes Price, Fees and taxes
}

// Prices returns the package's prices. The first call computes them with the function price, and later calls return the cached result.
// A change of any night makes a new Package, so the prices are never out of date. Callers must not change them.
func (p *Package) Prices(price func(*Package) []PackagePrice) []PackagePrice {
	p.pricing.Do(func() { p.prices = price(p) })
	return p.prices
}

// Package returns one of the packages, even if it is not on sale. Error: ErrUnknownPackage.
func (s *Season) Package(ctx context.Context, name string) (*Package, error) {
	newest, known := s.Packages[name]
	nights, err := s.ToCome(ctx, newest.EventIDs)
	hidden := func(ref *Event) bool { return ref.Settings.Unpublished && !s.catalog.Identity(ctx).IsStaffOf(ref.ID) }
	switch {
	case err != nil:
		return nil, err
	case !known || slices.ContainsFunc(nights, hidden):
		return nil, fmt.Errorf("%w: %.64q", ErrUnknownPackage, name)
	case len(nights) == 0:
		return newPackage(name, newest.Revision, nil), nil
	}

	// The first night caches the package, with its matched seats and its prices, until a night changes.
	cached, _ := nights[0].packages.Load(name)
	p, _ := cached.(*Package)
	if p == nil || p.revision != newest.Revision || !slices.Equal(p.Nights, nights) {
		p = newPackage(name, newest.Revision, nights)
		nights[0].packages.Store(name, p)
	}
	return p, nil
}

func newPackage(name string, revision uint64, nights []*Event) *Package {
	p := &Package{Name: name, Nights: nights, Complete: true, revision: revision}
	if p.IsSpan() {
		return p
	}
	for _, ref := range nights {
		own := ref.Settings.Packages[name]
		p.Complete = p.Complete && own.Revision == revision
		p.sold |= 1 << own.Night
	}
	return p
}

// maxIncompleteWaits is how many times Catalog.Package waits for a package that is being saved.
const maxIncompleteWaits = 15

// Package returns a package that is on sale. eventID is any event of its series. Errors: shard.ErrUnknownEvent, ErrUnknownPackage,
// inventory.ErrNotOnSale, and read errors.
func (c *Catalog) Package(ctx context.Context, eventID, name string) (*Package, error) {
	caughtUp := false
	for waits := 1; ; waits++ {
		s, err := c.Season(ctx, eventID)
		if err != nil {
			return nil, err
		}
		p, err := s.Package(ctx, name)
		if err == nil {
			err = p.CheckOnSale()
		}
		switch {
		case err == nil:
			return p, nil
		case err == ErrPackageIncomplete && waits <= maxIncompleteWaits:
			// Saving takes a few milliseconds for each night, so wait for the remaining nights to be replicated here. Do not ask the
			// leader: if a package was left incomplete, every claim would then burden it.
			time.Sleep(time.Duration(waits) * 2 * time.Millisecond)
		case err == ErrPackageIncomplete:
			return nil, err // waiting has not helped
		case caughtUp || !c.Replicas.MayBeBehind(ctx, err):
			return nil, err // the error is final
		default:
			// The error may only mean that this replica is behind, so catch up once and try again.
			if err := c.Replicas.CatchUpToReject(ctx, s.Group); err != nil {
				return nil, err
			}
			caughtUp = true
		}
	}
}

var errNightOutOfScope = fmt.Errorf("%w: the package has a night outside of the caller's scope", access.ErrForbidden)

// CheckScope returns an access.ErrForbidden if eventID, which is a night of a package, is outside the caller's scope.
func (s *Season) CheckScope(ctx context.Context, eventID string) error {
	if !s.catalog.Identity(ctx).Reaches(eventID) {
		return errNightOutOfScope
	}
	return nil
}

// LockSearch waits until no other claim on this node searches the best seats of the series. A claim keeps the lock until it has the
// seats. Otherwise all buyers of a rush would find the same ones.
func (p *Package) LockSearch(ctx context.Context) (unlock func(), _ error) {
	type series struct {
		name string
		no   uint32
	}
	first := p.Nights[0]
	entry, _ := first.Catalog.searchLocks.LoadOrStore(series{first.Settings.Series, first.SeriesNo}, make(chan struct{}, 1))
	lock := entry.(chan struct{})
	select {
	case lock <- struct{}{}:
		return func() { <-lock }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// CheckOnSale returns an inventory.ErrNotOnSale unless the package is complete, and has a night left.
func (p *Package) CheckOnSale() error {
	switch {
	case len(p.Nights) == 0:
		return fmt.Errorf("%w: package %s has no nights left", inventory.ErrNotOnSale, p.Name)
	case !p.Complete:
		return ErrPackageIncomplete
	}
	return nil
}

// Only returns a package with just the nights that have these event numbers, in this order.
func (p *Package) Only(events []uint32) *Package {
	var nights []*Event
	for _, no := range events {
		if i := slices.IndexFunc(p.Nights, func(ref *Event) bool { return ref.No == no }); i >= 0 {
			nights = append(nights, p.Nights[i])
		}
	}
	if slices.Equal(nights, p.Nights) {
		return p
	}
	return newPackage(p.Name, p.revision, nights)
}

// Share returns what a hold on Nights[i] must record about the package that it is sold with. For a span it lacks the amounts.
// Callers must not change it.
func (p *Package) Share(i int) *boxoffice.PackageShare {
	if p.IsSpan() {
		return boxoffice.PlainSpanShare(i == 0)
	}
	return &boxoffice.PackageShare{Name: p.Name, Nights: p.sold, First: i == 0}
}
