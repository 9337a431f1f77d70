package request

import (
	"fmt"
)

// This file bounds the work and memory that a JSON request body can cost. A Fields is one object of the body, whose members are
// still undecoded text, so a list can be counted before it is read.

// The limits of a JSON body, besides its length. Each is checked before what it limits is decoded.
const (
	// MaxDepth is how deeply a body may nest, the body itself included. The deepest valid one, a batch that creates an
	// event, has 9 levels.
	MaxDepth = 32
	// maxMembers bounds the time to read all fields of an object by name, which is quadratic.
	maxMembers = 1000
	// maxElements is the length of any list: as many as a chart has seats. See AtMost for lower limits.
	maxElements = 1_000_000
	// These bound what [Fields.Value] decodes of one body. Go needs 350 bytes for an object that JSON writes in 6.
	maxUntypedFields   = 50_000 // objects, lists and fields
	maxUntypedElements = 250_000
)

// Len returns the length of a list that has not been read, without allocating. It is 0 if the field is not a list.
func (f *Fields) Len(name string) (n int) {
	m := f.find(name)
	if m == nil || m.raw[0] != '[' || f.doc.err != nil {
		return 0
	}
	for at, more := skipOpening(m.raw, 0); more; n++ {
		at, more = skipSeparator(m.raw, f.doc.skipElement(m, n, at))
	}
	return n
}

// AtMost refuses a list of more than limit elements. Call it before the list is read.
func (f *Fields) AtMost(name string, limit int) {
	if m := f.find(name); m == nil || len(m.raw) <= 2*limit { // each element takes two bytes, with its comma
		return
	}
	if n := f.Len(name); n > limit {
		f.Refuse(name, fmt.Sprintf("has %d elements; at most %d are allowed", n, limit))
	}
}

// admitUntyped counts a field's well-formed JSON against the limits of [Fields.Value], the getter that decodes any JSON into maps
// and slices. It refuses the field if the body exceeds them, and reports whether the body is still free of errors.
func (f *Fields) admitUntyped(name, raw string) bool {
	d := f.doc
	for at := 0; at < len(raw); at++ {
		switch raw[at] {
		case '"':
			at = skipString(raw, at) - 1 // skip the string, whose punctuation does not count
		case '{', '[', ':':
			d.untypedFields++
		case ',':
			d.untypedElements++
		}
	}
	if d.untypedFields > maxUntypedFields || d.untypedElements > maxUntypedElements {
		f.Refuse(name, fmt.Sprintf("is too large: a body may have %d objects, lists and fields, and %d values", maxUntypedFields, maxUntypedElements))
	}
	return d.err == nil
}
