package waitroom

import "encoding/binary"

const (
	indexTables   = 64
	slotsInBucket = 8 // slots in an indexLine
	bucketsInPage = 64
)

// index finds the newest ticket of an entrant. It has 64 open-addressed tables, chosen by the first
// byte of the id. Each grows by itself, so that no command has to move all entries. A slot has the
// ticket (low 32 bits, 0: empty) and 32 bits of the id, called tag. The tag says where the slot
// belongs, and whether to compare the ticket's id. Ids are uniform, see Entrant. Nothing is removed.
type index struct {
	tables [indexTables]indexTable
	spare  []*indexPage            // cleared pages that tables have outgrown
	filled []uint8                 // memory for grow: the slots used of each line
	ahead  [readAhead]*indexBucket // see preload; nil: the table has grown since, or had no slots
	sink   uint64                  // keeps the reads of preload from being optimized away
}

// indexLine is the slots of one cache line. They are filled from the first on. If a line is full, the search continues
// in the next one.
type indexBucket [slotsInBucket]uint64

// indexPage is large enough that the CPU's cache has the pointers to all pages.
type indexPage [bucketsInPage]indexBucket // 4 KiB

// indexTable consists of pages, so that its memory can be used again when it grows: fresh memory is
// expensive, because the system has to find and clear it.
type indexTable struct {
	pages []*indexPage
	used  int // slots
	limit int // of used: the table has to grow first
}

func (ix *index) table(id *[16]byte) (*indexTable, uint32) {
	return &ix.tables[id[0]%indexTables], binary.LittleEndian.Uint32(id[1:])
}

func (t *indexTable) bucketCount() int { return len(t.pages) * bucketsInPage }

func (t *indexTable) bucket(i int) *indexBucket {
	return &t.pages[uint(i)/bucketsInPage][uint(i)%bucketsInPage]
}

// home returns the line where the search for a tag begins. Tags are spread evenly over the lines, in
// ascending order.
func (t *indexTable) home(tag uint32) int {
	return int(uint64(tag) * uint64(t.bucketCount()) >> 32)
}

// next returns the line after line i.
func (t *indexTable) next(i int) int {
	i++
	if i == t.bucketCount() {
		return 0
	}
	return i
}

// seek returns the slot of an id, or the empty one where the id belongs. The table must have slots.
func (t *indexTable) seek(r *Room, id *[16]byte, tag uint32) *uint64 {
	home := t.home(tag)
	return t.seekFrom(r, id, tag, home, t.bucket(home))
}

// seekFrom is seek for a caller that knows the home of the tag, and its line.
func (t *indexTable) seekFrom(r *Room, id *[16]byte, tag uint32, home int, line *indexBucket) *uint64 {
	for {
		for k := range line {
			s := line[k]
			if s == 0 || uint32(s>>32) == tag && r.ticket(uint32(s)).id == *id {
				return &line[k]
			}
		}
		home = t.next(home)
		line = t.bucket(home)
	}
}

// find returns the newest ticket of an id; 0: there is none.
func (ix *index) find(r *Room, id *[16]byte) uint32 {
	t, tag := ix.table(id)
	if t.used == 0 {
		return 0
	}
	return uint32(*t.seek(r, id, tag))
}

// entry is the place of an id in the index. It is valid until the next one is asked for.
type entry struct {
	table *indexTable
	slot  *uint64
	tag   uint32
}

// entry returns the place of an id, whether or not the id is there. line is what preload found for it, or nil.
func (ix *index) entry(r *Room, id *[16]byte, line *indexBucket) entry {
	t, tag := ix.table(id)
	if t.used >= t.limit {
		ix.grow(t, id[0]%indexTables)
		line = nil
	}
	home := t.home(tag)
	if line == nil {
		line = t.bucket(home)
	}
	return entry{t, t.seekFrom(r, id, tag, home, line), tag}
}

// ticket returns the newest ticket of the id; 0: there is none.
func (e *entry) ticket() uint32 { return uint32(*e.slot) }

// set sets the newest ticket of the id.
func (e *entry) set(ticket uint32) {
	if *e.slot == 0 {
		e.table.used++
	}
	*e.slot = uint64(e.tag)<<32 | uint64(ticket)
}

// preload finds the lines where the searches for these entrants begin, and reads what the searches will need. The CPU
// can do these reads at the same time, but not those of one search after the other.
func (ix *index) preload(entrants []Entrant) {
	for i := range entrants {
		ix.ahead[i] = nil
		if t, tag := ix.table(&entrants[i].ID); t.used > 0 {
			ix.ahead[i] = t.bucket(t.home(tag))
		}
	}
	sum := uint64(0)
	for _, line := range ix.ahead[:len(entrants)] {
		if line != nil {
			sum += line[slotsInBucket-1]
		}
	}
	for i, line := range ix.ahead[:len(entrants)] {
		if line != nil && line[slotsInBucket-1] != 0 { // it is full
			t, tag := ix.table(&entrants[i].ID)
			sum += t.bucket(t.next(t.home(tag)))[0]
		}
	}
	ix.sink = sum
}

// spreadPages is the size at which each table grows by a different amount. Otherwise all tables would grow at the same time, and
// the memory per ticket would jump.
const spreadPages = 28

// grow makes a table half as large again. Between two growths 57 to 85 % of its slots are used: with more,
// searches would pass many full lines. no is the number of the table.
func (ix *index) grow(t *indexTable, no uint8) {
	more := max(1, len(t.pages)/2)
	if len(t.pages) == spreadPages {
		more = 1 + more*int(no)/indexTables
	}
	old := t.pages
	t.pages = make([]*indexPage, len(old)+more)
	for i := range t.pages {
		t.pages[i] = ix.newPage()
	}
	t.limit = t.bucketCount() * slotsInBucket * 85 / 100
	ix.filled = append(ix.filled[:0], make([]uint8, t.bucketCount())...)
	for _, p := range old {
		for i := range p {
			for _, s := range p[i] {
				if s == 0 {
					break
				}
				at := t.home(uint32(s >> 32))
				for ix.filled[at] == slotsInBucket {
					at = t.next(at)
				}
				t.bucket(at)[ix.filled[at]] = s
				ix.filled[at]++
			}
		}
		*p = indexPage{}
		ix.spare = append(ix.spare, p)
	}
	clear(ix.ahead[:])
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
	const page = bucketsInPage * slotsInBucket * 8
	n := 8*cap(ix.spare) + page*len(ix.spare) + cap(ix.filled)
	for i := range ix.tables {
		n += page*len(ix.tables[i].pages) + 8*cap(ix.tables[i].pages)
	}
	return n
}
