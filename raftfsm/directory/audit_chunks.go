package directory

import (
	"encoding/binary"
	"fmt"
	"slices"
	"sort"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// In cluster versions 7 to 9, the audit log is one list of text records, packed into chunks. An action and its result are
// separate records.

const (
	maxAuditChunk  = 32 << 10 // bytes; whole chunks are encoded only in snapshots
	maxAuditChunks = 32 << 20 // bytes in memory
)

// Audit records an action or its result. Package access defines the text.
type Audit struct{ Record []byte }

var opAudit = opcode.Define[Audit](opcode.Op{Number: 48, Since: 7})

func (*Audit) Op() *opcode.Op { return opAudit }

// Fields encodes or decodes the command.
func (c *Audit) Fields(f *fields.Fields) { fields.Blob(f, fields.Len32, &c.Record, MaxAuditRecord) }

// AuditChunk holds consecutive records. Each is its time (8 bytes), its length (4 bytes) and its text. Data only grows, so a
// snapshot in progress can keep reading the prefix that it knows.
type AuditChunk struct {
	First uint32 // number of the first record; they count from 1
	Data  []byte
}

var opAuditChunk = opcode.Define[AuditChunk](opcode.Op{Number: 49, Since: 7, SnapshotOnly: true})

func (*AuditChunk) Op() *opcode.Op { return opAuditChunk }

func (c *AuditChunk) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.First)
	fields.Blob(f, fields.Len32, &c.Data, maxAuditChunk)
}

const auditHead = 12 // bytes before a record's text

type auditChunks struct {
	list  []AuditChunk
	bytes int
	last  uint32
}

// apply returns the record's number in out.Number.
func (c *Audit) apply(d *Directory, now int64, out *shard.Result) {
	chunks := &d.audit.chunks
	if len(c.Record) == 0 || len(c.Record) > MaxAuditRecord {
		out.Err = inventory.ErrBadRequest
		return
	}

	// A chunk stores only its first number, so a new chunk must begin if an entry of the newer format has taken a number in between.
	d.audit.last++
	size := auditHead + len(c.Record)
	n := len(chunks.list)
	fitsLastChunk := n > 0 && len(chunks.list[n-1].Data)+size <= maxAuditChunk && chunks.last+1 == d.audit.last
	if !fitsLastChunk {
		chunks.list = append(chunks.list, AuditChunk{First: d.audit.last})
	}
	chunks.list[len(chunks.list)-1].add(now, string(c.Record))
	chunks.last = d.audit.last
	chunks.bytes += size

	for chunks.bytes > maxAuditChunks {
		chunks.bytes -= len(chunks.list[0].Data)
		chunks.list = slices.Clone(chunks.list[1:]) // releases the memory
	}
	out.Number = chunks.last
}

func (c *AuditChunk) add(at int64, text string) {
	c.Data = binary.LittleEndian.AppendUint64(c.Data, uint64(at))
	c.Data = binary.LittleEndian.AppendUint32(c.Data, uint32(len(text)))
	c.Data = append(c.Data, text...)
}

// redact returns false if no chunk has the record.
func (a *auditChunks) redact(number uint32, text string) (found bool) {
	i := sort.Search(len(a.list), func(i int) bool { return a.list[i].First > number }) - 1
	if i < 0 {
		return false
	}

	// A snapshot in progress may still read the old chunk.
	next := AuditChunk{First: a.list[i].First}
	for _, r := range a.list[i].records() {
		found = found || r.Number == number
		if r.Number == number && len(text) <= len(r.Action) {
			r.Action = text
		}
		next.add(r.At, r.Action)
	}
	a.bytes += len(next.Data) - len(a.list[i].Data)
	a.list[i] = next
	return found
}

// RestoreAudit appends a chunk from a snapshot. It returns false if the chunk cannot be the next one.
func (d *Directory) RestoreAudit(c AuditChunk) bool {
	a := &d.audit.chunks
	n := len(c.records())
	if n == 0 || len(c.Data) > maxAuditChunk || c.First <= a.last {
		return false
	}
	a.list = append(a.list, AuditChunk{c.First, slices.Clone(c.Data)})
	a.bytes += len(c.Data)
	a.last = c.First + uint32(n) - 1
	d.audit.last = max(d.audit.last, a.last)
	return true
}

// records returns nil if the chunk is malformed.
func (c *AuditChunk) records() (all []*AuditEntry) {
	for data := c.Data; len(data) > 0; {
		if len(data) < auditHead {
			return nil
		}
		at := int64(binary.LittleEndian.Uint64(data))
		size := int(binary.LittleEndian.Uint32(data[8:]))
		data = data[auditHead:]
		if size > len(data) {
			return nil
		}
		all = append(all, &AuditEntry{Number: c.First + uint32(len(all)), At: at, Action: string(data[:size])})
		data = data[size:]
	}
	return all
}

func (a *auditChunks) freeze() []AuditChunk {
	chunks := slices.Clone(a.list)
	for i := range chunks {
		chunks[i].Data = slices.Clip(chunks[i].Data)
	}
	return chunks
}

func (a *auditChunks) check() error {
	size := 0
	for _, c := range a.list {
		size += len(c.Data)
	}
	if size != a.bytes || size > maxAuditChunks {
		return fmt.Errorf("the audit log has %d bytes, recounted %d", a.bytes, size)
	}
	return nil
}
