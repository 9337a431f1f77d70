package machine

import (
	"cmp"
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

// This file writes and reads the snapshot of the directory, the state of group 0. The snapshot is the shortest log that produces
// that state. After the head come entries in the log's own format, each preceded by its length (4 bytes), then a length of 0, and
// the digest. The head holds the era, if there is one: what tells a restored cluster from the one that was backed up.

const (
	directoryMagic    = "USHERDIR\x01"
	directoryMagicEra = "USHERDIR\x02" // after a restore from a backup: has an era
)

// Digest returns a hash of the snapshot's bytes. It is rarely called. From shard.HistoryVersion on, it leaves out the entries of
// events and takes the directory's own digest of them, because encoding a million events would stop the directory for seconds.
func (m *Directory) Digest() uint64 {
	z := m.Dir.Freeze()
	ofEvents := uint64(0)
	if m.Dir.ClusterVersion() >= shard.HistoryVersion {
		z.Listed = nil
		ofEvents = m.Dir.EventsDigest()
	}
	h := xxhash.New()
	w := &entryWriter{w: h}
	writeDirectory(z, w)
	if w.err != nil {
		panic(w.err) // a *frame.ArchiveError, since a hash takes everything
	}
	return h.Sum64() + ofEvents
}

func (m *Directory) Check() error     { return m.Dir.Check() }
func (m *Directory) CheckLive() error { return m.Dir.Check() }

func (m *Directory) Freeze() io.WriterTo { return frozenDirectory{m.Dir.Freeze()} }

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

// writeDirectory writes the head and all entries of a snapshot. The order matters: a record follows what it refers to.
func writeDirectory(frozen *directory.Frozen, out *entryWriter) {
	// The head, and what is known of restores and backups.
	out.raw([]byte(magicOf(&frozen.Era)))
	out.raw(binary.LittleEndian.AppendUint32(nil, uint32(frozen.Groups)))
	writeEra(&frozen.Era, out)
	if id := frozen.Era.BackupID; !id.IsZero() {
		out.entry(0, 0, &directory.SetBackupID{ID: id})
	}
	if !frozen.Era.Ancestry.IsZero() {
		out.entry(0, 0, (*directory.SetAncestry)(&frozen.Era.Ancestry))
	}
	if frozen.Era.Isolated {
		out.entry(0, 0, &directory.Isolate{})
	}

	// Charts: the documents in chunks, then their ids and the drafts.
	for _, ch := range frozen.Charts {
		for off := 0; off == 0 || off < len(ch.Data); off += shard.ChunkBytes {
			out.entry(frozen.Time, 0, &shard.ChartChunk{
				Sum: ch.Sum, Blob: ch.Blob, Seats: ch.Seats, Size: ch.Size, Offset: uint32(off),
				Data: ch.Data[off:min(off+shard.ChunkBytes, len(ch.Data))],
			})
		}
	}
	for i := range frozen.Names {
		out.entry(frozen.Time, 0, frozen.Names[i].Command())
	}
	for _, r := range frozen.Drafts {
		out.entry(frozen.Time, 0, r)
	}

	// Events.
	for _, l := range frozen.Listed {
		p, err := l.Placement()
		if err != nil {
			out.err = err
			return
		}
		// The origin field holds the event's group, which was chosen by the load at that time and cannot be recomputed.
		out.entry(p.PlacedAt, uint64(p.Group), &p.PlaceEvent)
		if p.Active {
			out.entry(p.PlacedAt, 0, &directory.ActivateEvent{EventID: p.Create.ID})
		}
		if r := l.StoredFootprint(); r != nil {
			out.entry(p.PlacedAt, 0, r)
		}
	}

	// Quotas, deletions and nodes.
	for i := range frozen.Quotas {
		out.entry(frozen.Time, 0, &frozen.Quotas[i])
	}
	for i := range frozen.Deletions {
		out.entry(frozen.Time, 0, &frozen.Deletions[i])
	}
	for i := range frozen.Tombstones {
		out.entry(frozen.Time, 0, &frozen.Tombstones[i])
	}
	if !frozen.Nodes.Cluster.IsZero() || frozen.Nodes.Version != 0 {
		out.entry(frozen.Time, 0, &frozen.Nodes)
	}

	// Credentials, and the profiles of venues.
	for _, k := range frozen.Keys {
		out.entry(frozen.Time, 0, (*directory.PutKey)(k))
	}
	if frozen.GuestSecret != nil {
		out.entry(frozen.Time, 0, &directory.PutGuestSecret{GuestSecret: *frozen.GuestSecret})
	}
	for _, p := range frozen.Profiles {
		out.entry(frozen.Time, 0, &directory.SetProfile{Profile: *p, SetDetails: true, SetLogo: true})
	}
	for _, id := range frozen.FormerStaff {
		out.entry(frozen.Time, 0, &directory.RemoveStaff{ID: id})
	}
	for _, s := range frozen.Staff {
		out.entry(frozen.Time, 0, &directory.PutStaff{Staff: *s})
	}
	for _, s := range frozen.Sessions {
		out.entry(frozen.Time, 0, (*directory.PutSession)(s))
	}
	if frozen.Keyless != 0 {
		out.entry(frozen.Time, 0, &directory.NoteKeyless{At: frozen.Keyless})
	}

	// The audit log, webhooks and origins, and erasures. The last entry only sets the directory's time.
	for _, c := range frozen.Audit.Commands() {
		out.entry(frozen.Time, 0, c)
	}
	for c := range frozen.Integrations.Commands {
		out.entry(frozen.Time, 0, c)
	}
	for _, c := range frozen.ErasureCommands() {
		out.entry(frozen.Time, 0, c)
	}
	out.entry(frozen.Time, 0, &shard.Tick{})
}

// entryWriter writes a snapshot. After the first error it writes nothing more.
type entryWriter struct {
	w   io.Writer
	n   int64 // bytes written
	buf []byte
	err error
}

func (e *entryWriter) raw(b []byte) {
	if e.err == nil {
		var n int
		n, e.err = e.w.Write(b)
		e.n += int64(n)
	}
}

// entry writes a log entry with one command, preceded by its length. group is stored as the entry's origin.
func (e *entryWriter) entry(stamp int64, group uint64, c command.Command) {
	e.buf = command.End(command.AppendCommand(command.Begin(e.buf), &command.Envelope{Cmd: c}), command.Head{Stamp: stamp, Origin: group, Count: 1})
	e.raw(binary.LittleEndian.AppendUint32(nil, uint32(len(e.buf))))
	e.raw(e.buf)
}

// placementsAtOnce is how many placements a restore reads before it evicts the old ones.
const placementsAtOnce = 16384

// read reads a snapshot into an empty directory; errors wrap shard.ErrBadSnapshot.
func (m *Directory) read(r io.Reader) error {
	h := xxhash.New()
	groups := m.Dir.Groups()
	in := &directoryReader{r: r, h: h}

	// Read the head.
	magic := string(in.take(len(directoryMagic)))
	if magic != directoryMagic && magic != directoryMagicEra {
		return in.bad(errors.New("this is not a directory snapshot, or this release cannot read its version"))
	}
	if n := in.u32(); in.err == nil && int(n) != groups {
		return in.bad(fmt.Errorf("it is from a node with %d groups, this node has %d", n, groups))
	}
	if magic == directoryMagicEra {
		m.Dir.SetEra(readEra(in))
	}

	// Apply the entries, up to the length 0 and the digest. Old events are evicted along the way, to bound the memory.
	for evicted := 0; in.err == nil; {
		if m.Dir.Len() == evicted+placementsAtOnce {
			evicted += placementsAtOnce
			m.evictNow()
		}
		sum := h.Sum64()
		n := in.u32()
		if in.err == nil && n == 0 {
			if got := in.u64(); in.err == nil && got != sum {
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

	// Nothing may follow, and the result must satisfy all invariants.
	if in.err == nil {
		in.err = errors.Join(in.end(), m.Check())
	}
	if in.err != nil {
		return in.bad(in.err)
	}
	return nil
}

// evictNow evicts old placements in one step. Those that the archive cannot take stay in memory.
func (m *Directory) evictNow() {
	if m.archive == nil {
		return
	}
	list := m.Dir.EvictablePlacements(m.archiving.endedBefore(m.Now()), placementsAtOnce)
	for i := range list {
		if list[i].Store(m.archive) != nil {
			return
		}
	}
	m.Dir.Evict(list)
}

// directoryReader reads a snapshot, and hashes what it reads. After the first error it returns zero values.
type directoryReader struct {
	r   io.Reader
	h   *xxhash.Digest
	off int64
	err error
}

func (in *directoryReader) bad(err error) error {
	return fmt.Errorf("%w: directory, at byte %d: %w", shard.ErrBadSnapshot, in.off, cmp.Or(in.err, err))
}

func (in *directoryReader) take(n int) []byte {
	if in.err != nil {
		return nil
	}
	b := make([]byte, n)
	_, in.err = io.ReadFull(in.r, b)
	if in.err != nil {
		return nil
	}
	in.off += int64(n)
	_, _ = in.h.Write(b) // a hash never returns an error
	return b
}

// end returns an error unless the input ends here.
func (in *directoryReader) end() error {
	if n, err := io.ReadFull(in.r, make([]byte, 1)); n != 0 || err != io.EOF {
		return fmt.Errorf("there is data after the digest: %v", err)
	}
	return nil
}

func (in *directoryReader) u32() uint32 {
	if b := in.take(4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

func (in *directoryReader) u64() uint64 {
	if b := in.take(8); b != nil {
		return binary.LittleEndian.Uint64(b)
	}
	return 0
}

// entry applies one entry of the snapshot.
func (in *directoryReader) entry(m *Directory, data []byte) {
	if in.err != nil {
		return
	}
	var r command.Reader
	var b command.Buffer
	in.err = r.Open(data)
	if in.err != nil {
		return
	}
	for in.err == nil && r.Next(&b) {
		in.err = restoreCommand(m.Dir, r.Head, b.Cmd)
	}
	in.err = cmp.Or(in.err, r.Err)
}

// restoreCommand applies one command of a snapshot. Where apply would choose a group or a time, it keeps the recorded one.
func restoreCommand(d *directory.Directory, h command.Head, c command.Command) error {
	now := d.Advance(h.Stamp)
	switch c := c.(type) {
	case *directory.Membership:
		d.SetMembership(*c)
	case *directory.SetAncestry:
		d.RestoreAncestry(directory.Ancestry(*c))
	case *directory.Isolate:
		d.Isolate()
	case *directory.PutKey:
		if !d.RestoreKey(directory.Key(*c)) {
			return fmt.Errorf("key %s is invalid or a duplicate", c.ID)
		}
	case *directory.PutSession:
		if !d.RestoreSession(directory.Session(*c)) {
			return fmt.Errorf("session %s is invalid or a duplicate", c.ID)
		}
	case *directory.AuditChunk:
		if !d.RestoreAudit(*c) {
			return fmt.Errorf("the audit log cannot continue with record %d", c.First)
		}
	case *directory.AuditEntries:
		return d.RestoreAuditEntries(c)
	case *directory.NameChart:
		if !d.RestoreName(c) {
			return fmt.Errorf("chart %s has no document", c.ChartID)
		}
	case *directory.ChartVersion:
		if !d.RestoreVersion(*c) {
			return fmt.Errorf("chart %s has no document", c.ChartID)
		}
	case *directory.Draft:
		if !d.RestoreDraft(*c) {
			return fmt.Errorf("chart %s has two drafts", c.ChartID)
		}
	case *directory.StoredFootprint:
		if !d.RestoreFootprint(c) {
			return fmt.Errorf("there is a footprint of the unknown event %s", c.ID)
		}
	case *directory.Deletion:
		d.RestoreDeletion(*c)
	case *directory.Erasure:
		d.RestoreErasure(*c)
	case *directory.NoteErased:
		if !d.RestoreErased(c) {
			return fmt.Errorf("there are records of the unknown erasure %x", c.ID)
		}
	case *directory.Tombstones:
		if !d.RestoreTombstones(*c) {
			return fmt.Errorf("there are deleted events of the unknown group %d", c.Group)
		}
	case *directory.PlaceEvent:
		c.Create.Meta = slices.Clone(c.Create.Meta)
		c.By = slices.Clone(c.By)
		if h.Origin > math.MaxUint16 || !d.PutPlacement(&directory.Placement{PlaceEvent: *c, Group: uint16(h.Origin), PlacedAt: h.Stamp}) {
			return fmt.Errorf("event %s cannot be in group %d", c.Create.ID, h.Origin)
		}
	default:
		var out shard.Result
		if !d.Apply(now, c, &out) {
			return fmt.Errorf("command %d is not for the directory", c.Op().Number)
		}
		if out.Err != nil {
			return fmt.Errorf("command %d: %w", c.Op().Number, out.Err)
		}
	}
	return nil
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
	a.Base = in.u64()
	if in.err == nil && a.Base == 0 {
		in.err = errors.New("it has an era without a base")
	}
	return a
}
