package engine

import (
	"context"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/account"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// readBooking builds booking n from its records, one for each event. With asSold, it has its tickets even if it was cancelled
// since, and the sale's amount in place of the ledger.
func readBooking(ctx context.Context, ref *catalog.Event, n uint32, reader txn.Reader, asSold bool) (Booking, error) {
	var b Booking
	var order boxoffice.OrderInfo
	var first *catalog.Event
	var units []unitsOfNight
	caller := identityFrom(ctx)

	// The first night gives the booking's own fields, and each adds its tickets. The series and package apply only if all nights
	// are in that series.
	whole, err := billing.Read(ctx, ref, n, reader, func(v txn.View, money *account.Booking, i int) error {
		night := &money.Nights[i]
		if i == 0 {
			// A renewal's mailed link gives access only to the booking of that renewal.
			if records.HidesBooking(caller, v, night.Record) {
				return ErrUnknownBooking
			}
			first = v.Event
			units = nil
			order = v.Office.Order(v.No, night.Record)
			b = bookingOf(v, night.Record)
		} else if v.Group != first.Group || !first.SameSeries(v.Event) {
			b.Series = ""
			b.Package = ""
		}
		if night.Sold || !asSold { // A night that was added later is not part of the sale.
			listTickets := asSold || b.Status == BookingBooked
			addTickets(&b, v, money, i, &order.Order, listTickets)
		}
		if names := v.Office.Units(v.No, night.Record); len(names) > 0 {
			units = append(units, unitsOfNight{v.Event, names})
		}
		return nil
	})
	if err != nil {
		return Booking{}, err
	}

	// A night in a group where the booking was never completed has no Detail, so its series is unchecked.
	if slices.ContainsFunc(whole.Nights, func(n account.Night) bool { return n.Detail == nil }) {
		b.Series = ""
		b.Package = ""
	}

	// Buyers are not told who sold the booking.
	addOrder(&b, ref.Catalog, &order)
	sale := whole.Sale()
	if caller == nil || caller.Role != access.Buyer {
		b.Seller = sale.Entry.Seller
	}

	if asSold {
		addItems(&b, whole.Booking, whole.ItemsAsSold)
		b.Amount = billing.Money(sale.Entry.Amount, sale.Currency)
		b.Tax = whole.TaxOfSale()
		return b, nil
	}

	if whole.IsStay() && b.Series != "" {
		b.Through = first.ID // This marks a stay, even one sold as a single night. addItems finds its last event.
	}
	addItems(&b, whole.Booking, whole.Items)
	b.Units = assignedUnits(units)
	statement := whole.Statement()
	billing.HideInLedger(statement.Ledger, caller)
	b.PaymentMethod = sale.Entry.Method
	setMoney(&b, &statement)
	addDisputes(&b, first, sale.Number, statement.Disputes)
	return b, nil
}

// currentState is a value of readBooking's asSold.
const currentState = false

func bookingAfter(ctx context.Context, n uint32) func(*catalog.Event, *shard.Result) (Booking, error) {
	return func(ref *catalog.Event, res *shard.Result) (Booking, error) {
		b, err := readBooking(ctx, ref, n, txn.AsIs, currentState)
		setVersion(&b, res.Version)
		return b, err
	}
}

// setVersion sets b.Version to that of the event b.EventID. first is the version of the event with the booking's first record.
func setVersion(b *Booking, first uint64) {
	b.Version = first
	i := slices.IndexFunc(b.Items, func(it HoldItem) bool { return it.EventID == b.EventID })
	if i < 0 {
		return
	}

	// A stay is sorted by date, so its first item may be a night that was added later.
	isStay := b.Through != ""
	if i > 0 || isStay {
		b.Version = b.Items[i].Version
	}
}

func setMoney(b *Booking, s *account.Statement) {
	b.PaymentStatus = paymentStatus[s.State]
	if s.Ledger == nil {
		return
	}
	unlessZero := func(amount int64) *Money {
		if amount <= 0 {
			return nil
		}
		return &Money{Amount: amount, Currency: s.Ledger.Currency}
	}
	b.Ledger = s.Ledger
	b.Amount = &Money{Amount: s.Amount, Currency: s.Ledger.Currency}
	b.Tax = s.Tax()
	b.Owed = unlessZero(s.Ledger.Owed)
	b.Refunded = unlessZero(s.Refunded)
	b.ToReturn = unlessZero(s.ToReturn)
}

func addDisputes(b *Booking, ref *catalog.Event, n uint32, all []dispute.Record) {
	for _, r := range all {
		b.Disputes = append(b.Disputes, checkout.DescribeDispute(ref, n, &r))
		inProgress := b.PaymentStatus == PaymentDisputed || b.PaymentStatus == PaymentRefunding // A lost dispute does not hide these.
		switch {
		case r.Status == dispute.Open:
			b.PaymentStatus = PaymentDisputed
		case r.Status == dispute.Lost && !inProgress:
			b.PaymentStatus = PaymentChargedBack
		}
	}
}

func bookingOf(v txn.View, n uint32) Booking {
	ref := v.Event
	info, _ := v.Inventory().BookingInfo(n)
	seats, areas := placesOf(ref, info.Seats)
	b := Booking{
		BookingID: ref.BookingID(info.Number), Code: ref.BookingCode(info.Number), HoldID: ref.HoldID(info.Hold), EventID: ref.ID,
		SeatIDs: seats, Areas: areas, Counts: countsOf(ref.ID, areas), HolderID: info.Holder, Status: BookingBooked, BookedAt: unixMilli(info.BookedAt),
	}
	b.PaymentMethod, b.PaymentID, _ = strings.Cut(info.Payment, ":")
	if info.State == inventory.BookingCancelled {
		b.Status = BookingCancelled
		b.CancelledAt = new(unixMilli(info.CancelledAt))
	}
	b.Series = v.Settings.Series
	if b.Series != "" {
		if share := billing.TermsOfSale(v, n).Package; share != nil {
			b.Package = share.Name
			if share.IsSpan() {
				b.Through = ref.ID // addItems finds the last event
			}
		}
	}
	return b
}

var paymentStatus = map[inventory.MoneyState]PaymentStatus{
	inventory.MoneyTaken: PaymentCaptured, inventory.MoneyReserved: PaymentAuthorized, inventory.MoneyReturning: PaymentRefunding,
	inventory.MoneyReturned: PaymentRefunded, inventory.MoneyUncollected: PaymentUncollected,
	inventory.MoneyElsewhere: PaymentElsewhere, inventory.MoneySettled: PaymentElsewhere,
}

var itemStatus = map[shard.NightEnd]ItemStatus{shard.NightCancelled: ItemCancelled, shard.NightCalledOff: ItemCancelled, shard.NightExchanged: ItemExchanged}

func addItems(b *Booking, money *account.Booking, parts []records.Part) {
	for i, part := range parts {
		item := holdItem(part)
		item.Status = itemStatus[money.Nights[i].End]
		b.Items = append(b.Items, item)
	}
	if b.Through != "" {
		sortByDate(b, parts)
		b.Through = lastEventOf(b.Through, b.Items)
	}

	// The booking's own event is the first that has not ended, or else the first that was cancelled.
	for _, status := range []ItemStatus{"", ItemCancelled} {
		i := slices.IndexFunc(b.Items, func(it HoldItem) bool { return it.Status == status })
		if i >= 0 {
			b.EventID = b.Items[i].EventID
			b.SeatIDs = b.Items[i].SeatIDs
			b.Areas = b.Items[i].Areas
			b.Counts = totalCounts(b.Items)
			return
		}
	}
}

// sortByDate is needed because a stay may have gained earlier nights than it was sold with.
func sortByDate(b *Booking, parts []records.Part) {
	events := make(map[string]*catalog.Event, len(parts))
	for _, part := range parts {
		events[part.Event.ID] = part.Event
	}
	if len(events) > 1 {
		slices.SortFunc(b.Items, func(x, y HoldItem) int { return catalog.InOrder(events[x.EventID], events[y.EventID]) })
		slices.SortStableFunc(b.Tickets, func(x, y Ticket) int { return catalog.InOrder(events[x.EventID], events[y.EventID]) })
	}
}

// BookingByID returns a booking. Errors: ErrUnknownBooking, read errors.
func (eng *Engine) BookingByID(ctx context.Context, bookingID string) (Booking, error) {
	ref, n, err := instanceOf(eng).find(ctx, catalog.BookingID(bookingID))
	if err != nil {
		return Booking{}, err
	}
	return readBooking(ctx, ref, n, txn.Fresh, currentState)
}
