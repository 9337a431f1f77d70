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
	// importGrace is how long the booking of reserved orders outlasts the caller's context.
	importGrace = 30 * time.Second
)

// run imports the orders. An order of several bookings may span groups, so its seats are first reserved everywhere, and then
// booked, or released if a reservation has failed.
func (m *importer) run(ctx context.Context, orders []importOrder) error {
	var several []*importing
	if slices.ContainsFunc(orders, func(o importOrder) bool { return len(o) > 1 }) {
		// An order that is bound to fail reserves nothing, since it would keep seats from the others.
		for _, order := range orders {
			if err := m.predict(ctx, order); err != nil {
				return err
			}
			if undecided := order.undecided(); len(undecided) > 1 {
				several = append(several, undecided...)
			}
		}
	}
	for _, item := range several {
		item.booking.Step = boxoffice.ImportReserve
	}
	if err := m.commit(ctx, several); err != nil {
		return err
	}

	var reserved, others []*importing
	for _, order := range orders {
		step := boxoffice.ImportBook
		if order.failTogether() {
			step = boxoffice.ImportRelease
		}
		for _, item := range order {
			item.booking.Step = step
			if item.booking.Reserved != 0 {
				reserved = append(reserved, item)
			} else if item.result.Status == "" {
				others = append(others, item)
			}
		}
	}
	if len(reserved) > 0 {
		// Stopping among these commands would leave a part of an order.
		lasting, cancel := context.WithTimeout(context.WithoutCancel(ctx), importGrace)
		defer cancel()
		if err := m.commit(lasting, reserved); err != nil {
			return err
		}
	}
	return m.commit(ctx, others)
}

type importBatch struct {
	items  []*importing
	size   int // of the encoded items, in bytes
	nights int
}

func (m *importer) commit(ctx context.Context, items []*importing) error {
	var batches []*importBatch
	open := make(map[int]*importBatch) // by group
	for _, item := range items {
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
		// After the first command, an error says that the call may have had an effect.
		if err := replicas.AfterSteps(m.commits, m.commitBatch(ctx, batch)); err != nil {
			return err
		}
		m.commits++
	}
	return nil
}

func (b *importBatch) hasRoomFor(size, nights int) bool {
	return len(b.items) < boxoffice.MaxImport && b.size+size <= importBytes && b.nights+nights <= importNights
}

// commitBatch proposes one command, and then pauses for as long as that took, so that imports leave at least half of the log's
// time to claims.
func (m *importer) commitBatch(ctx context.Context, b *importBatch) error {
	first := b.items[0].nights[0]
	cmd := &boxoffice.ImportBookings{Event: first.No, Items: convert(b.items, func(item *importing) boxoffice.ImportedBooking { return item.booking })}
	if slices.ContainsFunc(b.items, func(item *importing) bool { return item.nights[0].No != first.No }) {
		cmd.Firsts = convert(b.items, func(item *importing) uint32 { return item.nights[0].No })
	}
	began := time.Now()
	res, err := m.e.replicas.Commit(ctx, first.Group, cmd)
	if err != nil {
		return err
	}
	for i, g := range res.Granted {
		if item := b.items[i]; item.booking.Step != boxoffice.ImportRelease {
			item.setOutcome(g, slices.DeleteFunc(slices.Clone(res.Conflicts), func(c inventory.Conflict) bool { return int(c.Item) != i }))
		}
	}

	select {
	case <-time.After(time.Since(began)):
		return nil
	case <-ctx.Done():
		return replicas.MaybeApplied(ctx.Err())
	}
}

func (item *importing) setOutcome(g inventory.Granted, conflicts []inventory.Conflict) {
	ref := item.night(g.Event)
	switch {
	case g.Token == boxoffice.ImportReserved:
		item.booking.Reserved = g.Hold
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
