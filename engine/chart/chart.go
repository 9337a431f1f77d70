package chart

import "slices"

// Limits of a valid chart.
const (
	MaxSeats    = 1_000_000 // in one chart: more than any stadium has
	MaxAreas    = 2_048     // in one chart: the log has 11 bits for an area's number
	MaxGroups   = 65_535    // sections in one chart, and categories: the log has 16 bits for their numbers
	MaxUnits    = 10_000    // in one chart
	MaxCapacity = 1_000_000 // people in one standing area
	MaxWhole    = 1_000     // seats in a row that is sold as a whole: the maximum size of a claim
	MaxID       = 64        // bytes of a seat_id or area_id
	MaxText     = 128       // runes of a name, a number or a category
	// MaxCoordinate bounds |x| and |y|, so that a float64 keeps two decimals and rounding twice gives the same as rounding once.
	MaxCoordinate = 1e9
)

// Chart is a complete seat map. Chart order is that of Sections, then Rows, then Seats.
type Chart struct {
	Name        string
	Categories  []Category
	Sections    []Section
	Areas       []Area
	FocalPoints []Point  // what the audience faces, such as the pitch or stage; the best seats are near the first one
	Views       []string // image URLs: see View
	Drawings    []Drawing
	// AllowDuplicateSeats lets the chart be stored although it has a seat twice: see CheckDuplicates. It is not encoded.
	AllowDuplicateSeats bool
}

// Category is a price level: the seats that share a price.
type Category struct {
	Name        string // unique in the chart
	Color       string // "#rgb", "#rrggbb" or empty
	DisplayName string // what buyers see; empty: Name
}

// Section is a block of seats. X and Y position its label; if nil, Layout sets them to the middle of the seats.
type Section struct {
	Name        string // unique in the chart
	X, Y        *float64
	Rows        []Row
	Floor       string // all sections and areas of a chart name a floor, or none does
	View        View
	DisplayName string // what buyers see; empty: Name
	Unnamed     bool   // the venue has no name for the section, so buyers do not see Name
}

// Row is one row of a section. Its seats are in order from one end to the other.
type Row struct {
	Name  string // unique in its section
	Whole bool   // all its seats are sold together: a table or a box
	Kind  RowKind
	View  View
	Seats []Seat
}

// RowKind says what buyers call a row: "Table 4" instead of "row 4". It is a number because that fits into the padding of Row.
type RowKind uint8

// The kinds of rows. A booth is a row of one seat.
const (
	RowOrdinary RowKind = iota
	RowTable
	RowBooth
	RowBox
)

var rowKinds = []string{RowOrdinary: "", RowTable: "table", RowBooth: "booth", RowBox: "box"}

// String returns the kind's name in Usher's JSON format, "" for an ordinary row.
func (k RowKind) String() string {
	if int(k) >= len(rowKinds) {
		return ""
	}
	return rowKinds[k]
}

// Seat is one place, sold at most once per event. X and Y are absolute: no offset of a section or row is added.
type Seat struct {
	SeatID         string // unique in the chart, among areas too; 1–64 of A-Z a-z 0-9 . _ -
	Number         string // as printed on the seat
	Category       string // the name of one of the chart's categories
	X, Y           *float64
	Accessible     bool // a wheelchair space
	Companion      bool // beside an accessible seat, for a wheelchair user's companion
	RestrictedView bool
	View           View
}

// Area is standing room, sold as a number of places. X and Y are its middle.
type Area struct {
	AreaID   string // same rules as for SeatID
	Name     string
	Capacity int // people, 0…MaxCapacity
	Category string
	X, Y     *float64
	Floor    string // see Section.Floor
	// Units names the area's places, such as rooms, for assignment to bookings. Names follow the rules for SeatID, and are unique
	// among the chart's units. There are none, or at least Capacity.
	Units []string
}

// Point is a position on the chart: X grows to the right, Y down.
type Point struct{ X, Y float64 }

// HasWhole reports whether any row of the chart is sold as a whole.
func (c *Chart) HasWhole() bool {
	return slices.ContainsFunc(c.Sections, func(s Section) bool {
		return slices.ContainsFunc(s.Rows, func(r Row) bool { return r.Whole })
	})
}

// HasUnits reports whether any area of the chart has units.
func (c *Chart) HasUnits() bool {
	return slices.ContainsFunc(c.Areas, func(a Area) bool { return len(a.Units) > 0 })
}

// Seats returns the number of seats in the chart.
func (c *Chart) Seats() int {
	n := 0
	for i := range c.Sections {
		n += c.Sections[i].seats()
	}
	return n
}

func (s *Section) seats() int {
	n := 0
	for i := range s.Rows {
		n += len(s.Rows[i].Seats)
	}
	return n
}
