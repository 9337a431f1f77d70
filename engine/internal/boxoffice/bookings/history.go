package bookings

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/history"
	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/localtime"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// This file derives a booking's history from its ledger, tickets, scans and resale listings. The history itself is not stored.

// timeline collects the items of a history. What has happened in one log entry is one item.
type timeline struct {
	history.History
	index map[itemKey]int
}

type itemKey struct {
	history.Type
	at   int64
	door string
}

// History returns the history of a booking, oldest item first. The error is ErrUnknownBooking, or the error of a failed read.
func History(ctx context.Context, ref *catalog.Event, booking uint32) (history.History, error) {
	t := &timeline{}
	if err := txn.Read(ctx, ref, func(v txn.View) error {
		if !v.Seats().BookingIsShown(v.No, booking) {
			return inventory.ErrUnknownBooking
		}
		t.History = history.History{BookingID: v.BookingID(booking), EventID: v.ID, Ended: []history.Place{}}
		t.index = map[itemKey]int{}
		money, err := billing.LoadMoney(v, booking)
		if err == nil {
			t.addSale(v, booking, money)
		}
		return err
	}); err != nil {
		return history.History{}, err
	}
	err := records.EachPart(ctx, records.Ref{Event: ref, Number: booking}, t.addTickets)
	slices.SortStableFunc(t.Items, func(a, b history.Item) int { return cmp.Or(a.At.Compare(b.At), tieBreak(a.Type)-tieBreak(b.Type)) })
	return t.History, err
}

// tieBreak orders the items of one millisecond: the cancellation of an event comes before that of its booking, and that before a payout.
func tieBreak(kind history.Type) int {
	return slices.Index([]history.Type{history.EventCancelled, history.Cancelled, history.KeptRefunded, history.PaidOut}, kind)
}

// item returns the item of a type at a time, and adds it if it is new. It is valid until the next call.
func (t *timeline) item(kind history.Type, at time.Time, door string) *history.Item {
	k := itemKey{kind, at.UnixMilli(), door}
	i, known := t.index[k]
	if !known {
		i = len(t.Items)
		t.index[k] = i
		t.Items = append(t.Items, history.Item{Type: kind, At: at.UTC(), Door: door})
	}
	return &t.Items[i]
}

func (t *timeline) logged(kind history.Type, at int64) *history.Item {
	return t.item(kind, localtime.FromLog(at), "")
}

// addSale adds what belongs to the booking as a whole.
func (t *timeline) addSale(v txn.View, booking uint32, money *account.Booking) {
	b := v.Inventory().Booking(booking)
	order := v.Office.Order(v.No, booking)
	if order.Imported {
		t.logged(history.Booked, order.BookedAt)
		t.logged(history.Imported, b.BookedAt)
	} else {
		t.logged(history.Booked, b.BookedAt).By = v.Office.Seller(v.No, booking)
	}
	statement := money.Statement()
	if statement.Ledger != nil {
		t.addLedger(money, statement.Ledger)
	}
	if b.State == inventory.BookingCancelled {
		t.logged(history.Cancelled, b.CancelledAt)
	}
	for i := range money.Payments {
		for _, c := range money.Corrections(&money.Payments[i]) {
			it := t.logged(history.TenderCorrected, c.At)
			it.Method, it.By = c.Method, c.By
		}
	}
	for _, d := range statement.Disputes {
		disputed := payment.Money{Amount: d.Amount, Currency: money.Currency()}
		opened := t.logged(history.Disputed, d.OpenedAt)
		opened.Reason = d.Reason
		opened.Disputed = new(disputed)
		if outcome, closed := typeByDisputeStatus[d.Status]; closed {
			t.logged(outcome, d.ClosedAt).Disputed = new(disputed)
		}
	}
}

var typeByDisputeStatus = map[dispute.Status]history.Type{dispute.Won: history.DisputeWon, dispute.Lost: history.DisputeLost}

