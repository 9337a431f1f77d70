package letter

import (
	"slices"
	"strings"
	"unicode"
)

// maxLine is in characters. It keeps a header without spaces within the 998 bytes of RFC 5322.
const maxLine = 300

// Line makes text that somebody else has entered safe for a header or body: one line of at most maxLine characters, without
// control characters or marks of direction.
func Line(text string) string {
	line := unlimitedLine(text)
	if runes := []rune(line); len(runes) > maxLine {
		return string(runes[:maxLine-1]) + "…"
	}
	return line
}

func unlimitedLine(text string) string {
	return strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		switch {
		case unicode.IsControl(r):
			return ' '
		case unicode.Is(unicode.Bidi_Control, r):
			return -1
		}
		return r
	}, text)), " ")
}

func lines(text string) (all []string) {
	for line := range strings.Lines(text) {
		all = append(all, Line(line))
	}
	return nonEmpty(all...)
}

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text == "" })
}
