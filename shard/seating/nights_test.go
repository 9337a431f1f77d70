package seating

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// slowNight is an event of a slowRun. Its seats are in the same order as those of the run, but may form other rows.
type slowNight struct {
	*slowHouse
	policy    Orphans
	tolerated []int
}

// slowRun is a model of FindSame, which shows every group to every night. Its own free seats are the candidates.
type slowRun struct {
	*slowHouse
	nights []slowNight
}

func (n slowNight) counts(orphan int) bool { return !slices.Contains(n.tolerated, orphan) }

// group returns the best group that all nights grant together with the earlier seats, and whether it leaves no orphan.
func (r slowRun) group(q *Best, earlier []int, n, accessible, companion int) (best []int, bestIsClean bool) {
	candidates := r.without(earlier...)
	for first := 0; first+n <= len(r.free); first++ {
		group := seatsFrom(first, n)
		if !candidates.isGroup(q, group, accessible, companion) {
			continue
		}
		all := slices.Sorted(slices.Values(slices.Concat(earlier, group)))
		granted := true
		clean := true
		for _, night := range r.nights {
			granted = granted && !slices.ContainsFunc(night.stranded(all, night.policy), night.counts)
			if night.policy != OrphansAllow {
				clean = clean && !slices.ContainsFunc(night.without(earlier...).newOrphans(group...), night.counts)
			}
		}
		switch {
		case !granted, bestIsClean && !clean:
		case best == nil, clean && !bestIsClean, r.isBetter(q, group, best):
			best = group
			bestIsClean = clean
		}
	}
	return best, bestIsClean
}

func (r slowRun) best(q *Best, named []int) (taken []int, clean bool) {
	all := int(q.Quantity)
	if group, clean := r.group(q, named, all, int(q.Accessible), int(q.Companion)); group != nil || !q.Apart {
		return group, clean
	}
	if special := int(q.Accessible + q.Companion); special > 0 {
		taken, _ = r.group(q, named, special, int(q.Accessible), int(q.Companion))
		if taken == nil {
			return nil, false
		}
	}
	for len(taken) < all {
		var piece []int
		for n := all - len(taken); n > 0 && piece == nil; n-- {
			piece, _ = r.group(q, slices.Concat(named, taken), n, 0, 0)
		}
		if piece == nil {
			return nil, false
		}
		taken = append(taken, piece...)
	}
	slices.Sort(taken)
	return taken, false
}

// mostlyFree returns a set in which long runs are common, so that several such sets have groups in common.
func mostlyFree(r *rand.Rand, seats uint32) SeatSet {
	free := AllSeats(seats)
	oneIn := 3 + r.IntN(12)
	for seat := range seats {
		if r.IntN(oneIn) == 0 {
			free.Remove(seat)
		}
	}
	return free
}

// withOtherAisles returns the same seats with other aisles.
func withOtherAisles(r *rand.Rand, s *PlanSpec) *PlanSpec {
	other := *s
	other.Seats = slices.Clone(s.Seats)
	for i := range other.Seats {
		other.Seats[i].Aisle = !other.Seats[i].Row && r.IntN(5) == 0
	}
	return &other
}

func TestSameSeatsAreThoseOfAnExhaustiveSearch(t *testing.T) {
	var buffers Buffers
	seen := map[string]int{}
	for seed := range uint64(3000) {
		r := rand.New(rand.NewPCG(seed, 3))
		s := randomRows(r, 1+r.IntN(8), 20)
		p, numbers := renumbered(t, r, s)
		seats := p.Seats()
		inNumbers := func(numbers []uint32, positions []int) (list []uint32) {
			for _, position := range positions {
				list = append(list, numbers[position])
			}
			slices.Sort(list)
			return list
		}
		setOf := func(p *Plan, numbers []uint32, positions SeatSet) SeatSet {
			set := NewSeatSet(p.Count())
			for position, number := range numbers {
				if positions.Has(uint32(position)) {
					set.Add(number)
				}
			}
			return set
		}

		// Draw the nights. A hold that is being changed has named seats and tolerated orphans.
		var nights Nights
		var model slowRun
		var named []int
		isChange := r.IntN(3) == 0
		if isChange {
			named = ints(someSeats(r, seats, min(r.IntN(3), int(seats))))
		}
		common := AllSeats(seats)
		for range 1 + r.IntN(4) {
			free := mostlyFree(r, seats)
			for _, seat := range named {
				free.Add(uint32(seat))
			}
			common.And(free)
			night := slowNight{slowHouse: slow(s, free), policy: Orphans(r.IntN(3))}
			if isChange {
				night.tolerated = []int{r.IntN(int(seats))}
			}
			nights.Add(setOf(p, numbers, free), night.policy)
			if night.policy != OrphansAllow {
				rule := &nights.Rules[len(nights.Rules)-1]
				ownNumbers := numbers
				if r.IntN(8) == 0 {
					night.spec = withOtherAisles(r, s)
					rule.Plan, ownNumbers = renumbered(t, r, night.spec)
					rule.Free = setOf(rule.Plan, ownNumbers, free)
					rule.Numbers = make([]uint32, p.Count())
					for position, number := range numbers {
						rule.Numbers[number] = ownNumbers[position]
					}
					seen["another plan"]++
				}
				rule.Tolerated = inNumbers(ownNumbers, night.tolerated)
			}
			model.nights = append(model.nights, night)
		}
		model.slowHouse = slow(s, common)
		nights.Named = inNumbers(numbers, named)
		for _, seat := range nights.Named {
			nights.Free.Remove(seat)
		}
		for range r.IntN(3) {
			free := randomFree(r, seats)
			nights.Adjacent = append(nights.Adjacent, setOf(p, numbers, free))
			model.adjacent = append(model.adjacent, slow(s, free))
		}

		q := randomBest(r, s)
		want, clean := model.best(q, named)
		if q.NearSeat > 0 {
			q.NearSeat = numbers[q.NearSeat-1] + 1
		}
		got, found := p.FindSame(q, &nights, &buffers)
		if found != (want != nil) || !slices.Equal(got, inNumbers(numbers, want)) {
			t.Fatalf("seed %d, %+v: got %v, want %v", seed, q, got, inNumbers(numbers, want))
		}

		withoutRules, _ := p.FindBestInSpan(q, nights.Free, nights.Adjacent, OrphansAllow, &buffers)
		switch {
		case slices.Equal(got, withoutRules):
		case !found:
			seen["refused by the rules"]++
		case want[len(want)-1]-want[0] >= len(want):
			seen["other pieces"]++
		case clean:
			seen["another clean group"]++
		default:
			seen["other seats, with an unavoidable orphan"]++
		}
	}
	t.Log(seen)
	if len(seen) < 5 {
		t.Error("some kind of result never came up")
	}
}
