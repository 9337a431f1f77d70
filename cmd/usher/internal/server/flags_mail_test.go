package server

import (
	"cmp"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/usherhq/usher/engine/enginetest"
)

func TestWhereMailLinksLead(t *testing.T) {
	log := slog.New(slog.DiscardHandler)
	site, err := Listen(log, "127.0.0.1:0", "", "", "")
	if err != nil {
		t.Fatal(err)
	}
	defer site.closeListeners()
	for _, c := range []struct {
		domains               []string
		public, console, want string // want is empty for the node's own address
	}{
		{[]string{"a.example"}, "https://shop.example/tickets", "https://office.example", "https://shop.example/tickets"},
		{[]string{"a.example", "b.example"}, "", "https://office.example", "https://a.example"},
		{nil, "", "https://office.example", "https://office.example"},
		{},
	} {
		flags := MailFlags{Mail: "file://" + t.TempDir(), MailFrom: "a@shop.example", PublicURL: c.public}
		m, err := flags.Mailing(NewSecrets(log), c.domains, c.console)
		if err == nil {
			err = m.Open(t.Context(), site)
		}
		if err != nil {
			t.Fatal(err)
		}
		if got := m.facts(t.Context()); got.PublicURL != cmp.Or(c.want, site.URL()) || got.ConsoleURL != c.console || got.Err != nil {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}

func TestMailPasswordIsReloaded(t *testing.T) {
	flags := MailFlags{Mail: "smtps://shop@mail.example", MailFrom: "a@shop.example", MailPasswordFile: filepath.Join(t.TempDir(), "password")}
	write := func(text string) {
		if err := os.WriteFile(flags.MailPasswordFile, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write("old\n")
	shop := watchedShop{secrets: NewSecrets(slog.New(slog.DiscardHandler)), engine: enginetest.Open(t)}
	m, err := flags.Mailing(shop.secrets, nil, "")
	if err != nil || m.config.Password() != "old" {
		t.Fatal(err)
	}
	write("a new one\r\n")
	shop.poll()
	if m.config.Password() != "a new one" {
		t.Errorf("the password is %q", m.config.Password())
	}
}
