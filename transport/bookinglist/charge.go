package bookinglist

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

var moneyFields = []int{colUnitPrice, colPrice, colLineTotal, colTotal, colFee, colDiscount, colRefunded, colLineRefunded, colOrderRefunded}

// A charge is what a line says about money, in minor units.
type charge struct {
	row int

	booking *draft // nil if the line is left out
	first   int    // index in the booking's tickets
	tickets int    // 0 for a product that admits nobody, such as a programme
	count   int
	what    string // the product and area, which identify lines whose prices can be compared

	currency    string
	price       int64 // the price as the file gives it, until settlePrices makes it the whole line's; may be none
	total       int64 // may be none
	from        int   // the field that price was read from
	change      int64 // the fees less the discounts
	refund      int64
	orderRefund int64
	fee         int64 // the fee for the booking, not for a ticket
}

func (r *reader) readCharge(row spreadsheet.Row, c *charge) error {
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

	// The fee is in minor units if the cell "price" equals c.price. A price of 0 shows nothing, so the kind of file decides: CSV
	// has no sheet name.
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
