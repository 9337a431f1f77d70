// Package exports writes whole lists of bookings and tickets, in the formats that applications, spreadsheets and printers take.
package exports

import (
	"bufio"
	"encoding/json"
	"io"
)

type Writer[T any] interface {
	Write(page []T) error
	Close() error
}

const bufferSize = 32 << 10

// Pages writes all pages of a list. read returns an empty cursor after the last page. Nothing reaches w until the first buffer is
// full, so an early error can still become an HTTP error response.
func Pages[T any](w io.Writer, open func(io.Writer) (Writer[T], error), read func(after string) (page []T, next string, err error)) error {
	buffer := bufio.NewWriterSize(w, bufferSize)
	list, err := open(buffer)
	if err != nil {
		return err
	}
	after := ""
	for {
		page, next, err := read(after)
		if err != nil {
			return err
		}
		if err := list.Write(page); err != nil {
			return err
		}
		if next == "" {
			break
		}
		after = next
	}
	if err := list.Close(); err != nil {
		return err
	}
	return buffer.Flush()
}

func NDJSON[T any](to io.Writer) Writer[T] { return ndjson[T]{json.NewEncoder(to)} }

type ndjson[T any] struct{ to *json.Encoder }

func (n ndjson[T]) Write(page []T) error {
	for i := range page {
		if err := n.to.Encode(&page[i]); err != nil {
			return err
		}
	}
	return nil
}

func (ndjson[T]) Close() error { return nil }
