package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// This file imports bookings that another system has sold. Each item is checked and converted alone, so that one bad item does not
// stop the others. The valid items are then grouped into batches of one event each, and every batch is one command in the log. An
// order reference identifies an item within its event, which makes an import safe to retry. A dry run only reads.

const (
	// MaxImport is the maximum number of bookings per call of ImportBookings.
	MaxImport = 1000
	// importedBy is the payment method of imported bookings.
	importedBy = "imported"
	// invalidEmailKey is the field of the metadata that has an imported order's invalid address.
	invalidEmailKey = "invalid_email"
	// maxImported is the most that a booking's seats can cost. Moves add to it, and the sum must stay exact in JSON.
	maxImported = pricing.MaxAmount * MaxSeatsPerHold
	// importBytes is how much of a command's size a batch uses, so that it always fits.
	importBytes = boxoffice.MaxCommand / 2
)

// ImportRequest lists bookings from another system.
type ImportRequest struct {
	Items  []ImportItem // 1…MaxImport
	DryRun bool         // validate the items without importing them
	// Override imports bookings even if WaitingRoom.Guarantee keeps their places for admitted buyers. ImportResult.Warning then says so.
	Override bool
}

// ImportItem is a booking as another system knows it. OrderReference is required: together with the event, it
// identifies a booking that was already imported.
type ImportItem struct {
	EventID   string
	SeatIDs   []string
	Areas     []AreaRequest
	HolderID  string    // empty: the e-mail address or, without one, the order reference
	BookedAt  time.Time // zero: now
	Amount    *Money    // what was paid there; nil: nothing is known
	PaymentID string    // the payment's id there, up to 200 bytes
	// Tickets describes some or all of the seats and places above. Tickets without an amount share what the others leave
	// of Amount equally. If all have one, the rest of Amount is a fee per booking. Without Amount, it is their sum.
	Tickets []ImportTicket
	OrderDetails
}

// ImportTicket is what another system knows about one ticket of an ImportItem.
type ImportTicket struct {
	SeatID     string // one of ImportItem.SeatIDs; empty for a place in an area
	AreaID     string // each ImportTicket with an AreaID is the next place in that area
	TicketType string // need not be one of the event's types
	Name       string // the attendee's
	Amount     *Money // what was paid for it, with its fees; nil: unknown
}

// ImportStatus says what became of an ImportItem.
type ImportStatus string

// The outcomes of an import.
const (
	ImportDone   ImportStatus = "imported"
	ImportKnown  ImportStatus = "exists" // it had been imported before, and was not changed now
	ImportValid  ImportStatus = "valid"  // of a dry run: it could be imported
	ImportFailed ImportStatus = "failed"
)

// ImportResult is the result for one ImportItem.
type ImportResult struct {
	Status    ImportStatus
	BookingID string // empty if Status is ImportValid or ImportFailed
	Err       error  // nil unless Status is ImportFailed
	Warning   string // set if a new booking's currency is not its event's, or if its e-mail address is invalid and was left out
}

// ImportBookings imports bookings from another system, and returns one result for each, in order. Each succeeds or
// fails independently, regardless of the event's limits and sale period. Items that were already imported are left
// unchanged, so an import can be retried after any error.
//
// Usher did not collect the payments for these bookings and cannot refund them: their ledgers say what the other system owes.
// They appear in the feed as booking.imported. Imports are throttled to give claims priority.
//
// The returned error applies to the whole call: *InvalidError for their number, consensus errors. Items before it may
// have been imported.
func (eng *Engine) ImportBookings(ctx context.Context, r ImportRequest) ([]ImportResult, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	if len(r.Items) == 0 || len(r.Items) > MaxImport {
		return nil, input.Invalid("items", "%d bookings, 1 to %d are allowed", len(r.Items), MaxImport)
	}
	// A dry run proposes nothing, but must fail where the import would.
	if err := e.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, "imports"); err != nil {
		return nil, err
	}

	// Check and convert each item, and put it into a batch. An error that is not the item's fault ends the call.
	m := importer{e: e, results: make([]ImportResult, len(r.Items)), seen: make(map[[2]string]int), events: make(map[string]*catalog.Event)}
	m.planned = make(map[plannedPlace]uint32)
	for i := range r.Items {
		ref, b, err := m.prepare(ctx, i, &r.Items[i])
		switch {
		case err == nil:
			b.Override = r.Override && ref.Settings.Guarantees()
			m.add(ref, i, b)
		case OutcomeOf(err) == OutcomeUnknown || errors.Is(err, ErrStarting) || errors.Is(err, ErrNoQuorum) || ctx.Err() != nil:
			return nil, err
		default:
			m.results[i] = m.rejected(ctx, &r.Items[i], err)
		}
	}

	// Import the batches, or only try them.
	for done, b := range m.batches {
		var err error
		if r.DryRun {
			err = m.dryRun(ctx, b)
		} else {
			err = replicas.AfterSteps(done, m.run(ctx, b))
		}
		if err != nil {
			return nil, err
		}
		m.warn(b, r.Items, e.overrideWarnings(ctx, b.ref.ID, r.Override && !r.DryRun))
	}
	return m.results, nil
}

