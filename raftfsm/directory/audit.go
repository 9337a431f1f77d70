package directory

import (
	"encoding/binary"
	"fmt"
	"iter"
	"slices"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// The limits of the audit.
const (
	MaxAuditRecord = 4 << 10  // bytes
	MaxAuditChunk  = 32 << 10 // bytes; only a snapshot has whole chunks in its entries
	MaxAudit       = 32 << 20 // bytes in memory, some 100,000 changes; then the oldest chunk goes
)

// Audit records what an operator does. Package access defines the text.
type Audit struct{ Record []byte }

var opAudit = opcode.Define[Audit](opcode.Op{Number: 48, Since: 7})

func (*Audit) Op() *opcode.Op            { return opAudit }
func (c *Audit) Fields(f *fields.Fields) { fields.Blob(f, fields.Len32, &c.Record, MaxAuditRecord) }

// AuditChunk has consecutive records. Each is its time (8 bytes), its length (4 bytes) and its text. Data only grows, so a
// frozen directory can read the part that it knows.
type AuditChunk struct {
	First uint32 // number of the first record; they count from 1
	Data  []byte
}

var opAuditChunk = opcode.Define[AuditChunk](opcode.Op{Number: 49, Since: 7, SnapshotOnly: true})

func (*AuditChunk) Op() *opcode.Op { return opAuditChunk }

func (c *AuditChunk) Fields(f *fields.Fields) {
	fields.Fixed32(f, &c.First)
	fields.Blob(f, fields.Len32, &c.Data, MaxAuditChunk)
}

const auditHead = 12 // bytes before a record's text

// auditLog has the newest records, at most MaxAudit bytes of them.
type auditLog struct {
	chunks []AuditChunk
	bytes  int
	last   uint32 // number of the newest record; 0: there was none
}

// apply appends a record. out.Number is its number.
func (c *Audit) apply(d *Directory, now int64, out *shard.Result) {
	a := &d.audit
	if len(c.Record) == 0 || len(c.Record) > MaxAuditRecord {
		out.Err = inventory.ErrBadRequest
		return
	}
	size := auditHead + len(c.Record)
	if n := len(a.chunks); n == 0 || len(a.chunks[n-1].Data)+size > MaxAuditChunk {
		a.chunks = append(a.chunks, AuditChunk{First: a.last + 1})
	}
	at := &a.chunks[len(a.chunks)-1].Data
	*at = binary.LittleEndian.AppendUint64(*at, uint64(now))
	*at = binary.LittleEndian.AppendUint32(*at, uint32(len(c.Record)))
	*at = append(*at, c.Record...)
	a.last++
	a.bytes += size
	for a.bytes > MaxAudit {
		a.bytes -= len(a.chunks[0].Data)
		a.chunks = slices.Clone(a.chunks[1:]) // releases the memory
	}
	out.Number = a.last
}

// RestoreAudit appends a chunk from a snapshot. It returns false if the chunk cannot be the next one.
func (d *Directory) RestoreAudit(c AuditChunk) bool {
	n := uint32(0)
	ok := eachRecord(c.Data, func(int64, []byte) { n++ })
	if !ok || n == 0 || len(c.Data) > MaxAuditChunk || len(d.audit.chunks) > 0 && c.First != d.audit.last+1 {
		return false
	}
	d.audit.chunks = append(d.audit.chunks, AuditChunk{c.First, slices.Clone(c.Data)})
	d.audit.bytes += len(c.Data)
	d.audit.last = c.First + n - 1
	return true
}

// AuditRecord is one record of the audit.
type AuditRecord struct {
	Number uint32
	At     int64 // unix ms of log time
	Text   []byte
}

// AuditLog returns all records that there are now. They can be read while the directory changes.
func (d *Directory) AuditLog() AuditLog { return AuditLog{d.audit.freeze()} }

// AuditLog has the records of a moment.
type AuditLog struct{ chunks []AuditChunk }

// Newest returns the records, the newest first. They must not be changed.
func (l AuditLog) Newest() iter.Seq[AuditRecord] {
	return func(see func(AuditRecord) bool) {
		for _, c := range slices.Backward(l.chunks) {
			var all []AuditRecord
			eachRecord(c.Data, func(at int64, text []byte) {
				all = append(all, AuditRecord{c.First + uint32(len(all)), at, text})
			})
			for _, r := range slices.Backward(all) {
				if !see(r) {
					return
				}
			}
		}
	}
}

// eachRecord calls see with each record of a chunk. It returns false if the chunk is malformed.
func eachRecord(data []byte, see func(at int64, text []byte)) bool {
	for len(data) > 0 {
		if len(data) < auditHead {
			return false
		}
		at, size := int64(binary.LittleEndian.Uint64(data)), int(binary.LittleEndian.Uint32(data[8:]))
		if data = data[auditHead:]; size > len(data) {
			return false
		}
		see(at, data[:size])
		data = data[size:]
	}
	return true
}

func (a *auditLog) freeze() []AuditChunk {
	chunks := slices.Clone(a.chunks)
	for i := range chunks {
		chunks[i].Data = slices.Clip(chunks[i].Data)
	}
	return chunks
}

func (a *auditLog) check() error {
	size := 0
	for _, c := range a.chunks {
		size += len(c.Data)
	}
	if size != a.bytes || size > MaxAudit {
		return fmt.Errorf("the audit has %d bytes, recounted %d", a.bytes, size)
	}
	return nil
}
