package machine

import (
	"slices"
	"sync"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/frame"
)

// This file caches what was parsed from the archive, which stores the ended events that were evicted from memory. Two kinds of value
// get special treatment. A pinned value stays until its reader releases it. A linked value is an event that shares a booking with
// other events, such as one match of a season ticket. Reading that booking needs all its events at once, so linked values have a
// larger budget.

const (
	// cacheBytes limits the cache. It counts the encoded size of the values that stay in memory after a read.
	cacheBytes = 256 << 10
	// alwaysKept is how many values are cached regardless of size. One read needs an event and its box office records, and
	// two readers must not evict each other's.
	alwaysKept = 4
	// linkedKept and linkedBytes limit the linked values, which do not count against the other limits. They are enough for the
	// events of one booking, and for a season of a large stadium.
	linkedKept  = 2 * shard.MaxItems
	linkedBytes = 256 << 20
	// pagesKept and pageBytes limit the pages of old bookings, so that a scan of these displaces no event. The newest page stays
	// regardless of its size.
	pagesKept = 64
	pageBytes = 4 << 20
)

// parseCache is an LRU cache of the decoded values of one archive. It is safe for concurrent use.
type parseCache struct {
	onParse func(pinned bool) // see Archiving.OnParse; may be nil

	mu   sync.Mutex
	list []*parsed // the newest first
}

// parsed is one entry of the cache.
type parsed struct {
	from frame.Stored // the block of the archive, which is also the key of the entry

	once  sync.Once // sets value and err, without the cache's lock: a large event takes tens of milliseconds
	value any
	err   error

	// The cache's mu guards the remaining fields.
	size   int  // the length of the encoded data, in bytes
	linked bool // the value is a linked one; see frame.Linked
	page   bool // the value is a frame.Page
	used   bool // the entry was read since the last forgetIdle
	pins   int  // how many readers have pinned the entry; it is not evicted while there are any
}

// get returns the decoded value of stored data, and calls parse only if the value is not cached.
func (c *parseCache) get(from frame.Stored, parse func([]byte) (any, error)) (any, error) {
	const pins, pinned = 0, false
	entry := c.touch(from, pins)
	c.fill(entry, parse, pinned)
	return entry.value, entry.err
}

// pin decodes stored data, and keeps the value in the cache until release is called.
func (c *parseCache) pin(from frame.Stored, parse func([]byte) (any, error)) (release func()) {
	const pins, pinned = 1, true
	entry := c.touch(from, pins)

	// The caller of pin does not recover from panics, so a panic of parse becomes an error here. The entry then leaves the cache,
	// and the read that follows parses the data again and reports the fault.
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

// fill parses an entry's data, unless that has been done. An entry with an error leaves the cache. pinned is only
// reported to onParse.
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

		// Now that the size is known, make room for the value.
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

// touch makes an entry the newest, and adds to its pins. It adds an entry if there is none.
func (c *parseCache) touch(from frame.Stored, pins int) *parsed {
	c.mu.Lock()
	defer c.mu.Unlock()
	i := slices.IndexFunc(c.list, func(entry *parsed) bool { return entry.from == from })
	if i < 0 {
		i = len(c.list)
		c.list = append(c.list, &parsed{from: from})
	}

	// Move the entry to the front.
	entry := c.list[i]
	copy(c.list[1:], c.list[:i])
	c.list[0] = entry
	entry.used = true
	entry.pins += pins
	return entry
}

// shrink evicts the oldest values until the rest fit within the limits. The caller holds mu.
func (c *parseCache) shrink() {
	var linked, pages, others struct{ values, bytes int }

	// Go from the newest value to the oldest. Linked values have a budget of their own, and use the common one after that.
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

// forget drops all values that are not pinned.
func (c *parseCache) forget() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.list = slices.DeleteFunc(c.list, func(entry *parsed) bool { return entry.pins == 0 })
}

// forgetIdle keeps only the pinned values, and the linked ones that were read since its last call.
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
