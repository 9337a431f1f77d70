package features

import (
	"errors"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine"
)

// verifySpanReads compares the map and the availability of one span.
func (w *world) verifySpanReads() {
	s := w.pickSpan()
	q := engine.SpanQuery{EventID: s[0].id, Through: s.last().id}
	same(fmt.Sprint(must(w.e.Spans().Events(staff, q))), fmt.Sprint(idsOf(s)), "the events of", q)
	if closed := without(s, where(s, w.isOpen)); closed != nil {
		_, err := w.e.Spans().Availability(staff, q)
		need(errors.Is(err, engine.ErrSaleOver) || closed[0].cancelled && errors.Is(err, engine.ErrEventCancelled), "the availability of %v is %v", q, err)
		return
	}
	w.verifySpanSeats(s, "")
	w.verifySpanSeats(s, fanClubKey)
	w.verifyAvailability(s)
}

func (w *world) verifySpanSeats(s span, key string) {
	q := engine.SpanSeatsQuery{EventID: s[0].id, Through: s.last().id, ChannelKey: key}
	m := must(w.e.Spans().Seats(staff, q))
	same(m.Seats+len(m.Areas), len(s[0].layout), "the size of the map of", q)
	for i := range m.Seats {
		id := m.Chart.ID(m.Chart.Number(uint32(i)))
		same(m.Status(i) == engine.SeatAvailable, s.freeOn(s, s[0].layout.find(id), key != "") > 0, "whether", id, "is free in", q)
	}
	for _, a := range m.Areas {
		same(a.Free, s.freeOn(s, s[0].layout.find(a.AreaID), key != ""), "the places of", a.AreaID, "in", q)
	}
}

// verifyAvailability prices each free place as a claim of its own.
func (w *world) verifyAvailability(s span) {
	q := engine.SpanQuery{EventID: s[0].id, Through: s.last().id}
	first := s[0]
	got := must(w.e.Spans().Availability(staff, q))
	offerOf := func(places []*place) (want engine.SpanOffer) {
		var amounts []int64
		for _, p := range where(places, func(p *place) bool { return s.freeOn(s, p, false) > 0 }) {
			o := &order{terms: make(map[*night]terms)}
			w.addSpan(o, s, []*ticket{{night: first, place: p}}, nil, desk{})
			amounts = append(amounts, o.due())
			want.Left += s.freeOn(s, p, false)
		}
		if amounts != nil {
			want.Amount = w.money(slices.Min(amounts))
		}
		if amounts != nil && slices.Max(amounts) > slices.Min(amounts) {
			want.MaxAmount = w.money(slices.Max(amounts))
		}
		return want
	}
	for _, category := range categories {
		places := where(first.layout.places(), func(p *place) bool { return p.category == category })
		same(got.Categories[first.names.of(category)], offerOf(places), "the offer of", category, "in", q)
	}
	for _, p := range where(first.layout.places(), (*place).isArea) {
		same(got.Areas[first.layout[p]], offerOf([]*place{p}), "the offer of", first.layout[p], "in", q)
	}
	same(got.Status == engine.CalendarSoldOut, offerOf(first.layout.places()).Left == 0, "whether nothing is left in", q)
}

// verifyEnds compares the first and the last night of a booking. Those of a stay are the earliest and the latest that it has left.
func verifyEnds(o *order, b *engine.Booking, source string) {
	if !o.isBooked() {
		return
	}
	left := o.nightsLeft()
	through := ""
	if o.span != nil {
		left = byDate(left)
		through = span(left).last().id
	}
	same([2]string{b.EventID, b.Through}, [2]string{left[0].id, through}, "the ends of", source, o.bookingID)
}
