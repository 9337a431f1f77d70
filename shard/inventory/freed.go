package inventory

// WatchFreed makes the event append its number to list whenever seats or places come back on sale, so that the box office can
// offer them to the event's waiting list. The copies that Event.Own makes do so too.
func (e *Event) WatchFreed(list *[]uint32) { e.freed = list }

// NoteFreed must be called after seats or places have come back on sale.
func (e *Event) NoteFreed() {
	if e.freed == nil {
		return
	}
	if n := len(*e.freed); n == 0 || (*e.freed)[n-1] != e.no {
		*e.freed = append(*e.freed, e.no)
	}
}

// HeldOf appends those of the seats that are held or booked, and the areas that have fewer free places than seats lists.
func (e *Event) HeldOf(seats []uint32, conflicts []Conflict) []Conflict {
	for _, seat := range seats {
		if no, n, places := SplitCode(seat); places {
			if left := e.areas[no].free(); left < n {
				conflicts = append(conflicts, Conflict{Seat: AreaCode(no, left), Status: Held})
			}
		} else if st := e.Status(seat); st == Held || st == Booked {
			conflicts = append(conflicts, Conflict{Seat: seat, Status: st})
		}
	}
	return conflicts
}

// Union returns the seats of both lists, ascending. Places in an area are added up. The lists have no seat in common.
func Union(a, b []uint32) []uint32 {
	all := make([]uint32, 0, len(a)+len(b))
	for len(a) > 0 && len(b) > 0 {
		x, n, aIsArea := SplitCode(a[0])
		y, m, bIsArea := SplitCode(b[0])
		switch {
		case aIsArea && bIsArea && x == y:
			all = append(all, AreaCode(x, n+m))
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
