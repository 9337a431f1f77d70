// Package proxies runs the gate behind real nginx, Caddy and Traefik, with the configurations of docs/reference/gate.md. They listen on
// loopback, and call no other host. `.ci/run proxies` installs them.
package proxies

import (
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/proptest/product/gate"
	"github.com/usherhq/usher/proptest/product/guides"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

func TestCaddy(t *testing.T) {
	s := prepare(t, "Caddy", forwardAuth)
	const options = "{\n\tadmin off\n\tauto_https off\n\tdefault_bind 127.0.0.1\n}\n"
	file := s.save("Caddyfile", options+strings.Replace(s.documented[0], "shop.example", "http://"+s.address, 1))
	s.check("caddy", "run", "--config", file)
}

func TestTraefik(t *testing.T) {
	s := prepare(t, "Traefik", forwardAuth)
	s.check("traefik", "--global.checkNewVersion=false", "--global.sendAnonymousUsage=false",
		"--entryPoints.web.address="+s.address, "--providers.file.filename="+s.save("dynamic.yaml", s.documented[0]))
}

// setup is a site and a gate that wait for their proxy.
type setup struct {
	t                        *testing.T
	dir, address, site, gate string
	documented               []string // the blocks of the proxy's configuration, with the test's ports
}

// These return the flags for a mode of the gate.
func forwardAuth(string) []string { return []string{"--forward-auth"} }
func reverseProxy(site string) []string {
	return []string{"--site", site, "--trusted-proxy", "127.0.0.1"}
}

func prepare(t *testing.T, heading string, mode func(site string) []string) setup {
	t.Parallel()
	s := setup{t: t, dir: t.TempDir(), address: process.FreeAddress(t), site: gate.StartSite(t), gate: process.FreeAddress(t)}
	gate.Protect(t, s.gate, slices.Concat(gate.Embedded(t, "--max-active", "1"), mode(s.site), gate.VisitFlags)...)
	page, err := os.ReadFile(filepath.Join(process.Repository(t), "docs/reference/gate.md"))
	if err != nil {
		t.Fatal(err)
	}
	ports := strings.NewReplacer("127.0.0.1:8000", s.gate, "127.0.0.1:3000", process.HostOf(s.site))
	for _, block := range guides.Blocks(string(page)) {
		if block.Heading == heading {
			s.documented = append(s.documented, ports.Replace(block.Text))
		}
	}
	if s.documented == nil {
		t.Fatal("the page has no configuration for", heading)
	}
	return s
}

func (s setup) save(name, text string) (path string) {
	path = filepath.Join(s.dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		s.t.Fatal(err)
	}
	return path
}

func (s setup) check(program string, args ...string) {
	c := exec.Command(program, args...)
	c.Dir = s.dir
	c.Env = []string{"HOME=" + s.dir}
	proxy := gate.Start(s.t, s.address, c)
	process.Eventually(s.t, func() error { // Traefik listens before it has its routes
		_, err := process.API{Base: proxy.URL}.Expect(http.StatusOK, process.Get("/robots.txt"), nil)
		return err
	})
	gate.CheckVisits(s.t, proxy.URL)
}
