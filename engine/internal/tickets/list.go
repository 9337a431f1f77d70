package tickets

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine/internal/catalog"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// List returns one page of an event's valid tickets in chart order, areas last, and the cursor of the next page, or "".
// sections are names of sections and areas; none means all. A cancelled event has no valid tickets.
func List(v txn.View, sections []string, cursor string, limit int) (page []boxoffice.TicketRef, next string, err error) {
	var last boxoffice.TicketRef
	if cursor != "" {
		b, ok := publicid.OpenPosition(cursor, "guests", v.ID)
		if !ok || len(b) != 8 {
			return nil, "", input.ErrCursor
		}
		last = boxoffice.TicketRef{Event: v.No, Booking: binary.BigEndian.Uint32(b), Code: binary.BigEndian.Uint32(b[4:])}
	}
	wanted, err := inSections(v.Event, sections)
	if err != nil || v.Office.IsCancelled(v.No) {
		return nil, "", err
	}
	if page = after(v.Event, v.Seats(), last, wanted); len(page) <= limit {
		return page, "", nil
	}
	last = page[limit-1]
	b := binary.BigEndian.AppendUint32(nil, last.Booking)
	return page[:limit], publicid.SealPosition(binary.BigEndian.AppendUint32(b, last.Code), "guests", v.ID), nil
}

// after returns the valid tickets that follow one in the list, in its order.
func after(ref *catalog.Event, s *shard.State, last boxoffice.TicketRef, wanted func(code uint32) bool) (found []boxoffice.TicketRef) {
	ev := s.Event(ref.No)
	add := func(booking, code uint32) {
		if t := (boxoffice.TicketRef{Event: ev.No(), Booking: booking, Code: code}); compare(ref, t, last) > 0 {
			found = append(found, t)
		}
	}
	for n := uint32(1); n <= ev.Bookings(); n++ {
		if ev.Booking(n).State != inventory.BookingBooked || s.PaidFor(ref.No, n) != 0 {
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
	slices.SortFunc(found, func(a, b boxoffice.TicketRef) int { return compare(ref, a, b) })
	return found
}

// compare orders seats as in the chart, and the places of an area by booking.
func compare(ref *catalog.Event, a, b boxoffice.TicketRef) int {
	areaA, _, inA := inventory.SplitCode(a.Code)
	areaB, _, inB := inventory.SplitCode(b.Code)
	if inA && inB && areaA == areaB {
		return cmp.Or(cmp.Compare(a.Booking, b.Booking), cmp.Compare(a.Code, b.Code))
	}
	return cmp.Or(cmp.Compare(rank(ref, a), rank(ref, b)), cmp.Compare(a.Booking, b.Booking))
}

// rank returns the place of a ticket's seat in the chart. Areas come behind all seats, and the zero ticket before them.
func rank(ref *catalog.Event, t boxoffice.TicketRef) uint32 {
	if t.Booking == 0 || int(t.Code) >= ref.Chart.Len() {
		return t.Code
	}
	return ref.Chart.Place(t.Code)
}

// inSections returns a function that reports whether a seat or an area is in one of the sections.
func inSections(ref *catalog.Event, names []string) (func(code uint32) bool, error) {
	if len(names) == 0 {
		return func(uint32) bool { return true }, nil
	}
	areas := make(map[uint32]bool)
	sections := make(map[string]bool)
	for _, name := range names {
		if i, ok := ref.Chart.FindArea(name); ok {
			areas[uint32(i)] = true
		} else if _, _, ok := ref.Chart.SectionRange(name); ok {
			sections[name] = true
		} else {
			return nil, fmt.Errorf("%w: %s", input.ErrUnknownSection, name)
		}
	}
	return func(code uint32) bool {
		if area, _, ok := inventory.SplitCode(code); ok {
			return areas[area]
		}
		return sections[ref.Chart.Section(code)]
	}, nil
}
