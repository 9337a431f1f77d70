package waitroom

import (
	"slices"
	"sort"
)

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

// HasMaxPrice reports whether a buyer waits for an event with a request that has a MaxPrice. It scans the tickets. Read-only.
func (rs *Rooms) HasMaxPrice(event uint32) bool {
	for _, no := range rs.Family(event) {
		r := rs.list[no]
		if r == nil || !r.takesRequests { // nobody waits in an archived room
			continue
		}
		night := uint64(1) << slices.Index(r.events, event)
		for n := range r.kept() {
			state := r.ticket(n).current()
			if state.live() && !state.isInside() && r.wanted(n).within(night) && new(r.request(n)).Unpack().HasMaxPrice {
				return true
			}
		}
	}
	return false
}

// demand counts the requests in the lobby and in line. Snapshots leave it out.
type demand struct {
	requests uint32
	byChoice []nightDemand // indexed by Demand.Night, up to the last night that was requested
}

type nightDemand [1 + MaxCategoryNames][1 + MaxQuantity]uint32

// add counts a request (by = 1), or stops counting it (by = -1).
func (d *demand) add(wanted Nights, request *PackedRequest, by int32) {
	if request.Quantity() == 0 {
		return
	}

	// Night 0 stands for any event.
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
