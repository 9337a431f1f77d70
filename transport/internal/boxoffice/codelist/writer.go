package codelist

import (
	"encoding/csv"
	"io"
	"strconv"

	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

type Writer[T any] struct {
	to   *csv.Writer
	line func(*T) []string
}

func newWriter[T any](w io.Writer, header []string, line func(*T) []string) (Writer[T], error) {
	out := Writer[T]{csv.NewWriter(w), line}
	return out, out.to.Write(header)
}

func (w Writer[T]) Write(list []T) error {
	for i := range list {
		cells := w.line(&list[i])
		for j := range cells {
			cells[j] = spreadsheet.EscapeFormula(cells[j])
		}
		if err := w.to.Write(cells); err != nil {
			return err
		}
	}
	w.to.Flush()
	return w.to.Error()
}

// Close does nothing, because Write leaves nothing buffered.
func (Writer[T]) Close() error { return nil }

func limitCell(n int) string {
	if n == 0 {
		return ""
	}
	return strconv.Itoa(n)
}
