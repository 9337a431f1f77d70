package request

import "strings"

// These functions find where the values of a JSON text end, by its quotes, brackets and commas. They know no grammar: jsontext
// checks the syntax, in one pass. Reading token by token with it would double the time to read a claim, whose text is split again
// at each level of a batch.
//
// Each returns the position after what it has skipped, which is within the text even if that is malformed.

func byteAt(text string, at int) byte {
	if at < len(text) {
		return text[at]
	}
	return 0
}

func skipSpace(text string, at int) int {
	for at < len(text) && text[at] <= ' ' {
		at++
	}
	return at
}

func skipColon(text string, at int) int {
	afterColon := min(skipSpace(text, at)+1, len(text))
	return skipSpace(text, afterColon)
}

// skipOpening skips an opening bracket, and the closing one if nothing is between them.
func skipOpening(text string, at int) (_ int, more bool) {
	at = skipSpace(text, at+1)
	if c := byteAt(text, at); c == '}' || c == ']' {
		return at + 1, false
	}
	return at, true
}

// skipSeparator skips the comma or the closing bracket after an element.
func skipSeparator(text string, at int) (_ int, more bool) {
	at = skipSpace(text, at)
	if byteAt(text, at) == ',' {
		return skipSpace(text, at+1), true
	}
	return min(at+1, len(text)), false
}

func skipString(text string, at int) int {
	for {
		length := strings.IndexByte(text[at+1:], '"')
		if length < 0 {
			return len(text)
		}
		at += 1 + length

		backslashes := 0
		for text[at-1-backslashes] == '\\' {
			backslashes++
		}
		if backslashes%2 == 0 {
			return at + 1
		}
	}
}

func skipValue(text string, at int) (_, levels int) {
	switch byteAt(text, at) {
	case '"':
		return skipString(text, at), 0
	case '{', '[':
		return skipNested(text, at)
	}
	for !endsScalar(byteAt(text, at)) {
		at++
	}
	return at, 0
}

func endsScalar(c byte) bool { return c <= ' ' || c == ',' || c == ']' || c == '}' }

func skipNested(text string, at int) (_, levels int) {
	for depth := 0; at < len(text); {
		switch text[at] {
		case '"':
			at = skipString(text, at)
			continue
		case '{', '[':
			depth++
			levels = max(levels, depth)
		case '}', ']':
			depth--
		}
		at++
		if depth == 0 {
			break
		}
	}
	return at, levels
}
