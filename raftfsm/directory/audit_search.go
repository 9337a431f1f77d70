package directory

import (
	"cmp"
	"math"
	"slices"
)

const searchedAtOnce = 1024

// AuditSearch selects entries of the audit log. The log is large, so a search does not copy it, and takes the directory's lock in
// short steps. Skips and Selects run under that lock.
type AuditSearch struct {
	// Skips reports whether to leave out a whole share, given its oldest entry. It may be nil.
	Skips   func(*Directory, *AuditEntry) bool
	Selects func(*AuditEntry) bool
}

// Run returns the selected entries, and all records in the older format (chunks). view calls its argument under the directory's
// lock.
func (s AuditSearch) Run(view func(func(*Directory)) error) (found AuditLog, err error) {
	var shares []auditShareID
	err = view(func(d *Directory) {
		shares = d.audit.entries.Shares()
		found.chunks = d.audit.chunks.freeze()
		found.entries = s.appendSelected(found.entries, d.audit.entries.Pending())
	})

	// Entries may be evicted between steps, which moves the others towards the start. Reading backward therefore misses none.
	for _, share := range shares {
		unread := math.MaxInt
		for unread > 0 && err == nil {
			err = view(func(d *Directory) {
				entries := s.entriesOf(d, share)
				end := min(unread, len(entries))
				unread = max(end-searchedAtOnce, 0)
				found.entries = s.appendSelected(found.entries, entries[unread:end])
			})
		}
	}

	// An entry that has ended or moved between two steps was found twice. Keep the copy with a result.
	slices.SortFunc(found.entries, func(a, b *AuditEntry) int {
		return cmp.Or(cmp.Compare(b.Number, a.Number), len(b.Result)-len(a.Result))
	})
	found.entries = slices.CompactFunc(found.entries, func(a, b *AuditEntry) bool { return a.Number == b.Number })
	return found, err
}

func (s AuditSearch) entriesOf(d *Directory, share auditShareID) []*AuditEntry {
	entries := d.audit.entries.Of(share)
	if len(entries) > 0 && s.Skips != nil && s.Skips(d, entries[0]) {
		return nil
	}
	return entries
}

func (s AuditSearch) appendSelected(found, candidates []*AuditEntry) []*AuditEntry {
	for _, entry := range candidates {
		if s.Selects(entry) {
			found = append(found, entry)
		}
	}
	return found
}
