package heat

import "math"

const (
	viewerWeight = 1
	sectionSeats = 16
	// MaxClass is the class of the hottest seats.
	MaxClass = 7
)

// classOf returns the score's number of digits in base 4, at most MaxClass.
func classOf(score float32) uint8 {
	if !(score >= 1) { // also true for NaN
		return 0
	}

	exponent := int(math.Float32bits(score)>>23) - 127 // ⌊log₂ score⌋, as score ≥ 1
	return uint8(min(1+exponent/2, MaxClass))
}

func sectionClass(score float64, seats int) uint8 {
	if seats == 0 {
		return 0
	}
	return classOf(float32(score * sectionSeats / float64(seats)))
}
