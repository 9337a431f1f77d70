package pace

const (
	severeShare  = 0.15 // an overload is severe if a window has more than this share of slow responses
	briefShare   = 0.4  // an overload is brief if no window reaches this share
	severeMargin = 0.87 // the target after a severe overload, as a fraction of the load at which the shop became slow
	mildMargin   = 1.05 // the target, as such a fraction, after a mild overload, which may have been chance
	retreat      = 0.95 // each further overload leaves at most this fraction of the target

	// If the load just before an overload was below steep times that of its first window, that window's average understates the
	// capacity. The estimate is then at least peakFraction of the overload's peak.
	steep        = 0.7
	peakFraction = 0.95

	// The target creeps up to find capacity that was added. That causes overloads, which must be rare.
	restWindows = 12    // healthy windows after a severe overload in which the target stays
	creep       = 0.001 // in the nth window after those, the target rises by n times this fraction
	outgrown    = 1.25  // the estimate is dropped once the shop is healthy at this multiple of the load at which it was slow
)

// capacityEstimate learns which load, in requests a minute, a shop can take. The end of each overload sets a target, which then
// creeps up while the shop is healthy.
type capacityEstimate struct {
	target   float64   // the load to aim at; 0: unknown
	slowAt   float64   // the load at which the shop became slow
	calm     int       // healthy windows since the target began to creep; negative while it rests
	overload *overload // nil while the shop is healthy
}

// overload is a run of windows that are not healthy. The load crosses the capacity at both of its ends. In between, it may be far above.
type overload struct {
	crowded             bool    // people waited when it began
	before, first, last float64 // the loads of the window before it, and of its own first and last
	peak                float64
	worstShare          float64
	nearlyIdle          int // windows with less than a quarter of the first load
}

func (c *capacityEstimate) beginOverload(before measurement, binding bool) {
	if c.overload != nil {
		return
	}
	c.overload = &overload{crowded: binding}
	if before.timed {
		c.overload.before = before.load
	}
}

func (c *capacityEstimate) learn(m measurement) {
	switch {
	case !m.timed: // its load is only a guess
	case c.overload != nil && !m.isHealthy():
		c.overload.add(m)
	case c.overload != nil:
		c.endOverload()
	case m.isHealthy() && m.binding && c.target > 0:
		c.creepUp(m.load)
	}
}

func (o *overload) add(m measurement) {
	if o.first == 0 {
		o.first = m.load
	}
	o.last = m.load
	o.peak = max(o.peak, m.load)
	o.worstShare = max(o.worstShare, m.slowShare())
	if m.load < o.first/4 {
		o.nearlyIdle++
	}
}

func (c *capacityEstimate) endOverload() {
	ended := c.overload
	c.overload = nil
	// A shop that is slow without a crowd, or without load, has some other problem.
	lackedLoad := ended.first == 0 || ended.nearlyIdle >= 2
	if !ended.crowded || lackedLoad {
		return
	}

	// Estimate the load at which the shop became slow.
	c.slowAt = max(ended.before, ended.first, ended.last)
	if ended.before < ended.first*steep {
		c.slowAt = max(c.slowAt, ended.peak*peakFraction)
	}

	// A brief overload was ended within a window by regulator.alarm, so that window's average load is too low to go by.
	if ended.worstShare < briefShare {
		c.slowAt = max(c.slowAt, c.target)
	}

	// Aim below that load after a severe overload, and always below the previous target.
	target := c.slowAt * mildMargin
	c.calm = 0
	if ended.worstShare > severeShare {
		target = c.slowAt * severeMargin
		c.calm = -restWindows
	}
	if c.target > 0 {
		target = min(target, c.target*retreat)
	}
	c.target = target
}

func (c *capacityEstimate) creepUp(load float64) {
	c.calm++
	switch {
	case min(load, c.target) > c.slowAt*outgrown:
		c.target = 0
	case c.calm > 0 && load > 0.9*c.target: // a target that the load does not reach has not been tested
		c.target *= 1 + creep*float64(c.calm)
	}
}
