package mail

import (
	"strings"

	"golang.org/x/text/unicode/norm"
)

// Mailbox returns the same text for the usual spellings of one person's address. It ignores letter case, a +tag, and the dots in
// a name at Gmail. It is for comparing: mail goes to the address as it was typed.
func Mailbox(address string) string {
	user, host, _ := strings.Cut(strings.ToLower(norm.NFC.String(strings.TrimSpace(address))), "@")
	if name, _, _ := strings.Cut(user, "+"); name != "" {
		user = name
	}
	host = strings.TrimSuffix(host, ".")
	if host == "gmail.com" || host == "googlemail.com" {
		user = strings.ReplaceAll(user, ".", "")
		host = "gmail.com"
	}
	return user + "@" + host
}
