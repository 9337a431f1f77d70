package table

import (
	"encoding/xml"
	"errors"
	"strconv"
	"strings"
)

// A sheet is a sheet of an .xlsx file.
type sheet struct {
	*workbook
	grid
}

func (w *workbook) read(part string) (*grid, error) {
	s := &sheet{workbook: w}
	if err := w.eachElement(part, s.element); err != nil {
		return nil, err
	}
	return &s.grid, s.merge()
}

// element starts a row, reads a cell into the current one, or records merged cells.
func (s *sheet) element(d *xml.Decoder, start xml.StartElement) error {
	switch start.Name.Local {
	case "row":
		number, _ := strconv.Atoi(attribute(start, "r")) // 0 if the row has no number
		hidden := attribute(start, "hidden")
		return s.begin(number, hidden == "1" || hidden == "true")
	case "c":
		return s.cell(d, start)
	case "mergeCell":
		first, last, _ := strings.Cut(attribute(start, "ref"), ":")
		column, top := place(first)
		_, bottom := place(last)
		s.merged = append(s.merged, merged{column, top, bottom})
	}
	return nil
}

func attribute(e xml.StartElement, name string) string {
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// cell reads a cell into the current row. A cell without a reference follows the one before it.
func (s *sheet) cell(d *xml.Decoder, e xml.StartElement) error {
	if len(s.rows) == 0 {
		return errors.New("a cell is outside of all rows")
	}
	column := len(s.rows[len(s.rows)-1].Cells)
	if ref := attribute(e, "r"); ref != "" {
		column, _ = place(ref)
	}
	text, err := s.content(d, e.Name.Local)
	if err != nil {
		return err
	}
	return s.put(column, Clean(s.show(text, attribute(e, "t"), attribute(e, "s"))))
}

// content returns the text within an element. Only v and t have text of the cell; other elements have formulas, or how
// to pronounce the text.
func (w *workbook) content(d *xml.Decoder, element string) (string, error) {
	w.buffer = w.buffer[:0]
	reading, skipping := false, 0
	for {
		token, err := d.RawToken()
		if err != nil {
			return "", err
		}
		switch token := token.(type) {
		case xml.StartElement:
			if skipping > 0 || token.Name.Local == "rPh" {
				skipping++
			}
			reading = skipping == 0 && (token.Name.Local == "v" || token.Name.Local == "t")
		case xml.EndElement:
			if token.Name.Local == element {
				return string(w.buffer), nil
			}
			skipping = max(0, skipping-1)
			reading = false
		case xml.CharData:
			if reading {
				w.buffer = append(w.buffer, token...)
			}
		}
	}
}

// place returns column 1 and row 7 for "B7". The column is −1 if ref is not a cell.
func place(ref string) (column, row int) {
	ref = strings.ReplaceAll(ref, "$", "")
	i := 0
	for ; i < len(ref) && i < 3 && 'A' <= ref[i] && ref[i] <= 'Z'; i++ {
		column = column*26 + int(ref[i]-'A') + 1
	}
	row, err := strconv.Atoi(ref[i:])
	if err != nil {
		return -1, 0
	}
	return column - 1, row
}
