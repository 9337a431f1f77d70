package machine

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// The directory's snapshot is the shortest log that produces its state. After the head come entries
// in the log's own format, each preceded by its length (4 bytes), then a length of 0, and the digest.

const (
	directoryMagic    = "USHERDIR\x01"
	directoryMagicEra = "USHERDIR\x02" // after a restore from a backup: has an era
)

// Digest returns a hash of the snapshot's bytes. It encodes the whole directory, which is small, and is rarely called.
func (m *Directory) Digest() uint64 {
	h := xxhash.New()
	w := &entryWriter{w: h}
	if writeDirectory(m.Dir.FreezeListed(), w); w.err != nil {
		panic(w.err) // a *frame.ArchiveError, since a hash takes everything
	}
	return h.Sum64()
}

func (m *Directory) Check() error { return m.Dir.Check() }

func (m *Directory) Freeze() io.WriterTo { return frozenDirectory{m.Dir.FreezeListed()} }

// frozenDirectory is a directory's state that can be written as a snapshot.
type frozenDirectory struct{ *directory.Frozen }

// WriteTo writes the snapshot.
func (z frozenDirectory) WriteTo(w io.Writer) (int64, error) {
	h := xxhash.New()
	e := &entryWriter{w: io.MultiWriter(w, h)}
	writeDirectory(z.Frozen, e)
	if e.err != nil {
		return e.n, e.err
	}
	tail := binary.LittleEndian.AppendUint64([]byte{0, 0, 0, 0}, h.Sum64())
	n, err := w.Write(tail)
	return e.n + int64(n), err
}

func writeDirectory(z *directory.Frozen, e *entryWriter) {
	e.raw([]byte(magicOf(&z.Era)))
	e.raw(binary.LittleEndian.AppendUint32(nil, uint32(z.Groups)))
	writeEra(&z.Era, e)
	for _, ch := range z.Charts {
		for off := 0; off == 0 || off < len(ch.Data); off += command.ChunkBytes {
			e.entry(z.Time, 0, command.Command{Op: command.OpChartChunk, Chunk: shard.ChartChunk{
				Sum: ch.Sum, Blob: ch.Blob, Seats: ch.Seats, Size: ch.Size, Offset: uint32(off),
				Data: ch.Data[off:min(off+command.ChunkBytes, len(ch.Data))],
			}})
		}
	}
	for i := range z.Names {
		e.entry(z.Time, 0, command.Command{Op: command.OpNameChart, Name: directory.NameChart(z.Names[i])})
	}
	for _, l := range z.Listed {
		p, err := l.Placement()
		if err != nil {
			e.err = err
			return
		}
		// The origin field holds the event's group, which was chosen by the load at that time and cannot be recomputed.
		e.entry(p.PlacedAt, uint64(p.Group), command.Command{Op: command.PlaceOp(&p.PlaceEvent), Place: p.PlaceEvent})
		if p.Active {
			e.entry(p.PlacedAt, 0, command.Command{Op: command.OpActivateEvent, Activate: directory.ActivateEvent{EventID: p.Create.ID}})
		}
	}
	if !z.Nodes.Cluster.IsZero() || z.Nodes.Version != 0 {
		e.entry(z.Time, 0, command.Command{Op: command.OpMembership, Membership: &z.Nodes})
	}
	for _, k := range z.Keys {
		e.entry(z.Time, 0, command.Command{Op: command.OpPutKey, Key: k})
	}
	if z.Keyless != 0 {
		e.entry(z.Time, 0, command.Command{Op: command.OpNoteKeyless, Keyless: directory.NoteKeyless{At: z.Keyless}})
	}
	for i := range z.Audit {
		e.entry(z.Time, 0, command.Command{Op: command.OpAuditChunk, AuditChunk: &z.Audit[i]})
	}
	e.entry(z.Time, 0, command.Command{Op: command.OpTick})
}

type entryWriter struct {
	w   io.Writer
	n   int64
	buf []byte
	cmd command.Command // the command being written; reused to avoid an allocation for each
	err error
}

func (e *entryWriter) raw(b []byte) {
	if e.err == nil {
		var n int
		n, e.err = e.w.Write(b)
		e.n += int64(n)
	}
}

func (e *entryWriter) entry(stamp int64, group uint64, c command.Command) {
	e.cmd = c
	e.buf = command.End(command.AppendCommand(command.Begin(e.buf), &e.cmd), command.Head{Stamp: stamp, Origin: group, Count: 1})
	e.raw(binary.LittleEndian.AppendUint32(nil, uint32(len(e.buf))))
	e.raw(e.buf)
}

