package site

import (
	"strings"
	"unicode"
)

// Anchor returns the same anchor for a heading as GitHub, so that links work there and on a running server.
func Anchor(heading string) string {
	return strings.Map(func(c rune) rune {
		switch {
		case c == ' ':
			return '-'
		case c == '-' || c == '_' || unicode.IsLetter(c) || unicode.IsNumber(c):
			return unicode.ToLower(c)
		}
		return -1
	}, heading)
}
