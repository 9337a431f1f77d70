package proxies

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/product/gate"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// nginxFrame takes the contents of the http block.
const nginxFrame = `daemon off;
master_process off;
pid nginx.pid;
events { worker_connections 2048; }
http {
    access_log off;
    client_body_temp_path body;
    proxy_temp_path proxy;
    fastcgi_temp_path fastcgi;
    uwsgi_temp_path uwsgi;
    scgi_temp_path scgi;
    %s
}
`

// nginxDefaults has a sign-in, and other settings that every server block inherits.
const nginxDefaults = `
    auth_request /sso;
    map $request_uri $members { default ""; ~^/members members; }
    add_header X-Frame-Options SAMEORIGIN;
    keepalive_timeout 5s;
    proxy_http_version 1.1;
    map $http_upgrade $websocket { ~*websocket websocket; }
`

// nginxHostileDefaults would switch off or break a gate that inherited them.
const nginxHostileDefaults = `
    proxy_cache_path cache keys_zone=pages:1m;
    proxy_cache pages;
    proxy_cache_valid any 30s;
    proxy_ignore_headers Cache-Control Expires Set-Cookie;
    proxy_intercept_errors on;
    ssl_protocols TLSv1.3;
    error_page 401 404 500 /sorry;
`

// nginxSite is a site with each kind of access control. Its parameters are its first lines, and the URL of its application.
const nginxSite = `server {
    %[1]s
    proxy_set_header Upgrade $websocket;
    proxy_set_header Connection upgrade;

    # An internal redirect, as most PHP sites have.
    location / { try_files /missing @site; }
    location @site { proxy_pass %[2]s; }
    location = /index.php { proxy_pass %[2]s$request_uri; }
    location = /sorry { auth_request off; return 200 "sorry"; }
    location = /sso {
        auth_request off;
        client_max_body_size 0;
        set $who "$members/$http_x_user";
        if ($who = "members/") { return 403; }
        return 200;
    }
    location /admin {
        satisfy any;
        auth_request off;
        allow 127.0.0.2;
        deny all;
        auth_basic staff;
        auth_basic_user_file users;
        proxy_pass %[2]s;
    }
    location /local { allow 127.0.0.1; allow unix:; deny all; proxy_pass %[2]s; }
    location /local/old { return 301 /local; }
    location /files { internal; proxy_pass %[2]s; }
    location /upload { client_max_body_size 20m; proxy_pass %[2]s; }
    location /buy/members { auth_request /sso; proxy_pass %[2]s; }
    location /buy/office { satisfy any; allow all; proxy_pass %[2]s; }
}`

func (s setup) startNginx(http string) string {
	s.save("users", "staff:{PLAIN}secret\n")
	return s.start("nginx", "-p", s.dir, "-c", s.save("nginx.conf", fmt.Sprintf(nginxFrame, http)), "-e", "stderr")
}

func (s setup) startNginxBeforeTheGate() string {
	return s.startNginx(nginxDefaults + fmt.Sprintf(nginxSite, "listen "+s.address+";\n"+s.documented("nginx")[0], "http://"+s.gate))
}

// twoServers returns the documented blocks for a browser that speaks plain HTTP. The socket's path is relative, because its length is
// limited.
func (s setup) twoServers() (front, listening string) {
	s.saveCertificate()
	blocks := s.documented("Any other nginx site")
	front = s.edited(blocks[0], "443 ssl", s.address, "/etc/nginx/", "", "/run/", "")
	listening = s.edited(blocks[1], "/run/", "") + "ssl_certificate fullchain.pem; ssl_certificate_key privkey.pem;"
	return front, listening
}

// startNginxThatAsks takes edits of the documented server block. The site's own block has a front controller.
func (s setup) startNginxThatAsks(oldAndNew ...string) string {
	front, listening := s.twoServers()
	listening += `
    proxy_cache off;
    proxy_set_header Host $http_host;
    if ($uri !~ ^/(admin|local|files|upload|sso|sorry|buy/members|buy/office)) { rewrite ^ /index.php last; }`
	return s.startNginx(nginxDefaults + nginxHostileDefaults + s.edited(front, oldAndNew...) + fmt.Sprintf(nginxSite, listening, s.site))
}

