// Code generated from transport/client/gate by go generate. DO NOT EDIT.

package gate

import (
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// VisitorAddress returns the IP address of a request's visitor: that of the peer or, if the peer is one of Config.TrustedProxies, the
// last address in X-Forwarded-For that is not. A peer on a Unix socket counts as 127.0.0.1.
func (g *Gate) VisitorAddress(r *http.Request) netip.Addr {
	address, _ := g.lastSender(r)
	return address
}

// HidesVisitor reports whether a request has come through a proxy with a private address that is not one of Config.TrustedProxies. No
// network's share would bound such visitors, so they cannot join the queue.
func (g *Gate) HidesVisitor(r *http.Request) bool {
	address, relayed := g.lastSender(r)
	return relayed && (address.IsLoopback() || address.IsPrivate() || address.IsLinkLocalUnicast())
}

// noteProxy warns, once, of a proxy that is not trusted. All visitors of a public one, such as a CDN, have one network's share.
func (g *Gate) noteProxy(r *http.Request) {
	if address, relayed := g.lastSender(r); relayed {
		g.proxyWarning.Do(func() {
			g.config.Logger.Warn("usher: a request came through an untrusted proxy, or claims so: if it is yours, add it to the trusted proxies", "proxy", address)
		})
	}
}

// lastSender returns the furthest address that trusted proxies vouch for. relayed is true if the headers claim a sender beyond it.
func (g *Gate) lastSender(r *http.Request) (address netip.Addr, relayed bool) {
	address = peerOf(r)
	forwarded := r.Header["X-Forwarded-For"]
	if forwarded == nil {
		return address, r.Header["Forwarded"] != nil || r.Header["Via"] != nil || r.Header["X-Real-Ip"] != nil
	}

	// Each proxy has appended the address of its own peer.
	entries := strings.Split(strings.Join(forwarded, ","), ",")
	for _, entry := range slices.Backward(entries) {
		sender := parseAddress(strings.TrimSpace(entry))
		if !g.trusts(address) || !sender.IsValid() {
			return address, true
		}
		address = sender
	}
	return address, false
}

func peerOf(r *http.Request) netip.Addr {
	address := parseAddress(r.RemoteAddr)
	if !address.IsValid() {
		return netip.AddrFrom4([4]byte{127, 0, 0, 1})
	}
	return address
}

// TrustsPeer reports whether a request has come straight from one of Config.TrustedProxies.
func (g *Gate) TrustsPeer(r *http.Request) bool { return g.trusts(peerOf(r)) }

func (g *Gate) trusts(address netip.Addr) bool {
	return slices.ContainsFunc(g.config.TrustedProxies, func(network netip.Prefix) bool { return network.Contains(address) })
}

// parseAddress accepts an optional port, and returns an invalid address for other text.
func parseAddress(text string) netip.Addr {
	host := text
	if strings.Count(text, ":") == 1 || strings.Contains(text, "]:") {
		host = text[:strings.LastIndex(text, ":")]
	}
	address, _ := netip.ParseAddr(strings.Trim(host, "[]"))
	return address.Unmap().WithZone("")
}

// isHTTPS believes the headers of any peer, because a forged scheme spoils only the forger's own redirects and cookies.
func isHTTPS(r *http.Request) bool {
	return r.TLS != nil || strings.HasPrefix(r.Header.Get("X-Forwarded-Proto"), "https") || strings.HasPrefix(r.Header.Get(nginxHeader), "https ")
}

func schemeOf(r *http.Request) string {
	if isHTTPS(r) {
		return "https"
	}
	return "http"
}

// originOf returns the site's origin. Redirects begin with it, because a browser would take the path //buy for a host, and Traefik
// resolves a relative redirect against the gate's own address.
func originOf(r *http.Request) string { return schemeOf(r) + "://" + r.Host }
