package engine

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/input"
)

// StayNight is a night that a stay is to have, with all its places and their ticket types, named as in a HoldRequest. Without places,
// a night that the stay has keeps its tickets, and any other gets the places and types of the stay's nearest earlier night, or else
// of its first.
type StayNight struct {
	EventID string
	SeatIDs []string
	Areas   []AreaRequest
	Tickets []TicketRequest // each names a seat or an area. The other places have no type
}

func stayOf(r *MoveRequest) (*bookings.Stay, error) {
	namesChanges := len(r.Seats)+len(r.Areas)+len(r.TicketTypes) > 0
	switch {
	case r.Best != nil || len(r.BestFor) > 0:
		return nil, input.Invalid("best", "cannot be combined with through or nights. Get a quote for the new nights, and name its seats")
	case r.Nights == nil && len(r.EventIDs) > 0 && !namesChanges:
		return nil, input.Invalid("event_ids", "needs seats, areas or ticket_types if it is combined with through")
	case r.Nights == nil:
		return &bookings.Stay{FirstID: r.EventID, LastID: r.Through}, nil
	case r.Through != "" || r.EventID != "" || len(r.EventIDs) > 0 || namesChanges:
		return nil, input.Invalid("nights", "cannot be combined with event_id, event_ids, through, seats, areas or ticket_types")
	case len(r.Nights) == 0 || len(r.Nights) > MaxSpan:
		return nil, input.Invalid("nights", "must have 1 to %d nights", MaxSpan)
	}

	stay := new(bookings.Stay)
	room := MaxSeatsPerHold
	for i, night := range r.Nights {
		field := fmt.Sprintf("nights[%d]", i)
		if slices.ContainsFunc(r.Nights[:i], func(other StayNight) bool { return other.EventID == night.EventID }) {
			return nil, input.Invalid(field+".event_id", "%.200q is listed twice", night.EventID)
		}
		places, err := night.places(field, room)
		if err != nil {
			return nil, err
		}
		room -= len(places)
		stay.Nights = append(stay.Nights, bookings.StayNight{EventID: night.EventID, Places: places})
	}
	return stay, nil
}

// places returns one element for each ticket, at most limit.
func (n *StayNight) places(field string, limit int) (places []bookings.StayPlace, _ error) {
	counts := slices.Concat(convert(n.SeatIDs, func(id string) AreaRequest { return AreaRequest{id, 1} }), n.Areas)
	for _, a := range counts {
		if a.AreaID == "" || a.Quantity < 1 || a.Quantity > limit-len(places) {
			return nil, input.Invalid(field, "must name each seat and area, with at least one place, and at most %d on all nights", MaxSeatsPerHold)
		}
		places = append(places, slices.Repeat([]bookings.StayPlace{{ID: a.AreaID}}, a.Quantity)...)
	}
	for _, t := range n.Tickets {
		name := strings.TrimSpace(t.Type)
		if name == "" {
			continue
		}
		id := cmp.Or(t.SeatID, t.AreaID)
		for range max(t.Count, 1) {
			i := slices.Index(places, bookings.StayPlace{ID: id})
			if i < 0 || t.Count < 0 {
				return nil, input.Invalid(field, "has too few places in %.200q for the ticket type %.200q", id, name)
			}
			places[i].Type = name
		}
	}
	return places, nil
}

func hasNightsOfStay(booking *Booking, stay *bookings.Stay) bool {
	if stay.Nights == nil {
		return booking.Through == stay.LastID && (stay.FirstID == "" || booking.EventID == stay.FirstID)
	}
	has := make(map[string][]bookings.StayPlace)
	for _, t := range booking.Tickets {
		has[t.EventID] = append(has[t.EventID], bookings.StayPlace{ID: t.SeatID + t.AreaID, Type: t.TicketType})
	}
	sorted := func(places []bookings.StayPlace) []bookings.StayPlace {
		return slices.SortedFunc(slices.Values(places), func(a, b bookings.StayPlace) int {
			return cmp.Or(strings.Compare(a.ID, b.ID), strings.Compare(a.Type, b.Type))
		})
	}
	differs := func(night bookings.StayNight) bool {
		places := has[night.EventID]
		return places == nil || night.Places != nil && !slices.Equal(sorted(places), sorted(night.Places))
	}
	return len(has) == len(stay.Nights) && !slices.ContainsFunc(stay.Nights, differs)
}
