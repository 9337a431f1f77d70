package inventory

import (
	"iter"

	"github.com/usherhq/usher/shard/frame"
)

// An event whose sale has no end is never evicted as a whole, so its old bookings are evicted by the page, each as its snapshot
// frame. Reads use the archive's cache, and a write brings the page back.

// evictedPageVersion is the snapshot version of an evicted page's frame. All versions with a feed write the same frame.
const evictedPageVersion = 7

func (*bookingPage) IsPage() {}

// loadBookings returns an evicted page. Its generation is 0, so a write copies it.
func (e *Event) loadBookings(pageNo uint32) *bookingPage {
	return frame.ParsedPage(e.evictedPages[pageNo], func(f *frame.Reader) frame.Page {
		f.Version = evictedPageVersion
		isFirst := f.U32() == 0
		return readBookingPage(f, isFirst, f.U32())
	}).(*bookingPage)
}

// IsEvicted reports whether booking n exists, and is in an evicted page.
func (e *Event) IsEvicted(n uint32) bool {
	return n > 0 && n <= e.lastBooking && e.bookingPages[(n-1)/bookingsInPage] == nil
}

// EvictedUpTo returns the latest feed position that a page had when it was evicted, or 0 if no page ever was.
func (e *Event) EvictedUpTo() uint64 { return e.evictedUpTo }

// AwaitsMoney reports whether any booking has money that is still to be captured or refunded.
func (e *Event) AwaitsMoney() bool {
	for _, page := range e.bookingPages {
		if page != nil && page.awaitsMoney() { // such a page is never evicted
			return true
		}
	}
	return false
}

func (p *bookingPage) awaitsMoney() bool {
	for slot := range p.used {
		if m := p.records[slot].Money; m == MoneyReserved || m == MoneyReturning {
			return true
		}
	}
	return false
}

func (e *Event) isOld(page *bookingPage, before int64) bool {
	if e.offsale != never {
		return false
	}
	for slot := range page.used {
		if r := &page.records[slot]; r.ChangedAt > before || r.Seq == 0 {
			return false
		}
	}
	return !page.awaitsMoney()
}

// EvictablePages yields the evictions of the pages whose bookings have not changed after a time, in unix ms. The caller must begin a
// new generation before its next write. own returns the event for writing, or nil if it is no longer in memory.
func (e *Event) EvictablePages(before int64, own func() *Event) iter.Seq[frame.PageEviction] {
	return func(yield func(frame.PageEviction) bool) {
		for pageNo, page := range e.bookingPages {
			switch {
			case page == nil:
			case page.records[0].BookedAt > before:
				return // all later pages are newer
			case e.isOld(page, before) && !yield(page.eviction(uint32(pageNo), own)):
				return
			}
		}
	}
}

func (p *bookingPage) eviction(pageNo uint32, own func() *Event) frame.PageEviction {
	return frame.PageEviction{
		Write: func(f *frame.Writer) {
			f.Version = evictedPageVersion
			p.write(f, pageNo)
		},
		Replace: func(stored frame.Stored) bool {
			e := own()
			if e == nil || e.bookingPages[pageNo] != p {
				return false
			}
			e.evictPage(pageNo, stored)
			return true
		},
	}
}

func (e *Event) evictPage(pageNo uint32, stored frame.Stored) {
	page := e.bookingPages[pageNo]
	for slot := range page.used {
		e.evictedUpTo = max(e.evictedUpTo, page.records[slot].Seq)
	}
	if more := int(pageNo) + 1 - len(e.evictedPages); more > 0 {
		e.evictedPages = append(e.evictedPages, make([]frame.Stored, more)...)
	}
	e.evictedPages[pageNo] = stored
	e.bookingPages[pageNo] = nil
}

// AppendStored appends the blocks of the evicted pages. Some elements may be nil.
func (e *Event) AppendStored(list []frame.Stored) []frame.Stored {
	return append(list, e.evictedPages...)
}
