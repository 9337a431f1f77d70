package proxy

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"testing"
)

var proxies = []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("fd00::/8")}

// request has headers as "Name: value" lines.
func request(peer string, lines ...string) *http.Request {
	r := &http.Request{RemoteAddr: peer, Host: "127.0.0.1:9090", Header: http.Header{}}
	for _, line := range lines {
		name, value, _ := strings.Cut(line, ": ")
		r.Header.Add(name, value)
	}
	return r
}

// peerName is the address of a listener that has a type of its own for them.
type peerName string

func (peerName) Network() string  { return "tcp" }
func (p peerName) String() string { return string(p) }

func tcpPeer(r *http.Request) net.Addr {
	peer, _ := netip.ParseAddrPort(r.RemoteAddr)
	return net.TCPAddrFromAddrPort(peer)
}

func peerOf(s string) net.Addr {
	if a, err := netip.ParseAddrPort(s); err == nil {
		return net.TCPAddrFromAddrPort(a)
	}
	return &net.UnixAddr{Name: s, Net: "unix"}
}

func TestOf(t *testing.T) {
	const proxy, client = "10.1.2.3:443", "203.0.113.9:50000"
	for _, c := range []struct {
		peer    string
		headers []string
		want    string
		known   bool
	}{
		{client, nil, "203.0.113.9", true},
		{"[::ffff:203.0.113.9]:50000", nil, "203.0.113.9", true},
		{"[fe80::1%eth0]:50000", nil, "fe80::1", true},
		{"@", nil, "127.0.0.1", true},
		{"203.0.113.9", nil, "203.0.113.9", true},
		{"", []string{"X-Forwarded-For: 203.0.113.9"}, "127.0.0.1", false},

		// From a peer that is not trusted nothing is believed. A public one is its own network, and a private one hides its clients.
		{client, []string{"X-Forwarded-For: 198.51.100.1"}, "203.0.113.9", true},
		{client, []string{"Forwarded: for=198.51.100.1"}, "203.0.113.9", true},
		{client, []string{"X-Real-IP: 198.51.100.1"}, "203.0.113.9", true},
		{client, []string{"Via: 1.1 cache"}, "203.0.113.9", true},
		{client, []string{"X-Forwarded-For: "}, "203.0.113.9", true},

		{"192.168.0.2:1", nil, "192.168.0.2", true},
		{"192.168.0.2:1", []string{"Via: 1.1 cache"}, "192.168.0.2", false},
		{"127.0.0.1:1", []string{"X-Forwarded-For: 203.0.113.9"}, "127.0.0.1", false},

		{proxy, nil, "10.1.2.3", true},
		{proxy, []string{"X-Forwarded-For: 192.168.0.2"}, "192.168.0.2", true},
		{proxy, []string{"X-Forwarded-For: 203.0.113.9, 192.168.0.2"}, "192.168.0.2", false},
		{proxy, []string{"X-Forwarded-For: 203.0.113.9"}, "203.0.113.9", true},
		{proxy, []string{"X-Forwarded-For: 127.0.0.1, 203.0.113.9, 10.7.7.7"}, "203.0.113.9", true},
		{proxy, []string{"X-Forwarded-For: 127.0.0.1,203.0.113.9 ,, ,"}, "203.0.113.9", true},
		{proxy, []string{"X-Forwarded-For: 127.0.0.1", "X-Forwarded-For: 203.0.113.9", "X-Forwarded-For: 10.7.7.7, 10.8.8.8"}, "203.0.113.9", true},
		{proxy, []string{"X-Forwarded-For: 10.7.7.7, 10.8.8.8"}, "10.7.7.7", true}, // a client among the proxies
		{proxy, []string{"X-Forwarded-For: 198.51.100.1, unknown, 10.8.8.8"}, "10.8.8.8", false},
		{proxy, []string{"X-Forwarded-For: 198.51.100.1, nonsense"}, "10.1.2.3", false},
		{proxy, []string{"X-Forwarded-For: nonsense, 198.51.100.1"}, "198.51.100.1", true},
		{proxy, []string{"X-Forwarded-For: 203.0.113.9:4711"}, "203.0.113.9", true},
		{proxy, []string{"X-Forwarded-For: [2001:db8::1]:4711"}, "2001:db8::1", true},
		{proxy, []string{"X-Forwarded-For: [2001:db8::1]"}, "2001:db8::1", true},
		{proxy, []string{"X-Forwarded-For: ::ffff:203.0.113.9"}, "203.0.113.9", true},
		{"[fd00::2]:443", []string{"X-Forwarded-For: 2001:db8::1, fd12::1"}, "2001:db8::1", true},

		{proxy, []string{"Forwarded: for=198.51.100.1, for=203.0.113.9;proto=https;by=10.0.0.1"}, "203.0.113.9", true},
		{proxy, []string{`Forwarded: proto=https; For="[2001:db8::1]:4711"`}, "2001:db8::1", true},
		{proxy, []string{"Forwarded: for=_hidden"}, "10.1.2.3", false},
		{proxy, []string{"Forwarded: proto=https"}, "10.1.2.3", false},
		{proxy, []string{"Forwarded: for=198.51.100.1;for=203.0.113.9"}, "10.1.2.3", false},
		{proxy, []string{`Forwarded: for=203.0.113.9;host="a,for=127.0.0.1"`}, "10.1.2.3", false},
		{proxy, []string{`Forwarded: for=203.0.113.9;host="a,for=127.0.0.1;x=\""`}, "10.1.2.3", false},
		{proxy, []string{`Forwarded: for="`, "Forwarded: for=203.0.113.9"}, "203.0.113.9", true},
		// Most proxies write X-Forwarded-For, and pass on what a client sent as Forwarded.
		{proxy, []string{"Forwarded: for=127.0.0.1", "X-Forwarded-For: 203.0.113.9"}, "203.0.113.9", true},
	} {
		r := request(c.peer, c.headers...)
		if got, known := ClientAddr(r, proxies); got.String() != c.want || known != c.known {
			t.Errorf("%s %q: %v %v, want %v %v", c.peer, c.headers, got, known, c.want, c.known)
		}
		for _, peer := range []net.Addr{peerOf(c.peer), peerName(c.peer)} {
			if got, known := ClientAddrOfPeer(peer, r.Header.Values, proxies); got.String() != c.want || known != c.known {
				t.Errorf("%T %s %q: %v %v, want %v %v", peer, c.peer, c.headers, got, known, c.want, c.known)
			}
		}
	}
}

