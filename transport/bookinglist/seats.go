package bookinglist

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// Seat is a seat of an event, as it is printed on a ticket.
type Seat struct {
	SeatID  string `json:"seat_id"`
	Section string `json:"section"`
	Row     string `json:"row"`
	Number  string `json:"number"`
}

// seatIndex finds an event's seats by what is printed on tickets. Other systems do not know Usher's ids.
type seatIndex struct {
	ids      map[string]bool
	byNumber map[[2]string][]*Seat // by row and number, as label returns them
}

func indexSeats(seats []Seat) *seatIndex {
	x := &seatIndex{ids: make(map[string]bool, len(seats)), byNumber: make(map[[2]string][]*Seat, len(seats))}
	for i := range seats {
		s := &seats[i]
		key := [2]string{label(s.Row), label(s.Number)}
		x.ids[s.SeatID], x.byNumber[key] = true, append(x.byNumber[key], s)
	}
	return x
}

// label normalizes a name by removing differences in letter case, leading zeros and a trailing ".0".
func label(text string) string {
	text = strings.TrimSuffix(strings.ToLower(norm.NFKC.String(text)), ".0")
	if short := strings.TrimLeft(text, "0"); short != "" {
		return short
	}
	return text
}

// find returns the id of a seat. The section may be empty if only one has such a seat. If the event's seats are not
// known, it joins the three, as the chart importer does for files without ids.
func (x *seatIndex) find(section, row, number string) (string, error) {
	named := slices.DeleteFunc([]string{section, row, number}, func(s string) bool { return s == "" })
	id := strings.ReplaceAll(strings.Join(named, "-"), " ", "_")
	if len(x.ids) == 0 {
		return strings.Clone(id), nil
	}
	var found []string
	for _, s := range x.byNumber[[2]string{label(row), label(number)}] {
		if section == "" || label(s.Section) == label(section) {
			found = append(found, s.SeatID)
		}
	}
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1:
		return "", fmt.Errorf("row %q, seat %q can be %s or %s: add a column section, or seat_id", row, number, found[0], found[1])
	case x.ids[id]:
		return strings.Clone(id), nil
	case row == "" && x.ids[number]: // a column that is called "seat" often has ids
		return strings.Clone(number), nil
	}
	return "", fmt.Errorf("the event has no seat %q in row %q of section %q", number, row, section)
}
