package backup

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"time"

	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/raftfsm/wire"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Layout of a backup, with sizes in bytes:
//
//   - magic, version (2), length of the manifest (4), the manifest in JSON, sum (4);
//   - for each group of the manifest its snapshot, as raft stores it, in chunks of length (4),
//     data and sum (4), then a trailer: a length of 0 (4), the group's number (2), the size of
//     its snapshot (8), sum (4);
//   - endMagic, and the SHA-256 of everything before the SHA-256 (32).
//
// Each sum is the CRC-32C of the whole stream up to there, without the earlier sums. So a chunk that is lost, repeated
// or misplaced is detected where it occurs, and the SHA-256 proves that the file is unchanged as a whole. Integers are
// little-endian.
const (
	magic    = "USHERBAK"
	endMagic = "USHEREND"
	version  = 1

	chunkBytes = 256 << 10 // size of the chunks that Write makes; less than maxChunk
	// maxChunk and maxManifest limit the memory that a corrupt length can make the reader allocate.
	maxChunk       = 1 << 20
	maxManifest    = 1 << 20
	maxShardGroups = 64
)

// Manifest describes the content of a backup.
type Manifest struct {
	ClusterID string                  `json:"cluster_id,omitempty"`
	MadeAt    time.Time               `json:"made_at"`
	Usher     string                  `json:"usher"`  // version of the release that made the backup
	Groups    []machine.GroupManifest `json:"groups"` // by group number; the first is the directory
}

// check returns an error unless the number of groups is possible and they are in order.
func (m *Manifest) check() error {
	if len(m.Groups) < 2 || len(m.Groups) > maxShardGroups+1 {
		return fmt.Errorf("%d groups: want 2 to %d, including the directory group", len(m.Groups), maxShardGroups+1)
	}
	for i, g := range m.Groups {
		if g.Group != i || g.Index == 0 {
			return fmt.Errorf("group %d at entry %d is listed where group %d should be", g.Group, g.Index, i)
		}
	}
	return nil
}

// Write writes a backup. groups are the groups' snapshots in the order of the manifest,
// compressed as by machine.Frozen. Only one chunk is in memory at a time.
func Write(w io.Writer, m Manifest, groups []io.WriterTo) error {
	if len(groups) != len(m.Groups) {
		return fmt.Errorf("usher: the manifest lists %d groups, but there are snapshots of %d", len(m.Groups), len(groups))
	}
	if err := m.check(); err != nil {
		return fmt.Errorf("usher: manifest: %w", err)
	}
	text, err := json.Marshal(m)
	if err != nil {
		return err
	}
	b := newWriter(w)
	b.put(append(binary.LittleEndian.AppendUint16([]byte(magic), version), wire.PutU32(nil, uint32(len(text)))...))
	b.put(text)
	b.putSum()
	for i, g := range groups {
		if _, err := g.WriteTo(b); err != nil {
			return fmt.Errorf("group %d: %w", i, err)
		}
		b.endGroup(i)
	}
	return b.end()
}

// writer writes snapshots in chunks. Errors are sticky.
type writer struct {
	w     *bufio.Writer
	sha   hash.Hash
	crc   uint32
	chunk []byte
	group uint64 // bytes of the group's snapshot so far
	err   error
}

func newWriter(w io.Writer) *writer {
	return &writer{w: bufio.NewWriterSize(w, 64<<10), sha: sha256.New(), chunk: make([]byte, 0, chunkBytes)}
}

// Write appends data to the current group's snapshot.
func (b *writer) Write(data []byte) (int, error) {
	n := len(data)
	for len(data) > 0 && b.err == nil {
		k := min(len(data), cap(b.chunk)-len(b.chunk))
		b.chunk = append(b.chunk, data[:k]...)
		data = data[k:]
		if len(b.chunk) == cap(b.chunk) {
			b.flush()
		}
	}
	if b.err != nil {
		return 0, b.err
	}
	return n, nil
}

func (b *writer) flush() {
	if len(b.chunk) == 0 {
		return
	}
	b.put(wire.PutU32(nil, uint32(len(b.chunk))))
	b.put(b.chunk)
	b.putSum()
	b.group += uint64(len(b.chunk))
	b.chunk = b.chunk[:0]
}

func (b *writer) endGroup(no int) {
	b.flush()
	b.put(wire.PutU64(wire.PutU16(wire.PutU32(nil, 0), uint16(no)), b.group))
	b.putSum()
	b.group = 0
}

func (b *writer) end() error {
	b.put([]byte(endMagic))
	b.writeUnsummed(b.sha.Sum(nil))
	if b.err == nil {
		b.err = b.w.Flush()
	}
	return b.err
}

// put writes data and adds it to the sum.
func (b *writer) put(data []byte) {
	b.crc = crc32.Update(b.crc, castagnoli, data)
	b.writeUnsummed(data)
}

func (b *writer) putSum() { b.writeUnsummed(wire.PutU32(nil, b.crc)) }

func (b *writer) writeUnsummed(data []byte) {
	if b.err == nil {
		_, b.err = b.w.Write(data)
		_, _ = b.sha.Write(data) // a hash never returns an error
	}
}
