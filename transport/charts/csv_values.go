package charts

import (
	"math"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// This file reads the cells of a spreadsheet of seats that are not labels: yes-or-no marks, such as accessible, and coordinates. In a
// coordinate, a comma may be a decimal mark or separate thousands, and the other coordinates decide which.

// guesses holds what a single cell cannot reveal. Each guess is made from the whole column, when a cell first needs it.
type guesses struct {
	decimals map[column]bool // numbers in this column of labels have decimals other than zero
	comma    commaMeaning    // in the coordinates
	ranges   *bool           // numbers such as 1-2 are ranges, not labels
}

// mark reads the columns that say whether a seat is accessible, a companion's or of restricted view, and whether its row is
// sold whole.
func (in *sheetReader) mark(row spreadsheet.Row, seat *chart.Seat) {
	for _, m := range in.marksAt {
		if m.at >= len(row.Cells) || row.Cells[m.at] == "" {
			continue
		}
		meaning, isSet := in.markIn(row, m)
		if !isSet {
			continue
		}
		switch meaning {
		case colAccessible:
			seat.Accessible = true
		case colCompanion:
			seat.Companion = true
		case colRestricted:
			seat.RestrictedView = true
		case colWhole:
			in.chart.Sections[in.section].Rows[in.row].Whole = true
		}
	}
}

// markIn returns the mark that a line's cell in column m sets, if it sets any. The cell must not be empty.
func (in *sheetReader) markIn(row spreadsheet.Row, m markColumn) (meaning column, isSet bool) {
	cell := row.Cells[m.at]
	word := spreadsheet.Word(cell)

	// The cell may name a mark itself, as "companion" does in the column of accessible seats.
	about, known := layout.Meaning(word)
	namesMark := known && about.Field >= colAccessible && about.Field < colKind // accessible, companion or restricted view
	if namesMark {
		return about.Field, true
	}

	// Otherwise it must say yes to the column's mark.
	switch {
	case m.meaning == colKind && neverSold[word] && in.at[colCategory] != m.at:
		in.noteCell(row.Number, m.at, "seat type %s could %s. Delete the lines that must not be imported, or choose ignore for the column", spreadsheet.Quote(cell), marksUnsold)
		return 0, false
	case m.meaning == colKind: // a column of seat types has no mark of its own
		return 0, false
	case spreadsheet.Yes[word]:
		return m.meaning, true
	case word == "" || spreadsheet.No[word]: // word lacks the cell's symbols, and a tick among them means yes
		return m.meaning, strings.ContainsAny(cell, "✓✔☑•●")
	}
	in.noteCell(row.Number, m.at, "%s %s is neither yes nor no: use x, yes or 1 for yes, and an empty cell, no or 0 for no", columnNames[m.meaning], spreadsheet.Quote(cell))
	return 0, false
}

// commaMeaning is what a comma means in the coordinates of a table.
type commaMeaning int

const (
	commaNotChecked commaMeaning = iota
	decimalComma
	thousandsComma
	unclearComma
)

// coordinate reads x or y. If the cell is not a number, it notes the problem and returns 0, so that the coordinate is
// not reported as missing too.
func (in *sheetReader) coordinate(row spreadsheet.Row, c column) *float64 {
	cell := in.cell(row, c)
	if cell == "" {
		return nil
	}

	// Most cells are plain numbers, and need none of these cases.
	v, err := strconv.ParseFloat(cell, 64)
	switch {
	case err != nil:
		v = in.spreadsheetNumber(row.Number, c, cell)
	case math.IsNaN(v) || math.IsInf(v, 0):
		in.noteCell(row.Number, in.at[c], "%s %s is not a number", columnNames[c], spreadsheet.Quote(cell))
		v = 0
	case in.table.Sheet == "" && strings.IndexByte(cell, '.') > 0 && couldBeThousands(cell, '.'):
		// In a text file, which has no sheet name, the point in 1.234 may separate thousands.
		v = in.spreadsheetNumber(row.Number, c, cell)
	}
	return &v
}

// spreadsheetNumber reads a number with a decimal comma, or with thousands separators.
func (in *sheetReader) spreadsheetNumber(line int, c column, cell string) float64 {
	number := strings.NewReplacer(" ", "", "'", "", "’", "", "−", "-").Replace(norm.NFKC.String(cell)) // NFKC turns full-width digits into ASCII
	if in.guesses.comma == commaNotChecked {
		in.guesses.comma = in.meaningOfComma()
	}

	// Remove the thousands separators. If the number has both a comma and a point, the later one is the decimal mark.
	comma, point := strings.LastIndexByte(number, ','), strings.LastIndexByte(number, '.')
	switch {
	case comma >= 0 && point >= 0:
		if comma > point {
			number = strings.ReplaceAll(number, ".", "")
		} else {
			number = strings.ReplaceAll(number, ",", "")
		}
	case comma >= 0 && couldBeThousands(number, ','):
		if in.guesses.comma == unclearComma {
			in.noteCell(line, in.at[c], "%s %s could mean %s or %s: write it without a comma", columnNames[c], spreadsheet.Quote(cell), strings.ReplaceAll(number, ",", ""), strings.ReplaceAll(number, ",", "."))
			return 0
		}
		if in.guesses.comma == thousandsComma {
			number = strings.ReplaceAll(number, ",", "")
		}
	case point >= 0 && in.guesses.comma == decimalComma && couldBeThousands(number, '.'):
		number = strings.ReplaceAll(number, ".", "")
	}
	v, err := strconv.ParseFloat(strings.Replace(number, ",", ".", 1), 64)
	if err != nil && !math.IsInf(v, 0) {
		in.noteCell(line, in.at[c], "%s %s is not a number", columnNames[c], spreadsheet.Quote(cell))
	}
	return v
}

// couldBeThousands reports whether sign may separate thousands, as in 1,234 and 1,234,567, but not in 0,123 or 1,5.
func couldBeThousands(number string, sign byte) bool {
	if len(number) < 5 || number[len(number)-4] != sign {
		return false
	}
	groups := strings.Split(strings.TrimLeft(number, "+-"), string(sign))
	if len(groups[0]) == 0 || len(groups[0]) > 3 || groups[0][0] == '0' {
		return false
	}
	for _, g := range groups[1:] {
		if len(g) != 3 || !isDigits(g) {
			return false
		}
	}
	return true
}

// meaningOfComma looks for a coordinate whose comma can have only one meaning.
func (in *sheetReader) meaningOfComma() commaMeaning {
	for row := range in.table.Rows() {
		if row.Number <= in.table.Header.Number {
			continue
		}
		for _, c := range []column{colX, colY} {
			cell := in.cell(row, c)
			comma, point := strings.LastIndexByte(cell, ','), strings.LastIndexByte(cell, '.')
			switch {
			case comma > point && !couldBeThousands(cell, ',') && strings.Count(cell, ",") == 1:
				return decimalComma
			case comma >= 0 && point > comma: // as in 1,234.5
				return thousandsComma
			case strings.Count(cell, ",") > 1: // as in 1,234,567
				return thousandsComma
			case comma < 0 && point >= 0 && !couldBeThousands(cell, '.'): // as in 1.5, where the point is the decimal mark
				return thousandsComma
			}
		}
	}
	return unclearComma
}
