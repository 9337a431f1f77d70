package directory

import (
	"cmp"
	"math"
	"slices"
)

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
	add := func(entries []*AuditEntry) {
		for _, e := range entries {
			if s.Selects(e) {
				found.entries = append(found.entries, e)
			}
		}
	}

	// Under one lock, list the shares, and take what belongs to none: the older records and the pending entries.
	var shares []auditShareID
	err = view(func(d *Directory) {
		shares = d.audit.entries.Shares()
		found.chunks = d.audit.chunks.freeze()
		add(d.audit.entries.Pending())
	})

	// Read each share in steps, and release the lock between the steps.
	var share auditShareID
	var left int // the share is read backwards: its entries below this index are still unread
	step := func(d *Directory) {
		entries := d.audit.entries.Of(share)
		if len(entries) > 0 && s.Skips != nil && s.Skips(d, entries[0]) {
			entries = nil
		}
		end := min(left, len(entries))
		left = max(end-searchedAtOnce, 0)
		add(entries[left:end])
	}
	for _, share = range shares {
		for left = math.MaxInt; left > 0 && err == nil; {
			err = view(step)
		}
	}
	// An entry that has ended or moved between two locks was found twice. The one with a result stays.
	slices.SortFunc(found.entries, func(a, b *AuditEntry) int {
		return cmp.Or(cmp.Compare(b.Number, a.Number), len(b.Result)-len(a.Result))
	})
	found.entries = slices.CompactFunc(found.entries, func(a, b *AuditEntry) bool { return a.Number == b.Number })
	return found, err
}
