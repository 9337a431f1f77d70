package bookinglist

import (
	"errors"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/unclear"
)

// Options provides defaults for what a file omits, and says what it leaves unclear. The keys of its mappings are compared
// without regard to case and spaces.
type Options struct {
	EventID string // for lines without an event; for stays and journeys, any event of their series
	// Currency is for bare numbers, and for signs that several currencies share. If it is empty, the event's currency applies.
	Currency string
	// Decimal is "point" or "comma": the decimal mark of amounts. If it is empty, the file and the currency decide.
	Decimal string
	// Zone is for times without a zone. If it is nil, they are in the zone that the file names, or else in the event's. Without
	// Event, that is UTC.
	Zone *time.Location
	// Dates is "day" or "month": which comes first in 03/04/2029. If it is empty, the order is inferred from the file's
	// other dates, or reading fails.
	Dates string
	// Event returns an event and its chart, which give the time zone and the names of seats and areas: see [EventsOf]. An error
	// aborts the read, except for engine.ErrUnknownEvent about an event that only the file names.
	Event func(eventID string) (engine.Event, *chart.Chart, error)
	// Series returns the events of a series, for files of stays and journeys: see [SeriesOf]. It needs Event. An error aborts the read.
	Series func(name string) ([]engine.Event, error)
	// Seats is used if Event is nil. It returns the seats of an event, for lines that name section, row and number. If it is nil
	// or returns no seats, a seat's id is these three joined by hyphens. An error aborts the read.
	Seats func(eventID string) ([]Seat, error)

	Charset string // of text without a byte order mark, such as "windows-1250"; empty: UTF-8
	Sheet   string // the sheet of a workbook; empty: the one that lists tickets
	AreaID  string // for lines that have no seat and name no area

	// Columns says what columns are, by header: one of [Fields].
	Columns map[string]string
	// Statuses says for a status whether its lines are valid: [Import] or [Skip].
	Statuses map[string]string
	// Products says what lines without a seat sell, by their ticket type or section: an area's id or name, [Extra] or [Skip].
	Products map[string]string
	// Performances maps an event as the file names it to an event's id, or to [Skip]. The key is the [Question.Key], or one of
	// the cells that it consists of, such as the date.
	Performances map[string]string

	// MaxTickets is how many tickets, and how many lines, the file may have; 0 means no limit. With more, the error is ErrTooLong.
	MaxTickets int
}

// The values of the mappings in Options.
const (
	Import = "import" // the lines are valid
	Skip   = "skip"   // the lines are left out, and so is their money
	Extra  = "extra"  // the lines get no ticket, but their money counts towards the order's amount
)

// ErrTooLong means that a file has more than Options.MaxTickets.
var ErrTooLong = errors.New("the file has too many tickets")

// ParseMapping parses a mapping in the form of the command line and the HTTP API: KEY=VALUE for each entry.
func ParseMapping(pairs []string) (map[string]string, error) { return spreadsheet.Pairs(pairs) }

// Fields returns the values that Options.Columns can have. The last two are "metadata" and "ignore".
func Fields() []string { return layout.Targets() }

type (
	// UnclearError is the error for a file that cannot be imported as it is. Its field Questions lists the reasons.
	UnclearError = unclear.Error
	// A Question has the place and the problem (Where, Problem). If a mapping answers it, Option is "column", "status", "product"
	// or "performance", and Key is the key that it needs. Option may also be "event", "area", "sheet", "charset" or "timezone", and
	// in List.Grouped "currency", "decimal" or "dates".
	Question = unclear.Question
)

// Booking is a booking in a file.
type Booking struct {
	Where       string // its first line, for messages
	TicketCount int    // on all its events
	engine.ImportItem
}

// A List has the bookings of a file, in the order of their orders' first lines. [Batch] divides them into calls.
type List struct {
	Bookings []Booking
	Problems []chart.Problem // lines that could not be read; their bookings are omitted
	Grouped  []Question      // Problems with similar ones merged, and with the options that settle them
	Guessed  unclear.Guessed // what was assumed where Options says nothing
	Warnings []chart.Problem // what was left out, and how ambiguities were resolved
	Columns  []Column        // in the order of the file
	Samples  [][]string      // the first few different values of each column
	Sheet    string          // the sheet that was read; empty for text
	Sheets   []string        // all sheets of the workbook
}

// Column says how a column was read.
type Column struct {
	Header  string `json:"header"`
	Field   string `json:"field"`             // one of Fields
	Example string `json:"example,omitempty"` // its first value
}
