// Package table stores records by number. A [Table] keeps them in copy-on-write pages that snapshots share, keeps their
// digest up to date, and drops a page once all its records may be forgotten. A [DenseMap] indexes them.
package table

import (
	"fmt"
	"iter"
	"math"
	"math/bits"
	"slices"

	"github.com/usherhq/usher/shard/frame"
)

// The owner of a table passes its current generation to every write, and raises it whenever it freezes the table for a snapshot.
// A page of another generation may be shared, and is copied before it is written.
//
// Records are numbered from 1, and pages from 0.

// RecordsInPage is how many records share a page.
const RecordsInPage = 64

const (
	blockPages = 256

	forever = math.MaxInt64
)

type record[R any] interface {
	*R
	Sum(n uint32) uint64 // the record's share of the digest; 0 if record n was never written
	KeptUntil() int64    // when the record may be forgotten, in unix ms, or forever if that is not known yet
	Write(f *frame.Writer)
}

// Table stores all records of one kind, by number from 1. Snapshots share its pages. A page is dropped once all its records may be
// forgotten.
//
// Most operations are functions, for the sake of build times: Go compiles the methods of a generic type again in every
// package that can reach it.
type Table[R any, P record[R]] struct {
	Pages pageList[R]
	Last  uint32 // number of the newest record, or 0 if there never was one
	Sum   uint64 // sum of the records' shares of the digest
	Due   int64  // no page may be dropped before this time

	// Decode reads record n of an evicted page, as the record's Write has written it. Readers call it concurrently. It may be nil
	// unless pages are evicted.
	Decode func(f *frame.Reader, n uint32, r *R)
}

