package seats

import (
	"encoding/binary"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/seating"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/charts/sample"
)

func TestSearchesOfRandomCharts(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"found", "found in pieces", "found for a channel", "found in a changed chart", "nothing found", "rejected early although seats are left",
	)
	property.Seeds(t, 2, 60, reach, func(d property.Dice) (property.Tally, error) {
		x, err := PlaySearches(d, DrawHall(d, property.Pick(d, 100, 600, 3000)), 1500, 10)
		return x.Reached, err
	})
}

func TestSearchesOfRealCharts(t *testing.T) {
	t.Parallel()
	seatsio, err := os.ReadFile("../../../transport/charts/testdata/seatsio-sampleChart.json")
	if err != nil {
		t.Fatal(err)
	}
	for name, spec := range map[string]*seating.PlanSpec{"metalist": planOf(t, sample.Metalist, "csv"), "seats.io": planOf(t, seatsio, "seatsio")} {
		for i := range property.Rounds(t, "USHER_PROPTEST_CHART_SEEDS", 1, 3) {
			seed := uint64(property.FirstSeed(t) + i)
			if _, err := PlaySearches(property.Seeded(seed), spec, 4000, 500); err != nil {
				t.Fatalf("%s, seed %d: %v", name, seed, err)
			}
		}
	}
}

// planOf returns the plan of a chart's document.
func planOf(tb testing.TB, doc []byte, format string) *seating.PlanSpec {
	c, err := charts.Import(doc, format, "")
	if err != nil {
		tb.Fatal(err)
	}
	c.Layout()
	x := chart.NewIndex(c)
	at := func(v float64) int32 { return seating.MaxCoordinate/2 + int32(16*v) }
	s := &seating.PlanSpec{Categories: uint16(len(c.Categories)), Sections: uint16(len(c.Sections))}
	if len(c.FocalPoints) > 0 {
		s.FocalX, s.FocalY = at(c.FocalPoints[0].X), at(c.FocalPoints[0].Y)
	}
	for i, apart := range x.Apart() {
		seat := x.Seat(uint32(i))
		first, _ := x.RowRange(uint32(i))
		s.Seats = append(s.Seats, seating.PlanSeat{
			Category: uint16(slices.IndexFunc(c.Categories, func(k chart.Category) bool { return k.Name == seat.Category })),
			Section:  uint16(slices.IndexFunc(c.Sections, func(k chart.Section) bool { return k.Name == x.Section(uint32(i)) })),
			Row:      int(first) == i, Aisle: apart, X: at(*seat.X), Y: at(*seat.Y),
		})
	}
	return s
}

// gridStadium returns 90,000 seats in 60 sections of 50 rows.
func gridStadium() *seating.PlanSpec {
	s := &seating.PlanSpec{Categories: 1, Sections: 60, FocalX: 167_500, FocalY: 159_500}
	for i := range int32(90_000) {
		section := i / 1500
		row := i / 30 % 50
		n := i % 30
		s.Seats = append(s.Seats, seating.PlanSeat{Section: uint16(section), Row: n == 0, X: 1000 * (section%10*34 + n), Y: 1000 * (section/10*54 + row)})
	}
	return s
}

// newStadium returns a state with one event that limits holders and avoids orphans.
func newStadium(tb testing.TB, spec *seating.PlanSpec) *shard.State {
	x := SearchRun{S: shard.New()}
	chart, plan, err := x.putPlan(spec)
	var out shard.Result
	rules := inventory.Rules{PerHolder: 6, Orphans: seating.OrphansAvoid}
	x.S.Apply(x.S.Advance(runStart), &shard.CreateEvent{ID: "final", Chart: chart, Plan: plan, Rules: rules}, &out)
	if err != nil || out.Err != nil {
		tb.Fatal(err, out.Err)
	}
	return x.S
}

// realClaims returns n claims, each with its own holder and idempotency key.
func realClaims(n int, item func(i int, r *rand.Rand) inventory.Item) []shard.Claim {
	r := rand.New(rand.NewPCG(1, 2))
	claims := make([]shard.Claim, n)
	for i := range claims {
		claims[i] = shard.Claim{Items: []inventory.Item{item(i, r)}, TTL: inventory.MaxTTL, Holder: []byte("buyer-" + strconv.Itoa(i))}
		binary.LittleEndian.PutUint64(claims[i].Key.Hash[:], r.Uint64())
	}
	return claims
}

// mixedClaims returns enough claims for the best 1 to 6 seats, of any category or a certain one, to sell all seats.
func mixedClaims(spec *seating.PlanSpec, apart bool) []shard.Claim {
	return realClaims(len(spec.Seats)/2, func(_ int, r *rand.Rand) inventory.Item {
		return inventory.Item{Best: &seating.Best{Quantity: uint16(1 + r.IntN(6)), Category: uint16(r.IntN(int(spec.Categories) + 1)), Apart: apart}}
	})
}

// BenchmarkSellOut sells a whole stadium. Each claim has an idempotency key, a per-holder limit and the orphan rule.
func BenchmarkSellOut(b *testing.B) {
	grid := gridStadium()
	metalist := planOf(b, sample.Metalist, "csv")
	for _, c := range []struct {
		name   string
		spec   *seating.PlanSpec
		claims []shard.Claim
	}{
		{"named/pairs", grid, realClaims(45_000, func(i int, _ *rand.Rand) inventory.Item { return inventory.Item{Seats: seatsFrom(2*i, 2)} })},
		{"best/pairs", grid, realClaims(45_000, func(int, *rand.Rand) inventory.Item { return inventory.Item{Best: &seating.Best{Quantity: 2}} })},
		{"best/mixed", grid, mixedClaims(grid, false)},
		{"best/metalist", metalist, mixedClaims(metalist, false)},
		{"apart/metalist", metalist, mixedClaims(metalist, true)},
	} {
		b.Run(c.name, func(b *testing.B) {
			b.ReportAllocs()
			var out shard.Result
			won := 0
			for b.Loop() {
				b.StopTimer()
				s := newStadium(b, c.spec)
				b.StartTimer()
				for i := range c.claims {
					s.Apply(runStart, &c.claims[i], &out)
				}
				if left := s.Event(0).Counts().Available; left > 0 {
					b.Fatalf("%d seats are left", left)
				}
				won += int(s.Event(0).LastHold())
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(won), "ns/winner")
			b.ReportMetric(float64(won)/float64(b.N*len(c.claims)), "winners/claim")
		})
	}
}
