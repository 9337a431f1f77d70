package engine

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/checkout"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/dispute"
	"github.com/usherhq/usher/shard/inventory"
)

// readBooking returns a booking's current state. With sold, it returns the booking as it was sold: with its tickets even if it
// was cancelled since, and with the sale's amount in place of the ledger.
func readBooking(ctx context.Context, ref *catalog.Event, n uint32, reader txn.Reader, sold bool) (b Booking, err error) {
	var bundle shard.BundleInfo // links the parts of a multi-event booking; zero for a booking of one event
	var order boxoffice.OrderInfo
	var account *billing.Account
	caller := identityFrom(ctx)
	forBuyer := caller != nil && caller.Role == access.Buyer
	withNights := false
	read := func(v txn.View) (err error) {
		s := v.Seats()
		info, found := v.Inventory().BookingInfo(n)
		bundle, _ = s.Bundle(info.Bundle)
		if !found || s.PaidFor(v.No, n) != 0 || info.Bundle != 0 && (bundle.Home != 0 || len(bundle.Parts) == 0) {
			return ErrUnknownBooking // also for the record of an extra payment, and for a part outside the first event's group
		}
		if records.HidesBooking(caller, v, n) {
			return ErrUnknownBooking
		}
		if bundle.InOneGroup() && !withNights {
			return nil
		}
		if sold && bundle.Split.Sold == 1 { // it was sold with one night
			bundle, info.Bundle = shard.BundleInfo{}, 0
		}
		order = v.Office.Order(v.No, n)
		if b = bookingOf(v.Event, &info); !forBuyer {
			b.Seller = v.Office.Seller(v.No, n)
		}
		if sold {
			b.Amount = billing.Money(s.PaidAmount(v.Inventory().Booking(n)), info.Currency)
		} else if account, err = billing.TaxedAccountOf(v, n); err != nil {
			return err
		} else if forBuyer {
			account.HideStaff()
		}
		if info.Bundle == 0 && sold {
			b.Tax, err = billing.TaxOfSale(v, n)
		}
		if info.Bundle == 0 && err == nil {
			err = addTickets(&b, v, n, 0, &order.Order, sold || b.Status == BookingBooked)
		}
		if bundle.InOneGroup() && err == nil {
			err = addNights(&b, v, bundle, &order.Order, account)
		}
		if info.Bundle == 0 || v.InOneSeries(&bundle) {
			b.Series = v.Settings.Series
		}
		if b.Series != "" {
			if share := v.Office.PriceTerms(v.No, cmp.Or(v.Office.Tickets(v.No, n).SoldAs, info.Hold)).Package; share != nil {
				b.Package = share.Name
			}
		}
		return err
	}
	if err = reader.View(ctx, ref, read); err == nil && bundle.InOneGroup() {
		withNights = true // again, and all at one moment: an exchange changes two nights
		err = txn.WithNights(ctx, ref, n, nil, read)
	} else if err == nil && bundle.Number != 0 {
		err = addBookingParts(ctx, &b, ref, &bundle, &order.Order, account)
		if err == nil && wasCancelledSince(ref, &bundle) {
			return readBooking(ctx, ref, n, txn.AsIs, sold) // some of its parts may show the cancellation already
		}
	}
	if err != nil {
		return Booking{}, err
	}
	addOrder(&b, ref.Catalog, &order)
	if account != nil {
		account.HideVouchers(caller)
		setMoney(&b, account)
		addDisputes(&b, ref, n, account.Disputes)
	}
	return b, nil
}

// wasCancelledSince reports whether this replica has cancelled a booked bundle since it was read.
func wasCancelledSince(home *catalog.Event, read *shard.BundleInfo) (cancelled bool) {
	_ = txn.Group(home.Replicas, home.Group, func(s *shard.State) { // a replica that has stopped cancels nothing
		current, _ := s.Bundle(read.Number)
		cancelled = current.State != read.State
	})
	return cancelled
}

// bookingAfter returns the ReadBack of an operation that changes booking n.
func bookingAfter(ctx context.Context, n uint32) func(*catalog.Event, *shard.Result) (Booking, error) {
	return func(ref *catalog.Event, res *shard.Result) (Booking, error) {
		b, err := readBooking(ctx, ref, n, txn.AsIs, false)
		setVersion(&b, res.Version)
		return b, err
	}
}

// setVersion sets the version of a booking's EventID after a change. first is that of its first event.
func setVersion(b *Booking, first uint64) {
	b.Version = first
	if i := slices.IndexFunc(b.Items, func(it HoldItem) bool { return it.EventID == b.EventID }); i > 0 {
		b.Version = b.Items[i].Version
	}
}

func setMoney(b *Booking, a *billing.Account) {
	b.Ledger, b.PaymentStatus, b.Amount = a.Ledger, paymentStatus[a.State], billing.Money(a.Amount, a.Currency)
	b.Tax = a.Tax()
	if b.PaymentMethod = a.Method; a.Ledger != nil && a.Ledger.Owed > 0 {
		b.Owed = billing.Money(a.Ledger.Owed, a.Currency)
	}
	if a.Refunded > 0 {
		b.Refunded = billing.Money(a.Refunded, a.Currency)
	}
	if a.ToReturn > 0 {
		b.ToReturn = billing.Money(a.ToReturn, a.Currency)
	}
}

