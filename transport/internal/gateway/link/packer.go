package link

import (
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"time"
)

// The packed encoding is for the records of clients' websockets, which are so frequent that JSON would cost more than serving them.
//
// A type has one function, such as callerFields, that both encodes and decodes it through a Packer. Add new fields at its end,
// which keeps releases compatible: bytes after the last known field are ignored, and fields after the last byte are zero.

var errMalformedPack = errors.New("link: a packed value is malformed")

// Packer writes the fields that it is given, or reads them. The zero value writes.
type Packer struct {
	Data    []byte // what has been written, or is left to read
	Reading bool
	Err     error
}

func Unpacker(data []byte) *Packer { return &Packer{Data: data, Reading: true} }

func (p *Packer) fail() {
	p.Data = nil
	p.Err = errMalformedPack
}

// PackNumber writes or reads an integer as a uvarint. A negative one takes ten bytes.
func PackNumber[T ~int | ~int64 | ~uint32 | ~uint64](p *Packer, v *T) {
	if !p.Reading {
		p.Data = binary.AppendUvarint(p.Data, uint64(*v))
		return
	}
	n, size := binary.Uvarint(p.Data)
	*v = T(n)
	if size > 0 {
		p.Data = p.Data[size:]
	} else if len(p.Data) > 0 {
		p.fail()
	}
}

// Flags writes or reads booleans as the bits of one number, with the first in the lowest bit.
func (p *Packer) Flags(all ...*bool) {
	var bits uint64
	for i, set := range all {
		if *set {
			bits |= 1 << i
		}
	}
	PackNumber(p, &bits)
	if p.Reading {
		for i, set := range all {
			*set = bits>>i&1 == 1
		}
	}
}

// length writes n, or reads a count of things that take at least a byte each.
func (p *Packer) length(n int) int {
	PackNumber(p, &n)
	fitsData := 0 <= n && n <= len(p.Data)
	if p.Reading && !fitsData {
		p.fail()
		return 0
	}
	return n
}

// Bytes writes or reads a length-prefixed slice. A slice that is read shares the memory of Data, and is nil if it is empty.
func (p *Packer) Bytes(v *[]byte) {
	switch n := p.length(len(*v)); {
	case !p.Reading:
		p.Data = append(p.Data, *v...)
	case n == 0:
		*v = nil
	default:
		*v, p.Data = p.Data[:n:n], p.Data[n:]
	}
}

func (p *Packer) Text(all ...*string) {
	for _, v := range all {
		if n := p.length(len(*v)); p.Reading {
			*v = string(p.Data[:n])
			p.Data = p.Data[n:]
		} else {
			p.Data = append(p.Data, *v...)
		}
	}
}

// TextLike writes or reads a string. If it equals usual, which both sides know, it takes one byte and no allocation.
func (p *Packer) TextLike(v *string, usual string) {
	same := *v == usual
	p.Flags(&same)
	if !same {
		p.Text(v)
	} else if p.Reading {
		*v = usual
	}
}

// Texts writes or reads a list of strings, and preserves the difference between nil and empty.
func (p *Packer) Texts(v *[]string) {
	given := *v != nil
	p.Flags(&given)
	if !given {
		return
	}
	if n := p.length(len(*v)); p.Reading {
		*v = make([]string, n)
	}
	for i := range *v {
		p.Text(&(*v)[i])
	}
}

// Counts writes or reads numbers by name, in the order of the names. An empty map is read as nil.
func (p *Packer) Counts(v *map[string]int) {
	var names []string
	if len(*v) > 0 {
		names = slices.Sorted(maps.Keys(*v))
	}
	p.Texts(&names)
	if p.Reading && len(names) > 0 {
		*v = map[string]int{}
	}
	for _, name := range names {
		n := (*v)[name]
		PackNumber(p, &n)
		if p.Reading {
			(*v)[name] = n
		}
	}
}

// Time writes or reads a time as seconds and nanoseconds since the zero time.Time. A time that is read is in UTC.
func (p *Packer) Time(v *time.Time) {
	zero := time.Time{}.Unix()
	seconds := v.Unix() - zero
	nanos := int64(v.Nanosecond())
	PackNumber(p, &seconds)
	PackNumber(p, &nanos)
	if p.Reading {
		*v = time.Unix(seconds+zero, nanos).UTC()
	}
}

// PackPresent writes or reads whether *v is set, and allocates it when reading. If it returns true, pack the value next.
func PackPresent[T any](p *Packer, v **T) bool {
	given := *v != nil
	p.Flags(&given)
	if given && p.Reading {
		*v = new(T)
	}
	return given
}
