package bookinglist

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// This file decides what the columns of amounts in a spreadsheet of bookings mean. Headers are often ambiguous: "Price" may be for one
// ticket or for the line, and "Total" for the line or for the order. The other lines are used as evidence. If they do not decide, the
// user is asked (r.Ask), and nothing is imported.
//
// An order is all lines with one order number, and a charge holds the amounts of one line. The constant none stands for an amount that
// the line lacks. The col constants are fields, that is, meanings that a column can have.

// pricesAreForEach reports whether the price column gives the price of each ticket, rather than of the whole line.
func (r *reader) pricesAreForEach() bool {
	found, ambiguous := r.priceEvidence()
	if len(ambiguous) == 0 {
		return false
	}

	// Tell the user how the column was read, or ask if the evidence does not decide.
	c := ambiguous[0]
	header := r.Columns[r.At(colPrice)].Header
	const ofLine = "the price of the whole line, not of each ticket"
	perTicket, ok := r.decide(colPrice, found, c.row, ofLine)
	switch {
	case perTicket:
		r.Warn(c.row, "column %s was read as the price of each ticket, as the other lines suggest", spreadsheet.Quote(header))
	case found.isClear():
		r.Warn(c.row, "column %s was read as %s, as the other lines suggest", spreadsheet.Quote(header), ofLine)
	case !ok && r.nights == byDates:
		r.Ask(c.row, "column", header, "column %s may be the price of one place for one night, or of the whole line. Choose %s for one night, or %s for all",
			spreadsheet.Quote(header), spreadsheet.Choice("unit_price"), spreadsheet.Choice("price"))
	case !ok:
		r.Ask(c.row, "column", header, "column %s may be the price of each of the %d tickets, or of all together. Choose %s for each, or %s for all",
			spreadsheet.Quote(header), c.count, spreadsheet.Choice("unit_price"), spreadsheet.Choice("price"))
	}
	return perTicket
}

// priceEvidence collects the evidence on whether prices are per ticket or per line. It also returns the lines whose amount depends on
// the answer. If an order has a single line with several tickets and a total, the total is enough, so priceEvidence sets that line's
// price to none.
func (r *reader) priceEvidence() (found evidence, ambiguous []*charge) {
	seen := map[string]charge{} // the first line that sells each product
	for _, o := range r.orders {
		for i := range o.charges {
			c := &o.charges[i]
			if c.price <= 0 || c.from != colPrice || c.booking == nil {
				continue
			}
			if other, ok := seen[c.what]; !ok {
				seen[c.what] = *c
			} else if c.what != "" {
				found.comparePrices(c, &other)
			}

			// The question matters only for a line of several tickets whose price does not follow from the order's total.
			switch {
			case c.count == 1:
			case len(o.charges) == 1 && c.total != none: // the total is all that is needed
				found.perItem = found.perItem || c.price*int64(c.count) == c.total
				found.forWhole = found.forWhole || c.price == c.total
				c.price = none
			default:
				ambiguous = append(ambiguous, c)
			}
		}
	}
	return found, ambiguous
}

// totalsAreForLines reports whether the total column gives the total of each line, rather than the order's total repeated on each
// line.
func (r *reader) totalsAreForLines() bool {
	if r.isExplicit(colTotal) {
		return false
	}
	var found evidence
	ambiguousRow := 0
	for _, o := range r.orders {
		if len(o.charges) < 2 {
			continue
		}

		total := o.total()
		totals, differ := o.countTotals()
		allZero := !differ && total == 0
		if totals < 2 || allZero {
			continue // both readings give the same sum
		}

		// Totals that differ, or that equal the lines' prices, belong to the lines. A repeated sum of the prices belongs to the order.
		ambiguousRow = cmp.Or(ambiguousRow, o.charges[1].row)
		equalPrices := !slices.ContainsFunc(o.charges, func(c charge) bool { return c.price != c.total })
		if differ || equalPrices {
			found.perItem = true
		} else if sum(o.charges, nil) == total {
			found.forWhole = true
		}
	}
	if ambiguousRow == 0 {
		return false
	}

	// Decide by the evidence, or else ask the user.
	header := r.Columns[r.At(colTotal)].Header
	lines, ok := r.decide(colTotal, found, ambiguousRow, "the total of the whole order, repeated on each of its lines")
	if !ok {
		r.Ask(ambiguousRow, "column", header, "column %s may be the amount of each line, or that of the order, repeated on its lines. Choose %s for the line's, or %s for the order's",
			spreadsheet.Quote(header), spreadsheet.Choice("line_total"), spreadsheet.Choice("total"))
	}
	return lines
}

