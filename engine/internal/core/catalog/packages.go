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

var (
	// ErrUnknownPackage means that the series has no such package, or that the caller may not see it.
	ErrUnknownPackage = errors.New("usher: unknown package")
	// ErrPackageIncomplete means that the nights have different definitions of a package. Each night stores a copy in its
	// settings, and they are saved one by one.
	ErrPackageIncomplete = fmt.Errorf("%w: the package is being saved, or must be saved again", inventory.ErrNotOnSale)
)

// Season is a series with its packages. Reading it loads none of its events, since those that have passed may be evicted.
type Season struct {
	Group    int
	Listings []*Listing                  // by date; none if the event has no series
	Packages map[string]settings.Package // by name, the copy with the highest revision
	catalog  *Catalog
}

// Season returns the series of an event that the caller may see. If this node's directory lags behind the series' group, Season
// waits for it at any consistency level. A package would otherwise be sold without its newest nights.
func (c *Catalog) Season(ctx context.Context, eventID string) (*Season, error) {
	// If the same nights are unlisted before and after a catch-up, lag is not the cause: a night was deleted, and an event of
	// another series has its id now.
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

func (c *Catalog) readSeason(ctx context.Context, eventID string) (*Season, error) {
	// The directory's entry is usually enough, which spares loading the event.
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

// ToCome loads those of the events that have not begun and can still be sold, by date.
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
	Name     string   // empty for a span
	Nights   []*Event // in the series' order; for a named package, the nights to come, by date
	Complete bool     // all nights have the newest definition
	Closed   *Event   // a span's first event that is cancelled or whose sale is over; nil if there is none
	revision uint64
	sold     uint64       // a bit mask of Nights, by each night's index in the definition
	order    *seriesOrder // what a span was listed from; may be nil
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

// Prices caches the result of price. A change of any night makes a new Package, so the prices are never out of date. Callers must
// not change them.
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

	// The first night caches the package until a night changes.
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
			// Saving takes a few milliseconds for each night. Do not ask the leader: if a package was left incomplete, every
			// claim would then burden it.
			time.Sleep(time.Duration(waits) * 2 * time.Millisecond)
		case err == ErrPackageIncomplete:
			return nil, err
		case caughtUp || !c.Replicas.MayBeBehind(ctx, err):
			return nil, err
		default:
			if err := c.Replicas.CatchUpToReject(ctx, s.Group); err != nil {
				return nil, err
			}
			caughtUp = true
		}
	}
}

var errNightOutOfScope = fmt.Errorf("%w: the package has a night outside of the caller's scope", access.ErrForbidden)

func (s *Season) CheckScope(ctx context.Context, eventID string) error {
	if !s.catalog.Identity(ctx).Reaches(eventID) {
		return errNightOutOfScope
	}
	return nil
}

// LockSearch serializes this node's searches for the best seats of a series. A claim keeps the lock until it has the seats, or
// all buyers of a rush would find the same ones.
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

func (p *Package) CheckOnSale() error {
	switch {
	case len(p.Nights) == 0:
		return fmt.Errorf("%w: package %s has no nights left", inventory.ErrNotOnSale, p.Name)
	case !p.Complete:
		return ErrPackageIncomplete
	}
	return nil
}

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

// Share returns what a hold on Nights[i] records about its package. For a span it lacks the amounts. Callers must not change it.
func (p *Package) Share(i int) *boxoffice.PackageShare {
	if p.IsSpan() {
		return boxoffice.PlainSpanShare(i == 0)
	}
	return &boxoffice.PackageShare{Name: p.Name, Nights: p.sold, First: i == 0}
}
