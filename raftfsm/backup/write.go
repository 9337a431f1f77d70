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

// This file writes a backup file. A cluster's state is divided among Raft groups, and a backup holds one snapshot of each group,
// after a manifest that lists them. A snapshot can be large and its size is not known in advance, so it is streamed in chunks.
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
	// Check the input before anything is written.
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

	// Write the header, each snapshot with its trailer, and the footer. A snapshot writes itself to file, which cuts it into chunks.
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
	magic    = "USHERBAK" // begins the header
	endMagic = "USHEREND" // begins the footer
	version  = 1          // of the layout

	trailerMark = 0         // as the length of a chunk, announces a group's trailer
	chunkBytes  = 256 << 10 // the size of a full chunk; it must not exceed the reader's maxChunk
	bufferBytes = 64 << 10  // the size of the buffer in front of the file
)

// castagnoli is the table for CRC-32C.
var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// writer produces the layout above. It remembers the first error of its output, and writes nothing afterwards. So most of its
// methods return no error, and only writer.Write and writer.finish report it.
type writer struct {
	out *bufio.Writer
	err error // the first error of out

	sha hash.Hash // covers every byte that was written
	crc uint32    // covers every byte that was written, except for the checksums

	chunk        []byte // the bytes of the current snapshot that are not written yet; its capacity is chunkBytes
	snapshotSize uint64 // how many bytes of the current snapshot have been written
}

func newWriter(w io.Writer) *writer {
	return &writer{out: bufio.NewWriterSize(w, bufferBytes), sha: sha256.New(), chunk: make([]byte, 0, chunkBytes)}
}

// writeHeader writes everything that precedes the first snapshot.
func (w *writer) writeHeader(manifestJSON []byte) {
	w.put([]byte(magic))
	w.putUint16(version)
	w.putUint32(uint32(len(manifestJSON)))
	w.put(manifestJSON)
	w.putChecksum()
}

// Write implements io.Writer for the current group's snapshot. It collects data, and writes a chunk whenever one is full.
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

// writeChunk writes the collected bytes as one chunk. It writes no empty chunk, which a reader would take for the trailer.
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

// endGroup completes the snapshot of a group: it writes the last chunk, which need not be full, and the trailer.
func (w *writer) endGroup(group int) {
	w.writeChunk()

	w.putUint32(trailerMark)
	w.putUint16(uint16(group))
	w.putUint64(w.snapshotSize)
	w.putChecksum()

	w.snapshotSize = 0
}

// finish writes the footer, and flushes the buffer. It returns the first error that occurred while the file was written.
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

// put writes data, and adds it to both the CRC and the SHA-256.
func (w *writer) put(data []byte) {
	w.crc = crc32.Update(w.crc, castagnoli, data)
	w.putWithoutCRC(data)
}

// putChecksum writes the CRC of the file so far.
func (w *writer) putChecksum() { w.putWithoutCRC(binary.LittleEndian.AppendUint32(nil, w.crc)) }

// putWithoutCRC writes data, and adds it only to the SHA-256. After an error it does nothing.
func (w *writer) putWithoutCRC(data []byte) {
	if w.err != nil {
		return
	}
	_, w.err = w.out.Write(data)
	_, _ = w.sha.Write(data) // a hash never returns an error
}
