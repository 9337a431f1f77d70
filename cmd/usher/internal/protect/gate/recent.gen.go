// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"hash/maphash"
	"sync"
	"time"
)

const (
	// rememberFor covers the default session and the returnWindow after it.
	rememberFor = 2 * time.Hour
	// maxRecent bounds a generation, and so the memory, to about 20 MB.
	maxRecent = 500_000
)

// recent remembers when something happened to a key, in 20 to 40 bytes. A key is kept for one to two times rememberFor, or less
// if there are more than maxRecent in that time. It is safe for concurrent use.
type recent struct {
	seed maphash.Seed

	mu                sync.Mutex
	current, previous map[uint64]int64 // Unix nanoseconds by the hash of the key
	began             time.Time        // when current was new
}

func newRecent() *recent {
	return &recent{seed: maphash.MakeSeed(), current: map[uint64]int64{}, began: time.Now()}
}

// note records the present time for a key that has none, and returns the key's time.
func (r *recent) note(key string) time.Time {
	hash := maphash.String(r.seed, key)
	r.mu.Lock()
	defer r.mu.Unlock()
	noted := r.find(hash)
	if !noted.IsZero() {
		return noted
	}
	if len(r.current) >= maxRecent {
		r.rotate()
	}
	now := time.Now()
	r.current[hash] = now.UnixNano()
	return now
}

func (r *recent) renew(key string) {
	r.take(key)
	r.note(key)
}

func (r *recent) at(key string) time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.find(maphash.String(r.seed, key))
}

func (r *recent) has(key string) bool { return !r.at(key).IsZero() }

func (r *recent) take(key string) time.Time {
	hash := maphash.String(r.seed, key)
	r.mu.Lock()
	defer r.mu.Unlock()
	noted := r.find(hash)
	delete(r.current, hash)
	delete(r.previous, hash)
	return noted
}

// prune must be called now and then.
func (r *recent) prune() {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.began) >= rememberFor {
		r.rotate()
	}
}

// find needs mu.
func (r *recent) find(hash uint64) time.Time {
	noted := max(r.current[hash], r.previous[hash])
	if noted == 0 {
		return time.Time{}
	}
	return time.Unix(0, noted)
}

// rotate drops a whole generation, because a map does not shrink when its keys are deleted. It needs mu.
func (r *recent) rotate() {
	r.previous = r.current
	r.current = map[uint64]int64{}
	r.began = time.Now()
}
