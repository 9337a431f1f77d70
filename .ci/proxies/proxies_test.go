// Package proxies runs the gate behind real nginx, Caddy and Traefik, with the configurations of docs/reference/gate.md. They listen on
// loopback, and call no other host. `.ci/run proxies` installs them.
package proxies

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/proptest/product/gate"
	"github.com/usherhq/usher/proptest/product/guides"
)

func TestMain(m *testing.M) { os.Exit(process.Main(m)) }

const nginxFrame = `daemon off;
master_process off;
pid nginx.pid;
events {}
http {
    access_log off;
    client_body_temp_path body;
    proxy_temp_path proxy;
    fastcgi_temp_path fastcgi;
    uwsgi_temp_path uwsgi;
    scgi_temp_path scgi;
    server {
        listen %s;
        %s
        # After an internal redirect, as most PHP sites have, nginx asks the gate again.
        location / { try_files /missing @site; }
        location @site { proxy_pass %s; }
    }
}
`

func TestNginx(t *testing.T) {
	s := prepare(t, "nginx")
	if strings.Count(s.documented, "\n") > 10 {
		t.Error("the configuration has more than ten lines")
	}
	file := s.save("nginx.conf", fmt.Sprintf(nginxFrame, s.address, s.documented, s.site))
	s.check("nginx", "-p", s.dir, "-c", file, "-e", "stderr")
}

func TestCaddy(t *testing.T) {
	s := prepare(t, "Caddy")
	const options = "{\n\tadmin off\n\tauto_https off\n\tdefault_bind 127.0.0.1\n}\n"
	file := s.save("Caddyfile", options+strings.Replace(s.documented, "shop.example", "http://"+s.address, 1))
	s.check("caddy", "run", "--config", file)
}

func TestTraefik(t *testing.T) {
	s := prepare(t, "Traefik")
	s.check("traefik", "--global.checkNewVersion=false", "--global.sendAnonymousUsage=false",
		"--entryPoints.web.address="+s.address, "--providers.file.filename="+s.save("dynamic.yaml", s.documented))
}

// setup is a site and a gate that wait for their proxy.
type setup struct {
	t                  *testing.T
	dir, address, site string
	documented         string // the proxy's configuration, with the test's ports
}

func prepare(t *testing.T, heading string) setup {
	t.Parallel()
	s := setup{t: t, dir: t.TempDir(), address: process.FreeAddress(t), site: gate.StartSite(t)}
	gateAddress := process.FreeAddress(t)
	gate.Protect(t, gateAddress, append(gate.Embedded(t, "--forward-auth", "--max-active", "1"), gate.VisitFlags...)...)
	page, err := os.ReadFile(filepath.Join(process.Repository(t), "docs/reference/gate.md"))
	if err != nil {
		t.Fatal(err)
	}
	ports := strings.NewReplacer("127.0.0.1:8000", gateAddress, "127.0.0.1:3000", process.HostOf(s.site))
	for _, block := range guides.Blocks(string(page)) {
		if block.Heading == heading {
			s.documented += ports.Replace(block.Text)
		}
	}
	if s.documented == "" {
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
