package audit

import (
	"errors"
	"io"
	"slices"

	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/frame"
)

// Outbox holds an entry for each command that has carried one, until it is trimmed. The zero value is unused, and a copy is not
// affected by later changes.
type Outbox struct {
	trimmed uint64
	entries []*Entry // in the order of the log; only appended to, or replaced
	bytes   int
}

// Add appends an entry, and keeps the pointer.
func (o *Outbox) Add(e *Entry) {
	o.entries = append(o.entries, e)
	o.bytes += e.Size()
}

// Trim applies c.
func (o *Outbox) Trim(c *Trim) {
	end := min(c.End, o.End())
	if end <= o.trimmed {
		return
	}
	count := end - o.trimmed
	for _, e := range o.entries[:count] {
		o.bytes -= e.Size()
	}
	o.entries = append([]*Entry(nil), o.entries[count:]...)
	o.trimmed = end
}

// Entries returns the entries, oldest first. Callers must not change the slice.
func (o *Outbox) Entries() []*Entry { return slices.Clip(o.entries) }

// End returns how many entries were ever added.
func (o *Outbox) End() uint64 { return o.trimmed + uint64(len(o.entries)) }

// Bytes returns the memory of the entries.
func (o *Outbox) Bytes() int { return o.bytes }

// Digest returns a hash that is equal for equal outboxes; 0 for an unused one.
func (o *Outbox) Digest() uint64 {
	if o.End() == 0 {
		return 0
	}
	h := frame.Mix(frame.K2, o.trimmed)
	o.eachEncoded(func(entry []byte) { h = frame.MixBytes(h, entry) })
	return h
}

// eachEncoded reuses the memory that it passes to visit.
func (o *Outbox) eachEncoded(visit func([]byte)) {
	var codec fields.Fields
	var buf []byte
	for _, e := range o.entries {
		buf, _ = codec.Encode(buf[:0], e, 0) // it was in the log, so it fits
		visit(buf)
	}
}

// Magic is how the snapshot of an outbox begins.
const Magic = "USHERAUD"

// A snapshot has one frameHead, and then a frameEntry for each entry.
const (
	frameHead  frame.Kind = 1 // Magic, the number of trimmed entries (8 bytes), and the number of entries (4)
	frameEntry frame.Kind = 2 // the entry, as in the log
	maxFrame              = 2 * MaxAction
)

// ErrBadSnapshot is wrapped by the errors of Restore.
var ErrBadSnapshot = errors.New("usher: corrupt snapshot of audit entries")

// WriteTo writes the snapshot.
func (o Outbox) WriteTo(w io.Writer) (int64, error) {
	f := frame.NewWriter(w)
	f.Begin(frameHead)
	f.Raw([]byte(Magic))
	f.U64(o.trimmed)
	f.U32(uint32(len(o.entries)))
	f.End()
	o.eachEncoded(func(entry []byte) {
		f.Begin(frameEntry)
		f.Str(entry)
		f.End()
	})
	return f.Written(), f.Err
}

// Restore reads the snapshot of an outbox that has been used.
func Restore(from io.Reader) (o Outbox, _ error) {
	f := frame.NewReader(from, maxFrame, ErrBadSnapshot)
	if f.Read() != frameHead || string(f.Take(len(Magic))) != Magic {
		f.Fail("this is not an outbox")
	}
	o.trimmed = f.U64()
	count := f.U32()
	f.Done()

	var codec fields.Fields
	for ; count > 0 && f.Err == nil; count-- {
		kind := f.Read()
		e := new(Entry)
		if rest, err := codec.Decode(f.Str(maxFrame), e, 0); kind != frameEntry || err != nil || len(rest) > 0 {
			f.Fail("an entry is malformed")
		}
		f.Done()
		o.Add(e)
	}
	if o.End() == 0 || o.End() < o.trimmed {
		f.Fail("the outbox is unused, or its count overflows")
	}
	return o, f.Err
}
