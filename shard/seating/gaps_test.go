package seating

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// rank returns 0 for seats that are taken in all adjacent events, 1 if each is taken in some adjacent event, and otherwise 2.
func (h *slowHouse) rank(q *Best, seats []int) (rank int) {
	if q.NearSeat > 0 || q.NearPoint {
		return 0
	}
	for _, seat := range seats {
		freeIn := 0
		for _, event := range h.adjacent {
			if event.free[seat] {
				freeIn++
			}
		}
		switch freeIn {
		case 0:
		case len(h.adjacent):
			return 2
		default:
			rank = 1
		}
	}
	return rank
}

func TestBestInSpanIsAsItsModel(t *testing.T) {
	var buffers Buffers
	changed := 0
	apart := 0
	eachHouse(t, func(r *rand.Rand, s *PlanSpec, p *Plan, free SeatSet) {
		numbered, numbers := renumbered(t, r, s)
		byNumber := func(positions SeatSet) SeatSet {
			set := NewSeatSet(numbered.Count())
			for position, number := range numbers {
				if positions.Has(uint32(position)) {
					set.Add(number)
				}
			}
			return set
		}
		for range 3 {
			model := slow(s, free)
			var adjacent, adjacentByNumber []SeatSet
			for range r.IntN(3) {
				freeThere := randomFree(r, p.Seats())
				adjacent = append(adjacent, freeThere)
				adjacentByNumber = append(adjacentByNumber, byNumber(freeThere))
				model.adjacent = append(model.adjacent, slow(s, freeThere))
			}
			q := randomBest(r, s)
			if r.IntN(4) > 0 { // most requests are to have the preference
				q.NearSeat = 0
				q.NearPoint = false
			}
			policy := Orphans(r.IntN(3))
			want := model.best(q, policy)
			if got, ok := p.FindBestInSpan(q, free, adjacent, policy, &buffers); ok != (want != nil) || !same(got, want) {
				t.Fatalf("%+v, policy %d: got %v, want %v", q, policy, got, want)
			}

			// The buffers keep no preference for the next search.
			plain, _ := p.FindBest(q, free, policy, &buffers)
			if fresh, _ := p.FindBest(q, free, policy, nil); !slices.Equal(plain, fresh) {
				t.Fatalf("%+v, policy %d: the next search got %v", q, policy, plain)
			}
			if plain != nil && want == nil {
				t.Fatalf("%+v, policy %d: the preference has lost the seats %v", q, policy, plain)
			}
			if !same(plain, want) {
				changed++
				if want[len(want)-1]-want[0] >= len(want) {
					apart++
				}
			}

			// A plan with other numbers finds the same seats.
			var wantNumbers []uint32
			for _, position := range want {
				wantNumbers = append(wantNumbers, numbers[position])
			}
			slices.Sort(wantNumbers)
			if q.NearSeat > 0 {
				q.NearSeat = numbers[q.NearSeat-1] + 1
			}
			if got, _ := numbered.FindBestInSpan(q, byNumber(free), adjacentByNumber, policy, &buffers); !slices.Equal(got, wantNumbers) {
				t.Fatalf("%+v, policy %d, with other numbers: got %v, want %v", q, policy, got, wantNumbers)
			}
		}
	})
	t.Logf("the preference has changed %d results, %d of them apart", changed, apart)
	if changed < 100 || apart < 30 {
		t.Error("the preference has changed hardly anything: this test looks at nothing")
	}
}
