package bookinglist

import (
	"cmp"
	"fmt"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// This file works out the currency of the amounts in a spreadsheet of bookings. The clues are a line's currency column, a sign or code
// in a column's header, the user's choice, and the currency of the line's event.

// ParseAmount reads a single amount as a file may have it, such as "1.234,50 €" or "₩55,000". currency is the event's, and may be
// empty. It decides what a shared sign or a bare number means. An amount that would have to be rounded is an error.
func ParseAmount(text, currency string) (engine.Money, error) {
	return spreadsheet.ParseAmount(text, spreadsheet.Currencies{Event: currency})
}

// findCurrencies reads the currency in each money column's header. Unless the user has chosen a currency, the first that is found
// becomes the default.
func (r *reader) findCurrencies() {
	r.currency = r.o.Currency
	for _, field := range moneyFields {
		for _, at := range r.All(field) {
			r.currencies[at] = r.Currency(at)
			r.currency = cmp.Or(r.currency, r.currencies[at])
		}
	}
}

// currenciesOf returns what is known about the currency of a line's amounts, apart from their headers.
func (r *reader) currenciesOf(row spreadsheet.Row) spreadsheet.Currencies {
	c := spreadsheet.Currencies{Line: r.Text(row, colCurrency), Chosen: r.currency}
	name, _ := r.performanceOf(row)
	if p := r.performances[name]; p != nil && p.event != nil {
		c.Event = p.event.currency
	} else if e := r.events[r.o.EventID]; e != nil { // the line is left out, but its order's total may include it
		c.Event = e.currency
	}
	return c
}

// learnAmounts detects the file's decimal mark for each currency. matchEvents must have run.
func (r *reader) learnAmounts() {
	if len(r.currencies) == 0 {
		return
	}
	for row := range r.Lines() {
		if row.Flaw != "" {
			continue
		}
		c := r.currenciesOf(row)
		for at, header := range r.currencies {
			c.Header = header
			r.amounts.Learn(row, at, c)
		}
	}
}

// checkCurrency warns of a booking in another currency than its event's.
func (r *reader) checkCurrency(b *draft) {
	if own := r.events[b.EventID].currency; own != "" && b.Amount != nil && b.Amount.Currency != own {
		r.foreign.Add(b.row, fmt.Sprintf("order %s is in %s, but the event's currency is %s: the amount is not converted", b.OrderReference, b.Amount.Currency, own))
	}
}
