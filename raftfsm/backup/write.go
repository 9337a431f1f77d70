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
)

// A backup file holds a manifest and one snapshot of each group. A snapshot's size is not known in advance, so it is streamed in
// chunks.
//
// The layout, with sizes in bytes and little-endian integers:
//
//	header     "USHERBAK" | version (2) | length of the manifest (4) | the manifest in JSON | checksum (4)
//
//	for each group:
//	  chunks   length (4) | the next bytes of the snapshot | checksum (4)
//	  trailer  a length of 0 (4) | the group's number (2) | the size of its snapshot (8) | checksum (4)
//
//	footer     "USHEREND" | the SHA-256 of all preceding bytes (32)
//
// Each checksum is the CRC-32C of the whole file up to that point, leaving out the earlier checksums. So a reader detects a chunk
// that is lost, repeated or misplaced right where that happened, and the SHA-256 proves that the file as a whole is unchanged.

// Write writes a backup to w. snapshots holds the snapshot of each group in the order of the manifest, already compressed in the
// form that raft stores (see machine.Frozen). Only one chunk is in memory at a time.
func Write(w io.Writer, manifest Manifest, snapshots []io.WriterTo) error {
	if len(snapshots) != len(manifest.Groups) {
		return fmt.Errorf("usher: the manifest lists %d groups, but there are snapshots of %d", len(manifest.Groups), len(snapshots))
	}
	if err := manifest.check(); err != nil {
		return fmt.Errorf("usher: manifest: %w", err)
	}
	manifestJSON, err := json.Marshal(manifest)
	if err != nil {
		return err
	}

	file := newWriter(w)
	file.writeHeader(manifestJSON)
	for group, snapshot := range snapshots {
		if _, err := snapshot.WriteTo(file); err != nil {
			return fmt.Errorf("group %d: %w", group, err)
		}
		file.endGroup(group)
	}
	return file.finish()
}

const (
	magic    = "USHERBAK"
	endMagic = "USHEREND"
	version  = 1 // of the layout

	trailerMark = 0         // as the length of a chunk, announces a group's trailer
	chunkBytes  = 256 << 10 // must not exceed maxChunk
	bufferBytes = 64 << 10
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// writer writes nothing after the first error of its output, which Write and finish report.
type writer struct {
	out *bufio.Writer
	err error

	sha hash.Hash // of every byte written
	crc uint32    // of every byte written, except the checksums

	chunk        []byte
	snapshotSize uint64
}

func newWriter(w io.Writer) *writer {
	return &writer{out: bufio.NewWriterSize(w, bufferBytes), sha: sha256.New(), chunk: make([]byte, 0, chunkBytes)}
}

func (w *writer) writeHeader(manifestJSON []byte) {
	w.put([]byte(magic))
	w.putUint16(version)
	w.putUint32(uint32(len(manifestJSON)))
	w.put(manifestJSON)
	w.putChecksum()
}

func (w *writer) Write(data []byte) (int, error) {
	rest := data
	for len(rest) > 0 && w.err == nil {
		fits := min(len(rest), chunkBytes-len(w.chunk))
		w.chunk = append(w.chunk, rest[:fits]...)
		rest = rest[fits:]
		if len(w.chunk) == chunkBytes {
			w.writeChunk()
		}
	}
	if w.err != nil {
		return 0, w.err
	}
	return len(data), nil
}

// writeChunk writes no empty chunk, which a reader would take for the trailer.
func (w *writer) writeChunk() {
	if len(w.chunk) == 0 {
		return
	}
	w.putUint32(uint32(len(w.chunk)))
	w.put(w.chunk)
	w.putChecksum()

	w.snapshotSize += uint64(len(w.chunk))
	w.chunk = w.chunk[:0]
}

func (w *writer) endGroup(group int) {
	w.writeChunk()

	w.putUint32(trailerMark)
	w.putUint16(uint16(group))
	w.putUint64(w.snapshotSize)
	w.putChecksum()

	w.snapshotSize = 0
}

func (w *writer) finish() error {
	w.put([]byte(endMagic))
	w.putWithoutCRC(w.sha.Sum(nil))
	if w.err != nil {
		return w.err
	}
	return w.out.Flush()
}

func (w *writer) putUint16(n uint16) { w.put(binary.LittleEndian.AppendUint16(nil, n)) }
func (w *writer) putUint32(n uint32) { w.put(binary.LittleEndian.AppendUint32(nil, n)) }
func (w *writer) putUint64(n uint64) { w.put(binary.LittleEndian.AppendUint64(nil, n)) }

func (w *writer) put(data []byte) {
	w.crc = crc32.Update(w.crc, castagnoli, data)
	w.putWithoutCRC(data)
}

func (w *writer) putChecksum() { w.putWithoutCRC(binary.LittleEndian.AppendUint32(nil, w.crc)) }

func (w *writer) putWithoutCRC(data []byte) {
	if w.err != nil {
		return
	}
	_, w.err = w.out.Write(data)
	_, _ = w.sha.Write(data) // a hash never returns an error
}
