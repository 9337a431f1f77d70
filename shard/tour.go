package shard

import (
	"slices"

	"github.com/usherhq/usher/shard/inventory"
)

// A tour is a set of events, its "nights", that share a waiting room with one limit per holder for all of them. A tour keeps no
// counts of its own: each check adds up the holder's held and booked places at the nights. So it does not matter when the room
// was added, or whether a night was evicted to disk.

// Tour describes the limit that some events share. The zero value means that there is none.
type Tour struct {
	Limit  uint32   // most seats and places that one holder may have, held plus booked
	Nights []uint32 // events; callers must not change them
}

// Tours says which events share a limit. It is replicated by the same log as the state, and locked with it. Commands and reads call it.
type Tours interface {
	// TourOf returns the tour of an event.
	TourOf(event uint32) Tour
	// IsCancelled reports whether an event was cancelled. Its places do not count, so that their holders can buy another night.
	IsCancelled(event uint32) bool
}

// SetTours sets the source of tours. Without one, there are none.
func (s *State) SetTours(t Tours) { s.tours = t }

// TourOf returns the tour of an event. Read-only.
func (s *State) TourOf(event uint32) Tour {
	if s.tours == nil {
		return Tour{}
	}
	return s.tours.TourOf(event)
}

// Gain is a change in the number of a holder's seats and places at one event.
type Gain struct {
	Event  uint32
	Places int // negative for a loss
}

// RefuseTour returns inventory.ErrTourLimit if the gains of one command would take a holder beyond the limit of an event's tour.
// out.Count is then how many places the holder has, and out.Number the limit. A change that adds nothing to the tour is always
// allowed. The caller has ended expired holds. Read-only.
func (s *State) RefuseTour(event uint32, holder []byte, out *inventory.Outcome, gains ...Gain) error {
	tour := s.TourOf(event)
	more := 0
	for _, g := range gains {
		if slices.Contains(tour.Nights, g.Event) && !s.tours.IsCancelled(g.Event) {
			more += g.Places
		}
	}
	if more <= 0 {
		return nil
	}
	has := s.CountInTour(tour, func(night *inventory.Event) uint32 { return night.PlacesOf(holder) })
	if has+uint32(more) <= tour.Limit {
		return nil
	}
	out.Count = has
	out.Number = tour.Limit
	return inventory.ErrTourLimit
}

// CountInTour adds up a holder's places at the nights that count towards a tour's limit.
func (s *State) CountInTour(tour Tour, placesAt func(night *inventory.Event) uint32) (places uint32) {
	for _, no := range tour.Nights {
		if !s.tours.IsCancelled(no) {
			places += placesAt(s.at(no))
		}
	}
	return places
}

func (s *State) refuseSeatsInTour(event uint32, holder []byte, seats []uint32, out *inventory.Outcome) error {
	return s.RefuseTour(event, holder, out, Gain{event, int(inventory.People(seats))})
}

// refuseItemInTour checks item i. The earlier items count too, unless they are alternatives.
func (s *State) refuseItemInTour(c *Claim, i int, out *inventory.Outcome) error {
	items := c.Items[:i+1]
	if c.Any {
		items = items[i:]
	}
	gains := make([]Gain, 0, MaxItems)
	for k := range items {
		people, _ := items[k].Check() // checkClaim has reported the error
		gains = append(gains, Gain{items[k].Event, int(people)})
	}
	return s.RefuseTour(c.Items[i].Event, c.Holder, out, gains...)
}

func (s *State) endExpiredInTour(now int64, event uint32) {
	for _, no := range s.TourOf(event).Nights {
		s.Sweep(now, no, noSweepLimit)
	}
}

func (s *State) tourIsDue(now int64, event uint32) bool {
	return slices.ContainsFunc(s.TourOf(event).Nights, func(no uint32) bool { return s.events[no] != nil && s.events[no].Due() <= now })
}

// tourIsOnSale reports whether any night of an event's tour is on sale. The event must then stay in memory, because every claim
// for that night counts the holder's places here too.
func (s *State) tourIsOnSale(event uint32) bool {
	return slices.ContainsFunc(s.TourOf(event).Nights, func(no uint32) bool { return s.events[no] != nil && !s.events[no].SaleOver(s.now) })
}

// FollowRoom gives an event the rules of its waiting room. If the event was evicted and its tour is on sale, it comes back into
// memory first. FollowRoom changes no replicated state.
func (s *State) FollowRoom(event uint32, rules inventory.RoomRules) {
	if s.Archived(event) && s.tourIsOnSale(event) {
		s.reload(event)
	}
	if e := s.events[event]; e != nil {
		e.FollowRoom(rules)
	}
}
