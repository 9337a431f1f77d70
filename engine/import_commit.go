package engine

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

const (
	// importBytes limits a batch so that its command always fits.
	importBytes = boxoffice.MaxCommand / 2
	// importNights limits a batch's events, which bounds how long claims wait for it.
	importNights = 4 * boxoffice.MaxImport
)

type importBatch struct {
	items  []*importing
	size   int // of the encoded items, in bytes
	nights int
}

// commit takes one step for the items, in as few commands as possible. attempt is zero, except for ImportReserve.
func (m *importer) commit(ctx context.Context, items []*importing, step boxoffice.ImportStep, attempt boxoffice.ImportAttempt) error {
	var batches []*importBatch
	open := make(map[int]*importBatch) // by group
	for _, item := range items {
		item.setStep(step, attempt)
		group := item.nights[0].Group
		size := len(fields.Append(nil, &boxoffice.ImportBookings{Items: []boxoffice.ImportedBooking{item.booking}}))
		batch := open[group]
		if batch == nil || !batch.hasRoomFor(size, len(item.nights)) {
			batch = new(importBatch)
			open[group] = batch
			batches = append(batches, batch)
		}
		batch.items = append(batch.items, item)
		batch.size += size
		batch.nights += len(item.nights)
	}
	for _, batch := range batches {
		if err := m.throttled(ctx, func() error { return m.commitBatch(ctx, batch, attempt) }); err != nil {
			return err
		}
	}
	return nil
}

func (item *importing) setStep(step boxoffice.ImportStep, attempt boxoffice.ImportAttempt) {
	item.booking.Step = step
	item.booking.Reserved = item.reserved
	item.booking.OrderNo = 0
	if attempt.ID != 0 {
		item.booking.OrderNo = item.orderNo
	}
}

// throttled calls commit, and then pauses for as long as that took, so that imports leave at least half of the log's time to
// claims. After the first command, an error says that the call may have had an effect.
func (m *importer) throttled(ctx context.Context, commit func() error) error {
	began := time.Now()
	if err := commit(); err != nil {
		return replicas.AfterSteps(m.commits, err)
	}
	m.commits++
	return sleepInImport(ctx, time.Since(began))
}

func sleepInImport(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return replicas.MaybeApplied(ctx.Err())
	}
}

func (b *importBatch) hasRoomFor(size, nights int) bool {
	return len(b.items) < boxoffice.MaxImport && b.size+size <= importBytes && b.nights+nights <= importNights
}

func (m *importer) commitBatch(ctx context.Context, b *importBatch, attempt boxoffice.ImportAttempt) error {
	first := b.items[0].nights[0]
	cmd := &boxoffice.ImportBookings{Event: first.No, Attempt: attempt}
	cmd.Items = convert(b.items, func(item *importing) boxoffice.ImportedBooking { return item.booking })
	if slices.ContainsFunc(b.items, func(item *importing) bool { return item.nights[0].No != first.No }) {
		cmd.Firsts = convert(b.items, func(item *importing) uint32 { return item.nights[0].No })
	}
	res, err := m.e.replicas.Commit(ctx, first.Group, cmd)
	if err != nil {
		return err
	}
	for i, g := range res.Granted {
		if item := b.items[i]; item.booking.Step != boxoffice.ImportRelease {
			item.setOutcome(g, slices.DeleteFunc(slices.Clone(res.Conflicts), func(c inventory.Conflict) bool { return int(c.Item) != i }))
		}
	}
	return nil
}

func (item *importing) setOutcome(g inventory.Granted, conflicts []inventory.Conflict) {
	ref := item.night(g.Event)
	switch {
	case g.Token == boxoffice.ImportReserved:
		item.reserved = g.Hold
	case g.Token == boxoffice.ImportBusy: // the item stays undecided
	case g.Token == boxoffice.ImportPromised:
		item.fail(&PromisedError{EventID: ref.ID, Available: int(g.Version)})
	case g.Token == boxoffice.ImportOutdated:
		item.fail(boxoffice.ErrSettingsChanged)
	case g.Hold == 0:
		item.setSeatsTaken(ref, conflicts, g.Version)
	default:
		item.setBooking(ref.BookingID(g.Hold), g.Token)
	}
}

func (item *importing) setSeatsTaken(ref *catalog.Event, conflicts []inventory.Conflict, version uint64) {
	item.fail(rejection(ref, &shard.Result{Err: ErrSeatsUnavailable, Version: version, Conflicts: conflicts}, nil))
}

// setBooking stores the result of an item whose reference has a booking. match compares the item with any earlier import of that
// reference.
func (item *importing) setBooking(id string, match uint64) {
	switch match {
	case boxoffice.ImportOther:
		item.fail(input.Invalid("order_reference", "%q was imported before, with other seats or nights, as %s", item.booking.Order.Reference, id))
	case boxoffice.ImportKnown:
		item.result = ImportResult{Status: ImportKnown, BookingID: id}
	default:
		item.result = ImportResult{Status: ImportDone, BookingID: id}
	}
}