type recordPage[R any] struct {
	gen  uint64 // in which the page was created or copied
	used uint32
	Due  int64 // when the page may be dropped, or forever while it is not full; derived from the records
	Recs []R   // its length is given by PageSize

	stored frame.Stored // set in place of Recs if the page is evicted; gen is then 0, which no owner has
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

// Freeze returns the table as it is now, for reading; the next write to a page copies the page first.
func Freeze[R any, P record[R]](t *Table[R, P]) Table[R, P] {
	frozen := *t
	frozen.Pages = clone(&t.Pages)
	return frozen
}

// Get returns record n for reading, or nil if there is none or it was forgotten.
func (t *Table[R, P]) Get(n uint32) P {
	if n == 0 || n > t.Last {
		return nil
	}
	page := t.Pages.At((n - 1) / RecordsInPage)
	if page == nil {
		return nil
	}
	if page.stored != nil {
		page = load(page, t.Decode)
	}
	return &page.Recs[(n-1)%RecordsInPage]
}

// Add reserves the next record number and returns it.
func Add[R any, P record[R]](t *Table[R, P], gen uint64) uint32 {
	t.Last++

	if (t.Last-1)%RecordsInPage == 0 {
		page := &recordPage[R]{gen: gen, Due: forever, Recs: make([]R, PageSize(t.Last == 1, 1))}
		// The records are already zero, but clearing them makes the first access a write. Put reads a record first, and fresh
		// memory that is read first takes two page faults and a TLB shootdown.
		clear(page.Recs)
		t.Pages.Set((t.Last-1)/RecordsInPage, page)
	}

	p := own(t, t.Last, gen)
	p.used++
	if int(p.used) > len(p.Recs) {
		const isFirst = true
		p.Recs = Resized(p.Recs, PageSize(isFirst, p.used))
	}
	return t.Last
}

func own[R any, P record[R]](t *Table[R, P], n uint32, gen uint64) *recordPage[R] {
	pageNo := (n - 1) / RecordsInPage
	page := t.Pages.At(pageNo)
	if page.gen != gen {
		copied := *readable(t, page)
		copied.gen = gen
		copied.Recs = slices.Clone(copied.Recs)
		page = &copied
		t.Pages.Set(pageNo, page)
	}
	return page
}

// Put replaces record n with r, and returns where it is stored.
func Put[R any, P record[R]](t *Table[R, P], n uint32, r R, gen uint64) P {
	page := own(t, n, gen)
	stored := P(&page.Recs[(n-1)%RecordsInPage])
	t.Sum -= stored.Sum(n)
	*stored = r
	t.Sum += stored.Sum(n)
	page.Due = droppableAfterPut[R, P](page, n)
	t.Due = min(t.Due, page.Due)
	return stored
}

// droppableAfterPut is droppableAt for a page in which only record n has changed since page.Due was computed. Only that record
// can now be later than page.Due, so the scan begins there, and stops at the first record that reaches page.Due. Records mostly
// change in order, so it stops early.
func droppableAfterPut[R any, P record[R]](page *recordPage[R], n uint32) int64 {
	if page.used < RecordsInPage {
		return forever
	}
	at := int64(0)
	for i := range uint32(RecordsInPage) {
		at = max(at, P(&page.Recs[(n-1+i)%RecordsInPage]).KeptUntil())
		if at >= page.Due {
			break
		}
	}
	return at
}

// droppableAt returns the time from which a page may be dropped: it is full, and all its records may be forgotten.
func droppableAt[R any, P record[R]](page *recordPage[R]) int64 {
	if page.used < RecordsInPage {
		return forever
	}
	at := int64(0)
	for i := range page.Recs {
		at = max(at, P(&page.Recs[i]).KeptUntil())
		if at == forever {
			break
		}
	}
	return at
}

// Forget drops up to limit pages that are due, the oldest first, and returns how many it dropped. It calls dropped for each of their
// records.
func Forget[R any, P record[R]](t *Table[R, P], now int64, limit int, dropped func(n uint32, r P)) (done int) {
	t.Due = forever
	for pageNo, page := range t.Pages.all() {
		if page.Due > now || done == limit {
			t.Due = min(t.Due, page.Due)
			continue
		}
		t.Pages.Drop(pageNo)
		for i := range page.Recs {
			n := pageNo*RecordsInPage + uint32(i) + 1
			r := P(&page.Recs[i])
			t.Sum -= r.Sum(n)
			dropped(n, r)
		}
		done++
	}
	return done
}

// All returns the records that are still stored, in the order of their numbers.
func (t *Table[R, P]) All() iter.Seq2[uint32, P] {
	return func(yield func(uint32, P) bool) {
		for pageNo, page := range t.Pages.all() {
			page = readable(t, page)
			for i := range page.used {
				if !yield(pageNo*RecordsInPage+i+1, &page.Recs[i]) {
					return
				}
			}
		}
	}
}

// Check returns an error if the table's digest or one of its due times differs from the recomputed value.
func Check[R any, P record[R]](t *Table[R, P]) error {
	var sum uint64
	for n, r := range t.All() {
		sum += r.Sum(n)
	}
	if sum != t.Sum {
		return fmt.Errorf("digest sum is %x, recomputed %x", t.Sum, sum)
	}
	for pageNo, page := range t.Pages.all() {
		if at := droppableAt[R, P](readable(t, page)); page.Due != at || t.Due > at {
			return fmt.Errorf("page %d may be dropped at %d, but is due at %d, and the table at %d", pageNo, at, page.Due, t.Due)
		}
	}
	return nil
}

// Write writes one frame for each page.
func Write[R any, P record[R]](t *Table[R, P], f *frame.Writer, kind frame.Kind) {
	for pageNo, page := range t.Pages.all() {
		if page.stored != nil {
			frame.CopyFrames(f, page.stored, frame.PageOwner)
		} else {
			writePage[R, P](page, pageNo, f, kind)
		}
	}
}

func writePage[R any, P record[R]](page *recordPage[R], pageNo uint32, f *frame.Writer, kind frame.Kind) {
	f.Begin(kind)
	f.U32(pageNo)
	f.U32(page.used)
	for i := range page.used {
		P(&page.Recs[i]).Write(f)
	}
	f.End()
}

// Read reads the pages of a table from a snapshot, calling read for each record. t.Last must be set. It returns the kind of the next
// frame.
func Read[R any, P record[R]](t *Table[R, P], f *frame.Reader, kind frame.Kind, gen uint64, read func(n uint32, r P)) frame.Kind {
	pageCount := (uint64(t.Last) + RecordsInPage - 1) / RecordsInPage
	lastPage := -1
	nextKind := f.Read()
	for ; f.Err == nil && nextKind == kind; nextKind = f.Read() {
		pageNo := f.U32()
		used := f.U32()
		if int(pageNo) <= lastPage || uint64(pageNo) >= pageCount || used != min(RecordsInPage, t.Last-pageNo*RecordsInPage) {
			f.Fail("%d records of kind %d in page %d, the newest is %d", used, kind, pageNo, t.Last)
			return 0
		}
		lastPage = int(pageNo)

		page := &recordPage[R]{gen: gen, used: used, Recs: make([]R, PageSize(pageNo == 0, used))}
		for i := uint32(0); i < used && f.Err == nil; i++ {
			n := pageNo*RecordsInPage + i + 1
			r := P(&page.Recs[i])
			read(n, r)
			t.Sum += r.Sum(n)
		}
		f.Done()
		page.Due = droppableAt[R, P](page)
		t.Due = min(t.Due, page.Due)
		t.Pages.Set(pageNo, page)
	}

	// A page that is not full is never dropped, so it must have been in the snapshot.
	if t.Last%RecordsInPage != 0 && uint64(lastPage+1) != pageCount {
		f.Fail("the newest records of kind %d are missing", kind)
		return 0
	}
	return nextKind
}

// pageList has two levels so that dropped pages take nearly no room. A table may thus be in use for years, and a forged record
// count in a snapshot costs at most 6 MiB.
type pageList[R any] struct {
	blocks []pageBlock[R] // a block is nil if none of its pages exists
}

// pageBlock ends after the last page that was set.
type pageBlock[R any] []*recordPage[R]

func (l *pageList[R]) At(pg uint32) *recordPage[R] {
	if b := pg / blockPages; b < uint32(len(l.blocks)) && int(pg%blockPages) < len(l.blocks[b]) {
		return l.blocks[b][pg%blockPages]
	}
	return nil
}

func (l *pageList[R]) Set(pg uint32, p *recordPage[R]) {
	b := int(pg / blockPages)
	if more := b + 1 - len(l.blocks); more > 0 {
		l.blocks = append(l.blocks, make([]pageBlock[R], more)...)
	}
	if more := int(pg%blockPages) + 1 - len(l.blocks[b]); more > 0 {
		l.blocks[b] = append(l.blocks[b], make(pageBlock[R], more)...)
	}
	l.blocks[b][pg%blockPages] = p
}

// Drop removes a page that exists.
func (l *pageList[R]) Drop(pg uint32) {
	b := pg / blockPages
	l.blocks[b][pg%blockPages] = nil
	if !slices.ContainsFunc(l.blocks[b], func(p *recordPage[R]) bool { return p != nil }) {
		l.blocks[b] = nil
	}
}

// all yields the existing pages in order. The caller may drop the current one.
func (l *pageList[R]) all() iter.Seq2[uint32, *recordPage[R]] {
	return func(yield func(uint32, *recordPage[R]) bool) {
		for b, block := range l.blocks {
			for i, p := range block {
				if p != nil && !yield(uint32(b*blockPages+i), p) {
					return
				}
			}
		}
	}
}

func clone[R any](l *pageList[R]) pageList[R] {
	c := pageList[R]{make([]pageBlock[R], len(l.blocks))}
	for b, block := range l.blocks {
		c.blocks[b] = slices.Clone(block)
	}
	return c
}
