//go:build slow && !race

package seating

import (
	"math/rand/v2"
	"testing"
)

func TestModelsOfManyHouses(t *testing.T) {
	defer func(few uint64) { houses = few }(houses)
	houses = 6_000
	t.Run("best", TestBestIsAsItsModel)
	t.Run("fan-out", TestFanOutIsAsItsModel)
	t.Run("stranded", TestStrandedIsAsItsModel)
}

// Large parties often need many pieces of the same size. FindBest then searches again only near the last
// piece, and must still find the same as the model.
func TestBestOfLargeHousesIsAsItsModel(t *testing.T) {
	var sc Buffers
	for seed := range uint64(500) {
		r := rand.New(rand.NewPCG(seed, 2))
		s := largeHouse(r)
		p := planFrom(t, s)
		free := randomFree(r, p.Seats())
		q := randomBest(r, s)
		o := Orphans(r.IntN(3))
		if r.IntN(3) > 0 {
			q.Category = 0
			q.Section = 0
			q.Apart = true
			q.Quantity = max(q.Quantity, uint16(1+r.IntN(24)))
		}
		got, ok := p.FindBest(q, free, o, &sc)
		want := slow(s, free).best(q, o)
		if ok != (want != nil) || !same(got, want) {
			t.Fatalf("seed %d: %+v, policy %d: got %v, want %v", seed, q, o, got, want)
		}
	}
}
