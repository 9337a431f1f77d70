package mailer

import (
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"net/textproto"
	"regexp"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/mailer/internal/letter"
)

// The SMTP codes for messages that the mailer rejects without asking a server.
const (
	codeBadAddress = 553
	codeFailed     = 554
)

type step string

const (
	stepGreeting  step = "greeting"
	stepTLS       step = "TLS"
	stepLogin     step = "login"
	stepSender    step = "MAIL FROM"
	stepRecipient step = "RCPT TO"
	stepData      step = "DATA"
)

var (
	// sessionCodes are about the connection (RFC 5321) or the login (RFC 4954), whichever command gets them.
	sessionCodes = []int{421, 432, 454, 530, 534, 535, 538}

	// accountFault matches replies about the sender or the account, which many servers delay until RCPT TO or the end of the
	// data. A match stops all mail, so an odd recipient's address that is quoted in a reply must not cause one: each pattern is
	// anchored, or contains a space or a colon.
	accountFault = regexp.MustCompile(`(?i)^[45]\.(1\.[78]|7\.(8|57|60)|2\.252|4\.5) |relay limit exceeded|not authorized to perform|` +
		`relay(ing)? (access )?(is )?(denied|not (permitted|allowed))|(unable|not (permitted|allowed)) to relay|` +
		`authentication (is )?required|(sender address|client host|helo command) rejected|sender verify failed|` +
		`verified sender|sending (limit|quota) exceeded|` +
		`submission\.exception:\w*quotaexceeded|mailbox full; storedrv\.submission|identities failed the check|sending (paused|suspended)`)

	// recipientFault matches the enhanced status codes for a recipient's address and mailbox (RFC 3463).
	recipientFault = regexp.MustCompile(`^[45]\.[12]\.\d`)

	anyAddress = regexp.MustCompile(`\S*@\S*`)
)

// explain returns a *mail.RejectedError if the server has rejected only this message, and otherwise a plain error. Replies are
// redacted, since errors are logged. to may be empty.
func (c *connection) explain(ctx context.Context, at step, err error, to string) error {
	reply, replied := errors.AsType[*textproto.Error](err)
	_, garbled := errors.AsType[textproto.ProtocolError](err)
	stepCanReject := at == stepRecipient || at == stepData // the earlier steps are the same for all messages
	switch {
	case replied && stepCanReject && isAboutMessage(reply):
		// Only a reply to RCPT TO clearly blames the recipient: after the data, Microsoft 365 uses the same codes for the
		// sender's mailbox.
		explained := at == stepRecipient && recipientFault.MatchString(reply.Msg)
		return &mail.RejectedError{Code: reply.Code, Reason: c.redact(reply.Msg, to), Unexplained: !explained}
	case replied:
		err = fmt.Errorf("%d %s", reply.Code, c.redact(reply.Msg, to))
	case ctx.Err() != nil:
		err = ctx.Err() // err says only that the connection was closed
	case garbled:
		err = errors.New("the reply is not SMTP") // err quotes it
	}
	return fmt.Errorf("mail server: %s: %w", at, err)
}

func isAboutMessage(reply *textproto.Error) bool {
	isFailure := reply.Code >= 400 && reply.Code <= 599
	if !isFailure || slices.Contains(sessionCodes, reply.Code) {
		return false
	}
	withoutAddresses := anyAddress.ReplaceAllString(reply.Msg, "@")
	return !accountFault.MatchString(withoutAddresses)
}

func isRejection(err error) bool {
	_, ok := errors.AsType[*mail.RejectedError](err)
	return ok
}

// redact removes the password and all addresses from a reply, and the recipient's name and domain where they stand alone.
func (c *connection) redact(reply, to string) string {
	for _, secret := range c.secrets {
		reply = strings.ReplaceAll(reply, secret, "[password]")
	}
	reply = anyAddress.ReplaceAllString(reply, "[address]")
	if user, domain, ok := strings.Cut(to, "@"); ok {
		addressPieces := regexp.MustCompile(`(?i)(^|[^\pL\d])(?:` + regexp.QuoteMeta(domain) + `|` + regexp.QuoteMeta(user) + `)($|[^\pL\d])`)
		// A match consumes the next separator, and so hides a match that follows directly. The second round finds that one.
		for range 2 {
			reply = addressPieces.ReplaceAllString(reply, "${1}[address]${2}")
		}
	}
	return letter.Line(reply)
}

// passwordForms returns what a server would show if it echoed the login.
func passwordForms(user, password string) []string {
	if password == "" {
		return nil
	}
	encode := base64.StdEncoding.EncodeToString
	return []string{encode([]byte("\x00" + user + "\x00" + password)), encode([]byte(password)), password}
}
