package directory

import (
	"cmp"
	"fmt"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// MaxAuditRecord is the largest size of an action or of a result, in bytes.
const MaxAuditRecord = 4 << 10

// BeginAudit records what an operator is about to do. out.Number is the entry's number.
type BeginAudit struct {
	Share   uint64 // see AuditShareOf
	Routine bool   // selects the pool AuditRoutine
	Action  string
}

var opBeginAudit = opcode.Define[BeginAudit](opcode.Op{Number: 73, Since: shard.IsolationVersion})

func (*BeginAudit) Op() *opcode.Op { return opBeginAudit }

// Fields encodes or decodes the command.
func (c *BeginAudit) Fields(f *fields.Fields) {
	fields.Fixed64(f, &c.Share)
	f.Flags(&c.Routine)
	fields.Blob(f, fields.Len16, &c.Action, MaxAuditRecord)
	f.Require(c.Action != "", "an audit entry has no action")
}

func (c *BeginAudit) apply(d *Directory, now int64, out *shard.Result) {
	e := d.audit.next(now, c.Share, c.Routine, c.Action)
	d.audit.entries.Begin(e)
	out.Number = e.Number
}

// EndAudit records the result of an action. It is idempotent.
type EndAudit struct {
	Number   uint32
	Rejected bool // the call changed nothing
	Result   string
}

var opEndAudit = opcode.Define[EndAudit](opcode.Op{Number: 74, Since: shard.IsolationVersion})

func (*EndAudit) Op() *opcode.Op { return opEndAudit }

func (c *EndAudit) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Number)
	f.Flags(&c.Rejected)
	fields.Blob(f, fields.Len16, &c.Result, MaxAuditRecord)
}

func (c *EndAudit) apply(d *Directory, _ int64, _ *shard.Result) {
	d.audit.entries.End(c.Number, c.Rejected, c.Result)
}

// RedactAudit replaces an entry's action by a text without personal data. It does nothing if the entry is gone or the new text is
// longer, so the log never grows.
type RedactAudit struct {
	Number uint32
	Action string
}

var opRedactAudit = opcode.Define[RedactAudit](opcode.Op{Number: 111, Since: shard.RecoveryVersion})

func (*RedactAudit) Op() *opcode.Op { return opRedactAudit }

func (c *RedactAudit) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Number)
	fields.Blob(f, fields.Len16, &c.Action, MaxAuditRecord)
	f.Require(c.Action != "", "an audit entry has no action")
}

func (c *RedactAudit) apply(d *Directory, _ int64, _ *shard.Result) {
	if !d.audit.chunks.redact(c.Number, c.Action) {
		d.audit.entries.Redact(c.Number, c.Action)
	}
}

// AuditEntries are entries of the audit log in a snapshot.
type AuditEntries struct {
	Last    uint32 // the newest number, whose entry may have been evicted
	Entries []*AuditEntry
}

// auditEntriesInCommand keeps an AuditEntries within opcode.MaxBytes.
const auditEntriesInCommand = 12

var (
	opAuditEntries        = opcode.Define[AuditEntries](opcode.Op{Number: 75, Since: shard.IsolationVersion, SnapshotOnly: true})
	opAuditEntriesWithIDs = opcode.Define[AuditEntries](opcode.Op{Number: 94, Since: audit.CarriedVersion, SnapshotOnly: true})
)

func (c *AuditEntries) Op() *opcode.Op {
	if slices.ContainsFunc(c.Entries, func(e *AuditEntry) bool { return e.ID != audit.ID{} }) {
		return opAuditEntriesWithIDs
	}
	return opAuditEntries
}

func (c *AuditEntries) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.Last)
	fields.FixedList(f, fields.Len8, &c.Entries, auditEntriesInCommand, func(f *fields.Fields, at **AuditEntry) {
		if f.Reading() {
			*at = new(AuditEntry)
		}
		e := *at
		fields.Fixed32(f, &e.Number)
		fields.Fixed64(f, &e.At)
		fields.Fixed64(f, &e.Share)
		fields.Fixed8(f, &e.Pool)
		f.Flags(&e.Pending)
		fields.Blob(f, fields.Len16, &e.Action, MaxAuditRecord)
		fields.Blob(f, fields.Len16, &e.Result, MaxAuditRecord)
		if f.Variant() == opAuditEntriesWithIDs.Number {
			e.ID.Fields(f)
		}
	})
	f.Require(c.Op().Number == f.Variant(), "no audit entry has an ID")
}

// RestoreAuditEntries adds entries from a snapshot.
func (d *Directory) RestoreAuditEntries(c *AuditEntries) error {
	d.audit.last = max(d.audit.last, c.Last)
	for _, e := range c.Entries {
		if e.Number > c.Last {
			return fmt.Errorf("the audit log has entry %d of %d", e.Number, c.Last)
		}
		if err := d.audit.entries.Restore(*e); err != nil {
			return err
		}
	}
	return nil
}

// auditLog holds the entries and, even after an upgrade, the chunks of records that clusters below shard.IsolationVersion write.
// Records and entries use one sequence of numbers.
type auditLog struct {
	last    uint32 // the newest number, or 0
	entries auditStore
	chunks  auditChunks
	filed   filedIDs
}

func (l *auditLog) next(at int64, share uint64, routine bool, action string) AuditEntry {
	l.last++
	e := AuditEntry{Number: l.last, At: at, Share: share, Action: action}
	if routine {
		e.Pool = AuditRoutine
	}
	return e
}

// AuditLog returns a view that can be read while the directory changes.
func (d *Directory) AuditLog() AuditLog {
	return AuditLog{d.audit.last, d.audit.entries.Entries(), d.audit.chunks.freeze(), d.audit.filed.freeze()}
}

// AuditNotes returns the entries with a note about this seller and one of these venues. An empty argument matches everything.
func (d *Directory) AuditNotes(seller string, venues []string) []*AuditEntry {
	return d.audit.entries.Notes(seller, venues)
}

// AuditLog is the audit log at one moment.
type AuditLog struct {
	last    uint32
	entries []*AuditEntry
	chunks  []AuditChunk
	filed   []opcode.Command
}

// Commands returns the commands that restore the log from a snapshot.
func (l AuditLog) Commands() (all []opcode.Command) {
	for i := range l.chunks {
		all = append(all, &l.chunks[i])
	}
	for batch := range slices.Chunk(l.entries, auditEntriesInCommand) {
		all = append(all, &AuditEntries{l.last, batch})
	}
	return append(all, l.filed...)
}

// Newest returns the entries, the newest first. Each record of a chunk becomes an entry with its text in Action, even if it
// records a result.
func (l AuditLog) Newest() iter.Seq[*AuditEntry] {
	return func(yield func(*AuditEntry) bool) {
		entries := slices.SortedFunc(slices.Values(l.entries), func(a, b *AuditEntry) int { return cmp.Compare(b.Number, a.Number) })
		yieldNewerThan := func(number uint32) bool {
			for ; len(entries) > 0 && entries[0].Number > number; entries = entries[1:] {
				if !yield(entries[0]) {
					return false
				}
			}
			return true
		}
		for _, c := range slices.Backward(l.chunks) {
			for _, r := range slices.Backward(c.records()) {
				if !yieldNewerThan(r.Number) || !yield(r) {
					return
				}
			}
		}
		yieldNewerThan(0)
	}
}
