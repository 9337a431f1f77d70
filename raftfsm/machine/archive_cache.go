package machine

import (
	"slices"
	"sync"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
)

const (
	// cacheBytes limits the data whose parsed form stays in memory after a read.
	cacheBytes = 256 << 10
	// alwaysKept is how many values are cached regardless of size. One read needs an event and its box office records, and
	// two readers must not evict each other's.
	alwaysKept = 4
	// linkedKept and linkedBytes limit the frame.Linked values, which do not count against the other limits. They are enough for the
	// nights of one booking, and for a season of a large stadium.
	linkedKept  = 2 * shard.MaxItems
	linkedBytes = 256 << 20
)

// parseCache is an LRU cache of decoded values from the archive, which stores the ended events that were evicted from memory. A
// pinned value stays until it is released. A linked value is one that is read together with others, such as the nights of one
// booking.
type parseCache struct {
	onParse func(pinned bool) // see Archiving.OnParse; may be nil

	mu   sync.Mutex
	list []*parsed // the newest first
}

// parsed is one entry of the cache.
type parsed struct {
	from frame.Stored

	once  sync.Once // sets value and err, without the cache's lock: a large event takes tens of milliseconds
	value any
	err   error

	size   int // of the data, in bytes
	linked bool
	used   bool // it was read since the last forgetIdle
	pins   int  // it stays while there are any
}

// get returns the decoded value of stored data, and calls parse only if the value is not cached.
func (r *parseCache) get(from frame.Stored, parse func([]byte) (any, error)) (any, error) {
	p := r.touch(from, 0)
	r.fill(p, parse, false)
	return p.value, p.err
}

// pin decodes stored data, and keeps the value in the cache until release is called.
func (r *parseCache) pin(from frame.Stored, parse func([]byte) (any, error)) (release func()) {
	p := r.touch(from, 1)
	// Nothing recovers for the caller of pin. After a panic, the read that follows parses the data again and reports it.
	safely := func(data []byte) (value any, err error) {
		err = CatchPanic(func() (err error) {
			value, err = parse(data)
			return err
		})
		return value, err
	}
	r.fill(p, safely, true)
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		p.pins--
		r.shrink()
	}
}

// fill parses an entry's data, unless that has been done. An entry with an error leaves the cache.
func (r *parseCache) fill(p *parsed, parse func([]byte) (any, error), pinned bool) {
	p.once.Do(func() {
		if r.onParse != nil {
			r.onParse(pinned)
		}
		var data []byte
		data, p.err = p.from.Load()
		if p.err == nil {
			p.value, p.err = parse(data)
		}
		value, ok := p.value.(frame.Linked)
		linked := ok && p.err == nil && value.IsLinked()
		r.mu.Lock()
		defer r.mu.Unlock()
		p.size = len(data)
		p.linked = linked
		if p.err != nil {
			r.list = slices.DeleteFunc(r.list, func(q *parsed) bool { return q == p })
		}
		r.shrink()
	})
}

// touch makes an entry the newest, and adds to its pins. It adds an entry if there is none.
func (r *parseCache) touch(from frame.Stored, pins int) *parsed {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := slices.IndexFunc(r.list, func(p *parsed) bool { return p.from == from })
	if i < 0 {
		i = len(r.list)
		r.list = append(r.list, &parsed{from: from})
	}
	p := r.list[i]
	copy(r.list[1:], r.list[:i])
	r.list[0] = p
	p.used = true
	p.pins += pins
	return p
}

// shrink evicts the oldest values until the rest fit within the limits.
func (r *parseCache) shrink() {
	var linked, others struct{ values, bytes int }

	// Go from the newest value to the oldest. Linked values have a budget of their own, and use the common one after that.
	r.list = slices.DeleteFunc(r.list, func(p *parsed) bool {
		if p.linked && linked.values < linkedKept && linked.bytes+p.size <= linkedBytes {
			linked.values++
			linked.bytes += p.size
			return false
		}
		others.values++
		others.bytes += p.size
		return others.bytes > cacheBytes && others.values > alwaysKept && p.pins == 0
	})
}

// forget drops all values that are not pinned.
func (r *parseCache) forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = slices.DeleteFunc(r.list, func(p *parsed) bool { return p.pins == 0 })
}

// forgetIdle keeps only the pinned values, and the linked ones that were read since its last call.
func (r *parseCache) forgetIdle() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list = slices.DeleteFunc(r.list, func(p *parsed) bool { return p.pins == 0 && (!p.linked || !p.used) })
	for _, p := range r.list {
		p.used = false
	}
}
