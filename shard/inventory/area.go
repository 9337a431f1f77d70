package inventory

import "github.com/usherhq/usher/shard/seating"

// Places in a standing area have no numbers. A list of seats (of a claim, hold or booking) names them by one code for
// each area, after all seat numbers: see AreaCode.

const (
	areaBit   = 1 << 31
	areaShift = 20
)

// This fails to compile if a code has too few bits for the areas of a plan.
var _ [1<<(31-areaShift) - seating.MaxPlanAreas]struct{}

// AreaCode returns the element of a list of seats that stands for quantity places
// (1…MaxSeatsPerHold) in an area. Codes are above all seat numbers, and ascend with the areas.
func AreaCode(area, quantity uint32) uint32 { return areaBit | area<<areaShift | quantity }

// SplitCode returns the area and the quantity that a code stands for; ok is false if the
// element is a seat number.
func SplitCode(code uint32) (area, quantity uint32, ok bool) {
	return code &^ areaBit >> areaShift, code & (1<<areaShift - 1), code >= areaBit
}

// area is the state of one standing area. Invariant: held + booked ≤ capacity.
type area struct {
	capacity uint32
	held     uint32
	booked   uint32
	version  uint64 // the event's version at the area's last change; 0: it never changed
}

func (a *area) free() uint32 { return a.capacity - a.held - a.booked }

func newAreas(p *seating.Plan) []area {
	if p == nil || len(p.Areas()) == 0 {
		return nil
	}
	areas := make([]area, len(p.Areas()))
	for i, a := range p.Areas() {
		areas[i].capacity = a.Capacity
	}
	return areas
}

// AreaInfo is a copy of an area's state.
type AreaInfo struct {
	Capacity, Held, Booked uint32
	Version                uint64 // the event's version at the area's last change; 0: it never changed
}

// Areas returns the number of areas.
func (e *Event) Areas() int { return len(e.areas) }

// Area returns the state of area i, 0 ≤ i < Areas().
func (e *Event) Area(i int) AreaInfo {
	a := &e.areas[i]
	return AreaInfo{Capacity: a.capacity, Held: a.held, Booked: a.booked, Version: a.version}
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

// movePlaces moves the places of an area code from one status to another. Each call raises
// the event's version by one.
func (e *Event) movePlaces(code uint32, from, to Status) {
	no, n, _ := SplitCode(code)
	a := &e.areas[no]
	e.sum -= a.sum(no)
	for _, m := range [...]struct {
		st Status
		n  uint32
	}{{from, -n}, {to, n}} {
		switch m.st {
		case Held:
			a.held += m.n
		case Booked:
			a.booked += m.n
		}
	}
	e.version++
	a.version = e.version
	e.sum += a.sum(no)
	e.recordChange(areaBit | no<<areaShift)
}

// countPeople returns the number of seats and places in a list of seats.
func countPeople(seats []uint32) uint32 {
	n := uint32(0)
	for _, s := range seats {
		if _, q, ok := SplitCode(s); ok {
			n += q
		} else {
			n++
		}
	}
	return n
}

// seatsOnly returns the seat numbers of a list, without the area codes after them.
func seatsOnly(seats []uint32) []uint32 {
	n := len(seats)
	for n > 0 && seats[n-1] >= areaBit {
		n--
	}
	return seats[:n]
}

// Without returns an ascending list of seats without those in cut. Places in an area are
// subtracted by number. ok is false if seats lacks any of cut.
func Without(seats, cut []uint32) (left []uint32, ok bool) {
	for _, seat := range seats {
		no, n, places := SplitCode(seat)
		switch {
		case len(cut) == 0 || cut[0] != seat && !places:
			left = append(left, seat)
		case !places:
			cut = cut[1:]
		default:
			area, q, isArea := SplitCode(cut[0])
			if !isArea || area != no {
				left = append(left, seat)
				continue
			}
			if q > n {
				return nil, false
			}
			if q < n {
				left = append(left, AreaCode(no, n-q))
			}
			cut = cut[1:]
		}
	}
	return left, len(cut) == 0
}

// checkAreas returns an error unless codes are places in areas of the event, each area once.
func (e *Event) checkAreas(codes []uint32) error {
	last := -1
	for _, c := range codes {
		no, n, ok := SplitCode(c)
		switch {
		case !ok:
			return ErrUnknownSeat
		case int(no) >= len(e.areas):
			return ErrUnknownArea
		case int(no) == last:
			return ErrDuplicateSeat
		case n == 0:
			return ErrBadRequest
		}
		last = int(no)
	}
	return nil
}
