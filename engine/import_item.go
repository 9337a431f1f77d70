package engine

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file checks one item of an import, which is a booking that another system has sold, and converts it to its form in the log.
// The item's order is the buyer's details with the other system's order reference. ref is this node's copy of the item's event.
// Times in the log are in unix ms.

// prepare checks an item, and converts it to its form in the log.
func (m *importer) prepare(ctx context.Context, i int, item *ImportItem) (*catalog.Event, *boxoffice.ImportedBooking, error) {
	// The event must be open, and have the item's seats and areas.
	ref, err := m.event(ctx, item.EventID)
	if err != nil {
		return nil, nil, err
	}
	if c, err := ref.Cancellation(); err != nil || c.At != 0 {
		return nil, nil, cmp.Or[error](err, &EventCancelledError{EventID: ref.ID, Reason: c.Reason})
	}
	seats, err := resolvePlaces(ref, item.SeatIDs, item.Areas)
	if err = cmp.Or(err, input.Required("seat_ids", len(seats) > 0)); err != nil {
		return nil, nil, err
	}

	// The order needs a reference that no other item of the request has for this event.
	booking := &boxoffice.ImportedBooking{Import: shard.Import{Seats: seats}, BookedAt: item.BookedAt.UnixMilli()}
	booking.Order, err = m.convertOrder(ctx, ref, item)
	if err != nil {
		return nil, nil, err
	}
	if booking.Order.Reference == "" {
		return nil, nil, input.Invalid("order_reference", "is required")
	}
	key := [2]string{ref.ID, booking.Order.Reference}
	if other, twice := m.seen[key]; twice {
		return nil, nil, input.Invalid("order_reference", "%q is also that of item %d: put all seats of an order into one item for each event", booking.Order.Reference, other)
	}
	m.seen[key] = i

	// Fill in the time of the booking, its holder and its payment.
	now := m.e.replicas.Reader(ref.Group).Now()
	if item.BookedAt.IsZero() {
		booking.BookedAt = now
	}
	if booking.BookedAt < 0 || booking.BookedAt > now+time.Hour.Milliseconds() {
		return nil, nil, input.Invalid("booked_at", "%s is before 1970 or in the future", ref.Settings.Format(item.BookedAt))
	}
	holder, err := input.Holder(cmp.Or(item.HolderID, booking.Order.Email, booking.Order.Reference))
	if err != nil {
		return nil, nil, err
	}
	booking.Holder = []byte(holder)
	return ref, booking, cmp.Or(setImportedPayment(ref, item, booking), m.checkNotSold(ctx, ref.ID, item))
}

// hasInvalidEmail reports whether the address of an item is one that a booking would be refused for, such as "N/A".
func (it *ImportItem) hasInvalidEmail() bool {
	_, err := billing.Email(it.Email)
	return err != nil
}

// convertOrder returns the order of an item. An invalid address moves into the metadata, if that has room for it: the seats are
// sold whatever the address is.
func (m *importer) convertOrder(ctx context.Context, ref *catalog.Event, it *ImportItem) (boxoffice.Order, error) {
	details := billing.OrderDetails(it.OrderDetails)
	seats := []billing.OrderSeats{{EventID: ref.ID, SeatIDs: it.SeatIDs}}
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

// checkNotSold guards against importing Usher's own export again: it rejects an item whose original booking the event still has.
// Usually the duplicate would fail anyway, because its seats are taken. It would succeed if it has only standing places, or if the
// original has moved to other seats. The original's id is in the item's metadata as booking_id, or is the item's order reference if the
// original had no reference.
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

// setImportedPayment validates what an item says about money, and writes its tickets' prices, its total and its payment id to b.
func setImportedPayment(ref *catalog.Event, it *ImportItem, b *boxoffice.ImportedBooking) error {
	if a := it.Amount; a != nil {
		if a.Amount < 0 || !payment.IsCurrency(a.Currency) {
			return input.Invalid("amount", "%d %s is not an amount in minor units with a currency such as EUR", a.Amount, a.Currency)
		}
		if a.Amount > maxImported {
			return input.Invalid("amount", "%d is more than %d minor units", a.Amount, int64(maxImported))
		}
	}

	// Divide the amount among the tickets.
	total, err := billing.ImportTickets(ref, convert(it.Tickets, func(t ImportTicket) billing.ImportedTicket { return billing.ImportedTicket(t) }), it.Amount, b)
	if err != nil {
		return err
	}
	if total != nil {
		b.Sale.Amount = total.Amount
		copy(b.Sale.Currency[:], total.Currency)
	}

	// The log stores the payment as METHOD:ID.
	const limit = inventory.MaxPaymentLen - len(importedBy) - 1
	if !input.Printable(it.PaymentID, limit) {
		return input.Invalid("payment_id", "is longer than %d bytes, or has characters that cannot be printed", limit)
	}
	b.Sale.Payment = []byte(importedBy + ":" + it.PaymentID)
	return nil
}
