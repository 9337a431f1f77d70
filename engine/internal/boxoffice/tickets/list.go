package tickets

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/internal/core/publicid"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// A door list has the seats in chart order, and then the areas. A seat's "number" is permanent, and is what bookings store. Its
// "chart index" is where the present chart shows it. The codes of areas lie above both.

type Listed struct {
	position
	boxoffice.Ticket
}

// position identifies a ticket in a door list. The zero position comes before all tickets.
type position struct {
	Booking uint32
	// place is the seat's number. For the booking's nth ticket in an area, counting ended tickets, it is inventory.AreaCode(area, n).
	place uint32
}

// List returns a page of an event's valid tickets, and the next page's cursor, or "". sections names sections and areas, or is
// empty for all.
func (l *Lists) List(v txn.View, sections []string, cursor string, limit int) (page []Listed, next string, err error) {
	var last position
	if cursor != "" {
		b, ok := publicid.OpenPosition(cursor, "guests", v.ID)
		if !ok || len(b) != 8 {
			return nil, "", input.ErrCursor
		}
		last = position{Booking: binary.BigEndian.Uint32(b), place: binary.BigEndian.Uint32(b[4:])}
	}
	seatRanges, areas, err := inSections(v.Chart, sections)
	if err != nil || v.Office.IsCancelled(v.No) {
		return nil, "", err
	}

	// Collect one ticket more than fits, to learn whether there is a next page.
	bookings := l.index(v)
	bookings.mu.Lock()
	defer bookings.mu.Unlock()
	bookings.catchUp(v)
	lister := &lister{index: bookings, v: v, tickets: make(map[uint32]boxoffice.TicketList)}
	for t := range lister.after(last, seatRanges, areas) {
		page = append(page, t)
		if len(page) > limit {
			break
		}
	}
	if len(page) <= limit || lister.err != nil {
		return page, "", lister.err
	}

	last = page[limit-1].position
	b := binary.BigEndian.AppendUint32(nil, last.Booking)
	return page[:limit], publicid.SealPosition(binary.BigEndian.AppendUint32(b, last.place), "guests", v.ID), nil
}

type lister struct {
	*index
	v       txn.View
	tickets map[uint32]boxoffice.TicketList
	err     error // the first error of ticketsOf
}

// ticketsOf returns no tickets for a cancelled booking.
func (l *lister) ticketsOf(booking uint32) boxoffice.TicketList {
	list, known := l.tickets[booking]
	if !known && booking != 0 && l.v.Inventory().Booking(booking).State == inventory.BookingBooked {
		all, err := billing.Tickets(l.v, booking)
		list = all.List
		l.tickets[booking] = all.List
		l.err = cmp.Or(l.err, err)
	}
	return list
}

// after yields the valid tickets that follow last. seatRanges and areas must be ascending.
func (l *lister) after(last position, seatRanges []span, areas []uint32) iter.Seq[Listed] {
	return func(yield func(Listed) bool) {
		for _, seats := range seatRanges {
			if !l.inSeats(seats, last, yield) {
				return
			}
		}

		lastArea, _, endedInArea := inventory.SplitCode(last.place)
		for _, area := range areas {
			if endedInArea && area < lastArea {
				continue
			}
			from := position{}
			if endedInArea && area == lastArea {
				from = last
			}
			if !l.inArea(area, from, yield) {
				return
			}
		}
	}
}

func (l *lister) inSeats(seats span, last position, yield func(Listed) bool) bool {
	ev := l.v.Inventory()
	// The previous page's last seat is checked again, because a newer booking may have got it since.
	for chartIndex := max(seats.from, chartIndexOf(l.v.Chart, last)); chartIndex < seats.to; chartIndex++ {
		seat := l.v.Chart.Number(chartIndex)
		at := position{Booking: l.bySeat[seat], place: seat}
		alreadyListed := seat == last.place && at.Booking <= last.Booking
		if ev.Status(seat) != inventory.Booked || alreadyListed {
			continue
		}
		tickets := l.ticketsOf(at.Booking)
		i := slices.IndexFunc(tickets, func(t boxoffice.Ticket) bool { return t.Seat == seat && !t.Ended })
		if i >= 0 && !yield(Listed{at, tickets[i]}) {
			return false
		}
	}
	return true
}

func (l *lister) inArea(area uint32, last position, yield func(Listed) bool) bool {
	from, _ := slices.BinarySearch(l.byArea[area], last.Booking)
	for _, booking := range l.byArea[area][from:] {
		nth := uint32(0) // counts ended tickets too, so that positions stay the same when a ticket ends
		for _, t := range l.ticketsOf(booking) {
			if t.Seat != inventory.AreaCode(area, 1) {
				continue
			}
			nth++
			at := position{Booking: booking, place: inventory.AreaCode(area, nth)}
			alreadyListed := booking == last.Booking && at.place <= last.place
			if t.Ended || alreadyListed {
				continue
			}
			if !yield(Listed{at, t}) {
				return false
			}
		}
	}
	return true
}

// chartIndexOf is beyond all seats for a position in an area, or on a removed seat.
func chartIndexOf(c *chart.Index, at position) uint32 {
	isStart := at.Booking == 0
	isArea := int(at.place) >= c.Len()
	if isStart || isArea {
		return at.place
	}
	return c.Place(at.place)
}

// span is the chart indexes from ≤ index < to.
type span struct{ from, to uint32 }

// inSections returns the named seat ranges and areas, both ascending, or the whole chart without names.
func inSections(c *chart.Index, names []string) (spans []span, areas []uint32, err error) {
	names = splitSections(c, names)
	if len(names) == 0 {
		for i := range c.Areas() {
			areas = append(areas, uint32(i))
		}
		return []span{{0, uint32(c.Shown().Len())}}, areas, nil
	}
	for _, name := range names {
		if i, ok := c.FindArea(name); ok {
			areas = append(areas, uint32(i))
		} else if from, to, ok := c.Shown().SectionRange(name); ok {
			spans = append(spans, span{from, to})
		} else {
			return nil, nil, fmt.Errorf("%w: %s", input.ErrUnknownSection, name)
		}
	}
	slices.SortFunc(spans, func(a, b span) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to)) })
	slices.Sort(areas)
	return slices.Compact(spans), slices.Compact(areas), nil
}

// maxCommas bounds the search for a name that has commas.
const maxCommas = 8

// splitSections splits lists of names at their commas, except for those within the name of a section, as in "Stalls, left".
func splitSections(c *chart.Index, lists []string) (names []string) {
	for _, list := range lists {
		for pieces := strings.Split(list, ","); len(pieces) > 0; {
			n := min(len(pieces), maxCommas+1)
			for ; n > 1; n-- {
				if _, _, ok := c.Shown().SectionRange(strings.TrimSpace(strings.Join(pieces[:n], ","))); ok {
					break
				}
			}
			if name := strings.TrimSpace(strings.Join(pieces[:n], ",")); name != "" {
				names = append(names, name)
			}
			pieces = pieces[n:]
		}
	}
	return names
}

// DisplayNames returns what buyers see in place of the names of sections and the ids of areas, where that differs.
func DisplayNames(c *chart.Chart) (sections, areas map[string]string) {
	sections = make(map[string]string)
	areas = make(map[string]string)
	for _, s := range c.Sections {
		if s.DisplayName != "" || s.Unnamed {
			sections[s.Name] = s.DisplayName
		}
	}
	for _, a := range c.Areas {
		if a.Name != "" && a.Name != a.AreaID {
			areas[a.AreaID] = a.Name
		}
	}
	return sections, areas
}
