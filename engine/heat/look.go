package heat

import "slices"

// This file tells viewers how contested the seats are that they look at: how many others look there too, and the chance of getting
// them. A Focus is what one viewer looks at, either some seats or a section. "Foci" is its plural.

// Look is the heat of a viewer's focus. For several seats it describes the most contested one, because that seat limits
// the chance of getting them all.
type Look struct {
	Viewers int     `json:"viewers"` // of the seat with the most viewers, or of the section
	Chance  float64 `json:"chance"`  // of the seat with the lowest chance, or of the section; 0…1, six decimals
}

// Looks returns a Look for each focus, in their order and all as of one moment, and the
// number of viewers of the event. For the zero Focus, the Look describes the whole event.
// available reports whether a seat is on sale; nil means that all are.
// Each seat and section is read once, however many viewers look at it.
func (m *Map) Looks(foci []Focus, available func(seat uint32) bool) (looks []Look, viewers int) {
	seats := named(foci)
	r := m.read(func() []uint32 { return seats })
	l := looker{m: m, reading: r, available: available, named: seats, seats: m.seatReports(r, available), sections: map[int]Look{}}
	looks = make([]Look, len(foci))
	for i, f := range foci {
		looks[i] = l.look(f)
	}
	return looks, r.viewers
}

// Looks returns a Look for each focus on one event, see [Map.Looks]. A focus on seats of one of the event's earlier
// shapes counts as the zero Focus.
func (h *Heat) Looks(event Key, shape *Shape, foci []Focus, available func(seat uint32) bool) ([]Look, int) {
	if slices.ContainsFunc(foci, func(f Focus) bool { return f.hasOtherShape(shape) }) {
		foci = slices.Clone(foci)
		for i := range foci {
			if foci[i].hasOtherShape(shape) {
				foci[i] = Focus{}
			}
		}
	}
	return h.read(event, shape).Looks(foci, available)
}

// named returns all seats of the foci, ascending and without duplicates.
func named(foci []Focus) []uint32 {
	var seats []uint32
	limit := 1 << 16 // the length at which duplicates are removed early, to bound the memory
	for _, f := range foci {
		seats = append(seats, f.seats...)
		if len(seats) >= limit { // a crowd looks at the same few seats
			seats = unique(seats)
			limit = max(limit, 2*len(seats))
		}
	}
	return unique(seats)
}

func unique(seats []uint32) []uint32 {
	slices.Sort(seats)
	return slices.Compact(seats)
}

// looker computes Looks from one reading, which is a copy of the counts as of one moment.
type looker struct {
	m         *Map
	reading   reading
	available func(uint32) bool
	named     []uint32     // the seats of all foci, ascending
	seats     []SeatReport // the report for each seat in named
	sections  map[int]Look // a cache, by section
}

func (l *looker) look(f Focus) Look {
	switch {
	case f.section > 0: // a Focus counts sections from 1
		return l.section(f.section - 1)
	case len(f.seats) > 0:
		return l.worst(f.seats)
	}

	// An empty focus stands for the whole event.
	availableSeats := 0
	for i := range l.reading.sections {
		availableSeats += l.m.free(i, l.available)
	}
	return Look{l.reading.viewers, successChance(l.reading.eventRate(), availableSeats, l.reading.viewers)}
}

func (l *looker) section(i int) Look {
	look, known := l.sections[i]
	if !known {
		r := l.reading.section(i, l.m.free(i, l.available))
		look = Look{r.Viewers, r.Chance}
		l.sections[i] = look
	}
	return look
}

// worst returns the highest number of viewers and the lowest chance among some seats.
func (l *looker) worst(seats []uint32) Look {
	look := Look{Chance: 1}
	for _, s := range seats {
		at, _ := slices.BinarySearch(l.named, s)
		r := l.seats[at]
		look.Viewers = max(look.Viewers, r.Viewers)
		look.Chance = min(look.Chance, r.Chance)
	}
	return look
}
