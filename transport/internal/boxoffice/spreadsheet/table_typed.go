package spreadsheet

import (
	"strings"
	"unicode"
)

// A CellType is what a workbook records about a numeric cell besides its text. It is zero for text cells, and for whole numbers
// without a unit.
type CellType struct {
	Number bool   // a point in the cell is a decimal point
	Unit   string // "%" if the cell shows a hundred times its value, or a currency's code or symbol; may be empty
}

// A typedCell is the CellType of one cell. It is small, because a workbook can have millions.
type typedCell struct {
	column uint8
	unit   [9]byte // padded with zeros
}

func (r Row) Type(at int) CellType {
	for _, c := range r.typed {
		if int(c.column) == at {
			return CellType{true, strings.TrimRight(string(c.unit[:]), "\x00")}
		}
	}
	return CellType{}
}

func typeOf(text, unit string) CellType {
	if len(unit) > len(typedCell{}.unit) {
		unit = "?" // too long to store; "?" is not a currency, so the amount is rejected
	}
	return CellType{unit != "" || strings.Contains(text, "."), unit}
}

func withType(cells []typedCell, column int, t CellType) []typedCell {
	if !t.Number {
		return cells
	}
	c := typedCell{column: uint8(column)}
	copy(c.unit[:], t.Unit)
	return append(cells, c)
}

// unitOf returns the unit that a format code of Excel shows: [$€-407], [$USD], "CHF", £ or %.
func unitOf(code string) string {
	code, _, _ = strings.Cut(code, ";") // the first section is the format of positive numbers

	if currency, found := literalCurrency(code); found {
		return plainSign(currency)
	}

	for _, r := range quotedInFormat.ReplaceAllString(code, "") {
		if r == '%' || unicode.Is(unicode.Sc, r) {
			return string(r)
		}
	}
	return ""
}

func literalCurrency(code string) (currency string, found bool) {
	literal := ""
	for _, piece := range quotedInFormat.FindAllString(code, -1) {
		if unit, named := strings.CutPrefix(piece, "[$"); named {
			unit, _, _ = strings.Cut(strings.TrimSuffix(unit, "]"), "-") // the number of a locale follows the dash
			if unit != "" {
				return unit, true
			}
		} else if piece[0] == '"' || piece[0] == '\\' {
			text := strings.Trim(piece, `"\ `)
			if piece[0] == '"' && isCurrency(text) {
				return text, true
			}
			literal += strings.Trim(text, "-,()") // a sign may be escaped letter by letter
		}
	}
	return literal, isCurrency(literal)
}

func isCurrency(text string) bool {
	hasSymbol := strings.ContainsFunc(text, func(r rune) bool { return unicode.Is(unicode.Sc, r) })
	isThreeCapitals := len(text) == 3 && !strings.ContainsFunc(text, func(r rune) bool { return r < 'A' || r > 'Z' })
	return hasSymbol || isThreeCapitals || currenciesOfSign(text) != nil
}
