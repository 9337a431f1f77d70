package request

import (
	"math/bits"
	"strings"
)

// These functions step through JSON text and check its syntax, several times faster than encoding/json. Each takes a position
// and returns the position after what it has skipped, or malformed. They do not check UTF-8. FuzzSyntax compares them with
// encoding/json, which also words the errors.

const (
	malformed = -1
	maxDepth  = 10_000 - 1 // of a body's field: encoding/json's limit includes the body itself
)

// byteAt returns the byte at a position, 0 if there is none.
func byteAt(text string, at int) byte {
	if uint(at) < uint(len(text)) {
		return text[at]
	}
	return 0
}

func skipSpace(text string, at int) int {
	for ; uint(at) < uint(len(text)); at++ {
		if c := text[at]; c > ' ' || c != ' ' && c != '\n' && c != '\t' && c != '\r' {
			break
		}
	}
	return at
}

// skipValue does not recurse, because the sender chooses the depth.
func skipValue(text string, at int) int {
	open := make([]byte, 0, 16) // the closing brackets that are due
	for {
		more := false
		switch c := byteAt(text, at); c {
		case '"':
			at = skipString(text, at)
		case '{', '[':
			if len(open) == maxDepth {
				return malformed
			}
			closing := c + ('}' - '{')
			if at, more = firstElement(text, at, closing); more {
				open = append(open, closing)
			}
		default:
			at = skipLiteral(text, at)
		}
		for !more {
			if at == malformed || len(open) == 0 {
				return at
			}
			if at, more = nextElement(text, at, open[len(open)-1]); !more {
				open = open[:len(open)-1]
			}
		}
		if open[len(open)-1] == '}' {
			at = skipColon(text, skipString(text, at))
		}
	}
}

// firstElement skips an opening bracket, and the closing one if nothing is between them.
func firstElement(text string, at int, closing byte) (_ int, more bool) {
	if at = skipSpace(text, at+1); byteAt(text, at) == closing {
		return at + 1, false
	}
	return at, true
}

// nextElement skips the comma or the closing bracket after an element.
func nextElement(text string, at int, closing byte) (_ int, more bool) {
	switch at = skipSpace(text, at); byteAt(text, at) {
	case ',':
		return skipSpace(text, at+1), true
	case closing:
		return at + 1, false
	}
	return malformed, false
}

func skipColon(text string, at int) int {
	if at = skipSpace(text, at); byteAt(text, at) != ':' {
		return malformed
	}
	return skipSpace(text, at+1)
}

func skipString(text string, at int) int {
	if byteAt(text, at) != '"' {
		return malformed
	}
	for at++; ; at++ {
		for ; at+8 <= len(text); at += 8 {
			if special := specialBytes(word(text[at : at+8])); special != 0 {
				at += bits.TrailingZeros64(special) / 8
				break
			}
		}
		switch c := byteAt(text, at); {
		case c == '"':
			return at + 1
		case c < ' ':
			return malformed
		case c != '\\':
		case strings.IndexByte(`"\/bfnrt`, byteAt(text, at+1)) >= 0:
			at++
		case byteAt(text, at+1) != 'u' || at+6 > len(text) || strings.Trim(text[at+2:at+6], "0123456789abcdefABCDEF") != "":
			return malformed
		}
	}
}

// word returns eight bytes in little-endian order. The compiler makes one load of it.
func word(s string) uint64 {
	return uint64(s[7])<<56 | uint64(s[6])<<48 | uint64(s[5])<<40 | uint64(s[4])<<32 | uint64(s[3])<<24 | uint64(s[2])<<16 | uint64(s[1])<<8 | uint64(s[0])
}

// specialBytes returns a word whose lowest set bit is in the first quote, backslash or control character of w; 0 if there is none.
// A subtraction sets a byte's high bit if the byte was too small, and the borrow affects only later bytes.
func specialBytes(w uint64) uint64 {
	const each = 0x0101010101010101
	return ((w ^ '"'*each - each) | (w ^ '\\'*each - each) | (w - ' '*each)) &^ w & (0x80 * each)
}

// skipLiteral skips a number, true, false or null.
func skipLiteral(text string, at int) int {
	switch c := byteAt(text, at); {
	case c == '-':
		at++
	case c > '9':
		for _, literal := range [...]string{"true", "false", "null"} {
			if strings.HasPrefix(text[at:], literal) {
				return at + len(literal)
			}
		}
	}
	if byteAt(text, at) == '0' {
		at++
	} else {
		at = skipDigits(text, at)
	}
	if byteAt(text, at) == '.' {
		at = skipDigits(text, at+1)
	}
	if c := byteAt(text, at); c != 'e' && c != 'E' {
		return at
	}
	if c := byteAt(text, at+1); c == '+' || c == '-' {
		at++
	}
	return skipDigits(text, at+1)
}

// skipDigits skips one digit or more.
func skipDigits(text string, at int) int {
	end := at
	for byteAt(text, end)-'0' <= 9 {
		end++
	}
	if end == at {
		return malformed
	}
	return end
}
