package bookinglist

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// The import assumes that each line has its own tickets, with their current status. That is wrong for a list of transactions,
// where a refund cancels another line's ticket, and for a file that gives an order's status only once. A first scan calls
// noteStatus and checkTicketNumber, and a second calls checkStillValid, to detect both.

var (
	ticketNumber = header(`^((barcode|qr code)( no| number)?|(ticket|attendee) (no|number|id|code|reference)|ticket ?(nummer|nr)|ticketcode)$`)
	aboutOrder   = header(`^(order|booking|bestell|buchung)`)
	negative     = regexp.MustCompile(`^\D*[-−(]\D*[\d.,]*[1-9]`)
)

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

func newConflicts(s *spreadsheet.Sheet) conflicts {
	c := conflicts{invalidLines: map[string]*invalidLines{}, numbers: map[cellKey]int{}, optional: map[int]bool{}}
	for at := range s.Columns {
		if column := &s.Columns[at]; !column.Mapped() && ticketNumber.MatchString(spreadsheet.Phrase(strings.ReplaceAll(column.Header, "#", " no"))) {
			c.numberColumns = append(c.numberColumns, at)
		}
	}
	return c
}

// noteStatus records an invalid line, since it may cancel a line above it. invalidatedBy is the column that makes the line
// invalid, or −1.
func (r *reader) noteStatus(row spreadsheet.Row, performance string, invalidatedBy int) {
	reference := r.Text(row, colOrder)
	c := &r.conflicts

	// An empty status may mean that the file gives it only in each order's first line. A column that is empty even there must be
	// optional.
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

	// A line with a negative number and no seats may reverse any ticket of the order.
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

	isOpeningStatus := beginsOrder && r.Columns[invalidatedBy].Field == colStatus
	if isOpeningStatus || r.isAboutOrder(invalidatedBy) {
		invalid.statuses[invalidatedBy] = row.Number
	}
}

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

func (r *reader) checkStillValid(row spreadsheet.Row, performance string) {
	reference := r.Text(row, colOrder)
	invalid := r.conflicts.invalidLines[reference]
	if invalid == nil {
		return
	}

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

		key := cellKey{at, strings.Join([]string{r.Text(row, colOrder), performance, r.Text(row, colProduct), row.Cell(at)}, "\n")}
		if line, name := r.conflicts.numbers[key], r.Columns[at].Header; line != 0 {
			r.Ask(row.Number, "column", name, "column %s has %s, as in %s. Keep one line for each valid ticket, or choose %s if these are different tickets",
				spreadsheet.Quote(name), spreadsheet.Quote(row.Cell(at)), r.Location(line), spreadsheet.Choice(spreadsheet.Metadata))
		}
		r.conflicts.numbers[key] = row.Number
	}
}
