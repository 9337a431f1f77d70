package chart

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
)

// Grown is the chart of an event that is on sale, with the numbers of its seats, areas, categories and sections. At first
// these are their places in the chart. When the event gets another chart, whatever stays keeps its number, and what is new
// gets numbers behind all others. So a number means the same seat for ever, also after the seat was taken out: bookings that
// were cancelled still name it.
type Grown struct {
	shown *Index   // the chart as people see it
	seats []uint32 // the number of each seat, in chart order
	areas []uint32 // likewise of each area
	memory
}

// memory is what a chart does not say of itself.
type memory struct {
	Seats      uint32     `json:"seats"`                // how many numbers of seats there are
	Areas      uint32     `json:"areas,omitempty"`      // likewise of areas
	Order      []uint32   `json:"order,omitempty"`      // Grown.areas
	Categories []string   `json:"categories,omitempty"` // by number, with those that are no longer in the chart
	Sections   []string   `json:"sections,omitempty"`   // likewise
	GoneSeats  []goneSeat `json:"gone_seats,omitempty"` // ascending
	GoneAreas  []goneArea `json:"gone_areas,omitempty"` // likewise
}

// goneSeat is a seat that was taken out, as it was then.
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

// NewGrown returns a chart whose seats, areas, categories and sections are numbered by their places, as those of a new event
// are.
func NewGrown(x *Index) *Grown {
	c := x.Chart()
	g := &Grown{shown: x, memory: memory{Seats: uint32(x.Len()), Areas: uint32(len(c.Areas))}}
	g.seats, g.areas = counting(g.Seats), counting(g.Areas)
	for i := range c.Categories {
		g.Categories = append(g.Categories, c.Categories[i].Name)
	}
	for i := range c.Sections {
		g.Sections = append(g.Sections, c.Sections[i].Name)
	}
	return g
}

func counting(n uint32) []uint32 {
	all := make([]uint32, n)
	for i := range all {
		all[i] = uint32(i)
	}
	return all
}

// Errors of Grow, which say more.
var (
	ErrBadRename = errors.New("chart: a seat or area cannot be renamed")
	ErrTooMany   = errors.New("chart: too many seats")
)

// Grow returns another chart, with the numbers of this one for the seats and areas that stay. These are the ones with the
// same id, or the one that renamed has for their former id. A seat that was taken out and comes back gets its former number.
func (g *Grown) Grow(x *Index, renamed map[string]string) (*Grown, error) {
	old, to := g.Index(), x.Chart()
	next := &Grown{shown: x, memory: memory{
		Seats: g.Seats, Areas: g.Areas, Categories: slices.Clone(g.Categories), Sections: slices.Clone(g.Sections),
	}}
	for i := range to.Categories {
		next.Categories = withName(next.Categories, to.Categories[i].Name)
	}
	for i := range to.Sections {
		next.Sections = withName(next.Sections, to.Sections[i].Name)
	}
	seats, areas := g.known(old)
	if err := rename(old, x, renamed, seats, areas); err != nil {
		return nil, err
	}
	taken := make([]bool, g.Seats)
	for place := range uint32(x.Len()) {
		n, ok := seats[x.ID(place)]
		if !ok {
			n = next.Seats
			next.Seats++
		} else {
			taken[n] = true
		}
		next.seats = append(next.seats, n)
	}
	if next.Seats > MaxSeats {
		return nil, fmt.Errorf("%w: including previously removed seats, the event would have %d; the maximum is %d", ErrTooMany, next.Seats, MaxSeats)
	}
	for n, stays := range taken {
		if !stays {
			next.GoneSeats = append(next.GoneSeats, old.goneSeat(uint32(n)))
		}
	}
	next.growAreas(old, areas)
	return next, nil
}

func (next *Grown) growAreas(old *Index, known map[string]uint32) {
	taken := make([]bool, next.Areas)
	for _, a := range next.shown.Areas() {
		n, ok := known[a.AreaID]
		if !ok {
			n = next.Areas
			next.Areas++
		} else {
			taken[n] = true
		}
		next.areas = append(next.areas, n)
	}
	for n, stays := range taken {
		if a := &old.Areas()[n]; !stays {
			next.GoneAreas = append(next.GoneAreas, goneArea{uint32(n), a.AreaID, a.Name, a.Category})
		}
	}
}

