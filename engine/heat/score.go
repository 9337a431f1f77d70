package heat

import "math"

const (
	// viewerWeight is the number of attempts that a viewer counts for.
	viewerWeight = 1
	// sectionSeats is the number of average seats whose score gives a section's class.
	sectionSeats = 16
	// MaxClass is the class of the hottest seats. A class is a score (attempts plus viewers) on a logarithmic scale, 0 if quiet.
	MaxClass = 7
)

// classOf returns the class of a score: its number of digits in base 4, at most MaxClass.
func classOf(score float32) uint8 {
	if !(score >= 1) { // also true for NaN
		return 0
	}

	// Read the exponent from the bits of the float32, which has 23 bits of fraction and a bias of 127.
	exponent := int(math.Float32bits(score)>>23) - 127 // ⌊log₂ score⌋, as score ≥ 1
	return uint8(min(1+exponent/2, MaxClass))
}

// sectionClass returns the class of a section with this score and this many seats.
func sectionClass(score float64, seats int) uint8 {
	if seats == 0 {
		return 0
	}
	return classOf(float32(score * sectionSeats / float64(seats)))
}
