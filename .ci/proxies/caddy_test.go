package proxies

import (
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/proptest/product/gate"
)

// caddySite has a front controller, a password and a handle block, all of which Caddy sorts before forward_auth. It then restores the URL
// for the test's application, as FastCGI would pass it.
const caddySite = `
	root * {$HOME}
	try_files {path} /index.php
	@admin expression {http.request.orig_uri.path}.startsWith("/admin")
	basic_auth @admin {
		staff $2a$04$ciNT.GTDas3QJflL8tPMh.r65Z7KXE8vOis2Q2bko4nObjeSJLxDa
	}
	handle /index.php {
		reverse_proxy SITE {
			rewrite {http.request.orig_uri}
		}
	}
`

func (s setup) startCaddy(options, site string) string {
	const isolated = "{\n\tadmin off\n\tauto_https off\n\tdefault_bind 127.0.0.1\n"
	s.save("index.php", "")
	_, port, _ := strings.Cut(s.address, ":")
	site = strings.NewReplacer("shop.example", "http://:"+port, "SITE", process.HostOf(s.site)).Replace(site)
	return s.start("caddy", "run", "--config", s.save("Caddyfile", isolated+options+"}\n"+site))
}

func (s setup) startRealisticCaddy() string {
	blocks := s.documented("Caddy")
	options := strings.Trim(strings.TrimSpace(blocks[1]), "{}")
	return s.startCaddy(options, s.edited(blocks[0], "reverse_proxy "+process.HostOf(s.site), caddySite))
}

func TestCaddy(t *testing.T) {
	t.Parallel()
	gate.CheckAll(t, func(t *testing.T, flags ...string) string {
		return prepare(t, forwardAuth, flags...).startRealisticCaddy()
	})

	s := prepare(t, forwardAuth, gate.Flags...)
	s.startRealisticCaddy()
	s.expect(401, stranger, "/admin")
	s.expect(200, stranger, "/admin", "Authorization: Basic c3RhZmY6c2VjcmV0")
	s.checkBehindBalancer()
}

func TestCheckFindsARewriteBeforeCaddysRoute(t *testing.T) {
	t.Parallel()
	s := prepare(t, forwardAuth, gate.Flags...)
	s.startCaddy("", s.edited(s.documented("Caddy")[0], "\troute {", "\trewrite /buy* /index.php\n\troute {"))
	s.expectProblem(t, "/buy NOT guarded")
}
