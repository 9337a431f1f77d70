package features

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
)

// place is a seat or a standing area. The hall is small, so that buyers get in each other's way.
type place struct {
	name     string // its id until it is renamed
	row      string // empty for an area
	category string
	capacity int
	channel  string
	whole    bool // its row is a table that is sold whole
}

func (p *place) isArea() bool { return p.row == "" }

const (
	fanClub    = "fans"
	fanClubKey = "key-of-the-fans"
	lateRow    = "X" // is in no chart at first
)

// hall has all places, in the order in which a discount is spread over them.
var hall = slices.Concat(
	seats(place{row: "A", category: "stalls"}, 7),
	seats(place{row: "B", category: "circle"}, 3),
	seats(place{row: "F", category: "stalls", channel: fanClub}, 3),
	seats(place{row: "T", category: "table", whole: true}, 2),
	seats(place{row: "U", category: "table", whole: true}, 2),
	seats(place{row: lateRow, category: "circle"}, 2),
	[]*place{{name: "pit", category: "pit", capacity: 5}, {name: "lawn", category: "lawn", capacity: 4}},
)

var categories = []string{"stalls", "circle", "table", "pit", "lawn"}

// names has what a night's chart calls the categories that were renamed.
type names map[string]string

func (n names) of(category string) string { return cmp.Or(n[category], category) }

func seats(like place, n int) (row []*place) {
	for i := range n {
		p := like
		p.name = p.row + "-" + string(rune('1'+i))
		p.capacity = 1
		row = append(row, &p)
	}
	return row
}

// rowOf returns all seats in the row of a seat.
func rowOf(seat *place) []*place {
	return where(hall, func(p *place) bool { return p.row == seat.row })
}

// layout is a version of the chart: it has the id of each place that is in it.
type layout map[*place]string

func firstLayout() layout {
	l := layout{}
	for _, p := range hall {
		if p.row != lateRow {
			l[p] = p.name
		}
	}
	return l
}

func (l layout) places() []*place { return where(hall, func(p *place) bool { return l[p] != "" }) }

// lookup returns nil if the chart lacks the id.
func (l layout) lookup(id string) *place {
	if i := slices.IndexFunc(hall, func(p *place) bool { return l[p] == id }); i >= 0 && id != "" {
		return hall[i]
	}
	return nil
}

func (l layout) find(id string) *place {
	p := l.lookup(id)
	need(p != nil, "the chart has no place %q", id)
	return p
}

// chart lists the rows from the last to the first, if lateRow is among them: adding it gives every seat another position.
func (l layout) chart(called names) *chart.Chart {
	c := &chart.Chart{Name: "Hall"}
	for _, name := range categories {
		c.Categories = append(c.Categories, chart.Category{Name: called.of(name)})
	}
	var rows []chart.Row
	for _, p := range l.places() {
		if p.isArea() {
			c.Areas = append(c.Areas, chart.Area{AreaID: l[p], Name: p.name, Category: called.of(p.category), Capacity: p.capacity})
			continue
		}
		if len(rows) == 0 || rows[len(rows)-1].Name != p.row {
			rows = append(rows, chart.Row{Name: p.row, Whole: p.whole})
		}
		row := &rows[len(rows)-1]
		row.Seats = append(row.Seats, chart.Seat{SeatID: l[p], Number: p.name[2:], Category: called.of(p.category)})
	}
	if rows[len(rows)-1].Name == lateRow {
		slices.Reverse(rows)
	}
	c.Sections = []chart.Section{{Name: "floor", Rows: rows[:2]}, {Name: "balcony", Rows: rows[2:]}}
	return c
}

// request names the places of tickets as requests do.
func (l layout) request(tickets []*ticket) (seatIDs []string, areas []engine.AreaRequest) {
	counts := countPlaces(tickets)
	for _, p := range hall {
		switch n := counts[p]; {
		case n > 0 && p.isArea():
			areas = append(areas, engine.AreaRequest{AreaID: l[p], Quantity: n})
		case n > 0:
			seatIDs = append(seatIDs, l[p])
		}
	}
	return seatIDs, areas
}

func countPlaces(tickets []*ticket) map[*place]int {
	counts := make(map[*place]int)
	for _, t := range tickets {
		counts[t.place]++
	}
	return counts
}

// restOfTables returns the seats that tickets lack at the tables where they have some.
func restOfTables(tickets []*ticket) []*place {
	has := countPlaces(tickets)
	return where(hall, func(p *place) bool {
		return p.whole && has[p] == 0 && slices.ContainsFunc(rowOf(p), func(other *place) bool { return has[other] > 0 })
	})
}

func where[T any](all []T, keep func(T) bool) (kept []T) {
	for _, one := range all {
		if keep(one) {
			kept = append(kept, one)
		}
	}
	return kept
}

func without[T comparable](all, some []T) []T {
	return where(all, func(one T) bool { return !slices.Contains(some, one) })
}
