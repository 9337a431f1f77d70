package store

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/hashicorp/raft-wal/types"

	"github.com/usherhq/usher/raftfsm/disk"
)

// A sector that a power loss has kept from the disk reads as zeros, so a corrupt entry with a sector of zeros of its own would
// look torn. An append with such an entry is therefore noted in a file beside the segments, after its fsync and before it is
// acknowledged. The segments keep raft-wal's format, so a node can still be rolled back during an upgrade.

const syncedName = "synced.json"

// synced says that the entries of a segment up to Index have reached the disk. It stays true, because raft-wal begins a new
// segment when it deletes the end of the log.
type synced struct {
	Segment uint64 `json:"segment"`
	Index   uint64 `json:"index"`
}

// noteZeros notes an append that has just been synced, if it may have a sector of zeros.
func noteZeros(dir string, segment uint64, entries []types.LogEntry) error {
	if !slices.ContainsFunc(entries, mayHaveBlankSector) {
		return nil
	}
	return disk.WriteJSON(filepath.Join(dir, syncedName), synced{segment, entries[len(entries)-1].Index})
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

// mayBeNoted reports whether noteZeros has noted an entry, or the note is unreadable.
func mayBeNoted(dir string, segment, index uint64) bool {
	var note synced
	if _, err := disk.ReadJSON(filepath.Join(dir, syncedName), &note); err != nil {
		return !errors.Is(err, os.ErrNotExist)
	}
	return note.Segment == segment && index <= note.Index
}
