package chart

import (
	"math"
	"slices"
	"strconv"
)

// Apart reports for each seat whether an aisle or a missing seat separates it from the seat before it in its row, or one of the
// two sits behind the other. It is false for the first seat of a row.
//
// A gap separates two seats if it exceeds 1.5 times the row's median gap. That median is capped at twice the chart's, because it
// is large in a row of a few scattered seats.
//
// In a row with odd numbers on one side and even numbers on the other, the gap between seats 1 and 2 may be twice the usual one.
// Such a row is often drawn by number, which leaves room for a seat 0.
func (x *Index) Apart() []bool {
	gaps := make([]float64, len(x.seats))
	apart := make([]bool, len(x.seats))
	for _, row := range x.rows {
		for i := row.from + 1; i < row.to; i++ {
			gaps[i] = x.seats[i-1].distance(x.seats[i])
		}
	}
	scratch := slices.Clone(gaps)
	maxUsualGap := 2 * median(scratch)

	var neighbours neighbourhood
	for _, row := range x.rows {
		seats := x.chart.Sections[row.section].Rows[row.row].Seats
		scratch = append(scratch[:0], gaps[row.from+1:row.to]...) // median sorts it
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

func isWideGap(seats []Seat, k int, gap, usual float64) bool {
	if gap <= maxMiddleGap*usual && fromTheMiddle(seats, k) {
		return false
	}
	return gap > maxGap*usual
}

// loadIfBent finds the neighbours in a row that is not straight, and reports whether it did. Such a row may be drawn as several
// strips, where a close seat is not always a neighbour.
func (h *neighbourhood) loadIfBent(seats []Seat) bool {
	if len(seats) <= 2 || len(seats) > longestRow {
		return false
	}
	hasCoordinates := h.locate(seats)
	if !hasCoordinates || straight(h.at) {
		return false
	}
	h.findPairs()
	return true
}

func (h *neighbourhood) sitsBehind(k int, gap float64) bool {
	isClose := gap > 0 && gap <= maxGap*h.medianGap
	return isClose && !h.touch(k-1, k)
}

// maxMiddleGap is the largest gap between seats 1 and 2, in usual gaps: two, with a tolerance.
const maxMiddleGap = 2.05

// distance is 0 if a seat has no coordinates.
func (s *Seat) distance(t *Seat) float64 {
	if !s.hasBothCoordinates() || !t.hasBothCoordinates() {
		return 0
	}
	return hypot(*s.X-*t.X, *s.Y-*t.Y)
}

func (s *Seat) hasBothCoordinates() bool { return s.X != nil && s.Y != nil }

// hypot is math.Hypot as amd64 computes it. arm64 fuses a product and a sum, which can change whether a gap of exactly 1.5 seats
// is an aisle. The conversion to float64 prevents that.
func hypot(x, y float64) float64 {
	long := max(math.Abs(x), math.Abs(y))
	short := min(math.Abs(x), math.Abs(y))
	if long == 0 {
		return 0
	}
	ratio := short / long
	return long * math.Sqrt(1+float64(ratio*ratio))
}

// median returns the lower median of the non-zero gaps, or 0. It sorts gaps.
func median(gaps []float64) float64 {
	slices.Sort(gaps)
	first, _ := slices.BinarySearch(gaps, math.SmallestNonzeroFloat64)
	gaps = gaps[first:]
	if len(gaps) == 0 {
		return 0
	}
	return gaps[(len(gaps)-1)/2]
}

// fromTheMiddle reports whether seats k−1 and k are the middle of a row that is numbered outwards: 5 3 1 | 2 4 6.
func fromTheMiddle(seats []Seat, k int) bool {
	number := func(k int) int {
		if k < 0 || k >= len(seats) {
			return 0
		}
		n, _ := strconv.Atoi(seats[k].Number)
		return n
	}
	left, right := number(k-1), number(k)
	areOneAndTwo := left*right == 2 && left+right == 3
	if !areOneAndTwo {
		return false
	}

	before, after := number(k-2), number(k+1)
	leftFits := before == left+2 || k == 1
	rightFits := after == right+2 || k == len(seats)-1
	oneSideContinues := before+after > 0
	return leftFits && rightFits && oneSideContinues
}
