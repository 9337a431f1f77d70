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

// read reads a snapshot into an empty directory; errors wrap shard.ErrBadSnapshot.
func (m *Directory) read(r io.Reader) error {
	h := xxhash.New()
	groups := m.Dir.Groups()
	in := &directoryReader{r: r, h: h}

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

	// Old placements are evicted along the way, to bound the memory.
	evictAt := placementsAtOnce
	for in.err == nil {
		if m.Dir.Len() == evictAt {
			evictAt += placementsAtOnce
			m.evictNow()
		}
		data, ok := in.nextEntry()
		if !ok {
			break
		}
		in.applyEntry(m, data)
	}

	if in.err == nil {
		in.err = errors.Join(in.end(), m.Check())
	}
	if in.err != nil {
		return in.bad(in.err)
	}
	return nil
}

const placementsAtOnce = 16384

// evictNow evicts old placements. Those that the archive cannot take stay in memory.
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

// directoryReader hashes what it reads. After the first error it returns zero values.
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
	_, _ = in.h.Write(b)
	return b
}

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

// nextEntry returns false after an error, and at the end of the entries, where it verifies the digest.
func (in *directoryReader) nextEntry() (data []byte, ok bool) {
	sum := in.h.Sum64() // taken before the length, because the digest does not cover the final 0
	length := in.u32()
	switch {
	case in.err != nil:
		return nil, false
	case length == 0:
		if got := in.u64(); in.err == nil && got != sum {
			in.err = fmt.Errorf("the digest is %016x, recomputed %016x", got, sum)
		}
		return nil, false
	case length > command.MaxEntry:
		in.err = fmt.Errorf("an entry has %d bytes, which is too long", length)
		return nil, false
	}
	data = in.take(int(length))
	return data, in.err == nil
}

func (in *directoryReader) applyEntry(m *Directory, data []byte) {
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

// restoreCommand applies one command of a snapshot. Many commands need a method of their own, because applying them as usual
// would choose a group or a time anew.
func restoreCommand(d *directory.Directory, h command.Head, c command.Command) error {
	now := d.Advance(h.Stamp)
	switch c := c.(type) {
	case *directory.Membership:
		d.SetMembership(*c)
	case *directory.SetAncestry:
		d.RestoreAncestry(directory.Ancestry(*c))
	case *directory.Isolate:
		d.Isolate(*c)
	case *directory.PutKey:
		if !d.RestoreKey(directory.Key(*c)) {
			return fmt.Errorf("key %s is invalid or a duplicate", c.ID)
		}
	case *directory.PutSession:
		if !d.RestoreSession(directory.Session(*c)) {
			return fmt.Errorf("session %s is invalid or a duplicate", c.ID)
		}
	case *directory.PutCreations:
		d.RestoreCreations(c)
	case *directory.AuditChunk:
		if !d.RestoreAudit(*c) {
			return fmt.Errorf("the audit log cannot continue with record %d", c.First)
		}
	case *directory.AuditEntries:
		return d.RestoreAuditEntries(c)
	case *directory.AuditOrigin:
		return d.RestoreAuditOrigin(c)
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
	case *directory.Request:
		d.RestoreRequest(*c)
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
		return restorePlacement(d, h, c)
	default:
		return applyAsUsual(d, now, c)
	}
	return nil
}

// restorePlacement takes the event's group from the entry's origin field.
func restorePlacement(d *directory.Directory, h command.Head, c *directory.PlaceEvent) error {
	// The directory keeps the command, so its bytes are copied.
	c.Create.Meta = slices.Clone(c.Create.Meta)
	c.By = slices.Clone(c.By)
	placement := &directory.Placement{PlaceEvent: *c, Group: uint16(h.Origin), PlacedAt: h.Stamp}
	if h.Origin > math.MaxUint16 || !d.PutPlacement(placement) {
		return fmt.Errorf("event %s cannot be in group %d", c.Create.ID, h.Origin)
	}
	return nil
}

func applyAsUsual(d *directory.Directory, now int64, c command.Command) error {
	var out shard.Result
	if !d.Apply(now, c, &out) {
		return fmt.Errorf("command %d is not for the directory", c.Op().Number)
	}
	if out.Err != nil {
		return fmt.Errorf("command %d: %w", c.Op().Number, out.Err)
	}
	return nil
}

// readEra rejects a base of 0, which means that there is no era, and so is never written.
func readEra(in *directoryReader) (era directory.Era) {
	copy(era.Salt[:], in.take(len(era.Salt)))
	era.Base = in.u64()
	if in.err == nil && era.Base == 0 {
		in.err = errors.New("it has an era without a base")
	}
	return era
}