func withName(names []string, name string) []string {
	if slices.Contains(names, name) {
		return names
	}
	return append(names, name)
}

// known returns the numbers of seats and areas by their ids, also of those that were taken out.
func (g *Grown) known(x *Index) (seats, areas map[string]uint32) {
	seats, areas = make(map[string]uint32, g.Seats), make(map[string]uint32, g.Areas)
	for _, s := range g.GoneSeats {
		seats[s.SeatID] = s.Number
	}
	for _, a := range g.GoneAreas {
		areas[a.AreaID] = a.Number
	}
	for _, n := range g.seats { // later, because an id may also have belonged to a seat that is gone
		seats[x.ID(n)] = n
	}
	for i, n := range g.areas {
		areas[g.shown.Areas()[i].AreaID] = n
	}
	return seats, areas
}

// rename gives seats and areas their new ids in the maps.
func rename(old, to *Index, renamed map[string]string, seats, areas map[string]uint32) error {
	newSeats, newAreas := make(map[string]uint32), make(map[string]uint32)
	by := make(map[string]string, len(renamed))
	for was, is := range renamed {
		bad := func(why string) error { return fmt.Errorf("%w: %q to %q: %s", ErrBadRename, was, is, why) }
		if other, twice := by[is]; twice {
			return bad(fmt.Sprintf("%q is renamed to this id too", other))
		}
		by[is] = was
		seat, isSeat := old.Find(was)
		area, isArea := old.FindArea(was)
		_, toSeat := to.Find(is)
		_, toArea := to.FindArea(is)
		switch {
		case !isSeat && !isArea:
			return bad("the event's chart has neither a seat nor an area with the first id")
		case !toSeat && !toArea:
			return bad("the new chart has neither a seat nor an area with the second id")
		case isSeat != toSeat:
			return bad("one is a seat, the other an area")
		case isSeat:
			newSeats[is] = seat
		default:
			newAreas[is] = uint32(area)
		}
	}
	for was := range renamed { // what else has the former id in the new chart, is new
		delete(seats, was)
		delete(areas, was)
	}
	for id, n := range newSeats {
		seats[id] = n
	}
	for id, n := range newAreas {
		areas[id] = n
	}
	return nil
}

// Numbers returns the number of each seat, in chart order, and how many numbers there are. The caller must not change it.
func (g *Grown) Numbers() (seats []uint32, count uint32) { return g.seats, g.Seats }

// Memo returns what ReadGrown needs besides the chart and Numbers.
func (g *Grown) Memo() []byte {
	m := g.memory
	m.Order = g.areas
	doc, err := json.Marshal(m)
	if err != nil {
		panic(err) // unreachable: there are only numbers and texts
	}
	return doc
}

// ReadGrown returns what Grow had returned, from an index of its chart, its Numbers and its Memo.
func ReadGrown(x *Index, seats []uint32, memo []byte) (*Grown, error) {
	g := &Grown{shown: x, seats: seats}
	if err := json.Unmarshal(memo, &g.memory); err != nil {
		return nil, fmt.Errorf("chart: corrupt numbering: %w", err)
	}
	g.areas, g.Order = g.Order, nil
	used := make([]bool, g.Seats)
	ok := len(seats) == x.Len() && len(g.areas) == len(x.Areas()) && len(seats)+len(g.GoneSeats) == int(g.Seats) && len(g.areas)+len(g.GoneAreas) == int(g.Areas)
	use := func(n uint32) {
		ok = ok && n < uint32(len(used)) && !used[n]
		if ok {
			used[n] = true
		}
	}
	for _, n := range seats {
		use(n)
	}
	for i := range g.GoneSeats {
		use(g.GoneSeats[i].Number)
	}
	used = make([]bool, g.Areas)
	for _, n := range g.areas {
		use(n)
	}
	for i := range g.GoneAreas {
		use(g.GoneAreas[i].Number)
	}
	if !ok {
		return nil, errors.New("chart: corrupt numbering: it does not match the chart")
	}
	return g, nil
}
