package upstream

import "time"

// A batch costs each replica a log entry, a sync and a round of messages, whatever its size. That is the cost of a hundred joins.
// So the gateway waits for more calls before it sends: 1 ms for every busyCalls in flight. Above busyLinger it waits half as
// long, because the delay also limits the throughput of a fixed number of callers.
const (
	busyCalls  = 16
	busyLinger = 5 * time.Millisecond
	maxLinger  = 40 * time.Millisecond
	// loadMemory is how long a peak counts. Just after the responses to a large batch nothing is in flight, but the crowd is still there.
	loadMemory = 100 * time.Millisecond
)

// weight is how many calls one call counts as. Joins count more, so that they form large batches: nobody notices when a join
// takes 40 ms longer, and in a small batch its overhead is many times its own cost.
func (c Class) weight() int {
	if c == Join {
		return 8
	}
	return 1
}

// load records the peak of the calls in flight, in this period of loadMemory and the one before.
type load struct {
	peak, before int
	began        time.Time
}

func (l *load) note(inFlight int) { l.peak = max(l.peak, inFlight) }

func (l *load) linger(now time.Time, inFlight int) time.Duration {
	if age := now.Sub(l.began); age >= 2*loadMemory {
		*l = load{peak: inFlight, began: now}
	} else if age >= loadMemory {
		*l = load{peak: inFlight, before: l.peak, began: now}
	}

	delay := time.Duration(max(l.peak, l.before)/busyCalls) * time.Millisecond
	return min(delay, max(busyLinger, delay/2), maxLinger)
}
