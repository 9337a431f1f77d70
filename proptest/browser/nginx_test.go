//go:build slow && !race

package browser

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// nginxMain stands in for a distribution's main file. Paths are relative to the test's directory.
const nginxMain = `daemon off; master_process off; pid pid; error_log stderr crit;
events {}
http {
	client_body_temp_path body; proxy_temp_path proxy; fastcgi_temp_path fastcgi; uwsgi_temp_path uwsgi; scgi_temp_path scgi;
	log_format fields escape=none '$request_method|$uri|$upstream_cache_status|$http_authorization$http_cookie|$http_user_agent';
	access_log access.log fields;
	include usher.conf;
}`

// nginx is the real program, running deploy/nginx.conf.
type nginx struct {
	t      *testing.T
	dir    string
	url    string
	spki   string       // the hash by which Chromium accepts its certificate
	client *http.Client // accepts it too
}

// startNginx changes only the addresses and directories of the configuration.
func startNginx(t *testing.T, gateways [2]string) *nginx {
	t.Helper()
	address := process.FreeAddress(t)
	n := &nginx{t: t, dir: t.TempDir(), url: "https://" + address}
	config := n.read("../../deploy/nginx.conf")
	var changes []string
	for from, to := range map[string]string{
		"listen 443": "listen " + address, "127.0.0.1:8081": gateways[0], "127.0.0.1:8082": gateways[1], "/etc/nginx": n.dir, "/var/cache": n.dir,
	} {
		if !strings.Contains(config, from) {
			t.Fatalf("deploy/nginx.conf no longer has %q", from)
		}
		changes = append(changes, from, to)
	}
	n.write("usher.conf", []byte(strings.NewReplacer(changes...).Replace(config)))
	n.write("nginx.conf", []byte(nginxMain))
	n.writeCertificate()

	args := []string{"-e", "stderr", "-p", n.dir, "-c", "nginx.conf"}
	if out, err := exec.Command("nginx", append(args, "-t")...).CombinedOutput(); err != nil {
		t.Fatalf("nginx must be installed, and accept the configuration: %v\n%s", err, out)
	}
	cmd := exec.Command("nginx", args...)
	cmd.Stderr = t.Output()
	process.Tie(cmd)
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	process.Eventually(t, func() error {
		c, err := net.Dial("tcp", address)
		if err != nil {
			return fmt.Errorf("nginx is not listening: %w", err)
		}
		return c.Close()
	})
	return n
}

func (n *nginx) writeCertificate() {
	pair := httptest.NewTLSServer(http.NotFoundHandler()) // has a certificate for 127.0.0.1
	pair.Close()
	key, err := x509.MarshalPKCS8PrivateKey(pair.TLS.Certificates[0].PrivateKey)
	if err != nil {
		n.t.Fatal(err)
	}
	n.write("privkey.pem", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}))
	n.write("fullchain.pem", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: pair.Certificate().Raw}))
	sum := sha256.Sum256(pair.Certificate().RawSubjectPublicKeyInfo)
	n.spki = base64.StdEncoding.EncodeToString(sum[:])
	n.client = pair.Client()
	n.t.Cleanup(n.client.CloseIdleConnections)
}

func (n *nginx) write(name string, content []byte) {
	if err := os.WriteFile(filepath.Join(n.dir, name), content, 0o600); err != nil {
		n.t.Fatal(err)
	}
}

func (n *nginx) read(path string) string {
	content, err := os.ReadFile(path)
	if err != nil {
		n.t.Fatal(err)
	}
	return string(content)
}

// get requests JSON with the headers that make up the cache key of the page's requests.
func (n *nginx) get(path string) {
	r, err := http.NewRequest(http.MethodGet, n.url+path, nil)
	check(n.t, err)
	r.Header = http.Header{"Accept": {"application/json"}, "Accept-Encoding": {"gzip, deflate, br, zstd"}}
	res, err := n.client.Do(r)
	check(n.t, err)
	defer res.Body.Close()
	_, err = io.Copy(io.Discard, res.Body)
	check(n.t, err)
}

// logged is a line of the access log.
type logged struct{ method, path, cache, credentials string }

// fromBrowser returns the browser's finished requests, oldest first.
func (n *nginx) fromBrowser() (all []logged) {
	for line := range strings.Lines(n.read(filepath.Join(n.dir, "access.log"))) {
		if f := strings.Split(line, "|"); len(f) == 5 && strings.Contains(f[4], "Chrome") {
			all = append(all, logged{f[0], f[1], f[2], f[3]})
		}
	}
	return all
}
