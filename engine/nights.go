package engine

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// A catalog.Package, which also represents a span, has this node's cached copy of each night. It is out of date once a night's
// settings change.

func (e *instance) findNights(ctx context.Context, eventID, name, lastID string) (*catalog.Package, error) {
	if name != "" {
		return e.catalog.Package(ctx, eventID, name)
	}
	return e.catalog.SpanForSale(ctx, eventID, lastID)
}

func (e *instance) nightsToSell(ctx context.Context, eventID, name, lastID string) (*catalog.Package, error) {
	pkg, err := e.findNights(ctx, eventID, name, lastID)
	if err != nil {
		return nil, err
	}
	if err := pkg.CheckScope(ctx); err != nil {
		return nil, err
	}
	return pkg, nil
}

// checkSpanIsOpen fails if a night of a span sells no more. It must precede reading seats, because that night may have been evicted.
func checkSpanIsOpen(pkg *catalog.Package) error {
	if pkg.Closed == nil {
		return nil
	}
	now := pkg.Closed.Replicas.Reader(pkg.Closed.Group).Now()
	return saleOver(pkg.Closed, now)
}

// readNights calls read with the result of find. It calls both again if a night has changed in between, and once after catching
// up if a rejection may be stale.
func (e *instance) readNights(ctx context.Context, find func() (*catalog.Package, error), read func(*catalog.Package) error) error {
	caughtUp := false
	for try := 1; ; try++ {
		pkg, err := find()
		if err != nil {
			return err
		}
		group := pkg.Nights[0].Group // a series is in one group
		if err := e.replicas.AwaitFreshness(ctx, group); err != nil {
			return err
		}
		if err = checkSpanIsOpen(pkg); err == nil {
			err = read(pkg)
		}

		nightHasChanged := errors.Is(err, ErrSettingsChanged) || errors.Is(err, ErrUnknownEvent)
		mayBeStale := !caughtUp && e.replicas.MayBeBehind(ctx, err)
		worthRetrying := nightHasChanged || mayBeStale
		if try == txn.MaxTries || !worthRetrying {
			return err
		}
		if err := e.replicas.CatchUpToReject(ctx, group); err != nil {
			return err
		}
		caughtUp = true
	}
}

// eachPackageNight returns ErrSettingsChanged if pkg is out of date.
func eachPackageNight(ctx context.Context, pkg *catalog.Package, fn func(i int, v txn.View) error) error {
	for i, night := range pkg.Nights {
		if err := txn.Local(ctx, night, func(v txn.View) error {
			if v.Version != night.Version {
				return ErrSettingsChanged
			}
			return fn(i, v)
		}); err != nil {
			return err
		}
	}
	return nil
}

// eventsOfSpan returns nil if the hold is not of a span.
func eventsOfSpan(v txn.View, hold uint32) []uint32 {
	if !v.Office.PriceTerms(v.No, hold).Package.IsSpan() {
		return nil
	}
	return eventsOfParts(v.Seats().HoldParts(v.No, hold))
}

func eventsOfParts(parts []shard.Part) []uint32 {
	return convert(parts, func(p shard.Part) uint32 { return p.Event })
}
