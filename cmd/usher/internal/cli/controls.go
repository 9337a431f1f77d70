package cli

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"unicode"

	"golang.org/x/text/runes"
	"golang.org/x/text/transform"
)

// isControl reports whether a character can command a terminal, or change the direction of text.
func isControl(r rune) bool {
	if r <= unicode.MaxLatin1 { // Latin-1 has all the control codes, and none of the characters that change the direction
		return unicode.IsControl(r)
	}
	return unicode.Is(unicode.Bidi_Control, r)
}

// replaceControl replaces control characters other than newline and tab.
func replaceControl(r rune) rune {
	if isControl(r) && r != '\n' && r != '\t' {
		return unicode.ReplacementChar
	}
	return r
}

// Copy writes a downloaded file to t.Out. In JSON, control characters are escaped, which keeps the value. Other formats have no
// escapes, so their control characters are replaced on a terminal, and copied unchanged to files and pipes.
func (t *Term) Copy(from io.Reader, mediaType string) error {
	if strings.HasSuffix(mediaType, "json") {
		return t.copyJSON(bufio.NewReader(from))
	}
	if t.Out.terminal {
		withoutCR := runes.Remove(runes.Predicate(func(r rune) bool { return r == '\r' }))
		from = transform.NewReader(from, transform.Chain(withoutCR, runes.Map(replaceControl)))
	}
	_, err := io.Copy(t.Out, from)
	return err
}

// copyJSON copies JSON with its control characters escaped. It needs no parser: outside strings, they can only be white space.
func (t *Term) copyJSON(from io.RuneReader) error {
	to := bufio.NewWriter(t.Out)
	for {
		r, _, err := from.ReadRune()
		switch {
		case err == io.EOF:
			return to.Flush()
		case err != nil:
			_ = to.Flush() // t.Out remembers its error
			return err
		case r == '\r':
		case replaceControl(r) != r:
			_, err = fmt.Fprintf(to, `\u%04x`, r)
		default:
			_, err = to.WriteRune(r)
		}
		if err != nil {
			return err
		}
	}
}
