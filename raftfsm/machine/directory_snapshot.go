package machine

import (
	"encoding/binary"
	"io"
	"slices"

	"github.com/cespare/xxhash/v2"

	"github.com/usherhq/usher/raftfsm/command"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
)

// The directory's snapshot is the shortest log that produces its state. After the head come entries in the log's own format, each
// preceded by its length (4 bytes), then a length of 0, and the digest of everything before that 0. The head holds the magic
// bytes, the number of groups and, after a restore from a backup, the era: the values that tell a restored cluster from the one
// that was backed up.

const (
	directoryMagic    = "USHERDIR\x01"
	directoryMagicEra = "USHERDIR\x02" // after a restore from a backup: has an era
)

// Digest returns a hash of the snapshot's bytes. From cluster version shard.HistoryVersion on, the directory's own digest of the
// events replaces their entries, because encoding a million events would stop the directory for seconds.
func (m *Directory) Digest() uint64 {
	frozen := m.Dir.Freeze()
	ofEvents := uint64(0)
	if m.Dir.ClusterVersion() >= shard.HistoryVersion {
		frozen.Listed = nil
		ofEvents = m.Dir.EventsDigest()
	}
	hash := xxhash.New()
	out := &entryWriter{w: hash}
	writeDirectory(frozen, out)
	if out.err != nil {
		panic(out.err) // a *frame.ArchiveError, since a write to a hash cannot fail
	}
	return hash.Sum64() + ofEvents
}

// Freeze returns a copy of the state, which can be written while more commands are applied.
func (m *Directory) Freeze() io.WriterTo { return frozenDirectory{m.Dir.Freeze()} }

type frozenDirectory struct{ *directory.Frozen }

func (z frozenDirectory) WriteTo(w io.Writer) (int64, error) {
	hash := xxhash.New()
	out := &entryWriter{w: io.MultiWriter(w, hash)}
	writeDirectory(z.Frozen, out)
	if out.err != nil {
		return out.n, out.err
	}
	zeroLength := []byte{0, 0, 0, 0}
	tail := binary.LittleEndian.AppendUint64(zeroLength, hash.Sum64())
	n, err := w.Write(tail)
	return out.n + int64(n), err
}

// writeDirectory must write each record after what it refers to.
func writeDirectory(frozen *directory.Frozen, out *entryWriter) {
	writeHead(frozen, out)
	writeCharts(frozen, out)
	if err := writeEvents(frozen, out); err != nil {
		out.err = err
		return
	}

	for i := range frozen.Quotas {
		out.entry(frozen.Time, &frozen.Quotas[i])
	}
	for i := range frozen.Deletions {
		out.entry(frozen.Time, &frozen.Deletions[i])
	}
	for i := range frozen.Tombstones {
		out.entry(frozen.Time, &frozen.Tombstones[i])
	}
	for _, r := range frozen.Requests {
		out.entry(frozen.Time, r)
	}
	if !frozen.Nodes.Cluster.IsZero() || frozen.Nodes.Version != 0 {
		out.entry(frozen.Time, &frozen.Nodes)
	}

	writeCredentialsAndProfiles(frozen, out)

	// The last entry only sets the directory's time.
	for _, c := range frozen.Audit.Commands() {
		out.entry(frozen.Time, c)
	}
	for c := range frozen.Integrations.Commands {
		out.entry(frozen.Time, c)
	}
	for _, c := range frozen.ErasureCommands() {
		out.entry(frozen.Time, c)
	}
	out.entry(frozen.Time, &shard.Tick{})
}

// writeHead writes the head, and then the entries about restores and backups, which do not move the clock.
func writeHead(frozen *directory.Frozen, out *entryWriter) {
	const noTime = 0
	out.raw([]byte(magicOf(&frozen.Era)))
	out.raw(binary.LittleEndian.AppendUint32(nil, uint32(frozen.Groups)))
	writeEra(&frozen.Era, out)
	if id := frozen.Era.BackupID; !id.IsZero() {
		out.entry(noTime, &directory.SetBackupID{ID: id})
	}
	if !frozen.Era.Ancestry.IsZero() {
		out.entry(noTime, (*directory.SetAncestry)(&frozen.Era.Ancestry))
	}
	if frozen.Era.Isolated {
		out.entry(noTime, &directory.Isolate{Provisional: frozen.Era.Provisional, CopiedAt: frozen.Era.CopiedAt})
	}
}

