package engine

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
)

// Each item of an import is checked and converted alone, so that one bad item does not stop the others. The valid items are then
// committed in batches of one event each. An order reference identifies an item within its event, which makes an import safe to retry.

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
	// Tickets describes some or all of the seats and places above. Tickets that have no amount of their own share the rest of the
	// item's Amount equally. If every ticket has an amount, that rest is a fee per booking. If the item has no Amount, it is the sum of
	// the tickets' amounts.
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

	// Check and convert each item, and put it into a batch. An error that is not the item's fault ends the call.
	m := importer{e: e, results: make([]ImportResult, len(r.Items)), seen: make(map[[2]string]int), events: make(map[string]*catalog.Event)}
	m.planned = make(map[plannedPlace]uint32)
	for i := range r.Items {
		ref, b, err := m.prepare(ctx, i, &r.Items[i])
		switch {
		case err == nil:
			b.Override = r.Override && ref.Settings.Guarantees()
			m.add(ref, i, b)
		case endsImport(ctx, err):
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
			err = replicas.AfterSteps(done, m.run(ctx, b)) // After the first batch, an error says that the call may have had an effect.
		}
		if err != nil {
			return nil, err
		}
		m.warn(b, r.Items, e.overrideWarnings(ctx, b.ref.ID, r.Override && !r.DryRun))
	}
	return m.results, nil
}

// endsImport reports whether the error of an item is not its own fault: the cluster is unavailable, or the caller has given up.
func endsImport(ctx context.Context, err error) bool {
	unavailable := OutcomeOf(err) == OutcomeUnknown || errors.Is(err, ErrStarting) || errors.Is(err, ErrNoQuorum)
	return unavailable || ctx.Err() != nil
}

// importer is the state of one call of ImportBookings.
type importer struct {
	e       *instance
	results []ImportResult            // one for each item of the request
	batches []*importBatch            // the valid items
	seen    map[[2]string]int         // the index of each item so far, by event id and order reference
	events  map[string]*catalog.Event // by id, as their leaders had them when the import began
	planned map[plannedPlace]uint32   // how many tickets the earlier items of a dry run would have taken
}

// plannedPlace identifies a seat or a standing area of an event, by the code that boxoffice.TicketPlace returns.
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

// rejected returns the result of an item that prepare has rejected. The item may have been imported successfully before, and fail now
// only because its event was cancelled, or its seats were renamed or removed. Its status is then ImportKnown, and not ImportFailed.
func (m *importer) rejected(ctx context.Context, it *ImportItem, cause error) ImportResult {
	result := ImportResult{Status: ImportFailed, Err: cause}
	ref := m.events[it.EventID]
	if ref == nil {
		return result
	}

	// An item that was imported before can be rejected only because its event is cancelled, or its seats are gone from the chart.
	seats, resolveErr := resolvePlaces(ref, it.SeatIDs, it.Areas)
	chartReplaced := ref.Chart.Shown() != ref.Chart // The two differ only after the event has moved to another chart.
	notInChart := errors.Is(resolveErr, ErrUnknownSeat) || errors.Is(resolveErr, ErrUnknownArea)
	seatsGone := chartReplaced && notInChart
	mayBeKnown := seatsGone || errors.Is(cause, ErrEventCancelled)
	order, err := billing.ConvertOrder(ctx, m.e.catalog, &billing.OrderDetails{OrderReference: it.OrderReference}, nil)
	if err != nil || !mayBeKnown {
		return result
	}

	// Look for the earlier import. If the read fails, the item stays failed.
	_ = txn.Local(ctx, ref, func(v txn.View) error {
		booking, match := v.Office.Known(v.No, &boxoffice.ImportedBooking{Import: shard.Import{Seats: seats}, Order: order})
		sameItem := seatsGone || match == boxoffice.ImportKnown // If the seats are gone, only the order reference can be compared.
		if booking != 0 && sameItem {
			result = ImportResult{Status: ImportKnown, BookingID: v.BookingID(booking)}
		}
		return nil
	})
	return result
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
