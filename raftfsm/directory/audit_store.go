package directory

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/usherhq/usher/shard/audit"
)

// AuditPool says with which other entries an entry competes for memory.
type AuditPool uint8

// The pools. Their numbers are stored.
const (
	AuditChanges  AuditPool = iota
	AuditRoutine            // actions that come with every sale or guest
	AuditRejected           // calls that changed nothing
	pools
)

// auditCapacity is the size of each pool, in bytes.
var auditCapacity = [pools]int{AuditChanges: 32 << 20, AuditRoutine: 16 << 20, AuditRejected: 4 << 20}

// auditPendingFor is how long an entry waits for its result, in ms. After that its node has probably stopped, and the action may have
// been taken.
const auditPendingFor = 10 * 60 * 1000

// AuditEntry is one action. It is replaced, never changed.
type AuditEntry struct {
	Number  uint32
	At      int64 // unix ms of log time
	Share   uint64
	Pool    AuditPool
	Pending bool     // it is not in its pool yet
	ID      audit.ID // only in a pending entry from FileAudit, whose result will come under this ID
	Action  string
	Result  string // empty if there is none
}

// AuditRecord is the JSON in an entry's Action or Result. Package access defines what it says. Below cluster version 16, an
// action and its result are two separate entries, and the result's Of is the number of the action's entry.
type AuditRecord struct {
	KeyID   string `json:"k,omitempty"`
	Session string `json:"e,omitempty"`
	// Venues lists the session's venues, joined by commas, because an erasure needs them after the session is deleted.
	Venues    string `json:"v,omitempty"`
	Name      string `json:"n,omitempty"`
	Address   string `json:"a,omitempty"`
	Action    string `json:"d,omitempty"`
	Reason    string `json:"r,omitempty"`
	Holder    string `json:"h,omitempty"`
	Privilege string `json:"p,omitempty"`
	Of        uint32 `json:"of,omitempty"`
	Status    int    `json:"s,omitempty"`
	Made      string `json:"m,omitempty"`    // path of the resource that the call created
	Note      string `json:"note,omitempty"` // from cluster version 16 on
}

// auditEntryOverhead is the memory of an entry besides its texts, in bytes.
const auditEntryOverhead = 80

func (e *AuditEntry) size() int { return auditEntryOverhead + len(e.Action) + len(e.Result) }

// auditStore holds the entries in bounded memory. An entry is pending until its result arrives, and only then goes to a pool, so
// rejected calls never compete with changes. A share is one caller's entries in a pool. A full pool evicts the oldest entry of
// its largest share, so that nobody can push out the entries of others.
type auditStore struct {
	pending []*AuditEntry // by number
	pools   [pools]pool
	notes   notes
}

type pool struct {
	shares map[uint64]*share
	bytes  int
}

type share struct {
	entries []*AuditEntry // in the order in which they ended
	bytes   int
}

// Begin adds a pending entry, whose number must be the highest so far.
func (l *auditStore) Begin(e AuditEntry) {
	l.expire(e.At)
	e.Pending = true
	l.pending = append(l.pending, &e)
	l.notes.add(&e)
}

func (l *auditStore) expire(now int64) {
	for len(l.pending) > 0 && l.pending[0].At+auditPendingFor <= now {
		const rejected, noResult = false, ""
		l.End(l.pending[0].Number, rejected, noResult)
	}
}

func (l *auditStore) pendingNumber(id audit.ID) uint32 {
	for _, e := range slices.Backward(l.pending) { // the oldest are those of stopped nodes, whose results never come
		if e.ID == id {
			return e.Number
		}
	}
	return 0
}

func (l *auditStore) End(number uint32, rejected bool, result string) {
	at, found := slices.BinarySearchFunc(l.pending, number, func(entry *AuditEntry, n uint32) int { return cmp.Compare(entry.Number, n) })
	if !found {
		return
	}

	entry := *l.pending[at]
	l.notes.remove(&entry)
	copy(l.pending[1:], l.pending[:at]) // close the hole from the front: most entries end in order, so few move
	l.pending[0] = nil
	l.pending = l.pending[1:]
	l.addEnded(entry, rejected, result)
}

