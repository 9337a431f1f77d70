package store

import (
	"bytes"
	"errors"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/hashicorp/raft-wal/types"

	"github.com/usherhq/usher/raftfsm/disk"
)

// A sector that a power loss has kept from the disk reads as zeros, and so may one that the disk has lost since. To tell them apart,
// each append is marked in a file beside the segments, after its fsync and before it is acknowledged. The segments keep raft-wal's
// format, so a node can still be rolled back during an upgrade.
//
// The mark outlives the process without an fsync of its own. Only a power loss can undo it, and a disk that then loses a synced
// append could lose a synced mark too. An append with a sector of zeros of its own is the exception: any corruption would make it
// look torn, so its mark is synced.

const markName = "synced"

// mark says that the entries of a segment up to index have reached the disk. It stays true, because raft-wal begins a new segment
// when it deletes the end of the log. The file has both numbers, and their CRC-32C.
type mark struct{ segment, index uint64 }

const markBytes = 8 + 8 + crc32.Size

func (m mark) appendTo(buf []byte) []byte {
	buf = littleEndian.AppendUint64(buf, m.segment)
	buf = littleEndian.AppendUint64(buf, m.index)
	return littleEndian.AppendUint32(buf, crc32.Checksum(buf, crcTable))
}

func (m mark) covers(segment, index uint64) bool { return m.segment == segment && index <= m.index }

// readMark returns a mark that covers nothing if the file is missing, as in the log of an earlier release, or is not intact.
func readMark(dir string) (mark, error) {
	data, err := os.ReadFile(filepath.Join(dir, markName))
	if errors.Is(err, os.ErrNotExist) {
		return mark{}, nil
	}
	if len(data) != markBytes {
		return mark{}, err
	}
	m := mark{littleEndian.Uint64(data), littleEndian.Uint64(data[8:])}
	if !bytes.Equal(data, m.appendTo(nil)) {
		return mark{}, nil
	}
	return m, nil
}

// marker overwrites the mark in place. It creates the file with the first append, so a log opens on a full disk.
type marker struct {
	dir string

	mu   sync.Mutex
	file *os.File
	buf  [markBytes]byte
}

// mark notes an append that has just been synced.
func (m *marker) mark(segment uint64, entries []types.LogEntry) (err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.file == nil {
		m.file, err = os.OpenFile(filepath.Join(m.dir, markName), os.O_WRONLY|os.O_CREATE, 0o600)
		if err != nil {
			return err
		}
	}
	last := mark{segment, entries[len(entries)-1].Index}
	if _, err := m.file.WriteAt(last.appendTo(m.buf[:0]), 0); err != nil {
		return err
	}
	if !slices.ContainsFunc(entries, mayHaveBlankSector) {
		return nil
	}
	return errors.Join(m.file.Sync(), disk.SyncDir(m.dir))
}

func (m *marker) Close() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	file := m.file
	m.file = nil
	if file == nil {
		return nil
	}
	return file.Close()
}

var blankHalfSector [sectorBytes / 2]byte

// mayHaveBlankSector needs no offset in the file: wherever a sector begins in the entry, it covers one of these chunks.
func mayHaveBlankSector(e types.LogEntry) bool {
	for chunk := range slices.Chunk(e.Data, len(blankHalfSector)) {
		if bytes.Equal(chunk, blankHalfSector[:]) {
			return true
		}
	}
	return false
}
