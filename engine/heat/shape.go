package heat

import (
	"fmt"
	"sort"
)

// Shape describes how a chart's seats are divided into sections. In chart order a section's
// seats are consecutive. A Shape never changes; events on one chart share it.
type Shape struct {
	seats  int
	starts []uint32 // first seat of each section, ascending; starts[0] == 0
}

// NewShape returns the shape of seats 0…seats−1 with a section starting at each of starts.
// It keeps starts.
func NewShape(seats int, starts []uint32) (*Shape, error) {
	if seats < 0 || int64(seats) > 1<<32 {
		return nil, fmt.Errorf("heat: a chart cannot have %d seats", seats)
	}
	beginsAtZero := len(starts) > 0 && starts[0] == 0
	if seats > 0 && !beginsAtZero {
		return nil, fmt.Errorf("heat: the first section must begin at seat 0, but the sections begin at %v", starts)
	}
	for i, s := range starts {
		outOfOrder := i > 0 && s < starts[i-1]
		if outOfOrder || int64(s) > int64(seats) {
			return nil, fmt.Errorf("heat: section %d begins at seat %d: sections must be in order and within the %d seats", i, s, seats)
		}
	}
	return &Shape{seats, starts}, nil
}

// Seats returns the number of seats.
func (s *Shape) Seats() int { return s.seats }

// Sections returns the number of sections.
func (s *Shape) Sections() int { return len(s.starts) }

// span returns the range from ≤ seat < to.
func (s *Shape) span(section int) (from, to int) {
	if section+1 < len(s.starts) {
		return int(s.starts[section]), int(s.starts[section+1])
	}
	return int(s.starts[section]), s.seats
}

// section returns the last section that starts at or before the seat, because empty sections may start there too.
func (s *Shape) section(seat uint32) int {
	return sort.Search(len(s.starts), func(i int) bool { return s.starts[i] > seat }) - 1
}