// checkRefunds asks about refunds that may be those of the lines, or that of their order, repeated as its total is.
func (r *reader) checkRefunds(totalsAreForLines bool) {
	if !r.Has(colRefunded) || totalsAreForLines {
		return
	}
	ambiguousRow := 0
	for _, o := range r.orders {
		first := int64(0)
		hasTotal := o.total() != none
		for _, c := range o.charges {
			switch {
			case c.refund == 0:
			case first == 0:
				first = c.refund
			case c.refund != first:
				return // refunds that differ within an order must be per line
			case hasTotal && len(o.bookings) > 0:
				ambiguousRow = cmp.Or(ambiguousRow, c.row)
			}
		}
	}
	if header := r.Columns[r.At(colRefunded)].Header; ambiguousRow != 0 {
		r.Ask(ambiguousRow, "column", header, "column %s may be the refund of each line, or that of the order, repeated on its lines. Choose %s for the line's, or %s for the order's",
			spreadsheet.Quote(header), spreadsheet.Choice("line_paid_back"), spreadsheet.Choice("order_paid_back"))
	}
}

// checkPaid asks about a column "Paid" that has only 1 and 0, which may be yes and no.
func (r *reader) checkPaid() {
	at := r.At(colTotal)
	if at < 0 || r.Columns[at].Mapped() || spreadsheet.Word(r.Columns[at].Header) != "paid" {
		return
	}
	for row := range r.Lines() {
		if cell := row.Cell(at); cell != "" && cell != "0" && cell != "1" {
			return
		}
	}
	header := r.Columns[at].Header
	r.Ask(r.Header.Number, "column", header, "column %s has only 1 and 0. Choose %s if it says whether an order is paid, or %s if these are amounts",
		spreadsheet.Quote(header), spreadsheet.Choice("status"), spreadsheet.Choice("total"))
}

// evidence records whether a column's amounts seem to be per item or for the whole. For a price, that is per ticket or for the line.
// For a total, it is per line or for the order.
type evidence struct {
	perItem, forWhole bool // some lines support this reading
	neither           bool // some lines fit neither reading, so others may fit one by chance
}

func (e evidence) isClear() bool { return e.perItem != e.forWhole && !e.neither }

// comparePrices adds the evidence of two lines that sell the same product: does the price stay the same, or grow with the quantity?
func (e *evidence) comparePrices(a, b *charge) {
	same := a.price == b.price
	grows := a.price*int64(b.count) == b.price*int64(a.count)
	switch {
	case same && grows: // the quantities are equal, which shows nothing
	case same:
		e.perItem = true
	case grows:
		e.forWhole = true
	default:
		e.neither = true
	}
}

// decide reports whether a field's amounts are per item or for the whole. If the evidence is clear, it decides.
//
// Otherwise the header may help. Usher documents the headers "price" and "total" as amounts for the whole. If the column has exactly
// that header, and no line suggests otherwise, decide assumes this meaning. It then adds a warning at row, in which rule describes the
// meaning.
//
// In all other cases ok is false, and the caller must ask the user.
func (r *reader) decide(field int, e evidence, row int, rule string) (perItem, ok bool) {
	if e.isClear() {
		return e.perItem, true
	}
	if header := r.Columns[r.At(field)].Header; header == fields[field].Name && !e.perItem {
		r.Warn(row, "column %s was read as %s", spreadsheet.Quote(header), rule)
		return false, true
	}
	return false, false
}

// isExplicit reports whether a field's header, or the user's mapping, leaves no doubt about what its amounts are for. It is also true
// if the file lacks the field.
func (r *reader) isExplicit(field int) bool {
	return !r.Has(field) || r.Columns[r.At(field)].Mapped() || explicit[spreadsheet.Word(r.Columns[r.At(field)].Header)]
}

// explicit lists the headers that say clearly what their amounts are for.
var explicit = spreadsheet.WordSet("order total, booking total, Bestellsumme, amount, Betrag, montant, importe")
