package machine

import (
	"slices"
	"sync"

	"github.com/usherhq/usher/shard/frame"
)

const (
	// cacheBytes limits the data whose parsed form stays in memory after a read.
	cacheBytes = 256 << 10
	// restoringBytes is the initial limit, because a restore checks events against everything that refers to them.
	restoringBytes = 64 << 20
	// alwaysKept is how many values are cached regardless of size. One read needs an event and its box office records, and
	// two readers must not evict each other's.
	alwaysKept = 4
)

// parseCache is an LRU cache of decoded values from the archive, which has the ended events that were evicted from memory.
type parseCache struct {
	mu    sync.Mutex
	list  []parsed // the newest first
	limit int      // bounds the sum of the sizes in list, in bytes
}

type parsed struct {
	from  frame.Stored
	value any
	size  int // of the data, in bytes
}

func (r *parseCache) get(from frame.Stored, parse func([]byte) (any, error)) (any, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if i := slices.IndexFunc(r.list, func(p parsed) bool { return p.from == from }); i >= 0 {
		found := r.list[i]
		copy(r.list[1:], r.list[:i])
		r.list[0] = found
		return found.value, nil
	}
	data, err := from.Load()
	if err != nil {
		return nil, err
	}
	value, err := parse(data)
	if err != nil {
		return nil, err
	}
	r.list = slices.Insert(r.list, 0, parsed{from, value, len(data)})
	r.shrink()
	return value, nil
}

// shrink evicts the oldest values until the rest fit within the limit.
func (r *parseCache) shrink() {
	sum := 0
	for i, p := range r.list {
		if sum += p.size; sum > r.limit && i >= alwaysKept {
			r.list = slices.Delete(r.list, i, len(r.list))
			return
		}
	}
}

func (r *parseCache) forget() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.list, r.limit = nil, cacheBytes
}
