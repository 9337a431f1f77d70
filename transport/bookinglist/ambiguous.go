package bookinglist

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// Headers of amounts are often ambiguous: "Price" may be for one ticket or for the line, and "Total" for the line or for the
// order. The other lines serve as evidence. If they do not decide, the user is asked, and nothing is imported.

func (r *reader) pricesAreForEach() bool {
	found, ambiguous := r.priceEvidence()
	if len(ambiguous) == 0 {
		return false
	}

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

// priceEvidence collects the evidence on whether prices are per ticket, and returns the lines whose amount depends on the answer.
// Where an order's total is enough instead, it sets the price of the order's only line to none.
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

			switch {
			case c.count == 1:
			case len(o.charges) == 1 && c.total != none:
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

// evidence records whether a column's amounts seem to be per item or for the whole: per ticket or line for a price, and per line
// or order for a total.
type evidence struct {
	perItem, forWhole bool
	neither           bool // some lines fit neither reading, so others may fit one by chance
}

func (e evidence) isClear() bool { return e.perItem != e.forWhole && !e.neither }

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

// decide reports whether a field's amounts are per item. Without clear evidence, a column named exactly "price" or "total" is
// read as documented, for the whole, unless a line suggests otherwise. rule describes that reading for the warning. If ok is
// false, the caller must ask the user.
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

// isExplicit reports whether a field's header or mapping leaves no doubt about its amounts, or the file lacks the field.
func (r *reader) isExplicit(field int) bool {
	return !r.Has(field) || r.Columns[r.At(field)].Mapped() || explicit[spreadsheet.Word(r.Columns[r.At(field)].Header)]
}

var explicit = spreadsheet.WordSet("order total, booking total, Bestellsumme, amount, Betrag, montant, importe")
