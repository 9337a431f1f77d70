package bookinglist

import (
	"cmp"
	"fmt"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// ParseAmount reads a single amount as a file may have it, such as "1.234,50 €" or "₩55,000". currency is the event's, and may be
// empty. It decides what a shared sign or a bare number means. An amount that would have to be rounded is an error.
func ParseAmount(text, currency string) (engine.Money, error) {
	return spreadsheet.ParseAmount(text, spreadsheet.Currencies{Event: currency})
}

// findCurrencies reads the currencies in the headers. Unless the user has chosen one, the first becomes the default.
func (r *reader) findCurrencies() {
	r.currency = r.o.Currency
	for _, field := range moneyFields {
		for _, at := range r.All(field) {
			r.currencies[at] = r.Currency(at)
			r.currency = cmp.Or(r.currency, r.currencies[at])
		}
	}
}

func (r *reader) currenciesOf(row spreadsheet.Row) spreadsheet.Currencies {
	clues := spreadsheet.Currencies{Line: r.Text(row, colCurrency), Chosen: r.currency}

	name, _ := r.performanceOf(row)
	if performance := r.performances[name]; performance != nil && performance.event != nil {
		clues.Event = performance.event.currency
	} else if chosenEvent := r.events[r.o.EventID]; chosenEvent != nil { // the line is left out, but its order's total may include it
		clues.Event = chosenEvent.currency
	}
	return clues
}

// learnAmounts detects the decimal mark for each currency. The lines must already be matched to their events, whose currency is a clue.
func (r *reader) learnAmounts() {
	if len(r.currencies) == 0 {
		return
	}
	for row := range r.Lines() {
		if row.Flaw != "" {
			continue
		}
		clues := r.currenciesOf(row)
		for at, header := range r.currencies {
			clues.Header = header
			r.amounts.Learn(row, at, clues)
		}
	}
}

func (r *reader) checkCurrency(b *draft) {
	if own := r.events[b.EventID].currency; own != "" && b.Amount != nil && b.Amount.Currency != own {
		r.foreign.Add(b.row, fmt.Sprintf("order %s is in %s, but the event's currency is %s: the amount is not converted", b.OrderReference, b.Amount.Currency, own))
	}
}
