package engine

import (
	"context"
	"maps"

	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// plannedPlace identifies a seat or an area by its code from boxoffice.TicketPlace.
type plannedPlace struct {
	eventID string
	place   uint32
}

func (m *importer) dryRun(ctx context.Context, orders []importOrder) error {
	for _, order := range orders {
		if err := m.predict(ctx, order); err != nil {
			return err
		}
		for _, item := range order.undecided() {
			item.result = ImportResult{Status: ImportValid}
		}
	}
	return nil
}

// predict decides the items that are known or would fail. The places of the others count as taken for later orders.
func (m *importer) predict(ctx context.Context, order importOrder) error {
	taken := make(map[plannedPlace]uint32) // what m.planned will have if the order succeeds
	for _, item := range order.undecided() {
		for i, part := range item.booking.Parts(item.nights[0].No) {
			isLast := false
			if err := txn.Local(ctx, item.nights[i], func(v txn.View) error {
				isLast = m.predictNight(v, item, part, taken)
				return nil
			}); err != nil {
				return err
			}
			if isLast {
				break
			}
		}
	}
	if !order.failTogether() {
		maps.Copy(m.planned, taken)
	}
	return nil
}

// predictNight returns true if the item's later nights do not matter.
func (m *importer) predictNight(v txn.View, item *importing, part shard.ImportPart, taken map[plannedPlace]uint32) (isLast bool) {
	var out shard.Result
	out.Err = v.Seats().RefuseImport(v.Now, &item.booking.Import, part, &out)
	if out.Err == nil {
		out.Conflicts = m.plannedConflicts(v, part.Seats)
	}
	isRefused := len(out.Conflicts) > 0 || out.Err != nil

	// A later night is refused too if another call has imported the item since the first night was read.
	if isFirst := v.No == item.nights[0].No; (isFirst || isRefused) && item.findImported(v) {
		return true
	}
	switch {
	case len(out.Conflicts) > 0:
		item.setSeatsTaken(v.Event, out.Conflicts, out.Version)
	case out.Err != nil:
		item.fail(rejection(v.Event, &out, nil))
	default:
		for i, code := range part.Seats {
			place := plannedPlace{v.ID, boxoffice.TicketPlace(code)}
			taken[place] = m.planned[place] + inventory.People(part.Seats[i:i+1])
		}
	}
	return isRefused
}

// findImported decides an item that was imported before. It reports whether that is so, or another call has reserved the item.
func (item *importing) findImported(v txn.View) bool {
	first := item.nights[0].No
	if known := v.Office.Known(first, &item.booking); known.Booking != 0 {
		item.setBooking(item.bookingID(known), v.Office.CompareImport(known, first, &item.booking))
		return true
	}
	_, isReserved := v.Office.ReservedBy(first, &item.booking)
	return isReserved
}

func (m *importer) plannedConflicts(v txn.View, seats []uint32) (conflicts []inventory.Conflict) {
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
	return conflicts
}
