package https

import (
	"slices"
	"strings"
	"testing"
)

// TestDomains never gets as far as asking an authority.
func TestDomains(t *testing.T) {
	const own = "https://127.0.0.1:14000/dir"
	for _, c := range []struct{ given, directory, want, err string }{
		{"shop.test", own, "shop.test", ""},
		{" Shop.Test. ,https://www.shop.test/,shop.test", own, "shop.test,www.shop.test", ""},
		{"bücher.test", own, "xn--bcher-kva.test", ""},
		{"shop.example", "", "", "no public authority"},
		{"usher.default.svc.cluster.local", "", "", "no public authority"},
		{"*.shop.test", own, "", "DNS challenge"},
		{"127.0.0.1", own, "", "is not a domain"},
		{"localhost", own, "", "is not a domain"},
		{"shop test", own, "", "is not a domain"},
		{"shop.test:443", own, "", "is not a domain"},
	} {
		a := Authority{Domains: strings.Split(c.given, ","), Directory: c.directory}
		got, err := a.domains()
		if c.err == "" && (err != nil || !slices.Equal(got, strings.Split(c.want, ","))) || c.err != "" && (err == nil || !strings.Contains(err.Error(), c.err)) {
			t.Errorf("%s: %q, %v", c.given, got, err)
		}
	}
}

func TestProblemIn(t *testing.T) {
	for body, want := range map[string]string{
		`{"status":"valid"}`:          "",
		`[1]`:                         "",
		"-----BEGIN CERTIFICATE-----": "",
		`{"type":"urn:ietf:params:acme:error:badNonce","detail":"JWS has an invalid anti-replay nonce","status":400}`:                                                                                                                                                             "",
		`{"type":"urn:ietf:params:acme:error:rateLimited","detail":"too many failed authorizations","status":429}`:                                                                                                                                                                "too many failed authorizations",
		`{"status":"invalid","identifier":{"type":"dns","value":"shop.test"},"challenges":[{"type":"http-01","status":"pending"},{"type":"tls-alpn-01","status":"invalid","error":{"type":"urn:ietf:params:acme:error:connection","detail":"connection refused","status":400}}]}`: "connection refused",
		`{"status":"invalid","error":{"type":"urn:ietf:params:acme:error:caa","detail":"CAA forbids it"}}`:                                                                                                                                                                        "CAA forbids it",
	} {
		if got := problemIn([]byte(body)); got != want {
			t.Errorf("%s: %q", body, got)
		}
	}
}
