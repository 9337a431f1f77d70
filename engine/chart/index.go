package chart

import (
	"iter"
	"math"
	"sort"
	"sync"
)

// Index numbers a chart's seats 0…Len()−1 in chart order and finds them by id. It is immutable and safe for concurrent use. It
// points into the chart, which must not change.
type Index struct {
	chart    *Chart
	find     *seatTable
	seats    []*Seat
	rows     []rowSpan // ascending; empty rows are left out
	sections map[string]span
	areas    map[string]int

	categoryEnds []uint32 // for CategoryRuns; ascending

	extentsOnce sync.Once
	extents     []RowExtent

	// numbered is set only by Grown.Index, whose seats are not numbered in chart order. rows and sections are then empty.
	numbered *numbering
}

// span is the range from ≤ i < to.
type span struct{ from, to uint32 }

type rowSpan struct {
	span
	section, row int
}

// NewIndex numbers the seats of a valid chart. Of duplicate ids or names, the first wins.
func NewIndex(c *Chart) *Index {
	n := c.Seats()
	x := &Index{
		chart:    c,
		seats:    make([]*Seat, 0, n),
		sections: make(map[string]span, len(c.Sections)),
		areas:    make(map[string]int, len(c.Areas)),
	}
	for i := range c.Sections {
		x.addSection(i)
	}
	x.find = newSeatTable(x.seats)
	x.categoryEnds = categoryEnds(x.seats)
	for i := range c.Areas {
		if _, taken := x.areas[c.Areas[i].AreaID]; !taken {
			x.areas[c.Areas[i].AreaID] = i
		}
	}
	return x
}

func (x *Index) addSection(i int) {
	s := &x.chart.Sections[i]
	from := uint32(len(x.seats))
	for j := range s.Rows {
		x.addRow(i, j)
	}
	if _, taken := x.sections[s.Name]; !taken {
		x.sections[s.Name] = span{from, uint32(len(x.seats))}
	}
}

func (x *Index) addRow(i, j int) {
	row := &x.chart.Sections[i].Rows[j]
	from := uint32(len(x.seats))
	for k := range row.Seats {
		x.seats = append(x.seats, &row.Seats[k])
	}
	if to := uint32(len(x.seats)); to > from {
		x.rows = append(x.rows, rowSpan{span{from, to}, i, j})
	}
}

// Len returns the number of seats.
func (x *Index) Len() int { return len(x.seats) }

// Find returns the number of the seat with this id, without allocating.
func (x *Index) Find(seatID string) (uint32, bool) { return x.find.find(seatID) }

// FindAll writes the numbers of ids to seats, which must be as long, with NoSeat for unknown ids. It is faster than calls of
// Find, because their cache misses overlap.
func (x *Index) FindAll(ids []string, seats []uint32) { x.find.findAll(ids, seats) }

// NoSeat is the seat number that means "none".
const NoSeat = math.MaxUint32

// ID returns the seat_id of seat i. Like every method that takes a seat number, it panics unless i < Len().
func (x *Index) ID(i uint32) string { return x.seats[i].SeatID }

// Seat returns seat i of the chart. The caller must not change it.
func (x *Index) Seat(i uint32) *Seat { return x.seats[i] }

// Category returns the name of seat i's category.
func (x *Index) Category(i uint32) string { return x.seats[i].Category }

// CategoryRuns divides all seats, in order, into runs from ≤ i < to of one category, which is much faster than visiting each seat.
func (x *Index) CategoryRuns() iter.Seq2[uint32, uint32] {
	return func(yield func(from, to uint32) bool) {
		from := uint32(0)
		for _, to := range x.categoryEnds {
			if !yield(from, to) {
				return
			}
			from = to
		}
	}
}

func categoryEnds(seats []*Seat) (ends []uint32) {
	for i, seat := range seats {
		if i+1 == len(seats) || seats[i+1].Category != seat.Category {
			ends = append(ends, uint32(i+1))
		}
	}
	return ends
}

// Section returns the name of seat i's section.
func (x *Index) Section(i uint32) string {
	if x.numbered != nil {
		section, _ := x.numbered.names(i)
		return section
	}
	return x.chart.Sections[x.rowOf(i).section].Name
}

// Row returns the name of seat i's row.
func (x *Index) Row(i uint32) string {
	if x.numbered != nil {
		_, row := x.numbered.names(i)
		return row
	}
	r := x.rowOf(i)
	return x.chart.Sections[r.section].Rows[r.row].Name
}

// SoldWhole reports whether seat i's row is only sold as a whole. Call it on the result of Shown.
func (x *Index) SoldWhole(i uint32) bool {
	r := x.rowOf(i)
	return x.chart.Sections[r.section].Rows[r.row].Whole
}

// RowRange returns the seats from ≤ s < to of seat i's row. Consecutive seats are neighbours. Call it on the result of Shown,
// like SectionRange and SectionStarts.
func (x *Index) RowRange(i uint32) (from, to uint32) {
	r := x.rowOf(i)
	return r.from, r.to
}

// RowExtent is the bounding box of a row with the seats From ≤ i < To.
type RowExtent struct {
	From, To               uint32
	MinX, MinY, MaxX, MaxY float64 // in the units of Seat.X and Seat.Y
}

// RowExtents returns the rows that have seats, in chart order. The caller must not change them. Call it on the result of Shown.
func (x *Index) RowExtents() []RowExtent {
	x.extentsOnce.Do(func() {
		x.extents = make([]RowExtent, len(x.rows))
		for r, row := range x.rows {
			extent := RowExtent{row.from, row.to, math.Inf(1), math.Inf(1), math.Inf(-1), math.Inf(-1)}
			for i := row.from; i < row.to; i++ {
				seatX, seatY := x.Coordinates(i)
				extent = RowExtent{row.from, row.to, min(extent.MinX, seatX), min(extent.MinY, seatY), max(extent.MaxX, seatX), max(extent.MaxY, seatY)}
			}
			x.extents[r] = extent
		}
	})
	return x.extents
}

// Coordinates returns the X and Y of seat i, or zeros if it has none. Every stored chart has them.
func (x *Index) Coordinates(i uint32) (float64, float64) {
	seat := x.seats[i]
	if seat.X == nil || seat.Y == nil {
		return 0, 0
	}
	return *seat.X, *seat.Y
}

// SectionRange returns the seats from ≤ i < to of a section, if it exists.
func (x *Index) SectionRange(name string) (from, to uint32, ok bool) {
	s, ok := x.sections[name]
	return s.from, s.to, ok
}

// SectionStarts returns the first seat of each section, ascending. A section without seats starts where the next one does.
func (x *Index) SectionStarts() []uint32 {
	starts := make([]uint32, len(x.chart.Sections))
	n := 0
	for i := range x.chart.Sections {
		starts[i] = uint32(n)
		n += x.chart.Sections[i].seats()
	}
	return starts
}

// Areas returns the chart's standing areas in chart order, which is also their numbering in live frames. The caller must not change them.
func (x *Index) Areas() []Area { return x.chart.Areas }

// FindArea returns the index of an area in Areas, if it exists.
func (x *Index) FindArea(areaID string) (int, bool) {
	i, ok := x.areas[areaID]
	return i, ok
}

// Chart returns the chart that was indexed. The caller must not change it.
func (x *Index) Chart() *Chart { return x.chart }

// rowOf uses binary search, which saves four bytes per seat and is not on the hot path.
func (x *Index) rowOf(i uint32) rowSpan {
	_ = x.seats[i] // panics with the seat's number if i is out of range
	return x.rows[sort.Search(len(x.rows), func(r int) bool { return x.rows[r].to > i })]
}
