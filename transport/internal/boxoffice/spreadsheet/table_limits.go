package spreadsheet

import (
	"context"
	"fmt"
)

// The limits of a file, for all of its sheets together. They bound the memory and time that it can cost: a ZIP archive can
// contain a thousand times its size, and one element of an .ods file can stand for a million rows.
const (
	maxFiles    = 10_000 // in the archive
	maxSheets   = 1000
	maxUnpacked = 256 << 20 // bytes of the files that are read
	maxIndex    = 8 << 20   // bytes of one XML file that lists sheets, relationships or styles
	maxToken    = 1 << 20   // bytes of one XML tag or text
	maxDepth    = 64        // of XML elements
	maxRows     = 2_000_000 // or lines of text; twice the seats of the largest chart
	maxCells    = 10_000_000
	maxText     = 128 << 20 // bytes; a text that several cells share counts for each
	maxCell     = 128 << 10 // bytes of one cell; Excel allows 32,767 characters
	maxShared   = 2_000_000 // shared strings and merged cells
	maxName     = 100       // bytes of a folder, and of a sheet's name in messages
)

// A limitError says which limit a file exceeds.
type limitError string

func (e limitError) Error() string { return string(e) }

func exceeds(limit int, what string) error {
	return limitError(fmt.Sprintf("is too large: at most %d %s are read", limit, what))
}

// A quota counts one thing against its limit.
type quota struct {
	used, limit int
	what        string
}

// take counts n more, or returns an error if that would exceed the limit. Callers take before they do the work.
func (q *quota) take(n int) error {
	if n > q.limit-q.used {
		return exceeds(q.limit, q.what)
	}
	q.used += n
	return nil
}

// budget holds the quotas of one workbook.
type budget struct {
	ctx                                         context.Context
	sheets, unpacked, rows, cells, text, shared quota
}

func newBudget(ctx context.Context) *budget {
	return &budget{
		ctx:      ctx,
		sheets:   quota{limit: maxSheets, what: "sheets"},
		unpacked: quota{limit: maxUnpacked, what: "uncompressed bytes"},
		rows:     quota{limit: maxRows, what: "rows"},
		cells:    quota{limit: maxCells, what: "cells"},
		text:     quota{limit: maxText, what: "bytes of text"},
		shared:   quota{limit: maxShared, what: "shared strings and merged cells"},
	}
}

// appendText adds to the text of a cell.
func appendText(text, more []byte) ([]byte, error) {
	if len(text)+len(more) > maxCell {
		return nil, exceeds(maxCell, "bytes in a cell")
	}
	return append(text, more...), nil
}

// grow is like append, but doubles the capacity. While a long list is built, grow allocates about twice its final size in total, whereas
// append would allocate about five times that size.
func grow[T any](list []T, v T) []T {
	if len(list) == cap(list) {
		list = append(make([]T, 0, 2*len(list)+1), list...)
	}
	return append(list, v)
}
