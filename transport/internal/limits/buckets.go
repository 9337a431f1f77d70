package limits

import (
	"sync"
	"time"
)

// buckets has a token bucket for each caller and limit, in a fixed amount of memory. It stores only the time at which a
// bucket will be full again, so a full bucket needs no memory. When there is no room, the fullest bucket is evicted, so
// that the heaviest users are remembered longest.
type buckets struct {
	locks [stripes]sync.Mutex
	rows  []row
}

// row has the buckets whose ids begin with the same bits. It fills two CPU cache lines.
type row [8]bucket

type bucket struct {
	id   uint64
	full int64 // when it is full again, in nanoseconds of the Limiter's clock
}

const (
	stripes = 256
	rowBits = 17 // 2^17 rows of 8 buckets: a million, in 16 MiB
)

func newBuckets() *buckets { return &buckets{rows: make([]row, 1<<rowBits)} }

// take takes a token from a bucket that holds size/each of them and gets a new one every each. If there is none, it returns how
// long it takes until there is.
func (b *buckets) take(id uint64, now int64, each, size time.Duration) (wait time.Duration) {
	n := id >> (64 - rowBits)
	lock := &b.locks[n%stripes]
	lock.Lock()
	defer lock.Unlock()
	found, full := b.find(n, id), now
	if found.id == id {
		full = max(found.full, now)
	}
	full += int64(each)
	if wait = time.Duration(full-now) - size; wait > 0 {
		return wait
	}
	*found = bucket{id, full}
	return 0
}

// giveBack puts a token back.
func (b *buckets) giveBack(id uint64, each time.Duration) {
	n := id >> (64 - rowBits)
	lock := &b.locks[n%stripes]
	lock.Lock()
	defer lock.Unlock()
	if found := b.find(n, id); found.id == id {
		found.full -= int64(each)
	}
}

// find returns the bucket with this id, or else the one to forget for it. The caller holds the row's lock.
func (b *buckets) find(n, id uint64) *bucket {
	r := &b.rows[n]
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
