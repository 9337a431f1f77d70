package table

import "github.com/usherhq/usher/shard/frame"

// Write writes one frame for each page.
func Write(t *Untyped, f *frame.Writer, kind frame.Kind) {
	for pageNo, page := range t.Pages.all() {
		if page.stored != nil {
			frame.CopyFrames(f, page.stored, frame.PageOwner)
		} else {
			writePage(page, pageNo, f, kind)
		}
	}
}

func writePage(page *recordPage, pageNo uint32, f *frame.Writer, kind frame.Kind) {
	f.Begin(kind)
	f.U32(pageNo)
	f.U32(page.used)
	for i := range page.used {
		page.recs.at(i).Write(f)
	}
	f.End()
}

// Read reads the pages of a table from a snapshot, calling read for each record. t.Last must be set. It returns the kind of the next
// frame.
func Read[R any, P record[R]](t *Table[R, P], f *frame.Reader, kind frame.Kind, gen uint64, read func(n uint32, r P)) frame.Kind {
	return readPages(&t.Untyped, f, kind, gen, recordsOf[R, P](nil), func(n uint32, r Record) { read(n, r.(P)) })
}

func readPages(t *Untyped, f *frame.Reader, kind frame.Kind, gen uint64, none records, read func(n uint32, r Record)) frame.Kind {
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

		page := &recordPage{gen: gen, used: used, recs: none.resized(PageSize(pageNo == 0, used))}
		for i := uint32(0); i < used && f.Err == nil; i++ {
			n := pageNo*RecordsInPage + i + 1
			r := page.recs.at(i)
			read(n, r)
			t.Sum += r.Sum(n)
		}
		f.Done()
		page.Due = droppableAt(page)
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
