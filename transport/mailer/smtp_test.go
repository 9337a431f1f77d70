package mailer

import (
	"context"
	"crypto/x509"
	"errors"
	"io"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	"github.com/usherhq/usher/engine/mail"
)

func open(t *testing.T, c Config) *Mailer {
	m := must(New(c))
	t.Cleanup(m.Close)
	return m
}

func send(t *testing.T, m *Mailer) error { return m.Send(t.Context(), sample(mail.StaffSignIn)) }

func mustSend(t *testing.T, m *Mailer) {
	t.Helper()
	if err := send(t, m); err != nil {
		t.Error(err)
	}
}

func isDown(err error) bool { return err != nil && !isRejection(err) }

func rejectionCode(err error) int {
	if rejected, ok := errors.AsType[*mail.RejectedError](err); ok {
		return rejected.Code
	}
	return 0
}

func TestTLSAndLogin(t *testing.T) {
	for name, c := range map[string]struct {
		server                 *testServer
		remote, trusted, other bool // other: another CA is trusted
		works                  bool
	}{
		"TLS":                             {server: &testServer{implicitTLS: true, mechanism: "PLAIN"}, remote: true, trusted: true, works: true},
		"STARTTLS":                        {server: &testServer{startTLS: true, mechanism: "LOGIN"}, remote: true, trusted: true, works: true},
		"TLS, unknown CA":                 {server: &testServer{implicitTLS: true, mechanism: "PLAIN"}},
		"STARTTLS, unknown CA":            {server: &testServer{startTLS: true, mechanism: "PLAIN"}, remote: true},
		"no STARTTLS":                     {server: &testServer{mechanism: "PLAIN"}, remote: true},
		"loopback":                        {server: &testServer{}, works: true},
		"loopback, login":                 {server: &testServer{mechanism: "PLAIN"}, works: true},
		"loopback, test certificate":      {server: &testServer{startTLS: true, mechanism: "PLAIN"}, works: true},
		"loopback, not from the given CA": {server: &testServer{startTLS: true}, other: true},
		"unsupported mechanism":           {server: &testServer{mechanism: "GSSAPI"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := c.server
			cfg := s.start(t)
			if c.trusted {
				cfg.RootCAs = s.roots
			} else if c.other {
				cfg.RootCAs = x509.NewCertPool()
			}
			m := open(t, cfg)
			if c.remote {
				m.out.(*pool).server.loopback = false
			}
			checked := m.Check(t.Context())
			sent := send(t, m)
			m.Close()
			s.waitUntilUnused(t)
			seen := s.seen()
			if !c.works {
				if checked == nil || !isDown(sent) || seen.logins+len(seen.received) > 0 {
					t.Errorf("%v, %v, after %d logins", checked, sent, seen.logins)
				}
				return
			}
			if checked != nil || sent != nil || len(seen.received) != 1 {
				t.Fatalf("%v, %v, %d messages", checked, sent, len(seen.received))
			}
			got := seen.received[0]
			if got.from != "tickets@shop.example" || got.secure != (s.implicitTLS || s.startTLS) {
				t.Errorf("from %s, encrypted: %t", got.from, got.secure)
			}
			wantAll(t, parse(got.data).text, "#TOKEN")
		})
	}
}

func TestPasswordCanChange(t *testing.T) {
	cfg := (&testServer{mechanism: "PLAIN"}).start(t)
	password := "old"
	u := must(url.Parse(cfg.URL))
	cfg.URL = "smtp://" + testUser + "@" + u.Host
	cfg.Password = func() string { return password } // the user's @ needs no encoding
	m := open(t, cfg)
	if err := send(t, m); !isDown(err) {
		t.Error(err)
	}
	password = testPassword
	mustSend(t, m)
	password = "mistyped"
	if m.Check(t.Context()) == nil {
		t.Error("the check did not log in again")
	}
}

