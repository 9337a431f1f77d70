package boxoffice

import (
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// Span is a stay or a journey that is held or booked. Exactly one of Hold and Booking is set, and is a number in Event.
type Span struct {
	Event, Hold, Booking uint32
	Nights               []uint32 // the events that it has not given up, in no particular order; at least one
	GivenUp              []uint32 // the other events that a booking has had
}

// SpansAt returns the spans that are held or booked on an event at now. It visits all of the event's bookings and active holds. A
// booking of one night that was extended is found only on the nights that it has gained. Read-only.
func (o *Office) SpansAt(now int64, event uint32) (spans []Span) {
	e := o.seats.Event(event)
	if e == nil {
		return nil
	}
	for n := e.NextHeld(0); n != 0; n = e.NextHeld(n) {
		hold, _ := e.Hold(n)
		if hold.Expires() > now && o.PriceTerms(event, n).Package.IsSpan() {
			parts := o.seats.HoldParts(event, n)
			spans = append(spans, Span{Event: parts[0].Event, Hold: parts[0].Hold, Nights: openEvents(parts)})
		}
	}
	for n := uint32(1); n <= e.Bookings(); n++ {
		if e.Booking(n).State != inventory.BookingBooked || !o.PriceTerms(event, o.SoldAs(event, n)).Package.IsSpan() {
			continue
		}
		first := o.seats.NightOf(event, n)
		if nights := o.openNights(event, n); len(nights) > 0 {
			spans = append(spans, Span{Event: first.Event, Booking: first.Booking, Nights: nights, GivenUp: o.endedNights(event, n)})
		}
	}
	return spans
}

// PendingSpans returns the group's stays whose change is being paid, with the nights that they will have afterwards, in no particular
// order. Read-only.
func (o *Office) PendingSpans() (spans []Span) {
	for _, n := range o.moves.open {
		change := o.moves.get(n).Nights
		if change == nil || change.Stay == nil {
			continue
		}
		nights := slices.DeleteFunc(o.openNights(change.Event, change.Booking), func(event uint32) bool {
			return slices.ContainsFunc(change.Nights, func(c ChangeTickets) bool { return c.Event == event && c.Action == ActionCancel })
		})
		for i := range change.Stay.Added {
			if added := &change.Stay.Added[i]; added.Edit == nil {
				nights = append(nights, added.Night.Event)
			}
		}
		if len(nights) > 0 {
			spans = append(spans, Span{Event: change.Event, Booking: change.Booking, Nights: nights})
		}
	}
	return spans
}

// openNights returns the events of a booking's nights that have not ended. The booking must be all in this group.
func (o *Office) openNights(event, booking uint32) []uint32 {
	if parts := o.seats.BundleOf(event, booking).Parts; len(parts) > 0 {
		return openEvents(parts)
	}
	return []uint32{event}
}

func (o *Office) endedNights(event, booking uint32) (events []uint32) {
	for _, part := range o.seats.BundleOf(event, booking).Parts {
		if part.End != 0 {
			events = append(events, part.Event)
		}
	}
	return events
}

func openEvents(parts []shard.Part) (events []uint32) {
	for _, part := range parts {
		if part.End == 0 {
			events = append(events, part.Event)
		}
	}
	return events
}
