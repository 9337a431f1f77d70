package chart

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
)

// Grown is an event's chart with stable numbers for its seats, areas, categories and sections. Numbers begin as positions in
// chart order. When the event moves to another chart, items keep their numbers and new ones are appended. A removed seat keeps
// its number too, because cancelled bookings refer to it.
type Grown struct {
	shown *Index
	seats []uint32 // numbers, in chart order
	areas []uint32 // numbers, in chart order
	memory
}

// memory is the part of a Grown that cannot be derived from the chart. Memo stores it as JSON.
type memory struct {
	Seats      uint32     `json:"seats"`                // numbers assigned so far
	Areas      uint32     `json:"areas,omitempty"`      // numbers assigned so far
	Order      []uint32   `json:"order,omitempty"`      // a copy of Grown.areas; set only in the JSON
	Categories []string   `json:"categories,omitempty"` // by number, including those no longer in the chart
	Sections   []string   `json:"sections,omitempty"`   // by number, including those no longer in the chart
	GoneSeats  []goneSeat `json:"gone_seats,omitempty"` // sorted by number
	GoneAreas  []goneArea `json:"gone_areas,omitempty"` // sorted by number
}

type goneSeat struct {
	Number   uint32 `json:"n"`
	SeatID   string `json:"id"`
	Label    string `json:"number"`
	Category string `json:"category"`
	Section  string `json:"section"`
	Row      string `json:"row"`
}

type goneArea struct {
	Number   uint32 `json:"n"`
	AreaID   string `json:"id"`
	Name     string `json:"name"`
	Category string `json:"category"`
}

// NewGrown numbers a chart's seats, areas, categories and sections by position, as for a new event.
func NewGrown(x *Index) *Grown {
	c := x.Chart()
	g := &Grown{shown: x, Seats: uint32(x.Len()), Areas: uint32(len(c.Areas))}
	g.seats, g.areas = sequence(g.Seats), sequence(g.Areas)
	for i := range c.Categories {
		g.Categories = append(g.Categories, c.Categories[i].Name)
	}
	for i := range c.Sections {
		g.Sections = append(g.Sections, c.Sections[i].Name)
	}
	return g
}

func sequence(n uint32) []uint32 {
	all := make([]uint32, n)
	for i := range all {
		all[i] = uint32(i)
	}
	return all
}

// Errors that Grow wraps with details.
var (
	ErrBadRename = errors.New("chart: a seat or area cannot be renamed")
	ErrTooMany   = errors.New("chart: too many seats")
)

// Grow returns the new chart. Seats and areas keep their numbers by id, after mapping former ids through renamed, even if they
// were removed and come back.
//
// categories maps former names to distinct new ones. A renamed category keeps its number, unless it merges into another that has
// and keeps the new name.
func (g *Grown) Grow(x *Index, renamed, categories map[string]string) (*Grown, error) {
	old := g.Index()
	byPosition := NewGrown(x)
	next := &Grown{shown: x, memory: memory{
		Seats: g.Seats, Areas: g.Areas, Sections: withNew(g.Sections, byPosition.Sections),
		Categories: withNew(withRenamed(g.Categories, categories), byPosition.Categories),
	}}

	seats, areas := g.known(old)
	if err := rename(old, x, renamed, seats, areas); err != nil {
		return nil, err
	}

	taken := make([]bool, g.Seats)
	for position := range uint32(x.Len()) {
		number, ok := seats[x.ID(position)]
		if !ok {
			number = next.Seats
			next.Seats++
		} else {
			taken[number] = true
		}
		next.seats = append(next.seats, number)
	}
	if next.Seats > MaxSeats {
		return nil, fmt.Errorf("%w: including previously removed seats, the event would have %d; the maximum is %d", ErrTooMany, next.Seats, MaxSeats)
	}

	for number, stays := range taken {
		if !stays {
			next.GoneSeats = append(next.GoneSeats, old.goneSeat(uint32(number)))
		}
	}
	next.growAreas(old, areas)

	for i := range next.GoneSeats {
		s := &next.GoneSeats[i]
		s.Category = cmp.Or(categories[s.Category], s.Category)
	}
	for i := range next.GoneAreas {
		a := &next.GoneAreas[i]
		a.Category = cmp.Or(categories[a.Category], a.Category)
	}
	return next, nil
}

// withRenamed returns a renamed copy of names. A name stays if its replacement would be a duplicate.
func withRenamed(names []string, renamed map[string]string) []string {
	formerly := make(map[string]string, len(renamed))
	for oldName, newName := range renamed {
		formerly[newName] = oldName
	}

	// If A is renamed to B and B to C, but C exists and is not renamed, then B must keep its name, and so must A.
	stays := make(map[string]bool, len(names))
	for _, name := range names {
		if renamed[name] != "" {
			continue
		}
		for !stays[name] {
			stays[name] = true
			blocked, found := formerly[name]
			if !found {
				break
			}
			name = blocked
		}
	}
	names = slices.Clone(names)
	for i, name := range names {
		if !stays[name] {
			names[i] = renamed[name]
		}
	}
	return names
}

