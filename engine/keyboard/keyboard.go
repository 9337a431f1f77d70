// Package keyboard is plumbing, not for applications: it recovers a signed ticket that a barcode scanner has typed with the
// wrong keyboard layout, or with Caps Lock on.
//
// Such a scanner sends keystrokes, usually those of a US keyboard, and the computer turns them into characters by its own layout.
// Undoing that admits nobody by mistake, because the signature is verified afterwards. Engine.CheckIn does both. This package is
// for offline scanners.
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

// The faults.
const (
	CapsLock    Fault = "Caps Lock is on: turn it off"
	WrongLayout Fault = "the scanner and the computer have different keyboard layouts: set both to the same one"
	Both        Fault = WrongLayout + ", and turn Caps Lock off"
)

// Recover returns the text that was in the code which a scanner has read, and the scanner's fault. It returns text itself if that
// has no fault, or one that cannot be undone.
func Recover(text string) (string, Fault) {
	for _, m := range mappings() {
		if original, ok := m.undo(text); ok {
			return original, m.fault
		}
	}

	// No known layout explains the text, but its beginning may still show what is wrong.
	switch {
	case strings.HasPrefix(text, header):
		if strings.ContainsFunc(text, func(r rune) bool { return !strings.ContainsRune(alphabet, r) }) {
			return text, WrongLayout
		}
	case len(text) > len(header) && strings.EqualFold(text[:len(header)], header): // on macOS, Shift does not undo Caps Lock
		return text, CapsLock
	case hasKeysOfHeader(text):
		return text, WrongLayout
	}
	return text, ""
}

// hasKeysOfHeader reports whether a text begins with the same pattern of repeated keys as the header. No layout changes that.
func hasKeysOfHeader(text string) bool {
	typed := make(map[rune]rune, len(header)) // by the character of the header
	keys := make(map[rune]bool, len(header))
	at := 0
	for _, r := range text {
		if at == len(header) {
			return len(keys) > len(header)/2
		}
		r := unicode.ToLower(r)
		want := rune(header[at])
		if before, seen := typed[want]; seen && before != r {
			return false
		}
		typed[want] = r
		keys[r] = true
		at++
	}
	return false
}

// A mapping undoes one fault. It maps each character that arrives to the character that was scanned.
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

// undo returns what was scanned. It returns false if that cannot be a ticket.
func (m mapping) undo(text string) (string, bool) {
	var original []byte
	for _, r := range text {
		c, ok := m.scanned[r]
		if !ok { // Caps Lock makes É of the French é, which is on the key of a digit
			c, ok = m.scanned[unicode.ToLower(r)]
		}
		if !ok || len(original) < len(header) && c != header[len(original)] {
			return "", false
		}
		original = append(original, c)
	}
	return string(original), len(original) > len(header)
}

// mappings returns a mapping for each known layout, with and without Caps Lock. The first is the identity.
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

// withCapsLock returns a layout with the two levels swapped on each key that has a letter on both.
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
