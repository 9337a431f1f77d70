// Package lookup tells which of a group's records may have a key, such as a holder or a part of a name, so that a scan can skip
// the others. It never excludes a match, and the caller compares the rest.
//
// An [Index] keeps a Bloom filter of 1,024 bits for each page of an event's records. The filters are bit-sliced: one word holds
// the same bit of a block of 64 filters, so a search excludes a whole block with a few loads. Unlike a hash table, this takes
// about two bytes for a key, and never rehashes.
//
// A [Search] indexes new records within its caller's budget, so an unused index costs nothing. An index is in no snapshot or
// digest, and no command reads it. Because searches change the index, they may run together with reads of the state, but not with
// each other.
package lookup

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
)

// Source describes the records of an Index. In each event they are numbered from 1.
type Source struct {
	// PageSize is how many consecutive records share a filter. Together they should have about 64 Whole keys, or 250 Fragments.
	PageSize uint32
	// Written yields at least the events that have got records, or have come back from the archive, since it was last called.
	Written iter.Seq[uint32]
	// Last returns the number of an event's newest record. If the event's records are in the archive, it returns 0 and true instead.
	Last func(event uint32) (last uint32, archived bool)
	// Keys yields the keys of the records after+1…last. If a record gains a key, or must no longer be found by one, call
	// Index.Changed.
	Keys func(event, after, last uint32) iter.Seq[Key]
}

// Index finds the records of one Source.
type Index struct {
	source   Source
	filters  filters
	events   map[uint32]*indexed
	behind   eventBits // the events that may have records to index, as of the last call of Source.Written
	archived eventBits // the events whose records cannot be indexed
}

type indexed struct {
	last  uint32   // the records up to this one are indexed
	pages []page   // ascending, without the pages that have no key
	stale []uint32 // pages whose filters Changed has emptied
}

// page locates the filter of the records no×PageSize+1…(no+1)×PageSize.
type page struct {
	no     uint32
	filter filterNo
}

func (e *indexed) find(no uint32) (at int, found bool) {
	return slices.BinarySearchFunc(e.pages, no, func(p page, no uint32) int { return cmp.Compare(p.no, no) })
}

// New returns an empty index.
func New(source Source) *Index { return &Index{source: source, events: make(map[uint32]*indexed)} }

// Changed forgets at once the keys of record n, which may be personal data. A later search reads them again. x may be nil.
func (x *Index) Changed(event, n uint32) {
	if x == nil {
		return
	}
	e := x.events[event]
	if e == nil || n > e.last {
		return
	}
	no := (n - 1) / x.source.PageSize
	block, column := x.filters.locate(x.filterOf(event, e, no))
	block.empty(column)
	if block.stale&column == 0 {
		block.stale |= column
		e.stale = append(e.stale, no)
	}
}

// Forget drops an event that has been evicted or deleted.
func (x *Index) Forget(event uint32) {
	if e := x.events[event]; e != nil {
		x.filters.free(e.pages...)
		delete(x.events, event)
	}
	x.behind.add(event)
}

// catchUp indexes new records, and then stale pages, while the budget lasts. A page costs 1, and each key 1 more. The result is
// nil if the event is archived or has no records.
func (x *Index) catchUp(event uint32, budget *int) *indexed {
	last, archived := x.source.Last(event)
	x.archived.set(event, archived)
	if last == 0 {
		x.behind.set(event, false)
		return nil
	}
	e := x.events[event]
	if e == nil {
		e = new(indexed)
		x.events[event] = e
	}

	for e.last < last && *budget > 0 {
		_, end := x.bounds(e.last/x.source.PageSize, last)
		*budget -= 1 + x.addKeys(event, e, e.last, end)
		e.last = end
	}
	for len(e.stale) > 0 && *budget > 0 {
		*budget -= 1 + x.refill(event, e, e.stale[0])
		e.stale = e.stale[1:]
	}
	x.behind.set(event, e.last < last || len(e.stale) > 0)
	return e
}

// bounds returns the records after+1…end of a page, in an event whose newest record is last.
func (x *Index) bounds(no, last uint32) (after, end uint32) {
	after = no * x.source.PageSize
	return after, after + min(x.source.PageSize, last-after)
}

// maxKeys bounds the work for one page. With more keys, a filter would exclude hardly anything.
const maxKeys = filterBits

// addKeys indexes the records after+1…last, which must be in one page, and returns how many keys it has read.
func (x *Index) addKeys(event uint32, e *indexed, after, last uint32) (keys int) {
	var block *block
	var column uint64
	for key := range x.source.Keys(event, after, last) {
		if keys == 0 {
			block, column = x.filters.locate(x.filterOf(event, e, after/x.source.PageSize))
		}
		if keys == maxKeys {
			block.overfull |= column
			break
		}
		block.add(column, key)
		keys++
	}
	return keys
}

func (x *Index) refill(event uint32, e *indexed, no uint32) (keys int) {
	at, _ := e.find(no)
	block, column := x.filters.locate(e.pages[at].filter)
	block.stale &^= column
	after, end := x.bounds(no, e.last)
	keys = x.addKeys(event, e, after, end)
	if keys == 0 {
		x.filters.free(e.pages[at])
		e.pages = slices.Delete(e.pages, at, at+1)
	}
	return keys
}

func (x *Index) filterOf(event uint32, e *indexed, no uint32) filterNo {
	at, found := e.find(no)
	if !found {
		e.pages = slices.Insert(e.pages, at, page{no, x.filters.take(event)})
	}
	return e.pages[at].filter
}

// Check verifies that each indexed record is found by all its keys, and that nothing is left of a forgotten page.
func (x *Index) Check() error {
	pages := 0
	for event, e := range x.events {
		if last, _ := x.source.Last(event); last == 0 || last < e.last {
			return fmt.Errorf("event %d is indexed up to record %d, but has %d in memory", event, e.last, last)
		}
		if err := x.checkKeys(event, e); err != nil {
			return err
		}
		pages += len(e.pages)
	}
	return x.filters.check(pages)
}

func (x *Index) checkKeys(event uint32, e *indexed) error {
	for after := uint32(0); after < e.last; {
		no := after / x.source.PageSize
		_, end := x.bounds(no, e.last)
		at, found := e.find(no)
		for key := range x.source.Keys(event, after, end) {
			if !found || !x.filters.has(e.pages[at].filter, event, key) {
				return fmt.Errorf("the index lacks a key of the records %d to %d of event %d", after+1, end, event)
			}
		}
		after = end
	}
	return nil
}
