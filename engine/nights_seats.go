package engine

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// In the combined map of a package or a span, the version is the sum of the nights' versions, and the epoch is a hash of
// everything else.

// PackageSeatsQuery asks which seats can be had as a package.
type PackageSeatsQuery struct {
	EventID     string // any event of the package's series
	Name        string
	ChannelKey  string // as in HoldRequest, like Channels
	Channels    []string
	VersionOnly bool // leaves out Packed and Areas, which is much cheaper
}

// PackageSeats returns one seat map for all nights of a package that are still to come. It uses the chart of the first of these nights.
// A seat is available if it is free on all these nights, blocked if the package does not sell it, and otherwise booked. An area has the
// fewest free places of any night. The Epoch or the Version changes whenever the map does, and [Spans.WatchPackage] follows it.
// Errors: ErrUnknownEvent, ErrUnknownPackage, ErrNotOnSale unless the package is open, ErrUnknownChannel, read errors.
func (eng *Engine) PackageSeats(ctx context.Context, q PackageSeatsQuery) (*SeatMap, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	find := func() (*catalog.Package, error) { return e.catalog.Package(ctx, q.EventID, q.Name) }
	return e.nightsSeatMap(ctx, find, channelChoice{q.ChannelKey, q.Channels}, q.VersionOnly)
}

func (e *instance) nightsSeatMap(ctx context.Context, find func() (*catalog.Package, error), channel channelChoice, versionOnly bool) (m *SeatMap, _ error) {
	err := e.readNights(ctx, find, func(p *catalog.Package) error {
		stock, err := readNightsStock(ctx, p, channel, versionOnly)
		if err != nil {
			return err
		}
		first := p.Nights[0]
		m = &SeatMap{
			EventID: first.ID, Epoch: nightsEpoch(p, stock.reaches), Version: stock.version,
			Chart: first.Chart.Shown(), Seats: first.Chart.Shown().Len(), Areas: stock.areas, Stale: first.Replicas.StaleFor(first.Group),
		}
		if !versionOnly {
			m.Packed = packNights(p, stock.seats)
		}
		return nil
	})
	return m, err
}

func nightsEpoch(pkg *catalog.Package, reaches []inventory.Reach) string {
	epoch := sha256.New()
	for i, night := range pkg.Nights {
		fmt.Fprintln(epoch, night.Epoch, night.Version, reaches[i].Channel, reaches[i].Only)
	}
	return hex.EncodeToString(epoch.Sum(nil)[:16])
}

func packNights(pkg *catalog.Package, free seating.SeatSet) []byte {
	firstChart := pkg.Nights[0].Chart
	inPackage := pkg.Seats()

	// position is a seat's index in the chart that callers see, and seat is its number in the sets.
	packed := make([]byte, (firstChart.Shown().Len()+3)/4)
	for position := range uint32(firstChart.Shown().Len()) {
		seat := firstChart.Number(position)
		index := position / 4
		shift := 2 * (position % 4)
		switch {
		case !inPackage.Has(seat):
			packed[index] |= byte(SeatBlocked) << shift
		case !free.Has(seat):
			packed[index] |= byte(SeatBooked) << shift
		}
	}
	return packed
}

// channelChoice names a channel by its key, or by the caller's channels. The zero value is the general sale.
type channelChoice struct {
	key   string
	names []string
}

// reach returns which seats of a night the caller may have. Without a key it takes the first of the caller's channels that the
// night has, preferring the one whose presale is next.
func (c channelChoice) reach(caller *access.Identity, v txn.View) (inventory.Reach, error) {
	var item inventory.Item
	switch {
	case c.key != "":
		item.Channel = settings.ChannelHash(v.ID, c.key)
		if v.Inventory().ChannelWithKey(item.Channel) == "" {
			return inventory.Reach{}, ErrUnknownChannel
		}
	case len(c.names) > 0 && caller.Reaches(v.ID): // other organizers may have channels of the same names
		for _, name := range append([]string{v.Settings.NextPresale(c.names, v.Now)}, c.names...) {
			item.Channel = cmp.Or(item.Channel, v.Inventory().KeyOf(name))
		}
	default:
		return inventory.Reach{}, nil
	}

	return new(claim).reach(v, &item), nil
}

// nightsStock is what is free on all nights at one moment. Seats and areas are those of the first night.
type nightsStock struct {
	now     int64 // log time, in unix ms
	version uint64
	reaches []inventory.Reach // by night
	plan    *seating.Plan     // nil if the first night has no seating plan
	seats   seating.SeatSet
	areas   []AreaCount // in chart order
}

// readNightsStock reads all nights under one lock. It returns ErrSettingsChanged if pkg is out of date.
func readNightsStock(ctx context.Context, pkg *catalog.Package, channel channelChoice, versionOnly bool) (*nightsStock, error) {
	stock := &nightsStock{reaches: make([]inventory.Reach, len(pkg.Nights))}
	seats := make([]seating.SeatSet, len(pkg.Nights))
	places := make([][]uint32, len(pkg.Nights))
	caller := identityFrom(ctx)
	var closed *catalog.Event // cancelled, which the cached series may not know yet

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
			v.Event = ref // all nights are in the locked group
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
			if !versionOnly && i == 0 {
				stock.areas = areaCounts(ref, night)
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

	// Combining scans all seats if the charts differ, so it is done without the lock.
	stock.seats = pkg.Seats()
	for i := range pkg.Nights {
		pkg.Intersect(stock.seats, i, seats[i])
	}
	stock.areas = fewestPlaces(pkg, stock.areas, places)
	return stock, nil
}

// fewestPlaces gives each area the fewest free places of any night. places is by night, and then by that night's area number.
func fewestPlaces(pkg *catalog.Package, ofFirst []AreaCount, places [][]uint32) (areas []AreaCount) {
	for _, area := range ofFirst {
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

// markUnavailable marks the offers that the public cannot get now. They stay listed, because a hold or a channel may still have
// such places.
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

func typesOffSale(ctx context.Context, pkg *catalog.Package) (map[string]TicketTypeStatus, error) {
	precedence := []TicketTypeStatus{TypeSoldOut, TypeUpcoming, TypeEnded} // the later one wins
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
