package exports

import (
	"io"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/report"
)

func capacity(n int) any {
	if n == 0 {
		return nil
	}
	return count(n)
}

// Report writes a row for each item, in all currencies. There is no row of sums, so that columns can be added up.
func Report(f Format, to io.Writer, r *report.Report) error {
	var items []report.Item
	for _, sales := range append([]report.Sales{r.Sales}, r.OtherCurrencies...) {
		if r.By == "" {
			sales.Items = []report.Item{{Figures: sales.Total}}
		}
		items = append(items, sales.Items...)
	}
	if f.Readable {
		return readableReport(f, to, r.By, items)
	}
	columns := []string{
		"key", "name", "tickets", "checked_in", "capacity", "bookings", "currency",
		"paid", "refunded", "charged_back", "net", "owed", "kept", "fees", "discounts",
	}
	layout := taxedSheet[report.Item]{
		columns:     columns,
		lastColumns: []string{"transferred"},
		amount:      taxOfItem,
		row: func(it *report.Item) ([]any, error) {
			return []any{
				it.Key, it.Name, count(it.Tickets), count(it.CheckedIn), capacity(it.Capacity), count(it.Bookings), it.Paid.Currency,
				it.Paid, it.Refunded, it.ChargedBack, it.Net, it.Owed, it.Kept, it.Fees, it.Discounts,
				engine.Money{Amount: it.Transferred.Amount, Currency: it.Paid.Currency},
			}, nil
		},
	}
	return layout.write(f, to, items)
}

func taxOfItem(it *report.Item) taxed {
	if it.Tax == nil { // unknown, not zero: a report by category, for example, does not give the tax
		return taxed{}
	}
	return taxed{it.Net.Currency, it.Net.Amount, it.Tax}
}

func Attendance(f Format, to io.Writer, a *report.Attendance) error {
	items := a.Items
	if a.By == "" {
		items = []report.AttendanceItem{{Turnout: a.Total}}
	}
	if f.Readable {
		return readableAttendance(f, to, a.By, items)
	}
	var rows [][]any
	for _, it := range items {
		rows = append(rows, []any{it.Key, it.Name, count(it.Tickets), count(it.CheckedIn), capacity(it.Capacity)})
	}
	return Rows(f, to, []string{"key", "name", "tickets", "checked_in", "capacity"}, rows)
}
