package tickets

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// NightAt returns the event for which a pass is scanned: eventID, else the only event in the caller's scope, else the booking's
// night at that time. first and pass are results of FindPass.
func NightAt(ctx context.Context, first *catalog.Event, pass boxoffice.TicketRef, eventID string, at time.Time) (*catalog.Event, error) {
	eventID = cmp.Or(eventID, onlyEventInScope(ctx, first))
	if eventID == "" {
		return nightOfDay(ctx, first, pass, at)
	}
	ref, err := first.Catalog.Event(ctx, eventID)
	inOtherSeries := err == nil && !first.SameSeries(ref)
	if inOtherSeries || errors.Is(err, shard.ErrUnknownEvent) {
		return nil, errOtherNight
	}
	return ref, err
}

// nightOfDay returns the pass's night at the time of a scan. It does not guess between two nights, since a wrong guess would use
// up the other's ticket. A night that a span has given up is returned only if no other fits.
func nightOfDay(ctx context.Context, first *catalog.Event, pass boxoffice.TicketRef, at time.Time) (found *catalog.Event, _ error) {
	clock := localtime.Clock(first.Settings.Local(at))
	day := func(offset int) string { return clock.AddDate(0, 0, offset).Format(time.DateOnly) }
	near, err := first.Catalog.List(catalog.Filter{Series: first.Settings.Series, From: day(-1), To: day(1)})
	if err != nil {
		return nil, err
	}

	var givenUp *catalog.Event
	for listing := range near {
		if !listing.Active || listing.SeriesNo != first.SeriesNo || !first.Catalog.Identity(ctx).Reaches(listing.ID) {
			continue
		}
		night, err := first.Catalog.Event(ctx, listing.ID)
		var included, isGivenUp bool
		if err == nil && isDayOf(night, at) {
			err = txn.Read(ctx, night, func(v txn.View) error {
				booking, err := recordOfPass(v, pass)
				if booking != 0 {
					included, isGivenUp = passCovers(v, booking)
				}
				return err
			})
		}
		switch {
		case err != nil:
			return nil, err
		case isGivenUp:
			givenUp = night
		case included && found != nil:
			return nil, input.Invalid("event_id", "is required, because the pass includes both %s and %s", found.ID, night.ID)
		case included:
			found = night
		}
	}
	found = cmp.Or(found, givenUp)
	if found == nil {
		return nil, fmt.Errorf("%w: the pass includes none on %s", ErrForeign, day(0))
	}
	return found, nil
}

func passCovers(v txn.View, booking uint32) (included, isGivenUp bool) {
	// The night was either sold in the package or span, or added to the passes by a change of the stay.
	soldIn := saleTerms(v, booking).Package
	if soldIn == nil && len(v.Office.OnPasses(v.No, booking)) == 0 {
		return false, false
	}
	if soldIn.IsNamed() { // only a span, which has no name, can give up a night
		return true, false
	}
	return true, v.Seats().NightOf(v.No, booking).End != 0
}
