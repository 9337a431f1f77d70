package frame

import (
	"encoding/binary"
	"hash/crc32"
	"io"
)

// Writer writes frames: call Begin, add the fields, and call End. After the first error it writes nothing more.
type Writer struct {
	Version uint16 // the snapshot's version, set by the package that writes the header
	Err     error
	w       io.Writer
	n       int64
	buf     []byte
}

// NewWriter returns a writer to w.
func NewWriter(w io.Writer) *Writer { return &Writer{w: w} }

// Written returns how many bytes were written to w.
func (f *Writer) Written() int64 { return f.n }

// Begin starts a frame.
func (f *Writer) Begin(k Kind) { f.buf = append(f.buf[:0], byte(k), 0, 0, 0, 0) }

// End completes the frame and writes it.
func (f *Writer) End() {
	if f.Err != nil {
		return
	}
	binary.LittleEndian.PutUint32(f.buf[1:], uint32(len(f.buf)-5))
	f.buf = binary.LittleEndian.AppendUint32(f.buf, crc32.Checksum(f.buf, castagnoli))
	var n int
	n, f.Err = f.w.Write(f.buf)
	f.n += int64(n)
}

// Frames writes whole frames that another Writer has written.
func (f *Writer) Frames(b []byte) {
	if f.Err == nil {
		var n int
		n, f.Err = f.w.Write(b)
		f.n += int64(n)
	}
}

// U8 adds one byte.
func (f *Writer) U8(v uint8) { f.buf = append(f.buf, v) }

// U16 adds two bytes.
func (f *Writer) U16(v uint16) { f.buf = binary.LittleEndian.AppendUint16(f.buf, v) }

// U32 adds four bytes.
func (f *Writer) U32(v uint32) { f.buf = binary.LittleEndian.AppendUint32(f.buf, v) }

// U64 adds eight bytes.
func (f *Writer) U64(v uint64) { f.buf = binary.LittleEndian.AppendUint64(f.buf, v) }

// I64 adds eight bytes.
func (f *Writer) I64(v int64) { f.U64(uint64(v)) }

// Raw adds b without its length.
func (f *Writer) Raw(b []byte) { f.buf = append(f.buf, b...) }

// Str adds b with its length before it.
func (f *Writer) Str(b []byte) {
	f.U32(uint32(len(b)))
	f.Raw(b)
}

// Flag adds one byte: 1 for true.
func (f *Writer) Flag(v bool) {
	if v {
		f.U8(1)
	} else {
		f.U8(0)
	}
}

// U32s adds v with its length before it.
func (f *Writer) U32s(v []uint32) {
	f.U32(uint32(len(v)))
	for _, x := range v {
		f.U32(x)
	}
}

// Frame returns the current frame so far. It is valid until the next call that adds to the frame.
func (f *Writer) Frame() []byte { return f.buf }
