package engine

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

// PackageSeatsQuery asks which seats can be had as a package.
type PackageSeatsQuery struct {
	EventID     string // any event of the package's series
	Name        string
	ChannelKey  string // as in HoldRequest, like Channels
	Channels    []string
	VersionOnly bool // leaves out Packed and Areas, which is much cheaper
}

// PackageSeats returns a map on the chart of a package's first night to come. A seat is available if it is free on all these
// nights, blocked if the package does not sell it, and otherwise booked. An area has the fewest free places of any night. The Epoch or
// the Version changes whenever the map does, but Changes and Watch do not know them. Errors: ErrUnknownEvent, ErrUnknownPackage,
// ErrNotOnSale unless the package is open, ErrUnknownChannel, read errors.
func (eng *Engine) PackageSeats(ctx context.Context, q PackageSeatsQuery) (m *SeatMap, _ error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	find := func() (*catalog.Package, error) { return e.catalog.Package(ctx, q.EventID, q.Name) }
	err := e.readNights(ctx, find, func(p *catalog.Package) (err error) {
		m, err = packageSeatMap(ctx, p, &q)
		return err
	})
	return m, err
}

func packageSeatMap(ctx context.Context, p *catalog.Package, q *PackageSeatsQuery) (*SeatMap, error) {
	first, epoch, reaches := p.Nights[0], sha256.New(), make([]inventory.Reach, len(p.Nights))
	m := &SeatMap{EventID: first.ID, Chart: first.Chart.Shown(), Seats: first.Chart.Shown().Len(), Stale: first.Replicas.StaleFor(first.Group)}
	err := eachPackageNight(ctx, p, func(i int, v txn.View) (err error) {
		reaches[i], err = packageReach(q, identityFrom(ctx), v)
		m.Version += v.Inventory().Version()
		fmt.Fprintln(epoch, v.Epoch, v.Version, reaches[i].Channel, reaches[i].Only)
		return err
	})
	if m.Epoch = hex.EncodeToString(epoch.Sum(nil)[:16]); err == nil && !q.VersionOnly {
		err = fillPackageSeats(ctx, p, reaches, m) // afterwards, so that the seats are never older than the version
	}
	if err != nil {
		return nil, err
	}
	return m, nil
}

// freeInPackage returns the package's seats that are free on all nights, and the counts of the areas in the first night's chart.
// reaches has the caller's reach on each night.
func freeInPackage(ctx context.Context, p *catalog.Package, reaches []inventory.Reach) (free seating.SeatSet, areas []AreaCount, _ error) {
	free = p.Seats()
	for _, a := range p.Nights[0].Chart.Shown().Areas() {
		count := AreaCount{AreaID: a.AreaID, Capacity: a.Capacity, Blocked: a.Capacity}
		if p.Sells("", a.AreaID) {
			count.Free, count.Blocked = a.Capacity, 0
		}
		areas = append(areas, count)
	}
	var ofNight seating.SeatSet
	return free, areas, eachPackageNight(ctx, p, func(i int, v txn.View) error {
		ofNight = v.Inventory().FreeIn(ofNight, reaches[i])
		p.Intersect(free, i, ofNight)
		places := v.Inventory().PlacesByArea(reaches[i])
		for k := range areas {
			a := &areas[k]
			if no, found := v.Chart.FindArea(a.AreaID); found && no < len(places) {
				a.Free = min(a.Free, int(places[no]))
			}
			a.Booked = a.Capacity - a.Blocked - a.Free
		}
		return nil
	})
}

func fillPackageSeats(ctx context.Context, p *catalog.Package, reaches []inventory.Reach, m *SeatMap) error {
	free, areas, err := freeInPackage(ctx, p, reaches)
	if err != nil {
		return err
	}
	first, sold := p.Nights[0], p.Seats()
	m.Areas = areas
	m.Packed = make([]byte, (m.Seats+3)/4)
	for place := range uint32(m.Seats) {
		if seat := first.Chart.Number(place); !sold.Has(seat) {
			m.Packed[place>>2] |= byte(SeatBlocked) << (2 * (place & 3))
		} else if !free.Has(seat) {
			m.Packed[place>>2] |= byte(SeatBooked) << (2 * (place & 3))
		}
	}
	return nil
}

// packageReach returns which seats of a night the caller may have. It chooses among channels as Engine.ChannelAccess does.
func packageReach(q *PackageSeatsQuery, caller *access.Identity, v txn.View) (inventory.Reach, error) {
	var it inventory.Item
	if q.ChannelKey != "" {
		if it.Channel = settings.ChannelHash(v.ID, q.ChannelKey); v.Inventory().ChannelWithKey(it.Channel) == "" {
			return inventory.Reach{}, ErrUnknownChannel
		}
	} else if len(q.Channels) > 0 && caller.Reaches(v.ID) { // other organizers may have channels of the same names
		for _, name := range append([]string{v.Settings.NextPresale(q.Channels, v.Now)}, q.Channels...) {
			it.Channel = cmp.Or(it.Channel, v.Inventory().KeyOf(name))
		}
	}
	return new(claim).reach(v, &it), nil
}
