package heat

import (
	"math"
	"time"
)

// This file ages an event's heat. Claims are counted in a "window" as they happen. About once a second, a tick multiplies the older
// counts by a factor below 1, and adds the window to them. Counters are kept in pages of 256 seats.

// decay holds the factors by which a tick multiplies counts.
type decay struct {
	all    float32 // for the counts as of the last tick
	window float32 // for what came since, on average in the middle of that time
}

func decayOver(elapsed, halfLife time.Duration) decay {
	f := math.Exp2(-max(elapsed, 0).Seconds() / halfLife.Seconds())
	return decay{float32(f), float32(math.Sqrt(f))}
}

// Tick advances the map by elapsed: it decays all counts, adds what came since the last tick, and drops pages whose counts have
// decayed to zero. A quiet page costs one check of its flags.
func (m *Map) Tick(elapsed time.Duration) {
	d := decayOver(elapsed, m.halfLife)
	m.mu.Lock()
	defer m.mu.Unlock()

	// Age each page, and rebuild the sums of the sections and the event from the pages.
	clear(m.sections)
	for i := range m.pages {
		p := m.pages[i].Load()
		if p == nil {
			continue
		}
		p.tick(d)
		if p.warm { // some seat of the page still has attempts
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

// addToSections adds a page's attempts to the sums of its sections.
func (m *Map) addToSections(i int, p *page) {
	// A page can overlap several sections. Walk its seats once, section by section.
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

// tickClaims ages the counts of whole claims, as opposed to seats, and publishes the event's Pulse, its summary of claims and
// viewers. setSampling decides from the latest rate of claims what share of them is counted until the next tick. m.seconds decays
// like the counts, so that dividing by it gives a rate.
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
