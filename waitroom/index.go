package waitroom

import "encoding/binary"

// This file is the hash table that finds a buyer's newest queue ticket by the buyer's id. It replaces a Go map to save memory: a room
// can have millions of tickets, and an entry here takes 8 bytes, because the full id is read from the ticket. Ids are keyed hashes,
// so their bytes are uniform and need no further hashing.

// index consists of 64 open-addressed tables, and the first byte of an id chooses the table. Each table grows by itself, so that no
// command has to move all entries.
//
// A slot of a table holds a ticket number in its low 32 bits, and is 0 if it is empty. Its high 32 bits are the tag, which is bytes
// 1–4 of the id. The tag says in which bucket the search begins, and saves most comparisons of full ids.
type index struct {
	tables [indexTables]indexTable
	spare  []*indexPage            // cleared pages that tables have outgrown, for reuse
	filled []uint8                 // scratch memory for grow: how many slots of each bucket are used
	ahead  [readAhead]*indexBucket // the buckets that preload has found; nil if the table was empty, or one has grown since
	sink   uint64                  // receives the reads of preload, so that the compiler keeps them
}

// indexTable is one hash table. It consists of pages, so that its memory can be reused when it grows: fresh memory is expensive,
// because the system has to find and clear it.
type indexTable struct {
	pages []*indexPage
	used  int // how many slots are used
	limit int // the value of used at which the table must grow
}

// indexPage is the unit of allocation. It is large enough that the pointers to all pages fit into the CPU's cache.
type indexPage [bucketsInPage]indexBucket // 4 KiB

// indexBucket holds the slots of one CPU cache line, which are filled in order. If a bucket is full, a search continues in the next.
type indexBucket [slotsInBucket]uint64

const (
	indexTables   = 64
	slotsInBucket = 8
	bucketsInPage = 64
)

// find returns the newest ticket of an id, or 0 if there is none.
func (ix *index) find(r *Room, id *[16]byte) uint32 {
	t, tag := ix.table(id)
	if t.used == 0 {
		return 0
	}
	return uint32(*t.seek(r, id, tag))
}

// table returns the table and the tag of an id.
func (ix *index) table(id *[16]byte) (*indexTable, uint32) {
	return &ix.tables[id[0]%indexTables], binary.LittleEndian.Uint32(id[1:])
}

// seek returns the slot of an id, or the empty slot where the id belongs. The table must have pages.
func (t *indexTable) seek(r *Room, id *[16]byte, tag uint32) *uint64 {
	home := t.home(tag)
	return t.seekFrom(r, id, tag, home, t.bucket(home))
}

// seekFrom searches for the slot of an id, or the first empty slot, beginning with bucket number home. The caller has looked that
// bucket up already. The search ends because a table is never full.
func (t *indexTable) seekFrom(r *Room, id *[16]byte, tag uint32, home int, bucket *indexBucket) *uint64 {
	for {
		for k := range bucket {
			slot := bucket[k]
			slotTag := uint32(slot >> 32)
			ticket := uint32(slot)
			if slot == 0 {
				return &bucket[k]
			}
			if slotTag == tag && r.ticket(ticket).id == *id {
				return &bucket[k]
			}
		}
		home = t.next(home)
		bucket = t.bucket(home)
	}
}

// home returns the number of the bucket where the search for a tag begins. Tags are spread evenly over the buckets, in ascending order.
func (t *indexTable) home(tag uint32) int {
	// This scales the tag from the range 0…2³²-1 to the number of buckets, without a division.
	return int(uint64(tag) * uint64(t.bucketCount()) >> 32)
}

// next returns the number of the bucket after bucket i. The first bucket follows the last.
func (t *indexTable) next(i int) int {
	i++
	if i == t.bucketCount() {
		return 0
	}
	return i
}

func (t *indexTable) bucketCount() int { return len(t.pages) * bucketsInPage }

func (t *indexTable) bucket(i int) *indexBucket {
	return &t.pages[uint(i)/bucketsInPage][uint(i)%bucketsInPage]
}

// entry points to the slot of an id, so that a join can read and then set it with one search. It is valid until the next call of
// index.entry, which may grow the table.
type entry struct {
	table *indexTable
	slot  *uint64
	tag   uint32
}

// entry returns the entry of an id, whether or not the id is in the index. bucket is what preload found for the id, or nil.
func (ix *index) entry(r *Room, id *[16]byte, bucket *indexBucket) entry {
	t, tag := ix.table(id)
	if t.used >= t.limit {
		ix.grow(t, id[0]%indexTables)
		bucket = nil // the entries have moved
	}
	home := t.home(tag)
	if bucket == nil {
		bucket = t.bucket(home)
	}
	return entry{table: t, slot: t.seekFrom(r, id, tag, home, bucket), tag: tag}
}

// ticket returns the newest ticket of the id, or 0 if there is none.
func (e *entry) ticket() uint32 { return uint32(*e.slot) }

