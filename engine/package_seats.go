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

// This file makes one seat map for several nights that are sold together: a package, or a span of consecutive events. The map shows
// what a buyer can get on all of the nights.
//
// A night is an event of a series. Like the map of one event, the combined map has an epoch and a version, by which callers tell
// that it has changed. The version is the sum of the nights' counts of seat changes, and the epoch is a hash of everything else.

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

// nightsSeatMap returns the map of the package or span that find returns. versionOnly leaves out the seats and areas.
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

// nightsEpoch returns the epoch of a combined map. It hashes each night's own epoch, the version of its settings, and its reach:
// which seats the caller's channel allows.
func nightsEpoch(pkg *catalog.Package, reaches []inventory.Reach) string {
	epoch := sha256.New()
	for i, night := range pkg.Nights {
		fmt.Fprintln(epoch, night.Epoch, night.Version, reaches[i].Channel, reaches[i].Only)
	}
	return hex.EncodeToString(epoch.Sum(nil)[:16])
}

// packNights returns the statuses of a package's seats as in SeatMap.Packed: two bits for each seat, in chart order. free holds the
// seats that are free on all nights.
func packNights(pkg *catalog.Package, free seating.SeatSet) []byte {
	firstChart := pkg.Nights[0].Chart
	inPackage := pkg.Seats()

	// Four seats fit in a byte, and a seat whose bits stay 0 is available. position is a seat's index in the chart that callers see,
	// and seat is the number by which the sets know it.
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

// channelChoice is how a caller asks for a channel, a set of reserved seats: by its key, or by the names of the channels that the
// caller belongs to. The zero value is the general sale.
type channelChoice struct {
	key   string
	names []string
}

// reach returns which seats of a night the caller may have. Without a key it takes the first of the caller's channels that the
// night has, beginning with the channel whose presale is next.
func (c channelChoice) reach(caller *access.Identity, v txn.View) (inventory.Reach, error) {
	// Find the hash of the channel's key, by which a claim's item names its channel.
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

	// Apply the rule that a claim with this item would follow.
	return new(claim).reach(v, &item), nil
}
