package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Each item of an import is checked alone, so that one bad order does not stop the others. An order reference identifies an item
// within its events, which makes an import safe to retry.

const (
	// MaxImport is the maximum number of bookings per call of ImportBookings.
	MaxImport  = 1000
	importedBy = "imported"
	// invalidEmailKey is the metadata field for an imported order's invalid address.
	invalidEmailKey = "invalid_email"
	// maxImported is the most that a booking's seats can cost. Moves add to it, and the sum must stay exact in JSON.
	maxImported = pricing.MaxAmount * MaxSeatsPerHold
)

// ImportRequest lists bookings from another system.
type ImportRequest struct {
	Items  []ImportItem // 1…MaxImport
	DryRun bool         // validate the items without importing them
	// Override takes places that WaitingRoom.Guarantee keeps, with an ImportResult.Warning.
	Override bool
}

// ImportItem is a booking from another system. OrderReference is required: with the event, it identifies an earlier import.
type ImportItem struct {
	EventID string
	SeatIDs []string
	Areas   []AreaRequest
	// Through makes the booking a span from EventID through this event. Without LaterNights, all its events have the places above.
	Through string
	// LaterNights lists the booking's other events with their places, for a stay that has gaps or changes rooms. They must be in one
	// series with EventID, and include Through if that is another event. Without Through, the booking is no span.
	LaterNights []ImportNight

	HolderID  string    // empty: the e-mail address or, without one, the order reference
	BookedAt  time.Time // zero: now
	Amount    *Money    // what was paid there; nil: nothing is known
	PaymentID string    // the payment's id there, up to 200 bytes
	// Tickets describes some or all of the places above. Those without an amount share the rest of the item's Amount equally. If
	// all have one, that rest is a fee per booking. The item's Amount defaults to their sum.
	Tickets []ImportTicket
	OrderDetails
}

// ImportNight is what an ImportItem has in one of its further events.
type ImportNight struct {
	EventID string        `json:"event_id"`
	SeatIDs []string      `json:"seat_ids,omitempty"`
	Areas   []AreaRequest `json:"areas,omitempty"`
}