func TestReplies(t *testing.T) {
	for _, c := range []struct {
		at       step
		code     int
		text     string
		rejected bool
	}{
		{stepRecipient, 550, "5.1.1 <ADA@buyer.example>: Recipient address rejected: User unknown in relay recipient table", true},
		{stepRecipient, 550, "no user Ada at buyer.example", true},
		{stepRecipient, 450, "4.2.0 ada@buyer.example is greylisted", true},
		{stepData, 552, "5.3.4 too large", true},
		{stepData, 451, "try later", true},
		{stepRecipient, 421, "closing, ada@buyer.example", false},
		{stepData, 421, "closing", false},
		{stepRecipient, 530, "log in first", false},
		{stepRecipient, 554, "5.7.1 <ada@buyer.example>: Relay access denied", false},
		{stepData, 550, "5.4.5 Daily SMTP relay limit exceeded", false},
		{stepRecipient, 550, "relay not permitted", false},
		{stepRecipient, 553, "5.7.1 <tickets@shop.example>: Sender address rejected: not owned by user", false},
		{stepData, 554, "5.2.252 SendAsDenied", false},
		{stepData, 554, "5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException; Failed to process message", false},
		{stepData, 554, "5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException.MapiExceptionShutoffQuotaExceeded", false},
		{stepData, 554, "Message rejected: Email address is not verified. The following identities failed the check in region EU-WEST-1: tickets@shop.example", false},
		{stepData, 554, "Message rejected: Sending paused for this account.", false},
		{stepRecipient, 552, "5.2.2 mailbox full", true},
		{stepSender, 550, "no", false},
		{stepLogin, 535, "wrong: " + testPassword + " AHNob3BAc2hvcC5leGFtcGxlAHBAc3MvdzpyZCMlPw==", false},
	} {
		var replied atomic.Bool
		s := &testServer{mechanism: "PLAIN", on: func(at step, _ *smtp.Conn) error {
			if at != c.at || replied.Swap(true) {
				return nil
			}
			return &smtp.SMTPError{Code: c.code, EnhancedCode: smtp.NoEnhancedCode, Message: c.text}
		}}
		m := open(t, s.start(t))
		err := send(t, m)
		if c.rejected && rejectionCode(err) != c.code || !c.rejected && !isDown(err) {
			t.Fatalf("%+v: %v", c, err)
		}
		for _, private := range []string{"ada", "buyer.example", testPassword, "ahnob3"} {
			if strings.Contains(strings.ToLower(err.Error()), private) {
				t.Errorf("%q is in %v", private, err)
			}
		}
		mustSend(t, m)
		if c.rejected && s.seen().logins != 1 {
			t.Errorf("%+v: the connection was not reused", c)
		}
	}
}

func TestRejectionsThatMayBeAboutTheAccount(t *testing.T) {
	for _, c := range []struct {
		at          step
		code        int
		text        string
		unexplained bool
	}{
		{stepRecipient, 550, "5.1.1 User unknown", false},
		{stepRecipient, 450, "4.1.2 Domain not found", false},
		{stepRecipient, 554, "5.7.1 Over your plan", true},
		{stepData, 554, "5.2.0 Something new", true},
		{stepData, 451, "try later", true},
	} {
		s := &testServer{on: func(at step, _ *smtp.Conn) error {
			if at != c.at {
				return nil
			}
			return &smtp.SMTPError{Code: c.code, EnhancedCode: smtp.NoEnhancedCode, Message: c.text}
		}}
		err := send(t, open(t, s.start(t)))
		if rejected, ok := errors.AsType[*mail.RejectedError](err); !ok || rejected.Unexplained != c.unexplained {
			t.Errorf("%+v: %#v", c, err)
		}
	}
}

