package seating

// Orphans is an event's policy about orphans. An orphan is a free seat without a free neighbour of any category in its stretch (its
// run of the row between aisles). The policy is only about orphans that a claim would cause.
type Orphans uint8

// The policies. Numbers are in the log: they never change.
const (
	OrphansAllow  Orphans = 0
	OrphansAvoid  Orphans = 1 // refuse a claim that leaves an avoidable orphan
	OrphansForbid Orphans = 2 // refuse every claim that leaves an orphan
)

// NewOrphans returns the orphans that a claim of exactly the seats in taken would leave against the policy, in the memory of buf.
// The result is empty if the claim is allowed. taken must be ascending, and all its seats free. free is asked only about seats near
// them.
//
// With OrphansAvoid, an orphan is unavoidable if the claim takes all other seats of a run of free seats within a stretch. Every
// other orphan is avoidable.
func (p *Plan) NewOrphans(free func(seat uint32) bool, taken []uint32, o Orphans, buf []uint32) []uint32 {
	if p.numbers != nil {
		return p.newOrphansByNumber(free, taken, o, buf)
	}
	return p.newOrphans(free, taken, o, buf)
}

// newOrphans finds the orphans by the seats' positions in the chart, one run of free seats at a time.
func (p *Plan) newOrphans(free func(position uint32) bool, taken []uint32, o Orphans, buf []uint32) []uint32 {
	buf = buf[:0]
	if o == OrphansAllow {
		return buf
	}
	for len(taken) > 0 {
		from, to, n := p.freeRun(free, taken)
		left := int(to-from) - n // a single seat left in the run is unavoidable
		if o == OrphansForbid || left != 1 {
			buf = appendOrphans(from, to, taken[:n], buf)
		}
		taken = taken[n:]
	}
	return buf
}

// freeRun returns the run of adjacent free seats, from ≤ s < to, that contains taken[0], and the number n of taken seats in the run.
// It cuts the run short after two seats that stay free: they are not orphans, and make every orphan of the run avoidable.
func (p *Plan) freeRun(free func(position uint32) bool, taken []uint32) (from, to uint32, n int) {
	for from = taken[0]; taken[0]-from < 2 && p.besidePrevious(from) && free(from-1); {
		from--
	}
	for to, n = taken[0]+1, 1; to-taken[n-1] <= 2 && p.besidePrevious(to) && free(to); to++ {
		if n < len(taken) && taken[n] == to {
			n++
		}
	}
	return from, to, n
}

// appendOrphans appends the seats of from ≤ s < to that are not taken and have no free neighbour in this range.
func appendOrphans(from, to uint32, taken, buf []uint32) []uint32 {
	next := from // the seat after the last taken one
	for _, seat := range taken {
		if seat == next+1 {
			buf = append(buf, next)
		}
		next = seat + 1
	}
	if to == next+1 {
		buf = append(buf, next)
	}
	return buf
}
