package tickets

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/records"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Part is a booking's record in one of its events. Each has its own tickets.
type Part struct {
	Event     *catalog.Event
	Booking   uint32 // 0: it was lost or never booked, see records.BookedParts
	TicketIDs []string
}

// partsOf returns the parts of a booking, in order.
func partsOf(ctx context.Context, ref *catalog.Event, booking uint32) (parts []Part, err error) {
	var bundle shard.BundleInfo
	err = txn.Read(ctx, ref, func(v txn.View) error {
		if !v.Seats().BookingIsShown(v.No, booking) {
			return inventory.ErrUnknownBooking
		}
		bundle, _ = v.Seats().Bundle(v.Inventory().Booking(booking).Bundle)
		return nil
	})
	if err != nil || bundle.Number == 0 {
		return []Part{{Event: ref, Booking: booking}}, err
	}
	all, err := records.BookedParts(ctx, ref, &bundle)
	for _, p := range all {
		parts = append(parts, Part{Event: p.Event, Booking: p.Booking})
	}
	return parts, err
}

// ByPart groups ticket ids by the part of the booking that they belong to, which must be of one of eventIDs, if there are any.
// Without ticket ids it returns those parts that have tickets for an event that is not cancelled, or all if none has. With
// resales, tickets that are for resale count too.
func ByPart(ctx context.Context, ref *catalog.Event, booking uint32, eventIDs, ids []string, resales bool) ([]Part, error) {
	parts, err := partsOf(ctx, ref, booking)
	if err != nil {
		return nil, err
	}
	for _, id := range eventIDs {
		if !slices.ContainsFunc(parts, func(p Part) bool { return p.Event.ID == id }) {
			return nil, input.Invalid("event_ids", "has %s, which is not an event of the booking", id)
		}
	}
	parts = slices.DeleteFunc(parts, func(p Part) bool { return p.Booking == 0 })
	parts = slices.DeleteFunc(parts, func(p Part) bool { return len(eventIDs) > 0 && !slices.Contains(eventIDs, p.Event.ID) })
	if len(parts) == 0 {
		return nil, inventory.ErrNotOfBooking
	}
	if len(ids) == 0 {
		return withTickets(ctx, parts, resales)
	}
	for _, id := range ids {
		raw, ok := publicid.ParseTicket(strings.ToLower(strings.TrimSpace(id)))
		i := slices.IndexFunc(parts, func(p Part) bool { return p.Event.Group == raw.Group && p.Event.No == raw.Event })
		if !ok || i < 0 {
			return nil, fmt.Errorf("%w: %s", inventory.ErrNotOfBooking, id)
		}
		parts[i].TicketIDs = append(parts[i].TicketIDs, id)
	}
	return slices.DeleteFunc(parts, func(p Part) bool { return len(p.TicketIDs) == 0 }), nil
}

func withTickets(ctx context.Context, parts []Part, resales bool) (others []Part, _ error) {
	for _, p := range parts {
		has, err := txn.Get(ctx, p.Event, func(v txn.View) (bool, error) {
			empty := len(v.Inventory().BookingSeats(p.Booking)) == 0 && !(resales && v.Office.Resells(v.No, p.Booking))
			return !empty && !v.Office.IsCancelled(v.No), nil
		})
		if err != nil {
			return nil, err
		}
		if has {
			others = append(others, p)
		}
	}
	if len(others) == 0 {
		return parts, nil
	}
	return others, nil
}

// Nameable returns the tickets of a booking that can be given names.
func Nameable(ctx context.Context, ref *catalog.Event, booking uint32) ([]billing.OrderSeats, error) {
	parts, err := partsOf(ctx, ref, booking)
	seats := make([]billing.OrderSeats, len(parts))
	for i := 0; i < len(parts) && err == nil; i++ {
		if p := parts[i]; p.Booking != 0 {
			seats[i].Keys, err = txn.Get(ctx, p.Event, func(v txn.View) (map[string]uint32, error) { return keysOf(v, p.Booking) })
		}
	}
	return seats, err
}

// keysOf returns billing.OrderSeats.Keys for a booking's record.
func keysOf(v txn.View, booking uint32) (map[string]uint32, error) {
	all, err := billing.Tickets(v, booking)
	keys := make(map[string]uint32)
	inArea := make(map[string]int)
	for _, t := range all.List.Valid() {
		id := v.PlaceID(t.Seat)
		if t.InArea() {
			inArea[id]++
			id = billing.PlaceInArea(id, inArea[id])
		}
		keys[id], keys[v.Ciphers.Ticket(v.Group, v.No, booking, t.Code)] = t.Key, t.Key
	}
	return keys, err
}
