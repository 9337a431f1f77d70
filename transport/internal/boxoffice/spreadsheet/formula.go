package spreadsheet

import (
	"strings"
	"unicode/utf8"
)

// EscapeFormula prevents spreadsheets from running a CSV cell as a formula (OWASP, "CSV Injection"). It puts an apostrophe
// wherever a formula could begin, including after each character that a spreadsheet may take for a separator, which depends on
// its language setting.
func EscapeFormula(cell string) string {
	if first, _ := utf8.DecodeRuneInString(strings.TrimLeft(cell, " ")); !beginsFormula(first) && !strings.ContainsAny(cell, ";\t\r\n") {
		return cell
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
