package tickets

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"iter"
	"slices"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/internal/input"
	"github.com/usherhq/usher/engine/internal/publicid"
	"github.com/usherhq/usher/engine/internal/txn"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// List returns one page of an event's valid tickets in chart order, areas last, and the cursor of the next page, or "".
// sections are as in engine.GuestQuery. A cancelled event has no valid tickets.
func (l *Lists) List(v txn.View, sections []string, cursor string, limit int) (page []boxoffice.TicketRef, next string, err error) {
	var last boxoffice.TicketRef
	if cursor != "" {
		b, ok := publicid.OpenPosition(cursor, "guests", v.ID)
		if !ok || len(b) != 8 {
			return nil, "", input.ErrCursor
		}
		last = boxoffice.TicketRef{Event: v.No, Booking: binary.BigEndian.Uint32(b), Code: binary.BigEndian.Uint32(b[4:])}
	}
	places, areas, err := inSections(v.Chart, sections)
	if err != nil || v.Office.IsCancelled(v.No) {
		return nil, "", err
	}
	x := l.index(v)
	x.mu.Lock()
	defer x.mu.Unlock()
	x.catchUp(v)
	for t := range x.after(v, last, places, areas) {
		if page = append(page, t); len(page) > limit {
			break
		}
	}
	if len(page) <= limit {
		return page, "", nil
	}
	last = page[limit-1]
	b := binary.BigEndian.AppendUint32(nil, last.Booking)
	return page[:limit], publicid.SealPosition(binary.BigEndian.AppendUint32(b, last.Code), "guests", v.ID), nil
}

// after yields the valid tickets that follow one in the list, in its order; the zero ticket is before all. places and areas
// are ascending.
func (x *index) after(v txn.View, last boxoffice.TicketRef, places []span, areas []uint32) iter.Seq[boxoffice.TicketRef] {
	return func(yield func(boxoffice.TicketRef) bool) {
		ev := v.Inventory()
		for _, s := range places {
			for place := max(s.from, placeOf(v.Chart, last)); place < s.to; place++ {
				seat := v.Chart.Number(place)
				if ev.Status(seat) != inventory.Booked {
					continue
				}
				t := boxoffice.TicketRef{Event: v.No, Booking: x.bySeat[seat], Code: seat}
				if (seat != last.Code || t.Booking > last.Booking) && v.Office.RefuseTicket(t) == nil && !yield(t) {
					return
				}
			}
		}
		lastArea, _, inArea := inventory.SplitCode(last.Code)
		for _, area := range areas {
			if inArea && area < lastArea {
				continue
			}
			from := boxoffice.TicketRef{}
			if inArea && area == lastArea {
				from = last
			}
			if !x.inArea(v, area, from, yield) {
				return
			}
		}
	}
}

// inArea yields the valid tickets for an area that follow one of them, by booking. It returns false if yield does.
func (x *index) inArea(v txn.View, area uint32, last boxoffice.TicketRef, yield func(boxoffice.TicketRef) bool) bool {
	from, _ := slices.BinarySearch(x.byArea[area], last.Booking)
	for _, booking := range x.byArea[area][from:] {
		t := boxoffice.TicketRef{Event: v.No, Booking: booking, Code: inventory.AreaCode(area, 1)}
		if booking == last.Booking {
			t.Code = last.Code + 1
		}
		for ; v.Office.RefuseTicket(t) == nil; t.Code++ {
			if !yield(t) {
				return false
			}
		}
	}
	return true
}

// placeOf returns the place of a ticket's seat in the chart. Areas come behind all seats, and so does a seat that was removed.
func placeOf(c *chart.Index, t boxoffice.TicketRef) uint32 {
	if t.Booking == 0 || int(t.Code) >= c.Len() {
		return t.Code
	}
	return c.Place(t.Code)
}

// span has the places of a chart with from ≤ place < to.
type span struct{ from, to uint32 }

// inSections returns the places and the areas of the sections, both ascending. No names stand for the whole chart.
func inSections(c *chart.Index, names []string) (places []span, areas []uint32, err error) {
	if names = splitSections(c, names); len(names) == 0 {
		for i := range c.Areas() {
			areas = append(areas, uint32(i))
		}
		return []span{{0, uint32(c.Shown().Len())}}, areas, nil
	}
	for _, name := range names {
		if i, ok := c.FindArea(name); ok {
			areas = append(areas, uint32(i))
		} else if from, to, ok := c.Shown().SectionRange(name); ok {
			places = append(places, span{from, to})
		} else {
			return nil, nil, fmt.Errorf("%w: %s", input.ErrUnknownSection, name)
		}
	}
	slices.SortFunc(places, func(a, b span) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to)) })
	slices.Sort(areas)
	return slices.Compact(places), slices.Compact(areas), nil
}