// set sets the newest ticket of the id.
func (e *entry) set(ticket uint32) {
	if *e.slot == 0 {
		e.table.used++
	}
	*e.slot = uint64(e.tag)<<32 | uint64(ticket)
}

// remove removes the entry of an id that has been in the index, unless the entry names another ticket.
func (ix *index) remove(id *[16]byte, ticket uint32) {
	t, tag := ix.table(id)
	size := t.bucketCount() * slotsInBucket
	at := func(i int) *uint64 { return &t.bucket(i % size / slotsInBucket)[i%slotsInBucket] }
	hole := t.home(tag) * slotsInBucket
	for ; uint32(*at(hole)) != ticket; hole++ {
		if *at(hole) == 0 {
			return
		}
	}

	// A search stops at an empty slot, so each later entry whose search passes the hole moves into it (D. Knuth, The Art of Computer
	// Programming, vol. 3, Algorithm 6.4R).
	for i := hole + 1; *at(i) != 0; i++ {
		home := t.home(uint32(*at(i)>>32)) * slotsInBucket
		if fromHome := (i + size - home) % size; fromHome >= i-hole {
			*at(hole) = *at(i)
			hole = i
		}
	}
	*at(hole) = 0
	t.used--
}

// preload prefetches what the searches for up to readAhead entrants will read, and stores their first buckets in ahead. The CPU can
// overlap these cache misses, which it cannot do for one search after the other.
func (ix *index) preload(entrants []Entrant) {
	// Find the first bucket of each search.
	for i := range entrants {
		ix.ahead[i] = nil
		if t, tag := ix.table(&entrants[i].ID); t.used > 0 {
			ix.ahead[i] = t.bucket(t.home(tag))
		}
	}

	// Read those buckets.
	sum := uint64(0)
	for _, bucket := range ix.ahead[:len(entrants)] {
		if bucket != nil {
			sum += bucket[slotsInBucket-1]
		}
	}

	// A search that begins in a full bucket may need the next bucket too.
	for i, bucket := range ix.ahead[:len(entrants)] {
		if bucket != nil && bucket[slotsInBucket-1] != 0 {
			t, tag := ix.table(&entrants[i].ID)
			sum += t.bucket(t.next(t.home(tag)))[0]
		}
	}
	ix.sink = sum
}

// spreadPages is the size, in pages, at which the tables stop growing in step. All tables fill at the same rate, so they would all grow
// at the same moment, and memory use would jump. To prevent that, each table grows once, at this size, by an amount that depends on its
// number.
const spreadPages = 28

// grow makes table t, whose number is no, half as large again. Between two growths 57 to 85 % of its slots are used. With more,
// searches would cross many full buckets.
func (ix *index) grow(t *indexTable, no uint8) {
	more := max(1, len(t.pages)/2)
	if len(t.pages) == spreadPages {
		more = 1 + more*int(no)/indexTables
	}
	ix.resize(t, len(t.pages)+more)
}

// shrink halves the tables that are less than a quarter full, and frees the spare pages.
func (ix *index) shrink() {
	for i := range ix.tables {
		if t := &ix.tables[i]; len(t.pages) > 1 && t.used < t.limit/4 {
			ix.resize(t, (len(t.pages)+1)/2)
		}
	}
	ix.spare = nil
	ix.filled = nil
}

// resize gives table t a number of pages that can hold its entries.
func (ix *index) resize(t *indexTable, pages int) {
	// Give the table empty pages.
	old := t.pages
	t.pages = make([]*indexPage, pages)
	for i := range t.pages {
		t.pages[i] = ix.newPage()
	}
	t.limit = t.bucketCount() * slotsInBucket * 85 / 100

	// Move every entry to the first bucket with space, beginning at its new home. Each emptied page is kept for reuse.
	ix.filled = append(ix.filled[:0], make([]uint8, t.bucketCount())...)
	for _, page := range old {
		for i := range page {
			for _, slot := range page[i] {
				if slot == 0 {
					break
				}
				target := t.home(uint32(slot >> 32))
				for ix.filled[target] == slotsInBucket {
					target = t.next(target)
				}
				t.bucket(target)[ix.filled[target]] = slot
				ix.filled[target]++
			}
		}
		*page = indexPage{}
		ix.spare = append(ix.spare, page)
	}

	clear(ix.ahead[:]) // the buckets that preload found may belong to the old pages
}

// newPage returns an empty page, which is a spare one if possible.
func (ix *index) newPage() *indexPage {
	if n := len(ix.spare); n > 0 {
		p := ix.spare[n-1]
		ix.spare = ix.spare[:n-1]
		return p
	}
	return new(indexPage)
}

// bytes returns about how much memory the index takes.
func (ix *index) bytes() int {
	const pageBytes = bucketsInPage * slotsInBucket * 8
	total := 8*cap(ix.spare) + pageBytes*len(ix.spare) + cap(ix.filled)
	for i := range ix.tables {
		total += pageBytes*len(ix.tables[i].pages) + 8*cap(ix.tables[i].pages)
	}
	return total
}
