package server

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/usherhq/usher/cmd/usher/internal/https"
)

// namedCertificate is a certificate for tickets.example.
type namedCertificate struct{ https.Certificates }

func (namedCertificate) Host(string) string { return "tickets.example" }

func TestLinksThatBuyersCannotOpenAreRefused(t *testing.T) {
	const catcher, provider = "smtp://127.0.0.1:1025", "smtps://mail.example"
	local := Exposure{Listen: "127.0.0.1:8080"}
	proxied := Exposure{Listen: "127.0.0.1:8080", HTTPSByProxy: true}
	for name, c := range map[string]struct {
		mail, public, console string
		domains               []string
		exposure              Exposure
		refused               bool
	}{
		"a local trial":              {mail: catcher, exposure: local},
		"files behind a proxy":       {mail: "file://sent", exposure: proxied},
		"a public URL":               {mail: provider, public: "https://tickets.example", exposure: proxied},
		"loopback on purpose":        {mail: provider, public: "http://localhost:8080", exposure: local},
		"the console's URL":          {mail: provider, console: "https://office.example", exposure: proxied},
		"an ACME domain":             {mail: provider, domains: []string{"tickets.example"}, exposure: Exposure{Listen: ":443", Public: true}},
		"the certificate's name":     {mail: provider, exposure: Exposure{Listen: ":443", Public: true, Certificates: namedCertificate{}}},
		"a remote mail server":       {mail: provider, exposure: local, refused: true},
		"a relay on this machine":    {mail: "smtp://localhost:25", exposure: local, refused: true},
		"a proxy for TLS":            {mail: catcher, exposure: proxied, refused: true},
		"a trusted proxy":            {mail: catcher, exposure: Exposure{Listen: "localhost:8080", Proxies: 1}, refused: true},
		"all addresses":              {mail: catcher, exposure: Exposure{Listen: ":8080", Public: true}, refused: true},
		"the address behind a proxy": {mail: catcher, exposure: Exposure{Listen: "10.0.0.1:8080", Public: true, HTTPSByProxy: true}, refused: true},
		"a console on loopback":      {mail: provider, console: "http://localhost:8080", exposure: proxied, refused: true},
	} {
		flags := MailFlags{Mail: c.mail, MailFrom: "a@shop.example", PublicURL: c.public}
		m, err := flags.Mailing(NewSecrets(slog.New(slog.DiscardHandler)), c.domains, c.console)
		if err != nil {
			t.Fatal(err)
		}
		err = m.CheckLinks(c.exposure)
		if (err != nil) != c.refused || c.refused && !strings.Contains(err.Error(), "--public-url") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
