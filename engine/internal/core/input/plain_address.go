package input

import (
	"regexp"
	"strings"

	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/mail"
)

const (
	maxPlainAddress = 254                                  // bytes, by RFC 5321
	addressAtom     = "[\\pL\\pM\\pN!#$%&'*+/=?^_`{|}~-]+" // RFC 5322, with the letters of all scripts
	domainLabel     = `[\pL\pM\pN-]+`
)

var plainAddress = regexp.MustCompile(`^` + addressAtom + `(\.` + addressAtom + `)*@` + domainLabel + `(\.` + domainLabel + `)+$`)

// PlainAddress returns one e-mail address without a display name, quotes or comments. Its error does not repeat the text.
func PlainAddress(field, text string) (string, error) {
	text = NFC(strings.TrimSpace(text))
	if len(text) > maxPlainAddress || !plainAddress.MatchString(text) {
		return "", Refused(invalid.NotAnEmail, field, "must be one e-mail address without a name, such as ann@example.org")
	}
	return text, nil
}

// CheckRecipient rejects an address to which no mail can be sent. It applies even on a server without mail, which may be turned
// on later. The error does not repeat the text.
func CheckRecipient(field, address string) error {
	if address == "" {
		return nil
	}
	if _, ok := mail.ParseAddress(address); !ok {
		return Refused(invalid.NotAnEmail, field, "is not an e-mail address, such as ann@example.org")
	}
	return nil
}
