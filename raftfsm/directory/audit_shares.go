package directory

import "github.com/cespare/xxhash/v2"

// AuditShareOf returns the AuditEntry.Share of an organizer's callers of one name. organizer has the venues, sorted and joined by commas.
func AuditShareOf(organizer, name string) uint64 {
	return xxhash.Sum64String(organizer + "\x00" + name)
}

// AuditShareID names the entries that one share has in one pool.
type AuditShareID struct {
	Pool  AuditPool
	Share uint64
}

// Shares returns the shares that have entries, in no order.
func (l *AuditStore) Shares() (all []AuditShareID) {
	for i := range l.pools {
		for id := range l.pools[i].shares {
			all = append(all, AuditShareID{AuditPool(i), id})
		}
	}
	return all
}

// Of returns the entries of a share. The slice is valid until the log changes. An entry's index in it never grows, so a reader that
// goes backward can pause without missing any.
func (l *AuditStore) Of(id AuditShareID) []*AuditEntry {
	if s := l.pools[id.Pool].shares[id.Share]; s != nil {
		return s.entries
	}
	return nil
}

// Pending returns the entries that are in no pool yet. The slice is valid until the log changes.
func (l *AuditStore) Pending() []*AuditEntry { return l.pending }
