package engine

import (
	"context"
	"errors"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
)

// This file finds and reads nights of a series that are sold together. A package names its nights, and has a price of its own. A span
// has all nights from a first through a last one, at their usual prices. Both are a catalog.Package.

// findNights returns the package with a name or, if name is empty, the span from eventID through lastID.
func (e *instance) findNights(ctx context.Context, eventID, name, lastID string) (*catalog.Package, error) {
	if name != "" {
		return e.catalog.Package(ctx, eventID, name)
	}
	return e.catalog.Span(ctx, eventID, lastID)
}

// nightsToSell finds a package or a span for a claim or a quote. All its nights must be in the caller's scope.
func (e *instance) nightsToSell(ctx context.Context, eventID, name, lastID string) (*catalog.Package, error) {
	p, err := e.findNights(ctx, eventID, name, lastID)
	if err != nil {
		return nil, err
	}
	if err := p.CheckScope(ctx); err != nil {
		return nil, err
	}
	if p.IsSpan() {
		err = e.replicas.AwaitVersion(ctx, shard.SpansVersion, "spans")
	}
	return p, err
}

// checkSpanIsOpen returns a *SaleOverError or an *EventCancelledError for the first event of a span that sells no more. Reads check
// this before they look at seats, because such an event may be evicted.
func checkSpanIsOpen(p *catalog.Package) error {
	if p.Closed == nil {
		return nil
	}
	return saleOver(p.Closed, p.Closed.Replicas.Reader(p.Closed.Group).Now())
}

// readNights reads from a package or a span: it calls read with the result of find. It calls both again if a night has changed in
// between. If read rejects the request and this replica may be behind, it catches up with the leader and tries once more.
func (e *instance) readNights(ctx context.Context, find func() (*catalog.Package, error), read func(*catalog.Package) error) error {
	caughtUp := false
	for try := 1; ; try++ {
		p, err := find()
		if err != nil {
			return err
		}
		group := p.Nights[0].Group
		if err := e.replicas.AwaitFreshness(ctx, group); err != nil {
			return err
		}
		if err = checkSpanIsOpen(p); err == nil {
			err = read(p)
		}

		// Try again only if newer state could change the result.
		nightHasChanged := errors.Is(err, ErrSettingsChanged) || errors.Is(err, ErrUnknownEvent)
		mayBeStale := !caughtUp && e.replicas.MayBeBehind(ctx, err)
		if try == txn.MaxTries || !nightHasChanged && !mayBeStale {
			return err
		}
		if err := e.replicas.CatchUpToReject(ctx, group); err != nil {
			return err
		}
		caughtUp = true
	}
}

// eachPackageNight calls fn with a view of each night. The error is ErrSettingsChanged if p is out of date.
func eachPackageNight(ctx context.Context, p *catalog.Package, fn func(i int, v txn.View) error) error {
	for i, ref := range p.Nights {
		if err := txn.Local(ctx, ref, func(v txn.View) error {
			if v.Version != ref.Version {
				return ErrSettingsChanged
			}
			return fn(i, v)
		}); err != nil {
			return err
		}
	}
	return nil
}
