package limits

import (
	"math/bits"
	"sync"
	"time"
)

// buckets holds a token bucket for each caller and limit, in bounded memory. It stores only when a bucket will be full again, so
// a full bucket needs no memory. The fullest bucket is evicted first, so that the heaviest users are remembered longest.
type buckets [1 << stripeBits]stripe

// stripe holds the buckets whose ids have the same top bits. The next bits choose the row.
type stripe struct {
	mu   sync.Mutex
	rows []row // a power of two
}

// row fills two CPU cache lines.
type row [8]bucket

type bucket struct {
	id   uint64
	full int64 // when it is full again, in nanoseconds of the Limiter's clock
}

const (
	stripeBits = 8
	maxRows    = 512 // in all stripes, 2^17 rows of 8 buckets: a million, in 16 MiB
)

func newBuckets() *buckets {
	b := new(buckets)
	for i := range b {
		b[i].rows = make([]row, 1)
	}
	return b
}

// take takes a token from a bucket that gains one per interval, up to burst/interval. It returns 0, or how long to wait if there
// is no token.
func (b *buckets) take(id uint64, now int64, interval, burst time.Duration) (wait time.Duration) {
	s := &b[id>>(64-stripeBits)]
	s.mu.Lock()
	defer s.mu.Unlock()

	found := s.findOrMakeRoom(id, now)
	full := now
	if found.id == id {
		full = max(found.full, now)
	}

	// The bucket is empty if taking a token would put full more than a burst away.
	full += int64(interval)
	wait = time.Duration(full-now) - burst
	if wait > 0 {
		return wait
	}
	*found = bucket{id, full}
	return 0
}

// findOrMakeRoom is like find, but grows the stripe rather than evict a bucket that is not full.
func (s *stripe) findOrMakeRoom(id uint64, now int64) *bucket {
	for {
		found := s.find(id)
		evictionLosesNothing := found.full <= now
		if found.id == id || evictionLosesNothing || len(s.rows) >= maxRows {
			return found
		}
		s.grow()
	}
}

func (b *buckets) giveBack(id uint64, interval time.Duration) {
	s := &b[id>>(64-stripeBits)]
	s.mu.Lock()
	defer s.mu.Unlock()
	if found := s.find(id); found.id == id {
		found.full -= int64(interval)
	}
}

// grow splits each row in two. The caller holds mu.
func (s *stripe) grow() {
	old := s.rows
	s.rows = make([]row, 2*len(old))
	for _, r := range old {
		for _, b := range r {
			if b.full > 0 {
				*s.find(b.id) = b
			}
		}
	}
}

// find returns the bucket with this id, or else the row's fullest, which the caller may overwrite. The caller holds mu.
func (s *stripe) find(id uint64) *bucket {
	// The high word of this product is the id's bits after the stripe's bits, as many as it takes to number the rows.
	rowIndex, _ := bits.Mul64(id<<stripeBits, uint64(len(s.rows)))
	r := &s.rows[rowIndex]
	fullest := &r[0]
	for i := range r {
		if r[i].id == id {
			return &r[i]
		}
		if r[i].full < fullest.full {
			fullest = &r[i]
		}
	}
	return fullest
}
