// Package table stores records by number. A [Table] keeps them in copy-on-write pages that snapshots share, keeps their
// digest up to date, and drops a page once all its records may be forgotten. A [DenseMap] indexes them.
package table

import (
	"fmt"
	"iter"
	"math"

	"github.com/usherhq/usher/shard/frame"
)

// The owner of a table passes its current generation to every write, and raises it whenever it freezes the table for a snapshot.
// A page of another generation may be shared, and is copied before it is written.
//
// Records are numbered from 1, and pages from 0.

const forever = math.MaxInt64

// Record is a pointer to a record.
type Record interface {
	Sum(n uint32) uint64 // the record's share of the digest; 0 if record n was never written
	KeptUntil() int64    // when the record may be forgotten, in unix ms, or forever if that is not known yet
	Write(f *frame.Writer)
}

type record[R any] interface {
	*R
	Record
}

// Table stores all records of one kind, by number from 1. Snapshots share its pages. A page is dropped once all its records may be
// forgotten.
//
// Most operations are functions, for the sake of build times: Go compiles the methods of a generic type again in every package
// that can reach it, also those that it gets from an embedded field.
type Table[R any, P record[R]] struct{ Untyped }

// Untyped is a Table without its type of records, so that the code for it is compiled once for all tables.
type Untyped struct {
	Pages pageList
	Last  uint32 // number of the newest record, or 0 if there never was one
	Sum   uint64 // sum of the records' shares of the digest
	Due   int64  // no page may be dropped before this time

	// Decode reads record n of an evicted page, as the record's Write has written it. Readers call it concurrently. It may be nil
	// unless pages are evicted.
	Decode func(f *frame.Reader, n uint32, r Record)
}

// Freeze returns the table as it is now, for reading; the next write to a page copies the page first.
func Freeze[R any, P record[R]](t *Table[R, P]) Table[R, P] {
	frozen := *t
	frozen.Pages = t.Pages.clone()
	return frozen
}

// Get returns record n for reading, or nil if there is none or it was forgotten.
//
//go:noinline
func (t *Table[R, P]) Get(n uint32) P {
	r, _ := get(&t.Untyped, n).(P)
	return r
}

func get(t *Untyped, n uint32) Record {
	if n == 0 || n > t.Last {
		return nil
	}
	page := t.Pages.At((n - 1) / RecordsInPage)
	if page == nil {
		return nil
	}
	return readable(t, page).recs.at((n - 1) % RecordsInPage)
}

// All returns the records that are still stored, in the order of their numbers.
func (t *Table[R, P]) All() iter.Seq2[uint32, P] {
	return func(yield func(uint32, P) bool) {
		each(&t.Untyped, func(n uint32, r Record) bool { return yield(n, r.(P)) })
	}
}

// each calls yield for the stored records, until it returns false.
//
//go:noinline
func each(t *Untyped, yield func(uint32, Record) bool) {
	for pageNo, page := range t.Pages.all() {
		page = readable(t, page)
		for i := range page.used {
			if !yield(pageNo*RecordsInPage+i+1, page.recs.at(i)) {
				return
			}
		}
	}
}

// Add reserves the next record number and returns it.
func Add[R any, P record[R]](t *Table[R, P], gen uint64) uint32 {
	return add(&t.Untyped, gen, recordsOf[R, P](nil))
}

// add makes the records of a new page from none, which is empty.
func add(t *Untyped, gen uint64, none records) uint32 {
	t.Last++

	if (t.Last-1)%RecordsInPage == 0 {
		t.Pages.Set((t.Last-1)/RecordsInPage, &recordPage{gen: gen, Due: forever, recs: none.resized(PageSize(t.Last == 1, 1))})
	}

	page := own(t, t.Last, gen)
	page.used++
	isFirst := t.Last <= RecordsInPage
	if size := PageSize(isFirst, page.used); size > PageSize(isFirst, page.used-1) {
		page.recs = page.recs.resized(size)
	}
	return t.Last
}

// own returns the page of record n, for writing.
func own(t *Untyped, n uint32, gen uint64) *recordPage {
	pageNo := (n - 1) / RecordsInPage
	page := t.Pages.At(pageNo)
	if page.gen != gen {
		copied := *readable(t, page)
		copied.gen = gen
		copied.recs = copied.recs.resized(PageSize(pageNo == 0, page.used))
		page = &copied
		t.Pages.Set(pageNo, page)
	}
	return page
}

// Put replaces record n with r, and returns where it is stored.
func Put[R any, P record[R]](t *Table[R, P], n uint32, r R, gen uint64) P {
	page := own(&t.Untyped, n, gen)
	stored := P(&page.recs.(recordsOf[R, P])[(n-1)%RecordsInPage])
	t.Sum -= stored.Sum(n)
	*stored = r
	t.Sum += stored.Sum(n)
	page.Due = droppableAfterPut(page, n)
	t.Due = min(t.Due, page.Due)
	return stored
}

// Forget drops up to limit pages that are due, the oldest first, and returns how many it dropped. It calls dropped for each of their
// records.
func Forget[R any, P record[R]](t *Table[R, P], now int64, limit int, dropped func(n uint32, r P)) (done int) {
	return forget(&t.Untyped, now, limit, func(n uint32, r Record) { dropped(n, r.(P)) })
}

func forget(t *Untyped, now int64, limit int, dropped func(n uint32, r Record)) (done int) {
	t.Due = forever
	for pageNo, page := range t.Pages.all() {
		if page.Due > now || done == limit {
			t.Due = min(t.Due, page.Due)
			continue
		}
		t.Pages.Drop(pageNo)
		for i := range page.used {
			n := pageNo*RecordsInPage + i + 1
			r := page.recs.at(i)
			t.Sum -= r.Sum(n)
			dropped(n, r)
		}
		done++
	}
	return done
}

// Check returns an error if the table's digest or one of its due times differs from the recomputed value.
func Check(t *Untyped) error {
	var sum uint64
	each(t, func(n uint32, r Record) bool {
		sum += r.Sum(n)
		return true
	})
	if sum != t.Sum {
		return fmt.Errorf("digest sum is %x, recomputed %x", t.Sum, sum)
	}
	for pageNo, page := range t.Pages.all() {
		if at := droppableAt(readable(t, page)); page.Due != at || t.Due > at {
			return fmt.Errorf("page %d may be dropped at %d, but is due at %d, and the table at %d", pageNo, at, page.Due, t.Due)
		}
	}
	return nil
}
