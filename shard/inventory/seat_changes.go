package inventory

import "slices"

// Every change of a seat or an area raises the event's version by one. A ring buffer remembers the latest changes, so that seat
// maps and finders can catch up.

// ChangedSince appends the seats that changed after a version, each once, ascending, with their present status.
// Read-only. The list is exact for any version, because each seat has the version of its last change. For recent
// versions the cost is the number of changes, for others a scan of all seats.
func (e *Event) ChangedSince(version uint64, buf []Change) []Change {
	if version >= e.version {
		return buf
	}
	if !e.ringHas(version) {
		return e.scanSince(version, buf)
	}

	// Report a seat only at its last change.
	start := len(buf)
	for v := version + 1; v <= e.version; v++ {
		seat := *e.changeAt(v)
		if !isAreaCode(seat) && e.SeatVersion(seat) == v {
			buf = append(buf, Change{seat, e.Status(seat)})
		}
	}
	slices.SortFunc(buf[start:], func(a, b Change) int { return int(a.Seat) - int(b.Seat) })
	return buf
}

func (e *Event) scanSince(version uint64, buf []Change) []Change {
	for pageNo, page := range e.seatPages {
		for i := range page.last {
			if page.last[i].version() > version {
				buf = append(buf, Change{uint32(pageNo)<<seatShift + uint32(i), page.status(uint32(i))})
			}
		}
	}
	return buf
}

// AreasChangedSince appends the numbers of the areas that changed after a version, ascending. Read-only.
func (e *Event) AreasChangedSince(version uint64, buf []uint32) []uint32 {
	for i := range e.areas {
		if e.areas[i].version > version {
			buf = append(buf, uint32(i))
		}
	}
	return buf
}

// Change is a seat and its present status.
type Change struct {
	Seat   uint32
	Status Status
}

const ringSize = 4096

// recordChange notes a seat, or an area code with quantity 0. The ring starts small, because most events of a large catalogue are
// quiet.
func (e *Event) recordChange(seat uint32) {
	if len(e.ring) < ringSize {
		e.growRing()
	}
	*e.changeAt(e.version) = seat
}

// growRing doubles a full ring, so no change is overwritten before the ring has reached ringSize.
func (e *Event) growRing() {
	const smallest = 8
	switch {
	case e.ring == nil:
		e.ring = make([]uint32, smallest)
		e.ringFrom = e.version - 1
	case e.version-e.ringFrom > uint64(len(e.ring)):
		e.ring = slices.Concat(e.ring, e.ring) // whichever half a version now maps to, its entry is there
	}
}

// changeAt returns the ring's entry for a version. The ring's length is a power of two.
func (e *Event) changeAt(version uint64) *uint32 { return &e.ring[version&uint64(len(e.ring)-1)] }

func (e *Event) ringHas(version uint64) bool {
	return e.ring != nil && version >= e.ringFrom && e.version-version <= uint64(len(e.ring))
}
