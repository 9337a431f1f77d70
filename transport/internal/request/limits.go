package request

import (
	"fmt"
)

// The limits of a JSON body, besides its length. Each is checked before what it limits is decoded.
const (
	// MaxDepth includes the body itself. The deepest valid body, a batch that creates an event, has 9 levels.
	MaxDepth = 32
	// maxMembers bounds the time to read all fields of an object by name, which is quadratic.
	maxMembers = 1000
	// maxElements allows a list of all seats of a chart.
	maxElements = 1_000_000
	// These bound what [Fields.Value] decodes of one body. Go needs 350 bytes for an object that JSON writes in 6.
	maxUntypedFields   = 50_000 // objects, lists and fields
	maxUntypedElements = 250_000
)

// Len returns the length of an unread list, or 0 for any other field. It does not allocate.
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

// AtMost refuses a longer list. Call it before the list is read.
func (f *Fields) AtMost(name string, limit int) {
	if m := f.find(name); m == nil || len(m.raw) <= 2*limit { // each element takes two bytes, with its comma
		return
	}
	if n := f.Len(name); n > limit {
		f.Refuse(name, fmt.Sprintf("has %d elements; at most %d are allowed", n, limit))
	}
}

// admitUntyped counts well-formed JSON against the limits of [Fields.Value], and reports whether the body is still free of errors.
func (f *Fields) admitUntyped(name, raw string) bool {
	d := f.doc
	for at := 0; at < len(raw); at++ {
		switch raw[at] {
		case '"':
			at = skipString(raw, at) - 1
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
