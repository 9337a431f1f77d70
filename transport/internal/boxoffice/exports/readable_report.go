package exports

import (
	"cmp"
	"io"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/report"
)

// itemName returns the first cell of a row. key is empty for sales that lack the value by which the report is grouped, such as a
// voucher.
func itemName(by report.By, key, name string) any {
	switch {
	case key == "":
		return cmp.Or(name, keyNames[by].none)
	case by == report.ByPaymentMethod:
		return methodName(key)
	case by == report.ByTime:
		at, _ := time.Parse(time.RFC3339, key) // it has the offset of the event's zone
		return at
	}
	return name
}

func readableReport(f Format, to io.Writer, by report.By, items []report.Item) error {
	headings := slices.Concat([]string{keyNames[by].heading, "Tickets", "Places", "Checked in", "Orders"}, moneyHeadings, []string{"Of which fees", "Discounts"})
	layout := taxedSheet[report.Item]{
		columns:    headings,
		amountName: "Net",
		amount:     taxOfItem,
		row: func(it *report.Item) ([]any, error) {
			money := append(readableMoney(&ledger.Ledger{
				Currency: it.Paid.Currency, Paid: it.Paid.Amount, Refunded: it.Refunded.Amount, Owed: it.Owed.Amount,
				ChargedBack: it.ChargedBack.Amount, Transferred: it.Transferred.Amount, Net: it.Net.Amount, Kept: it.Kept.Amount,
			}), it.Fees, it.Discounts)
			if it.Paid.Currency == report.NoCurrency {
				clear(money)
			}
			if by == report.ByTax { // a ticket's fees may be taxed at another rate, and so belong to another row's Net
				feesCell := len(moneyHeadings)
				money[feesCell] = nil
			}
			return append([]any{itemName(by, it.Key, it.Name), count(it.Tickets), capacity(it.Capacity), count(it.CheckedIn), count(it.Bookings)}, money...), nil
		},
	}
	return layout.write(f, to, items)
}

func readableAttendance(f Format, to io.Writer, by report.By, items []report.AttendanceItem) error {
	var rows [][]any
	for _, it := range items {
		rows = append(rows, []any{itemName(by, it.Key, it.Name), count(it.Tickets), count(it.CheckedIn), capacity(it.Capacity)})
	}
	return Rows(f, to, []string{keyNames[by].heading, "Tickets", "Checked in", "Places"}, rows)
}
