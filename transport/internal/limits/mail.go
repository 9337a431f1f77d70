package limits

import (
	"hash/maphash"
	"strconv"
	"strings"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/mail"
)

// Anybody may ask for codes and links. Their limits apply to every caller, since they protect the recipient.

// MailCode counts a request for a confirmation code. The daily limit bounds the guesses at one person's codes.
func (l *Limiter) MailCode(c engine.Caller, address string) error {
	if l == nil {
		return nil
	}
	c = l.asRecipient(c, "codes", mail.Mailbox(address))
	hourly, err := l.take(c, RecipientMails, AddressMails)
	if err == nil {
		if _, err = l.take(c, RecipientCodes, 0); err != nil {
			l.giveBack(hourly)
		}
	}
	return err
}

// MailLink counts a request for a link to something, unless send fails. Links go only to known addresses, so each exact address
// counts for itself: a stranger then cannot use up a person's allowance without sending them working links.
func (l *Limiter) MailLink(c engine.Caller, what, address string, send func() error) error {
	if l == nil {
		return send()
	}
	s, err := l.take(l.asRecipient(c, "links", what+"\x00"+norm.NFC.String(strings.ToLower(strings.TrimSpace(address)))), RecipientMails, AddressMails)
	if err == nil {
		if err = send(); err != nil {
			l.giveBack(s)
		}
	}
	return err
}

// asRecipient returns a caller whose holder stands for a recipient. It is a hash, because rejected callers are logged.
func (l *Limiter) asRecipient(c engine.Caller, kind, recipient string) engine.Caller {
	holder := strconv.FormatUint(maphash.String(l.seed, recipient), 36)
	c.Identity = &access.Identity{Role: access.Buyer, Name: "mailed " + kind, Holder: holder}
	return c
}
