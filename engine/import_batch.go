package engine

import (
	"context"
	"slices"
	"time"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// This file imports a batch, which holds checked bookings of one event, as one command in the event's log. A dry run only predicts
// what that command would do. Either way, each item gets its result in m.results. An item whose order reference was imported
// before is not imported again. Bookings are numbered from 1, so the number 0 means none.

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
	taken := shard.Result{Outcome: inventory.Outcome{Err: ErrSeatsUnavailable, Version: version, Conflicts: conflicts}}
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
