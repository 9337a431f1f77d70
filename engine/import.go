package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/replicas"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

const (
	// MaxImport is how many bookings ImportBookings takes at once.
	MaxImport = 1000
	// importedBy is the payment method of imported bookings.
	importedBy = "imported"
	// importBytes is how much of a command's size a batch uses, so that it always fits.
	importBytes = boxoffice.MaxCommand / 2
)

// ImportRequest has bookings that another system has made.
type ImportRequest struct {
	Items  []ImportItem // 1…MaxImport
	DryRun bool         // only check them
}

// ImportItem is a booking as another system knows it. OrderReference is required: with the event it tells whether the
// booking was imported before.
type ImportItem struct {
	EventID   string
	SeatIDs   []string
	Areas     []AreaRequest
	HolderID  string    // empty: the e-mail address or, without one, the order reference
	BookedAt  time.Time // zero: now
	Amount    *Money    // what was paid there; nil: nothing is known
	PaymentID string    // the payment's id there, up to 200 bytes
	OrderDetails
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
}

// ImportBookings stores bookings that another system has made, and returns one result for each, in their order. Each is
// imported or not for itself, whatever the event's limits and times of sale. Items that were imported before are left as
// they are, so an import can be repeated after any error.
//
// Usher did not take the money of these bookings, so it cannot return it: a cancellation only frees the seats. The feed has
// them as booking.imported. Claims go first: a large import takes its time.
//
// The error is for all items: *InvalidError for their number, those of consensus. Items before it may have been imported.
func (e *Engine) ImportBookings(ctx context.Context, r ImportRequest) ([]ImportResult, error) {
	if err := e.check(ctx); err != nil {
		return nil, err
	}
	if len(r.Items) == 0 || len(r.Items) > MaxImport {
		return nil, &InvalidError{"items", fmt.Sprintf("%d bookings, 1 to %d are possible", len(r.Items), MaxImport)}
	}
	if err := e.replicas.AwaitVersion(ctx, raftfsm.BoxOfficeVersion, "imports"); err != nil {
		return nil, err
	}
	m := importer{e: e, results: make([]ImportResult, len(r.Items)), seen: make(map[[2]string]int)}
	for i := range r.Items {
		ref, b, err := m.prepare(ctx, i, &r.Items[i])
		switch {
		case err == nil:
			m.add(ref, i, b)
		case OutcomeOf(err) == OutcomeUnknown || errors.Is(err, ErrStarting) || errors.Is(err, ErrNoQuorum) || ctx.Err() != nil:
			return nil, err
		default:
			m.results[i] = ImportResult{Status: ImportFailed, Err: err}
		}
	}
	for _, b := range m.batches {
		run := m.run
		if r.DryRun {
			run = m.try
		}
		if err := run(ctx, b); err != nil {
			return nil, err
		}
	}
	return m.results, nil
}

type importer struct {
	e       *Engine
	results []ImportResult
	batches []*importBatch
	seen    map[[2]string]int // items by event and order reference
}

// importBatch has items of one event that the log takes together.
type importBatch struct {
	ref     *eventRef
	indexes []int // of the caller's items
	items   []boxoffice.ImportedBooking
	size    int
}

// prepare checks an item, and converts it to its form in the log.
func (m *importer) prepare(ctx context.Context, i int, it *ImportItem) (*eventRef, *boxoffice.ImportedBooking, error) {
	ref, err := m.e.catalogue.event(ctx, it.EventID)
	if err != nil {
		return nil, nil, err
	}
	if c, err := ref.cancellation(); err != nil || c.At != 0 {
		return nil, nil, cmp.Or[error](err, &EventCancelledError{EventID: ref.id, Reason: c.Reason})
	}
	places := itemBuilder{ref: ref, in: ItemRequest{EventID: ref.id, SeatIDs: it.SeatIDs, Areas: it.Areas}}
	seats, people, err := places.places()
	switch {
	case err != nil:
		return nil, nil, err
	case people == 0 || people > MaxSeatsPerHold:
		return nil, nil, &InvalidError{"seat_ids", fmt.Sprintf("%d seats and places, 1 to %d are possible", people, MaxSeatsPerHold)}
	}
	b := &boxoffice.ImportedBooking{Import: shard.Import{Seats: seats}, BookedAt: it.BookedAt.UnixMilli()}
	if b.Order, err = m.e.order(ctx, &it.OrderDetails, seatsToName(ref.id, it.SeatIDs, nil)); err != nil {
		return nil, nil, err
	}
	if b.Order.Reference == "" {
		return nil, nil, &InvalidError{"order_reference", "is required"}
	}
	key := [2]string{ref.id, b.Order.Reference}
	if other, twice := m.seen[key]; twice {
		return nil, nil, &InvalidError{"order_reference", fmt.Sprintf("%q is also that of item %d: put all seats of an order into one item for each event", b.Order.Reference, other)}
	}
	m.seen[key] = i
	now := m.e.replicas.Reader(ref.group).Now()
	if it.BookedAt.IsZero() {
		b.BookedAt = now
	}
	if b.BookedAt < 0 || b.BookedAt > now+time.Hour.Milliseconds() {
		return nil, nil, &InvalidError{"booked_at", fmt.Sprintf("%s is before 1970 or in the future", it.BookedAt.Format(time.RFC3339))}
	}
	holder := it.HolderID
	if holder == "" {
		holder = b.Order.Email
	}
	if holder == "" {
		holder = b.Order.Reference
	}
	if holder, err = CanonicalHolderID(holder); err != nil {
		return nil, nil, err
	}
	if holder, err = m.e.holder(ctx, holder); err != nil {
		return nil, nil, err
	}
	b.Holder = []byte(holder)
	return ref, b, m.money(it, b)
}

