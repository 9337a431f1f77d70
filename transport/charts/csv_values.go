package charts

import (
	"math"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/transport/internal/boxoffice/spreadsheet"
)

// guesses are made from a whole column, when a cell first needs them.
type guesses struct {
	decimals map[column]bool // the column has labels such as 1.5
	comma    commaMeaning
	ranges   *bool
}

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

// markIn returns the mark that a cell sets. The cell must not be empty.
func (in *sheetReader) markIn(row spreadsheet.Row, m markColumn) (meaning column, isSet bool) {
	cell := row.Cells[m.at]
	word := spreadsheet.Word(cell)

	// The cell may name a mark itself, as "companion" does in the column of accessible seats.
	about, known := layout.Meaning(word)
	namesMark := known && about.Field >= colAccessible && about.Field < colKind
	if namesMark {
		return about.Field, true
	}

	switch {
	case word == disabled && (m.meaning == colAccessible || in.table.Columns[m.at].Mapped()):
		return colAccessible, true
	case word == disabled && m.meaning == colKind && in.at[colCategory] != m.at:
		in.noteCell(row.Number, m.at, "seat type %s could %s. For wheelchair places, choose seat_type for the column", spreadsheet.Quote(cell), marksUnsoldOrAccessible)
		return 0, false
	case m.meaning == colKind && unsoldType[word] && in.at[colCategory] != m.at:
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

type commaMeaning int

const (
	commaNotChecked commaMeaning = iota
	decimalComma
	thousandsComma
	unclearComma
)

// coordinate notes a problem and returns 0 if the cell is not a number, so that the coordinate is not reported as missing too.
func (in *sheetReader) coordinate(row spreadsheet.Row, c column) *float64 {
	cell := in.cell(row, c)
	if cell == "" {
		return nil
	}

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

func (in *sheetReader) spreadsheetNumber(line int, c column, cell string) float64 {
	number := strings.NewReplacer(" ", "", "'", "", "’", "", "−", "-").Replace(norm.NFKC.String(cell)) // NFKC turns full-width digits into ASCII
	if in.guesses.comma == commaNotChecked {
		in.guesses.comma = in.meaningOfComma()
	}

	// If the number has both a comma and a point, the later one is the decimal mark.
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

// couldBeThousands is true for 1,234 and 1,234,567, but not for 0,123 or 1,5.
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
