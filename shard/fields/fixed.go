package fields

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"
)

// The fixed-width encoding is little-endian. No trailing zeros are trimmed, so a command needs no length in front of it, and
// input that ends early is corrupt.

// ErrLimit is the error of a value that exceeds one of its limits. Written anyway, it might be misread by every replica.
var ErrLimit = errors.New("usher: a field exceeds its limit")

var errTruncated = fmt.Errorf("%w: the input is truncated", ErrCorrupt)

// Encode appends all fields of v to buf, for Decode. variant selects one of the type's encodings, and v.Fields reads it with
// Variant. If v exceeds a limit, the error is ErrLimit. Encode only reads v.
func (f *Fields) Encode(buf []byte, v Value, variant uint8) ([]byte, error) {
	*f = Fields{buf: buf, variant: variant}
	v.Fields(f)
	buf = f.buf
	f.buf = nil
	return buf, f.err
}

// EncodeNested appends v to buf as Nested writes it: trimmed, and preceded by its length, which must not exceed limit.
func (f *Fields) EncodeNested(buf []byte, v Value, limit int) ([]byte, error) {
	*f = Fields{buf: buf}
	f.Nested(v, limit)
	buf = f.buf
	f.buf = nil
	return buf, f.err
}

// Decode sets the fields of v, which must be zero, from the beginning of data, and returns the rest. Errors wrap ErrCorrupt.
func (f *Fields) Decode(data []byte, v Value, variant uint8) (rest []byte, err error) {
	*f = Fields{buf: data, read: true, whole: true, variant: variant, text: f.text}
	v.Fields(f)
	return f.buf, f.err
}

// Variant returns which of a type's encodings is written or read. For a command it is the number of the op.
func (f *Fields) Variant() uint8 { return f.variant }

// Reading reports whether the fields are being read.
func (f *Fields) Reading() bool { return f.read }

// Limit makes writing fail with ErrLimit unless ok. Reading ignores it, and leaves the validation to the state machine.
func (f *Fields) Limit(ok bool) {
	if !ok && !f.read {
		f.err = ErrLimit
	}
}

// Require makes both writing and reading fail unless ok, so a replica never fails on a command that its proposer could encode.
// Call it after the fields that ok depends on.
func (f *Fields) Require(ok bool, problem string) {
	if !ok {
		f.reject(problem)
	}
}

func (f *Fields) reject(problem string) {
	f.Limit(false)
	if f.read {
		f.Fail("%s", problem)
	}
}

func (f *Fields) next(n int) []byte {
	if n > len(f.buf) {
		f.buf = nil
		if f.err == nil {
			f.err = errTruncated // a call of Fail would keep next from being inlined
		}
		return nil
	}
	b := f.buf[:n:n]
	f.buf = f.buf[n:]
	return b
}

type integer interface {
	~uint8 | ~uint16 | ~uint32 | ~uint64 | ~int | ~int32 | ~int64
}

// Fixed8 writes or reads a number in one byte.
func Fixed8[T ~uint8](f *Fields, v *T) {
	if !f.read {
		f.buf = append(f.buf, uint8(*v))
	} else if b := f.next(1); b != nil {
		*v = T(b[0])
	}
}

// Fixed16 writes or reads a number in two bytes. A value of a wider type must fit into them.
func Fixed16[T integer](f *Fields, v *T) {
	if !f.read {
		f.Limit(T(uint16(*v)) == *v)
		f.buf = append(f.buf, byte(*v), byte(uint16(*v)>>8))
	} else if b := f.next(2); b != nil {
		*v = T(binary.LittleEndian.Uint16(b))
	}
}

// Fixed32 writes or reads a number in four bytes. A value of a wider type must fit into them, without a sign.
func Fixed32[T integer](f *Fields, v *T) {
	if !f.read {
		n := uint32(*v)
		f.Limit(T(n) == *v)
		f.buf = append(f.buf, byte(n), byte(n>>8), byte(n>>16), byte(n>>24))
	} else if b := f.next(4); b != nil {
		*v = T(binary.LittleEndian.Uint32(b))
	}
}

