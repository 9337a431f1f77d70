package exports

import (
	"cmp"
	"io"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/till"
)

func (n *Names) TillEntries(f Format, to io.Writer, r *till.Report) error {
	headings := []string{"Time", "Order", "Entry", "Event", "Event date", "Tickets", "Payment", "Amount", "Currency", "Till", "Time zone"}
	layout := taxedSheet[till.Entry]{
		columns:    headings,
		amountName: "Amount",
		amount:     taxOfTillEntry,
		row: func(entry *till.Entry) ([]any, error) {
			e := n.event(entry.EventID)
			order := n.order(entry.BookingID)
			return []any{
				entry.At.In(e.zone), order.code, cmp.Or(tillEntryNames[entry.Type], capitalized(entry.Type)), e.name, e.when, count(entry.Tickets),
				methodName(entry.Method), engine.Money{Amount: entry.Amount, Currency: entry.Currency}, entry.Currency, r.Seller, e.zone.String(),
			}, n.err
		},
	}
	return layout.write(f, to, r.Entries)
}

func ReadableTillItems(f Format, to io.Writer, r *till.Report, zone *time.Location) error {
	headings := []string{"Till", "From", "To", "Payment", "Tickets sold", "Currency", "Taken", "Paid out", "Net", "Time zone"}
	layout := taxedSheet[till.Item]{
		columns:    headings,
		amountName: "Net",
		amount:     taxOfTillItem,
		row: func(it *till.Item) ([]any, error) {
			cells := []any{r.Seller, localCell(&r.From, zone), r.To.In(zone), methodName(it.Method), count(it.Tickets)}
			return append(withAmounts(cells, it.Currency, it.Paid, it.PaidOut, it.Net), zone.String()), nil
		},
	}
	return layout.write(f, to, r.Items)
}

func ReadableTillClosings(f Format, to io.Writer, all []till.Closing, zone *time.Location) error {
	headings := []string{
		"Till", "From", "To", "Payment", "Currency", "Opening float", "Taken", "Paid out", "Expected", "Counted", "Difference", "Closed by", "Reason", "Time zone",
	}
	layout := taxedSheet[balance]{
		columns:    headings,
		amountName: "Revenue",
		amount:     taxOfBalance,
		row: func(b *balance) ([]any, error) {
			cells := []any{b.Seller, localCell(&b.From, zone), b.To.In(zone), methodName(b.Method)}
			return append(withAmounts(cells, b.Currency, b.Float, b.Paid, b.PaidOut, b.Expected, b.Counted, b.Difference), b.ClosedBy, b.Reason, zone.String()), nil
		},
	}
	return layout.write(f, to, balancesOf(all))
}
