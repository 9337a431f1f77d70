package waitroom

import (
	"slices"
	"sort"
)

// demand counts the requests of the tickets in the lobby and in line. It is derived.
type demand struct {
	requests uint32
	byChoice []nightDemand // by Demand.Night, up to the last one that was requested
}

type nightDemand [1 + MaxCategoryNames][1 + MaxQuantity]uint32

// add counts the request of a ticket, if it has one (by = 1), or takes it away (by = -1).
func (d *demand) add(n Nights, q *PackedRequest, by int32) {
	if q.Quantity() == 0 {
		return
	}
	night := 0
	if n.Set() != 0 {
		night = 1 + n.choice(0)
	}
	for len(d.byChoice) <= night {
		d.byChoice = append(d.byChoice, nightDemand{})
	}
	d.requests += uint32(by)
	d.byChoice[night][q.rest()&MaxCategoryNames][q.Quantity()] += uint32(by)
}

func (d *demand) equal(other *demand) bool {
	return d.requests == other.requests && slices.Equal(d.list(), other.list())
}

// Demand counts the waiting requests that have the same first choices.
type Demand struct {
	Night    int // 1 + the index in RoomInfo.Events; 0: any
	Category int // as in Request; 0: any
	Quantity int
	Requests int
}

// Demand returns what those in the lobby and in line have requested, ordered by night, category and quantity.
func (r *Room) Demand() []Demand { return r.demand.list() }

func (d *demand) list() (list []Demand) {
	for night := 0; night < len(d.byChoice) && d.requests > 0; night++ {
		for category := range d.byChoice[night] {
			for quantity, n := range &d.byChoice[night][category] {
				if n > 0 {
					list = append(list, Demand{night, category, quantity, int(n)})
				}
			}
		}
	}
	return list
}

// RequestedAhead returns how many seats and places are requested by the tickets before a position. The draw must not be in progress.
func (r *Room) RequestedAhead(position uint32) (sum uint32) {
	for i := range r.lanes {
		l := &r.lanes[i]
		ahead := sort.Search(int(l.waiting), func(k int) bool { return r.positionOfRank(uint8(i), uint32(k)+1) >= position })
		sum += l.requestedByFirst(uint32(ahead))
	}
	return sum
}
