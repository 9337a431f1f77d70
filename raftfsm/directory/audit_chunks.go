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

// This file has the audit log, the record of what operators do, in the format of cluster versions 7 to 9. That format is one list
// of text records, packed into chunks, in which an action and its result are separate records.

const (
	maxAuditChunk  = 32 << 10 // the largest size of a chunk, in bytes; whole chunks are encoded only in snapshots
	maxAuditChunks = 32 << 20 // bytes in memory; beyond that the oldest chunk is dropped
)

// Audit records an action or its result. Package access defines the text.
type Audit struct{ Record []byte }

var opAudit = opcode.Define[Audit](opcode.Op{Number: 48, Since: 7})

func (*Audit) Op() *opcode.Op { return opAudit }

// Fields encodes the command for the log, or decodes it, depending on f.
func (c *Audit) Fields(f *fields.Fields) { fields.Blob(f, fields.Len32, &c.Record, MaxAuditRecord) }

// AuditChunk holds consecutive records. Each is its time (8 bytes), its length (4 bytes) and its text. Data only grows, so a
// snapshot in progress can keep reading the prefix that it knows.
type AuditChunk struct {
	First uint32 // number of the first record; they count from 1
	Data  []byte
}

// This op (a type number of the log) occurs only in snapshots, which store the directory as a list of commands.
var opAuditChunk = opcode.Define[AuditChunk](opcode.Op{Number: 49, Since: 7, SnapshotOnly: true})

func (*AuditChunk) Op() *opcode.Op { return opAuditChunk }

func (c *AuditChunk) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.First)
	fields.Blob(f, fields.Len32, &c.Data, maxAuditChunk)
}

const auditHead = 12 // bytes before a record's text

// auditChunks holds the newest records, at most maxAuditChunks bytes of them.
type auditChunks struct {
	list  []AuditChunk
	bytes int
	last  uint32 // number of the newest record; 0: there was none
}

// apply appends a record. out.Number is its number.
func (c *Audit) apply(d *Directory, now int64, out *shard.Result) {
	chunks := &d.audit.chunks
	if len(c.Record) == 0 || len(c.Record) > MaxAuditRecord {
		out.Err = inventory.ErrBadRequest
		return
	}

	// Append to the last chunk, unless it is full or its numbers would not be consecutive. Records share the counter d.audit.last
	// with the entries of the newer format (audit_store.go). A chunk stores only its first number, so a new chunk must begin if
	// such an entry has taken a number in between.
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

	// Drop the oldest chunks to stay within the limit.
	for chunks.bytes > maxAuditChunks {
		chunks.bytes -= len(chunks.list[0].Data)
		chunks.list = slices.Clone(chunks.list[1:]) // releases the memory
	}
	out.Number = chunks.last
}

// add appends a record with its time, in unix ms.
func (c *AuditChunk) add(at int64, text string) {
	c.Data = binary.LittleEndian.AppendUint64(c.Data, uint64(at))
	c.Data = binary.LittleEndian.AppendUint32(c.Data, uint32(len(text)))
	c.Data = append(c.Data, text...)
}

// redact replaces the text of a record, unless the new one is longer. It returns false if no chunk has the record.
func (a *auditChunks) redact(number uint32, text string) (found bool) {
	// Find the last chunk that begins at or before the record.
	i := sort.Search(len(a.list), func(i int) bool { return a.list[i].First > number }) - 1
	if i < 0 {
		return false
	}

	// Rebuild the chunk in new memory, because a snapshot in progress may still read the old one.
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

// records returns the chunk's records; nil if it is malformed.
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

// freeze returns the chunks as they are now. Later records do not affect the result.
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
