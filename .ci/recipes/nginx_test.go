package recipes

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"

	"github.com/gorilla/websocket"

	"github.com/usherhq/usher/proptest/process"
)

const (
	domain   = "tickets.example.com"
	seatsURL = "/v1/events/" + event + "/seats"
)

// nginxConf stands in for a distribution's main file.
const nginxConf = "user nobody nogroup; pid /run/nginx.pid; error_log stderr; events {} http { access_log off; include /etc/nginx/conf.d/*.conf; }\n"

// makeCertificate follows the recipe for a CA of one's own, and leaves fullchain.pem and privkey.pem, which the machine trusts.
func (m *machine) makeCertificate() {
	m.t.Helper()
	m.run(recipe(m.t, serverPage, "With your own certificate", 2)[1])
	m.run("cp certs/" + domain + ".pem fullchain.pem; cp certs/" + domain + "-key.pem privkey.pem")
	m.env = append(m.env, "CURL_CA_BUNDLE=/srv/work/ca/ca.pem")
	m.resolve(m.address, domain)
}

// browser calls a machine's port 443 from another address.
type browser struct {
	t    *testing.T
	tls  *tls.Config
	dial func(context.Context, string, string) (net.Conn, error)
	http *http.Client
}

// startNginx runs nginx with a configuration, and returns a browser that visits it.
func (m *machine) startNginx(config string) *browser {
	m.t.Helper()
	m.makeCertificate()
	m.write("/etc/nginx/nginx.conf", nginxConf)
	m.write("/etc/nginx/conf.d/usher.conf", config)
	m.run("cp fullchain.pem privkey.pem /etc/nginx; mkdir -p /var/lib/nginx /var/log/nginx; nginx -t")
	m.start("nginx -g 'daemon off;'")
	m.await("curl -s -o /dev/null https://" + domain)

	b := &browser{t: m.t, tls: &tls.Config{RootCAs: x509.NewCertPool()}}
	b.tls.RootCAs.AppendCertsFromPEM([]byte(m.run("cat ca/ca.pem")))
	b.dial = func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", m.address+":443")
	}
	b.http = &http.Client{Transport: &http.Transport{TLSClientConfig: b.tls, DialContext: b.dial, DisableCompression: true}}
	m.t.Cleanup(b.http.CloseIdleConnections)
	return b
}

type response struct {
	*http.Response
	text string
}

// call sends a request, such as "GET /v1/events", with headers such as "Accept: text/csv".
func (b *browser) call(request, body string, headers ...string) response {
	method, path, _ := strings.Cut(request, " ")
	r := must(http.NewRequest(method, "https://"+domain+path, strings.NewReader(body)))
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		r.Header.Set(name, value)
	}
	res, err := b.http.Do(r)
	if err != nil {
		return response{&http.Response{}, err.Error()}
	}
	defer res.Body.Close()
	text, _ := io.ReadAll(res.Body) // callers notice a short body
	return response{res, string(text)}
}

func (b *browser) expect(status int, request, body string, headers ...string) response {
	b.t.Helper()
	res := b.call(request, body, headers...)
	if res.StatusCode != status {
		b.t.Fatalf("%s: status %d, want %d: %.500s", request, res.StatusCode, status, res.text)
	}
	return res
}

// cached repeats a request until the cache serves it.
func (b *browser) cached(request string, headers ...string) (res response) {
	b.t.Helper()
	process.Eventually(b.t, func() error {
		res = b.expect(200, request, "", headers...)
		return process.Unless(res.Header.Get("Usher-Cache") == "HIT", "%s is not cached: %v", request, res.Header)
	})
	return res
}

// checkProxy checks what each proxy must do, and returns the header with an admin's key.
func checkProxy(t *testing.T, m *machine, b *browser, visitor string) (admin string) {
	m.run("usher key create --name ops --role admin --out ops.key")
	admin = "Authorization: Bearer " + strings.TrimSpace(m.run("cat ops.key"))
	b.expect(200, "GET /", "")
	b.expect(401, "GET /v1/feed", "")

	b.expect(201, "POST /v1/keys", `{"name":"web","role":"shop"}`, admin, "X-Forwarded-For: 203.0.113.7", "Forwarded: for=203.0.113.8")
	if audit := b.expect(200, "GET /v1/audit", "", admin).text; !strings.Contains(audit, visitor) || strings.Contains(audit, "203.0.113.") {
		t.Errorf("the audit log must have the address %s, and no forged one: %s", visitor, audit)
	}

	// A body of the largest size that Usher takes must reach it.
	if res := b.call("PUT /v1/charts/large", strings.Repeat(" ", 32<<20), admin); !strings.Contains(res.Header.Get("Content-Type"), "json") {
		t.Errorf("nginx responds itself: %.300s", res.text)
	}

	dialer := websocket.Dialer{TLSClientConfig: b.tls, NetDialContext: b.dial}
	ws, _, err := dialer.Dial("wss://"+domain+"/v1/live", http.Header{"Origin": {"https://" + domain}})
	if err != nil {
		t.Fatal(err)
	}
	defer ws.Close()
	if err := ws.WriteJSON(map[string]any{"id": 1, "subscribe": map[string]string{"event_id": event}}); err != nil {
		t.Fatal(err)
	}
	if _, frame, err := ws.ReadMessage(); err != nil || !strings.Contains(string(frame), event) {
		t.Errorf("%s, %v", frame, err)
	}
	return admin
}

