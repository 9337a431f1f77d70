package waitroom

import (
	"slices"
	"sort"
)

// This file adds up the requests of a room's waiting buyers. A request says which seats to hold at the buyer's turn. Staff see the
// totals as demand, and a buyer learns how many places are requested ahead of them.
//
// A waiting buyer is in the lobby before the room opens, and afterwards in a lane, one of the room's queues. A position counts from 1
// in the order of admission over all lanes, and a rank counts from 1 within one lane. A night is one of the room's events.

// Demand returns what the buyers in the lobby and in line have requested, ordered by night, category and quantity.
func (r *Room) Demand() []Demand { return r.demand.list() }

// Demand counts the waiting requests that have the same first choice of event, the same first choice of category, and the same quantity.
type Demand struct {
	Night    int // 1 + the event's index in RoomInfo.Events; 0 means any event
	Category int // the category's number in the room's Names; 0 means any category
	Quantity int
	Requests int
}

// RequestedAhead returns how many places are requested by the tickets ahead of a position. The draw must not be in progress.
func (r *Room) RequestedAhead(position uint32) (sum uint32) {
	for i := range r.lanes {
		l := &r.lanes[i]

		// Positions grow along a lane, so a binary search finds how many of its tickets are ahead.
		ahead := sort.Search(int(l.waiting), func(k int) bool { return r.positionOfRank(uint8(i), uint32(k)+1) >= position })
		sum += l.requestedByFirst(uint32(ahead))
	}
	return sum
}

// demand counts the requests of the tickets in the lobby and in line. Snapshots leave it out.
type demand struct {
	requests uint32        // the total
	byChoice []nightDemand // indexed by Demand.Night, up to the last night that was requested
}

// nightDemand counts the requests for one night, by Demand.Category and Demand.Quantity.
type nightDemand [1 + MaxCategoryNames][1 + MaxQuantity]uint32

// add counts a ticket's request (by = 1), or stops counting it (by = -1). It does nothing for a ticket without a request.
func (d *demand) add(wanted Nights, request *PackedRequest, by int32) {
	if request.Quantity() == 0 {
		return
	}

	// The empty set of wanted events means any event, which is counted as night 0.
	night := 0
	if wanted.Set() != 0 {
		night = 1 + wanted.choice(0)
	}
	for len(d.byChoice) <= night {
		d.byChoice = append(d.byChoice, nightDemand{})
	}
	d.requests += uint32(by)
	firstCategory := request.rest() & MaxCategoryNames // the lowest bits of rest hold the preferred category
	d.byChoice[night][firstCategory][request.Quantity()] += uint32(by)
}

// list returns the counts that are not 0.
func (d *demand) list() (list []Demand) {
	for night := 0; night < len(d.byChoice) && d.requests > 0; night++ {
		for category := range d.byChoice[night] {
			for quantity, count := range &d.byChoice[night][category] {
				if count > 0 {
					list = append(list, Demand{Night: night, Category: category, Quantity: quantity, Requests: int(count)})
				}
			}
		}
	}
	return list
}

func (d *demand) equal(other *demand) bool {
	return d.requests == other.requests && slices.Equal(d.list(), other.list())
}
