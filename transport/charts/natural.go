package charts

import (
	"cmp"
	"strings"
)

// compareNatural puts 2 before 10, A before AA, and A2 before B1. It ignores case.
func compareNatural(a, b string) int {
	if isPlainNumber(a) && isPlainNumber(b) { // the usual case
		return cmp.Or(cmp.Compare(len(a), len(b)), strings.Compare(a, b))
	}
	if isRowLetter(a) && isRowLetter(b) && len(a) != len(b) {
		return cmp.Compare(len(a), len(b)) // rows Y, Z, AA, BB
	}
	restA := a
	restB := b
	for restA != "" && restB != "" {
		var x, y string
		x, restA = splitPiece(restA)
		y, restB = splitPiece(restB)
		if c := comparePieces(x, y); c != 0 {
			return c
		}
	}
	return cmp.Compare(len(restA), len(restB))
}

func isPlainNumber(s string) bool { return s != "" && s[0] != '0' && isDigits(s) }

func isRowLetter(s string) bool {
	return s != "" && len(s) <= 2 && strings.IndexFunc(s, func(r rune) bool { return !isLetter(r) }) < 0
}

func splitPiece(s string) (first, rest string) {
	isDigit := func(c byte) bool { return '0' <= c && c <= '9' }
	end := 1
	for end < len(s) && isDigit(s[end]) == isDigit(s[0]) {
		end++
	}
	return s[:end], s[end:]
}

func comparePieces(x, y string) int {
	if isDigits(x) && isDigits(y) {
		x, y = strings.TrimLeft(x, "0"), strings.TrimLeft(y, "0")
		return cmp.Or(cmp.Compare(len(x), len(y)), strings.Compare(x, y))
	}
	return strings.Compare(strings.ToLower(x), strings.ToLower(y))
}

func countable(name string) bool { return isRowLetter(name) || strings.ContainsAny(name, "0123456789") }