// warn sets the warnings for the new bookings of a batch. items are the items of the whole request, and ofEvent are warnings that
// apply to every booking of the batch.
func (m *importer) warn(b *importBatch, items []ImportItem, ofEvent []chart.Problem) {
	own := b.ref.Prices.Currency
	for i, index := range b.indexes {
		r := &m.results[index]
		currency := string(b.items[i].Sale.Currency[:])
		if r.Status != ImportDone && r.Status != ImportValid {
			continue
		}
		var warnings []string
		if own != "" && payment.IsCurrency(currency) && currency != own {
			warnings = append(warnings, fmt.Sprintf("the order is in %s, but the event's currency is %s: the amount is not converted", currency, own))
		}
		if items[index].hasInvalidEmail() {
			warnings = append(warnings, "its email is not an e-mail address: the order is imported without one")
		}
		for _, w := range ofEvent {
			warnings = append(warnings, w.Problem)
		}
		r.Warning = strings.Join(warnings, "; ")
	}
}

// importer is the state of one call of ImportBookings.
type importer struct {
	e       *instance
	results []ImportResult
	batches []*importBatch
	seen    map[[2]string]int         // the index of each item so far, by event id and order reference
	events  map[string]*catalog.Event // by id, as their leaders had them when the import began
	planned map[plannedPlace]uint32   // how many tickets the earlier items of a dry run would have taken
}

// plannedPlace is a seat or an area of an event, as boxoffice.TicketPlace returns it.
type plannedPlace struct {
	eventID string
	place   uint32
}

// importBatch holds items of one event that go into one command.
type importBatch struct {
	ref     *catalog.Event
	indexes []int // the index of each item in the request
	items   []boxoffice.ImportedBooking
	size    int // of the encoded items, in bytes
}

// event finds an event, and catches up with its leader once, so that a lagging node rejects no item from old state.
func (m *importer) event(ctx context.Context, id string) (ref *catalog.Event, err error) {
	ref = m.events[id]
	if ref != nil {
		return ref, nil
	}
	ref, err = m.e.catalog.Visible(ctx, id)
	if err == nil {
		ref, err = m.e.catalog.Current(ctx, ref)
	}
	if err == nil {
		m.events[id] = ref
	}
	return ref, err
}

// rejected returns the result of an item that prepare has rejected. Its status is ImportKnown if it was imported before its event
// was cancelled, or before its seats were renamed or removed.
func (m *importer) rejected(ctx context.Context, it *ImportItem, cause error) ImportResult {
	result := ImportResult{Status: ImportFailed, Err: cause}
	ref := m.events[it.EventID]
	if ref == nil {
		return result
	}

	// Only those two causes can reject an item that was imported successfully before.
	seats, resolveErr := resolvePlaces(ref, it.SeatIDs, it.Areas)
	renamed := ref.Chart.Shown() != ref.Chart && (errors.Is(resolveErr, ErrUnknownSeat) || errors.Is(resolveErr, ErrUnknownArea))
	order, err := billing.ConvertOrder(ctx, m.e.catalog, &billing.OrderDetails{OrderReference: it.OrderReference}, nil)
	if err != nil || !renamed && !errors.Is(cause, ErrEventCancelled) {
		return result
	}

	// Look for the earlier import. If the read fails, the item stays failed.
	_ = txn.Local(ctx, ref, func(v txn.View) error {
		n, match := v.Office.Known(v.No, &boxoffice.ImportedBooking{Import: shard.Import{Seats: seats}, Order: order})
		if n != 0 && (renamed || match == boxoffice.ImportKnown) {
			result = ImportResult{Status: ImportKnown, BookingID: v.BookingID(n)}
		}
		return nil
	})
	return result
}

