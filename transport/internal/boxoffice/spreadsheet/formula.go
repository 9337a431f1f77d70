package spreadsheet

import (
	"strings"
	"unicode/utf8"
)

// EscapeFormula returns the text of a cell of a CSV file. It prevents spreadsheets from running a buyer's text as a formula
// (OWASP, "CSV Injection"). It puts an apostrophe wherever a formula could begin: at the start of the cell, and after each
// character that a spreadsheet may take for the end of a cell. Which characters those are depends on the spreadsheet's
// language setting.
func EscapeFormula(cell string) string {
	if first, _ := utf8.DecodeRuneInString(strings.TrimLeft(cell, " ")); !beginsFormula(first) && !strings.ContainsAny(cell, ";\t\r\n") {
		return cell // the usual case
	}
	var out strings.Builder
	begins := true // a spreadsheet could take the next character for the start of a cell
	for _, r := range cell {
		if begins && beginsFormula(r) {
			out.WriteByte('\'')
		}
		out.WriteRune(r)
		begins = r == ';' || r == '\t' || r == '\r' || r == '\n' || begins && r == ' '
	}
	return out.String()
}

// UnescapeFormula removes the apostrophe that EscapeFormula puts at the start of a cell.
func UnescapeFormula(cell string) string {
	if rest, quoted := strings.CutPrefix(cell, "'"); quoted {
		if first, _ := utf8.DecodeRuneInString(rest); beginsFormula(first) {
			return rest
		}
	}
	return cell
}

// beginsFormula reports whether a formula can begin with r. The wide forms are typed on East Asian keyboards.
func beginsFormula(r rune) bool { return strings.ContainsRune("=+-@\t\r\n＝＋－＠", r) }
