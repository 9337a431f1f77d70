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
	"github.com/usherhq/usher/shard/inventory"
)

type Part struct {
	Event     *catalog.Event
	Booking   uint32   // 0 if the part was lost or never booked
	TicketIDs []string // those that a request names
}

func partsOf(ctx context.Context, first *catalog.Event, booking uint32) (parts []Part, err error) {
	var layout records.Layout
	if err := txn.Read(ctx, first, func(v txn.View) error {
		if !v.Seats().BookingIsShown(v.No, booking) {
			return inventory.ErrUnknownBooking
		}
		layout = records.OfBooking(v, booking)
		return nil
	}); err != nil {
		return nil, err
	}
	all, err := records.BookedParts(ctx, &layout)
	for _, p := range all {
		parts = append(parts, Part{Event: p.Event, Booking: p.Booking})
	}
	return parts, err
}

// ByPart returns the parts of a booking that a request is about, limited to eventIDs if there are any. Without ticketIDs, those
// are the parts that have valid tickets, or all if none has. countResales counts tickets listed for resale as valid.
func ByPart(ctx context.Context, first *catalog.Event, booking uint32, eventIDs, ticketIDs []string, countResales bool) ([]Part, error) {
	parts, err := partsOf(ctx, first, booking)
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
	if len(ticketIDs) == 0 {
		return withTickets(ctx, parts, countResales)
	}

	for _, id := range ticketIDs {
		ticket, ok := publicid.ParseTicket(strings.ToLower(strings.TrimSpace(id)))
		i := slices.IndexFunc(parts, func(p Part) bool { return p.Event.Group == ticket.Group && p.Event.No == ticket.Event })
		if !ok || i < 0 {
			return nil, fmt.Errorf("%w: %s", inventory.ErrNotOfBooking, id)
		}
		parts[i].TicketIDs = append(parts[i].TicketIDs, id)
	}
	return slices.DeleteFunc(parts, func(p Part) bool { return len(p.TicketIDs) == 0 }), nil
}

func withTickets(ctx context.Context, parts []Part, countResales bool) (partsWithTickets []Part, _ error) {
	for _, p := range parts {
		qualifies, err := txn.Get(ctx, p.Event, func(v txn.View) (bool, error) {
			hasTickets := len(v.Inventory().BookingSeats(p.Booking)) > 0
			if !hasTickets && countResales {
				hasTickets = v.Office.Resells(v.No, p.Booking)
			}
			return hasTickets && !v.Office.IsCancelled(v.No), nil
		})
		if err != nil {
			return nil, err
		}
		if qualifies {
			partsWithTickets = append(partsWithTickets, p)
		}
	}
	if len(partsWithTickets) == 0 {
		return parts, nil
	}
	return partsWithTickets, nil
}

// Nameable returns, for each part of a booking, the tickets on which an attendee's name can be put.
func Nameable(ctx context.Context, first *catalog.Event, booking uint32) ([]billing.OrderSeats, error) {
	parts, err := partsOf(ctx, first, booking)
	seats := make([]billing.OrderSeats, len(parts))
	for i := 0; i < len(parts) && err == nil; i++ {
		if p := parts[i]; p.Booking != 0 {
			seats[i].Keys, err = txn.Get(ctx, p.Event, func(v txn.View) (map[string]uint32, error) { return keysOf(v, p.Booking) })
		}
	}
	return seats, err
}

// keysOf maps each valid ticket's id, and its seat's id or "AREA#N", to the Key under which its attendee's name is stored.
func keysOf(v txn.View, partNumber uint32) (map[string]uint32, error) {
	all, err := billing.Tickets(v, partNumber)
	keys := make(map[string]uint32)
	countByArea := make(map[string]int)
	for _, t := range all.List.Valid() {
		placeID := v.PlaceID(t.Seat)
		if t.InArea() {
			countByArea[placeID]++
			placeID = billing.PlaceInArea(placeID, countByArea[placeID])
		}
		ticketID := v.Ciphers.Ticket(v.Group, v.No, partNumber, t.Code)
		keys[placeID] = t.Key
		keys[ticketID] = t.Key
	}
	return keys, err
}
