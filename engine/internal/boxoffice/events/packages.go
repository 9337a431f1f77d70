package events

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/usherhq/usher/engine/eventspec"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A package is stored in the settings of each night, and those do not fit into one command. So all nights are checked first, and
// then written one by one. A night never returns to an older revision, which makes concurrent changes converge. A package
// without events stands for its deletion.

func (m *Manager) PutPackage(ctx context.Context, season *catalog.Season, name string, spec eventspec.Package) (err error) {
	spec.EventIDs, err = nightsByDate(season, spec.EventIDs, season.Packages[name].EventIDs)
	if err != nil {
		return err
	}
	if err := m.checkPackage(ctx, season, &spec); err != nil {
		return err
	}
	text, err := json.Marshal(spec)
	if err != nil {
		return err
	}
	// The high 32 bits of a revision are a counter, and the low 32 bits a hash that tells concurrent definitions apart. A retry has
	// the same hash, and so keeps the revision.
	sum := sha256.Sum256(text)
	revision := season.Packages[name].Revision
	if hash := binary.LittleEndian.Uint32(sum[:]); revision == 0 || uint32(revision) != hash {
		revision = (revision>>32+1)<<32 | uint64(hash)
	}
	return m.writePackage(ctx, season, name, settings.Package{Package: spec, Revision: revision})
}

func (m *Manager) DeletePackage(ctx context.Context, season *catalog.Season, name string) error {
	return m.writePackage(ctx, season, name, settings.Package{Revision: season.Packages[name].Revision})
}

// nightsByDate checks and sorts a package's nights. Its previous nights, before, are accepted even if they have been deleted
// since, and then come last.
func nightsByDate(season *catalog.Season, ids, before []string) ([]string, error) {
	if len(season.Listings) == 0 {
		return nil, input.Invalid("event_ids", "must be of one series, and this event has none")
	} else if len(ids) < 2 || len(ids) > settings.MaxPackageNights {
		return nil, input.Invalid("event_ids", "must have 2 to %d events, not %d", settings.MaxPackageNights, len(ids))
	}
	rank := make(map[string]uint, len(ids))
	for i, id := range ids {
		at := slices.IndexFunc(season.Listings, func(l *catalog.Listing) bool { return l.ID == id })
		if _, twice := rank[id]; twice {
			return nil, input.Invalid(fmt.Sprintf("event_ids[%d]", i), "%s is listed twice", id)
		} else if at < 0 && !slices.Contains(before, id) {
			return nil, input.Invalid(fmt.Sprintf("event_ids[%d]", i), "%.100q is not an event of this series", id)
		}
		rank[id] = uint(at) // -1, for a deleted night, becomes the highest rank
	}
	return slices.SortedStableFunc(slices.Values(ids), func(a, b string) int { return cmp.Compare(rank[a], rank[b]) }), nil
}

func (m *Manager) checkPackage(ctx context.Context, season *catalog.Season, spec *eventspec.Package) error {
	nights, err := season.ToCome(ctx, spec.EventIDs)
	if len(nights) == 0 {
		return cmp.Or[error](err, input.Invalid("event_ids", "has no event that is still to come"))
	}
	var categories []string
	for _, ref := range nights {
		if err := season.CheckScope(ctx, ref.ID); err != nil {
			return err
		}
		for _, c := range ref.Chart.Shown().Chart().Categories {
			categories = append(categories, c.Name)
		}
		for _, name := range input.SortedKeys(spec.TicketTypes) {
			if bad, ok := errors.AsType[*pricing.Problem](ref.Prices.CheckType("", name)); ok {
				return input.Invalid("ticket_types."+name, "%s: %s", ref.ID, bad.What)
			}
		}
		room := ref.Settings.WaitingRoom
		differsFromFirst := (room == nil) != (nights[0].Settings.WaitingRoom == nil)
		hasOwnRoom := room != nil && room.Scope == eventspec.ScopeEvent
		if differsFromFirst || hasOwnRoom {
			return input.Invalid("event_ids", "%s: a claim has one admission, so the nights need one waiting room for the series, or none", ref.ID)
		}
	}
	slices.Sort(categories)
	if err := settings.CheckPackage(spec, slices.Compact(categories)); err != nil {
		return err
	}
	return m.checkCharges(&pricing.Settings{Prices: spec.Prices, TicketTypes: spec.TicketTypes})
}

