package boxoffice

import (
	"iter"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

// The old bookings of an event whose sale has no end are evicted by the page. A page of a ledger follows once the bookings of all its
// records are evicted.

type aging interface {
	isOld(e *inventory.Event) bool
}

func (r *orderRecord) isOld(e *inventory.Event) bool   { return e.IsEvicted(r.Booking) }
func (r *paidRecord) isOld(e *inventory.Event) bool    { return e.IsEvicted(r.Booking) }
func (r *MailLog) isOld(e *inventory.Event) bool       { return e.IsEvicted(r.Booking) }
func (r *JournalRecord) isOld(e *inventory.Event) bool { return e.IsEvicted(r.Payment) }
func (r *sellerRun) isOld(e *inventory.Event) bool     { return e.IsEvicted(r.From) }
func (r *termsRecord) isOld(e *inventory.Event) bool   { return r.Hold == 0 || e.IsEvicted(r.Booking) }
func (r *lastingKey) isOld(e *inventory.Event) bool    { return r.Booking == 0 || e.IsEvicted(r.Booking) }

// EvictablePages is shard.State.EvictablePages for the whole group: it returns pages of ledgers once the seats have none left. Store
// the pages, and pass them to shard.State.EvictPages.
func (o *Office) EvictablePages(before int64, limit int) []frame.PageEviction {
	list := o.seats.EvictablePages(before, limit)
	if len(list) > 0 {
		return list
	}
	for eviction := range o.oldPages {
		list = append(list, eviction)
		if len(list) == limit {
			break
		}
	}
	if len(list) > 0 {
		o.gen++ // commands now copy these pages before they change them
	}
	return list
}

func (o *Office) oldPages(yield func(frame.PageEviction) bool) {
	for f := range o.inMemory() {
		e := o.withEvictedPages(f.event)
		if e == nil {
			continue
		}
		for _, records := range f.ledgers() {
			for eviction := range records.oldPages(e) {
				if !yield(eviction) {
					return
				}
			}
		}
	}
}

// withEvictedPages returns nil unless the event is in memory and has evicted pages.
func (o *Office) withEvictedPages(event uint32) *inventory.Event {
	if int(event) >= o.seats.Events() || o.seats.Archived(event) || o.seats.Event(event).EvictedUpTo() == 0 {
		return nil
	}
	return o.seats.Event(event)
}

func (l *pagedLedger[R, P]) oldPages(e *inventory.Event) iter.Seq[frame.PageEviction] {
	return func(yield func(frame.PageEviction) bool) {
		for pageNo := range table.Evictable(&l.table.Untyped) {
			cells := table.EvictableAt(&l.table, pageNo)
			if l.isOld(e, pageNo, cells) && !yield(l.eviction(pageNo, cells)) {
				return
			}
		}
	}
}

// evictRead evicts an old page that was just read from a snapshot. e may be nil.
func (l *pagedLedger[R, P]) evictRead(f *frame.Reader, e *inventory.Event, pageNo uint32) {
	if cells := table.EvictableAt(&l.table, pageNo); e != nil && cells != nil && l.isOld(e, pageNo, cells) {
		f.EvictNow(l.eviction(pageNo, cells))
	}
}

func (l *pagedLedger[R, P]) isOld(e *inventory.Event, pageNo uint32, cells []cell[R, P]) bool {
	if l.kind == frameSellers && pageNo == (l.table.Last-1)/table.RecordsInPage {
		return false // every sale reads the newest run
	}
	for i := range cells {
		if r, ok := any(&cells[i].r).(aging); !ok || !r.isOld(e) {
			return false
		}
	}
	return true
}

func (l *pagedLedger[R, P]) eviction(pageNo uint32, cells []cell[R, P]) frame.PageEviction {
	l.table.Decode = decodeCell[R, P]
	eviction := table.Eviction(&l.table.Untyped, pageNo, l.kind)
	replace := eviction.Replace
	eviction.Replace = func(stored frame.Stored) bool {
		done := replace(stored)
		for i := 0; done && l.evicted != nil && i < len(cells); i++ {
			l.evicted(&cells[i].r)
		}
		return done
	}
	return eviction
}

// decodeCell reads a record of an evicted page. This process has encoded it, so its bytes can be hashed as they are.
func decodeCell[R any, P record[R]](f *frame.Reader, n uint32, r table.Record) {
	c := r.(*cell[R, P])
	data := f.Str(maxRecord)
	c.sum = recordSum(n, data)
	if err := fields.Read(data, P(&c.r)); err != nil {
		f.Fail("record %d: %v", n, err)
	}
}

func (l *pagedLedger[R, P]) watchEvictions(evicted func(*R)) { l.evicted = evicted }

func (l *pagedLedger[R, P]) appendStored(list []frame.Stored) []frame.Stored {
	return table.AppendStored(&l.table.Untyped, list)
}
