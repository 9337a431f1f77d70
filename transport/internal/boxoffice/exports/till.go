package exports

import (
	"io"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/till"
)

// spanCells writes times with full precision, so that the same period can be queried again.
func spanCells(s till.Span) []any {
	cells := []any{s.Seller, nil, s.To.Format(time.RFC3339Nano)}
	if !s.From.IsZero() {
		cells[1] = s.From.Format(time.RFC3339Nano)
	}
	return cells
}

func withAmounts(cells []any, currency string, amounts ...int64) []any {
	cells = append(cells, currency)
	for _, amount := range amounts {
		cells = append(cells, engine.Money{Amount: amount, Currency: currency})
	}
	return cells
}

func taxOfTillItem(it *till.Item) taxed { return taxed{it.Currency, it.Net, it.Tax} }

func taxOfTillEntry(e *till.Entry) taxed { return taxed{e.Currency, e.Amount, e.Tax} }

func TillItems(f Format, to io.Writer, r *till.Report) error {
	columns := []string{"seller", "from", "to", "method", "tickets", "currency", "paid", "paid_out", "net"}
	layout := taxedSheet[till.Item]{
		columns: columns,
		amount:  taxOfTillItem,
		row: func(it *till.Item) ([]any, error) {
			return withAmounts(append(spanCells(r.Span), it.Method, count(it.Tickets)), it.Currency, it.Paid, it.PaidOut, it.Net), nil
		},
	}
	return layout.write(f, to, r.Items)
}

func TillEntries(f Format, to io.Writer, r *till.Report) error {
	columns := []string{"seller", "at", "type", "booking_id", "event_id", "method", "tickets", "currency", "amount"}
	layout := taxedSheet[till.Entry]{
		columns: columns,
		amount:  taxOfTillEntry,
		row: func(e *till.Entry) ([]any, error) {
			return withAmounts([]any{r.Seller, timeCell(&e.At), e.Type, e.BookingID, e.EventID, e.Method, count(e.Tickets)}, e.Currency, e.Amount), nil
		},
	}
	return layout.write(f, to, r.Entries)
}

type balance struct {
	*till.Closing
	*till.Balance
}

func balancesOf(all []till.Closing) (list []balance) {
	for i := range all {
		for j := range all[i].Items {
			list = append(list, balance{&all[i], &all[i].Items[j]})
		}
	}
	return list
}

func taxOfBalance(b *balance) taxed {
	if b.TaxOmitted {
		return taxed{}
	}
	return taxed{b.Currency, b.Paid - b.PaidOut, b.Tax}
}

func TillClosings(f Format, to io.Writer, all []till.Closing) error {
	columns := []string{
		"seller", "from", "to", "closed_at", "closed_by", "reason", "method", "currency", "float", "paid", "paid_out", "expected", "counted", "difference",
	}
	layout := taxedSheet[balance]{
		columns: columns,
		amount:  taxOfBalance,
		row: func(b *balance) ([]any, error) {
			cells := append(spanCells(b.Span), timeCell(&b.ClosedAt), b.ClosedBy, b.Reason, b.Method)
			return withAmounts(cells, b.Currency, b.Float, b.Paid, b.PaidOut, b.Expected, b.Counted, b.Difference), nil
		},
	}
	return layout.write(f, to, balancesOf(all))
}
