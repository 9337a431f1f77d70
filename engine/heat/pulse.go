package heat

// Pulse summarizes an event's contention for the router. It counts claims, not seats.
type Pulse struct {
	Attempts float64 // decayed: won and lost
	Lost     float64
	// Contention is the share of attempts that lost, 0…1, shrunk towards 0 when there are few: lost / (attempts +
	// PriorStrength).
	Contention float64
	Rate       float64 // attempts a second
	Viewers    int
}

func newPulse(claims sum, seconds float64, viewers int) *Pulse {
	return &Pulse{
		Attempts:   claims.attempts(),
		Lost:       claims.lost,
		Contention: claims.lost / (claims.attempts() + PriorStrength),
		Rate:       claims.attempts() / max(seconds, 1), // the rate of an event's first second would be too high
		Viewers:    viewers,
	}
}

// Pulse returns the event's contention as of the last tick.
func (m *Map) Pulse() Pulse { return *m.pulse.Load() }
