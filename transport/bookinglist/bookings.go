package bookinglist

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// An order usually has a booking for each event. But its lines are one booking if they share an event, if their nights follow each
// other, if they are on one trip, or if Usher has exported them from one booking. A later line may join two earlier ones, so that is
// settled before the bookings are built.

// A plannedLine is a line whose booking may have several events.
type plannedLine struct {
	row    int
	nights []*event
	err    error        // why its nights are not known
	joined *plannedLine // a line of the same booking; nil in the line that stands for it
}

func (l *plannedLine) root() *plannedLine {
	for l.joined != nil {
		if next := l.joined.joined; next != nil {
			l.joined = next
		}
		l = l.joined
	}
	return l
}

func (r *reader) planLines() error {
	if r.nights == oneEvent && len(r.performances) < 2 && !r.Has(colExportedNights) {
		return nil
	}
	owners := map[[2]string]*plannedLine{} // by order and link
	for row := range r.Lines() {
		if row.Flaw != "" || isHeading(row) || r.invalidatedBy(row) >= 0 {
			continue
		}
		name, _ := r.performanceOf(row)
		p := r.performances[name]
		if p == nil || p.event == nil || r.nights == oneEvent && p.event.series == "" {
			continue
		}
		line := &plannedLine{row: row.Number}
		line.nights, line.err = r.nightsOf(row, p.event)
		if failure, ok := errors.AsType[*lookUpError](line.err); ok {
			return failure.error
		}
		r.planned[row.Number] = line
		for _, link := range r.linksOf(row, line.nights) {
			key := [2]string{r.Text(row, colOrder), link}
			if owner := owners[key]; owner == nil {
				owners[key] = line
			} else if owner.root() != line.root() {
				line.root().joined = owner.root()
			}
		}
	}
	return nil
}

// linksOf returns texts that a line shares with the other lines of its booking, and with no other line of its order.
func (r *reader) linksOf(row spreadsheet.Row, nights []*event) (links []string) {
	for _, e := range nights {
		links = append(links, e.id)
		switch {
		case r.Has(colExportedNights):
			links = append(links, e.series+" "+row.Cell(slices.Index(r.Header.Cells, "booking_id")))
		case r.nights == byStops:
			links = append(links, e.series)
		case e.isNight() || r.Has(colArrival): // a night shares its morning with the next
			evening, _ := time.Parse(time.DateOnly, e.date)
			house := e.series + " " + e.venue + " " + e.space + " "
			links = append(links, house+e.date, house+evening.AddDate(0, 0, 1).Format(time.DateOnly))
		}
	}
	return links
}

func (r *reader) draft(o *order, row spreadsheet.Row, e *event) *draft {
	var root *plannedLine
	if line := r.planned[row.Number]; line != nil {
		root = line.root()
	}
	isSame := func(b *draft) bool { return b.root == root && (root != nil || b.EventID == e.id) }
	if i := slices.IndexFunc(o.bookings, isSame); i >= 0 {
		return o.bookings[i]
	}
	b := &draft{row: row.Number, root: root, rejected: o.flawed}
	b.Where = r.Location(row.Number)
	b.EventID = e.id
	b.OrderReference = strings.Clone(r.Text(row, colOrder))
	if text := r.Text(row, colExportedNights); text != "" {
		b.exportedNights, _ = spreadsheet.Count(text, maxNights)
	}
	o.bookings = append(o.bookings, b)
	r.drafts = append(r.drafts, b)
	return b
}

func (b *draft) addNights(nights []*event) {
	b.pieced = b.pieced || len(b.nights) > 0 && !slices.Equal(b.nights, nights)
	for _, e := range nights {
		if !slices.Contains(b.nights, e) {
			b.nights = append(b.nights, e)
		}
	}
}

// setPlaces derives a booking's events, seats and areas from its tickets. It needs at least one ticket.
func (r *reader) setPlaces(b *draft) error {
	switch {
	case len(b.nights) > maxNights:
		return errTooManyNights
	case b.exportedNights > len(b.nights):
		return fmt.Errorf("order %s is a stay of %d nights, but the file has %d of them: join the exports of all its nights into one file, or export by holder", b.OrderReference, b.exportedNights, len(b.nights))
	}
	if b.pieced {
		slices.SortStableFunc(b.nights, func(x, y *event) int { return x.startsAt.Compare(y.startsAt) })
	}
	nights := make([]engine.ImportNight, len(b.nights))
	for i, e := range b.nights {
		nights[i] = placesOn(e.id, b.Tickets)
	}
	first := nights[0]
	b.EventID = first.EventID
	b.SeatIDs = first.SeatIDs
	b.Areas = first.Areas

	isStay := r.nights != oneEvent || b.exportedNights > 0 || len(nights) > 1 && !r.Has(colExportedNights)
	if isStay {
		b.Through = nights[len(nights)-1].EventID
	}
	differs := func(n engine.ImportNight) bool {
		return !slices.Equal(n.SeatIDs, first.SeatIDs) || !slices.Equal(n.Areas, first.Areas)
	}
	switch {
	case b.pieced || slices.ContainsFunc(nights, differs):
		b.LaterNights = nights[1:]
	case len(nights) == 1:
		b.simplifyTickets()
	}
	return nil
}

func placesOn(eventID string, tickets []engine.ImportTicket) engine.ImportNight {
	night := engine.ImportNight{EventID: eventID}
	for _, t := range tickets {
		if t.EventID != eventID {
			continue
		}
		if t.AreaID == "" {
			night.SeatIDs = append(night.SeatIDs, t.SeatID)
			continue
		}
		at := slices.IndexFunc(night.Areas, func(a engine.AreaRequest) bool { return a.AreaID == t.AreaID })
		if at < 0 {
			at = len(night.Areas)
			night.Areas = append(night.Areas, engine.AreaRequest{AreaID: t.AreaID})
		}
		night.Areas[at].Quantity++
	}
	return night
}

func (b *draft) simplifyTickets() {
	for i := range b.Tickets {
		t := &b.Tickets[i]
		t.EventID = ""
		if t.SeatID == "" || t.Name == "" {
			continue
		}
		if b.Names == nil {
			b.Names = make(map[string]string)
		}
		b.Names[t.SeatID] = t.Name
		t.Name = ""
	}
}

func (b *draft) ticketsOn(e *event) (n int) {
	for _, t := range b.Tickets {
		if t.EventID == e.id {
			n++
		}
	}
	return n
}

// Batch returns how many of the bookings of a List, from the first, go into one call of Engine.ImportBookings. That is at most limit,
// unless the first order has more. The bookings of an order stay together, so that it is imported whole or not at all.
func Batch(bookings []Booking, limit int) (n int) {
	for n < len(bookings) {
		end := n + 1
		for end < len(bookings) && bookings[end].OrderReference == bookings[n].OrderReference {
			end++
		}
		if end > limit && n > 0 {
			break
		}
		n = end
	}
	return n
}
