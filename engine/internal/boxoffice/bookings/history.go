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

// tieBreak orders the items of one millisecond. Types that are not listed come first.
func tieBreak(kind history.Type) int {
	return slices.Index([]history.Type{history.EventCancelled, history.Cancelled, history.KeptRefunded, history.PaidOut}, kind)
}

// item finds or adds an item. The result is valid until the next call.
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

func (t *timeline) addSale(v txn.View, booking uint32, money *account.Booking) {
	record := v.Inventory().Booking(booking)
	order := v.Office.Order(v.No, booking)
	if order.Imported {
		t.logged(history.Booked, order.BookedAt)
		t.logged(history.Imported, record.BookedAt)
	} else {
		t.logged(history.Booked, record.BookedAt).By = v.Office.Seller(v.No, booking)
	}
	statement := money.Statement()
	if statement.Ledger != nil {
		t.addLedger(money, statement.Ledger)
	}
	if record.State == inventory.BookingCancelled {
		t.logged(history.Cancelled, record.CancelledAt)
	}
	for i := range money.Payments {
		for _, c := range money.Corrections(&money.Payments[i]) {
			item := t.logged(history.TenderCorrected, c.At)
			item.Method, item.By = c.Method, c.By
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

func (t *timeline) addLedger(money *account.Booking, l *ledger.Ledger) {
	// An item names a payment method only if all its entries agree on it.
	add := func(item *history.Item, sum **payment.Money, entry *ledger.Entry) {
		if isFirstEntry := cmp.Or(item.Paid, item.Refunded, item.Owed, item.Kept) == nil; isFirstEntry {
			item.Method = entry.Method
		} else if item.Method != entry.Method {
			item.Method = ""
		}
		*sum = &payment.Money{Amount: cmp.Or(*sum, &payment.Money{}).Amount + entry.Amount, Currency: l.Currency}
	}
	sale := money.Sale()
	unspent := unspentPayments(money)
	paidAt := surchargeTimes(money)
	for _, entry := range l.Entries {
		kind := itemTypeOf(&entry, sale, unspent)
		if kind == "" {
			continue
		}
		if at, hasSurcharge := paidAt[entry.At.UnixMilli()]; hasSurcharge && kind == history.Moved {
			entry.At = at
		}

		switch item := t.item(kind, entry.At, ""); {
		case entry.Type == ledger.Kept: // even if it was refunded or charged back later
			add(item, &item.Kept, &entry)
		case entry.State == ledger.Cancelled:
		case entry.State == ledger.Owed:
			add(item, &item.Owed, &entry)
		case entry.Type == ledger.Payment:
			add(item, &item.Paid, &entry)
			item.By = entry.Seller
		case entry.Type == ledger.Refund:
			add(item, &item.Refunded, &entry)
		}
		if !entry.PaidOutAt.IsZero() {
			item := t.item(history.PaidOut, entry.PaidOutAt, "")
			entry.Method = cmp.Or(entry.PaidOutWith, entry.Method)
			add(item, &item.Refunded, &entry)
			item.By = entry.PaidOutBy
		}
	}
}

// surchargeTimes maps the time of each move with a surcharge to the time of its payment. A later log entry makes the move, once
// the payment is captured.
func surchargeTimes(money *account.Booking) map[int64]time.Time {
	payments := make(map[uint32]time.Time)
	for _, p := range money.Payments[1:] {
		payments[p.Number] = p.Entry.At
	}
	times := make(map[int64]time.Time)
	for _, record := range money.Journal {
		if at, isSurcharge := payments[record.Payment]; isSurcharge && record.Kind == shard.JournalShare {
			times[record.At] = at
		}
	}
	return times
}

// itemTypeOf returns "" for an entry that belongs to no item.
func itemTypeOf(entry *ledger.Entry, sale *account.Payment, unspent []string) history.Type {
	if entry.Type == ledger.Chargeback || entry.Type == ledger.ChargebackReversal {
		return "" // disputes have items of their own
	}
	kind := typeByReason[entry.Reason]
	if kind == "" || entry.At.IsZero() {
		return "" // a refund by an older release may have no reason and no time
	}

	// A payment for a move that was not made is shown only by its refund.
	if kind != history.Booked && slices.Contains(unspent, entry.PaymentID) {
		if entry.Type == ledger.Payment {
			return ""
		}
		return history.Returned
	}
	isAtEndOfBooking := sale.Cancelled && entry.At.UnixMilli() == sale.CancelledAt
	if kind == history.TicketsCancelled && isAtEndOfBooking {
		return history.Cancelled
	}
	return kind
}

var typeByReason = map[ledger.Reason]history.Type{
	ledger.Sale: history.Booked, ledger.Move: history.Moved, ledger.Cancellation: history.TicketsCancelled, ledger.Resale: history.Resold,
	ledger.Waived: history.KeptRefunded,
}

func unspentPayments(money *account.Booking) (ids []string) {
	for _, p := range money.Payments {
		if !p.Spent && p.Entry.PaymentID != "" {
			ids = append(ids, p.Entry.PaymentID)
		}
	}
	return ids
}

var typeByScan = map[boxoffice.ScanKind]history.Type{boxoffice.ScanEntry: history.CheckedIn, boxoffice.ScanExit: history.CheckedOut, boxoffice.ScanDuplicate: history.ScannedTwice}

func (t *timeline) addTickets(v txn.View, booking uint32) error {
	tickets, err := billing.Tickets(v, booking)
	if err != nil {
		return err
	}
	record := v.Inventory().Booking(booking)

	if counter := billing.TermsOfSale(v, booking).Counter; counter != nil {
		sale := &t.Items[0] // addSale begins with it
		sale.WaivedFees = append(sale.WaivedFees, counter.Waived...)
		slices.Sort(sale.WaivedFees)
		sale.WaivedFees = slices.Compact(sale.WaivedFees)
	}

	addPlace := func(item *history.Item, seat uint32) { item.Places = append(item.Places, historyPlace(v.Event, seat)) }
	for _, ticket := range tickets.List {
		if ticket.ReissuedAt != 0 {
			addPlace(t.logged(history.Reissued, ticket.ReissuedAt), ticket.Seat)
		}
		for _, scan := range v.Office.ScansOf(boxoffice.TicketRef{Event: v.No, Booking: booking, Code: ticket.Key}) {
			addPlace(t.item(typeByScan[scan.Kind], localtime.FromLog(scan.At), scan.Door), ticket.Seat)
		}
	}
	for _, seat := range lostPlaces(tickets.List, record.State == inventory.BookingCancelled) {
		t.Ended = append(t.Ended, historyPlace(v.Event, seat))
	}
	for _, listing := range v.Office.Resales(v.No, booking) {
		addPlace(t.logged(history.Listed, listing.GivenAt), listing.Seat)
		switch listing.Status {
		case boxoffice.ResaleSold:
			addPlace(t.logged(history.Resold, listing.EndedAt), listing.Seat)
		case boxoffice.ResaleTakenBack:
			addPlace(t.logged(history.Withdrawn, listing.EndedAt), listing.Seat)
		}
	}

	for _, assignment := range v.Office.Assignments(v.No, booking) {
		switch {
		case assignment.At == 0: // it follows from another night, or from another change
		case len(assignment.Units) == 0:
			t.logged(history.Unassigned, assignment.At)
		default:
			t.logged(history.Assigned, assignment.At).Units = slices.Clone(assignment.Units)
		}
	}

	end := v.Seats().NightOf(v.No, booking).End
	cancellation := v.Office.Cancellation(v.No)
	hadNight := end == 0 || end == shard.NightCalledOff
	wasBooked := record.State == inventory.BookingBooked || cancellation.At <= record.CancelledAt
	if cancellation.At != 0 && hadNight && wasBooked {
		t.logged(history.EventCancelled, cancellation.At).Reason = cancellation.Reason
	}
	return nil
}

// lostPlaces returns the places of a night's ended tickets, except those that the booking has got back.
func lostPlaces(tickets boxoffice.TicketList, cancelled bool) (lost []uint32) {
	// A ticket that was added after the sale takes the place of one that had ended. A seat is lost at most once.
	for _, ticket := range tickets {
		if i := slices.Index(lost, ticket.Seat); i >= 0 && (ticket.Arrived() || !ticket.InArea()) {
			lost = slices.Delete(lost, i, i+1)
		}
		if ticket.Ended || cancelled {
			lost = append(lost, ticket.Seat)
		}
	}

	// An earlier ticket may have moved to a seat that was lost.
	return slices.DeleteFunc(lost, func(seat uint32) bool {
		return !cancelled && slices.ContainsFunc(tickets, func(t boxoffice.Ticket) bool { return t.Seat == seat && !t.Ended && !t.InArea() })
	})
}

func historyPlace(event *catalog.Event, seat uint32) history.Place {
	if _, _, inArea := inventory.SplitCode(seat); inArea {
		return history.Place{EventID: event.ID, AreaID: event.PlaceID(seat)}
	}
	return history.Place{EventID: event.ID, SeatID: event.PlaceID(seat)}
}
