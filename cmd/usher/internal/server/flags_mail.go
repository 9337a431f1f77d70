package server

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/usherhq/usher/cmd/usher/internal/https"
	"github.com/usherhq/usher/engine/guest"
	"github.com/usherhq/usher/transport/mailer"
)

type MailFlags struct {
	Mail             string `placeholder:"URL" help:"Send tickets, notices, codes and sign-in links through smtps://USER@HOST (TLS, port 465) or smtp://USER@HOST (STARTTLS, port 587), or write them as files to file://DIR. Give every node the same mail flags. Default: no mail."`
	MailFrom         string `placeholder:"ADDRESS" help:"The sender's address. Required with --mail."`
	MailPasswordFile string `placeholder:"FILE" help:"File with the password of the user in --mail. It is reloaded without a restart."`
	MailCA           string `name:"mail-ca" placeholder:"FILE" help:"The CA of the mail server's certificate, if this machine does not trust it."`
	MailConnections  int    `placeholder:"N" help:"How many connections this node may open to the mail server (4)."`
	MailPerRecipient int    `placeholder:"N" help:"How many messages the visitors at one IP address can cause to one mailbox in 24 hours without paying (20)."`
	MailPerNetwork   int    `placeholder:"N" help:"How many such messages they can cause in all (10000)."`
	PublicURL        string `name:"public-url" placeholder:"URL" help:"Where buyers reach the page, e.g. https://tickets.example.com. Links in mail lead there. Default: the first --acme-domain, else --console-url, else the node's own address. A default that leads to loopback is refused, except in a local trial."`
}

type Mail struct {
	Sender *mailer.Mailer // set by Open
	Limits guest.MailLimits
	config mailer.Config
	chosen bool // --public-url was given
}

var mailFlags = map[string]string{
	"URL": "--mail", "From": "--mail-from", "Password": "--mail-password-file", "Connections": "--mail-connections",
	"PublicURL": "--public-url", "ConsoleURL": "--console-url",
}

// Mailing checks the flags, and returns nil if mail is off. domains are the values of --acme-domain. consoleURL may be empty.
func (f *MailFlags) Mailing(secrets *Secrets, domains []string, consoleURL string) (*Mail, error) {
	limits := guest.MailLimits{PerRecipient: f.MailPerRecipient, PerNetwork: f.MailPerNetwork}
	noOtherFlags := f.MailFrom+f.MailPasswordFile+f.MailCA == "" && f.MailConnections == 0 && limits == guest.MailLimits{}
	switch {
	case f.Mail == "" && noOtherFlags:
		return nil, nil
	case f.Mail == "":
		return nil, errors.New("--mail-from, --mail-password-file, --mail-ca, --mail-connections and the limits on mail need --mail")
	case f.MailFrom == "":
		return nil, errors.New("--mail needs --mail-from")
	}

	c := mailer.Config{URL: f.Mail, From: f.MailFrom, Connections: f.MailConnections, PublicURL: strings.TrimSpace(f.PublicURL), ConsoleURL: consoleURL}
	if c.PublicURL == "" && len(domains) > 0 {
		c.PublicURL = "https://" + domains[0]
	}
	c.PublicURL = cmp.Or(c.PublicURL, consoleURL)
	if f.MailCA != "" {
		trusting, err := https.Trusting("--mail-ca", f.MailCA)
		if err != nil {
			return nil, err
		}
		c.RootCAs = trusting.RootCAs
	}
	if f.MailPasswordFile != "" {
		var err error
		c.Password, err = secrets.current("--mail-password-file", f.MailPasswordFile)
		if err != nil {
			return nil, err
		}
	}
	if err := checkMailConfig(c); err != nil {
		return nil, err
	}
	return &Mail{Limits: limits, config: c, chosen: strings.TrimSpace(f.PublicURL) != ""}, nil
}

func checkMailConfig(c mailer.Config) error {
	// The last default for PublicURL, the node's own address, is known only once the node listens.
	c.PublicURL = cmp.Or(c.PublicURL, "http://localhost")
	_, err := mailer.New(c)
	if invalid, ok := errors.AsType[*mailer.ConfigError](err); ok {
		return fmt.Errorf("%s: %s", mailFlags[invalid.Field], invalid.Reason)
	}
	return err
}

// Open creates the sender. It does not connect, because a mail server that is down must not stop sales. On an error, it closes
// the site's listeners.
func (m *Mail) Open(ctx context.Context, s *Site) (err error) {
	m.config.PublicURL = cmp.Or(m.config.PublicURL, s.URL())
	m.Sender, err = mailer.New(m.config)
	if err == nil && m.Sender.Dir() != "" {
		err = m.Sender.Check(ctx)
	}
	if err != nil {
		s.closeListeners()
		return errors.Join(fmt.Errorf("--mail: %w", err), s.monitor.close())
	}
	return nil
}
