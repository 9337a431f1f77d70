package bookinglist

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// This file works out what was paid for each booking and ticket in a spreadsheet of bookings. It has two stages. As each line of the
// file is read, readCharge records the line's amounts. Once all lines are read, settle turns them into the amounts of bookings and
// tickets, which takes all lines of an order.
//
// Headers are often ambiguous: "Price" may be for one ticket or for the line, and "Total" for the line or for the order. The other
// lines are used as evidence. If they do not decide, the user is asked (r.Ask), and nothing is imported.
//
// An order is all lines with one order number. It has one booking, a draft, for each of its events. A line is "left out" if it is
// cancelled or not wanted: it then belongs to no booking, but the order's total may still include it. The col constants are fields,
// that is, meanings that a column can have. r.reject omits one booking and reports why.

const (
	none      = -1        // in place of an amount that the line does not have
	maxAmount = 1<<53 - 1 // the largest integer that is exact in JSON
)

var moneyFields = []int{colUnitPrice, colPrice, colLineTotal, colTotal, colFee, colDiscount, colRefunded, colLineRefunded, colOrderRefunded}

// A charge is what a line says about money, in minor units.
type charge struct {
	row int // the line's number in the file

	// These fields say what the line sells.
	booking *draft // nil if the line is left out
	first   int    // the index of the line's first ticket in the booking
	tickets int    // the number of its tickets; 0 for a product that admits nobody, such as a programme
	count   int    // the line's quantity
	what    string // the product and area, which identify lines whose prices can be compared

	// These fields hold the line's amounts.
	currency    string
	price       int64 // the price as the file gives it, until settlePrices makes it the whole line's; may be none
	total       int64 // the amount in the column of totals; may be none
	from        int   // the field that price was read from
	change      int64 // the fees less the discounts
	refund      int64 // the refund of this line
	orderRefund int64 // the refund of the whole order
	fee         int64 // the fee for the booking, not for a ticket
}

// readCharge reads the amounts of a line.
func (r *reader) readCharge(row spreadsheet.Row, c *charge) error {
	// Add up the cells of each money field. All amounts of a line must be in one currency. known collects the clues to that currency,
	// from the line, the column's header, the user's choice and the event.
	var sums [columns]int64
	var has [columns]bool
	known := r.currenciesOf(row)
	for _, field := range moneyFields {
		for _, at := range r.All(field) {
			if row.Cell(at) == "" {
				continue
			}
			isAdjustment := field >= colFee // a fee, a discount or a refund
			if isAdjustment && spreadsheet.IsBlank(row.Cell(at)) {
				continue
			}
			known.Header = r.currencies[at]
			known.Chosen = cmp.Or(r.currency, c.currency)
			m, err := r.amounts.Read(row, at, known)
			if err != nil {
				return err
			}
			c.currency = cmp.Or(c.currency, m.Currency)
			if c.currency != m.Currency {
				return fmt.Errorf("it has amounts in %s and %s", c.currency, m.Currency)
			}
			sums[field] += m.Amount
			has[field] = true
		}
	}

	// Fill in the charge from the sums.
	for _, field := range []int{colUnitPrice, colPrice, colLineTotal} { // the last is the most certain
		if has[field] {
			c.price = sums[field]
			c.from = field
		}
	}
	if has[colTotal] {
		c.total = sums[colTotal]
	}
	c.change = sums[colFee] - sums[colDiscount]
	c.refund = sums[colRefunded] + sums[colLineRefunded]
	c.orderRefund = sums[colOrderRefunded]
	return r.readBookingFee(row, c)
}

// readBookingFee reads the booking fee of Usher's export. It is in the same unit as the column price: minor in CSV, major in a workbook.
func (r *reader) readBookingFee(row spreadsheet.Row, c *charge) (err error) {
	at := r.At(colOrderFee)
	if spreadsheet.IsBlank(row.Cell(at)) || c.price == none {
		return nil
	}

	// Find out whether the fee is in minor units. It is if the cell of the column "price" equals c.price, which is in minor units. A
	// price of 0 is the same in both units, so the kind of file then decides: a file without a sheet name is CSV.
	minor := r.Sheet.Sheet == ""
	if c.price > 0 {
		minor = row.Cell(slices.Index(r.Header.Cells, "price")) == strconv.FormatInt(c.price, 10)
	}
	if n, err := strconv.ParseUint(row.Cell(at), 10, 53); minor && err == nil {
		c.fee = int64(n)
		return nil
	}
	m, err := r.amounts.Read(row, at, spreadsheet.Currencies{Line: c.currency})
	c.fee = m.Amount
	return err
}

