package venues

import (
	"cmp"
	"encoding/json"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/usherhq/usher/engine/internal/core/input"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/engine/venue"
)

// With these limits, a profile's JSON fits into directory.MaxProfileDetails.
const (
	maxName         = 120 // characters
	maxAddress      = 500 // characters
	maxAddressLines = 8
	maxURL          = 1000 // bytes
)

// encodeDetails validates and normalizes a profile, and returns its stored form: "" if it is empty.
func encodeDetails(in venue.Profile) (string, error) {
	p := venue.Profile{
		Name: cleanLine(in.Name), Address: cleanLines(in.Address), TermsURL: strings.TrimSpace(in.TermsURL), PrivacyURL: strings.TrimSpace(in.PrivacyURL),
	}
	var badContact, badLanguage error
	if strings.TrimSpace(in.ContactEmail) != "" {
		p.ContactEmail, badContact = input.PlainAddress("contact_email", in.ContactEmail)
		badContact = cmp.Or(badContact, input.CheckRecipient("contact_email", p.ContactEmail))
	}
	p.Language, badLanguage = input.Language(in.Language)
	err := cmp.Or(checkText("name", p.Name, maxName), checkAddress(p.Address), badContact, checkURL("terms_url", p.TermsURL), checkURL("privacy_url", p.PrivacyURL), badLanguage)
	if err != nil || p == (venue.Profile{}) {
		return "", err
	}
	var out strings.Builder
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false) // each & would take six bytes
	err = encoder.Encode(p)
	return out.String(), err
}

// invisible removes what comes along unseen when text is copied from a web page or a map: soft hyphens, zero-width spaces, and marks
// of byte order and text direction.
var invisible = strings.NewReplacer("\u00ad", "", "\u200b", "", "\ufeff", "", "\u200e", "", "\u200f", "", "\u202a", "", "\u202b", "", "\u202c", "")

func cleanLine(text string) string {
	return strings.Join(strings.Fields(input.NFC(invisible.Replace(text))), " ")
}

func cleanLines(text string) string {
	var lines []string
	for line := range strings.FieldsFuncSeq(text, func(c rune) bool { return strings.ContainsRune("\n\r\v\f\u0085\u2028\u2029", c) }) {
		line = cleanLine(line)
		if line != "" {
			lines = append(lines, line)
		}
	}
	return strings.Join(lines, "\n")
}

func checkText(field, text string, limit int) error {
	if !utf8.ValidString(text) {
		return input.Invalid(field, "is not valid UTF-8")
	}
	for _, c := range text {
		if c != '\n' && !input.AllowedInNames(c) {
			return input.Invalid(field, "has the unprintable character %U", c)
		}
	}
	if n := utf8.RuneCountInString(text); n > limit {
		return input.Invalid(field, "has %d characters; at most %d are allowed", n, limit)
	}
	return nil
}

func checkAddress(text string) error {
	if n := strings.Count(text, "\n") + 1; n > maxAddressLines {
		return input.Invalid("address", "has %d lines; at most %d are allowed", n, maxAddressLines)
	}
	return checkText("address", text, maxAddress)
}

// checkURL accepts no relative URL, since mail and shops' pages show the link too.
func checkURL(field, text string) error {
	switch u, err := url.Parse(text); {
	case text == "":
	case len(text) > maxURL:
		return input.Invalid(field, "has %d bytes; at most %d are allowed", len(text), maxURL)
	case strings.ContainsFunc(text, unicode.IsSpace):
		return input.Invalid(field, "has a space: write it as %%20")
	case err != nil || !isWebURL(u):
		return input.Refused(invalid.NotAURL, field, "must be a URL that begins with https:// or http://")
	case u.User != nil:
		return input.Invalid(field, "is public, so it must not have a user name or a password")
	}
	return checkText(field, text, maxURL)
}

func isWebURL(u *url.URL) bool {
	isHTTP := u.Scheme == "https" || u.Scheme == "http"
	return isHTTP && u.Hostname() != ""
}
