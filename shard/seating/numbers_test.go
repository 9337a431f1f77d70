package seating

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

// renumbered returns the plan with other numbers for its seats, some of them unused, and the number of each seat.
func renumbered(t *testing.T, r *rand.Rand, s *PlanSpec) (*Plan, []uint32) {
	count := len(s.Seats) + r.IntN(20)
	numbers := make([]uint32, 0, count)
	for i := range count {
		numbers = append(numbers, uint32(i))
	}
	for range r.IntN(5) { // moves a series of seats elsewhere
		from := r.IntN(count)
		to := from + r.IntN(count-from+1)
		series := slices.Clone(numbers[from:to])
		numbers = slices.Delete(numbers, from, to)
		numbers = slices.Insert(numbers, r.IntN(len(numbers)+1), series...)
	}
	if r.IntN(4) == 0 {
		r.Shuffle(count, func(i, j int) { numbers[i], numbers[j] = numbers[j], numbers[i] })
	}
	numbers = numbers[:len(s.Seats)]
	other := *s
	other.Numbers = NumbersOf(uint32(count), numbers)
	other.Numbers.Memo = []byte("a memo")
	return planFrom(t, &other), numbers
}

// A plan whose seats have other numbers finds the same seats as one in which they are numbered by their places.
func TestNumberedPlanFindsTheSameSeats(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for round := range 4000 {
		spec := randomHouse(r)
		if round%20 == 0 {
			spec = largeHouse(r)
		}
		plain := planFrom(t, spec)
		p, numbers := renumbered(t, r, spec)
		if p.Seats() != plain.Seats() || !slices.Equal(p.Numbers().Seats(), numbers) {
			t.Fatalf("%d seats with the numbers %v, want %v", p.Seats(), p.Numbers().Seats(), numbers)
		}
		named := func(positions []uint32) []uint32 {
			out := make([]uint32, len(positions))
			for i, position := range positions {
				out[i] = numbers[position]
			}
			slices.Sort(out)
			return out
		}
		free := randomFree(r, plain.Seats())
		byNumber := NewSeatSet(p.Count())
		var all []uint32
		for seat := range plain.Seats() {
			if free.Has(seat) {
				byNumber.Add(numbers[seat])
				all = append(all, seat)
			}
		}
		for n := range p.Count() {
			if p.Has(n) != slices.Contains(numbers, n) {
				t.Fatalf("number %d of %v: %v", n, numbers, p.Has(n))
			}
		}
		o := Orphans(r.IntN(3))
		q := Best{Quantity: uint16(1 + r.IntN(5)), Apart: r.IntN(2) == 0, Category: uint16(r.IntN(int(spec.Categories) + 1))}
		asked := q
		if r.IntN(2) == 0 {
			near := r.Uint32N(plain.Seats())
			q.NearSeat = near + 1
			asked.NearSeat = numbers[near] + 1
		}
		want, found := plain.FindBest(&q, free, o, nil)
		got, ok := p.FindBest(&asked, byNumber, o, nil)
		if ok != found || !slices.Equal(got, named(want)) {
			t.Fatalf("best %+v: %v %v, want %v %v", q, got, ok, named(want), found)
		}
		wanted := all[:min(len(all), 1+r.IntN(4))]
		first := r.Uint32N(plain.Seats())
		for seat := first; seat < min(first+3, plain.Seats()); seat++ {
			wanted = append(slices.Clip(wanted), seat)
		}
		slices.Sort(wanted)
		wanted = slices.Compact(wanted)
		want, found = plain.Substitute(wanted, free, o, &Buffers{})
		got, ok = p.Substitute(named(wanted), byNumber, o, &Buffers{})
		if ok != found || !slices.Equal(got, named(want)) {
			t.Fatalf("in place of %v: %v %v, want %v %v", wanted, got, ok, named(want), found)
		}
		taken := all[:min(len(all), r.IntN(6))]
		want = plain.NewOrphans(free.Has, taken, o, nil)
		got = p.NewOrphans(byNumber.Has, named(taken), o, nil)
		if !slices.Equal(got, named(want)) {
			t.Fatalf("orphans: %v, want %v", got, named(want))
		}
	}
}

func TestNumberedPlanComesBackAsItWas(t *testing.T) {
	s := smallSpec()
	s.Numbers = &Numbers{Count: 300, Runs: []Run{{3, 2}, {299, 1}, {0, 2}}, Memo: []byte("memo")}
	doc := s.Encode()
	// Logs contain such documents, so these bytes must never change.
	if got, want := hex.EncodeToString(doc), "02ac02030302ab02010002046d656d6f00"+goldenPlan[2:]; got != want {
		t.Fatalf("the document is %s, want %s", got, want)
	}
	p := planFrom(t, s)
	if !reflect.DeepEqual(p.Numbers(), s.Numbers) || p.Count() != 300 || p.Seats() != 5 || len(p.Areas()) != 2 {
		t.Errorf("%+v", p.Numbers())
	}
	if again := s.Encode(); !bytes.Equal(again, doc) {
		t.Errorf("%x", again)
	}
	for n := range doc {
		wantBadPlan(t, doc[:n], "cut after byte", n)
	}
}

func TestNumberedPlanWithoutSeats(t *testing.T) {
	s := &PlanSpec{Categories: 1, Areas: []PlanArea{{Capacity: 5}, {}}, Numbers: &Numbers{Memo: []byte("memo")}}
	doc := s.Encode()
	// Logs contain such documents, so these bytes must never change.
	if got, want := hex.EncodeToString(doc), "03046d656d6f01000000020005000000"; got != want {
		t.Fatalf("the document is %s, want %s", got, want)
	}
	p := planFrom(t, s)
	if got := p.spec(); !reflect.DeepEqual(got, s) || p.Count() != 0 || p.Has(0) {
		t.Errorf("got %+v, want %+v", got, s)
	}
	if seats, ok := p.FindBest(&Best{Quantity: 1}, SeatSet{}, OrphansAllow, &Buffers{}); ok {
		t.Errorf("found %v", seats)
	}
	for n := range doc {
		wantBadPlan(t, doc[:n], "cut after byte", n)
	}

	// Release 18 wrote this plan differently and rejected it, and so must a replay of its log.
	wantBadPlan(t, slices.Concat([]byte{extendedVersion, 0, 0}, doc[1:6], []byte{0}, doc[6:]), "release", 18)
}

func TestPlanRefusesBadNumbers(t *testing.T) {
	for i, n := range []Numbers{
		{Count: 5, Runs: []Run{{0, 4}}},                 // a seat without a number
		{},                                              // no seat with a number
		{Count: 6, Runs: []Run{{0, 6}}},                 // a number without a seat
		{Count: 5, Runs: []Run{{0, 3}, {2, 2}}},         // one number twice
		{Count: 4, Runs: []Run{{0, 5}}},                 // a number out of range
		{Count: 5, Runs: []Run{{0, 3}, {3, 2}}},         // one run written as two
		{Count: 5, Runs: []Run{{0, 5}, {1, 0}}},         // an empty run
		{Count: MaxSeats + 1, Runs: []Run{{0, 5}}},      // too many numbers
		{Count: 9, Runs: []Run{{1 << 31, 1 << 31}}},     // numbers whose sum overflows
		{Count: 9, Runs: []Run{{8, 2}, {0, 3}}},         // the last number out of range
		{Count: 9, Runs: []Run{{2, 2}, {0, 2}, {3, 1}}}, // twice, not in order
	} {
		s := smallSpec()
		s.Numbers = &n
		wantBadPlan(t, s.Encode(), fmt.Sprintf("%+v", n), i)
	}
}
