package bookinglist

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// An order has one booking for each of its events or stays. A line that is cancelled or not wanted is left out: it belongs to no
// booking, but the order's total may still include it.

const (
	none      = -1        // in place of an amount that the line does not have
	maxAmount = 1<<53 - 1 // the largest integer that is exact in JSON
)

// settle gives the bookings and their tickets their amounts.
func (r *reader) settle() {
	r.settlePrices()
	forLines := r.totalsAreForLines()
	r.takeTotalsFromOtherSheet()
	r.checkRefunds(forLines)

	// A total that belongs to a line replaces that line's price.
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

// settlePrices converts each price to that of its whole line, with fees and discounts.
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

func (o *order) total() int64 {
	if i := slices.IndexFunc(o.charges, func(c charge) bool { return c.total != none }); i >= 0 {
		return o.charges[i].total
	}
	return none
}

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

// sum adds the prices of b's charges, or of all if b is nil. The result is none if a charge has no price, and is capped at
// maxAmount+1 against overflow.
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
	lineRefunds int64
	orderRefund int64
	fee         int64 // only if the order has no total
	unpriced    int   // a line without a price, or 0; only if the order has no total
}

// sumLines counts all lines of an order that has a total. Otherwise it counts only b's lines, and subtracts each refund from its
// line's price. With an error, it returns the row to blame.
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

func (o *order) hasOtherLines(b *draft) bool {
	return slices.ContainsFunc(o.charges, func(c charge) bool { return c.booking != b })
}

func (r *reader) amountByPrices(o *order, b *draft, s lineSums) (int64, error) {
	if s.orderRefund > 0 && o.hasOtherLines(b) {
		return 0, fmt.Errorf("the refund of order %s may be for its lines that are left out or are for another event: give each line its own, and choose “line_paid_back” for their column", b.OrderReference)
	}
	if s.unpriced != 0 {
		r.free.Add(s.unpriced, fmt.Sprintf("it has no price, although other lines of order %s do: it counts as free", b.OrderReference))
	}
	return sum(o.charges, b) + s.fee - s.orderRefund, nil
}

func (r *reader) amountByTotal(o *order, b *draft, s lineSums) (int64, error) {
	total := o.total()
	refund := s.lineRefunds + s.orderRefund
	if !o.hasOtherLines(b) {
		return total - refund, nil
	}

	// The total covers other lines too. The booking's own prices count only if they agree with the total, which may include a fee
	// or discount that cannot be assigned to a booking.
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
	if sums.currency == "" {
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

	// Each line, and then each ticket, gets its share of what is still undistributed, so that rounding loses nothing.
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

		for i := range c.tickets {
			each := share / uint64(c.tickets-i)
			b.Tickets[c.first+i].Amount = &engine.Money{Amount: int64(each), Currency: b.Amount.Currency}
			share -= each
		}
	}
}

// takeTotalsFromOtherSheet is for workbooks such as pretix's, where an order's fees appear only in its total on another sheet.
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

	orderOf := func(row spreadsheet.Row) (*order, spreadsheet.Currencies) {
		o := r.byReference[sheet.Text(row, colOrder)]
		if o == nil || len(o.bookings) == 0 {
			return nil, spreadsheet.Currencies{Chosen: r.currency}
		}
		return o, spreadsheet.Currencies{Line: sheet.Text(row, colCurrency), Header: headerCurrency, Chosen: cmp.Or(o.charges[0].currency, r.currency), Event: r.events[o.bookings[0].EventID].currency}
	}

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
