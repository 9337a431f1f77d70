package proxies

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// nginxFrame has a sign-in in its http block, which every server block inherits.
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
    auth_request /sso;
    map $request_uri $members { default ""; ~^/members members; }
    %s
}
`

// nginxSite is a site with each kind of access control. Its parameters are its first lines, and the URL of its application.
const nginxSite = `server {
    %[1]s
    # An internal redirect, as most PHP sites have.
    location / { try_files /missing @site; }
    location @site { proxy_pass %[2]s; }
    location = /sso {
        auth_request off;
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
    location /files { internal; proxy_pass %[2]s; }
    location /buy/members { auth_request /sso; proxy_pass %[2]s; }
}`

func TestNginxBeforeTheGate(t *testing.T) {
	s := prepare(t, "nginx", reverseProxy)
	s.checkNginx(fmt.Sprintf(nginxSite, "listen "+s.address+";\n"+s.documented[0], "http://"+s.gate))
}

func TestNginxAsksTheGate(t *testing.T) {
	s := prepare(t, "Any other nginx site", forwardAuth)
	s.saveCertificate()

	// The test's browsers speak plain HTTP. The socket's path is relative, because its length is limited.
	local := strings.NewReplacer("443 ssl", s.address, "/etc/nginx/", "", "/run/", "")
	front := local.Replace(s.documented[0])
	listening := local.Replace(s.documented[1]) + "ssl_certificate fullchain.pem; ssl_certificate_key privkey.pem;"
	s.checkNginx(front + fmt.Sprintf(nginxSite, listening, s.site))
}

// checkNginx checks the gate, and that the site's access control still holds.
func (s setup) checkNginx(servers string) {
	s.save("users", "staff:{PLAIN}secret\n")
	s.check("nginx", "-p", s.dir, "-c", s.save("nginx.conf", fmt.Sprintf(nginxFrame, servers)), "-e", "stderr")

	const local, office, stranger = "127.0.0.1", "127.0.0.2", "127.0.0.3"
	for _, c := range []struct {
		from, path, header string
		want               int
	}{
		{stranger, "/admin", "", 401},
		{stranger, "/admin", "X-Forwarded-For: " + office, 401},
		{stranger, "/admin", "Authorization: Basic c3RhZmY6c2VjcmV0", 200},
		{office, "/admin", "", 200},
		{stranger, "/local", "", 403},
		{local, "/local", "", 200},
		{stranger, "/members", "", 403},
		{stranger, "/members", "X-User: ann", 200},
		{stranger, "/files/a", "", 404},
		{stranger, "/buy/members", "X-User: ann", 302}, // the site's approval is no admission
	} {
		if got := s.statusFor(c.from, c.path, c.header); got != c.want {
			s.t.Errorf("%s from %s with %q: %d, want %d", c.path, c.from, c.header, got, c.want)
		}
	}
}

// statusFor returns the status of a GET from a loopback address. header is "Name: value", or "".
func (s setup) statusFor(from, path, header string) int {
	r, err := http.NewRequest("GET", "http://"+s.address+path, nil)
	if err != nil {
		s.t.Fatal(err)
	}
	if name, value, ok := strings.Cut(header, ": "); ok {
		r.Header.Set(name, value)
	}
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(from)}}
	response, err := (&http.Transport{DialContext: dialer.DialContext, DisableKeepAlives: true}).RoundTrip(r)
	if err != nil {
		s.t.Fatal(err)
	}
	defer response.Body.Close()
	return response.StatusCode
}

// saveCertificate saves that of package httptest.
func (s setup) saveCertificate() {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	key, err := x509.MarshalPKCS8PrivateKey(server.TLS.Certificates[0].PrivateKey)
	if err != nil {
		s.t.Fatal(err)
	}
	s.save("fullchain.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})))
	s.save("privkey.pem", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
}
