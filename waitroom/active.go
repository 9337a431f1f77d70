package waitroom

import (
	"container/heap"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/table"
)

const (
	activeShift  = 8
	activeInPage = 1 << activeShift

	// maxHolds is how many holds of a session are counted. With more, bookings do not finish it.
	maxHolds = 64
)

// holdRef names a hold of a session.
type holdRef struct{ event, hold uint32 }

func (h holdRef) key() uint64 { return uint64(h.event)<<32 | uint64(h.hold) }

// active is the record of a queue ticket that is admitted or in its shopping session.
type admissionRecord struct {
	ticket   uint32
	deadline int64     // unix ms when the session must have begun or, once it has, when it ends
	holds    []holdRef // replaced, never written in place; incomplete if more than maxHolds
	offer    Offer
	activeExtras
}

// activeExtras are the parts of an admission that need OptionsVersion. Snapshots and digests leave them out while they are zero.
type activeExtras struct {
	session uint64  // the Visit.Session that the admission is bound to; 0: none
	lastEnd int64   // unix ms beyond which a Visit cannot move the deadline; 0: the session has no idle timeout
	promise promise // see guarantee.go
}

// Fields implements fields.Value.
func (x *activeExtras) Fields(f *fields.Fields) {
	f.U64(&x.session)
	f.I64(&x.lastEnd)
	x.promise.list(f)
}

func (a *admissionRecord) sum() uint64 {
	h := frame.Mix(uint64(a.ticket)^frame.K2, uint64(a.deadline))
	for _, x := range a.holds {
		h = frame.Mix(h, x.key())
	}
	if o := &a.offer; *o != (Offer{}) {
		h = frame.Mix(h+uint64(o.Miss)<<8+uint64(fields.Pack(o.Pending, o.TypesLost)), holdRef{o.Event, o.Hold}.key()^frame.K3)
	}
	if a.activeExtras != (activeExtras{}) {
		h = frame.Mix(frame.Mix(h, a.session^frame.K2), uint64(a.lastEnd)^frame.K3)
		h = frame.Mix(h, a.promise.sum()^frame.K2)
	}
	return h
}

type activePage struct {
	gen  uint64
	recs [activeInPage]admissionRecord // ticket 0: free
}

// activeTable has the admissions that are not over. The order of the records has no meaning.
type activeTable struct {
	pages []*activePage

	// Derived.
	byTicket  table.DenseMap // ticket → 1 + record
	byHold    table.DenseMap // holdRef.key → ticket
	free      []uint32
	deadlines deadlines
}

// find returns the number of a ticket's record.
func (t *activeTable) find(ticket uint32) (at uint32, ok bool) {
	n := t.byTicket.Get(uint64(ticket))
	return n - 1, n != 0
}

// get returns a ticket's record for reading, or nil.
func (t *activeTable) get(ticket uint32) *admissionRecord {
	at, ok := t.find(ticket)
	if !ok {
		return nil
	}
	return &t.pages[at>>activeShift].recs[at&(activeInPage-1)]
}

func (t *activeTable) forWrite(gen uint64, at uint32) *admissionRecord {
	p := t.pages[at>>activeShift]
	if p.gen != gen {
		c := *p
		c.gen = gen
		p = &c
		t.pages[at>>activeShift] = p
	}
	return &p.recs[at&(activeInPage-1)]
}

// put adds a record, and returns its digest.
func (t *activeTable) put(gen uint64, ticket uint32, deadline int64) uint64 {
	if len(t.free) == 0 {
		first := uint32(len(t.pages)) << activeShift
		t.pages = append(t.pages, &activePage{gen: gen})
		for i := range uint32(activeInPage) {
			t.free = append(t.free, first+activeInPage-1-i)
		}
	}
	at := t.free[len(t.free)-1]
	t.free = t.free[:len(t.free)-1]
	a := t.forWrite(gen, at)
	*a = admissionRecord{ticket: ticket, deadline: deadline}
	t.byTicket.Set(uint64(ticket), 1+at)
	t.deadlines.add(deadline, ticket)
	return a.sum()
}

// change lets write change a record, and returns the difference to its digest.
func (t *activeTable) change(gen uint64, ticket uint32, write func(*admissionRecord)) uint64 {
	at, _ := t.find(ticket)
	a := t.forWrite(gen, at)
	was := a.sum()
	write(a)
	return a.sum() - was
}

// remove removes a record, and returns its digest.
func (t *activeTable) remove(gen uint64, ticket uint32) uint64 {
	at, _ := t.find(ticket)
	a := t.forWrite(gen, at)
	sum := a.sum()
	for _, h := range a.holds {
		t.byHold.Set(h.key(), 0)
	}
	*a = admissionRecord{}
	t.byTicket.Set(uint64(ticket), 0)
	t.free = append(t.free, at)
	return sum
}

// dueBy reports whether a deadline has passed at now.
func (t *activeTable) dueBy(now int64) bool { return len(t.deadlines) > 0 && t.deadlines[0].at <= now }

// firstOverdue returns the record with the earliest deadline if that has passed, or else nil. It drops the outdated deadlines before it.
func (t *activeTable) firstOverdue(now int64) *admissionRecord {
	for ; t.dueBy(now); t.deadlines.popFirst() {
		if a := t.get(t.deadlines[0].ticket); a != nil && a.deadline == t.deadlines[0].at {
			return a
		}
	}
	return nil
}

// EachAdmission calls fn for each admission that is not over, in no order. The deadline, in unix ms, is
// when the session must have begun or, if started, when it ends. It may have passed already, if no
// command has ended the admission yet.
func (r *Room) EachAdmission(fn func(ticket uint32, deadline int64, started bool)) {
	for _, p := range r.active.pages {
		for i := range p.recs {
			if a := &p.recs[i]; a.ticket != 0 {
				fn(a.ticket, a.deadline, r.ticket(a.ticket).current() == InShop)
			}
		}
	}
}

// deadlines is a heap of deadlines, earliest first. When a ticket's deadline changes, the old one stays
// in the heap until its time, and is then ignored.
type deadlines []deadline

type deadline struct {
	at     int64
	ticket uint32
}

func (a deadlines) Len() int { return len(a) }

func (a deadlines) Less(i, j int) bool {
	return a[i].at < a[j].at || a[i].at == a[j].at && a[i].ticket < a[j].ticket
}

func (a deadlines) Swap(i, j int) { a[i], a[j] = a[j], a[i] }

func (a *deadlines) Push(x any) { *a = append(*a, x.(deadline)) }

func (a *deadlines) Pop() any {
	last := len(*a) - 1
	x := (*a)[last]
	*a = (*a)[:last]
	return x
}

// add does not call heap.Push, which would allocate for each deadline.
func (a *deadlines) add(at int64, ticket uint32) {
	*a = table.Append(*a, deadline{at, ticket})
	heap.Fix(a, len(*a)-1)
}

func (a *deadlines) popFirst() deadline { return heap.Pop(a).(deadline) }
