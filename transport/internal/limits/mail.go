package limits

import (
	"hash/maphash"
	"strconv"
	"strings"
	"time"

	"golang.org/x/text/unicode/norm"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/mail"
)

// The limits on mail apply to every caller, since they protect the recipient. They count a recipient separately for each network,
// so that a stranger cannot use up a buyer's allowance. The engine also has daily limits for the whole cluster: see
// guest.MailLimits.

// networksPerMailbox is how many networks can each use their full RecipientCodes limit for one mailbox.
const networksPerMailbox = 10

// MailCode counts a request for a confirmation code. The daily limits bound the guesses at one person's codes.
func (l *Limiter) MailCode(c engine.Caller, address string) error {
	if l == nil {
		return nil
	}
	mailbox := mail.Mailbox(address)
	c = l.asRecipient(c, "codes", mailbox)
	hourly, err := l.take(c, RecipientMails, AddressMails)
	if err != nil {
		return err
	}
	daily, err := l.take(c, RecipientCodes, noAddressLimit)
	if err == nil {
		err = l.takeOfAllNetworks(c, mailbox)
	}
	if err != nil {
		l.giveBack(hourly)
		l.giveBack(daily)
	}
	return err
}

// takeOfAllNetworks counts a code for a mailbox, whoever has asked for it. Somebody with many networks could otherwise guess a code.
func (l *Limiter) takeOfAllNetworks(c engine.Caller, mailbox string) error {
	allowed := l.rates[RecipientCodes]
	rule := rules[RecipientCodes]
	if allowed == 0 {
		return nil
	}
	bucket := maphash.String(l.seed, "codes from all networks\x00"+mailbox) | 1
	interval := rule.per / time.Duration(allowed*networksPerMailbox)
	if wait := l.buckets().take(bucket, l.now(), interval, rule.burst); wait > 0 {
		return l.refuse(c, RecipientCodes, allowed, wait)
	}
	return nil
}

// MailLink counts a request for a mailed link, and calls send. If send fails, the request does not count. what names the link's target.
//
// The limit is per exact address, not per normalized mailbox. A link is mailed only to an address on record, so a stranger could
// otherwise use up the limit with spellings for which no mail is sent.
func (l *Limiter) MailLink(c engine.Caller, what, address string, send func() error) error {
	if l == nil {
		return send()
	}
	exactAddress := norm.NFC.String(strings.ToLower(strings.TrimSpace(address)))
	recipient := l.asRecipient(c, "links", what+"\x00"+exactAddress)
	s, err := l.take(recipient, RecipientMails, AddressMails)
	if err == nil {
		if err = send(); err != nil {
			l.giveBack(s)
		}
	}
	return err
}

// asRecipient returns a made-up buyer, so that one recipient and the caller's network get a bucket of their own. The ID is a
// hash, because rejected callers are logged.
func (l *Limiter) asRecipient(c engine.Caller, kind, recipient string) engine.Caller {
	holder := strconv.FormatUint(maphash.String(l.seed, recipient)^l.address(c.Address), 36)
	c.Identity = &access.Identity{Role: access.Buyer, Name: "mailed " + kind, Holder: holder}
	return c
}
