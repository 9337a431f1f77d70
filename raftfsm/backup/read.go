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

// reader decodes the layout in write.go. Call manifest; then, for each group, begin and Read until io.EOF; and finally end. After
// the first error, all methods do nothing or return that error.
type reader struct {
	in     *bufio.Reader
	offset int64
	err    error

	sha hash.Hash // of every byte read
	crc uint32    // of every byte read, except the checksums

	group        int // noGroup outside the snapshots
	chunk        []byte
	snapshotSize uint64
	ended        bool

	chunkBuffer []byte
	small       [64]byte
}

const (
	noGroup = -1

	// These limit what a corrupt length can make the reader allocate, in bytes.
	maxChunk    = 1 << 20
	maxManifest = 1 << 20
)

// ErrBadBackup is wrapped by errors about a corrupt backup. Their text says what is wrong, and where.
var ErrBadBackup = errors.New("usher: corrupt backup")

func newReader(in io.Reader) *reader {
	return &reader{in: bufio.NewReaderSize(in, bufferBytes), sha: sha256.New(), group: noGroup}
}

func (r *reader) manifest() (manifest Manifest) {
	if string(r.readSummed(len(magic))) != magic {
		r.offset = 0
		r.fail("this is not a backup")
	}
	if data := r.readSummed(2); data != nil {
		if fileVersion := binary.LittleEndian.Uint16(data); fileVersion != version {
			r.fail("version %d, but this release reads version %d", fileVersion, version)
		}
	}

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

func (r *reader) begin(group int) {
	r.group = group
	r.snapshotSize = 0
	r.chunk = nil
	r.ended = false
}

// Read reads the current group's snapshot, and returns io.EOF once it has checked the trailer.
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
	case io.EOF:
	case nil:
		r.fail("unexpected data after the end of the backup")
	default:
		r.failReading(err)
	}
}

func (r *reader) length() int {
	data := r.readSummed(4)
	if data == nil {
		return 0
	}
	return int(binary.LittleEndian.Uint32(data))
}

func (r *reader) checkSum(section string) {
	start := r.offset
	stored := r.small[:crc32.Size]
	if r.readFull(stored) && binary.LittleEndian.Uint32(stored) != r.crc {
		r.offset = start // so that the message points at the checksum
		r.fail("the checksum of the preceding %s does not match", section)
	}
}

// readSummed returns bytes that are valid until the next read, or nil after an error.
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

// fail records corruption at the current offset, and returns the reader's first error.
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

// failReading does not wrap ErrBadBackup, because the backup may be intact.
func (r *reader) failReading(err error) {
	r.err = fmt.Errorf("usher: reading the backup at byte %s: %w", withThousandsCommas(r.offset), err)
}

func withThousandsCommas(n int64) string {
	s := strconv.FormatInt(n, 10)
	for at := len(s) - 3; at > 0; at -= 3 {
		s = s[:at] + "," + s[at:]
	}
	return s
}
