// Package fields writes and reads the fields of commands and records. One function of a type lists its fields for both
// directions, so that they cannot differ.
//
// Numbers take as few bytes as they need. A zero value is encoded as bytes that are 0, and such bytes are trimmed from the end. A
// type can therefore get a new field at its end: what was written before reads with a zero there, and a value that does not use the
// field is written as before.
//
// Commands outside the box office have fixed-width fields instead: see fixed.go.
package fields

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
)

// ErrCorrupt is wrapped by the errors of Read.
var ErrCorrupt = errors.New("usher: corrupt fields")

// Value is a type that lists its fields, always in the same order.
type Value interface{ Fields(f *Fields) }

// Fields writes or reads the fields of one value. Writing never stores to a field, because snapshots and the state share records.
type Fields struct {
	buf     []byte // written so far, or still to read
	read    bool
	whole   bool  // the input comes from Decode, untrimmed, so it must not end early
	variant uint8 // set only by Encode and Decode
	err     error
	text    string // the last string read, whose memory an equal next one shares
}

// Append appends the fields of v to buf. It only reads v.
func Append(buf []byte, v Value) []byte { return new(Fields).Append(buf, v) }

// Append is the function Append without its allocation, for a caller that keeps f.
func (f *Fields) Append(buf []byte, v Value) []byte {
	*f = Fields{buf: buf}
	f.appendTrimmed(v)
	return f.buf
}

func (f *Fields) appendTrimmed(v Value) {
	start := len(f.buf)
	v.Fields(f)
	end := len(f.buf)
	for end > start && f.buf[end-1] == 0 {
		end--
	}
	f.buf = f.buf[:end]
}

// Read sets the fields of v, which must be zero, from what Append wrote. The value shares no memory with data.
func Read(data []byte, v Value) error { return new(Fields).Read(data, v) }

// Read is the function Read without its allocation, for a caller that keeps f.
func (f *Fields) Read(data []byte, v Value) error {
	*f = Fields{read: true, text: f.text}
	f.readAll(data, v)
	return f.err
}

func (f *Fields) readAll(data []byte, v Value) {
	whole := f.whole
	f.buf = data
	f.whole = false
	v.Fields(f)
	if len(f.buf) > 0 {
		f.Fail("%d bytes are left over", len(f.buf))
	}
	f.whole = whole
}

// Fail ends reading with an error. Only the first error is kept.
func (f *Fields) Fail(format string, args ...any) {
	if f.err == nil {
		f.err = fmt.Errorf("%w: %s", ErrCorrupt, fmt.Sprintf(format, args...))
	}
	f.buf = nil
}

// AtEnd reports whether Read has used up its input, so that all further fields are zero.
func (f *Fields) AtEnd() bool { return f.read && !f.whole && len(f.buf) == 0 }

// number writes v, or reads a uvarint of at most limit. It is the fast path for a single byte.
func (f *Fields) number(v, limit uint64) uint64 {
	switch size, oneByteLimit := len(f.buf), min(limit, 0x7f); {
	case !f.read:
		if v <= oneByteLimit && size < cap(f.buf) {
			f.buf = f.buf[:size+1]
			f.buf[size] = byte(v)
			return v
		}
	case size == 0:
		if !f.whole {
			return 0
		}
	case uint64(f.buf[0]) <= oneByteLimit:
		v = uint64(f.buf[0])
		f.buf = f.buf[1:]
		return v
	}
	return f.longNumber(v, limit)
}

// longNumber is the slow path of number. It rejects an encoding that ends in a needless zero byte, so that each value has only
// one encoding.
func (f *Fields) longNumber(v, limit uint64) uint64 {
	if !f.read {
		f.Limit(v <= limit)
		f.buf = binary.AppendUvarint(f.buf, v)
		return v
	}
	v, n := binary.Uvarint(f.buf)
	malformed := n <= 0
	needlessZero := n > 1 && f.buf[n-1] == 0
	if malformed || needlessZero || v > limit {
		f.Fail("a number is truncated, or above %d", limit)
		return 0
	}
	f.buf = f.buf[n:]
	return v
}

// Enum writes or reads a small number, such as a state. A value above limit is an error.
func Enum[T ~uint8](f *Fields, v *T, limit T) {
	if n := f.number(uint64(*v), uint64(limit)); f.read {
		*v = T(n)
	}
}

// Bool writes or reads a boolean.
func (f *Fields) Bool(v *bool) {
	n := uint64(0)
	if *v {
		n = 1
	}
	n = f.number(n, 1)
	if f.read {
		*v = n == 1
	}
}

// U32 writes or reads a uint32 as a uvarint.
func (f *Fields) U32(v *uint32) {
	if n := f.number(uint64(*v), math.MaxUint32); f.read {
		*v = uint32(n)
	}
}

// U64 writes or reads a uint64 as a uvarint.
func (f *Fields) U64(v *uint64) {
	if n := f.number(*v, math.MaxUint64); f.read {
		*v = n
	}
}

// I64 writes or reads an int64 as a zigzag varint.
func (f *Fields) I64(v *int64) {
	if n := f.number(uint64(*v)<<1^uint64(*v>>63), math.MaxUint64); f.read {
		*v = int64(n>>1) ^ -int64(n&1)
	}
}

// Bytes writes or reads up to limit bytes, preceded by their length.
func (f *Fields) Bytes(v *[]byte, limit int) {
	if !f.read {
		f.number(uint64(len(*v)), uint64(limit))
		f.buf = append(f.buf, *v...)
		return
	}
	*v = append([]byte(nil), f.take(int(f.number(0, uint64(limit))))...)
}

// Text writes or reads a string of up to limit bytes, preceded by its length.
func (f *Fields) Text(v *string, limit int) {
	if !f.read {
		f.number(uint64(len(*v)), uint64(limit))
		f.buf = append(f.buf, *v...)
		return
	}
	if b := f.take(int(f.number(0, uint64(limit)))); len(b) > 0 {
		if string(b) != f.text {
			f.text = string(b)
		}
		*v = f.text
	}
}

// Raw writes or reads an array of fixed length, given as a slice of it.
func (f *Fields) Raw(v []byte) {
	if !f.read {
		f.buf = append(f.buf, v...)
		return
	}
	copy(v, f.take(len(v)))
}

// take reads n bytes, padded with zeros if the input was trimmed.
func (f *Fields) take(n int) []byte {
	if n > len(f.buf) {
		if f.whole {
			f.Fail("a field is truncated")
		}
		// Trailing zeros were trimmed, even within a text.
		b := make([]byte, n)
		copy(b, f.buf)
		f.buf = nil
		return b
	}
	b := f.buf[:n]
	f.buf = f.buf[n:]
	return b
}

// List writes or reads up to limit elements, calling each for their fields. Reading reuses the capacity of an empty list.
func List[T any](f *Fields, list *[]T, limit int, each func(f *Fields, v *T)) {
	n := int(f.number(uint64(len(*list)), uint64(limit)))
	if f.read && n > cap(*list) {
		*list = make([]T, n)
	} else if f.read {
		*list = (*list)[:n]
	}
	for i := range *list {
		each(f, &(*list)[i])
	}
}

// Optional writes or reads a value that may be nil, preceded by a boolean. It calls list for the value's fields.
func Optional[T any](f *Fields, v **T, list func(v *T, f *Fields)) {
	present := *v != nil
	f.Bool(&present)
	if !present {
		return
	}
	if f.read {
		*v = new(T)
	}
	list(*v, f)
}

// U32s writes or reads a list of up to limit numbers.
func (f *Fields) U32s(list *[]uint32, limit int) { List(f, list, limit, (*Fields).U32) }
