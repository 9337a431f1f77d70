package renewals

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/renewal"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file validates a request for renewals, which holds last season's seats for its subscribers in a package of the new season. A
// package is a set of events ("nights") of a series that are sold together. The log stores the request as a "campaign".

// Nights returns the event numbers of a package in ref's series, including past nights. It fails unless all of them are in the
// caller's scope.
func Nights(ctx context.Context, ref *catalog.Event, name string, caller *access.Identity) (nights []uint32, _ error) {
	s, err := ref.Catalog.Season(ctx, ref.ID)
	if err == nil {
		_, err = s.Package(ctx, name)
	}
	if err != nil {
		return nil, err
	}
	err = txn.Read(ctx, ref, func(v txn.View) error {
		nights = nil
		for _, id := range s.Packages[name].EventIDs {
			if err := checkScope(caller, id); err != nil {
				return err
			}
			if no, ok := v.Seats().Find(id); ok {
				nights = append(nights, no)
			}
		}
		return nil
	})
	return nights, err
}

func checkScope(caller *access.Identity, eventID string) error {
	if !caller.Reaches(eventID) {
		return fmt.Errorf("%w: %s", shard.ErrUnknownEvent, eventID)
	}
	return nil
}

// Check validates a request for ref's series, and converts it to its form in the log.
func Check(ctx context.Context, ref *catalog.Event, r *renewal.Request, caller *access.Identity) (c boxoffice.Campaign, _ *Season, _ error) {
	nights, err := Nights(ctx, ref, r.Package, caller)
	if err != nil {
		return c, nil, err
	}
	p, err := ref.Catalog.Package(ctx, ref.ID, r.Package)
	if err != nil {
		return c, nil, err
	}
	last, err := lastSeason(ctx, ref, r, caller)
	if err != nil {
		return c, nil, err
	}
	if last.From.Group == ref.Group && slices.Contains(nights, last.From.No) {
		return c, nil, input.Invalid("from_event_id", "is a night of the new package: name one of last season")
	}
	c = boxoffice.Campaign{Package: r.Package, Nights: nights, FromGroup: uint32(last.From.Group), FromEvent: last.From.No, FromPackage: last.Package, Channel: r.Channel}
	c.Deadline, err = ref.Settings.ParseEnd("deadline", r.Deadline)
	if err != nil {
		return c, nil, err
	}
	return c, last, txn.Local(ctx, ref, func(v txn.View) error { return checkCampaign(v, &c, p) })
}

func checkCampaign(v txn.View, c *boxoffice.Campaign, p *catalog.Package) error {
	_, old := v.Office.FindCampaign(c.Package, c.Nights)
	hasChannel := func(ref *catalog.Event) bool { return v.Seats().Event(ref.No).KeyOf(c.Channel) != [16]byte{} }
	switch hidden := slices.IndexFunc(p.Nights, func(ref *catalog.Event) bool { return ref.Settings.Unpublished }); {
	case c.Deadline <= v.Now || c.Deadline > v.Now+inventory.MaxLongTTL:
		return input.Invalid("deadline", "%s is not within the next 45 days", v.Settings.Format(time.UnixMilli(c.Deadline)))
	case hidden >= 0:
		return input.Invalid("package", "has the unpublished event %s, which subscribers could not open: publish it, with a later onsale_at", p.Nights[hidden].ID)
	case c.Channel != "" && !slices.ContainsFunc(p.Nights, hasChannel):
		return input.Invalid("channel", "is not a channel of any night of the package")
	case old != nil && old.Status == boxoffice.CampaignRunning && (old.FromGroup != c.FromGroup || old.FromEvent != c.FromEvent || old.FromPackage != c.FromPackage):
		return input.Invalid("from_event_id", "and from_package differ from those of the renewals that are still running: wait until they are done")
	}
	return nil
}

// lastSeason returns the season that the request renews. If the request names no old package, a package with the new one's name is
// assumed, provided that it is in another series.
func lastSeason(ctx context.Context, ref *catalog.Event, r *renewal.Request, caller *access.Identity) (*Season, error) {
	if err := checkScope(caller, r.FromEventID); err != nil {
		return nil, err
	}
	from, err := ref.Catalog.Event(ctx, r.FromEventID)
	if err != nil {
		return nil, err
	}
	s, err := SeasonOf(ctx, from, r.FromPackage)
	for _, night := range s.Nights {
		err = cmp.Or(err, checkScope(caller, night.ID))
	}
	switch {
	case err != nil:
		return nil, err
	case s.Package == "" && s.Offers(r.Package) && !from.SameSeries(ref):
		s.Package = r.Package
	case s.Package != "" && !s.Offers(s.Package):
		return nil, input.Invalid("from_package", "is not a package of the series of %s", from.ID)
	case s.Package == r.Package && from.SameSeries(ref):
		return nil, input.Invalid("from_package", "is the new package itself")
	}
	return s, nil
}
