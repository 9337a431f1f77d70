package waitroom

func (h *head) creditNow(now int64) int64 {
	elapsed := min(max(now-h.creditAt, 0), minuteMS)
	return min(h.credit+elapsed*int64(h.pace), creditCap(h.pace))
}

// addCredit must be called before the pace changes.
func (h *head) addCredit(now int64) {
	h.credit = h.creditNow(now)
	h.creditAt = now
}

// creditCap is the size of the token bucket that spreads admissions evenly: one second's worth, and at least one admission.
func creditCap(pace uint32) int64 { return max(creditPerAdmission, int64(pace)*1000) }

const (
	minuteMS           = 60_000
	bucketMS           = 100
	buckets            = minuteMS/bucketMS + 1 // one more, because the oldest may be partly within the minute
	creditPerAdmission = minuteMS              // chosen so that a pace of n a minute earns n credits each ms
)

// minuteCounter is a sliding window over the last 60 s. The one for admissions enforces the hard limit Config.NewPerMinute. Its
// count is never too low, and includes nothing older than 60.1 s.
type minuteCounter struct {
	counts [buckets]uint32 // a ring: bucket b is at index b % buckets
	newest int64           // the newest bucket's number, counted from 1970
	sum    uint32
}

func bucketOf(now int64) int64 { return now / bucketMS }

// count does not change the counter, so reads may call it.
func (m *minuteCounter) count(now int64) uint32 {
	outdated := m.countOutdated(now)
	sum := m.sum
	if outdated == buckets {
		return 0
	}

	// In the ring, the oldest buckets follow the newest.
	for k := int64(1); k <= outdated; k++ {
		sum -= m.counts[(m.newest+k)%buckets]
	}
	return sum
}

func (m *minuteCounter) add(now int64, n uint32) {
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

func (m *minuteCounter) countOutdated(now int64) int64 {
	return min(max(bucketOf(now)-m.newest, 0), buckets)
}

// nearMinutes defines the near tickets: those that the pace admits within this time. Buyers far behind give up much sooner, so
// only the near ones show how fast the queue shrinks before a turn.
const nearMinutes = 30

func (r *Room) countNear() uint32 {
	return uint32(min(uint64(r.inState[Waiting]), uint64(r.pace)*nearMinutes))
}
