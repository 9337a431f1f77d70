package guests

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"strings"
	"time"
	"unicode"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/raftfsm/directory"
)

const CodeLife = 10 * time.Minute

// NewCode returns a signed challenge for the client, and a code for the mailbox that is derived from it. Nothing is stored, so
// any node can check the pair.
func NewCode(s *directory.GuestSecret, venue, mailbox string, expires time.Time) (challenge, code string) {
	challenge = seal(&s.Signing, "challenge", rand.Text(), expires.Unix(), venue, mailbox)
	return challenge, codeOf(&s.Signing, challenge)
}

func codeOf(key *[32]byte, challenge string) string {
	return fmt.Sprintf("%06d", binary.BigEndian.Uint64(mac(key, "code", challenge))%1_000_000)
}

func IsCode(s *directory.GuestSecret, now time.Time, venue, mailbox, challenge, code string) bool {
	return anyKey(s, now, func(key *[32]byte) bool {
		return unseal(key, now, "challenge", challenge, venue, mailbox) != "" && equal(code, codeOf(key, challenge))
	})
}

// CleanCode returns a typed or pasted code in ASCII digits. It accepts the digits of any script, and ignores spaces, dashes and
// invisible formatting characters.
func CleanCode(text string) (string, error) {
	code := strings.Map(func(c rune) rune {
		if unicode.In(c, unicode.White_Space, unicode.Dash, unicode.Cf) {
			return -1
		}
		if !unicode.IsDigit(c) {
			return c
		}
		// A digit's value is its distance from the start of its run: Unicode has decimal digits only in runs from 0 to 9.
		zero := c
		for unicode.IsDigit(zero - 1) {
			zero--
		}
		return '0' + (c-zero)%10
	}, text)
	if len(code) != 6 || strings.Trim(code, "0123456789") != "" {
		return "", input.Invalid("code", "must have 6 digits")
	}
	return code, nil
}