// addDisputes adds the disputes of booking n, and shows them in its payment status.
func addDisputes(b *Booking, ref *catalog.Event, n uint32, all []dispute.Record) {
	for _, r := range all {
		b.Disputes = append(b.Disputes, checkout.DescribeDispute(ref, n, &r))
		switch {
		case r.Status == dispute.Open:
			b.PaymentStatus = PaymentDisputed
		case r.Status == dispute.Lost && b.PaymentStatus != PaymentDisputed && b.PaymentStatus != PaymentRefunding:
			b.PaymentStatus = PaymentChargedBack
		}
	}
}

// bookingOf converts the record of one event's booking, without its money.
func bookingOf(ref *catalog.Event, info *inventory.BookingInfo) Booking {
	seats, areas := placesOf(ref, info.Seats)
	b := Booking{
		BookingID: ref.BookingID(info.Number), Code: ref.BookingCode(info.Number), HoldID: ref.HoldID(info.Hold), EventID: ref.ID,
		SeatIDs: seats, Areas: areas, HolderID: info.Holder, Status: BookingBooked, BookedAt: unixMilli(info.BookedAt),
	}
	b.PaymentMethod, b.PaymentID, _ = strings.Cut(info.Payment, ":")
	if info.State == inventory.BookingCancelled {
		b.Status, b.CancelledAt = BookingCancelled, new(unixMilli(info.CancelledAt))
	}
	return b
}

var paymentStatus = map[inventory.MoneyState]PaymentStatus{
	inventory.MoneyTaken: PaymentCaptured, inventory.MoneyReserved: PaymentAuthorized, inventory.MoneyReturning: PaymentRefunding,
	inventory.MoneyReturned: PaymentRefunded, inventory.MoneyUncollected: PaymentUncollected,
	inventory.MoneyElsewhere: PaymentElsewhere,
}

var itemStatus = map[shard.NightEnd]ItemStatus{shard.NightCancelled: ItemCancelled, shard.NightCalledOff: ItemCancelled, shard.NightExchanged: ItemExchanged}

// addNights is addBookingParts for a booking whose events are all in the view.
func addNights(b *Booking, v txn.View, bundle shard.BundleInfo, order *boxoffice.Order, account *billing.Account) error {
	if account == nil {
		bundle = bundle.AsSold()
	} else {
		account.SplitByEvent(&bundle, func(part int) string { return v.At(bundle.Parts[part].Event).ID })
	}
	for i, p := range bundle.Parts {
		night := v.At(p.Event)
		ev := night.Inventory()
		it := holdItem(records.Part{Event: night.Event, Seats: ev.BookingSeats(p.Booking), Token: ev.Token(ev.Booking(p.Booking).Hold), Version: ev.Version()})
		it.Status = itemStatus[p.End]
		b.Items = append(b.Items, it)
		if err := cmp.Or(addTickets(b, night, p.Booking, i, order, account == nil || b.Status == BookingBooked), addTaxOfPart(b, night, p.Booking, account)); err != nil {
			return err
		}
	}
	for _, status := range []ItemStatus{"", ItemCancelled} {
		if i := slices.IndexFunc(b.Items, func(it HoldItem) bool { return it.Status == status }); i >= 0 {
			b.EventID, b.SeatIDs, b.Areas = b.Items[i].EventID, b.Items[i].SeatIDs, b.Items[i].Areas
			break
		}
	}
	return nil
}

// addBookingParts adds the items and tickets of all events to a multi-event booking. account is nil for a booking as it was sold.
func addBookingParts(ctx context.Context, b *Booking, ref *catalog.Event, bundle *shard.BundleInfo, order *boxoffice.Order, account *billing.Account) error {
	parts, err := records.BookedParts(ctx, ref, bundle)
	if err != nil {
		return err
	}
	if account != nil {
		account.SplitByEvent(bundle, func(part int) string { return parts[part].Event.ID })
	}
	for i, p := range parts {
		b.Items = append(b.Items, holdItem(p))
		if p.Booking != 0 {
			if err := txn.Local(ctx, p.Event, func(v txn.View) error {
				return cmp.Or(addTickets(b, v, p.Booking, i, order, account == nil || b.Status == BookingBooked), addTaxOfPart(b, v, p.Booking, account))
			}); err != nil {
				return err
			}
		}
	}
	return nil
}

// addTaxOfPart adds the tax of one event to a multi-event booking, or to its account if it has one.
func addTaxOfPart(b *Booking, v txn.View, booking uint32, account *billing.Account) error {
	if account != nil {
		part, err := billing.TaxOfPart(v, booking)
		account.AddTaxOfPart(part)
		return err
	}
	part, err := billing.TaxOfSale(v, booking)
	if b.Amount != nil {
		b.Tax = tax.Sum(b.Amount.Amount, b.Tax, part)
	}
	return err
}
