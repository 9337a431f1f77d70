package seats

import (
	"errors"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/shard/seating"
)

// GuestRun is a Run in which guests and other buyers claim much of one event, before and after the upgrade to
// shard.GuestSeatsVersion. It has only the actions whose rules the model knows in those versions.
type GuestRun struct{ *Run }

// NewGuestRun creates an event whose size gives guests the least limit, a tenth of the house, or the limit of all buyers.
func NewGuestRun(d property.Dice) (GuestRun, error) {
	x := newRun(d)
	x.highest = make(map[string]uint64)
	spec := drawHouse(uint64(x.Roll(1 << 12)))
	spec.Areas = []seating.PlanArea{{Capacity: property.Pick[uint32](d, 90, 300, 500, 1500)}}
	chart, err := x.putChart(1, uint32(len(spec.Seats)), []byte("chart"))
	plan, err2 := x.putChart(101, uint32(len(spec.Seats)), spec.Encode())
	return GuestRun{x}, errors.Join(err, err2, x.Do(&shard.Upgrade{Version: network.Since}), x.Do(&shard.CreateEvent{
		ID: "a:2026-01-01", Chart: chart, Plan: plan, Secret: [32]byte{1},
		Rules:  inventory.Rules{PerHolder: property.Pick[uint32](d, 0, 0, 0, 60)},
		Limits: inventory.HoldLimits{BuyerSeats: property.Pick[uint32](d, 0, 0, 0, 45)},
	}))
}

func (x GuestRun) Actions() map[string]func() error {
	return map[string]func() error{
		"hold": x.holdPlaces, "hold more": x.holdPlaces, "claim": x.claimPlaces, "claim more": x.claimPlaces, "release": x.releaseAny,
		"upgrade": func() error {
			return x.Do(&shard.Upgrade{Version: property.Pick[uint32](x.Dice, network.Since, shard.GuestSeatsVersion)})
		},
	}
}

func (x GuestRun) holdPlaces() error {
	return x.Do(&shard.Hold{Seats: x.places(), TTL: x.TTL(), Holder: x.Holder(), Buyer: true, Mark: x.mark()})
}

func (x GuestRun) claimPlaces() error {
	return x.Do(&shard.Claim{Items: []inventory.Item{{Seats: x.places()}}, TTL: x.TTL(), Holder: x.Holder(), Buyer: true, Mark: x.mark()})
}

func (x GuestRun) releaseAny() error {
	return x.Do(&shard.Release{Hold: uint32(1 + x.Roll(1+len(x.m.Events[0].Holds)))})
}

func (x GuestRun) places() []uint32 {
	return []uint32{inventory.AreaCode(0, property.Pick[uint32](x.Dice, 1, 1, 10, 20, 21, 45, 100))}
}

// mark returns 0 for a shop's buyer, or the mark of a guest. The guest's network is unknown, so that no share applies.
func (x GuestRun) mark() network.Mark {
	return property.Pick(x.Dice, 0, network.NewMark(0, false), network.NewMark(0, true))
}
