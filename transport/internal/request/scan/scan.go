// Package scan is the JSON tokenizer for request bodies. It steps through a text and checks its syntax, and does not allocate. It
// does not check UTF-8. Charts are read with jsontext, but here that doubles the time to read a claim, which makes claims in batches
// and over websockets about a tenth more costly.
//
// Most functions take a position and return the position after what they have skipped, or Malformed. They accept Malformed as
// a position, so a sequence of calls needs only one check. FuzzSyntax in transport/internal/request compares them with
// encoding/json.
package scan

import (
	"math/bits"
	"strings"
)

// Malformed is the position after invalid JSON.
const Malformed = -1

// MaxDepth is how deeply encoding/json lets arrays and objects nest.
const MaxDepth = 10_000

// ByteAt returns the byte at a position, 0 if there is none.
func ByteAt(text string, at int) byte {
	if uint(at) < uint(len(text)) {
		return text[at]
	}
	return 0
}

// Space skips white space.
func Space(text string, at int) int {
	for ; uint(at) < uint(len(text)); at++ {
		c := text[at]
		if c > ' ' { // the usual case takes only one comparison
			break
		}
		if c != ' ' && c != '\n' && c != '\t' && c != '\r' {
			break
		}
	}
	return at
}

// Value skips a value that nests at most maxDepth levels. It does not recurse, because the sender chooses the depth.
func Value(text string, at, maxDepth int) int {
	open := make([]byte, 0, 16) // the closing brackets that are due
	for {
		// Skip a scalar, or step into an object or array. An empty one is skipped like a scalar.
		entered := false
		switch c := ByteAt(text, at); c {
		case '"':
			at = String(text, at)
		case '{', '[':
			if len(open) == maxDepth {
				return Malformed
			}
			closing := c + ('}' - '{') // ']' is as far from '[' in ASCII
			at, entered = First(text, at, closing)
			if entered {
				open = append(open, closing)
			}
		default:
			at = skipLiteral(text, at)
		}

		// Unless a bracket has just been opened, a value is complete.
		if !entered {
			at, open = stepOut(text, at, open)
			if at == Malformed || len(open) == 0 {
				return at
			}
		}

		// In an object, a key comes before the next value.
		if open[len(open)-1] == '}' {
			at = Colon(text, String(text, at))
		}
	}
}

// stepOut skips the closing brackets after a value, up to and including the next comma. open holds the closing brackets that are due,
// the innermost last. stepOut returns the position and the brackets that are still due.
func stepOut(text string, at int, open []byte) (int, []byte) {
	for at != Malformed && len(open) > 0 {
		var more bool
		at, more = Next(text, at, open[len(open)-1])
		if more {
			break
		}
		open = open[:len(open)-1]
	}
	return at, open
}

// First skips an opening bracket, and the closing one if nothing is between them.
func First(text string, at int, closing byte) (_ int, more bool) {
	at = Space(text, at+1)
	if ByteAt(text, at) == closing {
		return at + 1, false
	}
	return at, true
}

// Next skips the comma or the closing bracket after an element.
func Next(text string, at int, closing byte) (_ int, more bool) {
	at = Space(text, at)
	switch ByteAt(text, at) {
	case ',':
		return Space(text, at+1), true
	case closing:
		return at + 1, false
	}
	return Malformed, false
}

// Colon skips a colon, and the white space around it.
func Colon(text string, at int) int {
	at = Space(text, at)
	if ByteAt(text, at) != ':' {
		return Malformed
	}
	return Space(text, at+1)
}

// String skips a string.
func String(text string, at int) int {
	if ByteAt(text, at) != '"' {
		return Malformed
	}
	for at++; ; at++ {
		// Skip ordinary bytes eight at a time, and then examine one byte.
		for ; at+8 <= len(text); at += 8 {
			if special := specialBytes(word(text[at : at+8])); special != 0 {
				at += bits.TrailingZeros64(special) / 8
				break
			}
		}
		switch c := ByteAt(text, at); {
		case c == '"':
			return at + 1
		case c < ' ':
			return Malformed
		case c != '\\': // an ordinary byte
		case strings.IndexByte(`"\/bfnrt`, ByteAt(text, at+1)) >= 0: // an escape of one character
			at++
		case !isUnicodeEscape(text[at:]): // no other escape exists
			return Malformed
		}
	}
}

// isUnicodeEscape reports whether text begins with \u and four hexadecimal digits.
func isUnicodeEscape(text string) bool {
	return len(text) >= 6 && text[:2] == `\u` && strings.Trim(text[2:6], "0123456789abcdefABCDEF") == ""
}

// word returns eight bytes in little-endian order. The compiler makes one load of it.
func word(s string) uint64 {
	return uint64(s[7])<<56 | uint64(s[6])<<48 | uint64(s[5])<<40 | uint64(s[4])<<32 | uint64(s[3])<<24 | uint64(s[2])<<16 | uint64(s[1])<<8 | uint64(s[0])
}

// specialBytes examines eight bytes at once. It returns a word whose lowest set bit is in the first quote, backslash or control
// character of w, or 0 if there is none.
//
// Multiplying by each repeats a byte eight times. The XOR turns a matching byte into 0, and subtracting 1 from 0 sets the byte's high
// bit. Subtracting a space does the same for control characters. A borrow affects only later bytes. &^ w discards the bytes whose high
// bit was set before.
func specialBytes(w uint64) uint64 {
	const each = 0x0101010101010101
	quotes := (w ^ ('"' * each)) - each
	backslashes := (w ^ ('\\' * each)) - each
	controls := w - ' '*each
	return (quotes | backslashes | controls) &^ w & (0x80 * each)
}

// skipLiteral skips a number, true, false or null.
func skipLiteral(text string, at int) int {
	switch c := ByteAt(text, at); {
	case c == '-':
		at++
	case c > '9': // a letter, if the value is valid
		for _, literal := range [...]string{"true", "false", "null"} {
			if strings.HasPrefix(text[at:], literal) {
				return at + len(literal)
			}
		}
	}

	// Skip the integer, the fraction and the exponent of a number. A leading 0 must stand alone.
	if ByteAt(text, at) == '0' {
		at++
	} else {
		at = skipDigits(text, at)
	}
	if ByteAt(text, at) == '.' {
		at = skipDigits(text, at+1)
	}
	if c := ByteAt(text, at); c != 'e' && c != 'E' {
		return at
	}
	if c := ByteAt(text, at+1); c == '+' || c == '-' {
		at++
	}
	return skipDigits(text, at+1)
}

// skipDigits skips one digit or more.
func skipDigits(text string, at int) int {
	end := at
	for ByteAt(text, end)-'0' <= 9 { // a byte below '0' wraps around to a large value
		end++
	}
	if end == at {
		return Malformed
	}
	return end
}
