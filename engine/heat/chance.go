package heat

import "math"

// This file estimates a buyer's chance of getting a seat, from the recent claims that won or lost and from the number of people who
// are looking at the same seats.

// PriorStrength is how many attempts the prior estimate of a success chance counts for, when it is averaged with real attempts.
const PriorStrength = 8

// winRate returns the share of attempts that won, smoothed: the fewer attempts there are, the closer it is to prior.
func winRate(s sum, prior float64) float64 {
	return (s.won + PriorStrength*prior) / (s.attempts() + PriorStrength)
}

// capByViewers returns rate, but at most the number of available seats per viewer.
func capByViewers(rate float64, available, viewers int) float64 {
	return min(rate, float64(available)/float64(max(1, viewers)))
}

// successChance returns the chance that one more buyer gets a seat, rounded to six decimals. It is the share of recent attempts that
// won, but no more than the available seats per viewer.
func successChance(rate float64, available, viewers int) float64 {
	return math.Round(capByViewers(rate, available, viewers)*1e6) / 1e6
}
