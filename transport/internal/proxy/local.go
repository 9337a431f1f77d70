package proxy

import (
	"net"
	"net/http"
	"net/netip"
	"os"
	"strings"
	"sync"
)

type Arrival struct {
	Peer, Own netip.AddrPort // the two ends of the TCP connection; invalid if unknown
	Unix      bool
	Host      string
	HTTP10    bool
}

// IsLocal reports whether a process on this machine sent the request directly. It is the only definition of "local": whatever the
// server allows for a trial rests on it.
//
// A proxy on this machine also connects from loopback. It gives itself away by a header, by the site's name in Host, or by
// HTTP/1.0, which is nginx's traditional default. A page whose name was pointed at this machine (DNS rebinding) has that name in
// Host.
func (a Arrival) IsLocal(header func(name string) []string) bool {
	if !a.fromThisMachine() || a.HTTP10 {
		return false
	}
	for _, name := range proxyHeaders {
		if header(name) != nil {
			return false
		}
	}
	return namesMachine(a.Host)
}

func (a Arrival) fromThisMachine() bool {
	if a.Unix {
		return true
	}
	if a.Peer.Port() == 0 { // no connection has that port: a middleware has put in the address of its own client
		return false
	}
	peer := plain(a.Peer.Addr())
	return peer.IsLoopback() || peer == plain(a.Own.Addr())
}

func IsLocal(r *http.Request) bool {
	return ArrivalOf(r).IsLocal(func(name string) []string { return r.Header[name] })
}

func ArrivalOf(r *http.Request) Arrival {
	own, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	a := ArrivalOn(nil, own, r.Host)
	a.Peer, _ = netip.ParseAddrPort(r.RemoteAddr)
	a.HTTP10 = r.Proto == "HTTP/1.0"
	return a
}

// ArrivalOn describes an HTTP/1.1 request. Either end may be nil.
func ArrivalOn(peer, own net.Addr, host string) Arrival {
	_, unix := own.(*net.UnixAddr)
	return Arrival{Peer: addrPort(peer), Own: addrPort(own), Unix: unix, Host: host}
}

func addrPort(a net.Addr) (end netip.AddrPort) {
	if tcp, ok := a.(*net.TCPAddr); ok {
		return tcp.AddrPort()
	}
	if a != nil { // an application's listener may have its own type of address
		end, _ = netip.ParseAddrPort(a.String())
	}
	return end
}

var hostname = sync.OnceValue(func() string {
	name, _ := os.Hostname() // without it, people use an address
	return name
})

// namesMachine accepts an address, localhost or this machine's name. DNS rebinding needs a domain that the attacker controls, so
// it cannot produce these.
func namesMachine(host string) bool {
	// net.SplitHostPort would allocate an error for a host without a port, and this runs for claims.
	if colon := strings.LastIndexByte(host, ':'); colon > strings.LastIndexByte(host, ']') {
		host = host[:colon]
	}
	if host == "" {
		return false
	}
	if strings.EqualFold(host, "localhost") || strings.EqualFold(host, hostname()) {
		return true
	}
	_, err := netip.ParseAddr(strings.Trim(host, "[]"))
	return err == nil
}
