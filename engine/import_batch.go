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

	// The result has one element of Granted for each item. That type is made for claims, and an import gives its fields other
	// meanings. Hold is the booking's number. Token is the item's outcome, such as ImportKnown for one that was imported before. If
	// Token is ImportPromised, a waiting room keeps the item's places for admitted buyers, and Version is the number of places left.
	for i, g := range res.Granted {
		if g.Token == boxoffice.ImportPromised {
			m.results[b.indexes[i]] = ImportResult{Status: ImportFailed, Err: &PromisedError{EventID: b.ref.ID, Available: int(g.Version)}}
			continue
		}
		booking := g.Hold
		match := g.Token
		conflicts := slices.DeleteFunc(slices.Clone(res.Conflicts), func(c inventory.Conflict) bool { return int(c.Item) != i })
		m.setResult(b, i, booking, match, conflicts, res.Version)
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
			existing, match := v.Office.Known(b.ref.No, &b.items[i])

			// Known has found no earlier import if existing is 0. Such an item must survive two checks: RefuseImport predicts whether the
			// log would reject it, and plan whether an earlier item of the dry run has taken its places.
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
