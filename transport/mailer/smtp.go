package mailer

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/wneessen/go-mail/smtp"

	"github.com/usherhq/usher/engine/mail"
)

// A connection uses go-mail's protocol client and not its mail.Client, which ignores the context after dialing, and leaves the
// connection open when STARTTLS fails.

const (
	connectTimeout = 15 * time.Second // up to and including the login
	messageTimeout = 2 * time.Minute
	quitTimeout    = time.Second
)

type server struct {
	host, port  string
	implicitTLS bool
	loopback    bool
	roots       *x509.CertPool
	user        string
	password    func() string
	from        string
}

// connection is a session that is logged in. One goroutine uses it at a time.
type connection struct {
	tcp     net.Conn
	client  *smtp.Client
	secrets []string // the password, in each form in which it was sent
}

func (s *server) connect(ctx context.Context) (*connection, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	tcp, err := new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(s.host, s.port))
	if err != nil {
		return nil, fmt.Errorf("connecting to the mail server: %w", err)
	}
	c := &connection{tcp: tcp}
	defer context.AfterFunc(ctx, c.abort)()
	if at, err := c.open(s); err != nil {
		c.abort()
		return nil, c.explain(ctx, at, err, "")
	}
	return c, nil
}

func (c *connection) open(s *server) (_ step, err error) {
	conn := c.tcp
	config := &tls.Config{ServerName: s.host, RootCAs: s.roots}
	if s.implicitTLS {
		secure := tls.Client(conn, config)
		if err := secure.Handshake(); err != nil {
			return stepTLS, err
		}
		conn = secure
	}
	c.client, err = smtp.NewClient(conn, s.host)
	if err == nil {
		err = c.client.Hello(domainOf(s.from)) // servers want a qualified name, which few machines have
	}
	if err != nil {
		return stepGreeting, err
	}
	if !s.implicitTLS {
		// Check the peer's real address too, because a resolver may return any address for localhost.
		local := s.loopback && c.tcp.RemoteAddr().(*net.TCPAddr).IP.IsLoopback()
		if err := c.startTLS(config, local); err != nil {
			return stepTLS, err
		}
	}
	return stepLogin, c.login(s)
}

func (c *connection) startTLS(config *tls.Config, local bool) error {
	switch offered, _ := c.client.Extension("STARTTLS"); {
	case offered:
		// A local relay's certificate is self-signed, or for its public name.
		config.InsecureSkipVerify = local && config.RootCAs == nil
		return c.client.StartTLS(config)
	case local:
		return nil
	}
	return errors.New("it does not offer STARTTLS: use smtps://, or another port")
}

// login prefers the plain mechanisms. The connection is encrypted or local by now, and servers also offer mechanisms that their
// stored password hashes cannot verify.
func (c *connection) login(s *server) error {
	if s.user == "" {
		return nil
	}
	password := s.password()
	c.secrets = passwordForms(s.user, password)
	const allowUnencrypted = true // open has already refused a remote server without TLS
	_, list := c.client.Extension("AUTH")
	switch offered := strings.Fields(strings.ToUpper(list)); {
	case slices.Contains(offered, "PLAIN"):
		return c.client.Auth(smtp.PlainAuth("", s.user, password, s.host, allowUnencrypted))
	case slices.Contains(offered, "LOGIN"):
		return c.client.Auth(smtp.LoginAuth(s.user, password, s.host, allowUnencrypted))
	case slices.Contains(offered, "SCRAM-SHA-256"):
		return c.client.Auth(smtp.ScramSHA256Auth(s.user, password))
	case slices.Contains(offered, "CRAM-MD5"):
		return c.client.Auth(smtp.CRAMMD5Auth(s.user, password))
	}
	return fmt.Errorf("it offers no supported mechanism (AUTH %q)", list)
}

// send sends one message, and returns the last step that it began. The server may have the message only if that is stepData. After
// an error other than a *mail.RejectedError, the connection is closed.
func (c *connection) send(ctx context.Context, from, to string, message []byte) (step, error) {
	if offered, _ := c.client.Extension("SMTPUTF8"); !offered && !isASCII(to) {
		return stepRecipient, &mail.RejectedError{Code: codeBadAddress, Reason: "the address needs SMTPUTF8, which the mail server does not offer"}
	}
	ctx, cancel := context.WithTimeout(ctx, messageTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, c.abort)()
	at, err := c.transact(from, to, message)
	if err == nil {
		return at, nil
	}

	err = c.explain(ctx, at, err, to)
	if !isRejection(err) || c.client.Reset() != nil {
		c.abort()
	}
	return at, err
}

// transact ends with the server's reply to the data, so that an accepted message is never reported as failed.
func (c *connection) transact(from, to string, message []byte) (step, error) {
	c.client.SkipSMTPUTF8(isASCII(to)) // or a relay may bounce the message when the next server lacks the extension
	if err := c.client.Mail("<" + from + ">"); err != nil {
		return stepSender, err
	}
	if err := c.client.Rcpt("<" + to + ">"); err != nil {
		return stepRecipient, err
	}
	data, err := c.client.Data()
	if err != nil {
		return stepData, err
	}
	if _, err := data.Write(message); err != nil {
		return stepData, err
	}
	return stepData, data.Close()
}

func (c *connection) checkSender(ctx context.Context, from string) error {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, c.abort)()
	if err := c.client.Mail("<" + from + ">"); err != nil {
		return c.explain(ctx, stepSender, err, "")
	}
	return nil
}

// abort closes the connection. Any goroutine may call it, to interrupt a command.
func (c *connection) abort() { _ = c.tcp.Close() }

func (c *connection) quit() {
	_ = c.tcp.SetDeadline(time.Now().Add(quitTimeout))
	_ = c.client.Quit() // a courtesy
	c.abort()
}