// settle gives the bookings and their tickets their amounts.
func (r *reader) settle() {
	// Resolve the ambiguous columns, with the whole file as evidence.
	r.settlePrices()
	forLines := r.totalsAreForLines()
	r.takeTotalsFromOtherSheet()
	r.checkRefunds(forLines)

	// Settle each booking. A total that belongs to a line replaces that line's price.
	for _, o := range r.orders {
		if forLines {
			for i := range o.charges {
				if c := &o.charges[i]; c.total != none {
					c.price = c.total
					c.total = none
				}
			}
		}
		for _, b := range o.bookings {
			if b.rejected {
				continue
			}
			if row, err := r.settleBooking(o, b); err != nil {
				r.reject(b, row, err)
			}
		}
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

// settlePrices converts each price to that of its whole line, with fees and discounts. "Price" may be that of one ticket.
func (r *reader) settlePrices() {
	priceIsPerTicket := !r.isExplicit(colPrice) && r.pricesAreForEach()
	for _, o := range r.orders {
		for i := range o.charges {
			c := &o.charges[i]
			isPerTicket := c.from == colUnitPrice
			if c.from == colPrice {
				isPerTicket = priceIsPerTicket
			}
			if isPerTicket && c.price > 0 {
				c.price = min(c.price, maxAmount) * int64(c.count) // cannot overflow: 53 bits times 10 bits
			}
			if c.price != none {
				c.price += c.change
				if c.price < 0 && c.booking != nil {
					r.reject(c.booking, c.row, errors.New("the discount is more than the price"))
				}
			}
		}
	}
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
	case !ok:
		r.Ask(c.row, "column", header, "column %s may be the price of each of the %d tickets, or of all together. Choose %s for each, or %s for all",
			spreadsheet.Quote(header), c.count, spreadsheet.Choice("unit_price"), spreadsheet.Choice("price"))
	}
	return perTicket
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

// total returns the first total that a line of the order gives, or the constant none.
func (o *order) total() int64 {
	if i := slices.IndexFunc(o.charges, func(c charge) bool { return c.total != none }); i >= 0 {
		return o.charges[i].total
	}
	return none
}

// countTotals returns how many lines of the order give a total, and whether those totals differ.
func (o *order) countTotals() (n int, differ bool) {
	first := o.total()
	for _, c := range o.charges {
		if c.total != none {
			n++
			differ = differ || c.total != first
		}
	}
	return n, differ
}

// sum adds the prices of booking b's charges, or of all charges if b is nil. It returns the constant none if a charge has no price.
// The result is capped at maxAmount+1, so that it cannot overflow.
func sum(charges []charge, b *draft) (n int64) {
	for _, c := range charges {
		if b != nil && c.booking != b {
			continue
		}
		if c.price < 0 {
			return none
		}
		n = min(n+min(c.price, maxAmount+1), maxAmount+1)
	}
	return n
}

// lineSums is what the lines that count for a booking say, apart from their prices.
type lineSums struct {
	currency    string // empty if the lines give no amount at all
	lineRefunds int64  // the sum of the lines' own refunds
	orderRefund int64  // the refund of the whole order
	fee         int64  // the booking fee; it is collected only if the order has no total
	unpriced    int    // the number of a line without a price, or 0; it is set only if the order has no total
}

// sumLines checks that the lines that count for booking b agree, and collects their refunds and fees. If the order has a total, all its
// lines count. Otherwise only the booking's lines do, and each refund is subtracted from its line's price. With an error, sumLines
// returns the row to blame.
func (r *reader) sumLines(o *order, b *draft) (s lineSums, row int, _ error) {
	total := o.total()
	for i := range o.charges {
		c := &o.charges[i]
		if c.total != none && c.total != total {
			header := r.totalHeader
			return s, c.row, spreadsheet.NeedsMapping(header, "order %s has two totals in column %s: if they are those of the lines, choose %s", b.OrderReference, spreadsheet.Quote(header), spreadsheet.Choice("line_total"))
		}
		if c.booking != b && total == none {
			continue
		}
		s.currency = cmp.Or(s.currency, c.currency)
		if c.currency != "" && c.currency != s.currency {
			return s, c.row, fmt.Errorf("order %s is paid in %s and %s", b.OrderReference, s.currency, c.currency)
		}
		if c.orderRefund != 0 && s.orderRefund != 0 && c.orderRefund != s.orderRefund {
			return s, c.row, fmt.Errorf("order %s has two refunds: if they are those of the lines, choose “line_paid_back” for their column", b.OrderReference)
		}
		s.orderRefund = max(s.orderRefund, c.orderRefund)
		s.lineRefunds = min(s.lineRefunds+c.refund, maxAmount+1)
		if total != none {
			continue
		}

		// Without a total, the line's own price is what counts.
		s.fee = max(s.fee, c.fee)
		if c.price == none {
			s.unpriced = c.row
		}
		c.price = max(c.price, 0) - c.refund
		if c.price < 0 {
			return s, c.row, fmt.Errorf("more was paid back for order %s than was paid", b.OrderReference)
		}
	}
	return s, 0, nil
}

// hasOtherLines reports whether the order has lines that are left out, or are for another booking than b.
func (o *order) hasOtherLines(b *draft) bool {
	return slices.ContainsFunc(o.charges, func(c charge) bool { return c.booking != b })
}

// amountByPrices returns the amount of a booking whose order has no total.
func (r *reader) amountByPrices(o *order, b *draft, s lineSums) (int64, error) {
	if s.orderRefund > 0 && o.hasOtherLines(b) {
		return 0, fmt.Errorf("the refund of order %s may be for its lines that are left out or are for another event: give each line its own, and choose “line_paid_back” for their column", b.OrderReference)
	}
	if s.unpriced != 0 {
		r.free.Add(s.unpriced, fmt.Sprintf("it has no price, although other lines of order %s do: it counts as free", b.OrderReference))
	}
	return sum(o.charges, b) + s.fee - s.orderRefund, nil
}

// amountByTotal returns the amount of a booking whose order has a total.
func (r *reader) amountByTotal(o *order, b *draft, s lineSums) (int64, error) {
	total := o.total()
	refund := s.lineRefunds + s.orderRefund
	if !o.hasOtherLines(b) {
		return total - refund, nil
	}

	// The total also covers lines that are not in this booking. Use the sum of the booking's own prices instead, but only if the
	// prices agree with the total in one of the ways below. Otherwise the total includes a fee or discount that cannot be assigned to
	// a booking.
	ownPrices := sum(o.charges, b)
	if refund > 0 && total-refund == ownPrices {
		return ownPrices, nil // the refund accounts for the other lines
	}
	pricesAddUp := total == ownPrices || total == sum(o.charges, nil)
	if ownPrices != none && pricesAddUp {
		return ownPrices, nil
	}
	return 0, spreadsheet.NeedsMapping(r.totalHeader, "the total of order %s includes lines that are left out or are for another event, and its prices do not add up to it. To go by the prices, choose %s for the column of totals",
		b.OrderReference, spreadsheet.Choice(spreadsheet.Metadata))
}

// settleBooking sets the amounts of a booking and its tickets. With an error, it returns the row to blame.
func (r *reader) settleBooking(o *order, b *draft) (row int, _ error) {
	sums, row, err := r.sumLines(o, b)
	if err != nil {
		return row, err
	}
	if sums.currency == "" { // the lines give no amount at all
		return 0, nil
	}
	var amount int64
	if o.total() == none {
		amount, err = r.amountByPrices(o, b, sums)
	} else {
		amount, err = r.amountByTotal(o, b, sums)
	}
	if err != nil {
		return b.row, err
	}
	if amount < 0 || amount > maxAmount {
		return b.row, fmt.Errorf("the amount of order %s is negative, or more than %d in minor units", b.OrderReference, int64(maxAmount))
	}
	b.Amount = &engine.Money{Amount: amount, Currency: sums.currency}
	r.priceTickets(o, b)
	return 0, nil
}

// priceTickets spreads each line's price over its tickets. If the order cost less than its lines, all get the same discount.
func (r *reader) priceTickets(o *order, b *draft) {
	var sumOfPrices uint64
	for _, c := range o.charges {
		if c.booking == b && c.price > 0 {
			sumOfPrices = min(sumOfPrices+uint64(c.price), 1<<63)
		}
	}
	paid := min(uint64(b.Amount.Amount), sumOfPrices)
	if paid < sumOfPrices {
		r.reduced.Add(b.row, fmt.Sprintf("order %s cost less than its prices add up to, so they were reduced in proportion", b.OrderReference))
	}

	// Each line gets its share of what is still undistributed, price × paid / sumOfPrices, so that rounding loses nothing.
	for _, c := range o.charges {
		if c.booking != b || c.price == none {
			continue
		}
		var share uint64
		if c.price > 0 && uint64(c.price) <= sumOfPrices {
			hi, lo := bits.Mul64(uint64(c.price), paid)
			share, _ = bits.Div64(hi, lo, sumOfPrices)
			sumOfPrices -= uint64(c.price)
			paid -= share
		}

		// Divide the line's share among its tickets in the same way.
		for i := range c.tickets {
			each := share / uint64(c.tickets-i)
			b.Tickets[c.first+i].Amount = &engine.Money{Amount: int64(each), Currency: b.Amount.Currency}
			share -= each
		}
	}
}

// takeTotalsFromOtherSheet handles a workbook whose sheet of tickets has no column of totals. If another sheet has one, the orders'
// totals are read from there. pretix exports such workbooks, and an order's fees appear only in that total.
func (r *reader) takeTotalsFromOtherSheet() {
	if r.Has(colTotal) {
		r.totalHeader = r.Columns[r.At(colTotal)].Header
		return
	}
	i := slices.IndexFunc(r.Others, func(sheet *spreadsheet.Sheet) bool { return sheet.Has(colTotal) })
	if i < 0 {
		return
	}
	sheet := r.Others[i]
	at := sheet.At(colTotal)
	r.totalHeader = sheet.Columns[at].Header
	amounts := spreadsheet.Amounts{Decimal: r.o.Decimal}
	headerCurrency := sheet.Currency(at)

	// orderOf returns the order that a row of the other sheet is about, or nil, and the clues to the currency of its total.
	orderOf := func(row spreadsheet.Row) (*order, spreadsheet.Currencies) {
		o := r.byReference[sheet.Text(row, colOrder)]
		if o == nil || len(o.bookings) == 0 {
			return nil, spreadsheet.Currencies{Chosen: r.currency}
		}
		return o, spreadsheet.Currencies{Line: sheet.Text(row, colCurrency), Header: headerCurrency, Chosen: cmp.Or(o.charges[0].currency, r.currency), Event: r.events[o.bookings[0].EventID].currency}
	}

	// Learn the sheet's decimal mark, and then store each total in the first line of its order.
	for row := range sheet.Lines() {
		_, known := orderOf(row)
		amounts.Learn(row, at, known)
	}
	for row := range sheet.Lines() {
		if o, known := orderOf(row); o != nil && row.Cell(at) != "" {
			c := &o.charges[0]
			total, err := amounts.Read(row, at, known)
			c.currency = cmp.Or(c.currency, total.Currency)
			if err != nil || c.total != none || c.currency != total.Currency {
				r.Ask(r.Header.Number, "sheet", r.Sheet.Sheet, "%s of order %s cannot be used, or is given twice. To go by the prices, choose the sheet %s",
					sheet.Cell(row.Number, at), sheet.Text(row, colOrder), spreadsheet.Quote(r.Sheet.Sheet))
			}
			c.total = total.Amount
		}
	}

	// Of the other sheet's warnings, only those about its amounts concern the user.
	sheet.Warnings = nil
	sheet.Report(amounts.Notes()...)
	r.Warnings = append(r.Warnings, sheet.Warnings...)
	r.Warn(r.Header.Number, "the orders' totals are from column %s of sheet %s", spreadsheet.Quote(r.totalHeader), spreadsheet.Quote(sheet.Sheet))
}