func TestRecipients(t *testing.T) {
	s := &testServer{utf8: true}
	m := open(t, s.start(t))
	msg := sample(mail.StaffSignIn)
	for _, msg.To = range []string{
		"", "ada", "ada@", "@a.example", "a@a.example,b@b.example", "a@a.example\r\nRCPT TO:<b@b.example>", "a\r\nb@a.example", "Eve <e@a.example>",
		"a@a.example> NOTIFY=SUCCESS", "all:a@a.example;", "a(x)@a.example", `"a"@a.example`, "a..b@a.example", "a@a..example", "a@[127.0.0.1]",
		"b%b.example@a.example", "=?utf-8?q?b?=@a.example", "a@\uff41.example", "a@a\u00ad.example", "a\xff@a.example", strings.Repeat("a", 250) + "@a.example",
	} {
		if err := m.Send(t.Context(), msg); rejectionCode(err) != 553 || len(s.seen().conns) > 0 {
			t.Fatalf("%q: %v", msg.To, err)
		}
	}
	for typed, want := range map[string]string{
		" O'Neil+tag@Buyer.Example. ": "O'Neil+tag@buyer.example", "ada@Bücher.example": "ada@xn--bcher-kva.example",
		"ada@straße.example": "ada@xn--strae-oqa.example", "jörg@xn--bcher-kva.example": "jörg@xn--bcher-kva.example",
	} {
		msg.To = typed
		if err := m.Send(t.Context(), msg); err != nil {
			t.Fatalf("%q: %v", typed, err)
		}
		all := s.seen().received
		if got := all[len(all)-1]; !slices.Equal(got.to, []string{want}) || got.utf8 == isASCII(want) {
			t.Errorf("%q went to %q, with SMTPUTF8: %t", typed, got.to, got.utf8)
		}
	}
	msg.To = "jörg@buyer.example"
	if err := open(t, new(testServer).start(t)).Send(t.Context(), msg); rejectionCode(err) != 553 {
		t.Errorf("without SMTPUTF8: %v", err)
	}
}

func TestPoolIsBoundedAndSurvivesClosedConnections(t *testing.T) {
	var arrived atomic.Int32
	full := make(chan struct{})
	s := &testServer{on: func(step, *smtp.Conn) error {
		if arrived.Add(1) == defaultConnections {
			close(full)
		}
		<-full
		return nil
	}}
	m := open(t, s.start(t))
	var senders sync.WaitGroup
	for range 30 {
		senders.Go(func() { mustSend(t, m) })
	}
	senders.Wait()
	for _, c := range s.seen().conns {
		_ = c.Conn().Close()
	}
	m.out.(*pool).idleTimeout = time.Millisecond
	mustSend(t, m)
	if seen := s.seen(); len(seen.conns) != defaultConnections+1 || len(seen.received) != 31 {
		t.Errorf("%d connections for %d messages", len(seen.conns), len(seen.received))
	}
	s.waitUntilUnused(t)
}

func TestConnectionLostAfterTheData(t *testing.T) {
	for reply, accepted := range map[string]bool{"250 queued\r\n": true, "": false, "ada@buyer.example\r\n": false} {
		var messages atomic.Int32
		s := &testServer{on: func(at step, c *smtp.Conn) error {
			if at == stepData && messages.Add(1) == 2 {
				_, _ = io.WriteString(c.Conn(), reply)
				return c.Conn().Close()
			}
			return nil
		}}
		m := open(t, s.start(t))
		mustSend(t, m)
		if err := send(t, m); accepted && err != nil || !accepted && (!isDown(err) || strings.Contains(err.Error(), "ada")) || messages.Load() != 2 {
			t.Errorf("after %q: %v, %d messages", reply, err, messages.Load())
		}
	}
}

func TestSendEndsWithItsContext(t *testing.T) {
	for _, hangs := range []step{stepLogin, stepSender, stepData} {
		ctx, cancel := context.WithCancel(t.Context())
		s := &testServer{mechanism: "PLAIN", on: func(at step, _ *smtp.Conn) error {
			if at == hangs {
				cancel()
				<-t.Context().Done()
			}
			return nil
		}}
		if err := open(t, s.start(t)).Send(ctx, sample(mail.StaffSignIn)); !errors.Is(err, context.Canceled) {
			t.Errorf("at %s: %v", hangs, err)
		}
	}
}

func TestSilentAndStoppedServer(t *testing.T) {
	ln := must(net.Listen("tcp", "127.0.0.1:0"))
	m := open(t, config("smtp://"+ln.Addr().String()))
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if timeout, ok := errors.AsType[net.Error](m.Check(ctx)); !ok || !timeout.Timeout() {
		t.Errorf("without a greeting: %v", timeout)
	}
	_ = ln.Close()
	err := send(t, m)
	if op, ok := errors.AsType[*net.OpError](err); !ok || op.Op != "dial" {
		t.Error(err)
	}
}
