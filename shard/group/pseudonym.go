package group

import (
	"bytes"
	"encoding/hex"
	"strings"
)

// Pseudonym stands for a holder that was erased. As a holder id, it is "erased-" and 24 hex digits.
type Pseudonym [12]byte

const pseudonymPrefix = "erased-"

// Holder returns the pseudonym as a holder id.
func (p Pseudonym) Holder() []byte { return hex.AppendEncode([]byte(pseudonymPrefix), p[:]) }

// PseudonymOf parses a holder id that Pseudonym.Holder has made. It returns false for any other holder id.
func PseudonymOf(holder []byte) (p Pseudonym, ok bool) {
	digits, hasPrefix := bytes.CutPrefix(holder, []byte(pseudonymPrefix))
	if !hasPrefix || len(digits) != hex.EncodedLen(len(p)) {
		return p, false
	}
	_, err := hex.Decode(p[:], digits)
	return p, err == nil
}

// IsPseudonym reports whether a holder id is that of a Pseudonym.
func IsPseudonym(holder string) bool {
	if !strings.HasPrefix(holder, pseudonymPrefix) { // spares each claim a copy of its holder
		return false
	}
	_, ok := PseudonymOf([]byte(holder))
	return ok
}
