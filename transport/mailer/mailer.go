// Package mailer writes the messages of an engine as e-mail, and delivers them over SMTP or into a directory.
//
//	m, err := mailer.New(mailer.Config{
//		URL: "smtps://user:password@smtp.example.com", From: "tickets@example.com", PublicURL: "https://tickets.example.com",
//	})
//	defer m.Close()
//	e, err := engine.Open(ctx, engine.Config{Dir: "data", Mail: m})
//
// Messages have text and HTML, in English, German, Spanish, French or Arabic. Their links lead to the page of package web, and to
// the console.
package mailer

import (
	"context"
	netmail "net/mail"
	"time"

	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/transport/mailer/internal/letter"
)

// Mailer is a [mail.Sender]. It is safe for concurrent use.
type Mailer struct {
	from netmail.Address
	site letter.Site
	out  destination
}

type destination interface {
	deliver(ctx context.Context, to string, message []byte) error
	check(ctx context.Context) error
	close()
}

// New checks the configuration. It opens no connection and no file. Errors: *ConfigError.
func New(c Config) (_ *Mailer, err error) {
	m := &Mailer{}
	m.from, err = c.sender()
	if err != nil {
		return nil, err
	}
	m.site, err = c.site()
	if err != nil {
		return nil, err
	}
	m.out, err = c.destination(m.from.Address)
	if err != nil {
		return nil, err
	}
	return m, nil
}

// Send implements [mail.Sender].
func (m *Mailer) Send(ctx context.Context, msg *mail.Message) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	to, ok := mail.ParseAddress(msg.To)
	if !ok {
		return &mail.RejectedError{Code: codeBadAddress, Reason: "the recipient is not a valid e-mail address"}
	}
	encoded, err := m.encode(msg, to, time.Now())
	if err != nil { // it would fail again, and must not make the others wait
		return &mail.RejectedError{Code: codeFailed, Reason: "the message cannot be written: " + err.Error()}
	}
	return m.out.deliver(ctx, to, encoded)
}

// Check connects to the mail server, logs in and names the sender, but sends nothing. For file://, it creates the directory and
// checks that it is writable.
func (m *Mailer) Check(ctx context.Context) error { return m.out.check(ctx) }

// Dir returns the directory of a file:// URL, or "".
func (m *Mailer) Dir() string {
	d, _ := m.out.(directory)
	return string(d)
}

// Close closes the idle connections. The others are closed when their messages have been sent.
func (m *Mailer) Close() { m.out.close() }

// Preview returns a message's subject, and its HTML as a document that includes the images. publicURL is as in [Config].
func Preview(msg *mail.Message, publicURL string) (subject, html string, err error) {
	site, err := (&Config{PublicURL: publicURL}).site()
	if err != nil {
		return "", "", err
	}
	l, err := letter.Write(msg, site, time.Now())
	if err != nil {
		return "", "", err
	}
	return l.Subject, l.StandaloneHTML(), nil
}
