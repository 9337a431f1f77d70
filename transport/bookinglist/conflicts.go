package bookinglist

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// The import assumes that each line has its own tickets, with their current status. That is wrong for a list of transactions, where
// a refund cancels another line's ticket, and for a file that gives an order's status only once. This file detects both.
//
// The file is scanned twice. The first scan calls noteStatus and checkTicketNumber, and the second calls checkStillValid. A doubt
// becomes a question for the user (r.Ask), which stops the import. A "performance" is an event as the file names it. A variable named
// at is a column index, and the col constants are the meanings that a column can have.

var (
	ticketNumber = header(`^((barcode|qr code)( no| number)?|(ticket|attendee) (no|number|id|code|reference)|ticket ?(nummer|nr)|ticketcode)$`)
	aboutOrder   = header(`^(order|booking|bestell|buchung)`)
	negative     = regexp.MustCompile(`^\D*[-−(]\D*[\d.,]*[1-9]`)
)

// conflicts holds what is needed to compare the lines of an order with each other.
type conflicts struct {
	invalidLines  map[string]*invalidLines // by order
	numberColumns []int                    // the columns that seem to identify a ticket
	numbers       map[cellKey]int          // the line of each ticket without a seat
	previous      string                   // the order of the line before
	optional      map[int]bool             // status columns that are empty in the first line of some order
}

// invalidLines holds the numbers of an order's lines whose status is invalid, such as cancelled or refunded.
type invalidLines struct {
	seats    map[string]int // the line that invalidates each seat, by the keys that seatKeys returns
	reversal int            // a line with a negative amount or quantity, and no seat; 0 if there is none
	statuses map[int]int    // by column: a line whose status may apply to the whole order
}

// newConflicts prepares the comparison. It finds the columns whose headers suggest a ticket number, unless the user has mapped them.
func newConflicts(s *spreadsheet.Sheet) conflicts {
	c := conflicts{invalidLines: map[string]*invalidLines{}, numbers: map[cellKey]int{}, optional: map[int]bool{}}
	for at := range s.Columns {
		if column := &s.Columns[at]; !column.Mapped() && ticketNumber.MatchString(spreadsheet.Phrase(strings.ReplaceAll(column.Header, "#", " no"))) {
			c.numberColumns = append(c.numberColumns, at)
		}
	}
	return c
}

// noteStatus records an invalid line during the first scan of the file, since it may cancel a line above it. invalidatedBy is the
// column that makes the line invalid, or −1 if the line is valid. performance is the file's name for the line's event.
func (r *reader) noteStatus(row spreadsheet.Row, performance string, invalidatedBy int) {
	reference := r.Text(row, colOrder)
	c := &r.conflicts

	// An empty status cell can mean two things. Either the file gives the status only in the first line of each order, or the column
	// is optional. If the cell is empty even in an order's first line, the column must be optional. checkStillValid then accepts its
	// empty cells.
	beginsOrder := reference != c.previous
	if beginsOrder {
		c.previous = strings.Clone(reference)
		for _, at := range r.All(colStatus) {
			c.optional[at] = c.optional[at] || row.Cell(at) == ""
		}
	}
	if invalidatedBy < 0 {
		return
	}

	// Remember the seats of the invalid line. A line without seats that has a negative number may reverse any ticket of the order.
	invalid := c.invalidLines[reference]
	if invalid == nil {
		invalid = &invalidLines{seats: map[string]int{}, statuses: map[int]int{}}
		c.invalidLines[c.previous] = invalid // c.previous is a copy of reference
	}
	seats := r.seatKeys(row, performance)
	for _, seat := range seats {
		invalid.seats[seat] = row.Number
	}
	isNegative := func(field int) bool { return negative.MatchString(r.Text(row, field)) }
	if seats == nil && slices.ContainsFunc([]int{colQuantity, colUnitPrice, colPrice, colLineTotal, colTotal}, isNegative) {
		invalid.reversal = row.Number
	}

	// Remember a status that may be meant for the whole order.
	isOpeningStatus := beginsOrder && r.Columns[invalidatedBy].Field == colStatus
	if isOpeningStatus || r.isAboutOrder(invalidatedBy) {
		invalid.statuses[invalidatedBy] = row.Number
	}
}

