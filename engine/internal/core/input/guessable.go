package input

import (
	"fmt"
	"iter"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine/invalid"
)

// MinSecretCode is the length in characters of a code that is meant for one buyer, or is worth half the price or more.
const MinSecretCode = 8

// Guessable rejects a code or key. why completes "is easy to guess, because".
func Guessable(field, why string) error {
	return Refused(invalid.Guessable, field, "is easy to guess, because %s. Use a random one, or set allow_guessable", why)
}

func TooShort(needed int) string { return fmt.Sprintf("it has fewer than %d characters", needed) }

// FollowsOther does not name the other code, which may be a secret that the caller cannot read.
const FollowsOther = "counting up or down from another one leads to it"

// HasNeighbor reports whether exists is true for a code that somebody who knows this one would try next. In such a code, one number
// differs by 1 or 10, or the last letter is the next or the previous one.
func HasNeighbor(code string, exists func(string) bool) bool {
	for start, end := range numbersIn(code) {
		n, _ := strconv.ParseInt(code[start:end], 10, 64) // numbersIn bounds the digits
		for _, other := range [...]int64{n - 1, n + 1, n - 10, n + 10} {
			if other < 0 {
				continue
			}
			digits := strconv.FormatInt(other, 10)
			if exists(code[:start] + digits + code[end:]) {
				return true
			}
			if zeros := end - start - len(digits); zeros > 0 && exists(code[:start]+strings.Repeat("0", zeros)+digits+code[end:]) {
				return true
			}
		}
	}

	last := len(code) - 1
	if last < 0 || !isLetter(code[last]) {
		return false
	}
	for _, letter := range [...]byte{code[last] - 1, code[last] + 1} {
		if isLetter(letter) && exists(code[:last]+string(letter)) {
			return true
		}
	}
	return false
}

// numbersIn yields the bounds of each run of digits, or of as many of its last digits as fit into an int64.
func numbersIn(code string) iter.Seq2[int, int] {
	const maxDigits = 18
	return func(yield func(start, end int) bool) {
		start := 0
		for end := range len(code) + 1 {
			if end < len(code) && '0' <= code[end] && code[end] <= '9' {
				continue
			}
			if start < end && !yield(max(start, end-maxDigits), end) {
				return
			}
			start = end + 1
		}
	}
}

func isLetter(c byte) bool { return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' }
