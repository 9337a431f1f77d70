package pace

import "github.com/usherhq/usher/waitroom"

// A shop's load follows admissions only over the length of a "visit", all requests of one person, and nobody can be sent out
// again. A pace that merely rose until the shop is slow would swing between overload and idleness. So the regulator overloads the
// shop once, to learn its capacity. From then on, the pace is a target load below that capacity, divided by the requests of a
// visit.

// The constants here and in capacity.go were tuned on the simulated shops of goal_test.go.
const (
	growth    = 1.6  // the factor by which the pace grows in a window, while the capacity is unknown
	settled   = 1.15 // if the load per admission grows by more than this in a window, visits are still piling up
	alarmCut  = 0.05 // what remains of the pace after an alarm
	gainBelow = 0.06 // the fraction of the distance to the target load that one window corrects, from below
	gainAbove = 0.3  // the fraction that one window corrects when the load is above the target
	foresight = 1.4  // for how many windows a rising load is expected to go on rising

	// The moving averages cover at least this many windows, and the duration of this many visits.
	memoryWindows = 5
	memoryVisits  = 1.7
)

// shopFloor is the lowest pace. It admits one visitor in each window, whose requests show when the shop has recovered.
const shopFloor = 6

// measurement describes one window of the shop.
type measurement struct {
	Counts
	binding    bool    // people wait because of the regulator's pace
	sustained  bool    // they have done so for most of the window
	timed      bool    // false for a first report, which covers an unknown period. Its rates are guesses
	load       float64 // requests a minute
	admissions float64 // admissions a minute
}

type regulator struct {
	pace     float64
	wasSlow  bool // the shop's slowness is what limits the pace
	capacity capacityEstimate
	previous measurement

	// The ratio of these averages is the number of requests in a visit.
	averageLoad, averageAdmissions float64

	// entryCost is an upper bound on the requests that a visitor makes in their first window, and so on how much one admission adds to
	// the next window's load. It is the lowest ratio of load to admissions seen lately, or 0 while unknown.
	entryCost float64
}

func (r *regulator) judge(m measurement) {
	if m.isSlow() {
		r.noteSlow(m.binding)
	}
	r.learnVisits(m)
	r.capacity.learn(m)

	// Cut the pace if the shop is slow. Otherwise follow the demand while nobody waits, probe while the capacity is unknown, or
	// aim at the target load.
	switch {
	case m.isSlow():
		r.pace = min(r.pace, r.useful(m)) * cut
	case !m.isHealthy(): // there are too few slow responses to tell
	case !m.binding || !m.timed:
		r.followDemand(m)
	case r.capacity.target == 0 || r.entryCost == 0:
		r.probe(m)
	default:
		r.followTarget(m)
	}
	r.pace = max(r.pace, shopFloor)
	r.previous = m
}

// alarm nearly stops admissions without waiting for the window's end, because each of them would prolong the overload.
func (r *regulator) alarm(binding bool) {
	r.noteSlow(binding)
	r.pace = max(r.pace*alarmCut, shopFloor)
}

func (r *regulator) noteSlow(binding bool) {
	r.wasSlow = true
	r.capacity.beginOverload(r.previous, binding)
}

func (r *regulator) learnVisits(m measurement) {
	memory := max(memoryWindows, memoryVisits*r.visitWindows())
	r.averageLoad += (m.load - r.averageLoad) / memory
	r.averageAdmissions += (m.admissions - r.averageAdmissions) / memory

	// When a crowd has only just come, the reports still lag behind its admissions.
	crowdIsNew := m.binding && !m.sustained
	if !m.timed || m.admissions == 0 || crowdIsNew {
		return
	}
	cost := max(m.load/m.admissions, 1)
	if r.entryCost > 0 {
		cost = min(cost, r.entryCost*1.01) // an old minimum fades, since the shop's pages may change
	}
	r.entryCost = cost
}

// visitWindows estimates how many windows a visit lasts; 0 means unknown.
func (r *regulator) visitWindows() float64 {
	if r.entryCost == 0 {
		return 0
	}
	const maxWindows = 60
	requestsPerVisit := r.averageLoad / max(r.averageAdmissions, 1)
	return min(requestsPerVisit/r.entryCost, maxWindows)
}

// useful returns the highest pace that the present demand justifies. A higher one is untested, and would let a sudden crowd in at once.
func (r *regulator) useful(m measurement) float64 {
	if !m.timed {
		return max(waitroom.StartPace, r.pace)
	}
	return max(waitroom.StartPace, 2*m.admissions)
}

// followDemand keeps the pace ahead of the arrivals while nobody waits for it, so that the visitors of a healthy shop see no queue.
func (r *regulator) followDemand(m measurement) {
	useful := r.useful(m)
	r.pace = min(r.pace+max(step, r.pace/10), useful)
	if r.pace == useful && !m.binding { // the rush is over, and the shop's capacity may differ by the next one
		r.wasSlow = false
		r.capacity = capacityEstimate{}
	}
}

// probe searches for the shop's capacity. It raises the pace whenever the load has settled, and so shows the whole effect of the
// present pace.
func (r *regulator) probe(m measurement) {
	// This compares the loads per admission, multiplied out because admissions may be 0.
	pilingUp := m.load*r.previous.admissions > settled*r.previous.load*m.admissions
	if r.previous.sustained && !pilingUp {
		r.pace = max(r.pace*growth, r.pace+step)
		r.wasSlow = false
	}
	r.pace = max(r.pace, r.averageAdmissions) // after an alarm, the pace returns to what was usual
	r.pace = min(r.pace, r.useful(m))
}

// followTarget sets the pace that causes the target load in the long run, and corrects it by the present distance from that load.
func (r *regulator) followTarget(m measurement) {
	target := r.capacity.target
	steady := target * r.averageAdmissions / max(r.averageLoad, 1) // the target load, divided by the requests of a visit
	expectedLoad := m.load + foresight*max(m.load-r.previous.load, 0)
	gain := gainBelow
	if expectedLoad > target {
		gain = gainAbove
	}
	r.pace = steady + gain*(target-expectedLoad)/r.entryCost
	r.pace = min(r.pace, max(r.useful(m), target)) // reports that miss most requests must not open the room wide
}