func (m *importer) money(it *ImportItem, b *boxoffice.ImportedBooking) error {
	if a := it.Amount; a != nil {
		if a.Amount < 0 || !payment.IsCurrency(a.Currency) {
			return &InvalidError{"amount", fmt.Sprintf("%d %s is not an amount in minor units with a currency such as EUR", a.Amount, a.Currency)}
		}
		b.Sale.Amount = a.Amount
		copy(b.Sale.Currency[:], a.Currency)
	}
	const limit = inventory.MaxPaymentLen - len(importedBy) - 1
	if !printable(it.PaymentID, limit) {
		return &InvalidError{"payment_id", fmt.Sprintf("is longer than %d bytes, or has characters that cannot be printed", limit)}
	}
	b.Sale.Payment = []byte(importedBy + ":" + it.PaymentID)
	return nil
}

// add adds an item to the last batch of its event, or to a new one.
func (m *importer) add(ref *eventRef, i int, b *boxoffice.ImportedBooking) {
	size := len(fields.Append(nil, &boxoffice.ImportBookings{Items: []boxoffice.ImportedBooking{*b}}))
	at := -1
	for j, known := range m.batches {
		if known.ref.id == ref.id {
			at = j
		}
	}
	if at < 0 || len(m.batches[at].items) == boxoffice.MaxImport || m.batches[at].size+size > importBytes {
		m.batches = append(m.batches, &importBatch{ref: ref})
		at = len(m.batches) - 1
	}
	batch := m.batches[at]
	batch.indexes, batch.items, batch.size = append(batch.indexes, i), append(batch.items, *b), batch.size+size
}

// run imports a batch. Then it leaves the group alone for as long as that has taken, so that an import uses at most half of
// the group's time.
func (m *importer) run(ctx context.Context, b *importBatch) error {
	began := time.Now()
	res, err := m.e.proposeInOffice(ctx, b.ref.group, "imports", &boxoffice.ImportBookings{Event: b.ref.no, Items: b.items})
	if err = cmp.Or(err, res.Err); err != nil {
		return err
	}
	for i, g := range res.Granted {
		conflicts := slices.DeleteFunc(slices.Clone(res.Conflicts), func(c inventory.Conflict) bool { return int(c.Item) != i })
		m.note(b, i, g.Hold, g.Token, conflicts, res.Version)
	}
	pause := time.NewTimer(time.Since(began))
	defer pause.Stop()
	select {
	case <-pause.C:
		return nil
	case <-ctx.Done():
		return replicas.MaybeApplied(ctx.Err())
	}
}

// try finds out what run would do with a batch.
func (m *importer) try(ctx context.Context, b *importBatch) error {
	if err := m.e.replicas.AwaitFreshness(ctx, b.ref.group); err != nil {
		return err
	}
	g := m.e.replicas.Reader(b.ref.group)
	return g.ViewOffice(func(o *boxoffice.Office) {
		for i := range b.items {
			known, what := o.Known(b.ref.no, &b.items[i])
			var out shard.Result
			if known == 0 {
				out.Err = o.Seats().RefuseImport(g.Now(), b.ref.no, &b.items[i].Import, &out)
			}
			if m.note(b, i, known, what, out.Conflicts, out.Version); known == 0 && len(out.Conflicts) == 0 {
				m.results[b.indexes[i]] = ImportResult{Status: ImportValid}
				if out.Err != nil {
					m.results[b.indexes[i]] = ImportResult{Status: ImportFailed, Err: out.Err}
				}
			}
		}
	})
}

// note stores the result of item i of a batch. booking is 0 if there is none.
func (m *importer) note(b *importBatch, i int, booking uint32, what uint64, conflicts []inventory.Conflict, version uint64) {
	r := &m.results[b.indexes[i]]
	switch {
	case booking == 0:
		taken := shard.Result{Outcome: inventory.Outcome{Err: ErrSeatsUnavailable, Version: version, Conflicts: conflicts}}
		*r = ImportResult{Status: ImportFailed, Err: b.ref.refusal(&taken, nil)}
	case what == boxoffice.ImportOther:
		*r = ImportResult{Status: ImportFailed, Err: &InvalidError{"order_reference", fmt.Sprintf("%q was imported before, with other seats, as %s", b.items[i].Order.Reference, b.ref.bookingID(booking))}}
	case what == boxoffice.ImportKnown:
		*r = ImportResult{Status: ImportKnown, BookingID: b.ref.bookingID(booking)}
	default:
		*r = ImportResult{Status: ImportDone, BookingID: b.ref.bookingID(booking)}
	}
}
