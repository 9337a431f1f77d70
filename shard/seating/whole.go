package seating

import (
	"slices"
	"sort"
)

// HasWhole reports whether a row of the plan is sold whole.
func (p *Plan) HasWhole() bool { return len(p.whole) > 0 }

// LargestWhole returns the number of seats in the largest row that is sold whole, or 0 if there is none.
func (p *Plan) LargestWhole() uint32 { return p.largestWhole }

// RestOfWhole appends to buf the seats that a claim lacks: the other seats of each row that is sold whole and that the claim covers
// only partly. Both lists are ascending.
func (p *Plan) RestOfWhole(seats, buf []uint32) []uint32 {
	if !p.HasWhole() {
		return buf
	}
	if p.numbers == nil {
		return p.restOfWhole(seats, buf)
	}
	positions, ok := p.numbers.positions(seats)
	if !ok {
		return buf // a seat was taken out of the chart, so the claim fails anyway
	}
	from := len(buf)
	buf = p.restOfWhole(positions, buf)
	p.numbers.toNumbers(buf[from:])
	return buf
}

func (p *Plan) restOfWhole(positions, buf []uint32) []uint32 {
	for len(positions) > 0 {
		row, ok := p.wholeWith(positions[0])
		if !ok {
			positions = positions[1:]
			continue
		}

		rowEnd := row.First + row.Seats
		claimed := sort.Search(len(positions), func(i int) bool { return positions[i] >= rowEnd })
		if claimed < int(row.Seats) {
			for position := row.First; position < rowEnd; position++ {
				if _, has := slices.BinarySearch(positions[:claimed], position); !has {
					buf = append(buf, position)
				}
			}
		}
		positions = positions[claimed:]
	}
	return buf
}

func (p *Plan) wholeWith(position uint32) (Run, bool) {
	i := sort.Search(len(p.whole), func(i int) bool { return p.whole[i].First > position }) - 1
	if i < 0 || position >= p.whole[i].First+p.whole[i].Seats {
		return Run{}, false
	}
	return p.whole[i], true
}

func (p *Plan) removeWhole(free SeatSet) {
	for w, seats := range p.inWhole {
		free[w] &^= seats
	}
}

// removeUnfilled removes the rows that are sold whole from f.free, except those that are entirely free and have exactly size seats.
func (f *search) removeUnfilled(size uint32) {
	unfilled := f.spare[:len(f.plan.inWhole)]
	copy(unfilled, f.plan.inWhole)
	for _, row := range f.plan.whole {
		if row.Seats == size && f.free.hasRun(row) {
			unfilled.removeRun(row)
		}
	}
	for w, seats := range unfilled {
		f.free[w] &^= seats
	}
}

func (m SeatSet) hasRun(run Run) bool {
	end := run.First + run.Seats
	for at := run.First; at < end; at = nextWordStart(at) {
		if missing := bitsUpTo(at, end) &^ m[at>>6]; missing != 0 {
			return false
		}
	}
	return true
}

func (m SeatSet) removeRun(run Run) {
	end := run.First + run.Seats
	for at := run.First; at < end; at = nextWordStart(at) {
		m[at>>6] &^= bitsUpTo(at, end)
	}
}

func nextWordStart(seat uint32) uint32 { return seat&^63 + 64 }

// bitsUpTo returns a mask for the word that contains the seat from, with the bits of the seats from ≤ seat < to.
func bitsUpTo(from, to uint32) uint64 { return (1<<(to-from) - 1) << (from & 63) }

func (p *Plan) wholeSeats() (set SeatSet) {
	if p.HasWhole() {
		set = NewSeatSet(p.Seats())
	}
	for _, row := range p.whole {
		for position := range row.Seats {
			set.Add(row.First + position)
		}
	}
	return set
}
