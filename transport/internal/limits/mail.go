package limits

import (
	"hash/maphash"
	"strconv"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/mail"
)

// Mail counts a request for a message that anybody may ask for. It limits every caller, since it protects the recipient. Each kind
// has its own allowance, so that a buyer's codes do not use up their sign-in links.
func (l *Limiter) Mail(c engine.Caller, kind mail.Kind, address string) error {
	if l == nil {
		return nil
	}
	_, err := l.take(l.asRecipient(c, kind, address), RecipientMails, AddressMails)
	return err
}

// asRecipient returns a caller whose holder stands for a mailbox. It is a hash, because rejected callers are logged.
func (l *Limiter) asRecipient(c engine.Caller, kind mail.Kind, address string) engine.Caller {
	holder := strconv.FormatUint(maphash.String(l.seed, mail.Mailbox(address)), 36)
	c.Identity = &access.Identity{Role: access.Buyer, Name: "mail: " + string(kind), Holder: holder}
	return c
}
