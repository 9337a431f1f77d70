package input

import (
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
)

// MaxHolder is the maximum length of a holder_id, in characters.
const MaxHolder = 128

var _ [inventory.MaxHolderLen - MaxHolder*utf8.UTFMax]struct{} // compiles only if the longest holder_id fits into a command

// Holder converts a holder_id to normal form C, so that one name has one spelling, and checks it.
func Holder(id string) (string, error) {
	id = NFC(id)
	return id, CheckHolder(id)
}

// IsReservedHolder reports whether the engine itself uses a holder_id. Whoever had such an id would own other people's seats.
func IsReservedHolder(id string) bool {
	return id == shard.ExchangeHolder || strings.HasPrefix(id, group.PendingPrefix) || group.IsPseudonym(id)
}

func Claimant(id string) (string, error) {
	id = NFC(id)
	return id, CheckClaimant(id)
}

// CheckClaimant checks the id, in normal form C, of a holder who is to get seats.
func CheckClaimant(v string) error {
	if IsReservedHolder(v) {
		return Invalid("holder_id", "is reserved for Usher's own use")
	}
	return CheckHolder(v)
}

func NFC(v string) string {
	if isASCII(v) {
		return v
	}
	return norm.NFC.String(v)
}

func isASCII(v string) bool {
	for i := range len(v) {
		if v[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// CheckHolder expects normal form C.
func CheckHolder(v string) error {
	if v == "" {
		return Invalid("holder_id", "is required")
	}
	position := 0
	for _, c := range v {
		position++
		if ' ' <= c && c <= '~' {
			continue
		}
		if c == utf8.RuneError {
			return Invalid("holder_id", "has a character at position %d that is not valid UTF-8, or half of a surrogate pair", position)
		}
		if !AllowedInNames(c) {
			return Invalid("holder_id", "has %U at position %d: control characters, line breaks, and characters that are invisible, private or unassigned are not allowed", c, position)
		}
	}
	if position > MaxHolder {
		return Invalid("holder_id", "has %d characters, at most %d are allowed", position, MaxHolder)
	}
	return nil
}

// AllowedInNames accepts visible characters, spaces, and the joiners that some scripts need.
func AllowedInNames(c rune) bool {
	const nonJoiner, joiner = '\u200c', '\u200d'
	return unicode.IsGraphic(c) || c == nonJoiner || c == joiner
}
