package renewals

import (
	"cmp"
	"slices"
)

// assignPlaces sets each subscriber's places. A seat that several subscribers want goes to the last one who had it.
func assignPlaces(all []*Subscriber) {
	var candidates []*candidate
	owners := make(seatOwners)
	for i, s := range all {
		for _, stays := range s.tickets {
			if len(stays) > 0 {
				c := newCandidate(i, stays)
				candidates = append(candidates, c)
				owners.add(c)
			}
		}
	}

	for _, c := range candidates {
		s := all[c.subscriber]
		lost := placeToHold{place: c.favorite, lost: true}
		switch {
		case len(c.choices) > 0:
			s.places = append(s.places, placeToHold{place: c.choices[0].place})
		case owners[lost.id].subscriber == c.subscriber: // another ticket of this subscriber has got the seat, so nothing is lost
		case !slices.Contains(s.places, lost):
			s.places = append(s.places, lost)
		}
	}
}

// place is a seat or a place in an area, by id, since the new season may have another chart.
type place struct {
	id, ticketType string
	inArea         bool
}

// stay records the nights, by index in the season, on which a ticket had one place.
type stay struct {
	place
	nights, last int // how many nights, and the last of them; both include nights offered for resale
	// until decides between two subscribers who want one seat: the higher wins. It is 2n+1 if n is the last night on which the
	// subscriber kept the seat, or 2n if they offered it for resale on all nights from n. So on the same night, keeping a seat
	// beats offering it.
	until int
}

// note adds a night to a ticket's stays. kept is false if it was offered for resale.
func (s *Subscriber) note(ticket, night int, p place, kept bool) {
	for len(s.tickets) <= ticket {
		s.tickets = append(s.tickets, nil)
	}
	i := slices.IndexFunc(s.tickets[ticket], func(t stay) bool { return t.place == p })
	if i < 0 {
		i = len(s.tickets[ticket])
		s.tickets[ticket] = append(s.tickets[ticket], stay{place: p, until: 2 * night})
	}
	t := &s.tickets[ticket][i]
	t.nights++
	t.last = night
	if kept {
		t.until = 2*night + 1
	}
}

// placeToHold is the place for one of last season's tickets. If it is lost to another subscriber, it is only reported.
type placeToHold struct {
	place
	lost bool
}

type candidate struct {
	subscriber int    // an index; subscribers are in the order of their first nights, and then of their sales
	favorite   place  // the ticket's place on most nights
	choices    []stay // the places that it has not lost yet, the preferred one first
}

// newCandidate prefers the place of most nights, or the later one of a tie. The second choice is the ticket's last place.
func newCandidate(subscriber int, stays []stay) *candidate {
	most := slices.MaxFunc(stays, func(a, b stay) int { return cmp.Or(a.nights-b.nights, a.last-b.last) })
	latest := slices.MaxFunc(stays, func(a, b stay) int { return a.last - b.last })
	return &candidate{subscriber: subscriber, favorite: most.place, choices: slices.Compact([]stay{most, latest})}
}

func (c *candidate) hadItAfter(other *candidate) bool {
	return cmp.Or(c.choices[0].until-other.choices[0].until, c.subscriber-other.subscriber) > 0
}

type seatOwners map[string]*candidate

// add gives a candidate its preferred seat, unless another had it later. The loser goes on to its next choice. Nobody competes
// for an area.
func (owners seatOwners) add(c *candidate) {
	if len(c.choices) == 0 || c.choices[0].inArea {
		return
	}
	seat := c.choices[0].id
	loser := c
	if owner := owners[seat]; owner == nil || c.hadItAfter(owner) {
		owners[seat] = c
		loser = owner
	}
	if loser != nil {
		loser.choices = loser.choices[1:]
		owners.add(loser)
	}
}
