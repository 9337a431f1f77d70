package directory

import (
	"slices"

	"github.com/usherhq/usher/raftfsm/audit"
)

// AuditShares divides the audit log, for a reader that needs only some shares. rest has the entries that are in none: pending ones,
// and those of chunks.
func (d *Directory) AuditShares() (shares []audit.ShareID, rest AuditLog) {
	a := &d.audit
	return a.entries.Shares(), AuditLog{last: a.last, entries: slices.Clone(a.entries.Pending()), chunks: a.chunks.freeze()}
}

// AuditShare returns the entries of a share, as audit.Log.Of does.
func (d *Directory) AuditShare(id audit.ShareID) []*audit.Entry { return d.audit.entries.Of(id) }
