package heat

// PriorStrength is the weight, in attempts, of the prior of a success chance.
const PriorStrength = 8

// shrunk returns the share of attempts that won, shrunk towards prior when there are few.
func shrunk(s sum, prior float64) float64 {
	return (s.won + PriorStrength*prior) / (s.attempts() + PriorStrength)
}

// bounded returns p, but at most the number of available seats per viewer.
func bounded(p float64, available, viewers int) float64 {
	return min(p, float64(available)/float64(max(1, viewers)))
}
