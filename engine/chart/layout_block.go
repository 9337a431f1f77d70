package chart

import (
	"strconv"
)

// This file measures a section for Layout: it turns row names and seat numbers into positions on a grid.

// A block is a section measured in seats: the width of each row, and its distance from the front.
type block struct {
	section *Section
	strips  []strip // the rows that have seats
	width   int     // of the widest row, in seats
	depth   int     // in rows from the front to the last one, including gaps
	numbers bool    // the row names are numbers that rise or fall throughout
	lowest  int     // the lowest row number

	// These fields are set only in a stadium. Its front line is the curve on which the first rows stand.
	from, to float64 // where the block begins and ends, as lengths along the front line
	front    float64 // distance from the stadium's front line to the block's first row
}

// strip is one row of a block.
type strip struct {
	row    *Row
	slots  []int // the position of each seat, counted from 0 at the first seat
	width  int   // in seats, including gaps
	depth  int   // in rows from the front of the block
	number int   // the row's name as a number, if block.numbers is set
}

// measure turns a section into a block, with a strip for each row that has seats.
func measure(s *Section) *block {
	b := &block{section: s}
	for j := range s.Rows {
		if len(s.Rows[j].Seats) == 0 {
			continue
		}
		measured := strip{row: &s.Rows[j], slots: slots(s.Rows[j].Seats), depth: len(b.strips)}
		measured.width = measured.slots[len(measured.slots)-1] + 1
		b.width = max(b.width, measured.width)
		b.strips = append(b.strips, measured)
	}
	b.depth = len(b.strips)
	b.readNumbers()
	return b
}

// readNumbers reads the row names as numbers. If they fall, the chart lists the last row first, and the row with the lowest number is the front.
func (b *block) readNumbers() {
	numbers := make([]int, len(b.strips))
	for i := range b.strips {
		n, err := strconv.Atoi(b.strips[i].row.Name)
		if err != nil || n < 0 || n > MaxSeats {
			return
		}
		numbers[i] = n
	}
	trend := direction(numbers)
	if trend == 0 {
		return
	}
	b.numbers = true
	b.lowest = min(numbers[0], numbers[len(numbers)-1])
	for i := range b.strips {
		b.strips[i].number = numbers[i]
		if trend < 0 {
			b.strips[i].depth = len(b.strips) - 1 - i
		}
	}
}

// byNumber sets the depth of each row to its number minus first, so that missing rows leave gaps. It does nothing if the rows have no
// numbers, or if that would make the block more than about three times as deep.
func (b *block) byNumber(first int) {
	last := 0
	for i := range b.strips {
		last = max(last, b.strips[i].number-first)
	}
	if !b.numbers || last > 3*len(b.strips) {
		return
	}
	for i := range b.strips {
		b.strips[i].depth = b.strips[i].number - first
	}
	b.depth = last + 1
}

// slots returns the position of each seat in its row, counted from 0. If the numbers rise or fall throughout, missing numbers leave
// gaps. If the numbers advance by a common step, such as 1, 3, 5, each step counts as one position. With any other numbering, or with
// more gaps than seats, the seats are placed without gaps.
func slots(seats []Seat) []int {
	numbers := make([]int, len(seats))
	dense := make([]int, len(seats))
	allNumeric := true
	for i := range seats {
		n, err := strconv.Atoi(seats[i].Number)
		if err != nil || n < 0 || n >= 1<<30 {
			allNumeric = false
		}
		numbers[i] = n
		dense[i] = i
	}
	if !allNumeric || len(seats) < 2 || direction(numbers) == 0 {
		return dense
	}

	// Divide the distances between the numbers by their common step.
	step := 0
	for i := range numbers[1:] {
		step = gcd(step, difference(numbers[i], numbers[i+1]))
	}
	columns := make([]int, len(seats))
	first := numbers[0]
	for i, n := range numbers {
		columns[i] = difference(n, first) / step
	}
	if columns[len(columns)-1] >= 2*len(seats)+4 { // there would be more gaps than seats
		return dense
	}
	return columns
}

// direction returns +1 if the numbers rise throughout, −1 if they fall throughout, and otherwise 0.
func direction(numbers []int) int {
	rises := true
	falls := true
	for i := 1; i < len(numbers); i++ {
		rises = rises && numbers[i] > numbers[i-1]
		falls = falls && numbers[i] < numbers[i-1]
	}
	switch {
	case rises && len(numbers) > 0:
		return 1
	case falls && len(numbers) > 0:
		return -1
	}
	return 0
}

// difference returns the absolute difference of two numbers.
func difference(a, b int) int { return max(a-b, b-a) }

func gcd(a, b int) int {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// align lines up the rows of neighbouring sections by their numbers. For example, a corner section begins with row 6, and the section
// beside it with row 1. Both rows 6 then get the same depth, and the corner stays empty where rows 1 to 5 would be. It does so only if
// all sections have row numbers and at least half of them begin with the same, lowest number. Otherwise each section has its own
// numbering, and all stay as they are.
func align(blocks []*block) {
	lowest := 0
	beginAtLowest := 0
	for i, b := range blocks {
		if !b.numbers {
			return
		}
		switch {
		case i == 0 || b.lowest < lowest:
			lowest = b.lowest
			beginAtLowest = 1
		case b.lowest == lowest:
			beginAtLowest++
		}
	}
	if 2*beginAtLowest < len(blocks) {
		return
	}
	for _, b := range blocks {
		b.byNumber(lowest)
	}
}
