package engine

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// prepare checks an item and converts it for the log. It decides an item that only the engine can recognize as imported.
func (m *importer) prepare(ctx context.Context, item *importing) error {
	// The events must be open, and have the item's seats and areas.
	places, err := m.findNights(ctx, item)
	if err != nil {
		return err
	}
	placesErr := item.resolve(places)
	item.seatsUnknown = errors.Is(placesErr, ErrUnknownSeat) || errors.Is(placesErr, ErrUnknownArea)
	for _, ref := range item.nights {
		if c, err := ref.Cancellation(); err != nil || c.At != 0 {
			return cmp.Or[error](err, &EventCancelledError{EventID: ref.ID, Reason: c.Reason})
		}
	}
	if placesErr != nil {
		return placesErr
	}

	// The order needs a reference that no other item of the request has for these events.
	booking := &item.booking
	booking.Order, err = m.convertOrder(ctx, places, item.ImportItem)
	if err != nil {
		return err
	}
	if booking.Order.Reference == "" {
		return input.Invalid("order_reference", "is required")
	}
	for _, ref := range item.nights {
		key := [2]string{ref.ID, booking.Order.Reference}
		if other, twice := m.seen[key]; twice {
			return input.Invalid("order_reference", "%q is also that of item %d: put all seats of an order into one item for each event", booking.Order.Reference, other)
		}
		m.seen[key] = item.index
		booking.Override = booking.Override || m.request.Override && ref.Settings.Guarantees()
	}

	// Fill in the time of the booking, its holder and its payment.
	first := item.nights[0]
	now := m.e.replicas.Reader(first.Group).Now()
	booking.BookedAt = item.BookedAt.UnixMilli()
	if item.BookedAt.IsZero() {
		booking.BookedAt = now
	}
	if booking.BookedAt < 0 || booking.BookedAt > now+time.Hour.Milliseconds() {
		return input.Invalid("booked_at", "%s is before 1970 or in the future", first.Settings.Format(item.BookedAt))
	}
	holder, err := input.Holder(cmp.Or(item.HolderID, booking.Order.Email, booking.Order.Reference))
	if err != nil {
		return err
	}
	booking.Holder = []byte(holder)
	if err := cmp.Or(item.setPayment(), m.checkNotSold(ctx, first.ID, item.ImportItem)); err != nil {
		return err
	}
	return m.findEarlierArrival(ctx, item)
}

func (it *ImportItem) hasInvalidEmail() bool {
	_, err := billing.Email(it.Email)
	return err != nil
}

// convertOrder returns an item's order. An invalid address moves into the metadata, if there is room: the seats are sold whatever
// the address is.
func (m *importer) convertOrder(ctx context.Context, nights []ImportNight, it *ImportItem) (boxoffice.Order, error) {
	details := billing.OrderDetails(it.OrderDetails)
	seats := convert(nights, func(n ImportNight) billing.OrderSeats {
		return billing.OrderSeats{EventID: n.EventID, SeatIDs: n.SeatIDs}
	})
	if it.hasInvalidEmail() {
		details.Email = ""
		noted := details
		noted.Metadata = map[string]any{invalidEmailKey: it.Email}
		maps.Copy(noted.Metadata, details.Metadata)
		if order, err := billing.ConvertOrder(ctx, m.e.catalog, &noted, seats); err == nil {
			return order, nil
		}
	}
	return billing.ConvertOrder(ctx, m.e.catalog, &details, seats)
}

// checkNotSold rejects Usher's own export of a booking that the event still has. Its seats would not conflict if it has only
// standing places, or has since moved. The original's id is booking_id in the metadata, or else the order reference.
func (m *importer) checkNotSold(ctx context.Context, eventID string, it *ImportItem) error {
	id, _ := it.Metadata["booking_id"].(string)
	id = cmp.Or(id, it.OrderReference)
	if _, ours := publicid.Parse(publicid.Booking, id); !ours {
		return nil
	}
	b, err := m.e.BookingByID(ctx, id)
	if errors.Is(err, ErrUnknownBooking) {
		return nil
	}
	if err != nil {
		return err
	}
	isOfEvent := slices.ContainsFunc(b.Tickets, func(t Ticket) bool { return t.EventID == eventID })
	if !b.Imported && b.Status == BookingBooked && isOfEvent {
		return input.Invalid("order_reference", "the event already has this order, as booking %s", id)
	}
	return nil
}

func (item *importing) setPayment() error {
	if a := item.Amount; a != nil {
		if a.Amount < 0 || !payment.IsCurrency(a.Currency) {
			return input.Invalid("amount", "%d %s is not an amount in minor units with a currency such as EUR", a.Amount, a.Currency)
		}
		if a.Amount > maxImported {
			return input.Invalid("amount", "%d is more than %d minor units", a.Amount, int64(maxImported))
		}
	}

	tickets := convert(item.Tickets, func(t ImportTicket) billing.ImportedTicket { return billing.ImportedTicket(t) })
	if err := billing.ImportTickets(item.nights, tickets, item.Amount, &item.booking); err != nil {
		return err
	}

	// The log stores the payment as METHOD:ID.
	const limit = inventory.MaxPaymentLen - len(importedBy) - 1
	if !input.Printable(item.PaymentID, limit) {
		return input.Invalid("payment_id", "is longer than %d bytes, or has characters that cannot be printed", limit)
	}
	item.booking.Sale.Payment = []byte(importedBy + ":" + item.PaymentID)
	return nil
}
