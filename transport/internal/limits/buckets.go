package limits

import (
	"math/bits"
	"sync"
	"time"
)

// This file stores the token buckets of the rate limits. A bucket gains one token per interval, up to a burst, and each action takes
// one. Buckets are found by a hash: its top bits choose a stripe, which has its own lock, and its next bits a row of eight buckets.

// buckets holds a token bucket for each caller and limit, in a bounded amount of memory. It stores only the time at which a
// bucket will be full again, so a full bucket needs no memory. When there is no room, the fullest bucket is evicted, so
// that the heaviest users are remembered longest.
type buckets [1 << stripeBits]stripe

// stripe holds the buckets whose ids begin with the same bits. It doubles its rows up to maxRows before it evicts a bucket
// that is not full.
type stripe struct {
	mu   sync.Mutex
	rows []row // a power of two
}

// row holds the buckets of a stripe whose next bits are the same too. It fills two CPU cache lines.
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

// take takes a token from a bucket that gains one token per interval, and holds at most burst/interval tokens. It returns 0 if it has
// taken a token, and otherwise how long to wait for the next token.
func (b *buckets) take(id uint64, now int64, interval, burst time.Duration) (wait time.Duration) {
	s := &b[id>>(64-stripeBits)]
	s.mu.Lock()
	defer s.mu.Unlock()

	found := s.findOrMakeRoom(id, now)
	full := now // a bucket that is not stored is full
	if found.id == id {
		full = max(found.full, now)
	}

	// Taking a token postpones the time at which the bucket is full by one interval. The bucket is empty if that is more than a
	// burst away.
	full += int64(interval)
	wait = time.Duration(full-now) - burst
	if wait > 0 {
		return wait
	}
	*found = bucket{id, full}
	return 0
}

// findOrMakeRoom returns the bucket with this id, or else a bucket that the caller may overwrite. Rather than evict a bucket that is
// not full, it grows the stripe while that is allowed. The caller holds mu.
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

// giveBack puts a token back.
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
			if b.full > 0 { // the bucket has been used
				*s.find(b.id) = b
			}
		}
	}
}

// find returns the bucket with this id. If there is none, it returns the fullest bucket of the row, which the caller may overwrite.
// The caller holds mu.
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
