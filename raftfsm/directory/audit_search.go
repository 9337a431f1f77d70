package directory

import (
	"cmp"
	"math"
	"slices"
)

// This file searches the audit log, the record of what operators do, without holding up commands. An entry is pending until its
// action has a result. It then moves to a share: the list of one caller's entries of one kind. Records that older releases wrote
// are kept apart, in chunks.

// searchedAtOnce is how many entries of the audit log are read under one lock.
const searchedAtOnce = 1024

// AuditSearch selects entries of the audit log. The log holds the sales of all organizers, so a search does not copy it, and takes
// the directory's lock only briefly, again and again. Skips and Selects run under that lock.
type AuditSearch struct {
	// Skips reports whether to leave out a whole share (one caller's entries in one pool), given its oldest entry. It may be nil.
	Skips   func(*Directory, *AuditEntry) bool
	Selects func(*AuditEntry) bool
}

// Run returns the selected entries, and all records in the older format (chunks). view calls its argument under the directory's
// lock.
func (s AuditSearch) Run(view func(func(*Directory)) error) (found AuditLog, err error) {
	// Under one lock, list the shares, and take what belongs to no share: the older records and the pending entries.
	var shares []auditShareID
	err = view(func(d *Directory) {
		shares = d.audit.entries.Shares()
		found.chunks = d.audit.chunks.freeze()
		found.entries = s.appendSelected(found.entries, d.audit.entries.Pending())
	})

	// Read each share in steps, and release the lock between the steps. Old entries may be dropped meanwhile, which moves the others
	// towards the start of the list. Reading from the end to the start therefore misses none.
	for _, share := range shares {
		unread := math.MaxInt // the entries below this index have not been read yet
		for unread > 0 && err == nil {
			err = view(func(d *Directory) {
				entries := s.entriesOf(d, share)
				end := min(unread, len(entries))
				unread = max(end-searchedAtOnce, 0)
				found.entries = s.appendSelected(found.entries, entries[unread:end])
			})
		}
	}

	// An entry that has ended or moved between two locks was found twice. Sort the newest entry first, and of two copies keep
	// the one that has a result.
	slices.SortFunc(found.entries, func(a, b *AuditEntry) int {
		return cmp.Or(cmp.Compare(b.Number, a.Number), len(b.Result)-len(a.Result))
	})
	found.entries = slices.CompactFunc(found.entries, func(a, b *AuditEntry) bool { return a.Number == b.Number })
	return found, err
}

// entriesOf returns the entries of a share, or nil if the search skips that share.
func (s AuditSearch) entriesOf(d *Directory, share auditShareID) []*AuditEntry {
	entries := d.audit.entries.Of(share)
	if len(entries) > 0 && s.Skips != nil && s.Skips(d, entries[0]) {
		return nil
	}
	return entries
}

// appendSelected appends to found the candidates that the search selects.
func (s AuditSearch) appendSelected(found, candidates []*AuditEntry) []*AuditEntry {
	for _, entry := range candidates {
		if s.Selects(entry) {
			found = append(found, entry)
		}
	}
	return found
}
