package chart

import "slices"

type numbering struct {
	shown         *Index
	positions     []uint32   // by number; NoSeat if the seat was removed
	areaPositions []uint32   // by number; NoSeat if the area was removed
	numbers       []uint32   // by position
	gone          []goneSeat // sorted by number
}

// Index returns an index by stable number. It includes removed seats and areas, but does not find them by id. Areas, and the
// Categories and Sections of Chart, are ordered by number, and these sections have no rows.
func (g *Grown) Index() *Index {
	shown := g.shown.chart
	x := &Index{
		seats: make([]*Seat, g.Seats), areas: make(map[string]int, len(g.areas)),
		numbered: &numbering{shown: g.shown, positions: noSeats(g.Seats), areaPositions: noSeats(g.Areas), numbers: g.seats, gone: g.GoneSeats},
	}

	// Removed seats are added after the table is built, so that they cannot be found by id.
	for position, number := range g.seats {
		x.seats[number] = x.numbered.shown.seats[position]
		x.numbered.positions[number] = uint32(position)
	}
	x.find = newSeatTable(slices.Clone(x.seats))
	for i := range g.GoneSeats {
		s := &g.GoneSeats[i]
		x.seats[s.Number] = &Seat{SeatID: s.SeatID, Number: s.Label, Category: s.Category}
	}
	x.categoryEnds = categoryEnds(x.seats)

	x.chart = &Chart{
		Name: shown.Name, FocalPoints: shown.FocalPoints, Views: shown.Views,
		Categories: make([]Category, len(g.Categories)), Sections: make([]Section, len(g.Sections)), Areas: make([]Area, g.Areas),
	}
	for number, name := range g.Categories {
		x.chart.Categories[number].Name = name
		if i := slices.IndexFunc(shown.Categories, func(k Category) bool { return k.Name == name }); i >= 0 {
			x.chart.Categories[number] = shown.Categories[i]
		}
	}
	for number, name := range g.Sections {
		x.chart.Sections[number].Name = name
	}
	for position, number := range g.areas {
		a := &shown.Areas[position]
		x.chart.Areas[number] = *a
		x.numbered.areaPositions[number] = uint32(position)
		x.areas[a.AreaID] = int(number)
	}
	for _, a := range g.GoneAreas {
		x.chart.Areas[a.Number] = Area{AreaID: a.AreaID, Name: a.Name, Category: a.Category}
	}
	return x
}

// Shown returns the index of the chart as displayed, numbered by position. It is x itself unless x came from Grown.Index.
func (x *Index) Shown() *Index {
	if x.numbered == nil {
		return x
	}
	return x.numbered.shown
}

// Place returns a seat's position in Shown, or NoSeat if it was removed.
func (x *Index) Place(number uint32) uint32 {
	if x.numbered == nil {
		return number
	}
	return x.numbered.positions[number]
}

// Number returns the number of the seat at this position in Shown.
func (x *Index) Number(position uint32) uint32 {
	if x.numbered == nil {
		return position
	}
	return x.numbered.numbers[position]
}

// Places returns the positions in Shown of these seats, in order, omitting removed ones. The caller must not modify the result,
// which may be the given slice.
func (x *Index) Places(numbers []uint32) []uint32 {
	if x.numbered == nil {
		return numbers
	}
	positions := make([]uint32, 0, len(numbers))
	for _, n := range numbers {
		if int(n) < len(x.seats) && x.Place(n) != NoSeat {
			positions = append(positions, x.Place(n))
		}
	}
	return positions
}

// AreaPlace returns an area's position in Shown, or NoSeat if it was removed.
func (x *Index) AreaPlace(number uint32) uint32 {
	if x.numbered == nil {
		return number
	}
	return x.numbered.areaPositions[number]
}

func (m *numbering) names(i uint32) (section, row string) {
	if position := m.positions[i]; position != NoSeat {
		r := m.shown.rowOf(position)
		s := &m.shown.chart.Sections[r.section]
		return s.Name, s.Rows[r.row].Name
	}

	at, _ := slices.BinarySearchFunc(m.gone, i, func(s goneSeat, n uint32) int { return int(s.Number) - int(n) })
	return m.gone[at].Section, m.gone[at].Row
}

func (x *Index) goneSeat(i uint32) goneSeat {
	s := x.seats[i]
	return goneSeat{Number: i, SeatID: s.SeatID, Label: s.Number, Category: s.Category, Section: x.Section(i), Row: x.Row(i)}
}

func noSeats(n uint32) []uint32 { return slices.Repeat([]uint32{NoSeat}, int(n)) }
