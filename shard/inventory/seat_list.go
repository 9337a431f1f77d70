package inventory

import (
	"slices"

	"github.com/usherhq/usher/shard/seating"
)

// A list of seats is ascending. It begins with seat numbers, and ends with one area code for each standing area:
//
//	bit 31       set, which puts codes after all seat numbers
//	bits 20–30   the area's number
//	bits 0–19    the quantity of places

// AreaCode returns the list element that stands for quantity places in an area. The quantity is at most MaxSeatsPerHold in a hold,
// and below 2²⁰ in a block. Codes ascend with their areas.
func AreaCode(area, quantity uint32) uint32 { return areaBit | area<<areaShift | quantity }

// SplitCode returns the area and the quantity that a code stands for. It returns false if the element is a seat number.
func SplitCode(code uint32) (area, quantity uint32, isArea bool) {
	return code &^ areaBit >> areaShift, code & (1<<areaShift - 1), code >= areaBit
}

func isAreaCode(element uint32) bool { return element >= areaBit }

const (
	areaBit   = 1 << 31
	areaShift = 20
)

// This fails to compile if a code has too few bits for the areas of a plan.
var _ [1<<(31-areaShift) - seating.MaxPlanAreas]struct{}

// CheckSeats returns an error unless seats is a strictly ascending list of the event's seats and places, for 1 to limit people.
func (e *Event) CheckSeats(seats []uint32, limit int) error {
	if len(seats) == 0 || len(seats) > limit {
		return ErrBadRequest
	}
	for i, seat := range seats {
		if i > 0 && seat <= seats[i-1] {
			if seat == seats[i-1] {
				return ErrDuplicateSeat
			}
			return ErrBadRequest
		}
	}

	// The list is ascending, so its last element decides.
	if seats[len(seats)-1] < e.seats {
		return nil
	}

	numbered := seatsOnly(seats)
	if n := len(numbered); n > 0 && numbered[n-1] >= e.seats {
		return ErrUnknownSeat
	}
	if err := e.checkAreas(seats[len(numbered):]); err != nil {
		return err
	}
	if countPeople(seats) > uint32(limit) {
		return ErrBadRequest
	}
	return nil
}

func (e *Event) checkAreas(codes []uint32) error {
	previousArea := -1
	for _, code := range codes {
		areaNo, quantity, isArea := SplitCode(code)
		switch {
		case !isArea:
			return ErrUnknownSeat
		case int(areaNo) >= len(e.areas):
			return ErrUnknownArea
		case int(areaNo) == previousArea:
			return ErrDuplicateSeat
		case quantity == 0:
			return ErrBadRequest
		}
		previousArea = int(areaNo)
	}
	return nil
}

func seatsOnly(seats []uint32) []uint32 {
	n := len(seats)
	for n > 0 && seats[n-1] >= areaBit {
		n--
	}
	return seats[:n]
}

func placesOnly(seats []uint32) []uint32 { return seats[len(seatsOnly(seats)):] }

// PlacesIn returns how many places of an area a list has.
func PlacesIn(seats []uint32, area uint32) uint32 {
	for _, code := range placesOnly(seats) {
		if areaNo, quantity, _ := SplitCode(code); areaNo == area {
			return quantity
		}
	}
	return 0
}

// People returns how many people a list is for: its seats plus its standing places.
func People(seats []uint32) uint32 { return countPeople(seats) }

func countPeople(seats []uint32) uint32 {
	people := uint32(0)
	for _, element := range seats {
		if _, quantity, isArea := SplitCode(element); isArea {
			people += quantity
		} else {
			people++
		}
	}
	return people
}

// Without returns the list seats without the seats and places in the list cut. Places in an area are subtracted by quantity. It
// returns false if cut is not a subset of seats.
func Without(seats, cut []uint32) (left []uint32, ok bool) {
	for _, seat := range seats {
		areaNo, quantity, isArea := SplitCode(seat)
		switch {
		case len(cut) == 0:
			left = append(left, seat)
		case !isArea && seat == cut[0]:
			cut = cut[1:]
		case !isArea:
			left = append(left, seat)
		default:
			cutArea, cutQuantity, cutIsArea := SplitCode(cut[0])
			if !cutIsArea || cutArea != areaNo {
				left = append(left, seat)
				continue
			}
			if cutQuantity > quantity {
				return nil, false
			}
			if cutQuantity < quantity {
				left = append(left, AreaCode(areaNo, quantity-cutQuantity))
			}
			cut = cut[1:]
		}
	}
	return left, len(cut) == 0
}

// Union returns the seats of both lists, ascending. Places in an area are added up. The lists have no seat in common.
func Union(a, b []uint32) []uint32 {
	all := make([]uint32, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		areaA, placesA, aIsArea := SplitCode(a[0])
		areaB, placesB, bIsArea := SplitCode(b[0])
		switch {
		case aIsArea && bIsArea && areaA == areaB:
			all = append(all, AreaCode(areaA, placesA+placesB))
			a = a[1:]
			b = b[1:]
		case a[0] < b[0]:
			all = append(all, a[0])
			a = a[1:]
		default:
			all = append(all, b[0])
			b = b[1:]
		}
	}
	return append(append(all, a...), b...)
}

// Difference returns the seats and places that only the first list has, and those that only the second has.
func Difference(before, after []uint32) (dropped, added []uint32) {
	return beyond(before, after), beyond(after, before)
}

func beyond(a, b []uint32) (more []uint32) {
	for _, seat := range a {
		areaNo, quantity, isArea := SplitCode(seat)
		if !isArea {
			if _, both := slices.BinarySearch(b, seat); !both {
				more = append(more, seat)
			}
			continue
		}

		// The code with quantity 0 sorts directly before b's code for the area.
		if i, _ := slices.BinarySearch(b, AreaCode(areaNo, 0)); i < len(b) {
			if area, inB, _ := SplitCode(b[i]); area == areaNo {
				quantity -= min(quantity, inB)
			}
		}
		if quantity > 0 {
			more = append(more, AreaCode(areaNo, quantity))
		}
	}
	return more
}
