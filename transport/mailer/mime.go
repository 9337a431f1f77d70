package mailer

import (
	"bytes"
	"cmp"
	"crypto/rand"
	netmail "net/mail"
	"net/url"
	"strings"
	"time"

	gomail "github.com/wneessen/go-mail"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/mailer/internal/letter"
)

// encode composes a message's subject, text and HTML with package letter, and returns the mail in MIME format, as it is sent.
func (m *Mailer) encode(msg *mail.Message, to string, now time.Time) ([]byte, error) {
	content, err := letter.Write(msg, m.site, now)
	if err != nil {
		return nil, err
	}

	// Set the headers.
	out := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	out.FromMailAddress(named(cmp.Or(msg.Venue.Name, m.from.Name), m.from.Address))
	out.ToMailAddress(named(msg.Name, to))
	// The venue's contact address goes into a header only if it is ASCII. Otherwise the buyer's mail provider would have to support
	// SMTPUTF8. The buyer can still find the address in the footer.
	if contact, ok := mail.ParseAddress(msg.Venue.ContactEmail); ok && isASCII(contact) {
		out.ReplyToMailAddress(named(msg.Venue.Name, contact))
	}
	out.Subject(headerText(content.Subject))
	out.SetDateWithValue(now)
	out.SetMessageIDWithValue(url.QueryEscape(cmp.Or(msg.ID, rand.Text())) + "@" + domainOf(m.from.Address))
	out.SetGenHeader("Auto-Submitted", "auto-generated")
	out.SetGenHeader("X-Auto-Response-Suppress", "OOF, AutoReply") // the same for Exchange
	out.SetGenHeader(gomail.HeaderContentLang, content.Language)

	// Add the text, the HTML with its images, and the calendar entry.
	out.SetBodyString(gomail.TypeTextPlain, content.Text)
	out.AddAlternativeString(gomail.TypeTextHTML, content.HTML)
	for _, image := range content.Images {
		out.EmbedReadSeeker(image.Name, bytes.NewReader(image.Data),
			gomail.WithFileContentType(gomail.ContentType(image.Type)), gomail.WithFileContentID("<"+image.ID+">"))
	}
	if calendar := letter.Calendar(msg, m.site, m.from.Address, now); calendar != "" {
		out.AttachReadSeeker("event.ics", strings.NewReader(calendar), gomail.WithFileContentType("text/calendar; charset=UTF-8; method=PUBLISH"))
	}
	var encoded bytes.Buffer
	_, err = out.WriteTo(&encoded)
	return encoded.Bytes(), err
}

// named returns an address with a display name that is safe in a header. It drops backslashes, which an encoded name must not have
// (RFC 2047, section 5).
func named(name, address string) *netmail.Address {
	return &netmail.Address{Name: headerText(strings.ReplaceAll(letter.Line(name), `\`, "")), Address: address}
}

// headerText breaks up the sequence "=?" in a header's text. Mail programs take it as the start of an encoded word (RFC 2047), which
// could decode to any character, including the ones that were filtered out.
func headerText(line string) string { return strings.ReplaceAll(line, "=?", "= ?") }
