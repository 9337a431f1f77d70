package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
)

// ErrBadEntry wraps what is wrong with an entry.
var ErrBadEntry = errors.New("usher: corrupt log entry")

// PutU16 appends 2 bytes.
func PutU16(buf []byte, v uint16) []byte { return binary.LittleEndian.AppendUint16(buf, v) }

// PutU32 appends 4 bytes.
func PutU32(buf []byte, v uint32) []byte { return binary.LittleEndian.AppendUint32(buf, v) }

// PutU64 appends 8 bytes.
func PutU64(buf []byte, v uint64) []byte { return binary.LittleEndian.AppendUint64(buf, v) }

// PutBool appends 1 byte.
func PutBool(buf []byte, v bool) []byte {
	if v {
		return append(buf, 1)
	}
	return append(buf, 0)
}

// PutU32s appends a list of at most 65,535 numbers, preceded by its length in 2 bytes.
func PutU32s(buf []byte, v []uint32) []byte {
	buf = binary.LittleEndian.AppendUint16(buf, uint16(len(v)))
	for _, x := range v {
		buf = PutU32(buf, x)
	}
	return buf
}

// Reader reads fields one after the other. After the first error its methods return zero values.
type Reader struct {
	Buf []byte
	At  uint32 // the number of the command in its entry, from 1 on, for the error
	Err error  // the first error; it wraps ErrBadEntry
}

// Fail sets Err, unless an earlier error is there.
func (r *Reader) Fail(format string, args ...any) {
	if r.Err == nil {
		r.Err = fmt.Errorf("%w: command %d: %s", ErrBadEntry, r.At, fmt.Sprintf(format, args...))
	}
}

// Take reads n bytes. The result points into Buf.
func (r *Reader) Take(n int) []byte {
	if r.Err != nil || n > len(r.Buf) {
		r.Fail("it is truncated")
		return nil
	}
	b := r.Buf[:n:n]
	r.Buf = r.Buf[n:]
	return b
}

// U8 reads 1 byte.
func (r *Reader) U8() uint8 {
	if b := r.Take(1); b != nil {
		return b[0]
	}
	return 0
}

// U32 reads what PutU32 wrote.
func (r *Reader) U32() uint32 {
	if b := r.Take(4); b != nil {
		return binary.LittleEndian.Uint32(b)
	}
	return 0
}

// Bytes reads a length of 4 bytes, and that many bytes. The result points into Buf.
func (r *Reader) Bytes() []byte { return r.Take(int(r.U32())) }

// Hash reads 16 bytes.
func (r *Reader) Hash() (h [16]byte) {
	copy(h[:], r.Take(16))
	return h
}

// Bit returns b if on, else 0.
func Bit(on bool, b byte) byte {
	if on {
		return b
	}
	return 0
}
