package heat

import "slices"

// Look is the heat of a viewer's focus. For several seats it describes the most contested one, which limits the chance of getting all.
type Look struct {
	Viewers int     `json:"viewers"` // of the seat with the most viewers, or of the section
	Chance  float64 `json:"chance"`  // of the seat with the lowest chance, or of the section; 0…1, six decimals
}

// Looks returns a Look for each focus, in order and as of one moment, and the event's viewers. The zero Focus stands for the
// whole event. available reports whether a seat is on sale; nil means that all are. Each seat and section is read once.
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

func named(foci []Focus) []uint32 {
	var seats []uint32
	limit := 1 << 16
	for _, f := range foci {
		seats = append(seats, f.seats...)
		if len(seats) >= limit { // bounds the memory: a crowd looks at the same few seats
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

type looker struct {
	m         *Map
	reading   reading
	available func(uint32) bool
	named     []uint32
	seats     []SeatReport
	sections  map[int]Look
}

func (l *looker) look(f Focus) Look {
	switch {
	case f.section > 0:
		return l.section(f.section - 1)
	case len(f.seats) > 0:
		return l.worst(f.seats)
	}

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
