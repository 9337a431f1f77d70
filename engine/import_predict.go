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
			if item.result.Status != "" {
				break
			}
			if err := txn.Local(ctx, item.nights[i], func(v txn.View) error {
				m.predictNight(v, item, part, taken)
				return nil
			}); err != nil {
				return err
			}
		}
	}
	if !order.failTogether() {
		maps.Copy(m.planned, taken)
	}
	return nil
}

func (m *importer) predictNight(v txn.View, item *importing, part shard.ImportPart, taken map[plannedPlace]uint32) {
	if v.No == item.nights[0].No {
		if known := v.Office.Known(v.No, &item.booking); known.Booking != 0 {
			item.setBooking(item.bookingID(known), v.Office.CompareImport(known, v.No, &item.booking))
			return
		}
	}

	var out shard.Result
	out.Err = v.Seats().RefuseImport(v.Now, &item.booking.Import, part, &out)
	if out.Err == nil {
		out.Conflicts = m.plannedConflicts(v, part.Seats)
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
