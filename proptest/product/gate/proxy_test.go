//go:build slow

package gate

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/testkit"
)

func TestSiteGetsNoForgedHeader(t *testing.T) {
	t.Parallel()
	always := []string{"X_Forwarded_For", "X.Forwarded.Host", "x_real_ip", "X-Real-Ip", "X-Forwarded-Host", "X-Original-Url", "X_Original_URL", "X-Rewrite-Url", "Forwarded", "Proxy"}
	unlessTrusted := []string{"X-Forwarded-Prefix", "X-Forwarded-Port", "X-Forwarded-Ssl", "Cf-Connecting-Ip", "True-Client-Ip"}
	for _, c := range []struct {
		flags   []string
		want    string // the address and the scheme
		trusted bool
	}{
		{nil, "127.0.0.1 http", false},
		{[]string{"--https-by-proxy"}, "127.0.0.1 https", false},
		{[]string{"--trusted-proxy", "127.0.0.1"}, "203.0.113.7 https", true},
	} {
		g := startEmbedded(t, append(c.flags, "--guard", "/buy")...)
		eve := newBrowser(t, g.URL).with("X-Forwarded-For", "203.0.113.7", "X-Forwarded-Proto", "https", "X_Own_Header", "kept")
		for _, name := range always {
			equal(t, name, strings.Contains(fmt.Sprint(eve.with(name, "forged").headersAtSite("GET")), "forged"), false)
		}
		for _, name := range unlessTrusted {
			equal(t, name, eve.with(name, "sent").headersAtSite("GET").Get(name) == "sent", c.trusted)
		}
		seen := eve.headersAtSite("GET")
		equal(t, "the visitor", seen.Get("X-Forwarded-For")+" "+seen.Get("X-Forwarded-Proto"), c.want)
		equal(t, "X-Real-IP", seen.Get("X-Real-Ip"), seen.Get("X-Forwarded-For"))
		equal(t, "the host", seen.Get("Host"), process.HostOf(g.URL))
		equal(t, "another header", seen.Get("X_Own_Header"), "kept")
		equal(t, "a guessed type", eve.get("/who").Header.Get("Content-Type"), "")
	}
}

func TestRedirectToTheSitesPortLeadsToTheGate(t *testing.T) {
	t.Parallel()
	ada := newBrowser(t, startEmbedded(t).URL).at("shop.test")
	equal(t, "the address", ada.get("/folder").Request.URL.String(), ada.origin+"/folder/")
}

func TestOnlyWebsocketsAreTunnels(t *testing.T) {
	t.Parallel()
	ada := newBrowser(t, startEmbedded(t).URL)
	ada.reaches("/buy")
	equal(t, "CONNECT", ada.send("CONNECT", "/buy", "").StatusCode, http.StatusNotImplemented)
	for _, protocol := range []string{"h2c", "websocket, h2c", "TLS/1.2", "é"} {
		equal(t, protocol, ada.with("Connection", "Upgrade", "Upgrade", protocol).headersAtSite("GET").Get("Upgrade"), "")
	}
}

func TestConnectionsToTheSiteAreReused(t *testing.T) {
	t.Parallel()
	ada := newBrowser(t, startEmbedded(t, "--guard", "/buy").URL)
	for _, method := range []string{"GET", "POST"} {
		peers := map[string]bool{}
		for range 100 {
			peers[ada.headersAtSite(method).Get("Peer")] = true
		}
		equal(t, fmt.Sprint(len(peers), " connections for ", method), len(peers) < 20, true)
	}
}

// The site's close crosses each request that comes after its timeout.
func TestSiteThatClosesIdleConnections(t *testing.T) {
	t.Parallel()
	const timeout = 600 * time.Millisecond
	listener := testkit.Listen(t)
	t.Cleanup(func() { listener.Close() })
	expired := make(chan struct{}, 100) // has an element for each connection that is closed or past its timeout
	serve := func(conn net.Conn) {
		defer conn.Close()
		requests := bufio.NewReader(conn)
		r, err := http.ReadRequest(requests)
		if err != nil {
			return
		}
		_, _ = io.Copy(io.Discard, r.Body) // the test notices a failure
		fmt.Fprint(conn, "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nshop")
		time.AfterFunc(timeout, func() { expired <- struct{}{} })
		_, _ = requests.ReadByte() // the next request, or the gate's close
	}
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go serve(conn)
		}
	}()

	g := Protect(t, process.FreeAddress(t), Embedded(t, "--site", "http://"+listener.Addr().String(), "--guard", "/buy")...)
	ada := newBrowser(t, g.URL)
	for _, method := range []string{"GET", "GET", "POST", "POST", "DELETE"} {
		equal(t, method, ada.send(method, "/about", map[string]string{"POST": "pay=1"}[method]).text, "shop")
		<-expired
	}
}

func TestOwnPagesMayFrameTheQueue(t *testing.T) {
	t.Parallel()
	policy := newBrowser(t, startEmbedded(t).URL).get("/.usher/queue/").Header.Get("Content-Security-Policy")
	equal(t, policy, strings.Contains(policy, "frame-ancestors 'self';"), true)
}
