package engine

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// GuestQuery selects a page of an event's list for the door.
type GuestQuery struct {
	EventID  string
	Sections []string // names of sections and areas; empty: all
	After    string   // GuestPage.Next of the page before
	Limit    int      // 1…1000; 0 means 100
}

// Guest is a valid ticket in the list for the door.
type Guest struct {
	Ticket
	BookingID      string `json:"booking_id"`
	HolderID       string `json:"holder_id"`
	OrderReference string `json:"order_reference,omitempty"` // as in OrderDetails
	Door           string `json:"door,omitempty"`            // where the ticket was checked in
}

// GuestPage is one page of the list.
type GuestPage struct {
	Items []Guest `json:"items"`
	Next  string  `json:"next,omitempty"` // empty on the last page
}

// Guests lists an event's valid tickets in the order of the chart, areas last. It is for scanners without a network, and for
// paper. A cancelled event has none. Errors: ErrUnknownEvent, ErrUnknownSection, *InvalidError, those of reads.
func (e *Engine) Guests(ctx context.Context, q GuestQuery) (GuestPage, error) {
	if err := e.check(ctx); err != nil {
		return GuestPage{}, err
	}
	if q.Limit = cmp.Or(q.Limit, defaultPage); q.Limit < 1 || q.Limit > maxPage {
		return GuestPage{}, &InvalidError{"limit", fmt.Sprintf("%d is not between 1 and %d", q.Limit, maxPage)}
	}
	ref, err := e.catalogue.event(ctx, q.EventID)
	if err != nil {
		return GuestPage{}, err
	}
	after, err := ref.openGuest(q.After)
	if err != nil {
		return GuestPage{}, err
	}
	if err := e.replicas.AwaitFreshness(ctx, ref.group); err != nil {
		return GuestPage{}, err
	}
	page := GuestPage{Items: []Guest{}}
	err = e.readPrice(ctx, ref, func(ref *eventRef, o *boxoffice.Office) (err error) {
		wanted, err := ref.inSections(q.Sections)
		if err != nil || o.IsCancelled(ref.no) {
			return err
		}
		found := ref.ticketsAfter(o.Seats(), after, wanted)
		if len(found) > q.Limit {
			found = found[:q.Limit]
			page.Next = ref.sealGuest(found[q.Limit-1])
		}
		var places []boxoffice.Place
		for i, t := range found {
			if i == 0 || t.Booking != found[i-1].Booking {
				if places, err = ref.paidPlaces(o, t.Booking); err != nil {
					return err
				}
			}
			page.Items = append(page.Items, ref.guest(o, t, places))
		}
		return nil
	})
	return page, err
}

// guest returns a ticket's line in the list. places are those of its booking.
func (ref *eventRef) guest(o *boxoffice.Office, t boxoffice.TicketRef, places []boxoffice.Place) Guest {
	in, _ := o.CheckinOf(t)
	return Guest{
		Ticket: ref.ticketAmong(o, t, places), BookingID: ref.bookingID(t.Booking), Door: in.Door,
		HolderID: string(o.Seats().Event(t.Event).BookingHolder(t.Booking)), OrderReference: o.Order(t.Event, t.Booking).Reference,
	}
}

// ticketsAfter returns the valid tickets behind a place in the list, in its order.
func (ref *eventRef) ticketsAfter(s *shard.State, after boxoffice.TicketRef, wanted func(code uint32) bool) (found []boxoffice.TicketRef) {
	ev := s.Event(ref.no)
	add := func(booking, code uint32) {
		if t := (boxoffice.TicketRef{Event: ev.No(), Booking: booking, Code: code}); ref.compareTickets(t, after) > 0 {
			found = append(found, t)
		}
	}
	for n := uint32(1); n <= ev.Bookings(); n++ {
		if ev.Booking(n).State != inventory.BookingBooked || s.PaidFor(ref.no, n) != 0 {
			continue
		}
		for _, code := range ev.BookingSeats(n) {
			area, places, inArea := inventory.SplitCode(code)
			switch {
			case !wanted(code):
			case inArea:
				for ordinal := uint32(1); ordinal <= places; ordinal++ {
					add(n, inventory.AreaCode(area, ordinal))
				}
			default:
				add(n, code)
			}
		}
	}
	slices.SortFunc(found, ref.compareTickets)
	return found
}

// compareTickets orders seats as in the chart, and the places of an area by booking.
func (ref *eventRef) compareTickets(a, b boxoffice.TicketRef) int {
	areaA, _, inA := inventory.SplitCode(a.Code)
	areaB, _, inB := inventory.SplitCode(b.Code)
	if inA && inB && areaA == areaB {
		return cmp.Or(cmp.Compare(a.Booking, b.Booking), cmp.Compare(a.Code, b.Code))
	}
	return cmp.Or(cmp.Compare(ref.rank(a), ref.rank(b)), cmp.Compare(a.Booking, b.Booking))
}

// rank returns the place of a ticket's seat in the chart. Areas come behind all seats, and the zero ticket before them.
func (ref *eventRef) rank(t boxoffice.TicketRef) uint32 {
	if t.Booking == 0 || int(t.Code) >= ref.chart.Len() {
		return t.Code
	}
	return ref.chart.Place(t.Code)
}

// inSections returns a function that reports whether a seat or an area is in one of the sections.
func (ref *eventRef) inSections(names []string) (func(code uint32) bool, error) {
	if len(names) == 0 {
		return func(uint32) bool { return true }, nil
	}
	areas := make(map[uint32]bool)
	sections := make(map[string]bool)
	for _, name := range names {
		if i, ok := ref.chart.FindArea(name); ok {
			areas[uint32(i)] = true
		} else if _, _, ok := ref.chart.SectionRange(name); ok {
			sections[name] = true
		} else {
			return nil, fmt.Errorf("%w: %s", ErrUnknownSection, name)
		}
	}
	return func(code uint32) bool {
		if area, _, ok := inventory.SplitCode(code); ok {
			return areas[area]
		}
		return sections[ref.chart.Section(code)]
	}, nil
}

func (ref *eventRef) sealGuest(t boxoffice.TicketRef) string {
	b := binary.BigEndian.AppendUint32(nil, t.Booking)
	return publicid.SealPosition(binary.BigEndian.AppendUint32(b, t.Code), "guests", ref.id)
}

func (ref *eventRef) openGuest(text string) (t boxoffice.TicketRef, err error) {
	if text == "" {
		return t, nil
	}
	b, ok := publicid.OpenPosition(text, "guests", ref.id)
	if !ok || len(b) != 8 {
		return t, &InvalidError{"after", "is not a value of next from this list"}
	}
	return boxoffice.TicketRef{Event: ref.no, Booking: binary.BigEndian.Uint32(b), Code: binary.BigEndian.Uint32(b[4:])}, nil
}
