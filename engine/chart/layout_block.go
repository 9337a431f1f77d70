package chart

import (
	"strconv"
)

// A block is a section measured in seats and rows.
type block struct {
	section *Section
	strips  []strip
	width   int  // of the widest row, in seats
	depth   int  // in rows from the front to the last one, including gaps
	numbers bool // the row names are numbers that rise or fall throughout
	lowest  int  // the lowest row number

	// These fields are set only in a stadium: see curve.
	from, to float64 // positions along the front line
	front    float64 // from the front line to the block's first row
}

// strip is one row of a block.
type strip struct {
	row    *Row
	slots  []int // each seat's position, from 0
	width  int   // in seats, including gaps
	depth  int   // in rows from the front of the block
	number int   // the row's name as a number, if block.numbers is set
}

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

// readNumbers reads the row names as numbers. The lowest is the front row, even if the chart lists it last.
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

// byNumber makes missing rows leave gaps, unless the block would become more than about three times as deep.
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

// slots returns each seat's position in its row. If the numbers rise or fall throughout, missing ones leave gaps, and a common
// step, as in 1, 3, 5, counts as one position. With any other numbering, or with more gaps than seats, there are no gaps.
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

	step := 0
	for i := range numbers[1:] {
		step = gcd(step, difference(numbers[i], numbers[i+1]))
	}
	columns := make([]int, len(seats))
	first := numbers[0]
	for i, n := range numbers {
		columns[i] = difference(n, first) / step
	}
	if columns[len(columns)-1] >= 2*len(seats)+4 {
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

func difference(a, b int) int { return max(a-b, b-a) }

func gcd(a, b int) int {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// align gives rows with the same number the same depth, so that a corner section that begins with row 6 leaves room for rows 1 to
// 5. Unless all sections have row numbers, and at least half begin with the lowest, each is taken to have its own numbering.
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
