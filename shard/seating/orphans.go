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
func (p *Plan) NewOrphans(free func(seat uint32) bool, taken []uint32, policy Orphans, buf []uint32) []uint32 {
	if p.numbers != nil {
		return p.newOrphansByNumber(free, taken, policy, buf)
	}
	return p.newOrphans(free, taken, policy, buf)
}

// newOrphans works on positions, so that neighbours are consecutive.
func (p *Plan) newOrphans(free func(position uint32) bool, taken []uint32, policy Orphans, buf []uint32) []uint32 {
	buf = buf[:0]
	if policy == OrphansAllow {
		return buf
	}
	for len(taken) > 0 {
		from, to, takenInRun := p.freeRun(free, taken)
		unavoidable := int(to-from)-takenInRun == 1
		if policy == OrphansForbid || !unavoidable {
			buf = appendOrphans(from, to, taken[:takenInRun], buf)
		}
		taken = taken[takenInRun:]
	}
	return buf
}

// freeRun returns the run of adjacent free seats, from ≤ s < to, that contains taken[0], and the number n of taken seats in the run.
// It cuts the run short after two seats that stay free: they are not orphans, and make every orphan of the run avoidable.
func (p *Plan) freeRun(free func(position uint32) bool, taken []uint32) (from, to uint32, n int) {
	const margin = 2

	from = taken[0]
	for taken[0]-from < margin && p.besidePrevious(from) && free(from-1) {
		from--
	}

	to = taken[0] + 1
	n = 1
	for to-taken[n-1] <= margin && p.besidePrevious(to) && free(to) {
		if n < len(taken) && taken[n] == to {
			n++
		}
		to++
	}
	return from, to, n
}

func appendOrphans(from, to uint32, taken, buf []uint32) []uint32 {
	// A gap of exactly one seat between taken seats, or at an end of the range, is an orphan.
	gapStart := from
	for _, seat := range taken {
		if seat == gapStart+1 {
			buf = append(buf, gapStart)
		}
		gapStart = seat + 1
	}
	if to == gapStart+1 {
		buf = append(buf, gapStart)
	}
	return buf
}
