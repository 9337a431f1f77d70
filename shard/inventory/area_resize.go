package inventory

import (
	"math"

	"github.com/usherhq/usher/shard/seating"
)

// Limits of an area that deliveries enlarge.
const (
	// MaxOnHand is the most unsold places that a delivery may leave in an area. An area code must be able to hold the number.
	MaxOnHand = 1_000_000
	// MaxCapacity bounds an area's capacity, which includes all that it has ever sold.
	MaxCapacity = math.MaxInt32
)

// OnHand returns the places that are not booked: the free, held and blocked ones.
func (a AreaInfo) OnHand() uint32 { return a.Capacity - a.Booked }

// MayGrowBy reports whether the area stays within MaxOnHand and MaxCapacity with this many more places.
func (a AreaInfo) MayGrowBy(places int64) bool {
	return int64(a.OnHand())+places <= MaxOnHand && int64(a.Capacity)+places <= MaxCapacity
}

// Resize changes an area's capacity, and raises the event's version by one. The caller has checked a positive delta with
// AreaInfo.MayGrowBy, and that a negative one takes only free places.
func (e *Event) Resize(areaNo uint32, delta int64) {
	a := &e.areas[areaNo]
	e.setCapacity(areaNo, uint32(int64(a.capacity)+delta), e.plan)
	e.movePlaces(AreaCode(areaNo, 0), Available, Available)
	if delta > 0 {
		e.NoteFreed()
	}
}

func (e *Event) setCapacity(areaNo, capacity uint32, plan *seating.Plan) {
	a := &e.areas[areaNo]
	e.sum -= a.sum(areaNo)
	a.capacity = capacity
	a.added = int32(int64(capacity) - int64(plan.Areas()[areaNo].Capacity))
	e.sum += a.sum(areaNo)
}

// CapacityIn returns the capacity that an area would have after a move to another plan. It keeps what Resize has added or taken, unless
// the plan removes the area. Read-only.
func (e *Event) CapacityIn(plan *seating.Plan, areaNo uint32) uint32 {
	planned := plan.Areas()[areaNo].Capacity
	if int(areaNo) >= len(e.areas) || e.areas[areaNo].added == 0 {
		return planned
	}
	isRemoved := planned == 0 && e.plan.Areas()[areaNo].Capacity > 0
	if isRemoved {
		return 0
	}
	resized := int64(planned) + int64(e.areas[areaNo].added)
	return uint32(min(max(resized, 0), MaxCapacity))
}

func (e *Event) isResized() bool {
	for i := range e.areas {
		if e.areas[i].added != 0 {
			return true
		}
	}
	return false
}
