package exports

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/tax"
)

// taxed is an amount with the tax in it. The zero value stands for an amount whose tax is unknown, and has empty cells.
type taxed struct {
	currency string
	gross    int64
	tax      *tax.Breakdown // nil if the amount contains no tax
}

func taxOfLedger(l *ledger.Ledger) taxed {
	if l == nil {
		return taxed{}
	}
	return taxed{l.Currency, l.Net, l.Tax}
}

func taxOfTicket(t *engine.Ticket) taxed {
	if t.Price == nil {
		return taxed{}
	}
	return taxed{t.Price.Currency, t.Price.Amount, t.Tax}
}

var taxColumns = []string{"tax", "without_tax", "tax_rates"}

func taxHeadings(of string) []string {
	return []string{"Tax in " + of, of + " without tax", "Tax rates in " + of}
}

func (t taxed) money(amount int64) engine.Money {
	return engine.Money{Amount: amount, Currency: t.currency}
}

func (t taxed) rates() []tax.Item {
	if t.tax == nil {
		return nil
	}
	return t.tax.Rates
}

const (
	forPeople       = true
	forApplications = false
)

// addTo adds the cells for taxColumns. An amount without tax fills them too, so that the columns can be added up.
func (t taxed) addTo(s *sheet, readable bool) {
	switch {
	case t.currency == "":
		s.skip(len(taxColumns))
	case len(t.rates()) == 0:
		s.add(t.money(0), t.money(t.gross), nil)
	case readable:
		s.add(t.money(t.tax.Amount), t.money(t.tax.Net), t.ratesText())
	default:
		s.add(t.money(t.tax.Amount), t.money(t.tax.Net), jsonCell(t.tax.Rates))
	}
}

func (t taxed) ratesText() string {
	var rates []string
	for _, it := range t.tax.Rates {
		rates = append(rates, fmt.Sprintf("%s: %s on %s", report.TaxKey(it.Key), majorUnits(t.money(it.Amount)), majorUnits(t.money(it.Base))))
	}
	return strings.Join(rates, ", ")
}

// maxRateColumns is how many tax rates can have columns of their own. A report by tax has a row for each rate, so without a limit
// its size would be quadratic in the number of rates.
const maxRateColumns = 50

// taxedSheet is a sheet with a row for each item, and columns for the tax included in one of the item's amounts.
type taxedSheet[T any] struct {
	columns     []string
	lastColumns []string // these follow the tax, because new columns go at the end
	amountName  string   // the name of the taxed amount in readable headings
	amount      func(*T) taxed
	row         func(*T) ([]any, error)
}

// write gives a readable sheet two more columns for each tax rate, or no tax columns if no item has tax.
func (s taxedSheet[T]) write(f Format, to io.Writer, items []T) error {
	taxHeads := taxColumns
	rates := []tax.Key(nil)
	if f.Readable {
		taxHeads, rates = s.headings(items)
	}
	return rowsOf(f, to, slices.Concat(s.columns, taxHeads, s.lastColumns), items, func(out *sheet, item *T) error {
		row, err := s.row(item)
		if err != nil {
			return err
		}

		out.add(row[:len(s.columns)]...)
		amount := s.amount(item)
		if taxHeads != nil {
			amount.addTo(out, f.Readable)
		}

		for _, rate := range rates {
			if at := slices.IndexFunc(amount.rates(), func(it tax.Item) bool { return it.Key == rate }); at >= 0 {
				out.add(amount.money(amount.tax.Rates[at].Base), amount.money(amount.tax.Rates[at].Amount))
			} else {
				out.skip(2)
			}
		}
		return out.row(row[len(s.columns):]...)
	})
}

// headings returns the headings for the items' tax, and the rates that have columns of their own.
func (s taxedSheet[T]) headings(items []T) (headings []string, rates []tax.Key) {
	seen := make(map[tax.Key]bool)
	for i := range items {
		for _, it := range s.amount(&items[i]).rates() {
			seen[it.Key] = true
		}
	}
	if len(seen) == 0 {
		return nil, nil
	}
	headings = taxHeadings(s.amountName)
	if len(seen) <= maxRateColumns {
		rates = slices.SortedFunc(maps.Keys(seen), tax.Key.Compare)
	}
	for _, k := range rates {
		headings = append(headings, report.TaxKey(k)+": base", report.TaxKey(k)+": tax")
	}
	return headings, rates
}
