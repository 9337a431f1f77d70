package table

import (
	"iter"
	"math/bits"
	"slices"

	"github.com/usherhq/usher/shard/frame"
)

// RecordsInPage is how many records share a page.
const RecordsInPage = 64

type recordPage struct {
	gen  uint64 // in which the page was created or copied
	used uint32
	Due  int64   // when the page may be dropped, or forever while it is not full; derived from the records
	recs records // its length is given by PageSize

	stored frame.Stored // set if the page is evicted; recs is then empty, and gen is 0, which no owner has
}

// records is a slice of records, of any type.
type records interface {
	at(i uint32) Record
	// resized returns a copy of this length.
	resized(size int) records
}

type recordsOf[R any, P record[R]] []R

func (s recordsOf[R, P]) at(i uint32) Record { return P(&s[i]) }

func (s recordsOf[R, P]) resized(size int) records {
	if size == 0 {
		return recordsOf[R, P](nil) // takes no memory
	}
	resized := Resized(s, size)
	// The new records are already zero, but clearing them makes the first access a write. Put reads a record first, and fresh
	// memory that is read first takes two page faults and a TLB shootdown.
	clear(resized[min(len(s), size):])
	return recordsOf[R, P](resized)
}

// PageSize returns the capacity of a page that holds used records. The first page of a table grows by doubling, because most events
// are small. The size must not depend on anything else: growing moves the records, so replicas must do it alike.
func PageSize(isFirst bool, used uint32) int {
	if !isFirst {
		return RecordsInPage
	}
	return 1 << bits.Len32(max(used, 1)-1)
}

// Resized returns a copy of a page's records with room for size.
func Resized[R any](records []R, size int) []R {
	resized := make([]R, size)
	copy(resized, records)
	return resized
}

// droppableAfterPut is droppableAt for a page in which only record n has changed since page.Due was computed. Only that record
// can now be later than page.Due, so the scan begins there, and stops at the first record that reaches page.Due. Records mostly
// change in order, so it stops early.
func droppableAfterPut(page *recordPage, n uint32) int64 {
	if page.used < RecordsInPage {
		return forever
	}
	at := int64(0)
	for i := range uint32(RecordsInPage) {
		at = max(at, page.recs.at((n-1+i)%RecordsInPage).KeptUntil())
		if at >= page.Due {
			break
		}
	}
	return at
}

// droppableAt returns the time from which a page may be dropped: it is full, and all its records may be forgotten.
func droppableAt(page *recordPage) int64 {
	if page.used < RecordsInPage {
		return forever
	}
	at := int64(0)
	for i := range page.used {
		at = max(at, page.recs.at(i).KeptUntil())
		if at == forever {
			break
		}
	}
	return at
}

const blockPages = 256

// pageList has two levels so that dropped pages take nearly no room. A table may thus be in use for years, and a forged record
// count in a snapshot costs at most 6 MiB.
type pageList struct {
	blocks []pageBlock // a block is nil if none of its pages exists
}

// pageBlock ends after the last page that was set.
type pageBlock []*recordPage

func (l *pageList) At(pg uint32) *recordPage {
	if b := pg / blockPages; b < uint32(len(l.blocks)) && int(pg%blockPages) < len(l.blocks[b]) {
		return l.blocks[b][pg%blockPages]
	}
	return nil
}

func (l *pageList) Set(pg uint32, p *recordPage) {
	b := int(pg / blockPages)
	if more := b + 1 - len(l.blocks); more > 0 {
		l.blocks = append(l.blocks, make([]pageBlock, more)...)
	}
	if more := int(pg%blockPages) + 1 - len(l.blocks[b]); more > 0 {
		l.blocks[b] = append(l.blocks[b], make(pageBlock, more)...)
	}
	l.blocks[b][pg%blockPages] = p
}

// Drop removes a page that exists.
func (l *pageList) Drop(pg uint32) {
	b := pg / blockPages
	l.blocks[b][pg%blockPages] = nil
	if !slices.ContainsFunc(l.blocks[b], func(p *recordPage) bool { return p != nil }) {
		l.blocks[b] = nil
	}
}

// all yields the existing pages in order. The caller may drop the current one.
func (l *pageList) all() iter.Seq2[uint32, *recordPage] {
	return func(yield func(uint32, *recordPage) bool) {
		for b, block := range l.blocks {
			for i, p := range block {
				if p != nil && !yield(uint32(b*blockPages+i), p) {
					return
				}
			}
		}
	}
}

func (l *pageList) clone() pageList {
	c := pageList{make([]pageBlock, len(l.blocks))}
	for b, block := range l.blocks {
		c.blocks[b] = slices.Clone(block)
	}
	return c
}
