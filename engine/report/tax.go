package report

import (
	"cmp"
	"slices"

	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
)

// TaxKey returns the key of a rate's item in a report ByTax, such as "VAT 7% included" or "Sales tax 8.875% added".
func TaxKey(k tax.Key) string {
	if k.Included {
		return k.Name + " " + k.Percent.String() + "% included"
	}
	return k.Name + " " + k.Percent.String() + "% added"
}

// taxSums holds the tax of each heading. Tax is kept apart from the other sums, and untaxed money is derived as the rest of a
// sum, so that bookings without tax cost nothing.
type taxSums map[heading]*tax.Breakdown

func (all *taxSums) add(h heading, more *tax.Breakdown, sign int64) {
	sum := (*all)[h]
	if sum == nil {
		if *all == nil {
			*all = make(taxSums)
		}
		sum = new(tax.Breakdown)
		(*all)[h] = sum
	}
	sum.Add(more, sign)
}

func (all taxSums) size() (n int) {
	for _, sum := range all {
		n += 2 + cap(sum.Rates)/2
	}
	return n
}

func (a *adder) addTax(b *booking) {
	l := b.ledger
	a.taxes.add(heading{currency: l.Currency}, l.Tax, 1)
	for i := range l.Entries {
		if e := &l.Entries[i]; e.Tax != nil {
			a.taxes.add(heading{ByPaymentMethod, e.Method, l.Currency}, e.Tax, e.Sign())
			a.taxes.add(heading{BySeller, e.Seller, l.Currency}, e.Tax, e.Sign())
			a.taxes.add(heading{ByDay, a.dayOf(cmp.Or(e.At, b.sale().At)), l.Currency}, e.Tax, e.Sign())
			a.addMoneyByRate(e, l.Currency)
		}
	}
	a.countTicketsByRate(b)
}

// countTicketsByRate counts each ticket under its first rate, but leaves its money to addMoneyByRate.
func (a *adder) countTicketsByRate(b *booking) {
	var rates []tax.Item
	charges := b.Detail.Charges
	for i, counts := range a.tickets {
		t, _ := b.ticket(i)
		hasNewType := i == 0 || t.Type != b.Detail.Tickets[i-1].Type
		if hasNewType {
			// Find the type's rates by pricing a sample ticket. Any price but 0 will do.
			const samplePrice = 1
			sample := charges.TicketLines(nil, samplePrice, t.Type)[0]
			rates = charges.Total(sample).Rates
		}
		if len(rates) > 0 {
			counts.Figures = account.Figures{}
			a.addItem(heading{ByTax, a.taxKey(rates[0].Key), b.ledger.Currency}, &counts)
		}
	}
}

func (a *adder) addTaxByVoucher(b *booking, figures []account.TicketFigures, hasOneVoucher bool) {
	l := b.ledger
	if hasOneVoucher {
		a.taxes.add(heading{ByVoucher, b.Detail.Voucher, l.Currency}, l.Tax, 1)
		return
	}
	for i, share := range account.DivideTax(l.Tax, figures) {
		a.taxes.add(heading{ByVoucher, b.Detail.Tickets[i].Voucher, l.Currency}, &share, 1)
	}
}

// addMoneyByRate adds an entry's money to the item of each of its rates. Rates that apply together each count their common base,
// so TaxOverlap subtracts the excess.
func (a *adder) addMoneyByRate(e *ledger.Entry, currency string) {
	overlap := e.Tax.Net - e.Tax.Untaxed
	for _, it := range e.Tax.Rates {
		a.add(heading{ByTax, a.taxKey(it.Key), currency}, &sums{Figures: account.FiguresOfEntry(e, it.Base+it.Amount)})
		overlap -= it.Base
	}
	a.add(heading{ByTax, TaxOverlap, currency}, &sums{Figures: account.FiguresOfEntry(e, overlap)})
}

func (a *adder) taxKey(k tax.Key) string {
	key, known := a.taxKeys[k]
	if !known {
		if a.taxKeys == nil {
			a.taxKeys = make(map[tax.Key]string)
		}
		key = TaxKey(k)
		a.taxKeys[k] = key
	}
	return key
}

func (r *row) addTax(more *tax.Breakdown) {
	if more == nil {
		return
	}
	if r.tax == nil {
		r.tax = new(tax.Breakdown)
	}
	r.tax.Add(more, 1)
}

// addTax adds one tax sum of tally t. It can add a row, because a tax adjustment may be all that happened on a day.
func (s *sheet) addTax(t *tally, h heading, sum *tax.Breakdown) {
	if h.by == "" {
		s.total.addTax(sum)
		h.by = ByEvent
		h.key = t.id
	}
	hasTaxedMoney := len(sum.Rates) > 0 || sum.Net != sum.Untaxed
	if h.by == s.by && hasTaxedMoney {
		s.row(h.key).addTax(sum)
	}
}

func (s *sheet) completeRates() {
	for _, it := range cmp.Or(s.total.tax, &tax.Breakdown{}).Rates {
		s.row(TaxKey(it.Key)).tax = &tax.Breakdown{Net: it.Base, Amount: it.Amount, Gross: it.Base + it.Amount, Rates: []tax.Item{it}}
	}
	if r := s.byKey[TaxOverlap]; r != nil {
		r.tax = &tax.Breakdown{Net: r.Net(), Gross: r.Net()}
		r.name = "Counted under several taxes"
	}
	untaxed := s.total.sums
	for _, r := range s.rows {
		untaxed.addTimes(&r.sums, -1)
	}
	if untaxed != (sums{}) {
		s.row("").sums = untaxed
	}
}

// taxOf returns Figures.Tax. A ledger does not say which ticket a tax is for, so groupings by ticket have it only in their total.
func (s *sheet) taxOf(r *row) *tax.Breakdown {
	if s.total.tax == nil {
		return nil
	}
	isByTicket := slices.Contains([]By{ByCategory, BySection, ByTicketType, ByChannel}, s.by)
	if isByTicket && r != &s.total {
		return nil
	}
	return tax.Sum(r.Net(), cmp.Or(r.tax, &tax.Breakdown{}))
}