// Fixed64 writes or reads a number in eight bytes.
func Fixed64[T ~uint64 | ~int64](f *Fields, v *T) {
	if !f.read {
		f.buf = binary.LittleEndian.AppendUint64(f.buf, uint64(*v))
	} else if b := f.next(8); b != nil {
		*v = T(binary.LittleEndian.Uint64(b))
	}
}

// Flags writes or reads up to eight booleans in one byte, the first in the lowest bit. The other bits must be zero.
func (f *Fields) Flags(flags ...*bool) {
	var bits uint8
	for i, on := range flags {
		if *on {
			bits |= 1 << i
		}
	}
	Fixed8(f, &bits)
	if f.read {
		f.Require(bits>>len(flags) == 0, "an unknown flag is set")
		for i, on := range flags {
			*on = bits>>i&1 != 0
		}
	}
}

// Pack returns the byte that Flags writes, for a type that uses the remaining bits.
func Pack(flags ...bool) (bits uint8) {
	for i, on := range flags {
		if on {
			bits |= 1 << i
		}
	}
	return bits
}

// Array writes or reads an array of bytes, given as a slice of it.
func (f *Fields) Array(v []byte) {
	if f.read {
		copy(v, f.next(len(v)))
	} else {
		f.buf = append(f.buf, v...)
	}
}

// Width is the form of the length that precedes a string or a list.
type Width uint8

// The widths.
const (
	Len8 Width = iota
	Len16
	Len32
	Len8Or16 // one byte for a length below 255; otherwise 255, and two bytes
)

// length writes n, or reads a length.
func (f *Fields) length(w Width, n int) int {
	switch w {
	case Len16:
		Fixed16(f, &n)
	case Len32:
		Fixed32(f, &n)
	default:
		short := uint8(min(n, math.MaxUint8))
		Fixed8(f, &short)
		if w == Len8 || short < math.MaxUint8 {
			f.Limit(n <= math.MaxUint8)
			return int(short)
		}
		Fixed16(f, &n)
		f.Require(n >= math.MaxUint8, "a short length has the form of a long one")
	}
	return n
}

// Blob writes or reads a string or byte slice. Only writing checks limit, in bytes. A slice that is read points into the input.
func Blob[T ~string | ~[]byte](f *Fields, w Width, v *T, limit int) {
	if n := f.length(w, len(*v)); f.read {
		*v = T(f.next(n))
	} else {
		f.Limit(n <= limit)
		f.buf = append(f.buf, *v...)
	}
}

// FixedList writes or reads up to limit elements, calling each for their fields. Reading reuses the list's capacity.
func FixedList[T any](f *Fields, w Width, list *[]T, limit int, each func(f *Fields, v *T)) {
	n := f.length(w, len(*list))
	f.Require(n <= limit, "a list is too long")
	if f.read && f.err == nil {
		*list = slices.Grow((*list)[:0], n)[:n]
		clear(*list)
	}
	for i := range *list {
		each(f, &(*list)[i])
	}
}

// Seats writes or reads seat numbers, four bytes each. Only writing checks that there are at most limit. Reading reuses the list.
func (f *Fields) Seats(list *[]uint32, limit int) {
	n := f.length(Len16, len(*list))
	if !f.read {
		f.Limit(n <= limit)
		for _, seat := range *list {
			f.buf = binary.LittleEndian.AppendUint32(f.buf, seat)
		}
		return
	}
	b := f.next(4 * n)
	*list = slices.Grow((*list)[:0], len(b)/4)
	for ; len(b) > 0; b = b[4:] {
		*list = append(*list, binary.LittleEndian.Uint32(b))
	}
}

// Nested writes or reads v as Append encodes it, preceded by its length in four bytes. Only writing checks that against limit.
func (f *Fields) Nested(v Value, limit int) {
	n := f.length(Len32, 0) // a placeholder when writing
	if !f.read {
		at := len(f.buf)
		f.appendTrimmed(v)
		f.Limit(len(f.buf)-at <= limit)
		binary.LittleEndian.PutUint32(f.buf[at-4:], uint32(len(f.buf)-at))
	} else if data := f.next(n); f.err == nil {
		rest := f.buf
		f.readAll(data, v)
		if f.err == nil {
			f.buf = rest
		}
	}
}
