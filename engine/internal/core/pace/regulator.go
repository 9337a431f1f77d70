package pace

import "github.com/usherhq/usher/waitroom"

// measurement describes one window of the shop.
type measurement struct {
	Counts
	binding    bool    // people wait because of the regulator's pace
	timed      bool    // false for a first report, which covers an unknown period. The rates are then 0
	load       float64 // requests a minute
	admissions float64 // a minute
}

// regulator turns measurements of the shop into a pace.
type regulator struct {
	pace    float64
	wasSlow bool
}

func (r *regulator) judge(m measurement) {
	switch healthy := m.slowShare() <= slowShopShare; {
	case healthy && m.binding && !r.wasSlow:
		r.pace *= 1.5
	case healthy:
		r.pace = min(r.pace+step, max(waitroom.StartPace, 2*m.admissions))
	case m.Slow >= minSlowResponses:
		r.pace = max(r.pace*cut, shopFloor)
		r.wasSlow = true
	}
}