// addLedger adds the amounts of the ledger's entries to the items that caused them.
func (t *timeline) addLedger(money *account.Booking, l *ledger.Ledger) {
	// add adds an entry to one of an item's sums. The item names a payment method only if all its entries agree on it.
	add := func(it *history.Item, sum **payment.Money, e *ledger.Entry) {
		if first := it.Paid == nil && it.Refunded == nil && it.Owed == nil && it.Kept == nil; first {
			it.Method = e.Method
		} else if it.Method != e.Method {
			it.Method = ""
		}
		*sum = &payment.Money{Amount: cmp.Or(*sum, &payment.Money{}).Amount + e.Amount, Currency: l.Currency}
	}
	sale := money.Sale()
	unspent := unspentPayments(money)
	for _, e := range l.Entries {
		// Decide which item the entry belongs to.
		kind := typeByReason[e.Reason]
		switch {
		case kind == "" || e.At.IsZero() || e.Type == ledger.Chargeback || e.Type == ledger.ChargebackReversal:
			continue // disputes have items of their own, and refunds by older releases have no time
		case kind != history.Booked && slices.Contains(unspent, e.PaymentID):
			kind = history.Returned
			if e.Type == ledger.Payment {
				continue
			}
		case kind == history.TicketsCancelled && sale.Cancelled && e.At.UnixMilli() == sale.CancelledAt:
			kind = history.Cancelled
		}

		// Add its amount to the right sum. A payout by hand is an item of its own.
		switch it := t.item(kind, e.At, ""); {
		case e.Type == ledger.Kept: // even if it was refunded or charged back later
			add(it, &it.Kept, &e)
		case e.State == ledger.Cancelled:
		case e.State == ledger.Owed:
			add(it, &it.Owed, &e)
		case e.Type == ledger.Payment:
			add(it, &it.Paid, &e)
			it.By = e.Seller
		case e.Type == ledger.Refund:
			add(it, &it.Refunded, &e)
		}
		if !e.PaidOutAt.IsZero() {
			it := t.item(history.PaidOut, e.PaidOutAt, "")
			e.Method = cmp.Or(e.PaidOutWith, e.Method)
			add(it, &it.Refunded, &e)
			it.By = e.PaidOutBy
		}
	}
}

var typeByReason = map[ledger.Reason]history.Type{
	ledger.Sale: history.Booked, ledger.Move: history.Moved, ledger.Cancellation: history.TicketsCancelled, ledger.Resale: history.Resold,
	ledger.Waived: history.KeptRefunded,
}

// unspentPayments returns the ids of the payments for moves that were not made.
func unspentPayments(money *account.Booking) (ids []string) {
	for _, p := range money.Payments {
		if !p.Spent && p.Entry.PaymentID != "" {
			ids = append(ids, p.Entry.PaymentID)
		}
	}
	return ids
}

var typeByScan = map[boxoffice.ScanKind]history.Type{boxoffice.ScanEntry: history.CheckedIn, boxoffice.ScanExit: history.CheckedOut, boxoffice.ScanDuplicate: history.ScannedTwice}

// addTickets adds what has happened in one event of the booking.
func (t *timeline) addTickets(v txn.View, booking uint32) error {
	tickets, err := billing.Tickets(v, booking)
	if err != nil {
		return err
	}
	b := v.Inventory().Booking(booking)
	if counter := billing.TermsOfSale(v, booking).Counter; counter != nil {
		sale := &t.Items[0] // addSale begins with it
		sale.WaivedFees = append(sale.WaivedFees, counter.Waived...)
		slices.Sort(sale.WaivedFees)
		sale.WaivedFees = slices.Compact(sale.WaivedFees)
	}
	addPlace := func(it *history.Item, seat uint32) { it.Places = append(it.Places, historyPlace(v, seat)) }
	for _, one := range tickets.List {
		if one.ReissuedAt != 0 {
			addPlace(t.logged(history.Reissued, one.ReissuedAt), one.Seat)
		}
		for _, scan := range v.Office.ScansOf(boxoffice.TicketRef{Event: v.No, Booking: booking, Code: one.Key}) {
			addPlace(t.item(typeByScan[scan.Kind], localtime.FromLog(scan.At), scan.Door), one.Seat)
		}
		if one.Ended || b.State == inventory.BookingCancelled {
			t.Ended = append(t.Ended, historyPlace(v, one.Seat))
		}
	}
	for _, r := range v.Office.Resales(v.No, booking) {
		addPlace(t.logged(history.Listed, r.GivenAt), r.Seat)
		switch r.Status {
		case boxoffice.ResaleSold:
			addPlace(t.logged(history.Resold, r.EndedAt), r.Seat)
		case boxoffice.ResaleTakenBack:
			addPlace(t.logged(history.Withdrawn, r.EndedAt), r.Seat)
		}
	}

	// The event's cancellation is shown only if it affected this booking.
	end := v.Seats().NightOf(v.No, booking).End
	c := v.Office.Cancellation(v.No)
	hadNight := end == 0 || end == shard.NightCalledOff
	wasBooked := b.State == inventory.BookingBooked || c.At <= b.CancelledAt
	if c.At != 0 && hadNight && wasBooked {
		t.logged(history.EventCancelled, c.At).Reason = c.Reason
	}
	return nil
}

func historyPlace(v txn.View, seat uint32) history.Place {
	if _, _, inArea := inventory.SplitCode(seat); inArea {
		return history.Place{EventID: v.ID, AreaID: v.PlaceID(seat)}
	}
	return history.Place{EventID: v.ID, SeatID: v.PlaceID(seat)}
}
