//go:build slow

package queue

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/waitroom"
)

// TestProgressMatchesTheLine has tiers with extreme ratios, nights that sell out and come back, and people who leave in clumps.
func TestProgressMatchesTheLine(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		var tiers []waitroom.Tier
		ratio := rapid.SampledFrom([]uint16{1, 2, 3, 13, 1000})
		for i := range rapid.IntRange(0, 3).Draw(t, "tiers") {
			tiers = append(tiers, waitroom.Tier{Name: fmt.Sprint("tier", i), General: ratio.Draw(t, "every"), Lane: ratio.Draw(t, "share")})
		}
		s := newSale(rapid.Uint64().Draw(t, "seed"), 6000, tiers...)
		if rapid.IntRange(0, 4).Draw(t, "unpublished") == 4 {
			delete(s.ids, 1)
		}
		people := rapid.SampledFrom([]int{3000, 512, 7, 6000})
		s.join(people.Draw(t, "lobby"), true)
		for range 10 {
			switch rapid.IntRange(0, 3).Draw(t, "action") {
			case 0:
				from := s.rng.Uint32N(s.joined/uint32(len(s.tiers))+1) * min(s.rng.Uint32N(4), 1)
				s.leave(from, from+s.rng.Uint32N(4000)>>s.rng.IntN(6), rapid.SampledFrom([]int{30, 100, 2, 95}).Draw(t, "percent"))
			case 1:
				night := rapid.IntRange(0, saleNights-1).Draw(t, "night")
				s.soldOut[night] = !s.soldOut[night]
			case 2:
				s.join(people.Draw(t, "people")/2, rapid.Bool().Draw(t, "choosy"))
			}
			s.run(rapid.IntRange(0, 3).Draw(t, "seconds"))
			s.compare(t)
		}
	})
}
