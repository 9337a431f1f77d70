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

func (m *Mailer) encode(msg *mail.Message, to string, now time.Time) ([]byte, error) {
	content, err := letter.Write(msg, m.site, now)
	if err != nil {
		return nil, err
	}

	out := gomail.NewMsg(gomail.WithNoDefaultUserAgent())
	out.FromMailAddress(named(cmp.Or(msg.Venue.Name, m.from.Name), m.from.Address))
	out.ToMailAddress(named(msg.Name, to))
	// A contact address beyond ASCII would need SMTPUTF8 at the buyer's provider, so it is only in the footer.
	if contact, ok := mail.ParseAddress(msg.Venue.ContactEmail); ok && isASCII(contact) {
		out.ReplyToMailAddress(named(msg.Venue.Name, contact))
	}
	out.Subject(headerText(content.Subject))
	out.SetDateWithValue(now)
	out.SetMessageIDWithValue(url.QueryEscape(cmp.Or(msg.ID, rand.Text())) + "@" + domainOf(m.from.Address))
	out.SetGenHeader("Auto-Submitted", "auto-generated")
	out.SetGenHeader("X-Auto-Response-Suppress", "OOF, AutoReply") // the same for Exchange
	out.SetGenHeader(gomail.HeaderContentLang, content.Language)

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

// named returns an address whose name is safe in a header. An encoded name must have no backslashes (RFC 2047, section 5).
func named(name, address string) *netmail.Address {
	return &netmail.Address{Name: headerText(strings.ReplaceAll(letter.Line(name), `\`, "")), Address: address}
}

// headerText breaks up "=?", which begins an encoded word (RFC 2047) that could decode to characters that were filtered out.
func headerText(line string) string { return strings.ReplaceAll(line, "=?", "= ?") }
