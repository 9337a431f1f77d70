package spreadsheet

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// invisible removes what copying from pages and documents leaves behind: byte order marks, zero-width spaces, soft
// hyphens.
var invisible = strings.NewReplacer("\ufeff", "", "\u200b", "", "\u2060", "", "\u00ad", "")

// Clean normalizes a cell's white space, and combines letters with their accents, so that a name is the same whichever
// application wrote it. It unwraps formulas such as ="007", which applications write to keep a text from being read as a number.
func Clean(cell string) string {
	if isClean(cell) {
		return cell
	}
	if len(cell) > 3 && strings.HasPrefix(cell, `="`) && strings.HasSuffix(cell, `"`) {
		cell = cell[2 : len(cell)-1]
	}
	return norm.NFC.String(strings.Join(strings.FieldsFunc(invisible.Replace(cell), unicode.IsSpace), " "))
}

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
