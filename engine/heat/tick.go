package heat

import (
	"math"
	"time"
)

type decay struct {
	all    float32
	window float32 // for what came since, on average in the middle of that time
}

func decayOver(elapsed, halfLife time.Duration) decay {
	f := math.Exp2(-max(elapsed, 0).Seconds() / halfLife.Seconds())
	return decay{float32(f), float32(math.Sqrt(f))}
}

// Tick decays all counts by elapsed, adds the window, and drops forgotten pages. A quiet page costs one check of its flags.
func (m *Map) Tick(elapsed time.Duration) {
	d := decayOver(elapsed, m.halfLife)
	m.mu.Lock()
	defer m.mu.Unlock()

	clear(m.sections)
	for i := range m.pages {
		p := m.pages[i].Load()
		if p == nil {
			continue
		}
		p.tick(d)
		if p.warm {
			m.addToSections(i, p)
		} else if p.idle() {
			m.dropPage(i)
		}
	}
	m.total = sum{}
	for _, s := range m.sections {
		m.total.won += s.won
		m.total.lost += s.lost
	}
	m.tickClaims(d, elapsed)
}

func (m *Map) addToSections(i int, p *page) {
	seat := i * pageSeats
	pageEnd := min((i+1)*pageSeats, m.shape.seats)
	for section := m.shape.section(uint32(seat)); seat < pageEnd; section++ {
		_, sectionEnd := m.shape.span(section)
		total := &m.sections[section]
		for ; seat < min(sectionEnd, pageEnd); seat++ {
			total.won += float64(p.won[seat%pageSeats])
			total.lost += float64(p.lost[seat%pageSeats])
		}
	}
}

// tickClaims ages the counts of whole claims, and publishes the Pulse. m.seconds decays like the counts, so that dividing by it
// gives a rate.
func (m *Map) tickClaims(d decay, elapsed time.Duration) {
	won, lost := m.takeClaims()
	m.setSampling(won+lost, elapsed)
	fold := func(have *float64, more float64) { *have = *have*float64(d.all) + more*float64(d.window) }
	fold(&m.claimed.won, won)
	fold(&m.claimed.lost, lost)
	fold(&m.seconds, elapsed.Seconds())
	if m.claimed.attempts() < forgotten {
		m.claimed = sum{}
	}
	m.pulse.Store(newPulse(m.claimed, m.seconds, m.viewers))
}
