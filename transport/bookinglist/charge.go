package bookinglist

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// This file reads the amounts of one line in a spreadsheet of bookings. The col constants are fields, that is, meanings that a column
// can have. money.go later turns the amounts of all lines of an order into those of its bookings and tickets.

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
