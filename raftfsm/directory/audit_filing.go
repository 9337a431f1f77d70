package directory

import (
	"cmp"
	"errors"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/audit"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/opcode"
)

// FileAudit adds entries that commands of other groups have carried, or were meant to carry. Copies may arrive in any number and
// order: the first gets a number, and a later one can only add the result.
type FileAudit struct{ Entries []AuditFiling }

// AuditFiling is a copy of an entry.
type AuditFiling struct {
	audit.Entry
	Rejected bool   // the call changed nothing
	Result   string // empty in a copy from a group's outbox
}

// Size returns the copy's memory in bytes, which is more than its encoding takes.
func (c *AuditFiling) Size() int { return c.Entry.Size() + len(c.Result) }

var opFileAudit = opcode.Define[FileAudit](opcode.Op{Number: 78, Since: audit.CarriedVersion})

func (*FileAudit) Op() *opcode.Op { return opFileAudit }

// Work implements [opcode.Costly].
func (c *FileAudit) Work() int { return 1 + len(c.Entries) }

// Fields encodes or decodes the command.
func (c *FileAudit) Fields(f *fields.Fields) {
	fields.FixedList(f, fields.Len16, &c.Entries, maxFilings, func(f *fields.Fields, filing *AuditFiling) {
		filing.Entry.Fields(f)
		f.Flags(&filing.Rejected)
		fields.Blob(f, fields.Len16, &filing.Result, MaxAuditRecord)
	})
}

const maxFilings = 1024

// FileAudits divides copies among as few commands as they fit into, in their order.
func FileAudits(filings []AuditFiling) (commands []opcode.Command) {
	for len(filings) > 0 {
		var count, bytes int
		for count < min(len(filings), maxFilings) && bytes+filings[count].Size() <= opcode.MaxBytes {
			bytes += filings[count].Size()
			count++
		}
		commands = append(commands, &FileAudit{filings[:count]})
		filings = filings[count:]
	}
	return commands
}

func (c *FileAudit) apply(d *Directory, now int64, _ *shard.Result) {
	log := &d.audit
	log.entries.expire(now)
	for i := range c.Entries {
		filing := &c.Entries[i]
		isNew := log.filed.add(filing.ID)
		switch {
		case isNew && filing.Result == "":
			e := log.next(min(filing.At, now), filing.Share, filing.Routine, filing.Action)
			e.ID = filing.ID
			log.entries.Begin(e)
		case isNew:
			e := log.next(min(filing.At, now), filing.Share, filing.Routine, filing.Action)
			log.entries.addEnded(e, filing.Rejected, filing.Result)
		case filing.Result != "":
			log.entries.End(log.entries.pendingNumber(filing.ID), filing.Rejected, filing.Result)
		}
	}
}

// UnfiledAudit returns those of the entries that the audit log has never had.
func (d *Directory) UnfiledAudit(entries []*audit.Entry) (unfiled []*audit.Entry) {
	for _, e := range entries {
		if !d.audit.filed.has(e.ID) {
			unfiled = append(unfiled, e)
		}
	}
	return unfiled
}

// filedIDs is the set of the IDs of all filed entries, even evicted ones. The origin that has filed last is last. A node files
// every entry that it begins, so its sequence numbers have gaps only for requests that are in flight, or were when it stopped.
type filedIDs []AuditOrigin

// maxOrigins suffices because an outbox is trimmed within seconds, long before nodes have started so often.
const maxOrigins = 1024

// AuditOrigin lists the filed entries of one origin. A snapshot may divide it among consecutive commands.
type AuditOrigin struct {
	Origin uint64
	Filed  []SequenceRange // ascending, with a gap between any two
}

// SequenceRange is the sequence numbers from First through Last.
type SequenceRange struct{ First, Last uint64 }

// rangesInCommand keeps an AuditOrigin within opcode.MaxBytes.
const rangesInCommand = 4096

var opAuditOrigin = opcode.Define[AuditOrigin](opcode.Op{Number: 79, Since: audit.CarriedVersion, SnapshotOnly: true})

func (*AuditOrigin) Op() *opcode.Op { return opAuditOrigin }

func (o *AuditOrigin) Fields(f *fields.Fields) {
	fields.Fixed64(f, &o.Origin)
	fields.FixedList(f, fields.Len16, &o.Filed, rangesInCommand, func(f *fields.Fields, r *SequenceRange) {
		fields.Fixed64(f, &r.First)
		fields.Fixed64(f, &r.Last)
	})
}

// index searches from the end, where the running nodes are.
func (s filedIDs) index(origin uint64) int {
	at := len(s) - 1
	for at >= 0 && s[at].Origin != origin {
		at--
	}
	return at
}

func (s filedIDs) has(id audit.ID) bool {
	at := s.index(id.Origin)
	if at < 0 {
		return false
	}
	_, found := s[at].search(id.Sequence)
	return found
}

func (s *filedIDs) add(id audit.ID) bool {
	at := s.index(id.Origin)
	switch {
	case at < 0:
		forgotten := max(len(*s)+1-maxOrigins, 0)
		*s = append(slices.Delete(*s, 0, forgotten), AuditOrigin{Origin: id.Origin})
	case at < len(*s)-1:
		origin := (*s)[at]
		*s = append(slices.Delete(*s, at, at+1), origin)
	}
	return (*s)[len(*s)-1].add(id.Sequence)
}

// search returns the index of the range that has a sequence number, or else of the next range.
func (o *AuditOrigin) search(sequence uint64) (at int, found bool) {
	at, _ = slices.BinarySearchFunc(o.Filed, sequence, func(r SequenceRange, n uint64) int { return cmp.Compare(r.Last, n) })
	return at, at < len(o.Filed) && o.Filed[at].First <= sequence
}

func (o *AuditOrigin) add(sequence uint64) bool {
	next, found := o.search(sequence)
	if found {
		return false
	}
	extendsPrevious := next > 0 && o.Filed[next-1].Last+1 == sequence
	extendsNext := next < len(o.Filed) && o.Filed[next].First-1 == sequence
	switch {
	case extendsPrevious && extendsNext:
		o.Filed[next-1].Last = o.Filed[next].Last
		o.Filed = slices.Delete(o.Filed, next, next+1)
	case extendsPrevious:
		o.Filed[next-1].Last = sequence
	case extendsNext:
		o.Filed[next].First = sequence
	default:
		o.Filed = slices.Insert(o.Filed, next, SequenceRange{sequence, sequence})
	}
	return true
}

func (s filedIDs) freeze() (commands []opcode.Command) {
	for _, o := range s {
		for ranges := range slices.Chunk(slices.Clone(o.Filed), rangesInCommand) {
			commands = append(commands, &AuditOrigin{o.Origin, ranges})
		}
	}
	return commands
}

// RestoreAuditOrigin adds filed IDs from a snapshot.
func (d *Directory) RestoreAuditOrigin(c *AuditOrigin) error {
	filed := &d.audit.filed
	if filed.index(c.Origin) < 0 {
		*filed = append(*filed, AuditOrigin{Origin: c.Origin})
	}
	o := &(*filed)[len(*filed)-1]
	if o.Origin != c.Origin || len(c.Filed) == 0 || len(*filed) > maxOrigins {
		return errors.New("an origin of audit entries is empty, a duplicate, or one too many")
	}
	for _, r := range c.Filed {
		followsGap := len(o.Filed) == 0 || r.First > 0 && r.First-1 > o.Filed[len(o.Filed)-1].Last
		if r.First > r.Last || !followsGap {
			return errors.New("the filed audit entries are out of order")
		}
		o.Filed = append(o.Filed, r)
	}
	return nil
}
