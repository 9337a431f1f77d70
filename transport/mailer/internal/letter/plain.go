package letter

import (
	"slices"
	"strings"
	"unicode"
)

// This file cleans text that other people have entered, such as names and addresses, before it goes into an e-mail's headers or body.

// maxLine is in characters. It keeps a header without spaces within the 998 bytes of RFC 5322.
const maxLine = 300

// Line returns a text as one line of at most maxLine characters. The result has no control characters, and no characters that change
// the direction of the text around them.
func Line(text string) string {
	line := unlimitedLine(text)
	if runes := []rune(line); len(runes) > maxLine {
		return string(runes[:maxLine-1]) + "…"
	}
	return line
}

// unlimitedLine replaces control characters with spaces, drops the marks of direction, and collapses white space.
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

// lines returns the lines of a text that are not empty.
func lines(text string) (all []string) {
	for line := range strings.Lines(text) {
		all = append(all, Line(line))
	}
	return nonEmpty(all...)
}

func nonEmpty(texts ...string) []string {
	return slices.DeleteFunc(slices.Clone(texts), func(text string) bool { return text == "" })
}
