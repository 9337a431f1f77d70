package site

import (
	"strings"
	"unicode"
)

// Anchor returns the anchor of a heading's text. It is the same as on GitHub, so that a link works there and on a running server.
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
