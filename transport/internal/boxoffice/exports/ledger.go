package exports

import (
	"io"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
)

// owed is the refunds that the shop or an earlier system has yet to pay out. kept is the money that was paid for cancelled
// tickets and not refunded.
var totalColumns = []string{"paid", "refunded", "charged_back", "net", "owed", "kept"}

func addTotals(s *sheet, l *ledger.Ledger) {
	addAmounts(s, l.Currency, l.Paid, l.Refunded, l.ChargedBack, l.Net, l.Owed, l.Kept)
}

func addAmounts(s *sheet, currency string, amounts ...int64) {
	for _, amount := range amounts {
		s.add(engine.Money{Amount: amount, Currency: currency})
	}
}

func addTaxAndTransferred(s *sheet, l *ledger.Ledger) {
	taxOfLedger(l).addTo(s, forApplications)
	if l == nil {
		s.skip(1)
		return
	}
	addAmounts(s, l.Currency, l.Transferred)
}

// ledgerOf returns one event's share of a ledger, or all of it if event is empty. The result may be nil.
func ledgerOf(b *engine.Booking, event string) *ledger.Ledger {
	if b.Ledger == nil || event == "" {
		return b.Ledger
	}
	return b.Ledger.OfEvent(event)
}

var entryColumns = slices.Concat([]string{
	"booking_id", "event_id", "order_reference", "at", "type", "reason", "state", "method", "payment_id", "seller", "voucher",
	"paid_out_at", "paid_out_by", "currency", "amount",
}, totalColumns, []string{"at_local", "paid_out_local", "paid_out_with"}, taxColumns, []string{"transferred"})

// Ledgers returns a writer of a row for each ledger entry. Each row has what it adds to the totals, so that any selection of rows
// can be added up.
func Ledgers(f Format, to io.Writer, s Selection) (Writer[engine.Booking], error) {
	times := newVenueTimes(s)
	return newRows(f, to, entryColumns, func(out *sheet, b *engine.Booking) error {
		share := ledgerOf(b, s.EventID)
		if share == nil {
			return nil
		}
		for i := range share.Entries {
			entry := &share.Entries[i]
			zone, err := times.zone(entry.EventID)
			if err != nil {
				return err
			}

			single := ledger.New(share.Currency, share.Entries[i:i+1])
			out.add(
				b.BookingID, entry.EventID, b.OrderReference, timeCell(&entry.At), entry.Type, entry.Reason, entry.State, entry.Method, entry.PaymentID, entry.Seller, entry.Voucher,
				timeCell(&entry.PaidOutAt), entry.PaidOutBy, share.Currency, engine.Money{Amount: entry.Amount, Currency: share.Currency},
			)
			addTotals(out, single)
			out.add(localText(&entry.At, zone), localText(&entry.PaidOutAt, zone), entry.PaidOutWith)
			addTaxAndTransferred(out, single)
			if err := out.row(); err != nil {
				return err
			}
		}
		return nil
	})
}
