package engine

import (
	"cmp"
	"context"
	"slices"

	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

func (m *importer) findNights(ctx context.Context, item *importing) ([]ImportNight, error) {
	places, err := m.listedNights(ctx, item.ImportItem)
	if err == nil && item.Through != "" {
		places, err = m.spanNights(ctx, item, places)
	}
	if err != nil {
		return nil, err
	}
	nights := make([]*catalog.Event, len(places))
	for i, night := range places {
		nights[i], err = m.event(ctx, night.EventID)
		if err != nil {
			return nil, err
		}
	}
	if err := catalog.SpanOf(nights).CheckScope(ctx); len(nights) > 1 && err != nil {
		return nil, err
	}
	item.nights = nights
	return places, nil
}

func (m *importer) listedNights(ctx context.Context, item *ImportItem) ([]ImportNight, error) {
	nights := append([]ImportNight{{EventID: item.EventID, SeatIDs: item.SeatIDs, Areas: item.Areas}}, item.LaterNights...)
	if len(nights) > shard.MaxItems {
		return nil, input.Invalid("later_nights", "makes a booking of more than %d events, which is the limit", shard.MaxItems)
	}
	for i, night := range nights {
		ref, err := m.event(ctx, night.EventID)
		if err != nil {
			return nil, err
		}
		if i > 0 && !m.events[item.EventID].SameSeries(ref) {
			return nil, input.Invalid("later_nights", "%s is not in one series with %s. Give it an item of its own, with the same order_reference", ref.ID, item.EventID)
		}
		if hasNight(nights[:i], ref.ID) {
			return nil, input.Invalid("later_nights", "has %s twice, or repeats event_id", ref.ID)
		}
	}
	slices.SortFunc(nights, func(a, b ImportNight) int { return catalog.InOrder(m.events[a.EventID], m.events[b.EventID]) })
	return nights, nil
}

func hasNight(nights []ImportNight, eventID string) bool {
	return slices.ContainsFunc(nights, func(n ImportNight) bool { return n.EventID == eventID })
}

// spanNights makes the booking a span. It returns the listed nights if the item has LaterNights, and otherwise all of the span.
func (m *importer) spanNights(ctx context.Context, item *importing, listed []ImportNight) ([]ImportNight, error) {
	first := m.events[listed[0].EventID]
	lastID := item.Through
	if len(item.LaterNights) > 0 {
		if !hasNight(listed, item.Through) {
			return nil, input.Invalid("through", "%s is not one of later_nights", item.Through)
		}
		lastID = listed[len(listed)-1].EventID
	}
	seen, err := m.orderSeen(ctx, first.Series())
	if err != nil {
		return nil, err
	}
	span, err := m.e.catalog.Span(ctx, first.ID, lastID)
	if err != nil {
		return nil, err
	}
	catalog.RelyOn(seen, span.Nights)
	item.booking.Seen = seen
	item.booking.Span = true
	if len(item.LaterNights) > 0 {
		return listed, nil
	}
	for i := 1; i < len(span.Nights); i++ {
		if err := catalog.NoDateMissing(span.Nights[i-1], span.Nights[i]); err != nil {
			return nil, err
		}
	}
	return convert(span.Nights, func(ref *catalog.Event) ImportNight {
		return ImportNight{EventID: ref.ID, SeatIDs: item.SeatIDs, Areas: item.Areas}
	}), nil
}

// orderSeen returns a copy of Catalog.BeforeOrder's result, taken before this node caught up with the series' events. The log
// rejects a span that has gained an event since.
func (m *importer) orderSeen(ctx context.Context, series catalog.Series) (*boxoffice.OrderSeen, error) {
	const directoryGroup = 0
	if m.series[series] == nil {
		seen, err := m.e.catalog.BeforeOrder(series)
		if err = cmp.Or(err, m.e.replicas.CatchUp(ctx, directoryGroup, replicas.Linearizable)); err != nil {
			return nil, err
		}
		m.series[series] = seen
	}
	return new(*m.series[series]), nil
}

// resolve gives the booking its events and seats. It lists all events even if some places are invalid.
func (item *importing) resolve(places []ImportNight) (failure error) {
	booking := &item.booking
	tickets := 0
	for i, ref := range item.nights {
		seats, err := resolvePlaces(ref, places[i].SeatIDs, places[i].Areas)
		failure = cmp.Or(failure, err, input.Required("seat_ids", len(seats) > 0))
		tickets += int(inventory.People(seats))
		if i == 0 {
			booking.Seats = seats
			continue
		}
		booking.Later = append(booking.Later, shard.ImportPart{Event: ref.No, Seats: seats})
		booking.LaterPlaces = append(booking.LaterPlaces, nil)
	}
	if failure == nil && tickets > MaxSeatsPerHold {
		return input.Invalid("seat_ids", "%d tickets on all nights together, at most %d are allowed", tickets, MaxSeatsPerHold)
	}
	return failure
}

// findEarlierArrival decides an item that was already imported as a later night of a booking. The log would not recognize that
// booking, because only its first night has the order.
func (m *importer) findEarlierArrival(ctx context.Context, item *importing) error {
	first := item.nights[0]
	if first.Settings.Series == "" {
		return nil
	}
	var known boxoffice.OrderAt
	var match uint64
	var knownID string
	err := txn.Local(ctx, first, func(v txn.View) error {
		if _, cached := m.before[first.ID]; !cached {
			m.before[first.ID] = v.Office.ImportedBefore(v.No)
		}
		earlier, found := m.before[first.ID][item.booking.Order.Reference]
		if found && v.Office.Known(v.No, &item.booking).Booking == 0 {
			known = earlier
			match = v.Office.CompareImport(known, v.No, &item.booking)
			knownID = v.Seats().Facts(known.Event).ID
		}
		return nil
	})
	if err != nil || known.Booking == 0 {
		return err
	}
	ref, err := m.event(ctx, knownID)
	if err == nil {
		item.setBooking(ref.BookingID(known.Booking), match)
	}
	return err
}

func (item *importing) night(event uint32) *catalog.Event {
	return item.nights[slices.IndexFunc(item.nights, func(ref *catalog.Event) bool { return ref.No == event })]
}

func (item *importing) bookingID(first boxoffice.OrderAt) string {
	return item.night(first.Event).BookingID(first.Booking)
}
