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
