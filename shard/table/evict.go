package table

import (
	"iter"

	"github.com/usherhq/usher/shard/frame"
)

// An evicted page has a block of the archive in place of its records. The block holds the page's frame, as in a snapshot. Reads
// parse it through the archive's cache, and a write brings the page back into memory.

func (*recordPage[R]) IsPage() {}

// readable loads the page if it is evicted. The caller must not write to a loaded page.
func readable[R any, P record[R]](t *Table[R, P], page *recordPage[R]) *recordPage[R] {
	if page.stored == nil {
		return page
	}
	return load(page, t.Decode)
}

func load[R any](evicted *recordPage[R], decode func(f *frame.Reader, n uint32, r *R)) *recordPage[R] {
	return frame.ParsedPage(evicted.stored, func(f *frame.Reader) frame.Page {
		pageNo := f.U32()
		page := &recordPage[R]{used: f.U32(), Due: forever}
		page.Recs = make([]R, PageSize(pageNo == 0, page.used))
		for i := range page.used {
			decode(f, pageNo*RecordsInPage+i+1, &page.Recs[i])
		}
		return page
	}).(*recordPage[R])
}

// Evictable yields the number and the records of each page that is in memory, and is not going to be dropped.
func Evictable[R any, P record[R]](t *Table[R, P]) iter.Seq2[uint32, []R] {
	return func(yield func(uint32, []R) bool) {
		for pageNo, page := range t.Pages.all() {
			if records := evictable(page); records != nil && !yield(pageNo, records) {
				return
			}
		}
	}
}

// EvictableAt returns the records of a page that Evictable would yield, and otherwise nil.
func EvictableAt[R any, P record[R]](t *Table[R, P], pageNo uint32) []R {
	return evictable(t.Pages.At(pageNo))
}

func evictable[R any](page *recordPage[R]) []R {
	if page == nil || page.stored != nil || page.Due != forever {
		return nil
	}
	return page.Recs[:page.used]
}

// Eviction returns the eviction of a page that is evictable, in a table that has Decode. The owner must begin a new generation
// before its next write, so that a change of the page replaces it.
func Eviction[R any, P record[R]](t *Table[R, P], pageNo uint32, kind frame.Kind) frame.PageEviction {
	page := t.Pages.At(pageNo)
	return frame.PageEviction{
		Write: func(f *frame.Writer) { writePage[R, P](page, pageNo, f, kind) },
		Replace: func(stored frame.Stored) bool {
			if t.Pages.At(pageNo) != page {
				return false
			}
			t.Pages.Set(pageNo, &recordPage[R]{used: page.used, Due: forever, stored: stored})
			return true
		},
	}
}

// AppendStored appends the blocks of the evicted pages.
func AppendStored[R any, P record[R]](t *Table[R, P], list []frame.Stored) []frame.Stored {
	for _, page := range t.Pages.all() {
		if page.stored != nil {
			list = append(list, page.stored)
		}
	}
	return list
}