func TestLocal(t *testing.T) {
	for _, c := range []struct {
		peer, host string
		headers    []string
		want       bool
	}{
		{"127.0.0.1:5000", "127.0.0.1:9090", nil, true},
		{"[::1]:5000", "[::1]:9090", nil, true},
		{"[::1]:5000", "[::1]", nil, true},
		{"127.0.0.1:5000", "Localhost:9090", nil, true},
		{"192.0.2.7:5000", "192.0.2.7:9090", nil, true}, // the machine's own address
		{"192.0.2.8:5000", "192.0.2.7:9090", nil, false},
		{"127.0.0.1:5000", "shop.example:9090", nil, false}, // a page whose name leads here
		{"127.0.0.1:5000", "", nil, false},
		{"127.0.0.1:5000", hostname() + ":9090", nil, hostname() != ""},
		{"192.0.2.8:5000", hostname() + ":9090", nil, false},
		{"127.0.0.1:5000", "127.0.0.1:9090", []string{"X-Forwarded-For: 127.0.0.1"}, false},
		{"@", "127.0.0.1:9090", nil, false},
		{"127.0.0.1:0", "127.0.0.1:9090", nil, false}, // as usher protect passes on a visitor
		{"127.0.0.1:5000", "localhost.example", nil, false},
	} {
		r := request(c.peer, c.headers...)
		r.Host = c.host
		r = r.WithContext(context.WithValue(context.Background(), http.LocalAddrContextKey, peerOf("192.0.2.7:9090")))
		if got := IsLocal(r); got != c.want {
			t.Errorf("%s at %q with %q: %v", c.peer, c.host, c.headers, got)
		}
	}
}

