package seating

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func finderOf(p *Plan, free SeatSet) *Finder {
	f := p.NewFinder()
	f.SetAll(free)
	return f
}

// rank searches until the request has a ranking.
func (f *Finder) rank(q *Best, o Orphans, s *Buffers) (seats []uint32) {
	s.plainSearches = 0
	for range searchesBeforeRanking + 1 {
		seats, _ = f.FindBest(q, o, s)
	}
	return seats
}

func TestFinderIsAsThePlainSearch(t *testing.T) {
	var s Buffers
	for seed := range uint64(400) {
		r := rand.New(rand.NewPCG(seed, 4))
		spec := []func(*rand.Rand) *PlanSpec{randomHouse, largeHouse}[seed%2](r)
		p := planFrom(t, spec)
		if seed%3 == 0 {
			p, _ = renumbered(t, r, spec)
		}
		free := randomFree(r, p.Count())
		f := finderOf(p, free)
		requests := []*Best{randomBest(r, spec), randomBest(r, spec), randomBest(r, spec)}
		for range 100 {
			q := requests[r.IntN(len(requests))]
			o := Orphans(r.IntN(3))
			exhausted := f.Exhausted(q, o)
			want, _ := p.FindBest(q, free, o, &s)
			s.plainSearches = r.IntN(2) // so that most requests soon have their rankings
			got, ok := f.FindBest(q, o, &s)
			if !slices.Equal(got, want) || ok != (want != nil) || exhausted && ok {
				t.Fatalf("seed %d: %+v, policy %d: got %v (exhausted: %v), want %v", seed, q, o, got, exhausted, want)
			}
			for _, seat := range append(want, r.Uint32N(p.Count())) {
				free[seat>>6] ^= 1 << (seat & 63)
				f.Set(seat, free.Has(seat))
			}
			if err := f.Check(free, NewSeatSet(p.Count())); err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
		}
	}
}

func TestRankingsAreNotBuiltAllAtOnce(t *testing.T) {
	p := planFrom(t, &PlanSpec{Categories: 1, Sections: 1, Seats: make([]PlanSeat, 2*smallPlan)})
	f := finderOf(p, fullSet(nil, p.Seats()))
	var s Buffers
	for range searchesBeforeRanking + 1 {
		for size := range uint16(searchesBetweenRankings) {
			f.FindBest(&Best{Quantity: 1 + size}, OrphansAllow, &s)
		}
	}
	if len(f.rankings) != 1 {
		t.Errorf("%d searches in a row have built %d rankings", searchesBetweenRankings, len(f.rankings))
	}
}

func TestFinderForgetsAFailureWhenASeatChanges(t *testing.T) {
	p := planFrom(t, &PlanSpec{Categories: 1, Sections: 1, Seats: make([]PlanSeat, 2*smallPlan)})
	pair, one := NewSeatSet(p.Seats()), NewSeatSet(p.Seats())
	pair[0] = 0b11
	one[0] = 0b01
	for name, sell := range map[string]func(*Finder){"Set": func(f *Finder) { f.Set(1, false) }, "SetAll": func(f *Finder) { f.SetAll(one) }} {
		f := finderOf(p, pair)
		q := &Best{Quantity: 1}
		if _, ok := f.FindBest(q, OrphansForbid, &Buffers{}); ok || len(f.failures) != 1 {
			t.Fatalf("one seat of a pair: %t, with %d failures", ok, len(f.failures))
		}
		sell(f)
		if _, ok := f.FindBest(q, OrphansForbid, &Buffers{}); !ok {
			t.Errorf("after %s, the last seat is not found", name)
		}
	}
}

func TestRankHoldsTheLargestDistance(t *testing.T) {
	far := PlanSeat{X: MaxCoordinate, Y: MaxCoordinate}
	p := planFrom(t, &PlanSpec{Categories: 1, Sections: 1, Seats: slices.Repeat([]PlanSeat{far}, MaxSeats)})
	free := NewSeatSet(MaxSeats)
	free.Add(MaxSeats - 1)
	f := finderOf(p, free)
	if got := f.rank(&Best{Quantity: 1}, OrphansForbid, &Buffers{}); !slices.Equal(got, []uint32{MaxSeats - 1}) {
		t.Errorf("got %v", got)
	}
	if need := (maxRankedApart + 2) * f.bytes; need > maxRankingBytes {
		t.Errorf("a party that is split up needs rankings of %d bytes, so they evict each other", need)
	}
}

func TestFinderMemoryIsBounded(t *testing.T) {
	for _, seats := range []int32{10_000, 200_000} { // the first reaches maxRankings, the second maxRankingBytes
		spec := &PlanSpec{Categories: 1, Sections: 1}
		for i := range seats {
			spec.Seats = append(spec.Seats, PlanSeat{Row: i%30 == 0, X: i % 30, Y: i / 30})
		}
		p := planFrom(t, spec)
		f := finderOf(p, NewSeatSet(p.Seats()))
		frequent := &Best{Quantity: 2}
		var s Buffers
		f.rank(frequent, OrphansAllow, &s)
		kept := f.rankings[0]
		for i := range uint32(maxCounted + 100) {
			f.FindBest(&Best{Quantity: 3, NearSeat: 1 + i}, OrphansAllow, &s)
			if len(f.rankings) > 1 || len(f.counted) > maxCounted {
				t.Fatalf("%d different requests have %d rankings and %d counts", i, len(f.rankings)-1, len(f.counted))
			}
		}
		for i := range uint32(maxRankings + 10) {
			f.rank(&Best{Quantity: 2, NearSeat: 1 + i}, OrphansAllow, &s)
			f.FindBest(frequent, OrphansAllow, &s)
			if len(f.rankings) > maxRankings || f.bytes > maxRankingBytes || len(f.byCriteria) != len(f.rankings) {
				t.Fatalf("%d rankings of %d bytes, %d by their criteria", len(f.rankings), f.bytes, len(f.byCriteria))
			}
		}
		if !slices.Contains(f.rankings, kept) {
			t.Error("the ranking of the frequent request was evicted")
		}
	}
}

func TestFinderCheckFindsCorruption(t *testing.T) {
	p := planFrom(t, bowlSpec(1))
	all := fullSet(nil, p.Seats())
	none := NewSeatSet(p.Seats())
	for want, corrupt := range map[string]func(*Finder, *ranking){
		"free seats": func(f *Finder, _ *ranking) { f.Set(7, false) },
		"leaf 3":     func(_ *Finder, r *ranking) { r.put(3, 1) },
		"node 0":     func(_ *Finder, r *ranking) { r.tree[0]++ },
		"exhausted":  func(f *Finder, r *ranking) { r.exhaustedAt = f.freed },
	} {
		f := finderOf(p, all)
		f.rank(&Best{Quantity: 2}, OrphansAvoid, &Buffers{})
		corrupt(f, f.rankings[0])
		if err := f.Check(all, none); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("Check says %v, want something about %q", err, want)
		}
	}
}