// writePackage gives a package to its nights, and takes it from all other events of the series.
func (m *Manager) writePackage(ctx context.Context, season *catalog.Season, name string, pkg settings.Package) error {
	events, err := m.eventsToWrite(ctx, season, name, pkg.EventIDs)
	if err != nil {
		return err
	}

	for _, ref := range events {
		if _, err := m.planPackage(ctx, ref, name, pkg); err != nil && err != errUnchanged {
			return err
		}
	}

	for done, ref := range events {
		_, err := txn.Commit(ctx, txn.Op[struct{}]{
			Event: ref, Optimistic: true, Idempotent: true,
			Command: func(ref *catalog.Event, _ inventory.Key) (command.Command, error) {
				return m.planPackage(ctx, ref, name, pkg)
			},
		}, func(_ *catalog.Event, res *shard.Result) error { return res.Err })
		isSkipped := err == errUnchanged || err == boxoffice.ErrEventCancelled || errors.Is(err, shard.ErrUnknownEvent)
		if err != nil && !isSkipped {
			return replicas.AfterSteps(done, fmt.Errorf("%w (%s)", err, ref.ID))
		}
	}
	return replicas.Applied(m.Replicas.AwaitWrites(ctx, season.Group))
}

// eventsToWrite returns the events that are among ids or have the package now, the latest first. Ended events may be evicted, so
// only a deletion (no ids) includes them.
func (m *Manager) eventsToWrite(ctx context.Context, season *catalog.Season, name string, ids []string) (events []*catalog.Event, _ error) {
	for _, l := range slices.Backward(season.Listings) {
		summary, err := m.Catalog.Summary(l)
		if err != nil {
			return nil, err
		}
		if _, has := summary.Packages[name]; !has && !slices.Contains(ids, l.ID) {
			continue
		}
		if err := season.CheckScope(ctx, l.ID); err != nil {
			return nil, err
		}
		if l.Cancelled {
			continue
		}
		isDeletion := len(ids) == 0
		if !isDeletion && settings.HasEnded(summary.StartsAt, l.Offsale, m.Wall()) {
			continue
		}
		ref, err := m.Catalog.Event(ctx, l.ID)
		if err != nil {
			return nil, err
		}
		events = append(events, ref)
	}
	return events, nil
}

var errUnchanged = errors.New("usher: the event already has this package, or a newer one")

func (m *Manager) planPackage(ctx context.Context, ref *catalog.Event, name string, pkg settings.Package) (_ *boxoffice.ChangeEvent, err error) {
	next := ref.Settings
	next.FirstChannels = nil
	next.Packages = make(map[string]settings.Package)
	maps.Copy(next.Packages, ref.Settings.Packages)
	delete(next.Packages, name)
	pkg.Night = slices.Index(pkg.EventIDs, ref.ID)
	if pkg.Night >= 0 {
		currency := (&pricing.Settings{Prices: pkg.Prices}).Currency()
		if own := next.Pricing().Currency(); own != "" && own != currency {
			return nil, input.Invalid("prices", "are in %s, but those of %s are in %s", currency, ref.ID, own)
		}
		next.Packages[name] = pkg
		if unpriced := newlyUnpriced(ref, &next); len(unpriced) > 0 {
			return nil, input.Invalid("event_ids", "%s has no prices, so its single tickets would be free: set its prices.%s first", ref.ID, unpriced[0])
		}
		if len(next.Packages) > settings.MaxPackages {
			return nil, input.Invalid("event_ids", "%s is already in %d packages, which is the maximum", ref.ID, settings.MaxPackages)
		}
	}

	storedRevision := ref.Settings.Packages[name].Revision
	hasNewer := storedRevision > pkg.Revision
	isUpToDate := next.Packages[name].Revision == storedRevision && next.SamePrices(&ref.Settings)
	if hasNewer || isUpToDate {
		return nil, errUnchanged
	}
	if err := checkCurrency(ctx, ref, next.Pricing().Currency()); err != nil {
		return nil, err
	}
	setRounding(&next)
	cmd := &boxoffice.ChangeEvent{
		Event: ref.No, IfVersion: ref.Version, OnsaleAt: next.Onsale(), OffsaleAt: ref.Offsale, Rules: next.Rules(),
		Priced: !ref.Settings.SamePrices(&next), Limits: limitsOn(&next, ref.Chart),
	}
	cmd.Meta, err = next.Encode()
	if err != nil {
		return nil, err
	}
	return cmd, m.reserve(ctx, ref, cmd.Meta, cmd.Priced, directory.Footprint{})
}
