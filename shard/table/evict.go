package table

import (
	"iter"

	"github.com/usherhq/usher/shard/frame"
)

// An evicted page has a block of the archive in place of its records. The block holds the page's frame, as in a snapshot. Reads
// parse it through the archive's cache, and a write brings the page back into memory.

func (*recordPage) IsPage() {}

// readable loads the page if it is evicted. The caller must not write to a loaded page.
func readable(t *Untyped, page *recordPage) *recordPage {
	if page.stored == nil {
		return page
	}
	return load(page, t.Decode)
}

func load(evicted *recordPage, decode func(f *frame.Reader, n uint32, r Record)) *recordPage {
	return frame.ParsedPage(evicted.stored, func(f *frame.Reader) frame.Page {
		pageNo := f.U32()
		page := &recordPage{used: f.U32(), Due: forever}
		page.recs = evicted.recs.resized(PageSize(pageNo == 0, page.used))
		for i := range page.used {
			decode(f, pageNo*RecordsInPage+i+1, page.recs.at(i))
		}
		return page
	}).(*recordPage)
}

// Evictable yields the number of each page that is in memory, and is not going to be dropped.
func Evictable(t *Untyped) iter.Seq[uint32] {
	return func(yield func(uint32) bool) {
		for pageNo, page := range t.Pages.all() {
			if isEvictable(page) && !yield(pageNo) {
				return
			}
		}
	}
}

// EvictableAt returns the records of a page that Evictable would yield, and otherwise nil.
func EvictableAt[R any, P record[R]](t *Table[R, P], pageNo uint32) []R {
	page := t.Pages.At(pageNo)
	if !isEvictable(page) {
		return nil
	}
	return page.recs.(recordsOf[R, P])[:page.used]
}

func isEvictable(page *recordPage) bool {
	return page != nil && page.stored == nil && page.Due == forever
}

// Eviction returns the eviction of a page that is evictable, in a table that has Decode. The owner must begin a new generation
// before its next write, so that a change of the page replaces it.
func Eviction(t *Untyped, pageNo uint32, kind frame.Kind) frame.PageEviction {
	page := t.Pages.At(pageNo)
	return frame.PageEviction{
		Write: func(f *frame.Writer) { writePage(page, pageNo, f, kind) },
		Replace: func(stored frame.Stored) bool {
			if t.Pages.At(pageNo) != page {
				return false
			}
			t.Pages.Set(pageNo, &recordPage{used: page.used, Due: forever, recs: page.recs.resized(0), stored: stored})
			return true
		},
	}
}

// AppendStored appends the blocks of the evicted pages.
func AppendStored(t *Untyped, list []frame.Stored) []frame.Stored {
	for _, page := range t.Pages.all() {
		if page.stored != nil {
			list = append(list, page.stored)
		}
	}
	return list
}
