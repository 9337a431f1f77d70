package spreadsheet

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// invisible removes what copying from pages and documents leaves behind: byte order marks, zero-width spaces, soft
// hyphens.
var invisible = strings.NewReplacer("\ufeff", "", "\u200b", "", "\u2060", "", "\u00ad", "")

// Clean trims the white space around a cell's text, and reduces white space within it to single spaces. It combines letters with
// their accents, so that a name is the same whichever application wrote it. A formula that is only a text, ="007", becomes that
// text. Applications write such formulas so that spreadsheets do not read the text as a number.
func Clean(cell string) string {
	if isClean(cell) {
		return cell
	}
	if len(cell) > 3 && strings.HasPrefix(cell, `="`) && strings.HasSuffix(cell, `"`) {
		cell = cell[2 : len(cell)-1]
	}
	return norm.NFC.String(strings.Join(strings.FieldsFunc(invisible.Replace(cell), unicode.IsSpace), " "))
}

// isClean is a quick test for cells that Clean would not change. Most cells are a few ASCII letters. It is false for
// some clean cells too.
func isClean(cell string) bool {
	space := true // before the first character
	for i := range len(cell) {
		switch c := cell[i]; {
		case c >= 0x80 || c < ' ' || c == '=':
			return false
		case c == ' ':
			if space {
				return false
			}
			space = true
		default:
			space = false
		}
	}
	return !space || cell == ""
}
