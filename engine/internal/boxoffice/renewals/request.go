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

func Check(ctx context.Context, ref *catalog.Event, request *renewal.Request, caller *access.Identity) (campaign boxoffice.Campaign, _ *Season, _ error) {
	nights, err := Nights(ctx, ref, request.Package, caller)
	if err != nil {
		return campaign, nil, err
	}
	pkg, err := ref.Catalog.Package(ctx, ref.ID, request.Package)
	if err != nil {
		return campaign, nil, err
	}
	last, err := lastSeason(ctx, ref, request, caller)
	if err != nil {
		return campaign, nil, err
	}
	if last.From.Group == ref.Group && slices.Contains(nights, last.From.No) {
		return campaign, nil, input.Invalid("from_event_id", "is a night of the new package: name one of last season")
	}
	campaign = boxoffice.Campaign{Package: request.Package, Nights: nights, FromGroup: uint32(last.From.Group), FromEvent: last.From.No, FromPackage: last.Package, Channel: request.Channel}
	campaign.Deadline, err = ref.Settings.ParseEnd("deadline", request.Deadline)
	if err != nil {
		return campaign, nil, err
	}
	return campaign, last, txn.Local(ctx, ref, func(v txn.View) error { return checkCampaign(v, &campaign, pkg) })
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
	case old != nil && old.Status == boxoffice.CampaignRunning && !renewSameSeason(old, c):
		return input.Invalid("from_event_id", "and from_package differ from those of the renewals that are still running: wait until they are done")
	}
	return nil
}

func renewSameSeason(a, b *boxoffice.Campaign) bool {
	return a.FromGroup == b.FromGroup && a.FromEvent == b.FromEvent && a.FromPackage == b.FromPackage
}

// lastSeason returns the season that the request renews. If that is another series, its package defaults to the one with the new
// package's name.
func lastSeason(ctx context.Context, ref *catalog.Event, request *renewal.Request, caller *access.Identity) (*Season, error) {
	if err := checkScope(caller, request.FromEventID); err != nil {
		return nil, err
	}
	from, err := ref.Catalog.Event(ctx, request.FromEventID)
	if err != nil {
		return nil, err
	}
	season, err := SeasonOf(ctx, from, request.FromPackage)
	for _, night := range season.Nights {
		err = cmp.Or(err, checkScope(caller, night.ID))
	}
	switch {
	case err != nil:
		return nil, err
	case season.Package == "" && season.Offers(request.Package) && !from.SameSeries(ref):
		season.Package = request.Package
	case season.Package != "" && !season.Offers(season.Package):
		return nil, input.Invalid("from_package", "is not a package of the series of %s", from.ID)
	case season.Package == request.Package && from.SameSeries(ref):
		return nil, input.Invalid("from_package", "is the new package itself")
	}
	return season, nil
}
