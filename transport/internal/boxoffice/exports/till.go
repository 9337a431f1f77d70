package exports

import (
	"io"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/till"
)

// spanCells returns the cells seller, from and to. The times have full precision, so that the same period can be queried again.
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

// TillItems writes a row for each payment method and currency of a till's report.
func TillItems(f Format, to io.Writer, r *till.Report) error {
	var rows [][]any
	for _, it := range r.Items {
		rows = append(rows, withAmounts(append(spanCells(r.Span), it.Method, count(it.Tickets)), it.Currency, it.Paid, it.PaidOut, it.Net))
	}
	return Rows(f, to, []string{"seller", "from", "to", "method", "tickets", "currency", "paid", "paid_out", "net"}, rows)
}

// TillEntries writes a row for each payment and payout of a till's report.
func TillEntries(f Format, to io.Writer, r *till.Report) error {
	var rows [][]any
	for _, e := range r.Entries {
		rows = append(rows, withAmounts([]any{r.Seller, timeCell(&e.At), e.Type, e.BookingID, e.EventID, e.Method, count(e.Tickets)}, e.Currency, e.Amount))
	}
	return Rows(f, to, []string{"seller", "at", "type", "booking_id", "event_id", "method", "tickets", "currency", "amount"}, rows)
}

// TillClosings writes a row for each payment method and currency of each closing of a till.
func TillClosings(f Format, to io.Writer, all []till.Closing) error {
	var rows [][]any
	for _, c := range all {
		for _, b := range c.Items {
			cells := append(spanCells(c.Span), timeCell(&c.ClosedAt), c.ClosedBy, c.Reason, b.Method)
			rows = append(rows, withAmounts(cells, b.Currency, b.Float, b.Paid, b.PaidOut, b.Expected, b.Counted, b.Difference))
		}
	}
	return Rows(f, to, []string{
		"seller", "from", "to", "closed_at", "closed_by", "reason", "method", "currency", "float", "paid", "paid_out", "expected", "counted", "difference",
	}, rows)
}
