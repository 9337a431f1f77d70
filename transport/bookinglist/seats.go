package bookinglist

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// Seat is a seat of an event, as it is printed on a ticket.
type Seat struct {
	SeatID  string `json:"seat_id"`
	Section string `json:"section"`
	Row     string `json:"row"`
	Number  string `json:"number"`
}

// placeIndex finds an event's seats and areas by what is printed on tickets. Other systems do not know Usher's ids.
type placeIndex struct {
	known    bool // the index has the whole chart; otherwise it has no areas, and perhaps no seats
	ids      map[string]bool
	byNumber map[[2]string][]*Seat // by row and number, as label returns them
	areas    []chart.Area
	byName   map[string][]string // the ids of areas, by their names as spreadsheet.Phrase returns them
	rooms    map[string][]string // the ids of the seats that have a number or an id, by its label
	units    map[string]string   // the area of each unit, by its label
}

func indexChart(c *chart.Chart) *placeIndex {
	seats := make([]Seat, 0, c.Seats())
	categoriesOfSeats := map[string]bool{}
	for _, section := range c.Sections {
		for _, row := range section.Rows {
			for i := range row.Seats {
				seats = append(seats, Seat{row.Seats[i].SeatID, section.Name, row.Name, row.Seats[i].Number})
				categoriesOfSeats[row.Seats[i].Category] = true
			}
		}
	}
	index := indexPlaces(seats, c.Areas)

	// Two areas for a name are enough to show that it is ambiguous. A category that seats have does not name an area.
	for _, a := range c.Areas {
		for _, unit := range a.Units {
			index.units[label(unit)] = a.AreaID
		}
		names := []string{a.AreaID, a.Name}
		if !categoriesOfSeats[a.Category] {
			names = append(names, a.Category)
		}
		for _, name := range names {
			name = spreadsheet.Phrase(name)
			if name != "" && !slices.Contains(index.byName[name], a.AreaID) && len(index.byName[name]) < 2 {
				index.byName[name] = append(index.byName[name], a.AreaID)
			}
		}
	}
	index.known = true
	return index
}

func indexPlaces(seats []Seat, areas []chart.Area) *placeIndex {
	x := &placeIndex{ids: make(map[string]bool, len(seats)), byNumber: make(map[[2]string][]*Seat, len(seats)), areas: areas, byName: map[string][]string{}, units: map[string]string{}}
	for i := range seats {
		s := &seats[i]
		key := [2]string{label(s.Row), label(s.Number)}
		x.ids[s.SeatID] = true
		x.byNumber[key] = append(x.byNumber[key], s)
	}
	return x
}

func label(text string) string {
	text = strings.TrimSuffix(strings.ToLower(norm.NFKC.String(text)), ".0")
	if short := strings.TrimLeft(text, "0"); short != "" {
		return short
	}
	return text
}

var (
	leadingWord  = regexp.MustCompile(`(?i)^(section|block|row|table|seat|bereich|reihe|tisch|platz|sitz|rang|place|fila|asiento):? `)
	rowAndNumber = regexp.MustCompile(`^(\pL+)[ -]?(\d+)$`)
)

// find returns the id of a seat. section may be empty if only one section has such a seat. If the event's seats are not known,
// the id is made as the chart importer does for files without ids.
func (x *placeIndex) find(section, row, number string) (string, error) {
	named := slices.DeleteFunc([]string{section, row, number}, func(s string) bool { return s == "" })
	id := strings.ReplaceAll(strings.Join(named, "-"), " ", "_")
	if len(x.ids) == 0 && !x.known {
		return strings.Clone(id), nil
	}

	found := x.labelled(section, row, number)
	switch {
	case len(found) > 0:
	case x.ids[id]:
		return strings.Clone(id), nil
	case row == "" && x.ids[number]: // a column that is called "seat" often has ids
		return strings.Clone(number), nil
	default:
		bareRow, bareNumber := leadingWord.ReplaceAllString(row, ""), leadingWord.ReplaceAllString(number, "")
		if groups := rowAndNumber.FindStringSubmatch(bareNumber); groups != nil && row == "" { // A12
			bareRow, bareNumber = groups[1], groups[2]
		}
		found = x.labelled(section, bareRow, bareNumber)
	}
	switch len(found) {
	case 0:
		return "", fmt.Errorf("the event has no seat %s in row %s of section %s", spreadsheet.Quote(number), spreadsheet.Quote(row), spreadsheet.Quote(section))
	case 1:
		return found[0], nil
	}
	return "", fmt.Errorf("row %s, seat %s can be %s or %s: add a column section, or seat_id", spreadsheet.Quote(row), spreadsheet.Quote(number), found[0], found[1])
}

var leadingRoom = regexp.MustCompile(`(?i)^(room|zimmer|chambre|habitaci[oó]n):? `)

// room returns the seat that has a room's name as its id or its number, or else the area that has it as a unit.
func (x *placeIndex) room(name string) (seat, area string, _ error) {
	if x.ids[name] || len(x.ids) == 0 && !x.known {
		return strings.Clone(name), "", nil
	}
	if x.rooms == nil {
		x.indexRooms()
	}
	for _, key := range []string{label(name), label(leadingRoom.ReplaceAllString(name, ""))} {
		switch seats := x.rooms[key]; {
		case len(seats) == 1:
			return seats[0], "", nil
		case len(seats) > 1:
			return "", "", fmt.Errorf("room %s can be %s or %s: write the seat's id", spreadsheet.Quote(name), slices.Min(seats), slices.Max(seats))
		case x.units[key] != "":
			return "", x.units[key], nil
		}
	}
	return "", "", errNoRoom
}

var errNoRoom = errors.New("the chart has no such room")

func (x *placeIndex) indexRooms() {
	x.rooms = make(map[string][]string, len(x.ids))
	for _, seats := range x.byNumber {
		for _, s := range seats {
			for _, key := range slices.Compact([]string{label(s.SeatID), label(s.Number)}) {
				x.rooms[key] = append(x.rooms[key], s.SeatID)
			}
		}
	}
}

// labelled stops at two seats, which show that the labels are ambiguous.
func (x *placeIndex) labelled(section, row, number string) (found []string) {
	whole := label(section)
	bare := ""
	if strings.Contains(section, " ") {
		bare = label(leadingWord.ReplaceAllString(section, ""))
	}
	for _, s := range x.byNumber[[2]string{label(row), label(number)}] {
		if name := label(s.Section); section == "" || name == whole || name == bare {
			found = append(found, s.SeatID)
			if len(found) == 2 {
				break
			}
		}
	}
	return found
}

// area returns the id for an area's id, name or category, or "" if that is unknown or ambiguous.
func (x *placeIndex) area(name string) string {
	ids := x.byName[spreadsheet.Phrase(name)]
	if len(ids) == 1 {
		return ids[0]
	}
	if i := slices.IndexFunc(x.areas, func(a chart.Area) bool { return a.AreaID == name }); i >= 0 {
		return x.areas[i].AreaID
	}
	return ""
}
