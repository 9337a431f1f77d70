package bookinglist

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// Each line is read as tickets of its own, with their present status. That is wrong for a list of transactions, where a refund
// ends the ticket of another line, and for a file that gives an order's status only once. This file finds the signs of both.

var (
	ticketNumber = header(`^((barcode|qr code)( no| number)?|(ticket|attendee) (no|number|id|code|reference)|ticket ?(nummer|nr)|ticketcode)$`)
	aboutOrder   = header(`^(order|booking|bestell|buchung)`)
	negative     = regexp.MustCompile(`^\D*[-−(]\D*[\d.,]*[1-9]`)
)

// conflicts has what is needed to compare the lines of an order.
type conflicts struct {
	endings       map[string]*endings // by order
	numberColumns []int               // those that seem to identify a ticket
	numbers       map[cellKey]int     // the line of each ticket without a seat
	previous      string              // the order of the line before
	optional      map[int]bool        // status columns that are empty in the first line of some order
}

// endings has the ended lines of an order. Its values are line numbers.
type endings struct {
	seats    map[string]int // by seatKeys
	reversal int            // has a negative amount or quantity, and no seat
	statuses map[int]int    // may have the status of the whole order; by column
}

func newConflicts(s *spreadsheet.Sheet) conflicts {
	c := conflicts{endings: map[string]*endings{}, numbers: map[cellKey]int{}, optional: map[int]bool{}}
	for at := range s.Columns {
		if column := &s.Columns[at]; !column.Mapped() && ticketNumber.MatchString(spreadsheet.Phrase(strings.ReplaceAll(column.Header, "#", " no"))) {
			c.numberColumns = append(c.numberColumns, at)
		}
	}
	return c
}

// noteStatus is part of the survey, since a line may end one above it. endedBy is as that method returns it.
func (r *reader) noteStatus(row spreadsheet.Row, performance string, endedBy int) {
	c, reference := &r.conflicts, r.Text(row, colOrder)
	first := reference != c.previous
	if first {
		c.previous = strings.Clone(reference)
		for _, at := range r.All(colStatus) {
			c.optional[at] = c.optional[at] || row.Cell(at) == ""
		}
	}
	if endedBy < 0 {
		return
	}
	e := c.endings[reference]
	if e == nil {
		e = &endings{seats: map[string]int{}, statuses: map[int]int{}}
		c.endings[c.previous] = e
	}
	seats := r.seatKeys(row, performance)
	for _, seat := range seats {
		e.seats[seat] = row.Number
	}
	isNegative := func(field int) bool { return negative.MatchString(r.Text(row, field)) }
	if seats == nil && slices.ContainsFunc([]int{colQuantity, colUnitPrice, colPrice, colLineTotal, colTotal}, isNegative) {
		e.reversal = row.Number
	}
	if first && r.Columns[endedBy].Field == colStatus || r.isAboutOrder(endedBy) {
		e.statuses[endedBy] = row.Number
	}
}

func (r *reader) isAboutOrder(at int) bool {
	return aboutOrder.MatchString(spreadsheet.Phrase(r.Columns[at].Header))
}

// seatKeys returns a line's seats as they are written: those of an ended line need not be in the chart.
func (r *reader) seatKeys(row spreadsheet.Row, performance string) (keys []string) {
	for id := range strings.FieldsFuncSeq(r.Text(row, colSeat), separatesSeats) {
		keys = append(keys, performance+"\n"+strings.TrimSpace(id))
	}
	if number := r.Text(row, colNumber); number != "" {
		keys = append(keys, strings.Join([]string{performance, r.Text(row, colSection), r.Text(row, colArea), r.Text(row, colRow), number}, "\n"))
	}
	return keys
}

// checkStillValid asks about a valid line that another line of its order may have ended.
func (r *reader) checkStillValid(row spreadsheet.Row, performance string) {
	reference := r.Text(row, colOrder)
	e := r.conflicts.endings[reference]
	if e == nil {
		return
	}
	reversal := e.reversal
	for _, seat := range r.seatKeys(row, performance) {
		reversal = cmp.Or(e.seats[seat], reversal)
	}
	if reversal != 0 {
		r.Ask(row.Number, "", "", "%s may cancel this line of order %s. Export the tickets and not the transactions, or keep only the lines of valid tickets",
			r.Place(reversal), spreadsheet.Quote(reference))
		return
	}
	for _, at := range slices.Concat(r.All(colStatus), r.All(colVoid)) {
		if line := e.statuses[at]; line != 0 && row.Cell(at) == "" && (!r.conflicts.optional[at] || r.isAboutOrder(at)) {
			r.Ask(row.Number, "", "", "column %s is empty, but in %s it may end the whole of order %s. Fill it in on each line of the order",
				spreadsheet.Quote(r.Columns[at].Header), r.Place(line), spreadsheet.Quote(reference))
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
				spreadsheet.Quote(name), spreadsheet.Quote(row.Cell(at)), r.Place(line), spreadsheet.Choice(spreadsheet.Metadata))
		}
		r.conflicts.numbers[key] = row.Number
	}
}
