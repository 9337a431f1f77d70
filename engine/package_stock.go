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

// This file works out what is left of a package or a span. Both are several events of a series, the nights, that are sold together
// with the same seat. So a seat is left only if it is free on every night.
//
// A place is a seat, or room for one person in a standing area. A channel is a set of places that is reserved for some buyers, and
// the zero channelChoice means the general sale. An offer is the price of one category with one ticket type.

// nightsStock is what is free on all nights of a package or a span at one moment. Seats and areas are those of the first night.
type nightsStock struct {
	now     int64             // log time, in unix ms
	version uint64            // the sum of the versions of the nights' seats
	reaches []inventory.Reach // by night: which seats the caller may have, given their channel
	plan    *seating.Plan     // the layout of the seats; nil if the first night has none
	seats   seating.SeatSet   // the seats that are free on every night
	areas   []AreaCount       // in chart order
}

// readNightsStock reads all nights with one lock of their group. versionOnly leaves out the seats and areas. The error is
// ErrSettingsChanged if pkg is out of date.
func readNightsStock(ctx context.Context, pkg *catalog.Package, channel channelChoice, versionOnly bool) (*nightsStock, error) {
	stock := &nightsStock{reaches: make([]inventory.Reach, len(pkg.Nights))}
	seats := make([]seating.SeatSet, len(pkg.Nights))
	places := make([][]uint32, len(pkg.Nights))
	caller := identityFrom(ctx)
	var closed *catalog.Event // a night that turns out to be cancelled, which the cached list of the series may not know yet

	// Copy each night's free seats and places while the group is locked.
	err := txn.Local(ctx, pkg.Nights[0], func(v txn.View) (err error) {
		stock.now = v.Now
		stock.plan = v.Inventory().Plan()
		for i, ref := range pkg.Nights {
			if v.Office.SettingsVersion(ref.No) != ref.Version {
				return ErrSettingsChanged
			}
			if pkg.IsSpan() && v.Office.IsCancelled(ref.No) {
				closed = ref
				return nil
			}
			v.Event = ref // all nights are in the locked group, so the view can be pointed at each in turn
			stock.reaches[i], err = channel.reach(caller, v)
			if err != nil {
				return err
			}
			night := v.Inventory()
			stock.version += night.Version()
			if !versionOnly {
				seats[i] = night.FreeIn(nil, stock.reaches[i])
				places[i] = night.PlacesByArea(stock.reaches[i])
			}
		}
		return nil
	})
	if closed != nil {
		return nil, saleOver(closed, stock.now)
	}
	if err != nil || versionOnly {
		return stock, err
	}

	// Combine the nights. That takes a scan of all seats if their charts differ, so it is done without the lock.
	stock.seats = pkg.Seats()
	for i := range pkg.Nights {
		pkg.Intersect(stock.seats, i, seats[i])
	}
	stock.areas = fewestPlaces(pkg, places)
	return stock, nil
}

// fewestPlaces returns the areas of the first night, each with the fewest free places of any night. places holds the free places by
// night, and then by the area's number on that night.
func fewestPlaces(pkg *catalog.Package, places [][]uint32) (areas []AreaCount) {
	for _, area := range pkg.Nights[0].Chart.Shown().Areas() {
		if !pkg.Sells("", area.AreaID) {
			areas = append(areas, AreaCount{AreaID: area.AreaID, Capacity: area.Capacity, Blocked: area.Capacity})
			continue
		}
		free := area.Capacity
		for i, night := range pkg.Nights {
			if no, found := night.Chart.FindArea(area.AreaID); found && no < len(places[i]) {
				free = min(free, int(places[i][no]))
			}
		}
		areas = append(areas, AreaCount{AreaID: area.AreaID, Capacity: area.Capacity, Free: free, Booked: area.Capacity - free})
	}
	return areas
}

// markUnavailable marks those of a package's offers that the public cannot get now. They stay in the list, because a hold or a
// channel may still have such places. If a night has just been changed or deleted, it marks nothing.
func markUnavailable(ctx context.Context, pkg *catalog.Package, offers []PackageOffer) error {
	types, err := typesOffSale(ctx, pkg)
	var left map[string]bool
	if err == nil {
		left, err = categoriesLeft(ctx, pkg)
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
func typesOffSale(ctx context.Context, pkg *catalog.Package) (map[string]TicketTypeStatus, error) {
	precedence := []TicketTypeStatus{TypeSoldOut, TypeUpcoming, TypeEnded} // of two nights' statuses, the later in this list wins
	types := make(map[string]TicketTypeStatus)
	return types, eachPackageNight(ctx, pkg, func(_ int, v txn.View) error {
		for name, state := range typeStates(v, v.Settings.TicketTypeInfo) {
			if slices.Index(precedence, state.Status) > slices.Index(precedence, types[name]) {
				types[name] = state.Status
			}
		}
		return nil
	})
}

// categoriesLeft returns the categories of a package's first night that have a seat or a place on general sale on all nights.
func categoriesLeft(ctx context.Context, pkg *catalog.Package) (map[string]bool, error) {
	first := pkg.Nights[0].Chart
	const versionOnly = false
	stock, err := readNightsStock(ctx, pkg, channelChoice{}, versionOnly)
	if err != nil {
		return nil, err
	}
	if stock.plan == nil {
		return nil, ErrSettingsChanged
	}
	left := make(map[string]bool)
	seats := stock.plan.CountByCategory(stock.seats)
	for i, c := range first.Chart().Categories {
		left[c.Name] = seats[i] > 0
	}
	for i, a := range first.Shown().Areas() {
		left[a.Category] = left[a.Category] || stock.areas[i].Free > 0
	}
	return left, nil
}
