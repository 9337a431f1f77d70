package waitroom

import "encoding/binary"

// index finds an entrant's newest ticket. It replaces a Go map to save memory: an entry takes 8 bytes, because the full id is
// read from the ticket. Ids are keyed hashes, and need no further hashing.
//
// The first byte of an id chooses one of 64 open-addressed tables. Each grows by itself, so that no command has to move all
// entries. A slot is 0 if it is empty. Its low 32 bits are a ticket number, and its high 32 bits the tag, bytes 1–4 of the id,
// which chooses the first bucket and saves most comparisons of full ids.
type index struct {
	tables [indexTables]indexTable
	spare  []*indexPage            // cleared pages, for reuse
	filled []uint8                 // scratch for resize: the used slots of each bucket
	ahead  [readAhead]*indexBucket // from preload; nil if the table was empty, or one has grown since
	sink   uint64                  // keeps the compiler from dropping the reads of preload
}

// indexTable consists of pages, so that its memory can be reused when it grows. Fresh memory is expensive.
type indexTable struct {
	pages []*indexPage
	used  int
	limit int // the value of used at which the table must grow
}

// indexPage is large enough that the pointers to all pages fit into the CPU's cache.
type indexPage [bucketsInPage]indexBucket // 4 KiB

// indexBucket is one cache line, filled in order. If it is full, a search continues in the next.
type indexBucket [slotsInBucket]uint64

const (
	indexTables   = 64
	slotsInBucket = 8
	bucketsInPage = 64
)

// find returns 0 for an unknown id.
func (ix *index) find(r *Room, id *[16]byte) uint32 {
	t, tag := ix.table(id)
	if t.used == 0 {
		return 0
	}
	return uint32(*t.seek(r, id, tag))
}

func (ix *index) table(id *[16]byte) (*indexTable, uint32) {
	return &ix.tables[id[0]%indexTables], binary.LittleEndian.Uint32(id[1:])
}

// seek returns the slot of an id, or the empty slot where the id belongs. The table must have pages.
func (t *indexTable) seek(r *Room, id *[16]byte, tag uint32) *uint64 {
	home := t.home(tag)
	return t.seekFrom(r, id, tag, home, t.bucket(home))
}

// seekFrom is seek for a caller that has looked up bucket number home. The search ends because a table is never full.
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

// home scales a tag to its first bucket, without a division.
func (t *indexTable) home(tag uint32) int {
	return int(uint64(tag) * uint64(t.bucketCount()) >> 32)
}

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

// entry lets a join read and set a slot with one search. It is valid until the next call of index.entry, which may grow the table.
type entry struct {
	table *indexTable
	slot  *uint64
	tag   uint32
}

// entry returns an id's entry, even for an unknown id. bucket is from preload, or nil.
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

// ticket returns 0 for an unknown id.
func (e *entry) ticket() uint32 { return uint32(*e.slot) }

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

// preload prefetches the buckets of up to readAhead entrants into ahead, so that the CPU overlaps the cache misses.
func (ix *index) preload(entrants []Entrant) {
	for i := range entrants {
		ix.ahead[i] = nil
		if t, tag := ix.table(&entrants[i].ID); t.used > 0 {
			ix.ahead[i] = t.bucket(t.home(tag))
		}
	}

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

// spreadPages is the size at which each table grows by an amount that depends on its number. The tables fill at the same rate, so
// they would otherwise all grow at once, and memory use would jump.
const spreadPages = 28

// grow keeps 57 to 85 % of the slots used. With more, searches would cross many full buckets.
func (ix *index) grow(t *indexTable, no uint8) {
	more := max(1, len(t.pages)/2)
	if len(t.pages) == spreadPages {
		more = 1 + more*int(no)/indexTables
	}
	ix.resize(t, len(t.pages)+more)
}

func (ix *index) shrink() {
	for i := range ix.tables {
		if t := &ix.tables[i]; len(t.pages) > 1 && t.used < t.limit/4 {
			ix.resize(t, (len(t.pages)+1)/2)
		}
	}
	ix.spare = nil
	ix.filled = nil
}

func (ix *index) resize(t *indexTable, pages int) {
	old := t.pages
	t.pages = make([]*indexPage, pages)
	for i := range t.pages {
		t.pages[i] = ix.newPage()
	}
	t.limit = t.bucketCount() * slotsInBucket * 85 / 100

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

func (ix *index) newPage() *indexPage {
	if n := len(ix.spare); n > 0 {
		p := ix.spare[n-1]
		ix.spare = ix.spare[:n-1]
		return p
	}
	return new(indexPage)
}

func (ix *index) bytes() int {
	const pageBytes = bucketsInPage * slotsInBucket * 8
	total := 8*cap(ix.spare) + pageBytes*len(ix.spare) + cap(ix.filled)
	for i := range ix.tables {
		total += pageBytes*len(ix.tables[i].pages) + 8*cap(ix.tables[i].pages)
	}
	return total
}
