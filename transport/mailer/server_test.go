package mailer

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"io"
	"log"
	"net"
	"net/url"
	"sync"
	"testing"
	"time"

	"github.com/emersion/go-sasl"
	"github.com/emersion/go-smtp"
)

const testUser, testPassword = "shop@shop.example", "p@ss/w:rd#%?"

// testServer is an SMTP server on loopback. Set the first fields, then call start.
type testServer struct {
	implicitTLS, startTLS, utf8 bool
	mechanism                   string                            // empty: it needs no login
	on                          func(at step, c *smtp.Conn) error // may reject or delay a command

	roots *x509.CertPool
	mu    sync.Mutex
	state serverState
}

type serverState struct {
	conns        []*smtp.Conn // of all sessions so far
	open, logins int
	received     []envelope
}

type envelope struct {
	from         string
	to           []string
	utf8, secure bool
	data         []byte
}

// start returns a configuration that leads to the server.
func (s *testServer) start(t *testing.T) Config {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{IPAddresses: []net.IP{{127, 0, 0, 1}}, NotAfter: time.Now().Add(time.Hour)}
	der := must(x509.CreateCertificate(rand.Reader, template, template, public, private))
	s.roots = x509.NewCertPool()
	s.roots.AddCert(must(x509.ParseCertificate(der)))
	secure := &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: private}}}

	server := smtp.NewServer(s)
	server.AllowInsecureAuth = true
	server.EnableSMTPUTF8 = s.utf8
	server.ErrorLog = log.New(io.Discard, "", 0)
	ln := must(net.Listen("tcp", "127.0.0.1:0"))
	u := url.URL{Scheme: "smtp", Host: ln.Addr().String()}
	if s.implicitTLS {
		u.Scheme = "smtps"
		ln = tls.NewListener(ln, secure)
	} else if s.startTLS {
		server.TLSConfig = secure
	}
	if s.mechanism != "" {
		u.User = url.UserPassword(testUser, testPassword)
	}
	go func() { _ = server.Serve(ln) }()
	t.Cleanup(func() { _ = ln.Close() })
	return config(u.String())
}

func (s *testServer) change(f func(*serverState)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f(&s.state)
}

func (s *testServer) seen() (state serverState) {
	s.change(func(now *serverState) { state = *now })
	return state
}

func (s *testServer) waitUntilUnused(t *testing.T) {
	t.Helper()
	for end := time.Now().Add(20 * time.Second); s.seen().open > 0; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("a connection stays open")
		}
	}
}

func (s *testServer) NewSession(c *smtp.Conn) (smtp.Session, error) {
	s.change(func(now *serverState) {
		now.conns = append(now.conns, c)
		now.open++
	})
	return &testSession{server: s, conn: c}, nil
}

type testSession struct {
	server   *testServer
	conn     *smtp.Conn
	loggedIn bool
	user     []byte // of AUTH LOGIN
	envelope
}

func (s *testSession) reach(at step) error {
	if s.server.on == nil {
		return nil
	}
	return s.server.on(at, s.conn)
}

func (s *testSession) AuthMechanisms() []string { return []string{"NTLM", s.server.mechanism} }

func (s *testSession) Auth(mechanism string) (sasl.Server, error) {
	switch {
	case mechanism != s.server.mechanism:
		return nil, smtp.ErrAuthUnknownMechanism
	case mechanism == "LOGIN":
		return s, nil
	}
	return sasl.NewPlainServer(s.login), nil
}

// Next is the server's side of AUTH LOGIN, which package sasl lacks.
func (s *testSession) Next(response []byte) (challenge []byte, done bool, err error) {
	switch {
	case response == nil:
		return []byte("Username:"), false, nil
	case s.user == nil:
		s.user = response
		return []byte("Password:"), false, nil
	}
	return nil, true, s.login("", string(s.user), string(response))
}

func (s *testSession) login(_, user, password string) error {
	s.server.change(func(now *serverState) { now.logins++ })
	s.loggedIn = user == testUser && password == testPassword
	if !s.loggedIn {
		return smtp.ErrAuthFailed
	}
	return s.reach(stepLogin)
}

func (s *testSession) Mail(from string, options *smtp.MailOptions) error {
	if s.from != "" || s.server.mechanism != "" && !s.loggedIn {
		return errors.New("nested MAIL, or no login")
	}
	s.from = from
	s.utf8 = options.UTF8
	_, s.secure = s.conn.TLSConnectionState()
	return s.reach(stepSender)
}

func (s *testSession) Rcpt(to string, _ *smtp.RcptOptions) error {
	s.to = append(s.to, to)
	return s.reach(stepRecipient)
}

func (s *testSession) Data(r io.Reader) (err error) {
	s.data, err = io.ReadAll(r)
	if err != nil {
		return err
	}
	s.server.change(func(now *serverState) { now.received = append(now.received, s.envelope) })
	return s.reach(stepData)
}

func (s *testSession) Reset() { s.envelope = envelope{} }

func (s *testSession) Logout() error {
	s.server.change(func(now *serverState) { now.open-- })
	return nil
}