func TestNginxProxy(t *testing.T) {
	net := newNetwork(t)
	m := net.boot("shop")
	steps := recipe(t, serverPage, "Behind a proxy", 2)
	m.serve(steps[0])
	m.openSale("usher")
	checkProxy(t, m, m.startNginx(steps[1]), net.visitor())
}

func TestNginxCache(t *testing.T) {
	net := newNetwork(t)
	m := net.boot("shop")
	steps := recipe(t, serverPage, "Cached reads", 2)
	serve, rest := firstLine(steps[1])
	m.serve("USHER_ALLOWED_ORIGIN=https://a.example,https://b.example " + serve)
	m.openSale("usher")
	b := m.startNginx(steps[0])
	reload, try := firstLine(rest)
	m.run(reload)
	m.await(try, "HIT")
	admin := checkProxy(t, m, b, net.visitor())

	// All that a page reads, with or without a token.
	chartSum := func(event response) string {
		return decode[struct {
			Sum string `json:"chart_sha256"`
		}](t, event.text).Sum
	}
	sum := chartSum(b.expect(200, "GET /v1/events/"+event, ""))
	b.expect(200, "GET /v1/events?limit=100", "")
	b.cached("GET /v1/charts/hall?format=compact&sha256=" + sum)
	b.cached("GET /v1/events/" + event + "/heat")
	b.cached("GET "+seatsURL+"?format=packed", admin)

	// Staff never get the visitors' copy of an event, nor one of their own.
	for range 2 {
		b.cached("GET /v1/events/" + event)
		if got := b.expect(200, "GET /v1/events/"+event, "", admin).Header.Get("Usher-Cache"); got != "MISS" {
			t.Errorf("staff read the event with Usher-Cache: %s", got)
		}
	}

	// What only staff may see is not stored for the next caller.
	m.run("usher chart import hall.csv --chart-id secret --key-file ops.key")
	m.run("usher event create --chart-id secret --venue-id hall --event-date 2030-06-01 --unpublished --key-file ops.key")
	const secret = "GET /v1/events/hall:2030-06-01"
	chart := "GET /v1/charts/secret?sha256=" + chartSum(b.expect(200, secret, "", admin))
	for _, request := range []string{secret, secret + "/seats", secret + "/seats?format=packed", secret + "/heat", "GET /v1/charts/secret", chart} {
		b.expect(200, request, "", admin)
		b.expect(404, request, "")
		b.expect(200, request, "", admin)
	}
	if staff, all := b.expect(200, "GET /v1/events", "", admin), b.expect(200, "GET /v1/events", ""); !strings.Contains(staff.text, "secret") || strings.Contains(all.text, "secret") {
		t.Errorf("staff see %s\nvisitors see %s", staff.text, all.text)
	}

	// Each client gets a response that it can read.
	for _, origin := range []string{"https://a.example", "https://b.example"} {
		if got := b.cached("GET "+seatsURL+"?format=json", "Origin: "+origin).Header.Get("Access-Control-Allow-Origin"); got != "*" {
			t.Errorf("a page of %s gets the response for %q", origin, got)
		}
	}
	packed := b.expect(200, "GET "+seatsURL+"?format=packed", "").Header.Get("Content-Type")
	for _, media := range []string{packed, "application/json"} {
		if got := b.expect(200, "GET "+seatsURL, "", "Accept: "+media).Header.Get("Content-Type"); got != media {
			t.Errorf("a client that accepts %s gets %s", media, got)
		}
	}
}

// Requests for a response that may not be stored must not wait for each other. The upstream responds only once the whole crowd
// has arrived.
func TestNginxCacheLetsCrowdsThrough(t *testing.T) {
	const crowd = 20
	n := newNetwork(t)
	m := n.boot("shop")
	arrived := make(chan http.Header, crowd)
	respond := make(chan struct{})
	upstream := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/" {
			arrived <- r.Header
			<-respond
		}
		w.Header().Set("Cache-Control", "no-cache")
	}))
	upstream.Listener = must(net.Listen("tcp", n.visitor()+":0"))
	upstream.Start()
	t.Cleanup(upstream.Close)
	t.Cleanup(func() { close(respond) })
	at := upstream.Listener.Addr().String()
	// By default a lock gives up after 5 s. Without that, a crowd that has to wait never arrives.
	b := m.startNginx("proxy_cache_lock_timeout 1h; proxy_cache_lock_age 1h;\n" + with(t, recipe(t, serverPage, "Cached reads", 2)[0], "127.0.0.1:8080", at, "127.0.0.1:8081", at))

	for _, path := range []string{"/v1/events?limit=100", "/v1/events/" + event, "/v1/charts/hall", seatsURL + "?consistency=linearizable"} {
		var calls sync.WaitGroup
		for range crowd {
			calls.Go(func() { b.call("GET "+path, "", "X-Forwarded-For: 203.0.113.7", "Forwarded: for=203.0.113.8") })
		}
		process.Eventually(t, func() error {
			return process.Unless(len(arrived) == crowd, "%d of %d requests for %s have arrived", len(arrived), crowd, path)
		})
		for range crowd {
			h := <-arrived
			if got := fmt.Sprint(h["X-Forwarded-For"], h["Forwarded"]); got != "["+n.visitor()+"] []" {
				t.Fatalf("%s arrives with the forwarding headers %s", path, got)
			}
			respond <- struct{}{}
		}
		calls.Wait()
	}
}
