package exports

import (
	"io"
	"reflect"
	"strings"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/response"
)

type Format struct {
	Media string
	// BOM starts CSV with a byte order mark, without which Excel does not read it as UTF-8. It is optional, because many
	// programs take the mark for part of the first column's name.
	BOM bool
	// Readable makes a sheet for people: with the console's headings, names in place of ids, amounts in major units, and local times.
	Readable bool
}

func (f Format) IsSheet() bool { return f.Media == response.TypeCSV || f.Media == response.TypeXLSX }

type sheet struct {
	cells  encoder
	column int // of the next cell, from 0
}

// encoder writes the cells of a sheet in one file format. It gets the cells of a row in order, without the empty ones.
type encoder interface {
	text(column int, s string)
	money(column int, m engine.Money)
	count(column int, n count)
	time(column int, t time.Time)
	endRow(columns int) error
	Close() error
}

func newSheet(f Format, to io.Writer, columns []string) (s *sheet, err error) {
	s = new(sheet)
	if f.Media == response.TypeXLSX {
		s.cells, err = newWorkbook(to, f.Readable, columns)
	} else {
		s.cells, err = newCSV(to, f)
	}
	if err != nil {
		return nil, err
	}
	for _, name := range columns {
		s.add(name)
	}
	return s, s.row()
}

// add appends cells to the current row. A cell is a string of any type, which never becomes a formula, an engine.Money, a count, a
// time.Time in the zone to show, or nil if it is empty.
//
// The arguments must not escape, as they would through package fmt: every cell of an export would then be an allocation.
func (s *sheet) add(cells ...any) {
	for _, cell := range cells {
		switch typed := cell.(type) {
		case nil:
		case string:
			s.addText(typed)
		case engine.Money:
			s.cells.money(s.column, typed)
		case count:
			s.cells.count(s.column, typed)
		case time.Time:
			s.cells.time(s.column, typed)
		default:
			s.addText(reflect.ValueOf(cell).String())
		}
		s.column++
	}
}

func (s *sheet) addText(text string) {
	if text != "" {
		s.cells.text(s.column, text)
	}
}

func (s *sheet) skip(n int) { s.column += n }

func (s *sheet) row(cells ...any) error {
	s.add(cells...)
	columns := s.column
	s.column = 0
	return s.cells.endRow(columns)
}

func majorUnits(m engine.Money) string {
	number, _, _ := strings.Cut(m.String(), " ")
	return number
}

type rowWriter[T any] struct {
	sheet    *sheet
	itemRows func(*sheet, *T) error
}

func newRows[T any](f Format, to io.Writer, columns []string, itemRows func(*sheet, *T) error) (Writer[T], error) {
	s, err := newSheet(f, to, columns)
	return rowWriter[T]{s, itemRows}, err
}

func (r rowWriter[T]) Write(page []T) error {
	for i := range page {
		if err := r.itemRows(r.sheet, &page[i]); err != nil {
			return err
		}
	}
	return nil
}

func (r rowWriter[T]) Close() error { return r.sheet.cells.Close() }

// count is a cell that a workbook stores as a number.
type count int

// Rows writes a whole sheet. A cell is a string, which never becomes a formula, an engine.Money, or nil.
func Rows(f Format, to io.Writer, columns []string, rows [][]any) error {
	return rowsOf(f, to, columns, rows, func(s *sheet, cells *[]any) error { return s.row(*cells...) })
}

func rowsOf[T any](f Format, to io.Writer, columns []string, items []T, itemRows func(*sheet, *T) error) error {
	open := func(w io.Writer) (Writer[T], error) { return newRows(f, w, columns, itemRows) }
	return Pages(to, open, func(string) ([]T, string, error) { return items, "", nil })
}
