package frame

import (
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
)

// Reader reads frames and their fields. It keeps the first error; after an error every field reads as zero.
type Reader struct {
	Version uint16 // the snapshot's version, set by the package that reads the header
	Err     error

	// A restore sets these fields to evict pages while it reads them: see EvictNow.
	Archive   Archive // nil if all pages stay in memory
	OldBefore int64   // a page of bookings is evicted if none has changed after this time, in unix ms

	r     io.Reader
	limit uint32
	bad   error
	off   int64
	next  int64
	kind  Kind
	last  uint64 // the last frame given to InOrder, as kind<<32 | number
	buf   []byte // unread rest of the payload
	all   []byte // the whole payload and its CRC
	block []byte
}

// NewReader returns a reader of frames with payloads of at most limit bytes. Its errors wrap bad. It never
// reads r beyond the end of the last requested frame.
func NewReader(r io.Reader, limit int, bad error) *Reader {
	return &Reader{r: r, limit: uint32(limit), bad: bad}
}

// Fail sets Err, with the frame's offset, unless there is already an error.
func (f *Reader) Fail(format string, args ...any) {
	if f.Err == nil {
		f.Err = fmt.Errorf("%w: at byte %d: %s", f.bad, f.off, fmt.Sprintf(format, args...))
	}
}

// Read reads the next frame and returns its kind, or 0 after an error.
func (f *Reader) Read() Kind {
	if f.Err != nil {
		return 0
	}

	f.off = f.next
	var head [5]byte
	if _, err := io.ReadFull(f.r, head[:]); err != nil {
		f.Fail("it is truncated: %v", err)
		return 0
	}
	n := binary.LittleEndian.Uint32(head[1:])
	if n > f.limit {
		f.Fail("a frame of %d bytes", n)
		return 0
	}

	if !f.fill(int(n) + 4) {
		return 0
	}
	body := f.all[:n]
	crc := crc32.Update(crc32.Checksum(head[:], castagnoli), castagnoli, body)
	if crc != binary.LittleEndian.Uint32(f.all[n:]) {
		f.Fail("checksum does not match")
		return 0
	}
	f.next += int64(n) + overhead
	f.kind = Kind(head[0])
	f.buf = body
	return f.kind
}

// fill allocates only as data arrives, so a false length cannot cost much.
func (f *Reader) fill(n int) bool {
	f.all = f.all[:0]
	for len(f.all) < n {
		step := min(n-len(f.all), 1<<20)
		at := len(f.all)
		f.all = append(f.all, make([]byte, step)...)
		if _, err := io.ReadFull(f.r, f.all[at:]); err != nil {
			f.Fail("it is truncated within a frame: %v", err)
			return false
		}
	}
	return true
}

// Take returns the next n bytes. They are valid until the next frame is read.
func (f *Reader) Take(n int) []byte {
	if f.Err == nil && n > len(f.buf) {
		f.Fail("a frame of kind %d is too short", f.kind)
	}
	if f.Err != nil {
		return nil
	}
	b := f.buf[:n]
	f.buf = f.buf[n:]
	return b
}

// U8 reads one byte.
func (f *Reader) U8() uint8 {
	if b := f.Take(1); b != nil {
		return b[0]
	}
	return 0
}

// U16 reads two bytes.
func (f *Reader) U16() uint16 {
	if b := f.Take(2); b != nil {
		return binary.LittleEndian.Uint16(b)
	}
	return 0
}

// U32 reads four bytes.
func (f *Reader) U32() uint32 {
	if b := f.Take(4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// U64 reads eight bytes.
func (f *Reader) U64() uint64 {
	if b := f.Take(8); b != nil {
		return binary.LittleEndian.Uint64(b)
	}
	return 0
}

// Flag reads one byte, which must be 0 or 1.
func (f *Reader) Flag() bool {
	v := f.U8()
	if v > 1 {
		f.Fail("invalid boolean %d", v)
	}
	return v == 1
}

// I64 reads eight bytes.
func (f *Reader) I64() int64 { return int64(f.U64()) }

// Str reads a length and that many bytes, at most limit, and returns a copy.
func (f *Reader) Str(limit int) []byte {
	n := int(f.U32())
	if n > limit {
		f.Fail("%d bytes where %d are allowed", n, limit)
		return nil
	}
	return append([]byte(nil), f.Take(n)...)
}

// U32s reads a length and that many numbers, at most limit.
func (f *Reader) U32s(limit int) []uint32 {
	n := int(f.U32())
	if n > limit {
		f.Fail("%d numbers where %d are allowed", n, limit)
		return nil
	}
	b := f.Take(4 * n)
	if b == nil {
		return nil
	}
	v := make([]uint32, n)
	for i := range v {
		v[i] = binary.LittleEndian.Uint32(b[4*i:])
	}
	return v
}

// InOrder fails unless the current frame sorts after all frames since Restart, by its kind and then by no. So each state has only
// one valid snapshot, and no frame can overwrite another's data.
func (f *Reader) InOrder(no uint32) {
	at := uint64(f.kind)<<32 | uint64(no)
	if at <= f.last {
		f.Fail("frame %d of kind %d after %d of kind %d", no, f.kind, uint32(f.last), f.last>>32)
	}
	f.last = at
}

// Restart begins a new section for InOrder, after frame 0 of kind k.
func (f *Reader) Restart(k Kind) { f.last = uint64(k) << 32 }

// More reports whether the frame has bytes left.
func (f *Reader) More() bool { return f.Err == nil && len(f.buf) > 0 }

// Done fails if the frame has unread bytes.
func (f *Reader) Done() {
	if f.Err == nil && len(f.buf) != 0 {
		f.Fail("%d bytes too many in a frame of kind %d", len(f.buf), f.kind)
	}
}
