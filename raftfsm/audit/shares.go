package audit

import "github.com/cespare/xxhash/v2"

// ShareOf returns the Entry.Share of an organizer's callers of one name. organizer has the venues, sorted and joined by commas.
func ShareOf(organizer, name string) uint64 { return xxhash.Sum64String(organizer + "\x00" + name) }

// ShareID names the entries that one share has in one pool.
type ShareID struct {
	Pool  Pool
	Share uint64
}

// Shares returns the shares that have entries, in no order.
func (l *Log) Shares() (all []ShareID) {
	for i := range l.pools {
		for id := range l.pools[i].shares {
			all = append(all, ShareID{Pool(i), id})
		}
	}
	return all
}

// Of returns the entries of a share. The slice is valid until the log changes. An entry's index in it never grows, so a reader that
// goes backward can pause without missing any.
func (l *Log) Of(id ShareID) []*Entry {
	if s := l.pools[id.Pool].shares[id.Share]; s != nil {
		return s.entries
	}
	return nil
}

// Pending returns the entries that are in no pool yet. The slice is valid until the log changes.
func (l *Log) Pending() []*Entry { return l.pending }
