package backup

import (
	"bufio"
	"bytes"
	"context"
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

	"github.com/klauspost/compress/zstd"

	"github.com/usherhq/usher/raftfsm/machine"
)

// ErrBadBackup is wrapped by errors about a corrupt backup. Their text says what is wrong, and where.
var ErrBadBackup = errors.New("usher: corrupt backup")

// maxWindow limits the window, in bytes, that a compressed stream can make the decoder allocate.
const maxWindow = 32 << 20

// reader decodes a backup, whose layout is described in write.go. After the first error, all its methods fail with that error.
type reader struct {
	r     *bufio.Reader
	sha   hash.Hash
	crc   uint32
	off   int64
	group int // the current group; -1 before the first and after the last
	err   error

	small       [64]byte // buffer for everything but chunks
	chunk       []byte   // the part of the current chunk that Read has not returned yet
	chunkBuffer []byte   // buffer for chunks
	bytes       uint64   // bytes of the group's snapshot so far
	ended       bool     // the group's trailer has been read
}

func newReader(r io.Reader) *reader {
	return &reader{r: bufio.NewReaderSize(r, 64<<10), sha: sha256.New(), group: -1}
}

func (b *reader) fail(format string, args ...any) error {
	if b.err == nil {
		place := "at byte " + withThousandsCommas(b.off)
		if b.group >= 0 {
			place += fmt.Sprintf(", group %d", b.group)
		}
		b.err = fmt.Errorf("%w: %s: %w", ErrBadBackup, place, fmt.Errorf(format, args...))
	}
	return b.err
}

func withThousandsCommas(n int64) string {
	s := strconv.FormatInt(n, 10)
	for at := len(s) - 3; at > 0; at -= 3 {
		s = s[:at] + "," + s[at:]
	}
	return s
}

// readFull fills into. It returns false after an error.
func (b *reader) readFull(into []byte) bool {
	if b.err != nil {
		return false
	}
	n, err := io.ReadFull(b.r, into)
	b.off += int64(n)
	_, _ = b.sha.Write(into[:n]) // a hash never returns an error
	switch {
	case err == nil:
		return true
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		b.fail("unexpected end of file")
	default:
		b.failReading(err)
	}
	return false
}

// failReading records an error of the input stream. It does not wrap ErrBadBackup, because the backup may be intact.
func (b *reader) failReading(err error) {
	b.err = fmt.Errorf("usher: reading the backup at byte %s: %w", withThousandsCommas(b.off), err)
}

// readSummed reads n bytes and adds them to the checksum. It returns nil after an error.
func (b *reader) readSummed(n int) []byte {
	if b.err != nil {
		return nil // n may be a corrupt length
	}
	into := b.small[:min(n, len(b.small))]
	if n > len(into) {
		into = make([]byte, n)
	}
	if !b.readFull(into) {
		return nil
	}
	b.crc = crc32.Update(b.crc, castagnoli, into)
	return into
}

func (b *reader) length() int {
	if data := b.readSummed(4); data != nil {
		return int(binary.LittleEndian.Uint32(data))
	}
	return 0
}

// checkSum reads a checksum and compares it with the sum so far. what names the part of the backup that ends here.
func (b *reader) checkSum(what string) {
	at := b.off
	if data := b.small[:4]; b.readFull(data) && binary.LittleEndian.Uint32(data) != b.crc {
		b.off = at
		b.fail("the checksum of the preceding %s does not match", what)
	}
}

func (b *reader) manifest() (m Manifest) {
	if string(b.readSummed(len(magic))) != magic {
		b.off = 0
		b.fail("this is not a backup")
	}
	if data := b.readSummed(2); data != nil && binary.LittleEndian.Uint16(data) != version {
		b.fail("version %d, but this release reads version %d", binary.LittleEndian.Uint16(data), version)
	}
	n := b.length()
	if n > maxManifest {
		b.fail("the manifest has %d bytes, which is too long", n)
	}
	text := bytes.Clone(b.readSummed(n))
	b.checkSum("manifest")
	if b.err != nil {
		return m
	}
	err := json.Unmarshal(text, &m)
	if err == nil {
		err = m.check()
	}
	if err != nil {
		b.fail("manifest: %w", err)
	}
	return m
}

// begin prepares the reader for the snapshot of group no.
func (b *reader) begin(no int) {
	b.group = no
	b.bytes = 0
	b.chunk = nil
	b.ended = false
}

// Read reads the group's snapshot. It returns io.EOF after it has checked the group's trailer.
func (b *reader) Read(p []byte) (int, error) {
	for len(b.chunk) == 0 && !b.ended && b.err == nil {
		b.next()
	}
	if b.err != nil {
		return 0, b.err
	}
	if b.ended {
		return 0, io.EOF
	}
	n := copy(p, b.chunk)
	b.chunk = b.chunk[n:]
	return n, nil
}

