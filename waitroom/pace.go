package waitroom

// This file implements the two limits on the rate at which a waiting room admits buyers. The pace is a token bucket, which spreads
// admissions evenly: credit grows with time, up to one second's worth, and each admission spends some. A sliding window enforces the
// hard limit of Config.NewPerMinute admissions in any 60 seconds. Times are in unix ms.

// creditNow returns the credit that the room has at now.
func (h *head) creditNow(now int64) int64 {
	elapsed := min(max(now-h.creditAt, 0), minuteMS)
	return min(h.credit+elapsed*int64(h.pace), creditCap(h.pace))
}

// addCredit stores the credit that the room has earned until now. Call it before the pace changes.
func (h *head) addCredit(now int64) {
	h.credit = h.creditNow(now)
	h.creditAt = now
}

// creditCap returns the most credit that a room can save up: one second's worth, and at least one admission.
func creditCap(pace uint32) int64 { return max(creditPerAdmission, int64(pace)*1000) }

const (
	minuteMS           = 60_000
	bucketMS           = 100
	buckets            = minuteMS/bucketMS + 1 // one more, because the oldest may be partly within the minute
	creditPerAdmission = minuteMS              // chosen so that a pace of n a minute earns n credits each ms
)

// minuteCounter counts what happened in the last 60 s, in buckets of a tenth of a second. The count is never too low, and includes
// nothing older than 60.1 s.
type minuteCounter struct {
	counts [buckets]uint32 // a ring: bucket b is at index b % buckets
	newest int64           // the number of the newest bucket, counted from 1970
	sum    uint32          // the sum of counts
}

// bucketOf returns the number of the bucket that contains a time.
func bucketOf(now int64) int64 { return now / bucketMS }

// count returns the count for the minute before now. It does not change the counter, so reads may call it.
func (m *minuteCounter) count(now int64) uint32 {
	outdated := m.countOutdated(now)
	sum := m.sum
	if outdated == buckets { // as in every idle room
		return 0
	}

	// In the ring, the oldest buckets follow the newest.
	for k := int64(1); k <= outdated; k++ {
		sum -= m.counts[(m.newest+k)%buckets]
	}
	return sum
}

// add counts n occurrences at now.
func (m *minuteCounter) add(now int64, n uint32) {
	// Empty the buckets that have fallen out of the minute.
	outdated := m.countOutdated(now)
	for k := int64(1); k <= outdated; k++ {
		count := &m.counts[(m.newest+k)%buckets]
		m.sum -= *count
		*count = 0
	}

	m.newest = max(m.newest, bucketOf(now))
	m.counts[m.newest%buckets] += n
	m.sum += n
}

// countOutdated returns how many buckets are too old at now.
func (m *minuteCounter) countOutdated(now int64) int64 {
	return min(max(bucketOf(now)-m.newest, 0), buckets)
}

// nearMinutes defines the near part of the queue: the tickets that the pace admits within this time. Buyers far behind give up much
// sooner than buyers near the front, so only the near ones show how fast the queue will shrink before somebody's turn comes.
const nearMinutes = 30

// countNear returns how many of the waiting tickets are near.
func (r *Room) countNear() uint32 {
	return uint32(min(uint64(r.inState[Waiting]), uint64(r.pace)*nearMinutes))
}
