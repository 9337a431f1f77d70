package engine

import (
	"context"
	"errors"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// markUnavailable marks those of a package's offers that the public cannot get now. They stay in the list, because a hold or a
// channel may still have such places. If a night has just been changed or deleted, it marks nothing.
func markUnavailable(ctx context.Context, p *catalog.Package, offers []PackageOffer) error {
	types, err := typesOffSale(ctx, p)
	var left map[string]bool
	if err == nil {
		left, err = categoriesLeft(ctx, p)
	}
	switch {
	case errors.Is(err, ErrSettingsChanged), errors.Is(err, ErrUnknownEvent):
		return nil
	case err != nil:
		return err
	}
	for i := range offers {
		offers[i].TicketTypeStatus = types[offers[i].TicketType]
		offers[i].SoldOut = !left[offers[i].Category]
	}
	return nil
}

// typesOffSale returns the status of each ticket type that some night of a package does not sell now.
func typesOffSale(ctx context.Context, p *catalog.Package) (map[string]TicketTypeStatus, error) {
	precedence := []TicketTypeStatus{TypeSoldOut, TypeUpcoming, TypeEnded} // ascending
	types := make(map[string]TicketTypeStatus)
	return types, eachPackageNight(ctx, p, func(_ int, v txn.View) error {
		for name, state := range typeStates(v, v.Settings.TicketTypeInfo) {
			if slices.Index(precedence, state.Status) > slices.Index(precedence, types[name]) {
				types[name] = state.Status
			}
		}
		return nil
	})
}

// categoriesLeft returns the categories of a package's first night that have a seat or a place on general sale on all nights.
func categoriesLeft(ctx context.Context, p *catalog.Package) (map[string]bool, error) {
	first := p.Nights[0].Chart
	free, areas, err := freeInPackage(ctx, p, make([]inventory.Reach, len(p.Nights)))
	if err != nil {
		return nil, err
	}
	plan, err := txn.Get(ctx, p.Nights[0], func(v txn.View) (*seating.Plan, error) {
		if v.Version != p.Nights[0].Version || v.Inventory().Plan() == nil {
			return nil, ErrSettingsChanged
		}
		return v.Inventory().Plan(), nil
	})
	if err != nil {
		return nil, err
	}
	left, seats := make(map[string]bool), plan.CountByCategory(free)
	for i, c := range first.Chart().Categories {
		left[c.Name] = seats[i] > 0
	}
	for i, a := range first.Shown().Areas() {
		left[a.Category] = left[a.Category] || areas[i].Free > 0
	}
	return left, nil
}
