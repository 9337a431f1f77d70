package shard

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
)

func TestSameSeatsCountAsOneSearch(t *testing.T) {
	week := Claim{Same: true, Items: slices.Repeat([]inventory.Item{{Best: &seating.Best{Quantity: 1}}}, 7)}
	if got, want := week.Work(), 7+searchWork+6*cachedSearchWork; got != want {
		t.Errorf("the same seat on seven nights is %d units of work, want %d", got, want)
	}
}

func TestWorkCountsSeats(t *testing.T) {
	fifteen := make([]uint32, 15)
	for name, c := range map[string]struct {
		command interface{ Work() int }
		want    int
	}{
		"a pair":                  {&Hold{Seats: fifteen[:2]}, 1},
		"15 seats":                {&Hold{Seats: fifteen}, 8},
		"a room for seven nights": {&Claim{Items: slices.Repeat([]inventory.Item{{Seats: fifteen[:1]}}, 7)}, 7},
		"15 rooms for 64 nights":  {&Claim{Items: slices.Repeat([]inventory.Item{{Seats: fifteen}}, 64)}, 64 * 8},
		"the best 100":            {&Claim{Items: []inventory.Item{{Best: &seating.Best{Quantity: 100}}}}, 1 + 50 + cachedSearchWork},
	} {
		if got := c.command.Work(); got != c.want {
			t.Errorf("%s: %d units of work, want %d", name, got, c.want)
		}
	}
}
