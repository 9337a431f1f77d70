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

// Listed is a valid ticket in a door list.
type Listed struct {
	position
	boxoffice.Ticket
}

// position is a cursor in a door list.
type position struct {
	Booking uint32
	// code is the seat's number. For the booking's nth ticket in an area, counting ended ones, it is inventory.AreaCode(area, n).
	code uint32
}

// lister makes one page.
type lister struct {
	*index
	v       txn.View
	tickets map[uint32]boxoffice.TicketList // by booking
	err     error
}

// ticketsOf returns the tickets of a booking; none if it is cancelled, or cannot be read.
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

// List returns one page of an event's valid tickets in chart order, areas last, and the cursor of the next page, or "".
// sections are as in engine.GuestQuery. A cancelled event has no valid tickets.
func (l *Lists) List(v txn.View, sections []string, cursor string, limit int) (page []Listed, next string, err error) {
	var last position
	if cursor != "" {
		b, ok := publicid.OpenPosition(cursor, "guests", v.ID)
		if !ok || len(b) != 8 {
			return nil, "", input.ErrCursor
		}
		last = position{Booking: binary.BigEndian.Uint32(b), code: binary.BigEndian.Uint32(b[4:])}
	}
	places, areas, err := inSections(v.Chart, sections)
	if err != nil || v.Office.IsCancelled(v.No) {
		return nil, "", err
	}
	x := l.index(v)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.catchUp(v)
	lister := &lister{index: x, v: v, tickets: make(map[uint32]boxoffice.TicketList)}
	for t := range lister.after(last, places, areas) {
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
	return page[:limit], publicid.SealPosition(binary.BigEndian.AppendUint32(b, last.code), "guests", v.ID), nil
}

// after yields the valid tickets that follow a position, in the list's order; the zero position is before all. spans and areas
// are ascending.
func (l *lister) after(last position, spans []span, areas []uint32) iter.Seq[Listed] {
	return func(yield func(Listed) bool) {
		ev := l.v.Inventory()
		c := l.v.Chart
		for _, s := range spans {
			for index := max(s.from, chartIndexOf(c, last)); index < s.to; index++ {
				seat := c.Number(index)
				at := position{l.bySeat[seat], seat}
				if ev.Status(seat) != inventory.Booked || seat == last.code && at.Booking <= last.Booking {
					continue
				}
				list := l.ticketsOf(at.Booking)
				if i := slices.IndexFunc(list, func(t boxoffice.Ticket) bool { return t.Seat == seat && !t.Ended }); i >= 0 && !yield(Listed{at, list[i]}) {
					return
				}
			}
		}
		lastArea, _, inArea := inventory.SplitCode(last.code)
		for _, area := range areas {
			if inArea && area < lastArea {
				continue
			}
			from := position{}
			if inArea && area == lastArea {
				from = last
			}
			if !l.inArea(area, from, yield) {
				return
			}
		}
	}
}

// inArea yields the valid tickets for an area that follow a position, by booking. It returns false if yield does.
func (l *lister) inArea(area uint32, last position, yield func(Listed) bool) bool {
	from, _ := slices.BinarySearch(l.byArea[area], last.Booking)
	for _, booking := range l.byArea[area][from:] {
		at := position{booking, inventory.AreaCode(area, 0)}
		for _, t := range l.ticketsOf(booking) {
			if t.Seat != inventory.AreaCode(area, 1) {
				continue
			}
			at.code++
			if !t.Ended && (booking != last.Booking || at.code > last.code) && !yield(Listed{at, t}) {
				return false
			}
		}
	}
	return true
}

// chartIndexOf returns the index of a ticket's seat in the chart. Areas come behind all seats, and so does a seat that was removed.
func chartIndexOf(c *chart.Index, t position) uint32 {
	if t.Booking == 0 || int(t.code) >= c.Len() {
		return t.code
	}
	return c.Place(t.code)
}

// span has the indexes of a chart with from ≤ index < to.
type span struct{ from, to uint32 }

// inSections returns the seat ranges and areas with these names, both ascending. Without names it returns the whole chart.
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
