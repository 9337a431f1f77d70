package heat

import "math"

// PriorStrength is how many attempts the prior of a success chance counts for.
const PriorStrength = 8

func winRate(s sum, prior float64) float64 {
	return (s.won + PriorStrength*prior) / (s.attempts() + PriorStrength)
}

func capByViewers(rate float64, available, viewers int) float64 {
	return min(rate, float64(available)/float64(max(1, viewers)))
}

func successChance(rate float64, available, viewers int) float64 {
	return math.Round(capByViewers(rate, available, viewers)*1e6) / 1e6
}