func writeCharts(frozen *directory.Frozen, out *entryWriter) {
	for _, chart := range frozen.Charts {
		for off := 0; off == 0 || off < len(chart.Data); off += shard.ChunkBytes {
			out.entry(frozen.Time, &shard.ChartChunk{
				Sum: chart.Sum, Blob: chart.Blob, Seats: chart.Seats, Size: chart.Size, Offset: uint32(off),
				Data: chart.Data[off:min(off+shard.ChunkBytes, len(chart.Data))],
			})
		}
	}
	for i := range frozen.Names {
		out.entry(frozen.Time, frozen.Names[i].Command())
	}
	for _, r := range frozen.Drafts {
		out.entry(frozen.Time, r)
	}
}

// writeEvents fails only if a placement cannot be read back from the archive.
func writeEvents(frozen *directory.Frozen, out *entryWriter) error {
	for _, listed := range frozen.Listed {
		record, err := listed.Placement()
		if err != nil {
			return err
		}
		// The origin field holds the event's group, which was chosen by the load at that time and cannot be recomputed.
		out.entryWithOrigin(record.PlacedAt, uint64(record.Group), &record.PlaceEvent)
		if record.Active {
			out.entry(record.PlacedAt, &directory.ActivateEvent{EventID: record.Create.ID})
		}
		if listed.Withdrawn {
			out.entry(record.PlacedAt, &directory.WithdrawEvent{EventID: listed.ID, Placement: listed.Nonce})
		}
		if r := listed.StoredFootprint(); r != nil {
			out.entry(record.PlacedAt, r)
		}
	}
	return nil
}

func writeCredentialsAndProfiles(frozen *directory.Frozen, out *entryWriter) {
	for _, k := range frozen.Keys {
		out.entry(frozen.Time, (*directory.PutKey)(k))
	}
	if frozen.GuestSecret != nil {
		out.entry(frozen.Time, &directory.PutGuestSecret{GuestSecret: *frozen.GuestSecret})
	}
	for _, record := range frozen.Profiles {
		out.entry(frozen.Time, &directory.SetProfile{Profile: *record, SetDetails: true, SetLogo: true})
	}
	for _, id := range frozen.FormerStaff {
		out.entry(frozen.Time, &directory.RemoveStaff{ID: id})
	}
	for _, s := range frozen.Staff {
		out.entry(frozen.Time, &directory.PutStaff{Staff: *s})
	}
	for _, s := range frozen.Sessions {
		out.entry(frozen.Time, (*directory.PutSession)(s))
	}
	for some := range slices.Chunk(frozen.Creations, directory.MaxCreations) {
		out.entry(frozen.Time, &directory.PutCreations{List: some})
	}
	if frozen.Keyless != 0 {
		out.entry(frozen.Time, &directory.NoteKeyless{At: frozen.Keyless})
	}
}

// entryWriter writes nothing more after its first error.
type entryWriter struct {
	w   io.Writer
	n   int64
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

// entry writes a log entry with one command. stamp is in unix ms.
func (e *entryWriter) entry(stamp int64, c command.Command) { e.entryWithOrigin(stamp, 0, c) }

// entryWithOrigin sets the origin field, which in a log names the proposer, and in a snapshot the group of an event.
func (e *entryWriter) entryWithOrigin(stamp int64, origin uint64, c command.Command) {
	e.buf = command.Begin(e.buf)
	e.buf = command.AppendCommand(e.buf, &command.Envelope{Cmd: c})
	e.buf = command.End(e.buf, command.Head{Stamp: stamp, Origin: origin, Count: 1})
	e.raw(binary.LittleEndian.AppendUint32(nil, uint32(len(e.buf))))
	e.raw(e.buf)
}

func magicOf(era *directory.Era) string {
	if era.Base == 0 {
		return directoryMagic
	}
	return directoryMagicEra
}

func writeEra(era *directory.Era, e *entryWriter) {
	if era.Base != 0 {
		e.raw(era.Salt[:])
		e.raw(binary.LittleEndian.AppendUint64(nil, era.Base))
	}
}
