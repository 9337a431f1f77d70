package store

import (
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"

	"github.com/usherhq/usher/raftfsm/disk"
)

// The files of raft-wal are verified before the library opens them. The library itself verifies only the last append, takes a
// corrupt frame for the end of the log, and deletes the segments that its list lacks. The last segment is the tail. The others
// are sealed, and end with an index.

// A segment (raft-wal's format 0) is a file header followed by frames. An append writes one frame for each entry, and ends with a
// commit frame.
//
// A frame's header has a type, three zero bytes, and a number of four bytes. In an entry frame or an index frame, the number is the
// length of the data that follows, which is padded to 8 bytes. A commit frame has no data, and its number is the CRC-32C of
// everything since the previous commit.
const (
	walFileHeader  = 32
	walFrameHeader = 8
	walFrameEntry  = 1
	walFrameIndex  = 2
	walFrameCommit = 3
)

// checkSegmentList is all that protects a list that an earlier release stored without a checksum. files maps the id of each
// segment on the disk to its first entry.
func checkSegmentList(state types.PersistentState, files map[uint64]uint64) error {
	if len(state.Segments) == 0 && len(files) > 0 {
		return errors.New("it lists none of the segments")
	}
	for i, s := range state.Segments {
		isTail := i == len(state.Segments)-1

		// A crash may have kept the tail from being created.
		first, exists := files[s.ID]
		hasWrongFile := exists && first != s.BaseIndex
		lacksFile := !exists && !isTail
		if hasWrongFile || lacksFile {
			return fmt.Errorf("it lists %s, which is missing", segment.FileName(s))
		}

		hasWrongSeal := isTail != s.SealTime.IsZero()
		hasWrongID := isTail && s.ID+1 != state.NextSegmentID

		// BaseIndex is the first entry in the file, and MinIndex the first that is not deleted.
		followsPrevious := i == 0 || s.MinIndex == state.Segments[i-1].MaxIndex+1
		hasWrongStart := s.MinIndex < s.BaseIndex || !followsPrevious
		if hasWrongSeal || hasWrongID || hasWrongStart {
			return fmt.Errorf("%s is out of sequence", segment.FileName(s))
		}
	}
	return nil
}

// verifySegment verifies every append to a segment, and drops a torn append at the end of the log.
func (m *walMeta) verifySegment(dir string, info types.SegmentInfo) error {
	path := filepath.Join(dir, segment.FileName(info))
	isTail := info.SealTime.IsZero()
	data, err := readSegment(path)
	if isTail && errors.Is(err, os.ErrNotExist) {
		return nil // raft-wal creates it
	}
	if err != nil {
		return err
	}

	synced, err := readMark(dir)
	if err != nil {
		return err
	}

	// The tail must be intact to its end and to its mark, and a sealed segment up to its index.
	end, entries := intactAppends(data)
	isMarked := synced.covers(info.ID, info.BaseIndex+entries)
	isIntact := end == len(data) && !isMarked
	if !isTail {
		isIntact = uint64(end) > info.IndexStart
	}
	if isIntact {
		return nil
	}
	corrupt := disk.Damaged(path, fmt.Errorf("the append of entry %d, at byte %d, fails its checksum", info.BaseIndex+entries, end))
	if !isTail {
		return corrupt
	}

	// The tail's end is torn or corrupt.
	if isMarked || !isTorn(data, end) {
		if m.onCorruptEnd == nil {
			return fmt.Errorf("%w, and may have been acknowledged. %s", corrupt, LostEndRemedy)
		}
		m.onCorruptEnd(corrupt)
	}
	if m.readOnly {
		m.intactTail = data[:end]
		return nil
	}
	kept, err := dropTorn(path, data, end)
	if err != nil {
		return fmt.Errorf("the torn end of %s cannot be moved aside: %w", path, err)
	}
	m.logger.Warn("the log's last append was interrupted, as by a power loss, and is dropped", "entry", info.BaseIndex+entries, "copy", kept)
	return nil
}

// readSegment returns a segment without the preallocated zeros at its end. The length is a multiple of walFrameHeader.
func readSegment(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()

	// Chunks of zeros are skipped, and are filled in if data follows them.
	var data []byte
	chunk := make([]byte, 16<<10)
	for at := 0; err == nil; at += len(chunk) {
		var n int
		n, err = f.ReadAt(chunk, int64(at))
		clear(chunk[n:])
		if !isZero(chunk) {
			data = append(data, make([]byte, at-len(data))...)
			data = append(data, chunk...)
		}
	}
	if !errors.Is(err, io.EOF) {
		return nil, err
	}

	for len(data) > 0 && littleEndian.Uint64(data[len(data)-walFrameHeader:]) == 0 {
		data = data[:len(data)-walFrameHeader]
	}
	return data, nil
}

func intactAppends(data []byte) (end int, entries uint64) {
	for {
		found, next, ok := readAppend(data, end)
		if !ok {
			return end, entries
		}
		entries += uint64(len(found))
		end = next
	}
}

// readAppend returns the encoded entries and the end of the append that begins at start, and whether it is intact. The end is 0
// if its frames lead to no commit.
func readAppend(data []byte, start int) (entries [][]byte, end int, ok bool) {
	for at := max(start, walFileHeader); at < len(data); {
		kind, value := walFrame(data[at:])
		body := at + walFrameHeader
		switch {
		case kind == walFrameCommit:
			isIntact := at > start && value == crc32.Checksum(data[start:at], crcTable) // a commit frame alone is no append
			return entries, body, isIntact
		case kind != walFrameEntry && kind != walFrameIndex:
			return nil, 0, false
		case int64(value) > int64(len(data)-body):
			return nil, 0, false
		case kind == walFrameEntry:
			entries = append(entries, data[body:][:value])
		}
		at = body + padded(value)
	}
	return nil, 0, false
}

func padded(length uint32) int { return (int(length) + 7) &^ 7 }

func walFrame(header []byte) (kind, value uint32) {
	return littleEndian.Uint32(header), littleEndian.Uint32(header[4:])
}
