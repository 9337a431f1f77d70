package spreadsheet

import (
	"context"
	"fmt"
)

// The limits of a file, for all its sheets together. A ZIP archive can contain a thousand times its size, and one element of an
// .ods file can stand for a million rows.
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

type limitError string

func (e limitError) Error() string { return string(e) }

func exceeds(limit int, what string) error {
	return limitError(fmt.Sprintf("is too large: at most %d %s are read", limit, what))
}

type quota struct {
	used, limit int
	what        string
}

// take charges n, unless that exceeds the limit. Callers take before they do the work.
func (q *quota) take(n int) error {
	if n > q.limit-q.used {
		return exceeds(q.limit, q.what)
	}
	q.used += n
	return nil
}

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

func appendText(text, more []byte) ([]byte, error) {
	if len(text)+len(more) > maxCell {
		return nil, exceeds(maxCell, "bytes in a cell")
	}
	return append(text, more...), nil
}

// grow is like append, but doubles the capacity. A long list then allocates about twice its final size in total, instead of five times.
func grow[T any](list []T, v T) []T {
	if len(list) == cap(list) {
		list = append(make([]T, 0, 2*len(list)+1), list...)
	}
	return append(list, v)
}
