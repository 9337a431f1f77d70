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
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A batch holds checked bookings of one event, and is one command in its log. A dry run only predicts what that command would do.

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
	booking := &boxoffice.ImportedBooking{Seats: seats, BookedAt: item.BookedAt.UnixMilli()}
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

// run imports a batch. It then pauses for as long as the import has taken, so that imports use at most half of the time of the event's
// Raft log, and claims are not starved.
func (m *importer) run(ctx context.Context, b *importBatch) error {
	began := time.Now()
	res, err := m.e.replicas.Commit(ctx, b.ref.Group, &boxoffice.ImportBookings{Event: b.ref.No, Items: b.items})
	if err != nil {
		return err
	}

	// The result has one element of Granted for each item. That type is made for claims, and an import gives its fields other meanings.
	for i, g := range res.Granted {
		booking, outcome := g.Hold, g.Token
		switch {
		case outcome == boxoffice.ImportPromised: // A waiting room keeps the item's places for admitted buyers.
			available := int(g.Version)
			m.results[b.indexes[i]] = ImportResult{Status: ImportFailed, Err: &PromisedError{EventID: b.ref.ID, Available: available}}
		case booking == 0:
			conflicts := slices.DeleteFunc(slices.Clone(res.Conflicts), func(c inventory.Conflict) bool { return int(c.Item) != i })
			m.setSeatsTaken(b, i, conflicts, res.Version)
		default:
			m.setResult(b, i, booking, outcome)
		}
	}

	// Pause for as long as the batch has taken.
	select {
	case <-time.After(time.Since(began)):
		return nil
	case <-ctx.Done():
		return replicas.MaybeApplied(ctx.Err())
	}
}

// dryRun finds out what run would do with a batch.
func (m *importer) dryRun(ctx context.Context, b *importBatch) error {
	return txn.Read(ctx, b.ref, func(v txn.View) error { // the function runs only once, since it returns no rejection
		for i := range b.items {
			m.predict(v, b, i)
		}
		return nil
	})
}

// predict stores the result that item i of a batch would get.
func (m *importer) predict(v txn.View, b *importBatch, i int) {
	item := &b.items[i]
	if earlier, match := v.Office.Known(b.ref.No, item); earlier != 0 {
		m.setResult(b, i, earlier, match)
		return
	}

	// A new item must survive two checks: RefuseImport predicts whether the log would reject it, and plan whether an earlier item of
	// the dry run has taken its places.
	var out shard.Result
	out.Err = v.Seats().RefuseImport(v.Now, b.ref.No, &item.Import, &out)
	if out.Err == nil {
		out.Conflicts = m.plan(v, item.Seats)
	}
	switch {
	case len(out.Conflicts) > 0:
		m.setSeatsTaken(b, i, out.Conflicts, out.Version)
	case out.Err != nil:
		m.results[b.indexes[i]] = ImportResult{Status: ImportFailed, Err: rejection(b.ref, &out, nil)}
	default:
		m.results[b.indexes[i]] = ImportResult{Status: ImportValid}
	}
}

// plan notes the seats and places of an item as taken for the rest of a dry run. If earlier items have taken some of them, it
// returns these as conflicts, and notes nothing. Each element of seats is a seat's number, or a code for a number of places in an
// area.
func (m *importer) plan(v txn.View, seats []uint32) (conflicts []inventory.Conflict) {
	ev := v.Inventory()
	terms := inventory.Terms{Channel: ev.ChannelIn(seats)} // If the seats are reserved for a channel, its standing places count too.
	for _, code := range seats {
		taken := m.planned[plannedPlace{v.ID, boxoffice.TicketPlace(code)}]
		if area, wanted, inArea := inventory.SplitCode(code); inArea {
			free := ev.PlacesIn(area, terms.Reach())
			if left := free - min(taken, free); left < wanted {
				conflicts = append(conflicts, inventory.Conflict{Seat: inventory.AreaCode(area, left), Status: inventory.Held})
			}
		} else if taken > 0 {
			conflicts = append(conflicts, inventory.Conflict{Seat: code, Status: inventory.Booked})
		}
	}
	if len(conflicts) > 0 {
		return conflicts
	}

	// Note the places as taken. People returns how many places a code stands for.
	for i, code := range seats {
		m.planned[plannedPlace{v.ID, boxoffice.TicketPlace(code)}] += inventory.People(seats[i : i+1])
	}
	return nil
}

// setSeatsTaken fails item i of a batch, whose seats were not available at this version of the event.
func (m *importer) setSeatsTaken(b *importBatch, i int, conflicts []inventory.Conflict, version uint64) {
	taken := shard.Result{Err: ErrSeatsUnavailable, Version: version, Conflicts: conflicts}
	m.results[b.indexes[i]] = ImportResult{Status: ImportFailed, Err: rejection(b.ref, &taken, nil)}
}

// setResult stores the result of item i of a batch, whose order reference has a booking. match says how the item compares with an
// earlier import of that reference, if there was one.
func (m *importer) setResult(b *importBatch, i int, booking uint32, match uint64) {
	r := &m.results[b.indexes[i]]
	switch {
	case match == boxoffice.ImportOther:
		*r = ImportResult{Status: ImportFailed, Err: input.Invalid("order_reference", "%q was imported before, with other seats, as %s", b.items[i].Order.Reference, b.ref.BookingID(booking))}
	case match == boxoffice.ImportKnown:
		*r = ImportResult{Status: ImportKnown, BookingID: b.ref.BookingID(booking)}
	default:
		*r = ImportResult{Status: ImportDone, BookingID: b.ref.BookingID(booking)}
	}
}
