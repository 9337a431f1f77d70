package backup

import (
	"bufio"
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"hash/crc32"
	"io"
	"slices"
	"strconv"
)

// This file decodes the framing of a backup file, and verifies its checksums. The file has a header with a manifest, then for each
// Raft group a snapshot in chunks and a trailer, and finally a footer with a SHA-256. write.go specifies the layout.

// reader decodes a backup. Call manifest; then, for each group, begin and Read until io.EOF; and finally end. After the first
// error, which is in err, all methods do nothing or return that error.
type reader struct {
	in     *bufio.Reader
	offset int64 // how many bytes have been read, for error messages
	err    error

	sha hash.Hash // covers every byte that was read
	crc uint32    // covers every byte that was read, except for the checksums

	group        int    // the group whose snapshot is being read, or noGroup
	chunk        []byte // the bytes of the current chunk that Read has not returned yet
	snapshotSize uint64 // how many bytes the group's chunks have had so far
	ended        bool   // the group's trailer has been read

	chunkBuffer []byte   // memory for chunks
	small       [64]byte // memory for short fields
}

const (
	// noGroup is reader.group before the first snapshot and after the last.
	noGroup = -1

	// maxChunk and maxManifest limit the memory, in bytes, that a corrupt length can make the reader allocate.
	maxChunk    = 1 << 20
	maxManifest = 1 << 20
)

// ErrBadBackup is wrapped by errors about a corrupt backup. Their text says what is wrong, and where.
var ErrBadBackup = errors.New("usher: corrupt backup")

func newReader(in io.Reader) *reader {
	return &reader{in: bufio.NewReaderSize(in, bufferBytes), sha: sha256.New(), group: noGroup}
}

// manifest reads the header, and returns its manifest.
func (r *reader) manifest() (manifest Manifest) {
	// Make sure that this is a backup in a layout that this release knows.
	if string(r.readSummed(len(magic))) != magic {
		r.offset = 0
		r.fail("this is not a backup")
	}
	if data := r.readSummed(2); data != nil {
		if fileVersion := binary.LittleEndian.Uint16(data); fileVersion != version {
			r.fail("version %d, but this release reads version %d", fileVersion, version)
		}
	}

	// Read the manifest's text, and verify the checksum before parsing it.
	length := r.length()
	if length > maxManifest {
		r.fail("the manifest has %d bytes, which is too long", length)
	}
	text := bytes.Clone(r.readSummed(length))
	r.checkSum("manifest")
	if r.err != nil {
		return manifest
	}

	err := json.Unmarshal(text, &manifest)
	if err == nil {
		err = manifest.check()
	}
	if err != nil {
		r.fail("manifest: %w", err)
	}
	return manifest
}

// begin prepares the reader for the snapshot of a group.
func (r *reader) begin(group int) {
	r.group = group
	r.snapshotSize = 0
	r.chunk = nil
	r.ended = false
}

// Read implements io.Reader for the current group's snapshot. It returns io.EOF after it has checked the group's trailer.
func (r *reader) Read(into []byte) (int, error) {
	for len(r.chunk) == 0 && !r.ended && r.err == nil {
		r.next()
	}
	if r.err != nil {
		return 0, r.err
	}
	if r.ended {
		return 0, io.EOF
	}
	n := copy(into, r.chunk)
	r.chunk = r.chunk[n:]
	return n, nil
}

// next reads the group's next chunk, or its trailer.
func (r *reader) next() {
	length := r.length()
	switch {
	case length > maxChunk:
		r.fail("a chunk has %d bytes, which is too long", length)
	case length > trailerMark:
		r.readChunk(length)
	default:
		r.readTrailer()
	}
}

// readChunk reads the data and the checksum of a chunk.
func (r *reader) readChunk(length int) {
	r.chunkBuffer = slices.Grow(r.chunkBuffer[:0], length)[:length]
	if !r.readFull(r.chunkBuffer) {
		return
	}
	r.crc = crc32.Update(r.crc, castagnoli, r.chunkBuffer)
	r.checkSum("chunk")
	r.chunk = r.chunkBuffer
	r.snapshotSize += uint64(length)
}

