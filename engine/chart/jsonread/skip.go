package jsonread

import (
	"unsafe"

	"github.com/usherhq/usher/engine/chart/jsonread/scan"
)

// This file moves the Reader through the document. Each function of package scan takes an offset, and scan.Space and scan.Value return
// the offset after the white space or the value that begins there.

// text returns the document for package scan, without copying its megabytes. The string shares the caller's bytes, so no substring
// of it may be kept.
func (r *Reader) text() string { return unsafe.String(unsafe.SliceData(r.data), len(r.data)) }

// Skip steps past the next value, whatever its type.
func (r *Reader) Skip() {
	if r.next() != 0 {
		r.at = scan.Value(r.text(), r.at, scan.MaxDepth)
	}
}

// next skips white space and returns the byte that follows, without stepping past it. It returns 0 at the end.
func (r *Reader) next() byte {
	r.at = scan.Space(r.text(), r.at)
	return scan.ByteAt(r.text(), r.at)
}