func (next *Grown) growAreas(old *Index, known map[string]uint32) {
	taken := make([]bool, next.Areas)
	for _, a := range next.shown.Areas() {
		number, ok := known[a.AreaID]
		if !ok {
			number = next.Areas
			next.Areas++
		} else {
			taken[number] = true
		}
		next.areas = append(next.areas, number)
	}
	for number, stays := range taken {
		if a := &old.Areas()[number]; !stays {
			next.GoneAreas = append(next.GoneAreas, goneArea{Number: uint32(number), AreaID: a.AreaID, Name: a.Name, Category: a.Category})
		}
	}
}

// withNew appends to a copy of names the elements of more that it lacks. It modifies more.
func withNew(names, more []string) []string {
	known := make(map[string]bool, len(names))
	for _, name := range names {
		known[name] = true
	}
	return append(slices.Clone(names), slices.DeleteFunc(more, func(name string) bool { return known[name] })...)
}

// known returns the numbers of seats and areas by id, including removed ones. x must be the result of g.Index.
func (g *Grown) known(x *Index) (seats, areas map[string]uint32) {
	seats = make(map[string]uint32, g.Seats)
	areas = make(map[string]uint32, g.Areas)
	for _, s := range g.GoneSeats {
		seats[s.SeatID] = s.Number
	}
	for _, a := range g.GoneAreas {
		areas[a.AreaID] = a.Number
	}
	for _, n := range g.seats { // added last, because a removed seat may have had the same id
		seats[x.ID(n)] = n
	}
	for i, n := range g.areas {
		areas[g.shown.Areas()[i].AreaID] = n
	}
	return seats, areas
}

func rename(old, to *Index, renamed map[string]string, seats, areas map[string]uint32) error {
	newSeats := make(map[string]uint32)
	newAreas := make(map[string]uint32)
	oldIDOf := make(map[string]string, len(renamed))
	for oldID, newID := range renamed {
		bad := func(why string) error { return fmt.Errorf("%w: %q to %q: %s", ErrBadRename, oldID, newID, why) }
		if other, twice := oldIDOf[newID]; twice {
			return bad(fmt.Sprintf("%q is renamed to this id too", other))
		}
		oldIDOf[newID] = oldID
		seat, isSeat := old.Find(oldID)
		area, isArea := old.FindArea(oldID)
		_, toSeat := to.Find(newID)
		_, toArea := to.FindArea(newID)
		switch {
		case !isSeat && !isArea:
			return bad("the event's chart has neither a seat nor an area with the first id")
		case !toSeat && !toArea:
			return bad("the new chart has neither a seat nor an area with the second id")
		case isSeat != toSeat:
			return bad("one is a seat, the other an area")
		case isSeat:
			newSeats[newID] = seat
		default:
			newAreas[newID] = uint32(area)
		}
	}
	// If the new chart reuses a former id for another seat or area, that one counts as new.
	for oldID := range renamed {
		delete(seats, oldID)
		delete(areas, oldID)
	}
	maps.Copy(seats, newSeats)
	maps.Copy(areas, newAreas)
	return nil
}

// Numbers returns the number of each seat, in chart order, and how many numbers there are. The caller must not change it.
func (g *Grown) Numbers() (seats []uint32, count uint32) { return g.seats, g.Seats }

// Memo returns the state that ReadGrown needs in addition to the chart and Numbers.
func (g *Grown) Memo() []byte {
	m := g.memory
	m.Order = g.areas
	doc, err := json.Marshal(m)
	if err != nil {
		panic(err)
	}
	return doc
}

// ReadGrown reconstructs a Grown from an index of its chart, its Numbers and its Memo.
func ReadGrown(x *Index, seats []uint32, memo []byte) (*Grown, error) {
	g := &Grown{shown: x, seats: seats}
	if err := json.Unmarshal(memo, &g.memory); err != nil {
		return nil, fmt.Errorf("chart: corrupt numbering: %w", err)
	}
	g.areas = g.Order
	g.Order = nil

	if !g.matchesChart() {
		return nil, errors.New("chart: corrupt numbering: it does not match the chart")
	}
	return g, nil
}

func (g *Grown) matchesChart() bool {
	if len(g.seats) != g.shown.Len() || len(g.areas) != len(g.shown.Areas()) {
		return false
	}
	var goneSeats, goneAreas []uint32
	for i := range g.GoneSeats {
		goneSeats = append(goneSeats, g.GoneSeats[i].Number)
	}
	for i := range g.GoneAreas {
		goneAreas = append(goneAreas, g.GoneAreas[i].Number)
	}
	return usesEachOnce(g.Seats, g.seats, goneSeats) && usesEachOnce(g.Areas, g.areas, goneAreas)
}

func usesEachOnce(count uint32, present, gone []uint32) bool {
	if len(present)+len(gone) != int(count) {
		return false
	}
	used := make([]bool, count)
	for _, numbers := range [][]uint32{present, gone} {
		for _, n := range numbers {
			if n >= count || used[n] {
				return false
			}
			used[n] = true
		}
	}
	return true
}
