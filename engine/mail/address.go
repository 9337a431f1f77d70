package mail

import (
	netmail "net/mail"
	"strings"
	"unicode"

	"golang.org/x/net/idna"
	"golang.org/x/text/unicode/norm"
)

// maxAddress is the limit of RFC 5321, in bytes.
const maxAddress = 254

// ParseAddress returns one plain address, with its domain in ASCII, or false if no mail can be sent to the text. The engine accepts
// only such addresses, but may have stored others before.
//
// It rejects the other ways to spell a mailbox: names, comments, quotes, encoded words, source routes, and characters that IDNA
// maps to others. Limits per recipient would count each spelling as another person.
func ParseAddress(text string) (address string, ok bool) {
	user, typed, _ := strings.Cut(norm.NFC.String(strings.TrimSpace(text)), "@")
	typed = strings.ToLower(strings.TrimSuffix(typed, "."))
	domain, err := idna.Lookup.ToASCII(typed)
	readable, _ := idna.Lookup.ToUnicode(domain)
	isRespelled := typed != domain && typed != readable // IDNA has mapped some characters
	if err != nil || isRespelled {
		return "", false
	}

	// "=?" begins an encoded word, and "%" and "!" route a message through another host.
	if strings.Contains(user, "=?") || strings.ContainsFunc(user, func(r rune) bool { return r == '%' || r == '!' || !unicode.IsPrint(r) }) {
		return "", false
	}

	// An address with a name, a comment or quotes does not survive parsing unchanged.
	address = user + "@" + domain
	parsed, err := netmail.ParseAddress(address)
	return address, err == nil && parsed.Address == address && len(address) <= maxAddress
}
