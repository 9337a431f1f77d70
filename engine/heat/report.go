package heat

import (
	"math"
	"slices"
)

// Report is an event's heat, ready for JSON once the caller has filled in the names. Counts
// are decayed and rounded to two decimals. Chances are 0…1, rounded to six decimals.
type Report struct {
	EventID         string          `json:"event_id"`          // filled in by the caller
	HalfLifeSeconds float64         `json:"half_life_seconds"` // the time after which an attempt's weight halves
	Attempts        float64         `json:"attempts"`          // on seats, won and lost
	Won             float64         `json:"won"`
	Lost            float64         `json:"lost"`
	Viewers         int             `json:"viewers"`  // people who have reported a focus
	Chance          float64         `json:"chance"`   // the probability that one more buyer gets a seat: 0…1
	Sections        []SectionReport `json:"sections"` // all, in chart order
	Seats           []SeatReport    `json:"seats"`    // the hottest first
}

// SectionReport is a section's part of a Report.
type SectionReport struct {
	Index    int     `json:"-"`       // in chart order
	Section  string  `json:"section"` // filled in by the caller
	Viewers  int     `json:"viewers"`
	Attempts float64 `json:"attempts"` // as in Report, like Won, Lost and Chance
	Won      float64 `json:"won"`
	Lost     float64 `json:"lost"`
	Chance   float64 `json:"chance"`
}

// SeatReport is a seat's heat.
type SeatReport struct {
	Index    uint32  `json:"-"`       // in chart order
	SeatID   string  `json:"seat_id"` // filled in by the caller
	Viewers  int     `json:"viewers"`
	Attempts float64 `json:"attempts"` // won and lost
	Chance   float64 `json:"chance"`   // the probability that one more buyer gets this seat: 0…1
}

// reading is a copy of counts as of one moment.
type reading struct {
	total          sum
	viewers        int
	sections       []sum
	sectionViewers []int32
	seats          []seatReading
}

type seatReading struct {
	seat    uint32
	sum     sum
	viewers int32
}

// read calls pick, which selects the seats, with mu held.
func (m *Map) read(pick func() []uint32) reading {
	m.mu.Lock()
	defer m.mu.Unlock()
	r := reading{
		total:          m.total,
		viewers:        m.viewers,
		sections:       slices.Clone(m.sections),
		sectionViewers: slices.Clone(m.sectionViewers),
	}
	for _, s := range pick() {
		r.seats = append(r.seats, m.readSeat(s))
	}
	return r
}

func (m *Map) readSeat(seat uint32) seatReading {
	p := m.pages[seat>>pageBits].Load()
	if p == nil {
		return seatReading{seat: seat}
	}
	i := seat % pageSeats
	return seatReading{seat, sum{float64(p.won[i]), float64(p.lost[i])}, p.viewers[i]}
}

// Report returns the event's heat with its n hottest seats. available reports whether a
// seat is available; nil means that all are.
func (m *Map) Report(n int, available func(seat uint32) bool) Report {
	counts := m.read(func() []uint32 {
		var seats []uint32
		for _, h := range m.hottest(n) {
			seats = append(seats, h.Seat)
		}
		return seats
	})
	report := Report{
		HalfLifeSeconds: m.halfLife.Seconds(),
		Attempts:        roundCount(counts.total.attempts()),
		Won:             roundCount(counts.total.won),
		Lost:            roundCount(counts.total.lost),
		Viewers:         counts.viewers,
		Sections:        make([]SectionReport, len(counts.sections)),
		Seats:           m.seatReports(counts, available),
	}
	free := 0
	for i := range counts.sections {
		n := m.free(i, available)
		report.Sections[i] = counts.section(i, n)
		free += n
	}
	report.Chance = successChance(counts.eventRate(), free, counts.viewers)
	return report
}

// Seats returns the heat of the given seats, in their order. Seats that do not exist are left out.
func (m *Map) Seats(seats []uint32, available func(seat uint32) bool) []SeatReport {
	r := m.read(func() []uint32 {
		return slices.DeleteFunc(slices.Clone(seats), func(s uint32) bool { return int64(s) >= int64(m.shape.seats) })
	})
	return m.seatReports(r, available)
}

func (m *Map) seatReports(r reading, available func(uint32) bool) []SeatReport {
	out := make([]SeatReport, len(r.seats))
	for i, s := range r.seats {
		free := 0
		if available == nil || available(s.seat) {
			free = 1
		}
		p := winRate(s.sum, r.sectionRate(m.shape.section(s.seat)))
		out[i] = SeatReport{
			Index:    s.seat,
			Viewers:  int(s.viewers),
			Attempts: roundCount(s.sum.attempts()),
			Chance:   successChance(p, free, int(s.viewers)),
		}
	}
	return out
}

func (r *reading) eventRate() float64 { return winRate(r.total, 1) }

func (r *reading) sectionRate(i int) float64 { return winRate(r.sections[i], r.eventRate()) }

func (r *reading) section(i, free int) SectionReport {
	return SectionReport{
		Index:    i,
		Viewers:  int(r.sectionViewers[i]),
		Attempts: roundCount(r.sections[i].attempts()),
		Won:      roundCount(r.sections[i].won),
		Lost:     roundCount(r.sections[i].lost),
		Chance:   successChance(r.sectionRate(i), free, int(r.sectionViewers[i])),
	}
}

func (m *Map) free(section int, available func(uint32) bool) int {
	n := 0
	for s, to := m.shape.span(section); s < to; s++ {
		if available == nil || available(uint32(s)) {
			n++
		}
	}
	return n
}

func roundCount(x float64) float64 { return math.Round(x*1e2) / 1e2 }
