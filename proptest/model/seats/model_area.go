package seats

import "github.com/usherhq/usher/shard/inventory"

func isArea(code uint32) bool {
	_, _, area := inventory.SplitCode(code)
	return area
}

func seatsIn(list []uint32) (seats []uint32) {
	for _, code := range list {
		if !isArea(code) {
			seats = append(seats, code)
		}
	}
	return seats
}

// people returns the number of seats and places in a list.
func people(list []uint32) (n uint32) {
	for _, code := range list {
		if _, places, area := inventory.SplitCode(code); area {
			n += places
		} else {
			n++
		}
	}
	return n
}

func (e *ModelEvent) areaNow(no int) (a inventory.AreaInfo) {
	a.Capacity = e.Plan.Areas[no].Capacity
	places := func(list []uint32) (n uint32) {
		for _, code := range list {
			if area, places, ok := inventory.SplitCode(code); ok && int(area) == no {
				n += places
			}
		}
		return n
	}
	for _, h := range e.Holds {
		if h.State == inventory.HoldHeld {
			a.Held += places(h.Seats)
		}
	}
	for _, b := range e.Bookings {
		if !b.Cancelled {
			a.Booked += places(b.Seats)
		}
	}
	a.Version = e.changedAt(inventory.AreaCode(uint32(no), 0))
	return a
}

// changedAt returns the version of the last change of a seat or area, or 0. An area's code must have a count of 0.
func (e *ModelEvent) changedAt(code uint32) uint64 {
	for i := len(e.History) - 1; i >= 0; i-- {
		if e.History[i] == code {
			return uint64(i + 1)
		}
	}
	return 0
}

func (e *ModelEvent) areas() int {
	if e.Plan == nil {
		return 0
	}
	return len(e.Plan.Areas)
}

func (e *ModelEvent) holderSeats(holder string) (n uint32) {
	for _, h := range e.Holds {
		if h.State == inventory.HoldHeld && h.Holder == holder {
			n += people(h.Seats)
		}
	}
	for _, b := range e.Bookings {
		if !b.Cancelled && b.Hold.Holder == holder {
			n += people(b.Seats)
		}
	}
	return n
}
