package lookup

import (
	"fmt"
	"math"
	"math/bits"

	"github.com/usherhq/usher/shard/frame"
)

// Key is the hash of something that a record can be found by.
type Key struct {
	hash uint64
	bits int
}

// Whole returns a key that a query may ask for alone, such as a holder. A filter with 64 of these matches one in 1,700 other keys.
func Whole(hash uint64) Key { return Key{frame.Mix(hash, frame.K3), 8} }

// Fragment returns a key that a query asks for together with others, such as three letters of a name. It takes a quarter of the
// room of a whole key.
func Fragment(hash uint64) Key { return Key{frame.Mix(hash, frame.K3), 2} }

func (k *Key) nextBit() uint64 {
	k.hash *= 0x9e3779b97f4a7c15 // Fibonacci hashing, which leaves its best bits at the top
	return k.hash >> (64 - filterShift)
}

const (
	filterShift    = 10
	filterBits     = 1 << filterShift
	filtersInBlock = 64
)

type filters struct {
	blocks []block
	full   int // the blocks before this one have no free column
}

// filterNo is the number of a filter's block × filtersInBlock + its column.
type filterNo uint32

// block holds up to 64 filters. A set of them is a mask of columns.
type block struct {
	rows     *[filterBits]uint64 // row i has bit i of every filter; nil if no filter is in use
	used     uint64
	stale    uint64 // these match everything until they are filled again
	overfull uint64 // these have too many keys, and match everything
	events   [filtersInBlock]uint32
}

// locate returns a block that is valid until the next call of take.
func (f *filters) locate(no filterNo) (_ *block, column uint64) {
	return &f.blocks[no/filtersInBlock], 1 << (no % filtersInBlock)
}

func (f *filters) take(event uint32) filterNo {
	for f.full < len(f.blocks) && f.blocks[f.full].used == math.MaxUint64 {
		f.full++
	}
	if f.full == len(f.blocks) {
		f.blocks = append(f.blocks, block{})
	}
	b := &f.blocks[f.full]
	if b.rows == nil {
		b.rows = new([filterBits]uint64)
	}
	column := bits.TrailingZeros64(^b.used)
	b.used |= 1 << column
	b.events[column] = event
	return filterNo(f.full*filtersInBlock + column)
}

// free releases the filters of some pages. It visits each block once, because emptying many of its filters costs as much as
// emptying one.
func (f *filters) free(pages ...page) {
	freed := make(map[*block]uint64)
	for _, p := range pages {
		b, column := f.locate(p.filter)
		freed[b] |= column
		f.full = min(f.full, int(p.filter/filtersInBlock))
	}
	for b, columns := range freed {
		if columns == b.used {
			*b = block{}
			continue
		}
		b.empty(columns)
		b.used &^= columns
		b.stale &^= columns
	}
}

func (b *block) empty(columns uint64) {
	for i := range b.rows {
		b.rows[i] &^= columns
	}
	b.overfull &^= columns
}

func (b *block) add(column uint64, key Key) {
	for range key.bits {
		b.rows[key.nextBit()] |= column
	}
}

func (b *block) matches(q Query) uint64 {
	left := b.used
	for i := 0; i < len(q) && left != 0; i++ {
		var withAny uint64
		for _, key := range q[i] {
			withAny |= b.withKey(left, key)
		}
		left = withAny
	}
	return left | b.stale | b.overfull
}

func (b *block) withKey(columns uint64, key Key) uint64 {
	for range key.bits {
		columns &= b.rows[key.nextBit()]
	}
	return columns
}

func (f *filters) has(no filterNo, event uint32, key Key) bool {
	b, column := f.locate(no)
	return b.events[no%filtersInBlock] == event && b.matches(Query{{key}})&column != 0
}

func (f *filters) check(want int) error {
	used := 0
	for no, b := range f.blocks {
		used += bits.OnesCount64(b.used)
		filled := b.stale | b.overfull
		for i := 0; b.rows != nil && i < filterBits; i++ {
			filled |= b.rows[i]
		}
		if filled&^b.used != 0 {
			return fmt.Errorf("block %d of the index has keys in a free filter", no)
		}
	}
	if used != want {
		return fmt.Errorf("the index uses %d filters for %d pages", used, want)
	}
	return nil
}
