package boxoffice

import (
	"fmt"
	"iter"
	"math"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

const never = math.MaxInt64

const maxRecord = 8 << 20

// record is what a ledger stores. Its slices are replaced, never changed in place, because snapshots share them.
type record[R any] interface {
	*R
	fields.Value
	keptUntil() int64 // when it may be forgotten, unix ms; never while it must be kept
}

// ledger is a table of all records of one kind, by number from 1, in copy-on-write pages whose current generation is gen. It has
// nothing to do with a booking's ledger of payments.
//
// It is an interface for the sake of build times. Go compiles the methods of a generic type again in every package that can reach
// the type through fields or signatures, and most packages of the engine reach Office.
type ledger[R any] interface {
	anyLedger
	// get returns record n for reading, or nil if it is absent or forgotten.
	get(n uint32) *R
	// share returns record n's share of the digest. The record must exist.
	share(n uint32) uint64
	add(gen uint64, r R) uint32
	put(gen uint64, n uint32, r R)
	all() iter.Seq2[uint32, *R]
	watchEvictions(evicted func(*R))
}

type anyLedger interface {
	last() uint32 // the number of the newest record, or 0 if there never was one
	digest(h uint64) uint64
	freeze() anyLedger
	// write writes nothing if the ledger never had a record.
	write(f *frame.Writer)
	// read continues after the ledger's first frame. Unless e is nil, it evicts the old pages.
	read(f *frame.Reader, gen uint64, e *inventory.Event) frame.Kind
	frameKind() frame.Kind
	verify() error
	due() int64 // nothing can be forgotten earlier, unix ms
	// forget returns how much of limit, a bound on its work, it has used.
	forget(now int64, limit int) (done int)
	oldPages(e *inventory.Event) iter.Seq[frame.PageEviction]
	appendStored(list []frame.Stored) []frame.Stored
}

type pagedLedger[R any, P record[R]] struct {
	kind    frame.Kind
	table   table.Table[cell[R, P], *cell[R, P]]
	index   func(n uint32, r *R) // called for each record that is stored or read from a snapshot, perhaps repeatedly
	unindex func(n uint32, r *R) // called for each record that is forgotten; may be nil
	evicted func(r *R)           // may be nil
	hasher  *hasher[R, P]
}

func newLedger[R any, P record[R]](kind frame.Kind, index, unindex func(n uint32, r *R)) ledger[R] {
	return &pagedLedger[R, P]{kind: kind, table: table.Table[cell[R, P], *cell[R, P]]{Due: never}, index: index, unindex: unindex}
}

type cell[R any, P record[R]] struct {
	r   R
	sum uint64 // the record's share of the digest; 0 in an empty cell
}

// hasher keeps the scratch memory for making cells. The zero value is ready.
type hasher[R any, P record[R]] struct {
	record R
	fields fields.Fields
	buf    []byte
}

// maxHasherBytes is the largest buffer that a hasher keeps, since every event has several hashers.
const maxHasherBytes = 1 << 10

func (s *hasher[R, P]) cell(n uint32, r R) cell[R, P] {
	s.record = r // encoding takes a pointer, and a pointer to r would move r to the heap
	s.buf = s.fields.Append(s.buf[:0], P(&s.record))
	sum := recordSum(n, s.buf)
	if cap(s.buf) > maxHasherBytes {
		*s = hasher[R, P]{}
	}
	return cell[R, P]{r, sum}
}

func recordSum(n uint32, encoded []byte) uint64 { return frame.MixBytes(uint64(n)^frame.K3, encoded) }

func (c *cell[R, P]) Sum(uint32) uint64 { return c.sum }

func (c *cell[R, P]) KeptUntil() int64 { return P(&c.r).keptUntil() }

func (c *cell[R, P]) Write(f *frame.Writer) { f.Str(fields.Append(nil, P(&c.r))) }

// fewRecords is how many records a ledger can have without keeping its hasher. Most ledgers are nearly empty.
const fewRecords = 16

func (l *pagedLedger[R, P]) cell(n uint32, r R) cell[R, P] {
	h := l.hasher
	if h == nil {
		h = new(hasher[R, P])
	}
	if l.table.Last > fewRecords {
		l.hasher = h
	}
	return h.cell(n, r)
}

func (l *pagedLedger[R, P]) get(n uint32) *R {
	if c := l.table.Get(n); c != nil {
		return &c.r
	}
	return nil
}

func (l *pagedLedger[R, P]) share(n uint32) uint64 { return l.table.Get(n).sum }

func (l *pagedLedger[R, P]) add(gen uint64, r R) uint32 {
	n := table.Add(&l.table, gen)
	l.put(gen, n, r)
	return n
}

func (l *pagedLedger[R, P]) put(gen uint64, n uint32, r R) {
	c := table.Put(&l.table, n, l.cell(n, r), gen)
	l.index(n, &c.r)
}

func (l *pagedLedger[R, P]) all() iter.Seq2[uint32, *R] {
	return func(yield func(uint32, *R) bool) {
		for n, c := range l.table.All() {
			if !yield(n, &c.r) {
				return
			}
		}
	}
}

func (l *pagedLedger[R, P]) last() uint32          { return l.table.Last }
func (l *pagedLedger[R, P]) frameKind() frame.Kind { return l.kind }
func (l *pagedLedger[R, P]) due() int64            { return l.table.Due }

func (l *pagedLedger[R, P]) digest(h uint64) uint64 {
	if l.table.Last == 0 {
		return h
	}
	return frame.Mix(frame.Mix(h, uint64(l.kind)<<32|uint64(l.table.Last)), l.table.Sum)
}

func (l *pagedLedger[R, P]) freeze() anyLedger {
	return &pagedLedger[R, P]{kind: l.kind, table: table.Freeze(&l.table)}
}

func (l *pagedLedger[R, P]) write(f *frame.Writer) {
	if l.table.Last == 0 {
		return
	}
	f.Begin(l.kind)
	f.U32(l.table.Last) // written first, because the newest pages may have been dropped
	f.End()
	table.Write(&l.table.Untyped, f, l.kind)
}

func (l *pagedLedger[R, P]) read(f *frame.Reader, gen uint64, e *inventory.Event) frame.Kind {
	l.table.Last = f.U32()
	if f.Err == nil && l.table.Last == 0 {
		f.Fail("an empty ledger")
	}
	f.Done()
	pageNo := uint32(0)
	next := table.Read(&l.table, f, l.kind, gen, func(n uint32, c *cell[R, P]) {
		if beginsPage := (n-1)%table.RecordsInPage == 0; beginsPage {
			l.evictRead(f, e, pageNo)
			pageNo = (n - 1) / table.RecordsInPage
		}
		var r R
		if err := fields.Read(f.Str(maxRecord), P(&r)); err != nil {
			f.Fail("record %d of kind %d: %v", n, l.kind, err)
			return
		}
		*c = l.cell(n, r)
		l.index(n, &c.r)
	})
	l.evictRead(f, e, pageNo)
	return next
}

func (l *pagedLedger[R, P]) verify() error {
	var s hasher[R, P] // not the ledger's: verify only reads
	for n, c := range l.table.All() {
		if again := s.cell(n, c.r); again.sum != c.sum {
			return fmt.Errorf("record %d of kind %d has changed since it was stored", n, l.kind)
		}
	}
	if err := table.Check(&l.table.Untyped); err != nil {
		return fmt.Errorf("records of kind %d: %w", l.kind, err)
	}
	return nil
}

func (l *pagedLedger[R, P]) forget(now int64, limit int) int {
	if l.table.Due > now || limit <= 0 {
		return 0
	}
	return table.Forget(&l.table, now, limit, func(n uint32, c *cell[R, P]) {
		if l.unindex != nil {
			l.unindex(n, &c.r)
		}
	})
}

func digestOf(h uint64, ledgers []anyLedger) uint64 {
	for _, each := range ledgers {
		h = each.digest(h)
	}
	return h
}

func freezeAll(ledgers []anyLedger) []anyLedger {
	frozen := make([]anyLedger, 0, len(ledgers))
	for _, each := range ledgers {
		if each.last() > 0 {
			frozen = append(frozen, each.freeze())
		}
	}
	return frozen
}

// readAll reads the ledgers that come next in a snapshot, which omits empty ones. kind is that of the frame already read.
func readAll(r *frame.Reader, kind frame.Kind, ledgers []anyLedger, gen uint64, e *inventory.Event) frame.Kind {
	for _, each := range ledgers {
		if r.Err == nil && each.frameKind() == kind {
			kind = each.read(r, gen, e)
		}
	}
	return kind
}

func checkAll(ledgers []anyLedger) error {
	for _, each := range ledgers {
		if err := each.verify(); err != nil {
			return err
		}
	}
	return nil
}

// with adds n to an ascending set, perhaps in place.
func with(list []uint32, n uint32) []uint32 {
	if i, ok := slices.BinarySearch(list, n); !ok {
		return slices.Insert(list, i, n)
	}
	return list
}

// without removes n from an ascending list, in place. It moves the shorter side, because most lists are served from the front.
func without(list []uint32, n uint32) []uint32 {
	switch i, ok := slices.BinarySearch(list, n); {
	case !ok:
		return list
	case i < len(list)/2:
		copy(list[1:], list[:i])
		return list[1:]
	default:
		return slices.Delete(list, i, i+1)
	}
}

func addTo[K comparable](index map[K][]uint32, k K, n uint32) { index[k] = with(index[k], n) }

func removeFrom[K comparable](index map[K][]uint32, k K, n uint32) {
	if list := without(index[k], n); len(list) > 0 {
		index[k] = list
	} else {
		delete(index, k)
	}
}
