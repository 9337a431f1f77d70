package transport

import (
	"net"
	"strconv"
	"strings"
	"sync/atomic"
)

// A server can have two public listeners: the main listener, and an API-only listener for clients that make many short calls. This
// file works out the origin (scheme, host and port) at which a client of either listener finds the other.

// listenerAddresses holds the addresses of the main listener and of the API-only listener, so that each can refer clients to the other.
// An address is nil while its listener is not served.
type listenerAddresses struct {
	main, api atomic.Pointer[net.TCPAddr]
	secure    bool // both listeners speak HTTPS
	// lastMain caches the latest result of mainFor, which each call on the API-only listener needs.
	lastMain atomic.Pointer[cachedOrigin]
}

// cachedOrigin is a result of mainFor, with the host and the addresses that it was computed from.
type cachedOrigin struct {
	host, origin string
	api, main    *net.TCPAddr
}

// isFor reports whether the origin was computed from this host and these addresses.
func (c *cachedOrigin) isFor(host string, api, main *net.TCPAddr) bool {
	return c.host == host && c.api == api && c.main == main
}

// tcpAddr returns a listener's address, or nil if it is not a TCP listener.
func tcpAddr(l net.Listener) *net.TCPAddr {
	a, _ := l.Addr().(*net.TCPAddr)
	return a
}

// mainFor returns the origin of the main listener, for a client that has reached the API-only listener under the name host. It returns ""
// if the client did not come directly, since the port at which it could reach the main listener is then unknown.
func (a *listenerAddresses) mainFor(host string) string {
	cached := a.lastMain.Load()
	api := a.api.Load()
	main := a.main.Load()
	if cached != nil && cached.isFor(host, api, main) {
		return cached.origin
	}
	host = strings.Clone(host) // do not keep the request's other headers alive
	cached = &cachedOrigin{host: host, origin: a.originOfOther(host, api, main), api: api, main: main}
	a.lastMain.Store(cached)
	return cached.origin
}

// readsFor returns the origin of the API-only listener, for a client that has reached the main listener under the name host. It returns
// "" if the client did not come directly, or if some clients of the main listener cannot reach the API-only listener.
func (a *listenerAddresses) readsFor(host string) string {
	main := a.main.Load()
	api := a.api.Load()
	if main == nil || api == nil {
		return ""
	}
	equallyReachable := api.IP.IsUnspecified() || api.IP.Equal(main.IP)
	if !equallyReachable {
		return ""
	}
	return a.originOfOther(host, main, api)
}

// originOfOther turns the host under which a client has reached one listener into the origin of the other listener, by replacing the
// port. It returns "" if host does not end with the port of the reached listener, as behind a proxy.
func (a *listenerAddresses) originOfOther(host string, reached, other *net.TCPAddr) string {
	if reached == nil || other == nil {
		return ""
	}
	name, cameDirectly := strings.CutSuffix(host, ":"+strconv.Itoa(reached.Port))
	if !cameDirectly {
		return ""
	}
	scheme := "http"
	if a.secure {
		scheme = "https"
	}
	return canonicalOrigin(scheme + "://" + name + ":" + strconv.Itoa(other.Port)) // the form in which browsers send an origin
}
