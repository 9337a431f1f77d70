package spreadsheet

import (
	"encoding/xml"
	"errors"
	"regexp"
	"strconv"
	"strings"
)

// document reads an .ods file (OpenDocument 1.3, part 3, chapter 9). All sheets are in content.xml, and are read in one scan.
type document struct {
	cost     *budget
	grid     *grid
	sheets   []unreadSheet
	text     []byte
	date1904 bool
}

func openDocument(a archive) ([]unreadSheet, error) {
	d := &document{cost: a.budget}
	if err := a.eachElement("content.xml", d.element); err != nil {
		return nil, err
	}
	if len(d.sheets) == 0 {
		return nil, errors.New("is an OpenDocument file without a sheet")
	}
	return d.sheets, nil
}

func (d *document) element(tokens *decoder, start xml.StartElement) error {
	if start.Name.Space != "table" {
		return nil
	}
	switch start.Name.Local {
	case "null-date":
		d.date1904 = strings.HasPrefix(attribute(start, "date-value"), "1904")
	case "table":
		g := &grid{cost: d.cost, date1904: d.date1904}
		d.grid = g
		d.sheets = append(d.sheets, unreadSheet{name: attribute(start, "name"), read: func() (*grid, error) { return g, g.finish() }})
		return d.cost.sheets.take(1)
	case "table-row":
		if d.grid == nil {
			return errors.New("a row is outside of all sheets")
		}
		return d.row(tokens, start)
	}
	return nil
}

func (d *document) row(tokens *decoder, e xml.StartElement) error {
	g := d.grid
	times := repeated(e, "number-rows-repeated")
	visible := attribute(e, "visibility")
	hidden := visible == "collapse" || visible == "filter"
	const nextRow = 0 // rows have no numbers of their own
	if err := g.begin(nextRow, hidden); err != nil {
		return err
	}
	for column := 0; ; {
		token, err := tokens.Token()
		if err != nil {
			return err
		}
		switch token := token.(type) {
		case xml.EndElement:
			if token.Name.Local == "table-row" {
				return g.end(times)
			}
		case xml.StartElement:
			if token.Name.Local != "table-cell" && token.Name.Local != "covered-table-cell" {
				continue
			}
			text, kind, err := d.cell(tokens, token)
			if err != nil {
				return err
			}

			column, err = d.store(token, column, text, kind)
			if err != nil {
				return err
			}
		}
	}
}

// store puts a cell into the current row, once for each repetition, and returns the column of the next cell.
func (d *document) store(e xml.StartElement, column int, text string, kind CellType) (next int, _ error) {
	g := d.grid
	bottom := g.row.Number + repeated(e, "number-rows-spanned") - 1
	if err := g.cover(merged{column: column, top: g.row.Number, bottom: bottom}); err != nil {
		return 0, err
	}
	times := repeated(e, "number-columns-repeated")
	for i := range times {
		if err := g.put(column+i, text, kind); err != nil {
			return 0, err
		}
		if text == "" || column+i >= maxColumns {
			break // nothing to store; such a repetition usually fills the rest of the row
		}
	}
	return column + times, nil
}

func repeated(e xml.StartElement, name string) int {
	text := attribute(e, name)
	if text == "" {
		return 1 // the usual case; avoids allocating Atoi's error
	}
	n, _ := strconv.Atoi(text)
	return max(1, min(n, maxRows))
}

var zeroPadded = regexp.MustCompile(`^0\d+$`)

func (d *document) cell(tokens *decoder, e xml.StartElement) (string, CellType, error) {
	text, err := d.displayedText(tokens)
	if err != nil {
		return "", CellType{}, err
	}

	// Prefer the stored value, because the displayed text depends on the locale. Keep text such as 007 or 1E+15 as it is shown.
	switch kind := attribute(e, "value-type"); kind {
	case "float", "percentage", "currency":
		v, err := strconv.ParseFloat(attribute(e, "value"), 64)
		if err == nil && !strings.Contains(text, "E+") && !zeroPadded.MatchString(text) {
			text := cellFormat{}.number(v, 0)
			unit := attribute(e, "currency")
			if kind == "percentage" {
				unit = "%"
			}
			return text, typeOf(text, unit), nil
		}
	case "date":
		return strings.Replace(strings.TrimSuffix(attribute(e, "date-value"), "T00:00:00"), "T", " ", 1), CellType{}, nil
	case "boolean":
		return attribute(e, "boolean-value"), CellType{}, nil
	}
	return text, CellType{}, nil
}

func (d *document) displayedText(tokens *decoder) (string, error) {
	d.text = d.text[:0]
	for depth, commentDepth := 1, 0; depth > 0; { // commentDepth is 0 outside a comment
		token, err := tokens.Token()
		if err != nil {
			return "", err
		}
		switch token := token.(type) {
		case xml.StartElement:
			depth++
			switch token.Name.Local {
			case "annotation":
				commentDepth = depth
			case "p", "s", "tab", "line-break":
				d.text, err = appendText(d.text, []byte(" "))
			}
		case xml.EndElement:
			if depth == commentDepth {
				commentDepth = 0
			}
			depth--
		case xml.CharData:
			if commentDepth == 0 {
				d.text, err = appendText(d.text, token)
			}
		}
		if err != nil {
			return "", err
		}
	}
	return Clean(string(d.text)), nil
}
