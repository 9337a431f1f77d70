package buyer

import (
	"math/rand/v2"

	"github.com/usherhq/usher/engine/chart"
)

// Map is a seat map in the API's packed format: two bits for each seat, which are 0 if it is free. Four seats share a byte,
// the first in its lowest bits.
type Map []byte

// Row is a row of seats: the seat numbers i with From ≤ i < To.
type Row struct{ From, To int }

func (m Map) Set(seat uint32, status byte) {
	shift := seat % 4 * 2
	otherSeats := m[seat/4] &^ (0b11 << shift)
	m[seat/4] = otherSeats | status<<shift
}

// Free reports whether n seats in succession are free.
func (m Map) Free(first, n int) bool {
	for i := first; i < first+n; i++ {
		shift := (i & 3) * 2
		if status := (m[i>>2] >> shift) & 0b11; status != 0 {
			return false
		}
	}
	return true
}

// LongestRun returns how many free seats a row has side by side. 255 means 255 or more.
func (m Map) LongestRun(r Row) uint8 {
	longest := 0
	run := 0
	for i := r.From; i < r.To; i++ {
		if m.Free(i, 1) {
			run++
			longest = max(longest, run)
		} else {
			run = 0
		}
	}
	return uint8(min(longest, 255))
}

// sideBySide finds free seats for a party in a row, starting near its middle.
func (m Map) sideBySide(rng *rand.Rand, r Row, party int) []int {
	starts := r.To - r.From - party + 1
	if starts < 1 {
		return nil
	}

	// The mean of two random numbers favours the middle of the row.
	start := r.From + int((rng.Float64()+rng.Float64())/2*float64(starts))
	if seats := m.firstFree(Row{start, r.To}, party); seats != nil {
		return seats
	}
	return m.firstFree(r, party)
}

func (m Map) firstFree(r Row, party int) []int {
	for at := r.From; at+party <= r.To; at++ {
		if m.Free(at, party) {
			seats := make([]int, party)
			for i := range seats {
				seats[i] = at + i
			}
			return seats
		}
	}
	return nil
}

func SeatIDs(x *chart.Index, seats []int) []string {
	ids := make([]string, len(seats))
	for i, seat := range seats {
		ids[i] = x.ID(uint32(seat))
	}
	return ids
}