// FuzzOf checks that no header makes it panic, and that what a client writes before the entry of the last proxy never counts.
func FuzzOf(f *testing.F) {
	f.Add("127.0.0.1, [::1]:80, x", `for="[::1]:80;host=\"`)
	f.Add(`a"`, `for=1.2.3.4;by="`)
	f.Fuzz(func(t *testing.T, forwardedFor, forwarded string) {
		want := netip.MustParseAddr("203.0.113.9")
		for _, r := range []*http.Request{
			{Header: http.Header{"X-Forwarded-For": {forwardedFor + ", 203.0.113.9"}, "Forwarded": {forwarded}}},
			{Header: http.Header{"Forwarded": {forwarded + ", for=203.0.113.9"}}},
		} {
			r.RemoteAddr = "10.1.2.3:443"
			if got, known := ClientAddr(r, proxies); got != want || !known {
				t.Errorf("%q: %v %v", r.Header, got, known)
			}
		}
		r := &http.Request{RemoteAddr: "10.1.2.3:443", Header: http.Header{"X-Forwarded-For": {forwardedFor}}}
		if got, _ := ClientAddr(r, proxies); !got.IsValid() {
			t.Errorf("%q: no address", forwardedFor)
		}
		r.Header = http.Header{"Forwarded": {forwarded}}
		if got, _ := ClientAddr(r, proxies); !got.IsValid() {
			t.Errorf("%q: no address", forwarded)
		}
	})
}

func BenchmarkOf(b *testing.B) {
	direct := request("203.0.113.9:50000", "Accept: */*", "Content-Type: application/json", "User-Agent: shop", "Idempotency-Key: 1")
	proxied := request("10.1.2.3:443", "Accept: */*", "Content-Type: application/json", "User-Agent: shop", "X-Forwarded-For: 203.0.113.9")
	for name, r := range map[string]*http.Request{"direct": direct, "proxied": proxied} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				ClientAddr(r, proxies)
			}
		})
		b.Run(name+"/peer", func(b *testing.B) {
			peer := tcpPeer(r)
			b.ReportAllocs()
			for b.Loop() {
				ClientAddrOfPeer(peer, r.Header.Values, proxies)
			}
		})
	}
}

// Each load balancer appends to the header that the client has sent.
func TestCloudLoadBalancers(t *testing.T) {
	const client, frontend = "203.0.113.9", "198.51.100.7"
	google := append([]netip.Prefix{netip.MustParsePrefix("35.191.0.0/16"), netip.MustParsePrefix("130.211.0.0/22")}, proxies...)
	listed := append([]netip.Prefix{netip.MustParsePrefix(frontend + "/32")}, google...)
	for name, c := range map[string]struct {
		trusted              []netip.Prefix
		peer, appended, want string
	}{
		"Google":                      {google, "35.191.3.4:1", client + "," + frontend, client},
		"Google's other network":      {google, "130.211.3.4:1", client + "," + frontend, client},
		"Google, then an ingress":     {google, "10.1.2.3:1", client + "," + frontend + ", 35.191.3.4", client},
		"Google, frontend listed":     {listed, "35.191.3.4:1", client + "," + frontend, client},
		"Google, regional":            {listed, "10.1.2.3:1", client + "," + frontend, client},
		"Google, regional, no list":   {google, "10.1.2.3:1", client + "," + frontend, frontend},
		"Google, not trusted":         {proxies, "35.191.3.4:1", client + "," + frontend, "35.191.3.4"},
		"AWS":                         {google, "10.1.2.3:1", client, client},
		"AWS, with the client's port": {google, "10.1.2.3:1", client + ":8080", client},
		"AWS, IPv6 with the port":     {google, "10.1.2.3:1", "[2001:db8::1]:8080", "2001:db8::1"},
	} {
		for _, forged := range []string{"", "192.0.2.1,", "192.0.2.1, 192.0.2.2, 35.191.0.1,", "nonsense,"} {
			if got, _ := ClientAddr(request(c.peer, "X-Forwarded-For: "+forged+c.appended, "Via: 1.1 google"), c.trusted); got.String() != c.want {
				t.Errorf("%s, after %q: %v, want %s", name, forged, got, c.want)
			}
		}
	}
	if got, known := ClientAddr(request("35.191.3.4:1", "X-Forwarded-For: "+client), google); got.String() != client || !known {
		t.Errorf("with a custom header that has only the client: %v, %v", got, known)
	}
}
