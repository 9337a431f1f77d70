package bookings

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// PlanAssign completes a command that has its booking and its units, with the nights to which they apply. ref is the booking's first event.
// Errors: inventory.ErrUnknownBooking, boxoffice.ErrNotCurrentNight, *invalid.Error, and read errors.
func PlanAssign(ctx context.Context, ref *catalog.Event, cmd *boxoffice.Assign) error {
	var nights []*catalog.Event
	var now int64
	if err := txn.WithNights(ctx, ref, cmd.Booking, nil, func(v txn.View) error {
		remaining, err := remainingNights(v, cmd.Booking)
		if err != nil {
			return err
		}
		for _, night := range remaining {
			nights = append(nights, night.Event)
		}
		now = v.Now
		cmd.Revision = v.Office.RevisionOfNights(v.No, cmd.Booking)
		return checkUnits(remaining[0], cmd)
	}); err != nil {
		return err
	}

	// The first of these nights is the current one if the series' night before it is over.
	if err := ref.Replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable); err != nil {
		return err
	}
	previous, err := nights[0].Previous(ctx)
	if err != nil {
		return err
	}
	if previous != nil {
		cmd.Previous = new(unitNight(previous))
		if begins := cmd.Previous.Ends; now < begins {
			at := nights[0].Settings.Local(localtime.FromLog(begins)).Format(time.RFC3339)
			return fmt.Errorf("%w: its next night, %s, is the current one from %s", boxoffice.ErrNotCurrentNight, nights[0].ID, at)
		}
	}

	// The assignment lasts until the booking leaves out a night.
	cmd.Nights = []boxoffice.UnitNight{unitNight(nights[0])}
	for i := 1; i < len(nights); i++ {
		previous, err := nights[i].Previous(ctx)
		if err != nil || previous == nil || previous.No != nights[i-1].No {
			return err
		}
		cmd.Nights = append(cmd.Nights, unitNight(nights[i]))
	}
	return nil
}

// remainingNights returns a booking's first night that is not over and has places with units, and all its later nights in that series.
func remainingNights(v txn.View, booking uint32) ([]Night, error) {
	if !v.Seats().BookingIsShown(v.No, booking) {
		return nil, inventory.ErrUnknownBooking
	}
	if records.CrossesGroups(v, booking) {
		return nil, input.Invalid("booking_id", "has events that are not in one series. Book a stay by itself to assign its units")
	}
	nights := NightsOf(v, booking)
	slices.SortFunc(nights, func(a, b Night) int { return catalog.InOrder(a.Event, b.Event) })
	first := slices.IndexFunc(nights, func(n Night) bool {
		return v.Now < n.NightEnds() && len(boxoffice.PlacesWithUnits(n.Inventory(), n.Booking)) > 0
	})
	if first < 0 {
		return nil, fmt.Errorf("%w: it is over or cancelled, or its areas have no units", boxoffice.ErrNotCurrentNight)
	}
	tonight := nights[first].Event
	return slices.DeleteFunc(nights[first:], func(n Night) bool { return n.Event != tonight && !n.SameSeries(tonight) }), nil
}

// checkUnits rejects a unit that the night's chart lacks, and named units for which the booking has no place.
func checkUnits(night Night, cmd *boxoffice.Assign) error {
	field := "exclude"
	if cmd.Named {
		field = "units"
	}
	plan := night.Inventory().Plan()
	places := boxoffice.PlacesWithUnits(night.Inventory(), night.Booking)
	for i, name := range cmd.Units {
		index, found := plan.FindUnit(name)
		if !found {
			return input.Invalid(field, "has %.64q, which is not a unit of %s", name, night.ID)
		}
		switch area := plan.Units()[index].Area; {
		case !cmd.Named:
		case slices.Contains(cmd.Units[:i], name):
			return input.Invalid(field, "has %s twice", name)
		case places[area] == 0:
			return input.Invalid(field, "has %s, but the booking has no further place in its area %s on %s", name, night.Chart.Areas()[area].AreaID, night.ID)
		default:
			places[area]--
		}
	}
	return nil
}

func unitNight(ref *catalog.Event) boxoffice.UnitNight {
	return boxoffice.UnitNight{Event: ref.No, Ends: ref.NightEnds()}
}

// unitNights returns ChangeNights.Span for a stay's new nights.
func unitNights(span []*catalog.Event) (nights []boxoffice.UnitNight) {
	if !slices.ContainsFunc(span, func(ref *catalog.Event) bool { return ref.Chart.Chart().HasUnits() }) {
		return nil
	}
	for _, ref := range span {
		nights = append(nights, unitNight(ref))
	}
	return nights
}
