package demo

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/usherhq/usher/cmd/internal/buyer"
	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/charts"
	"github.com/usherhq/usher/transport/charts/sample"
)

// emptyStadium returns the sample's chart with all seats free.
func emptyStadium(t *testing.T) *engine.SeatMap {
	t.Helper()
	c, err := charts.Import(sample.Metalist, "csv", "")
	if err != nil {
		t.Fatal(err)
	}
	x := chart.NewIndex(c)
	return &engine.SeatMap{Seats: x.Len(), Packed: make([]byte, (x.Len()+3)/4), Chart: x}
}

// always serves from one engine.
func always(e *engine.Engine) liveEngine { return func() *engine.Engine { return e } }

func book(m *engine.SeatMap, seat int) { m.Packed[seat/4] |= 2 << (2 * (seat % 4)) }

// TestTaste fills the stadium party by party: seats are free, and side by side in one row.
func TestTaste(t *testing.T) {
	m := emptyStadium(t)
	taste := buyer.NewSectionTaste(m.Chart)
	rng := rand.New(rand.NewPCG(1, 2))
	sold := 0
	now := time.Unix(1_700_000_000, 0)
	for i := range 20_000 {
		party := 1 + i%6
		now = now.Add(time.Second)
		seats := taste.Choose(rng, now, m.Packed, party)
		if seats == nil {
			continue
		}
		if len(seats) != party {
			t.Fatalf("%d seats for %d", len(seats), party)
		}
		from, to := m.Chart.RowRange(uint32(seats[0]))
		for j, seat := range seats {
			if seat != seats[0]+j || uint32(seat) < from || uint32(seat) >= to {
				t.Fatalf("party %v is not side by side in a row of %d…%d", seats, from, to)
			}
			if m.Status(seat) != engine.SeatAvailable {
				t.Fatalf("seat %s was not theirs to choose", m.Chart.ID(uint32(seat)))
			}
			book(m, seat)
			sold++
		}
	}
	if share := float64(sold) / float64(m.Seats); share < 0.6 || soldShare(m) != share {
		t.Errorf("%.2f of the stadium was sold, soldShare says %.2f: the demo would stand still before", share, soldShare(m))
	}
}

// The engine grants what the buyers of an up-to-date map ask for, at the price with the fee and the child's discount.
func TestBuyersMakeRealClaims(t *testing.T) {
	ctx := t.Context()
	e, err := engine.Open(ctx, engine.Config{Dir: t.TempDir(), Groups: 1})
	if err != nil {
		t.Fatal(err)
	}
	defer e.Close()
	hall, err := sampleStadium()
	if err != nil {
		t.Fatal(err)
	}
	shows, err := openHalls(ctx, always(e), &messages{w: t.Output()}, time.Now(), hall)
	if err != nil {
		t.Fatal(err)
	}
	rng := rand.New(rand.NewPCG(1, 2))
	best := 0
	for i := range 40 {
		m, err := e.SeatMap(ctx, shows[0].id, 0)
		if err != nil {
			t.Fatal(err)
		}
		// One seat away from the start of a row.
		first := int(m.Chart.SectionStarts()[i]) + 1
		b := &shopper{show: shows[0], rng: rng, name: fmt.Sprint("buyer-", i)}
		r := b.request(m, closeGap(m, []int{first, first + 1, first + 2}))
		h, err := e.Hold(ctx, r)
		if price := hall.prices[m.Chart.Category(uint32(first))].Amount; err != nil || h.Amount.Amount != 2*price+price/2+3*hall.fee || r.IdempotencyKey == "" {
			t.Fatalf("%+v: got %+v, %v", r, h, err)
		}
		if r.Best != nil {
			best++
		}
	}
	if best == 0 || best == 40 {
		t.Errorf("%d of 40 buyers asked for the best available seats", best)
	}
}

// TestCrowdRate: the wanted number of buyers comes from the start, even if every timer is late.
func TestCrowdRate(t *testing.T) {
	c := newCrowd(nil, nil, 40)
	rng := rand.New(rand.NewPCG(1, 2))
	for pace, want := range map[float64]float64{1: 40, 0.5: 20} {
		c.setPace(pace)
		const seconds = 100
		come := 0.0
		for next := c.begun; next.Sub(c.begun) < seconds*time.Second; come++ {
			next = c.nextArrival(rng, next, next.Add(50*time.Millisecond))
		}
		if got := come / seconds; got < 0.93*want || got > 1.07*want {
			t.Errorf("%.1f buyers a second at the pace %v, want %v", got, pace, want)
		}
	}
}

// TestPaceFollowsCPU: buyers slow down while the process needs too much CPU time, and speed up later.
func TestPaceFollowsCPU(t *testing.T) {
	var b cpuUse
	b.start()
	b.cores = 10
	slow := b.measure()
	if slow >= 1 {
		t.Errorf("pace %v at ten cores", slow)
	}
	for range 200 {
		b.cores = 0
		b.last = time.Now().Add(-time.Second)
		b.lastCPU = system.CPUTime()
		slow = b.measure()
	}
	if slow != 1 {
		t.Errorf("pace %v after a quiet while", slow)
	}
}