func (b *reader) next() {
	n := b.length()
	if n > maxChunk {
		b.fail("a chunk has %d bytes, which is too long", n)
		return
	}
	if n > 0 {
		b.chunkBuffer = slices.Grow(b.chunkBuffer[:0], n)[:n]
		if b.readFull(b.chunkBuffer) {
			b.crc = crc32.Update(b.crc, castagnoli, b.chunkBuffer)
			b.checkSum("chunk")
			b.chunk = b.chunkBuffer
			b.bytes += uint64(n)
		}
		return
	}
	data := b.readSummed(10) // a length of 0 begins the trailer: the group's number (2 bytes) and its size (8)
	if data == nil {
		return
	}
	no := int(binary.LittleEndian.Uint16(data))
	size := binary.LittleEndian.Uint64(data[2:])
	b.checkSum("group's end")
	if no != b.group || size != b.bytes {
		b.fail("the end names group %d with %d bytes, but %d were read", no, size, b.bytes)
	}
	b.ended = true
}

// end checks the closing magic and the SHA-256, and that nothing follows.
func (b *reader) end() {
	b.group = -1
	if string(b.readSummed(len(endMagic))) != endMagic {
		b.fail("the end of the backup was expected here")
	}
	want := b.sha.Sum(nil)
	if got := b.small[:len(want)]; b.readFull(got) && !bytes.Equal(got, want) {
		b.fail("the file's SHA-256 does not match")
	}
	if b.err == nil {
		switch _, err := b.r.ReadByte(); err {
		case io.EOF:
		case nil:
			b.fail("unexpected data after the end of the backup")
		default:
			b.failReading(err)
		}
	}
}

// readStates reads a whole backup. It verifies every checksum, the digest of every group's state, and the invariants of what is not
// evicted. It calls visit with each state in turn, and returns visit's
// errors.
func readStates(r io.Reader, visit func(machine.GroupManifest, machine.Machine) error) (Manifest, error) {
	b := newReader(r)
	m := b.manifest()
	for _, g := range m.Groups {
		if b.err != nil {
			break
		}
		b.begin(g.Group)
		state := machine.NewOffline(g.Group, len(m.Groups)-1)
		if err := machine.CatchPanic(func() error { return b.state(&g, state) }); err != nil {
			return m, b.fail("%w", err)
		}
		if err := visit(g, state); err != nil {
			return m, fmt.Errorf("group %d: %w", g.Group, err)
		}
	}
	b.end()
	return m, b.err
}

// state restores the group's state into m and checks it. If the input stream fails, the caller must
// report b.err and not the returned error.
func (b *reader) state(g *machine.GroupManifest, m machine.Machine) error {
	z, err := zstd.NewReader(b, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(maxWindow))
	if err != nil {
		return err
	}
	defer z.Close()
	if err := m.Restore(z); err != nil {
		return err
	}
	if n, err := io.Copy(io.Discard, z); n > 0 || err != nil {
		return errors.Join(fmt.Errorf("%d bytes follow the state", n), err)
	}
	if !b.ended { // the decoder may stop before it has read the group's trailer
		if n, err := b.Read(make([]byte, 1)); n > 0 || err != io.EOF {
			return errors.Join(errors.New("bytes follow the snapshot"), err)
		}
	}
	if d := machine.HexDigest(m.Digest()); d != g.Digest || m.Now() != g.Time {
		return fmt.Errorf("the state has digest %s at %d, but the manifest says %s at %d", d, m.Now(), g.Digest, g.Time)
	}
	return m.CheckLive()
}

// Report describes the content of a verified backup.
type Report struct {
	Manifest Manifest
	Groups   []GroupTotals
}

// GroupTotals has the totals of a group's state after entry Index.
type GroupTotals struct {
	Group int
	Index uint64
	machine.Totals
}

// Verify reads a whole backup. It restores the state of every group, one at a time, and
// checks its digest and all invariants, also those of evicted events. Errors in the backup wrap ErrBadBackup and say where
// they are. Errors of r are wrapped.
func Verify(r io.Reader) (*Report, error) {
	return verify(r, func(m machine.Machine) error {
		if err := machine.CatchPanic(m.Check); err != nil {
			return fmt.Errorf("%w: %w", ErrBadBackup, err)
		}
		return nil
	})
}

// Load is like Verify, but only copies evicted events, and returns the states of all groups, by number.
func Load(ctx context.Context, r io.Reader) (m Manifest, states []machine.Machine, err error) {
	m, err = readStates(&ctxReader{ctx, r}, func(_ machine.GroupManifest, state machine.Machine) error {
		states = append(states, state)
		return nil
	})
	return m, states, err
}

// verify is Verify without evicted events. It calls visit with each state, and returns its errors.
func verify(r io.Reader, visit func(machine.Machine) error) (*Report, error) {
	rep := &Report{}
	var err error
	rep.Manifest, err = readStates(r, func(g machine.GroupManifest, m machine.Machine) error {
		rep.Groups = append(rep.Groups, GroupTotals{g.Group, g.Index, machine.TotalsOf(m)})
		return visit(m)
	})
	if err != nil {
		return nil, err
	}
	return rep, nil
}