// prepare checks an item, and converts it to its form in the log.
func (m *importer) prepare(ctx context.Context, i int, it *ImportItem) (*catalog.Event, *boxoffice.ImportedBooking, error) {
	// The event must be open, and have the item's seats and areas.
	ref, err := m.event(ctx, it.EventID)
	if err != nil {
		return nil, nil, err
	}
	if c, err := ref.Cancellation(); err != nil || c.At != 0 {
		return nil, nil, cmp.Or[error](err, &EventCancelledError{EventID: ref.ID, Reason: c.Reason})
	}
	seats, err := resolvePlaces(ref, it.SeatIDs, it.Areas)
	if err = cmp.Or(err, input.Required("seat_ids", len(seats) > 0)); err != nil {
		return nil, nil, err
	}

	// The order needs a reference that no other item of the request has for this event.
	b := &boxoffice.ImportedBooking{Import: shard.Import{Seats: seats}, BookedAt: it.BookedAt.UnixMilli()}
	b.Order, err = m.convertOrder(ctx, ref, it)
	if err != nil {
		return nil, nil, err
	}
	if b.Order.Reference == "" {
		return nil, nil, input.Invalid("order_reference", "is required")
	}
	key := [2]string{ref.ID, b.Order.Reference}
	if other, twice := m.seen[key]; twice {
		return nil, nil, input.Invalid("order_reference", "%q is also that of item %d: put all seats of an order into one item for each event", b.Order.Reference, other)
	}
	m.seen[key] = i

	// Fill in the time of the booking, its holder and its payment.
	now := m.e.replicas.Reader(ref.Group).Now()
	if it.BookedAt.IsZero() {
		b.BookedAt = now
	}
	if b.BookedAt < 0 || b.BookedAt > now+time.Hour.Milliseconds() {
		return nil, nil, input.Invalid("booked_at", "%s is before 1970 or in the future", ref.Settings.Format(it.BookedAt))
	}
	holder, err := input.Holder(cmp.Or(it.HolderID, b.Order.Email, b.Order.Reference))
	if err != nil {
		return nil, nil, err
	}
	b.Holder = []byte(holder)
	return ref, b, cmp.Or(m.setPayment(ref, it, b), m.checkNotSold(ctx, ref.ID, it))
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
	seats := seatsToName(HoldItem{EventID: ref.ID, SeatIDs: it.SeatIDs}, nil)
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

// checkNotSold rejects a booking from Usher's own export that the event still has. Nothing else stops one that has standing
// places, or has moved since. The export's booking_id arrives as metadata, or as the reference of an order that had none.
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

// setPayment validates what an item says about money, and writes its tickets' prices, its total and its payment id to b.
func (m *importer) setPayment(ref *catalog.Event, it *ImportItem, b *boxoffice.ImportedBooking) error {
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
	if len(it.Tickets) == 0 && !m.e.replicas.Supports(raftfsm.Version16) {
		b.Places = nil // older nodes take the booking without them
	}

	// The log stores the payment as METHOD:ID.
	const limit = inventory.MaxPaymentLen - len(importedBy) - 1
	if !input.Printable(it.PaymentID, limit) {
		return input.Invalid("payment_id", "is longer than %d bytes, or has characters that cannot be printed", limit)
	}
	b.Sale.Payment = []byte(importedBy + ":" + it.PaymentID)
	return nil
}

// add adds an item to the last batch of its event, or to a new one.
func (m *importer) add(ref *catalog.Event, i int, b *boxoffice.ImportedBooking) {
	size := len(fields.Append(nil, &boxoffice.ImportBookings{Items: []boxoffice.ImportedBooking{*b}}))
	var batch *importBatch
	for _, known := range m.batches {
		if known.ref.ID == ref.ID {
			batch = known
		}
	}
	if batch == nil || len(batch.items) == boxoffice.MaxImport || batch.size+size > importBytes {
		batch = &importBatch{ref: ref}
		m.batches = append(m.batches, batch)
	}
	batch.indexes = append(batch.indexes, i)
	batch.items = append(batch.items, *b)
	batch.size += size
}

// run imports a batch. Then it leaves the group alone for as long as that has taken, so that an import uses at most half of
// the group's time.
func (m *importer) run(ctx context.Context, b *importBatch) error {
	began := time.Now()
	res, err := m.e.replicas.Commit(ctx, b.ref.Group, &boxoffice.ImportBookings{Event: b.ref.No, Items: b.items})
	if err != nil {
		return err
	}

	// The result has one grant for each item. An import reuses the fields of a claim's grant: Hold is the booking, Token says how
	// the item compares with an earlier import, and Version counts the places left if a guarantee has refused the item.
	for i, g := range res.Granted {
		if g.Token == boxoffice.ImportPromised {
			m.results[b.indexes[i]] = ImportResult{Status: ImportFailed, Err: &PromisedError{EventID: b.ref.ID, Available: int(g.Version)}}
			continue
		}
		conflicts := slices.DeleteFunc(slices.Clone(res.Conflicts), func(c inventory.Conflict) bool { return int(c.Item) != i })
		m.setResult(b, i, g.Hold, g.Token, conflicts, res.Version)
	}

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
			existing, match := v.Office.Known(b.ref.No, &b.items[i])

			// An item that is new must get past the event's state, and past the earlier items of the dry run.
			var out shard.Result
			if existing == 0 {
				out.Err = v.Seats().RefuseImport(v.Now, b.ref.No, &b.items[i].Import, &out)
			}
			if existing == 0 && out.Err == nil {
				out.Conflicts = m.plan(v, b.items[i].Seats)
			}

			// setResult handles known items and taken seats. Any other item is valid, unless it was rejected.
			m.setResult(b, i, existing, match, out.Conflicts, out.Version)
			if existing == 0 && len(out.Conflicts) == 0 {
				m.results[b.indexes[i]] = ImportResult{Status: ImportValid}
				if out.Err != nil {
					m.results[b.indexes[i]] = ImportResult{Status: ImportFailed, Err: rejection(b.ref, &out, nil)}
				}
			}
		}
		return nil
	})
}