func (l *auditStore) addEnded(entry AuditEntry, rejected bool, result string) {
	entry.Pending = false
	entry.ID = audit.ID{}
	entry.Result = result
	if rejected {
		entry.Pool = AuditRejected
	}
	l.notes.add(&entry)
	p := &l.pools[entry.Pool]
	p.add(&entry)
	for p.bytes > auditCapacity[entry.Pool] {
		l.notes.remove(p.evict())
	}
}

func (p *pool) add(e *AuditEntry) {
	if p.shares == nil {
		p.shares = map[uint64]*share{}
	}
	s := p.shares[e.Share]
	if s == nil {
		s = new(share)
		p.shares[e.Share] = s
	}
	s.entries = append(s.entries, e)
	s.bytes += e.size()
	p.bytes += e.size()
}

func (p *pool) evict() *AuditEntry {
	id, largest := p.largestShare()
	oldest := largest.entries[0]
	size := oldest.size()
	largest.entries[0] = nil
	largest.entries = largest.entries[1:]
	largest.bytes -= size
	p.bytes -= size
	if len(largest.entries) == 0 {
		delete(p.shares, id)
	}
	return oldest
}

// largestShare breaks ties by id, so that all replicas agree.
func (p *pool) largestShare() (largestID uint64, largest *share) {
	for id, s := range p.shares {
		isLarger := largest == nil || s.bytes > largest.bytes
		winsTie := !isLarger && s.bytes == largest.bytes && id < largestID
		if isLarger || winsTie {
			largestID = id
			largest = s
		}
	}
	return largestID, largest
}

func (l *auditStore) Redact(number uint32, action string) {
	replace := func(entries []*AuditEntry) (saved int) {
		at := slices.IndexFunc(entries, func(e *AuditEntry) bool { return e.Number == number })
		if at < 0 || len(action) > len(entries[at].Action) {
			return 0
		}
		e := *entries[at]
		l.notes.remove(&e)
		saved = len(e.Action) - len(action)
		entries[at] = &e
		e.Action = action
		l.notes.add(&e)
		return saved
	}
	replace(l.pending)
	for i := range l.pools {
		for _, s := range l.pools[i].shares {
			saved := replace(s.entries)
			s.bytes -= saved
			l.pools[i].bytes -= saved
		}
	}
}

// Entries returns all entries in the order that Restore needs, which is the same on all replicas.
func (l *auditStore) Entries() []*AuditEntry {
	all := slices.Clone(l.pending)
	for _, p := range l.pools {
		for _, id := range slices.Sorted(maps.Keys(p.shares)) {
			all = append(all, p.shares[id].entries...)
		}
	}
	return all
}

func (l *auditStore) Restore(e AuditEntry) error {
	switch {
	case e.Pool >= pools || e.Number == 0 || e.Action == "":
		return errors.New("an entry of the audit log is invalid")
	case !e.Pending:
		l.pools[e.Pool].add(&e)
		if l.pools[e.Pool].bytes > auditCapacity[e.Pool] {
			return errors.New("a pool of the audit log is too large")
		}
	case len(l.pending) > 0 && l.pending[len(l.pending)-1].Number >= e.Number:
		return errors.New("the pending entries of the audit log are out of order")
	default:
		l.pending = append(l.pending, &e)
	}
	l.notes.add(&e)
	return nil
}

// AuditShareOf returns the AuditEntry.Share of an organizer's callers with this name. organizer is a sorted list of venues,
// joined by commas.
func AuditShareOf(organizer, name string) uint64 {
	return xxhash.Sum64String(organizer + "\x00" + name)
}

type auditShareID struct {
	Pool  AuditPool
	Share uint64
}

func (l *auditStore) Shares() (all []auditShareID) {
	for i := range l.pools {
		for id := range l.pools[i].shares {
			all = append(all, auditShareID{AuditPool(i), id})
		}
	}
	return all
}

// Of returns a share's entries, which are valid until the log changes. An entry's index never grows.
func (l *auditStore) Of(id auditShareID) []*AuditEntry {
	if s := l.pools[id.Pool].shares[id.Share]; s != nil {
		return s.entries
	}
	return nil
}

// Pending returns a slice that is valid until the log changes.
func (l *auditStore) Pending() []*AuditEntry { return l.pending }
