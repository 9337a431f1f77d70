package transport

import (
	"net"
	"strconv"
	"strings"
	"sync/atomic"
)

// places has the addresses of the main and the API-only listener, so that each can refer clients to the other. An address is nil
// while its listener is not served.
type places struct {
	main, api atomic.Pointer[net.TCPAddr]
	secure    bool                     // both speak HTTPS
	last      atomic.Pointer[neighbor] // caches the result of mainFor, which each call on the API-only listener needs
}

// neighbor has the arguments and the result of places.beside.
type neighbor struct {
	host, origin string
	at, other    *net.TCPAddr
}

func tcpAddr(l net.Listener) *net.TCPAddr {
	a, _ := l.Addr().(*net.TCPAddr)
	return a
}

// mainFor returns the origin of the main listener, for a client that has reached the one for the API as host. It returns ""
// if the client did not come directly: then it knows neither port.
func (p *places) mainFor(host string) string {
	n := p.last.Load()
	api := p.api.Load()
	main := p.main.Load()
	if n == nil || n.host != host || n.at != api || n.other != main {
		host = strings.Clone(host)
		n = &neighbor{host, p.beside(host, api, main), api, main}
		p.last.Store(n)
	}
	return n.origin
}

// readsFor returns the origin of the API-only listener, for a client that has reached the main one as host. It returns
// "" if the client did not come directly, or if not all who reach the main listener can reach the other one.
func (p *places) readsFor(host string) string {
	main := p.main.Load()
	api := p.api.Load()
	if main == nil || api == nil || !api.IP.IsUnspecified() && !api.IP.Equal(main.IP) {
		return ""
	}
	return p.beside(host, main, api)
}

// beside returns the origin of the listener other, for a client that has reached at as host; "" if host lacks the port of at.
func (p *places) beside(host string, at, other *net.TCPAddr) string {
	if at == nil || other == nil || !strings.HasSuffix(host, ":"+strconv.Itoa(at.Port)) {
		return ""
	}
	scheme := "http"
	if p.secure {
		scheme = "https"
	}
	// The form in which browsers send an origin.
	return canonicalOrigin(scheme + "://" + host[:strings.LastIndexByte(host, ':')+1] + strconv.Itoa(other.Port))
}