// plan notes the seats and places of an item as taken for the rest of a dry run. If earlier items have taken some of them, it
// returns these as conflicts, and notes nothing. Each element of seats is a seat's number, or a code for a number of places in an
// area.
func (m *importer) plan(v txn.View, seats []uint32) (conflicts []inventory.Conflict) {
	ev := v.Inventory()
	terms := inventory.Terms{Channel: ev.ChannelIn(seats)}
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

	for i, code := range seats {
		m.planned[plannedPlace{v.ID, boxoffice.TicketPlace(code)}] += inventory.People(seats[i : i+1])
	}
	return nil
}

// setResult stores the result of item i of a batch. booking is 0 if there is none. match says how the item compares with an earlier
// import of the same order reference.
func (m *importer) setResult(b *importBatch, i int, booking uint32, match uint64, conflicts []inventory.Conflict, version uint64) {
	r := &m.results[b.indexes[i]]
	switch {
	case booking == 0:
		taken := shard.Result{Outcome: inventory.Outcome{Err: ErrSeatsUnavailable, Version: version, Conflicts: conflicts}}
		*r = ImportResult{Status: ImportFailed, Err: rejection(b.ref, &taken, nil)}
	case match == boxoffice.ImportOther:
		*r = ImportResult{Status: ImportFailed, Err: input.Invalid("order_reference", "%q was imported before, with other seats, as %s", b.items[i].Order.Reference, b.ref.BookingID(booking))}
	case match == boxoffice.ImportKnown:
		*r = ImportResult{Status: ImportKnown, BookingID: b.ref.BookingID(booking)}
	default:
		*r = ImportResult{Status: ImportDone, BookingID: b.ref.BookingID(booking)}
	}
}