// readTrailer reads the rest of a group's trailer, and compares it with what was read of the group.
func (r *reader) readTrailer() {
	const groupBytes, sizeBytes = 2, 8
	data := r.readSummed(groupBytes + sizeBytes)
	if data == nil {
		return
	}
	group := int(binary.LittleEndian.Uint16(data))
	size := binary.LittleEndian.Uint64(data[groupBytes:])
	r.checkSum("group's end")
	if group != r.group || size != r.snapshotSize {
		r.fail("the end names group %d with %d bytes, but %d were read", group, size, r.snapshotSize)
	}
	r.ended = true
}

// end reads the footer, and checks that the file ends there.
func (r *reader) end() {
	r.group = noGroup
	if string(r.readSummed(len(endMagic))) != endMagic {
		r.fail("the end of the backup was expected here")
	}

	computed := r.sha.Sum(nil)
	stored := r.small[:len(computed)]
	if r.readFull(stored) && !bytes.Equal(stored, computed) {
		r.fail("the file's SHA-256 does not match")
	}
	if r.err != nil {
		return
	}

	switch _, err := r.in.ReadByte(); err {
	case io.EOF: // as it should be
	case nil:
		r.fail("unexpected data after the end of the backup")
	default:
		r.failReading(err)
	}
}

// length reads a length of four bytes. It returns 0 after an error.
func (r *reader) length() int {
	data := r.readSummed(4)
	if data == nil {
		return 0
	}
	return int(binary.LittleEndian.Uint32(data))
}

// checkSum reads a checksum, and compares it with the CRC so far. section names what ends here, for the error message.
func (r *reader) checkSum(section string) {
	start := r.offset
	stored := r.small[:crc32.Size]
	if r.readFull(stored) && binary.LittleEndian.Uint32(stored) != r.crc {
		r.offset = start // so that the message points at the checksum
		r.fail("the checksum of the preceding %s does not match", section)
	}
}

// readSummed reads n bytes, and adds them to the CRC. The result is valid until the next read. It is nil after an error.
func (r *reader) readSummed(n int) []byte {
	if r.err != nil {
		return nil // n may be a corrupt length
	}
	var data []byte
	if n <= len(r.small) {
		data = r.small[:n]
	} else {
		data = make([]byte, n)
	}
	if !r.readFull(data) {
		return nil
	}
	r.crc = crc32.Update(r.crc, castagnoli, data)
	return data
}

// readFull fills into from the file, and adds the bytes to the SHA-256. It returns false after an error.
func (r *reader) readFull(into []byte) bool {
	if r.err != nil {
		return false
	}
	n, err := io.ReadFull(r.in, into)
	r.offset += int64(n)
	_, _ = r.sha.Write(into[:n]) // a hash never returns an error
	switch {
	case err == nil:
		return true
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		r.fail("unexpected end of file")
	default:
		r.failReading(err)
	}
	return false
}

// fail records that the backup is corrupt at the current offset, unless there was an earlier error. It returns the first error.
func (r *reader) fail(format string, args ...any) error {
	if r.err != nil {
		return r.err
	}
	location := "at byte " + withThousandsCommas(r.offset)
	if r.group != noGroup {
		location += fmt.Sprintf(", group %d", r.group)
	}
	r.err = fmt.Errorf("%w: %s: %w", ErrBadBackup, location, fmt.Errorf(format, args...))
	return r.err
}

// failReading records an error of the input stream. It does not wrap ErrBadBackup, because the backup may be intact.
func (r *reader) failReading(err error) {
	r.err = fmt.Errorf("usher: reading the backup at byte %s: %w", withThousandsCommas(r.offset), err)
}

// withThousandsCommas formats a number that is not negative, such as 1234567, as "1,234,567".
func withThousandsCommas(n int64) string {
	s := strconv.FormatInt(n, 10)
	for at := len(s) - 3; at > 0; at -= 3 {
		s = s[:at] + "," + s[at:]
	}
	return s
}