func TestNginxBeforeTheGate(t *testing.T) {
	t.Parallel()
	gate.CheckAll(t, func(t *testing.T, flags ...string) string {
		return prepare(t, reverseProxy, flags...).startNginxBeforeTheGate()
	})
	s := prepare(t, reverseProxy, gate.Flags...)
	s.startNginxBeforeTheGate()
	s.checkNginxSite()
}

func TestNginxAsksTheGate(t *testing.T) {
	t.Parallel()
	gate.CheckAll(t, func(t *testing.T, flags ...string) string {
		return prepare(t, forwardAuth, flags...).startNginxThatAsks()
	})
	s := prepare(t, forwardAuth, gate.Flags...)
	s.startNginxThatAsks()
	s.checkNginxSite()
	if got, body := s.send(request{from: local, path: "/broken"}); got.StatusCode != 500 || body != "sorry" {
		t.Errorf("the site's error page: %s %q", got.Status, body)
	}
	s.expect(404, local, "/.usher/nginx/check")
	s.expect(200, local, "/about", "Cookie: usher_pass="+strings.Repeat("p", 700)+"; a="+strings.Repeat("a", 7900))
	if got, _ := s.send(request{from: local, path: "/local/old"}); got.Header.Get("Location") != "/local" {
		t.Errorf("nginx's own redirect loses the port: %v", got.Header)
	}
}

// checkNginxSite checks that the site's own rules still hold.
func (s setup) checkNginxSite() {
	s.expect(401, stranger, "/admin")
	s.expect(401, stranger, "/admin", "X-Forwarded-For: "+office)
	s.expect(200, stranger, "/admin", "Authorization: Basic c3RhZmY6c2VjcmV0")
	s.expect(200, office, "/admin")
	s.expect(403, stranger, "/local")
	s.expect(200, local, "/local")
	s.expect(403, stranger, "/members")
	s.expect(200, stranger, "/members", "X-User: ann")
	s.expect(404, stranger, "/files/a")

	// The site's approval is no admission.
	s.expect(302, stranger, "/buy/members", "X-User: ann")
	s.expect(302, stranger, "/buy/office")

	const size = 2 << 20
	got, body := s.send(request{from: local, path: "/upload", upload: size})
	if len(body) != len("POST /upload")+size || len(got.Header["X-Frame-Options"]) != 1 {
		s.t.Errorf("an upload: %s, %d bytes, %v", got.Status, len(body), got.Header)
	}
}

func TestNginxReusesItsConnectionsToTheGate(t *testing.T) {
	t.Parallel()
	s := prepare(t, forwardAuth, gate.Flags...)
	relay := testkit.NewProxy(t)
	t.Cleanup(relay.Close)
	relay.Lead(s.gate)
	s.gate = relay.Addr()
	s.startNginxThatAsks()
	for i := range 30 {
		s.send(request{from: local, path: []string{"/about", "/buy", "/.usher/check"}[i%3], upload: i % 2})
	}
	if relay.Accepted() > 3 {
		t.Errorf("%d connections for 30 requests", relay.Accepted())
	}
}

func TestCheckFindsThatNginxDoesNotAsk(t *testing.T) {
	t.Parallel()
	for want, edit := range map[string][]string{
		"/buy NOT guarded":     {"auth_request /.usher/nginx/check;", ""},
		"keep the Host header": {"proxy_set_header Host $http_host;", ""},
		"send X-Forwarded-For": {"proxy_set_header X-Forwarded-For $remote_addr;", ""},
		"are cached":           {"proxy_cache off;", "", "proxy_buffering off;", ""},
	} {
		s := prepare(t, forwardAuth, gate.Flags...)
		s.startNginxThatAsks(edit...)
		s.expectProblem(t, want)
	}
}

// saveCertificate saves that of package httptest.
func (s setup) saveCertificate() {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	check(s.t, err)
	s.save("fullchain.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	s.save("privkey.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
}
