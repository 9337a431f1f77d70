package transport

import (
	"net"
	"strconv"
	"strings"
	"sync/atomic"
)

// listenerAddresses lets the main listener and the API-only listener refer clients to each other. An address is nil while its
// listener is not served.
type listenerAddresses struct {
	main, api atomic.Pointer[net.TCPAddr]
	secure    bool
	// lastMain caches mainFor, which each call on the API-only listener needs.
	lastMain atomic.Pointer[cachedOrigin]
}

type cachedOrigin struct {
	host, origin string
	api, main    *net.TCPAddr
}

func (c *cachedOrigin) isFor(host string, api, main *net.TCPAddr) bool {
	return c.host == host && c.api == api && c.main == main
}

func tcpAddr(l net.Listener) *net.TCPAddr {
	a, _ := l.Addr().(*net.TCPAddr)
	return a
}

// mainFor returns the main listener's origin, for a client of the API-only listener. It returns "" if the client did not come
// directly, since its port for the main listener is then unknown.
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

// readsFor returns the API-only listener's origin, for a client of the main listener. It returns "" if the client did not come
// directly, or if some such clients cannot reach that origin.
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

// originOfOther returns "" if host does not end with the port of the reached listener, as behind a proxy.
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