// ImportTicket is what another system knows about one ticket of an ImportItem.
type ImportTicket struct {
	EventID    string // one of the item's events; empty: the ticket is repeated, with its Amount, on each event that has its place
	SeatID     string // one of the item's seats; empty for a place in an area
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

// ImportBookings imports bookings from another system, and returns their results in order. Items with the same OrderReference are
// one order, which is imported whole or not at all, regardless of its events' limits and sale periods. Items that were already
// imported stay unchanged, so the call can be retried after any error.
//
// Usher cannot refund these bookings: their ledgers say what the other system owes. They appear in the feed as booking.imported.
// Imports are throttled to give claims priority.
//
// The error is for the whole call: *InvalidError for the number of items, or a consensus error. Some orders may have been imported
// then. If the call is interrupted within an order, as by a crash, the cluster completes that order or frees its seats.
func (eng *Engine) ImportBookings(ctx context.Context, r ImportRequest) ([]ImportResult, error) {
	e := instanceOf(eng)
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	if len(r.Items) == 0 || len(r.Items) > MaxImport {
		return nil, input.Invalid("items", "%d bookings, 1 to %d are allowed", len(r.Items), MaxImport)
	}

	m := newImporter(e, &r)
	for i := range m.items {
		item := &m.items[i]
		err := m.prepare(ctx, item)
		if err != nil && endsImport(ctx, err) {
			return nil, err
		}
		if err != nil {
			item.result = m.rejected(ctx, item, err)
		}
	}

	orders := m.orders()
	var err error
	if r.DryRun {
		err = m.dryRun(ctx, orders)
	} else {
		err = m.run(ctx, orders)
	}
	if err != nil {
		return nil, err
	}
	return m.results(ctx), nil
}

// endsImport reports whether an item's error is not its own fault.
func endsImport(ctx context.Context, err error) bool {
	isCause := func(cause error) bool { return errors.Is(err, cause) }
	unavailable := slices.ContainsFunc([]error{ErrStarting, ErrNoQuorum, ErrClosed, ErrHalted, ErrOverloaded}, isCause)
	return unavailable || OutcomeOf(err) == OutcomeUnknown || ctx.Err() != nil
}

type importer struct {
	e       *instance
	request *ImportRequest
	items   []importing

	seen     map[[2]string]int         // item indexes, by event id and order reference
	events   map[string]*catalog.Event // by id, as their leaders had them when the import began
	caughtUp map[int]bool
	series   map[catalog.Series]*boxoffice.OrderSeen
	before   map[string]map[string]boxoffice.OrderAt
	planned  map[plannedPlace]uint32 // the tickets that the orders predicted so far would take
	commits  int
}

type importing struct {
	*ImportItem
	index   int              // in the request
	nights  []*catalog.Event // in the order of their series
	booking boxoffice.ImportedBooking
	result  ImportResult // Status is empty while the item is undecided

	orderNo  uint32 // the order's number in the current attempt
	reserved uint32 // the hold of its reservation in the current attempt; 0 for none

	seatsUnknown bool // some of its places were not found in their charts
}

func newImporter(e *instance, r *ImportRequest) *importer {
	m := &importer{
		e: e, request: r, items: make([]importing, len(r.Items)),
		seen: map[[2]string]int{}, events: map[string]*catalog.Event{}, caughtUp: map[int]bool{}, series: map[catalog.Series]*boxoffice.OrderSeen{},
		before: map[string]map[string]boxoffice.OrderAt{}, planned: map[plannedPlace]uint32{},
	}
	for i := range m.items {
		m.items[i] = importing{ImportItem: &r.Items[i], index: i}
	}
	return m
}

// event finds an event. It catches up with each group's leader once, so that a lagging node rejects no item from old state.
func (m *importer) event(ctx context.Context, id string) (ref *catalog.Event, err error) {
	ref = m.events[id]
	if ref != nil {
		return ref, nil
	}
	ref, err = m.e.catalog.Visible(ctx, id)
	if err == nil && m.caughtUp[ref.Group] {
		ref, err = m.e.catalog.Local(ctx, ref)
	} else if err == nil {
		ref, err = m.e.catalog.Current(ctx, ref)
	}
	if err == nil {
		m.caughtUp[ref.Group] = true
		m.events[id] = ref
	}
	return ref, err
}

// importOrder lists the items with one order reference.
type importOrder []*importing

func (m *importer) orders() (orders []importOrder) {
	byReference := make(map[string]int, len(m.items))
	for i := range m.items {
		item := &m.items[i]
		at, known := byReference[item.OrderReference]
		if !known || item.OrderReference == "" {
			at = len(orders)
			byReference[item.OrderReference] = at
			orders = append(orders, nil)
		}
		orders[at] = append(orders[at], item)
	}
	return orders
}

func (o importOrder) undecided() []*importing {
	return slices.DeleteFunc(slices.Clone(o), func(item *importing) bool { return item.result.Status != "" })
}

// failTogether fails the undecided items if any item has failed, and reports whether one has.
func (o importOrder) failTogether() bool {
	i := slices.IndexFunc(o, func(item *importing) bool { return item.result.Status == ImportFailed })
	if i < 0 {
		return false
	}
	for _, item := range o.undecided() {
		item.fail(input.Invalid("order_reference", "is imported whole or not at all, and its booking for %s has failed", o[i].EventID))
	}
	return true
}

func (item *importing) fail(err error) { item.result = ImportResult{Status: ImportFailed, Err: err} }

// rejected returns the result of an item that prepare has rejected. That is ImportKnown if the item was imported before, and
// fails now only because its event was cancelled or its seats are gone from the chart.
func (m *importer) rejected(ctx context.Context, item *importing, cause error) ImportResult {
	result := ImportResult{Status: ImportFailed, Err: cause}
	if item.nights == nil {
		return result
	}

	hasNewChart := func(ref *catalog.Event) bool { return ref.Chart.Shown() != ref.Chart }
	seatsGone := item.seatsUnknown && slices.ContainsFunc(item.nights, hasNewChart)
	order, err := billing.ConvertOrder(ctx, m.e.catalog, &billing.OrderDetails{OrderReference: item.OrderReference}, nil)
	if err != nil || !seatsGone && !errors.Is(cause, ErrEventCancelled) {
		return result
	}

	item.booking.Order = order
	err = txn.Local(ctx, item.nights[0], func(v txn.View) error {
		known := v.Office.Known(v.No, &item.booking)
		if known.Booking == 0 {
			return nil
		}
		// If the seats are gone, only the order reference can be compared.
		if seatsGone || v.Office.CompareImport(known, v.No, &item.booking) == boxoffice.ImportKnown {
			result = ImportResult{Status: ImportKnown, BookingID: item.bookingID(known)}
		}
		return nil
	})
	if err != nil { // the item may have been imported, so cause must not be its verdict
		result.Err = err
	}
	return result
}

func (m *importer) results(ctx context.Context) []ImportResult {
	overridden := make(map[string][]chart.Problem)
	results := make([]ImportResult, len(m.items))
	for i := range m.items {
		item := &m.items[i]
		results[i] = item.result
		if item.result.Status != ImportDone && item.result.Status != ImportValid {
			continue
		}
		var warnings []string
		own := item.nights[0].Prices.Currency
		if currency := string(item.booking.Sale.Currency[:]); own != "" && payment.IsCurrency(currency) && currency != own {
			warnings = append(warnings, fmt.Sprintf("the order is in %s, but the event's currency is %s: the amount is not converted", currency, own))
		}
		if item.hasInvalidEmail() {
			warnings = append(warnings, "its email is not an e-mail address: the order is imported without one")
		}
		for _, ref := range item.nights {
			if _, known := overridden[ref.ID]; !known {
				overridden[ref.ID] = m.e.overrideWarnings(ctx, ref.ID, m.request.Override && !m.request.DryRun)
			}
			for _, w := range overridden[ref.ID] {
				warnings = append(warnings, w.Problem)
			}
		}
		results[i].Warning = strings.Join(slices.Compact(warnings), "; ")
	}
	return results
}
