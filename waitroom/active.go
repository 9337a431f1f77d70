package waitroom

import (
	"container/heap"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
	"github.com/usherhq/usher/shard/table"
)

// activeTable holds a record for each current admission, in no order. Its pages are copied on write, because snapshots share
// them: gen is the current generation. For the room's digest, put and remove return the record's hash, and change returns the new
// hash minus the old.
type activeTable struct {
	pages []*activePage

	// Snapshots leave out these indexes. In a DenseMap, 0 means absent.
	byTicket  table.DenseMap // ticket to 1 + the number of its record
	byHold    table.DenseMap // holdRef.key to ticket
	free      []uint32
	deadlines deadlines
}

type admissionRecord struct {
	ticket   uint32
	deadline int64     // when the session must have begun or, once it has, when it ends; in unix ms
	holds    []holdRef // copied for each change, because snapshots share the list
	offer    Offer     // the result of the ticket's request, if any
	activeExtras
}

// activeExtras exist from OptionsVersion on. Snapshots and digests leave them out while they are zero.
type activeExtras struct {
	session uint64 // identifies the one browser that may use the admission; 0 if any may
	lastEnd int64  // the latest deadline that a Visit can set, in unix ms; 0 if the session has no idle timeout
	promise promise
}

func (x *activeExtras) Fields(f *fields.Fields) {
	f.U64(&x.session)
	f.I64(&x.lastEnd)
	x.promise.list(f)
}

type holdRef struct{ event, hold uint32 }

func (h holdRef) key() uint64 { return uint64(h.event)<<32 | uint64(h.hold) }

type activePage struct {
	gen  uint64
	recs [activeInPage]admissionRecord // a record whose ticket is 0 is unused
}

const (
	activeShift  = 8
	activeInPage = 1 << activeShift

	// maxHolds is how many holds a session tracks. A booking does not end a session that has had more, since an untracked hold
	// may still be active.
	maxHolds = 64
)

// get returns nil if the ticket has no admission.
func (t *activeTable) get(ticket uint32) *admissionRecord {
	at, ok := t.find(ticket)
	if !ok {
		return nil
	}
	return &t.pages[at>>activeShift].recs[at&(activeInPage-1)]
}

func (t *activeTable) find(ticket uint32) (at uint32, ok bool) {
	numberPlusOne := t.byTicket.Get(uint64(ticket))
	return numberPlusOne - 1, numberPlusOne != 0
}

// forWrite copies the record's page if a snapshot may be reading it.
func (t *activeTable) forWrite(gen uint64, at uint32) *admissionRecord {
	page := t.pages[at>>activeShift]
	if page.gen != gen {
		copied := *page
		copied.gen = gen
		page = &copied
		t.pages[at>>activeShift] = page
	}
	return &page.recs[at&(activeInPage-1)]
}

func (t *activeTable) put(gen uint64, ticket uint32, deadline int64) uint64 {
	// List a new page's records backwards, so that the lowest is taken first.
	if len(t.free) == 0 {
		first := uint32(len(t.pages)) << activeShift
		t.pages = append(t.pages, &activePage{gen: gen})
		for i := range uint32(activeInPage) {
			t.free = append(t.free, first+activeInPage-1-i)
		}
	}

	at := t.free[len(t.free)-1]
	t.free = t.free[:len(t.free)-1]
	record := t.forWrite(gen, at)
	*record = admissionRecord{ticket: ticket, deadline: deadline}
	t.byTicket.Set(uint64(ticket), 1+at)
	t.deadlines.add(deadline, ticket)
	return record.sum()
}

// change, like remove, requires that the ticket has a record.
func (t *activeTable) change(gen uint64, ticket uint32, write func(*admissionRecord)) uint64 {
	at, _ := t.find(ticket)
	record := t.forWrite(gen, at)
	before := record.sum()
	write(record)
	return record.sum() - before
}

func (t *activeTable) remove(gen uint64, ticket uint32) uint64 {
	at, _ := t.find(ticket)
	record := t.forWrite(gen, at)
	sum := record.sum()
	for _, hold := range record.holds {
		t.byHold.Set(hold.key(), 0)
	}
	*record = admissionRecord{}
	t.byTicket.Set(uint64(ticket), 0)
	t.free = append(t.free, at)
	t.dropOutdatedDeadlines()
	return sum
}

// dropOutdatedDeadlines keeps a buyer who has left from costing memory for a whole session.
func (t *activeTable) dropOutdatedDeadlines() {
	records := len(t.pages)*activeInPage - len(t.free)
	if len(t.deadlines) <= 4*records+1024 {
		return
	}
	t.deadlines = slices.DeleteFunc(t.deadlines, t.isOutdated)
	heap.Init(&t.deadlines)
}

func (t *activeTable) isOutdated(d deadline) bool {
	record := t.get(d.ticket)
	return record == nil || record.deadline != d.at
}

// sum hashes optional fields only if they are set, so that older records keep their hashes.
func (a *admissionRecord) sum() uint64 {
	h := frame.Mix(uint64(a.ticket)^frame.K2, uint64(a.deadline))
	for _, hold := range a.holds {
		h = frame.Mix(h, hold.key())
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

// dueBy may report true for an outdated entry.
func (t *activeTable) dueBy(now int64) bool { return len(t.deadlines) > 0 && t.deadlines[0].at <= now }

// firstOverdue returns nil if no admission is overdue. It drops outdated deadlines on the way.
func (t *activeTable) firstOverdue(now int64) *admissionRecord {
	for ; t.dueBy(now); t.deadlines.popFirst() {
		if first := t.deadlines[0]; !t.isOutdated(first) {
			return t.get(first.ticket)
		}
	}
	return nil
}

// EachAdmission calls fn for each admission that is not over, in no order. The deadline, in unix ms, is
// when the session must have begun or, if started, when it ends. It may have passed already, if no
// command has ended the admission yet.
func (r *Room) EachAdmission(fn func(ticket uint32, deadline int64, started bool)) {
	for _, page := range r.active.pages {
		for i := range page.recs {
			if record := &page.recs[i]; record.ticket != 0 {
				fn(record.ticket, record.deadline, r.ticket(record.ticket).current() == InShop)
			}
		}
	}
}
