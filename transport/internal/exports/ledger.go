package exports

import (
	"io"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
)

// totalColumns name the totals of a ledger, in the order of totals.
var totalColumns = []string{"paid", "refunded", "charged_back", "net", "owed", "kept"}

func totals(l *ledger.Ledger) (cells []any) {
	for _, amount := range [...]int64{l.Paid, l.Refunded, l.ChargedBack, l.Net, l.Owed, l.Kept} {
		cells = append(cells, engine.Money{Amount: amount, Currency: l.Currency})
	}
	return cells
}

// ledgerOf returns a booking's ledger, or only the share of an event if that is set. It may be nil.
func ledgerOf(b *engine.Booking, event string) *ledger.Ledger {
	if b.Ledger == nil || event == "" {
		return b.Ledger
	}
	return b.Ledger.OfEvent(event)
}

var entryColumns = append([]string{
	"booking_id", "event_id", "order_reference", "at", "type", "reason", "state", "method", "payment_id", "seller", "voucher",
	"paid_out_at", "paid_out_by", "currency", "amount",
}, totalColumns...)

// Ledgers writes the head of a sheet with a row for each entry of the bookings' ledgers, and returns a writer for them. Each row
// has what it adds to the totals, so that any selection of rows can be added up. If event is set, only its entries are written.
func Ledgers(f Format, to io.Writer, event string) (Writer[engine.Booking], error) {
	return newRows(f, to, entryColumns, func(b *engine.Booking) (all [][]any) {
		l := ledgerOf(b, event)
		if l == nil {
			return nil
		}
		for i, e := range l.Entries {
			all = append(all, append([]any{
				b.BookingID, e.EventID, b.OrderReference, timeCell(&e.At), e.Type, e.Reason, e.State, e.Method, e.PaymentID, e.Seller, e.Voucher,
				timeCell(&e.PaidOutAt), e.PaidOutBy, l.Currency, engine.Money{Amount: e.Amount, Currency: l.Currency},
			}, totals(ledger.New(l.Currency, l.Entries[i:i+1]))...))
		}
		return all
	})
}

func timeCell(t *time.Time) any {
	if t == nil || t.IsZero() {
		return nil
	}
	return t.Format(time.RFC3339Nano)
}
