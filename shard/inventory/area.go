package inventory

import "github.com/usherhq/usher/shard/seating"

// area is the state of one standing area, whose places are only counted. Invariant: held + booked + kept ≤ capacity.
type area struct {
	capacity uint32
	held     uint32
	booked   uint32
	kept     uint32 // derived: free places that are blocked or kept for a channel; see lots.go
	added    int32  // derived: capacity less the plan's; see Resize
	version  uint64 // the event's version at the last change, or 0
}

func (a *area) free() uint32 { return a.capacity - a.held - a.booked - a.kept }

func newAreas(plan *seating.Plan) []area {
	if plan == nil || len(plan.Areas()) == 0 {
		return nil
	}
	areas := make([]area, len(plan.Areas()))
	for i, a := range plan.Areas() {
		areas[i].capacity = a.Capacity
	}
	return areas
}

// movePlaces moves an area code's places between statuses, and raises the event's version by one. Only Held and Booked are
// counted, because the free places are the remainder.
func (e *Event) movePlaces(code uint32, from, to Status) {
	areaNo, quantity, _ := SplitCode(code)
	a := &e.areas[areaNo]
	e.sum -= a.sum(areaNo)

	switch from {
	case Held:
		a.held -= quantity
	case Booked:
		a.booked -= quantity
	}
	switch to {
	case Held:
		a.held += quantity
	case Booked:
		a.booked += quantity
	}

	e.version++
	a.version = e.version
	e.sum += a.sum(areaNo)
	e.recordChange(AreaCode(areaNo, 0))
}

// PlacesIn returns how many free places of an area a claim with this reach may have. Read-only.
func (e *Event) PlacesIn(areaNo uint32, reach Reach) (places uint32) {
	if !reach.Only {
		places = e.areas[areaNo].free()
	}
	if reach.Channel != 0 {
		places += e.channelPlaces(areaNo, reach.Channel)
	}
	return places
}

// PlacesByArea returns, for each area, how many free places a claim with this reach may have. Read-only.
func (e *Event) PlacesByArea(reach Reach) []uint32 {
	places := make([]uint32, len(e.areas))
	if !reach.Only {
		for i := range places {
			places[i] = e.areas[i].free()
		}
	}

	if reach.Channel != 0 {
		for i := range e.lots.list {
			if lot := &e.lots.list[i]; lot.Channel == e.channels[reach.Channel-1].name {
				places[lot.Area] += lot.Free
			}
		}
	}
	return places
}

// UnsoldPlaces returns the places of an area that are still to be sold, to anybody or through a channel. Read-only.
func (e *Event) UnsoldPlaces(area uint32) uint32 {
	blocked := e.lots.FreeFor(area, "") // blocked places are kept for no channel
	return e.areas[area].capacity - e.areas[area].booked - blocked
}

// HasSeatsLeft reports whether any seat is available or any area has a free place.
func (e *Event) HasSeatsLeft() bool {
	if e.counts.Available > 0 {
		return true
	}
	for i := range e.areas {
		if e.areas[i].free() > 0 {
			return true
		}
	}
	return false
}

// AreaInfo is a copy of an area's state.
type AreaInfo struct {
	Capacity, Held, Booked uint32
	Blocked                uint32 // off general sale, and neither held nor booked: also the free places of channels
	Version                uint64 // the event's version at the last change, or 0
}

// Free returns the number of places that anybody can have.
func (a AreaInfo) Free() uint32 { return a.Capacity - a.Held - a.Booked - a.Blocked }

// Areas returns the number of areas.
func (e *Event) Areas() int { return len(e.areas) }

// Area returns the state of area i, 0 ≤ i < Areas().
func (e *Event) Area(i int) AreaInfo {
	a := &e.areas[i]
	return AreaInfo{Capacity: a.capacity, Held: a.held, Booked: a.booked, Blocked: a.kept, Version: a.version}
}
