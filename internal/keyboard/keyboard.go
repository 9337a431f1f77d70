// Package keyboard recovers a signed ticket that a barcode scanner has typed with the wrong keyboard layout, or with Caps Lock on.
//
// Recovery admits nobody by mistake, because the signature is verified afterwards. Engine.CheckIn does both. This package is for
// offline scanners.
package keyboard

import (
	"strings"
	"sync"
	"unicode"
)

// header is how each signed ticket begins: {"alg":"EdDSA","kid":" in base64url.
const header = "eyJhbGciOiJFZERTQSIsImtpZCI6I"

// Fault says what is wrong with a scanner, and what staff should do about it. The empty one means that nothing is known to be wrong.
type Fault string

const (
	CapsLock    Fault = "Caps Lock is on: turn it off"
	WrongLayout Fault = "the scanner and the computer have different keyboard layouts: set both to the same one"
	Both        Fault = WrongLayout + ", and turn Caps Lock off"
)

// Recover returns the text that was in the code which a scanner has read, and the scanner's fault. It returns text itself if that
// has no fault, or one that cannot be undone.
func Recover(text string) (string, Fault) {
	if strings.HasPrefix(text, header) && strings.Trim(text, alphabet) == "" { // nearly every scan, which then needs no map
		return text, ""
	}
	for _, m := range mappings() {
		if original, ok := m.undo(text); ok {
			return original, m.fault
		}
	}

	switch {
	case strings.HasPrefix(text, header):
		return text, WrongLayout
	case len(text) > len(header) && strings.EqualFold(text[:len(header)], header): // on macOS, Shift does not undo Caps Lock
		return text, CapsLock
	case hasKeysOfHeader(text):
		return text, WrongLayout
	}
	return text, ""
}

// hasKeysOfHeader reports whether a text may be a ticket in an unknown layout. Wherever the header repeats a character, the
// scanner presses the same key, so the text must repeat one too.
func hasKeysOfHeader(text string) bool {
	arrivedFor := make(map[rune]rune, len(header))
	distinct := make(map[rune]bool, len(header))
	at := 0
	for _, r := range text {
		if at == len(header) {
			return len(distinct) > len(header)/2 // a text such as "aaaa…" fits any pattern, but is not a ticket
		}
		arrived := unicode.ToLower(r)
		scanned := rune(header[at])
		if before, seen := arrivedFor[scanned]; seen && before != arrived {
			return false
		}
		arrivedFor[scanned] = arrived
		distinct[arrived] = true
		at++
	}
	return false
}

// A mapping undoes one fault: it maps each character that arrives to the one that was scanned.
type mapping struct {
	scanned map[rune]byte
	fault   Fault
}

func newMapping(typed []rune, fault Fault) mapping {
	m := mapping{make(map[rune]byte, len(typed)), fault}
	for i, r := range typed {
		m.scanned[r] = alphabet[i]
	}
	return m
}

func (m mapping) undo(text string) (string, bool) {
	var original []byte
	for _, r := range text {
		c, ok := m.scanned[r]
		if !ok { // Caps Lock makes É of the French é, which is on the key of a digit
			c, ok = m.scanned[unicode.ToLower(r)]
		}
		contradictsHeader := len(original) < len(header) && c != header[len(original)]
		if !ok || contradictsHeader {
			return "", false
		}
		original = append(original, c)
	}
	return string(original), len(original) > len(header)
}

// mappings has each known layout with and without Caps Lock, the identity first.
var mappings = sync.OnceValue(func() []mapping {
	all := []mapping{newMapping([]rune(alphabet), ""), newMapping(withCapsLock(alphabet), CapsLock)}
	for _, typed := range layouts {
		all = append(all, newMapping([]rune(typed), WrongLayout), newMapping(withCapsLock(typed), Both))
	}
	for _, typed := range shiftLocked {
		all = append(all, newMapping([]rune(typed), Both))
	}
	return all
})

// withCapsLock returns what a layout types with Caps Lock on: a key that has a letter both with and without Shift swaps the two.
func withCapsLock(layout string) []rune {
	typed := []rune(layout)
	swap := func(plain, shifted int) {
		if unicode.IsLetter(typed[plain]) && unicode.IsLetter(typed[shifted]) {
			typed[plain], typed[shifted] = typed[shifted], typed[plain]
		}
	}
	for i := range 26 {
		swap(i, 26+i)
	}
	swap(strings.IndexByte(alphabet, '-'), strings.IndexByte(alphabet, '_'))
	return typed
}
