package exports

import (
	"encoding/csv"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
	"github.com/usherhq/usher/transport/internal/response"
)

// Format says in which form a list is written.
type Format struct {
	Media string // the media type, such as response.TypeCSV
	// BOM starts CSV with a byte order mark, without which Excel does not read it as UTF-8. It is optional, because many
	// programs take the mark for part of the first column's name.
	BOM bool
	// Readable makes a sheet for people: with the console's headings, names in place of ids, amounts in major units, and local times.
	Readable bool
}

// IsSheet reports whether the format has rows and columns.
func (f Format) IsSheet() bool { return f.Media == response.TypeCSV || f.Media == response.TypeXLSX }

// sheet writes rows for a spreadsheet. A cell is a string, which never becomes a formula, an engine.Money, a count, a
// time.Time in the zone to show, or nil if it is empty.
type sheet interface {
	row(cells []any) error
	Close() error
}

// newSheet begins a sheet with the names of its columns.
func newSheet(f Format, to io.Writer, columns []string) (s sheet, err error) {
	if f.Media == response.TypeXLSX {
		s, err = newWorkbook(to, f.Readable, columns)
	} else {
		s = csvSheet{csv.NewWriter(to), f.Readable}
		if f.BOM || f.Readable {
			_, err = io.WriteString(to, "\ufeff")
		}
	}
	if err != nil {
		return nil, err
	}
	head := make([]any, len(columns))
	for i, name := range columns {
		head[i] = name
	}
	return s, s.row(head)
}

// csvSheet writes money in minor units, which read the same in every language, unless it is readable.
type csvSheet struct {
	to       *csv.Writer
	readable bool
}

// majorUnits returns an amount such as 208.33, with as many decimals as its currency has.
func majorUnits(m engine.Money) string {
	number, _, _ := strings.Cut(m.String(), " ")
	return number
}

func (s csvSheet) row(cells []any) error {
	record := make([]string, len(cells))
	for i, cell := range cells {
		switch cell := cell.(type) {
		case nil:
		case engine.Money:
			record[i] = strconv.FormatInt(cell.Amount, 10)
			if s.readable {
				record[i] = majorUnits(cell)
			}
		case time.Time:
			record[i] = cell.Format("2006-01-02 15:04")
		default:
			record[i] = spreadsheet.EscapeFormula(fmt.Sprint(cell))
		}
	}
	return s.to.Write(record)
}

func (s csvSheet) Close() error {
	s.to.Flush()
	return s.to.Error()
}

// rowWriter is a Writer that turns each item into rows of a sheet.
type rowWriter[T any] struct {
	sheet
	itemRows func(*T) ([][]any, error)
}

func newRows[T any](f Format, to io.Writer, columns []string, itemRows func(*T) ([][]any, error)) (Writer[T], error) {
	s, err := newSheet(f, to, columns)
	return rowWriter[T]{s, itemRows}, err
}

func (r rowWriter[T]) Write(page []T) error {
	for i := range page {
		rows, err := r.itemRows(&page[i])
		if err != nil {
			return err
		}
		for _, cells := range rows {
			if err := r.row(cells); err != nil {
				return err
			}
		}
	}
	return nil
}

// count is a cell that a workbook stores as a number.
type count int

// Rows writes a whole sheet. A cell is a string, which never becomes a formula, an engine.Money, or nil.
func Rows(f Format, to io.Writer, columns []string, rows [][]any) error {
	return rowsOf(f, to, columns, rows, func(cells *[]any) ([][]any, error) { return [][]any{*cells}, nil })
}

// rowsOf writes a whole sheet, with the rows of each item.
func rowsOf[T any](f Format, to io.Writer, columns []string, items []T, itemRows func(*T) ([][]any, error)) error {
	open := func(w io.Writer) (Writer[T], error) { return newRows(f, w, columns, itemRows) }
	return Pages(to, open, func(string) ([]T, string, error) { return items, "", nil })
}
