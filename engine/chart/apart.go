package chart

import (
	"math"
	"slices"
	"strconv"
)

// This file finds the aisles and other breaks in a chart's rows, from the coordinates of the seats. An Index numbers all seats of a
// chart consecutively, and each of its rows covers the seats from ≤ i < to. A "gap" is the distance between two consecutive seats of a
// row.

// Apart reports for each seat whether it is separated from the seat before it in its row: by an aisle, by a missing seat, or because one of the two
// sits behind the other. It is false for the first seat of a row.
//
// Two seats are separated if their gap is more than 1.5 times the median gap of the row. Aisles and misplaced seats hardly change this
// median. In a row of a few scattered seats, however, the median itself is large. The row's median is therefore capped at twice the
// median gap of the whole chart.
//
// One gap may be up to twice the usual one: the gap between seats 1 and 2 in a row with odd numbers on one side and even numbers on the other. Such a
// row is often drawn by number, which leaves an empty place for a seat 0.
func (x *Index) Apart() []bool {
	// Measure the gap between each seat and the seat before it in its row.
	gaps := make([]float64, len(x.seats))
	apart := make([]bool, len(x.seats))
	for _, row := range x.rows {
		for i := row.from + 1; i < row.to; i++ {
			gaps[i] = x.seats[i-1].distance(x.seats[i])
		}
	}
	scratch := slices.Clone(gaps)
	maxUsualGap := 2 * median(scratch)

	// Compare each gap with its row's usual gap.
	var neighbours neighbourhood
	for _, row := range x.rows {
		seats := x.chart.Sections[row.section].Rows[row.row].Seats
		scratch = append(scratch[:0], gaps[row.from+1:row.to]...) // a copy, because median sorts it
		usual := min(median(scratch), maxUsualGap)
		mayHaveStrips := neighbours.loadIfBent(seats)
		for k := 1; k < len(seats); k++ {
			gap := gaps[int(row.from)+k]
			behind := mayHaveStrips && neighbours.sitsBehind(k, gap)
			apart[int(row.from)+k] = behind || isWideGap(seats, k, gap, usual)
		}
	}
	return apart
}

// isWideGap reports whether the gap before seat k of a row separates the seats, given the row's usual gap. maxGap is the factor 1.5.
func isWideGap(seats []Seat, k int, gap, usual float64) bool {
	if gap <= maxMiddleGap*usual && fromTheMiddle(seats, k) {
		return false
	}
	return gap > maxGap*usual
}

// loadIfBent works out which seats of a row sit beside each other, if the row is not straight, and reports whether it did. Such a row
// may be drawn as several strips, one behind another, and there a close seat is not always a neighbour.
func (h *neighbourhood) loadIfBent(seats []Seat) bool {
	if len(seats) <= 2 || len(seats) > longestRow {
		return false
	}
	hasCoordinates := h.locate(seats) // loads them into h.at
	if !hasCoordinates || straight(h.at) {
		return false
	}
	h.findPairs()
	return true
}

// sitsBehind reports whether seat k of the loaded row and the seat before it, which are gap apart, sit one behind the other. That is
// so if they are close, and yet are not neighbours.
func (h *neighbourhood) sitsBehind(k int, gap float64) bool {
	isClose := gap > 0 && gap <= maxGap*h.medianGap
	return isClose && !h.touch(k-1, k)
}

// maxMiddleGap is the largest gap between seats 1 and 2 in the middle of a row, as a multiple of the usual gap: twice, with a tolerance.
const maxMiddleGap = 2.05

// distance returns the distance between two seats, or 0 if one of them has no coordinates.
func (s *Seat) distance(t *Seat) float64 {
	if !s.hasBothCoordinates() || !t.hasBothCoordinates() {
		return 0
	}
	return hypot(*s.X-*t.X, *s.Y-*t.Y)
}

func (s *Seat) hasBothCoordinates() bool { return s.X != nil && s.Y != nil }

// hypot is math.Hypot as amd64 computes it. On arm64, math.Hypot fuses a product and a sum, so the last bit can differ, and with it
// whether a gap of exactly 1.5 seats is an aisle. The conversion to float64 prevents that fusion.
func hypot(x, y float64) float64 {
	long := max(math.Abs(x), math.Abs(y))
	short := min(math.Abs(x), math.Abs(y))
	if long == 0 {
		return 0
	}
	ratio := short / long
	return long * math.Sqrt(1+float64(ratio*ratio))
}

// median returns the median of the non-zero gaps (the lower of two middle ones), or 0 if there is none. It sorts gaps.
func median(gaps []float64) float64 {
	slices.Sort(gaps)
	first, _ := slices.BinarySearch(gaps, math.SmallestNonzeroFloat64)
	gaps = gaps[first:]
	if len(gaps) == 0 {
		return 0
	}
	return gaps[(len(gaps)-1)/2]
}

// fromTheMiddle reports whether seat k and the one before it are numbers 1 and 2 of a row that is numbered outwards from its middle: 5 3 1 | 2 4 6.
func fromTheMiddle(seats []Seat, k int) bool {
	number := func(k int) int { // 0 beyond the row, and for a seat whose number is not numeric
		if k < 0 || k >= len(seats) {
			return 0
		}
		n, _ := strconv.Atoi(seats[k].Number)
		return n
	}
	left, right := number(k-1), number(k)
	areOneAndTwo := left*right == 2 && left+right == 3 // in either order
	if !areOneAndTwo {
		return false
	}

	// On each side the numbers must continue in steps of two, or the row must end. At least one side must continue.
	before, after := number(k-2), number(k+1)
	leftFits := before == left+2 || k == 1
	rightFits := after == right+2 || k == len(seats)-1
	oneSideContinues := before+after > 0
	return leftFits && rightFits && oneSideContinues
}
