package link

import (
	"encoding/binary"
	"errors"
	"maps"
	"slices"
	"time"
)

// This file is the compact binary ("packed") encoding of the records that a gateway and its upstream exchange for each client's
// websocket. They are so frequent that JSON would cost more than serving them.
//
// A type has one function, such as callerFields, that passes pointers to its fields to a Packer, and so both encodes and decodes
// them. Add new fields at its end, which keeps releases compatible: bytes after the last known field are ignored, and fields
// after the last byte are zero.

// errMalformedPack is the only error of decoding.
var errMalformedPack = errors.New("link: a packed value is malformed")

// Packer writes the fields that it is given, or reads them. The zero value writes.
type Packer struct {
	Data    []byte // what has been written, or is left to read
	Reading bool
	Err     error
}

// Unpacker returns a Packer that reads data.
func Unpacker(data []byte) *Packer { return &Packer{Data: data, Reading: true} }

func (c *Packer) fail() {
	c.Data = nil
	c.Err = errMalformedPack
}

// PackNumber writes or reads an integer as a uvarint. A negative one takes ten bytes.
func PackNumber[T ~int | ~int64 | ~uint32 | ~uint64](c *Packer, v *T) {
	if !c.Reading {
		c.Data = binary.AppendUvarint(c.Data, uint64(*v))
		return
	}
	n, size := binary.Uvarint(c.Data)
	*v = T(n)
	if size > 0 {
		c.Data = c.Data[size:]
	} else if len(c.Data) > 0 {
		c.fail()
	}
}

// Flags writes or reads booleans as the bits of one number, with the first in the lowest bit.
func (c *Packer) Flags(all ...*bool) {
	var bits uint64
	for i, set := range all {
		if *set {
			bits |= 1 << i
		}
	}
	PackNumber(c, &bits)
	if c.Reading {
		for i, set := range all {
			*set = bits>>i&1 == 1
		}
	}
}

// length writes n, or reads a count of things that take at least a byte each.
func (c *Packer) length(n int) int {
	PackNumber(c, &n)
	if c.Reading && (n < 0 || n > len(c.Data)) {
		c.fail()
		return 0
	}
	return n
}

// Bytes writes or reads a length-prefixed slice. A slice that is read shares the memory of Data, and is nil if it is empty.
func (c *Packer) Bytes(v *[]byte) {
	switch n := c.length(len(*v)); {
	case !c.Reading:
		c.Data = append(c.Data, *v...)
	case n == 0:
		*v = nil
	default:
		*v, c.Data = c.Data[:n:n], c.Data[n:]
	}
}

// Text writes or reads each of its arguments as a length-prefixed string.
func (c *Packer) Text(all ...*string) {
	for _, v := range all {
		if n := c.length(len(*v)); c.Reading {
			*v = string(c.Data[:n])
			c.Data = c.Data[n:]
		} else {
			c.Data = append(c.Data, *v...)
		}
	}
}

// TextLike writes or reads a string. If it equals usual, which both sides know, it takes one byte and no allocation.
func (c *Packer) TextLike(v *string, usual string) {
	same := *v == usual
	c.Flags(&same)
	if !same {
		c.Text(v)
	} else if c.Reading {
		*v = usual
	}
}

// Texts writes or reads a list of strings, and preserves the difference between nil and empty.
func (c *Packer) Texts(v *[]string) {
	given := *v != nil
	c.Flags(&given)
	if !given {
		return
	}
	if n := c.length(len(*v)); c.Reading {
		*v = make([]string, n)
	}
	for i := range *v {
		c.Text(&(*v)[i])
	}
}

// Counts writes or reads numbers by name, in the order of the names. An empty map is read as nil.
func (c *Packer) Counts(v *map[string]int) {
	var names []string
	if len(*v) > 0 {
		names = slices.Sorted(maps.Keys(*v))
	}
	c.Texts(&names)
	if c.Reading && len(names) > 0 {
		*v = map[string]int{}
	}
	for _, name := range names {
		n := (*v)[name]
		PackNumber(c, &n)
		if c.Reading {
			(*v)[name] = n
		}
	}
}

// Time writes or reads a time as seconds and nanoseconds since the zero time.Time. A time that is read is in UTC.
func (c *Packer) Time(v *time.Time) {
	zero := time.Time{}.Unix()
	seconds := v.Unix() - zero
	nanos := int64(v.Nanosecond())
	PackNumber(c, &seconds)
	PackNumber(c, &nanos)
	if c.Reading {
		*v = time.Unix(seconds+zero, nanos).UTC()
	}
}

// PackPresent writes or reads whether *v is set, and allocates it when reading. If it returns true, pack the value next.
func PackPresent[T any](c *Packer, v **T) bool {
	given := *v != nil
	c.Flags(&given)
	if given && c.Reading {
		*v = new(T)
	}
	return given
}
