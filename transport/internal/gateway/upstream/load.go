package upstream

import "time"

// A gateway sends its clients' calls to a node in batches, and this file decides how long to gather calls for each.
//
// A batch costs each replica a log entry, a sync and a round of messages, whatever its size. That is the cost of a hundred joins. So
// the gateway lingers (waits for more calls) before it sends: 1 ms for every busyCalls calls in flight. Above busyLinger it waits
// only half as long, up to maxLinger, because the delay also limits the throughput of a fixed number of callers.
const (
	busyCalls  = 16
	busyLinger = 5 * time.Millisecond
	maxLinger  = 40 * time.Millisecond
	// loadMemory is how long a peak counts. Just after the responses to a large batch nothing is in flight, but the crowd is still there.
	loadMemory = 100 * time.Millisecond
)

// weight is how many calls one call of this class counts as. A join of a waiting room counts more, so that joins form large batches:
// nobody notices when a join takes 40 ms longer, and in a small batch its overhead is many times its own cost.
func (c Class) weight() int {
	if c == Join {
		return 8
	}
	return 1
}

// load records the peak of the calls in flight on a link, in the current period of loadMemory and in the period before.
type load struct {
	peak, before int
	began        time.Time
}

func (l *load) note(inFlight int) { l.peak = max(l.peak, inFlight) }

// linger returns how long to collect calls for the next batch.
func (l *load) linger(now time.Time, inFlight int) time.Duration {
	// Begin a new period when the current period is over. After two periods, its peak no longer counts.
	if age := now.Sub(l.began); age >= 2*loadMemory {
		*l = load{peak: inFlight, began: now}
	} else if age >= loadMemory {
		*l = load{peak: inFlight, before: l.peak, began: now}
	}

	// The delay is proportional to the peak. Beyond busyLinger it is halved, but not to less than busyLinger.
	delay := time.Duration(max(l.peak, l.before)/busyCalls) * time.Millisecond
	return min(delay, max(busyLinger, delay/2), maxLinger)
}
