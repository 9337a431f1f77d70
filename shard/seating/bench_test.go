package seating

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// bowlSpec returns a stadium of about this many seats. It has tiers of 24 rings of rows around a pitch. Each
// tier is divided into sections, whose rows have 25 seats and an aisle in the middle. Every eight rings are a
// category.
func bowlSpec(seats int) *PlanSpec {
	const middle, rings = MaxCoordinate / 2, 24
	s := &PlanSpec{FocalX: middle, FocalY: middle}
	for tier := 0; len(s.Seats) < seats; tier++ {
		sections := 24 + 9*tier
		for section := range sections {
			for ring := tier * rings; ring < (tier+1)*rings; ring++ {
				s.addBowlRow(float64(section)/float64(sections), 1/float64(sections), ring)
			}
			s.Sections++
		}
	}
	return s
}

// addBowlRow adds a row on a ring. from and width are fractions of the whole circle.
func (s *PlanSpec) addBowlRow(from, width float64, ring int) {
	const middle, seats = MaxCoordinate / 2, 25
	rx := 230_000 + float64(ring)*2_900
	ry := 170_000 + float64(ring)*2_900
	s.Categories = max(s.Categories, uint16(ring/8+1))
	for k := range seats {
		at := 2 * math.Pi * (from + width*(float64(k)+0.5+float64(k/12*2))/(seats+4))
		s.Seats = append(s.Seats, PlanSeat{
			Row: k == 0, Aisle: k == 12, Category: uint16(ring / 8), Section: s.Sections,
			Accessible: ring%24 == 0 && k%6 == 0, Companion: ring%24 == 0 && k%6 == 1,
			X: int32(math.Round(middle + rx*math.Cos(at))), Y: int32(math.Round(middle + ry*math.Sin(at))),
		})
	}
}

// bowl returns a plan of 90,000 seats.
func bowl(b *testing.B) *Plan { return planFrom(b, bowlSpec(90_000)) }

// sold returns the free seats: all except those for which gone is true.
func sold(p *Plan, gone func(seat uint32) bool) SeatSet {
	free := NewSeatSet(p.Seats())
	for seat := range p.Seats() {
		if !gone(seat) {
			free.Add(seat)
		}
	}
	return free
}

func atRandom(percent int, seed uint64) func(uint32) bool {
	r := rand.New(rand.NewPCG(seed, 0))
	return func(uint32) bool { return r.IntN(100) < percent }
}

func anySize(r *rand.Rand, p *Plan) *Best {
	return &Best{Quantity: uint16(1 + r.IntN(6)), Category: uint16(r.IntN(int(p.categories) + 1))}
}

// BenchmarkBest measures searches in a stadium of 90,000 seats, for one event or several.
func BenchmarkBest(b *testing.B) {
	p := bowl(b)
	empty := []SeatSet{sold(p, func(uint32) bool { return false })}
	full := []SeatSet{sold(p, atRandom(95, 1))}
	checker := []SeatSet{sold(p, func(seat uint32) bool { return seat%2 == 0 })}
	nights := []SeatSet{sold(p, atRandom(40, 2)), sold(p, atRandom(40, 3)), sold(p, atRandom(40, 4))}
	nearSeat := func(r *rand.Rand, p *Plan) *Best {
		q := anySize(r, p)
		q.NearSeat = 1 + r.Uint32N(p.Seats())
		return q
	}
	for _, c := range []struct {
		name   string
		nights []SeatSet
		ask    func(r *rand.Rand, p *Plan) *Best
	}{
		{"sold95", full, anySize},
		{"sold95/near", full, nearSeat},
		{"empty", empty, anySize},
		{"empty/near", empty, nearSeat},
		{"empty/20", empty, func(*rand.Rand, *Plan) *Best { return &Best{Quantity: 20, AcrossAisle: true} }},
		{"empty/wheelchairs", empty, func(*rand.Rand, *Plan) *Best { return &Best{Quantity: 4, Accessible: 1, Companion: 1} }},
		{"checkerboard/2", checker, func(*rand.Rand, *Plan) *Best { return &Best{Quantity: 2} }},
		{"nights3", nights, anySize},
		{"sold95/apart6", full, func(*rand.Rand, *Plan) *Best { return &Best{Quantity: 6, Apart: true} }},
		{"sold95/apart20", full, func(*rand.Rand, *Plan) *Best { return &Best{Quantity: 20, Apart: true} }},
		{"checkerboard/apart1000", checker, func(*rand.Rand, *Plan) *Best { return &Best{Quantity: 1000, Apart: true} }},
	} {
		for _, o := range []Orphans{OrphansAllow, OrphansAvoid} {
			b.Run(fmt.Sprintf("%s/orphans%d", c.name, o), func(b *testing.B) { benchBest(b, p, c.nights, c.ask, o) })
		}
	}
}

func benchBest(b *testing.B, p *Plan, nights []SeatSet, ask func(*rand.Rand, *Plan) *Best, o Orphans) {
	r := rand.New(rand.NewPCG(7, 7))
	var s Buffers
	var free SeatSet
	var took []time.Duration
	b.ReportAllocs()
	for b.Loop() {
		q := ask(r, p)
		begin := time.Now()
		free = append(free[:0], nights[0]...)
		for _, other := range nights[1:] {
			free.And(other)
		}
		p.FindBest(q, free, o, &s)
		took = append(took, time.Since(begin))
	}
	slices.Sort(took)
	b.ReportMetric(float64(took[len(took)/2].Nanoseconds())/1000, "p50-µs")
	b.ReportMetric(float64(took[len(took)*99/100].Nanoseconds())/1000, "p99-µs")
}

// BenchmarkFanOut measures the search for substitutes: a claim wants four seats in a stadium that is half
// sold.
func BenchmarkFanOut(b *testing.B) {
	p := bowl(b)
	free := sold(p, atRandom(50, 5))
	r := rand.New(rand.NewPCG(7, 7))
	var s Buffers
	b.ReportAllocs()
	for b.Loop() {
		first := r.Uint32N(p.Seats() - 4)
		p.Substitute([]uint32{first, first + 1, first + 2, first + 3}, free, OrphansAvoid, &s)
	}
}

// BenchmarkDecodePlan measures the decoding of a new chart's plan.
func BenchmarkDecodePlan(b *testing.B) {
	doc := bowlSpec(90_000).Encode()
	b.ReportAllocs()
	b.SetBytes(int64(len(doc)))
	for b.Loop() {
		if _, err := DecodePlan(doc); err != nil {
			b.Fatal(err)
		}
	}
}
