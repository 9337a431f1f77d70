package waitroom

// Two rate limits apply to admissions. The pace is a token bucket: credit grows with time, up to that of one second, and each
// admission takes creditPerAdmission. And a sliding window allows at most NewPerMinute admissions in any 60 seconds.

const (
	minuteMS           = 60_000
	bucketMS           = 100
	buckets            = minuteMS/bucketMS + 1 // one more, because the oldest may be partly within the minute
	creditPerAdmission = minuteMS              // credit that one admission takes; a pace of n earns n each ms
)

// creditCap returns the maximum credit there can be: that of one second, and at least one admission.
func creditCap(pace uint32) int64 { return max(creditPerAdmission, int64(pace)*1000) }

// creditNow returns the credit at now.
func (h *head) creditNow(now int64) int64 {
	elapsed := min(max(now-h.creditAt, 0), minuteMS)
	return min(h.credit+elapsed*int64(h.pace), creditCap(h.pace))
}

// nearMinutes is how much of the line counts as near: as many tickets as the pace admits in this
// time. Holders far behind give up much sooner than those near the front. So only the latter show
// how fast the line will shrink before somebody's turn comes.
const nearMinutes = 30

// countNear returns how many of the waiting tickets are near.
func (r *Room) countNear() uint32 {
	return uint32(min(uint64(r.inState[Waiting]), uint64(r.pace)*nearMinutes))
}

// minute counts what happened in the last 60 s, in buckets of a tenth of a second. The count is never
// too low, and has nothing older than 60.1 s.
type minuteCounter struct {
	counts [buckets]uint32
	newest int64 // number of the newest bucket, counted from 1970
	sum    uint32
}

func bucketOf(now int64) int64 { return now / bucketMS }

// countOutdated returns how many buckets are too old at now.
func (m *minuteCounter) countOutdated(now int64) int64 {
	return min(max(bucketOf(now)-m.newest, 0), buckets)
}

// count returns the count at now.
func (m *minuteCounter) count(now int64) uint32 {
	outdated := m.countOutdated(now)
	sum := m.sum
	if outdated == buckets { // as in every idle room
		return 0
	}
	for k := int64(1); k <= outdated; k++ {
		sum -= m.counts[(m.newest+k)%buckets]
	}
	return sum
}

func (m *minuteCounter) add(now int64, n uint32) {
	gone := m.countOutdated(now)
	for k := int64(1); k <= gone; k++ {
		c := &m.counts[(m.newest+k)%buckets]
		m.sum -= *c
		*c = 0
	}
	m.newest = max(m.newest, bucketOf(now))
	m.counts[m.newest%buckets] += n
	m.sum += n
}

// addCredit stores the credit that the time until now has earned. Call it before the pace changes.
func (h *head) addCredit(now int64) {
	h.credit = h.creditNow(now)
	h.creditAt = now
}
