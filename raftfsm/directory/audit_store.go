package directory

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/usherhq/usher/shard/audit"
)

// This file stores the entries of the audit log in bounded memory, so that nobody can push out the entries of others. It belongs
// to the directory's state. Package access defines what an entry says.
//
// An entry that arrives without its result is pending until the result follows. Only then does it go to a pool, so
// rejected calls never compete with changes. A share is one caller's entries in a pool. When a pool is full, its largest share
// loses its oldest entry.

// AuditPool says with which other entries an entry competes for memory.
type AuditPool uint8

// The pools. Their numbers are stored.
const (
	AuditChanges  AuditPool = iota
	AuditRoutine            // actions that come with every sale or guest
	AuditRejected           // calls that changed nothing
	pools                   // the number of pools
)

// auditCapacity is the size of each pool, in bytes.
var auditCapacity = [pools]int{AuditChanges: 32 << 20, AuditRoutine: 16 << 20, AuditRejected: 4 << 20}

// auditPendingFor is how long an entry waits for its result, in ms. After that its node has probably stopped, and the action may have
// been taken.
const auditPendingFor = 10 * 60 * 1000

// AuditEntry is one action. It is replaced, never changed.
type AuditEntry struct {
	Number  uint32
	At      int64  // unix ms of log time
	Share   uint64 // identifies the caller: see AuditShareOf
	Pool    AuditPool
	Pending bool     // it is not in its pool yet
	ID      audit.ID // only in a pending entry from FileAudit, whose result will come under this ID
	Action  string
	Result  string // empty if there is none
}

// AuditRecord is the JSON in an entry's Action or Result. This package decodes it only to index the entries. Below cluster version
// 16, an action and its result are two separate entries, and the result's Of is the number of the action's entry.
type AuditRecord struct {
	KeyID   string `json:"k,omitempty"`
	Session string `json:"e,omitempty"`
	// Venues lists the session's venues, joined by commas. They are copied here because an erasure of personal data still needs them
	// after the session has been deleted.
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

// auditStore holds the entries. The zero value is empty.
type auditStore struct {
	pending []*AuditEntry // by number; the calls in flight, and those of nodes that stopped
	pools   [pools]pool
	notes   notes // an index of the entries whose action has a note (AuditRecord.Note)
}

// pool holds the finished entries of one AuditPool, by caller.
type pool struct {
	shares map[uint64]*share
	bytes  int
}

// share holds one caller's entries in one pool.
type share struct {
	entries []*AuditEntry // in the order in which they ended
	bytes   int
}

// Begin adds a pending entry. Its number must be higher than all before.
func (l *auditStore) Begin(e AuditEntry) {
	l.expire(e.At)
	e.Pending = true
	l.pending = append(l.pending, &e)
	l.notes.add(&e)
}

// expire ends the entries that have waited too long, without a result.
func (l *auditStore) expire(now int64) {
	for len(l.pending) > 0 && l.pending[0].At+auditPendingFor <= now {
		const rejected, noResult = false, ""
		l.End(l.pending[0].Number, rejected, noResult)
	}
}

// pendingNumber returns the number of the pending entry with an ID, or 0.
func (l *auditStore) pendingNumber(id audit.ID) uint32 {
	for _, e := range slices.Backward(l.pending) { // the oldest are those of stopped nodes, whose results never come
		if e.ID == id {
			return e.Number
		}
	}
	return 0
}

// End gives a pending entry its result. It does nothing for any other number.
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

// addEnded puts an entry with its result into its pool, and evicts entries until the pool fits again.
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

// evict removes and returns the oldest entry of the largest share.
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

// largestShare returns the share with the most bytes. Ties go to the lowest id, so that all replicas choose the same share.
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

// Redact replaces the action of an entry, unless the new one is longer. It does nothing for an unknown number.
func (l *auditStore) Redact(number uint32, action string) {
	// replace redacts the entry if it is in the list, and returns how many bytes that saves.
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

// Entries returns all entries, in the order in which Restore needs them. Replicas with equal logs return the same order.
func (l *auditStore) Entries() []*AuditEntry {
	all := slices.Clone(l.pending)
	for _, p := range l.pools {
		for _, id := range slices.Sorted(maps.Keys(p.shares)) {
			all = append(all, p.shares[id].entries...)
		}
	}
	return all
}

// Restore adds an entry from a snapshot.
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

// AuditShareOf returns the AuditEntry.Share of the callers with this name who belong to an organizer. organizer is the list of the
// organizer's venues, sorted and joined by commas.
func AuditShareOf(organizer, name string) uint64 {
	return xxhash.Sum64String(organizer + "\x00" + name)
}

// auditShareID names the entries that one share has in one pool.
type auditShareID struct {
	Pool  AuditPool
	Share uint64
}

// Shares returns the shares that have entries, in no order.
func (l *auditStore) Shares() (all []auditShareID) {
	for i := range l.pools {
		for id := range l.pools[i].shares {
			all = append(all, auditShareID{AuditPool(i), id})
		}
	}
	return all
}

// Of returns the entries of a share. The slice is valid until the log changes. An entry's index in it never grows, so a reader that
// goes backward can pause without missing any.
func (l *auditStore) Of(id auditShareID) []*AuditEntry {
	if s := l.pools[id.Pool].shares[id.Share]; s != nil {
		return s.entries
	}
	return nil
}

// Pending returns the entries that are in no pool yet. The slice is valid until the log changes.
func (l *auditStore) Pending() []*AuditEntry { return l.pending }