// restoreDirectory reads a snapshot; errors wrap shard.ErrBadSnapshot.
func restoreDirectory(r io.Reader, groups int) (*directory.Directory, error) {
	h := xxhash.New()
	in := &directoryReader{r: r, h: h}
	magic := string(in.take(len(directoryMagic)))
	if magic != directoryMagic && magic != directoryMagicEra {
		return nil, in.bad(errors.New("this is not a directory snapshot, or this program cannot read its version"))
	}
	if n := in.u32(); in.err == nil && int(n) != groups {
		return nil, in.bad(fmt.Errorf("it is from a node with %d groups, this node has %d", n, groups))
	}
	m := &Directory{Dir: directory.New(groups)}
	if magic == directoryMagicEra {
		m.Dir.SetEra(readEra(in))
	}
	for in.err == nil {
		sum := h.Sum64()
		n := in.u32()
		if in.err == nil && n == 0 {
			if got := binary.LittleEndian.Uint64(append(in.take(8), make([]byte, 8)...)); in.err == nil && got != sum {
				in.err = fmt.Errorf("the digest is %016x, recomputed %016x", got, sum)
			}
			break
		}
		if n > command.MaxEntry {
			in.err = fmt.Errorf("an entry has %d bytes, which is too long", n)
			break
		}
		in.entry(m, in.take(int(n)))
	}
	if in.err == nil {
		in.err = errors.Join(in.end(), m.Check())
	}
	if in.err != nil {
		return nil, in.bad(in.err)
	}
	return m.Dir, nil
}

type directoryReader struct {
	r   io.Reader
	h   *xxhash.Digest
	off int64
	err error
}

func (in *directoryReader) bad(err error) error {
	if in.err != nil {
		err = in.err
	}
	return fmt.Errorf("%w: directory, at byte %d: %w", shard.ErrBadSnapshot, in.off, err)
}

func (in *directoryReader) take(n int) []byte {
	if in.err != nil {
		return nil
	}
	b := make([]byte, n)
	if _, in.err = io.ReadFull(in.r, b); in.err != nil {
		return nil
	}
	in.off += int64(n)
	_, _ = in.h.Write(b) // a hash never returns an error
	return b
}

// end returns an error unless the input ends here.
func (in *directoryReader) end() error {
	if n, err := io.ReadFull(in.r, make([]byte, 1)); n != 0 || err != io.EOF {
		return fmt.Errorf("something follows the digest: %v", err)
	}
	return nil
}

func (in *directoryReader) u32() uint32 {
	if b := in.take(4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// entry applies one entry of the snapshot.
func (in *directoryReader) entry(m *Directory, data []byte) {
	if in.err != nil {
		return
	}
	var r command.Reader
	var c command.Command
	if in.err = r.Open(data); in.err != nil {
		return
	}
	for r.Next(&c) {
		var out command.Result
		now := m.Advance(r.Head.Stamp)
		switch c.Op {
		case command.OpMembership:
			m.Dir.SetMembership(*c.Membership)
			continue
		case command.OpPutKey: // with the times that PutKey would set
			if !m.Dir.RestoreKey(*c.Key) {
				in.err = fmt.Errorf("key %s cannot be there", c.Key.ID)
				return
			}
			continue
		case command.OpAuditChunk:
			if !m.Dir.RestoreAudit(*c.AuditChunk) {
				in.err = fmt.Errorf("the audit cannot go on with record %d", c.AuditChunk.First)
				return
			}
			continue
		}
		if c.Op == command.OpPlaceEvent || c.Op == command.OpPlaceRuled || c.Op == command.OpPlaceUntil {
			c.Place.Create.Meta = slices.Clone(c.Place.Create.Meta)
			g := r.Head.Origin
			if g > math.MaxUint16 || !m.Dir.PutPlacement(&directory.Placement{PlaceEvent: c.Place, Group: uint16(g), PlacedAt: r.Head.Stamp}) {
				in.err = fmt.Errorf("event %s cannot be in group %d", c.Place.Create.ID, g)
				return
			}
			continue
		}
		if !m.Apply(now, &c, &out) || out.Err != nil {
			in.err = fmt.Errorf("command %d: %w", c.Op, errors.Join(out.Err, r.Err))
			return
		}
	}
	in.err = r.Err
}

// magicOf returns the first bytes of a snapshot. With directoryMagicEra, the era follows the number of groups.
func magicOf(a *directory.Era) string {
	if a.Base == 0 {
		return directoryMagic
	}
	return directoryMagicEra
}

func writeEra(a *directory.Era, e *entryWriter) {
	if a.Base != 0 {
		e.raw(a.Salt[:])
		e.raw(binary.LittleEndian.AppendUint64(nil, a.Base))
	}
}

func readEra(in *directoryReader) (a directory.Era) {
	copy(a.Salt[:], in.take(len(a.Salt)))
	if b := in.take(8); b != nil {
		a.Base = binary.LittleEndian.Uint64(b)
	}
	if in.err == nil && a.Base == 0 {
		in.err = errors.New("it has an era without a base")
	}
	return a
}