// isAboutOrder reports whether a column's header begins with a word for the order, as "Order status" does.
func (r *reader) isAboutOrder(at int) bool {
	return aboutOrder.MatchString(spreadsheet.Phrase(r.Columns[at].Header))
}

// seatKeys returns a line's seats as the file writes them, because the seats of a cancelled line need not be in the chart.
func (r *reader) seatKeys(row spreadsheet.Row, performance string) (keys []string) {
	performance += "\n" + r.Text(row, colArrival) + "\n" + r.Text(row, colFrom)
	for id := range strings.FieldsFuncSeq(r.Text(row, colSeat), separatesSeats) {
		keys = append(keys, performance+"\n"+strings.TrimSpace(id))
	}
	for room := range strings.FieldsFuncSeq(r.Text(row, colRoom), separatesSeats) {
		keys = append(keys, performance+"\n"+strings.TrimSpace(room))
	}
	if number := r.Text(row, colNumber); number != "" {
		keys = append(keys, strings.Join([]string{performance, r.Text(row, colSection), r.Text(row, colArea), r.Text(row, colRow), number}, "\n"))
	}
	return keys
}

// checkStillValid asks the user about a valid line that another line of its order may have cancelled.
func (r *reader) checkStillValid(row spreadsheet.Row, performance string) {
	reference := r.Text(row, colOrder)
	invalid := r.conflicts.invalidLines[reference]
	if invalid == nil {
		return
	}

	// Another line may cancel one of this line's seats, or reverse a ticket without naming a seat.
	reversal := invalid.reversal
	for _, seat := range r.seatKeys(row, performance) {
		reversal = cmp.Or(invalid.seats[seat], reversal)
	}
	if reversal != 0 {
		r.Ask(row.Number, "", "", "%s may cancel this line of order %s. Export the tickets and not the transactions, or keep only the lines of valid tickets",
			r.Location(reversal), spreadsheet.Quote(reference))
		return
	}

	// This line's status may be empty only because another line gives the status of the whole order.
	for _, at := range slices.Concat(r.All(colStatus), r.All(colVoid)) {
		line := invalid.statuses[at]
		isGivenElsewhere := line != 0 && row.Cell(at) == ""
		if !isGivenElsewhere {
			continue
		}

		// An empty cell is normal in an optional column, unless the header says that the column is about the order.
		if !r.conflicts.optional[at] || r.isAboutOrder(at) {
			r.Ask(row.Number, "", "", "column %s is empty, but in %s it may end the whole of order %s. Fill it in on each line of the order",
				spreadsheet.Quote(r.Columns[at].Header), r.Location(line), spreadsheet.Quote(reference))
		}
	}
}

// checkTicketNumber asks about a ticket without a seat that has two lines. Nothing else would keep it from being booked twice.
func (r *reader) checkTicketNumber(row spreadsheet.Row, performance string) {
	for _, at := range r.conflicts.numberColumns {
		if spreadsheet.IsBlank(row.Cell(at)) || r.Text(row, colSeat)+r.Text(row, colNumber) != "" {
			continue
		}

		// Two lines are the same ticket if they agree in order, event, product and ticket number.
		key := cellKey{at, strings.Join([]string{r.Text(row, colOrder), performance, r.Text(row, colProduct), row.Cell(at)}, "\n")}
		if line, name := r.conflicts.numbers[key], r.Columns[at].Header; line != 0 {
			r.Ask(row.Number, "column", name, "column %s has %s, as in %s. Keep one line for each valid ticket, or choose %s if these are different tickets",
				spreadsheet.Quote(name), spreadsheet.Quote(row.Cell(at)), r.Location(line), spreadsheet.Choice(spreadsheet.Metadata))
		}
		r.conflicts.numbers[key] = row.Number
	}
}
