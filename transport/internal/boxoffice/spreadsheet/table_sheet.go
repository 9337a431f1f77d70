package spreadsheet

import (
	"encoding/xml"
	"errors"
	"strconv"
	"strings"
)

// sheet reads one sheet of an .xlsx file into a grid. A cell is a "c" element, whose attribute r is its reference, such as B7, t
// its type, and s its style.
type sheet struct {
	*workbook
	grid
}

func (w *workbook) read(entry string) (*grid, error) {
	s := &sheet{w, grid{cost: w.budget, date1904: w.date0 != 0}}
	if err := w.eachElement(entry, s.element); err != nil {
		return nil, err
	}
	return &s.grid, s.finish()
}

func (s *sheet) element(d *decoder, start xml.StartElement) error {
	switch start.Name.Local {
	case "row":
		number, _ := strconv.Atoi(attribute(start, "r")) // 0 if the row has no number
		hidden := attribute(start, "hidden")
		return s.begin(number, hidden == "1" || hidden == "true")
	case "c":
		return s.cell(d, start)
	case "mergeCell":
		first, last, _ := strings.Cut(attribute(start, "ref"), ":")
		column, top := parseCellRef(first)
		_, bottom := parseCellRef(last)
		return s.cover(merged{column, top, bottom})
	}
	return nil
}

// cell reads a cell into the current row. A cell without a reference follows the one before it.
func (s *sheet) cell(d *decoder, e xml.StartElement) error {
	if s.row.Number == 0 {
		return errors.New("a cell is outside of all rows")
	}
	column := len(s.row.Cells)
	if ref := attribute(e, "r"); ref != "" {
		column, _ = parseCellRef(ref)
	}
	text, err := s.content(d, e.Name.Local)
	if err != nil {
		return err
	}
	text, kind := s.show(text, attribute(e, "t"), attribute(e, "s"))
	return s.put(column, Clean(text), kind)
}

// content returns the text within an element. Only the elements v and t hold a cell's text. Others hold formulas or, within rPh, how
// to pronounce the text.
func (w *workbook) content(d *decoder, element string) (string, error) {
	w.buffer = w.buffer[:0]
	reading := false
	skipping := 0 // the depth within an rPh element
	for {
		token, err := d.Token()
		if err != nil {
			return "", err
		}
		switch token := token.(type) {
		case xml.StartElement:
			if skipping > 0 || token.Name.Local == "rPh" {
				skipping++
			}
			holdsText := token.Name.Local == "v" || token.Name.Local == "t"
			reading = holdsText && skipping == 0
		case xml.EndElement:
			if token.Name.Local == element {
				return string(w.buffer), nil
			}
			skipping = max(0, skipping-1)
			reading = false
		case xml.CharData:
			if reading {
				w.buffer, err = appendText(w.buffer, token)
				if err != nil {
					return "", err
				}
			}
		}
	}
}

// parseCellRef returns column 1 and row 7 for "B7". The column is −1 if ref is not a cell.
func parseCellRef(ref string) (column, row int) {
	ref = strings.ReplaceAll(ref, "$", "")
	const maxLetters = 3
	isLetter := func(c byte) bool { return 'A' <= c && c <= 'Z' }
	i := 0
	for ; i < min(len(ref), maxLetters) && isLetter(ref[i]); i++ {
		column = column*26 + int(ref[i]-'A') + 1
	}
	row, err := strconv.Atoi(ref[i:])
	if err != nil {
		return -1, 0
	}
	return column - 1, row
}
