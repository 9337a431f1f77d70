package machine

import (
	"slices"
	"sync"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
)

const (
	// cacheBytes limits the encoded size of the cached values.
	cacheBytes = 256 << 10
	// alwaysKept is how many values are cached regardless of size. One read needs an event and its box office records, and
	// two readers must not evict each other's.
	alwaysKept = 4
	// linkedKept and linkedBytes are a separate budget for events that share a booking (frame.Linked), because reading that
	// booking needs them all at once. They are enough for a season of a large stadium.
	linkedKept  = 2 * shard.MaxItems
	linkedBytes = 256 << 20
	// pagesKept and pageBytes limit the pages of old bookings, so that a scan of these displaces no event.
	pagesKept = 64
	pageBytes = 4 << 20
)

// parseCache is an LRU cache of the decoded values of one archive. It is safe for concurrent use.
type parseCache struct {
	onParse func(pinned bool)

	mu   sync.Mutex
	list []*parsed // the newest first
}

type parsed struct {
	from frame.Stored

	once  sync.Once // sets value and err, without the cache's lock: a large event takes tens of milliseconds
	value any
	err   error

	// The cache's mu guards the remaining fields.
	size   int // of the encoded data, in bytes
	linked bool
	page   bool
	used   bool // read since the last forgetIdle
	pins   int
}

func (c *parseCache) get(from frame.Stored, parse func([]byte) (any, error)) (any, error) {
	const pins, pinned = 0, false
	entry := c.touch(from, pins)
	c.fill(entry, parse, pinned)
	return entry.value, entry.err
}

// pin keeps a value in the cache until release is called.
func (c *parseCache) pin(from frame.Stored, parse func([]byte) (any, error)) (release func()) {
	const pins, pinned = 1, true
	entry := c.touch(from, pins)

	// The caller does not recover from panics. After an error the entry leaves the cache, and the read that follows parses the
	// data again and reports the fault.
	safely := func(data []byte) (value any, err error) {
		err = CatchPanic(func() (err error) {
			value, err = parse(data)
			return err
		})
		return value, err
	}
	c.fill(entry, safely, pinned)
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		entry.pins--
		c.shrink()
	}
}

func (c *parseCache) fill(entry *parsed, parse func([]byte) (any, error), pinned bool) {
	entry.once.Do(func() {
		var data []byte
		data, entry.err = entry.from.Load()
		if entry.err == nil {
			entry.value, entry.err = parse(data)
		}
		value, ok := entry.value.(frame.Linked)
		linked := ok && entry.err == nil && value.IsLinked()
		_, page := entry.value.(frame.Page)
		if c.onParse != nil && !page {
			c.onParse(pinned)
		}

		c.mu.Lock()
		defer c.mu.Unlock()
		entry.size = len(data)
		entry.linked = linked
		entry.page = page
		if entry.err != nil {
			c.list = slices.DeleteFunc(c.list, func(other *parsed) bool { return other == entry })
		}
		c.shrink()
	})
}

func (c *parseCache) touch(from frame.Stored, pins int) *parsed {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.list, func(entry *parsed) bool { return entry.from == from })
	if i < 0 {
		i = len(c.list)
		c.list = append(c.list, &parsed{from: from})
	}

	entry := c.list[i]
	copy(c.list[1:], c.list[:i])
	c.list[0] = entry
	entry.used = true
	entry.pins += pins
	return entry
}

// shrink evicts the oldest values that exceed the limits. The caller holds mu.
func (c *parseCache) shrink() {
	var linked, pages, others struct{ values, bytes int }

	// Linked values use the common budget once their own is spent.
	c.list = slices.DeleteFunc(c.list, func(entry *parsed) bool {
		if entry.page {
			pages.values++
			pages.bytes += entry.size
			return pages.values > pagesKept || pages.values > 1 && pages.bytes > pageBytes
		}
		fitsLinkedBudget := linked.values < linkedKept && linked.bytes+entry.size <= linkedBytes
		if entry.linked && fitsLinkedBudget {
			linked.values++
			linked.bytes += entry.size
			return false
		}
		others.values++
		others.bytes += entry.size
		overBudget := others.bytes > cacheBytes && others.values > alwaysKept
		return overBudget && entry.pins == 0
	})
}

func (c *parseCache) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.list = slices.DeleteFunc(c.list, func(entry *parsed) bool { return entry.pins == 0 })
}

func (c *parseCache) forgetIdle() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.list = slices.DeleteFunc(c.list, func(entry *parsed) bool {
		linkedAndInUse := entry.linked && entry.used
		return entry.pins == 0 && !linkedAndInUse
	})
	for _, entry := range c.list {
		entry.used = false
	}
}
