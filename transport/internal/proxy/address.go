// Package proxy recovers what proxies and middleware hide of a request: the client's address ([ClientAddr]) and the path below
// which Usher is served ([BasePath]). Anybody can forge headers, so only those of trusted proxies count.
package proxy

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"

	"github.com/usherhq/usher/engine/guest"
)

// ClientAddr returns the address by which the sender of a request is limited: the peer's or, if the peer is a trusted proxy, the last
// one in X-Forwarded-For that is not. Forwarded (RFC 7239) counts only if there is no X-Forwarded-For. Where the list cannot be read
// further, the address is that of the last proxy. A peer without an IP address, as on a Unix socket, counts as 127.0.0.1.
//
// known is false if the address is private, and the headers say that the request comes from further away: a proxy that is not trusted
// hides the client. A public address is always known, so no header takes a client out of its network's bounds.
func ClientAddr(r *http.Request, trusted []netip.Prefix) (addr netip.Addr, known bool) {
	return clientAddr(peerAddr(r.RemoteAddr), func(name string) []string { return r.Header[name] }, trusted)
}

// ClientAddrOfPeer is ClientAddr for a request that net/http has not read.
func ClientAddrOfPeer(peer net.Addr, header func(name string) []string, trusted []netip.Prefix) (addr netip.Addr, known bool) {
	addr = localhost
	if tcp, ok := peer.(*net.TCPAddr); ok && tcp != nil && tcp.IP != nil {
		addr = plain(tcp.AddrPort().Addr())
	} else if peer != nil { // an application's listener may have its own type of address
		addr = peerAddr(peer.String())
	}
	return clientAddr(addr, header, trusted)
}

func clientAddr(peer netip.Addr, header func(name string) []string, trusted []netip.Prefix) (addr netip.Addr, known bool) {
	if Within(trusted, peer) {
		addr, isOrigin := walk(peer, trusted, header("X-Forwarded-For"), header("Forwarded"))
		return addr, isOrigin || isPublic(addr)
	}
	return peer, isPublic(peer) || !slices.ContainsFunc(proxyHeaders[:], func(name string) bool { return header(name) != nil })
}

func isPublic(a netip.Addr) bool { return guest.NetworkOf(a).IsValid() }

var localhost = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// peerAddr parses [http.Request.RemoteAddr], from which a middleware may have removed the port.
func peerAddr(remote string) netip.Addr {
	if peer, err := netip.ParseAddrPort(remote); err == nil {
		return plain(peer.Addr())
	}
	if peer, ok := address(remote); ok {
		return peer
	}
	return localhost
}

var proxyHeaders = [...]string{"X-Forwarded-For", "Forwarded", "Via", "X-Real-Ip", "X-Forwarded-Proto", "X-Forwarded-Host"}

// AllegedAddr returns the first address in X-Forwarded-For, which anybody can forge. It is invalid if there is none.
func AllegedAddr(r *http.Request) netip.Addr {
	first, _, _ := strings.Cut(r.Header.Get("X-Forwarded-For"), ",")
	addr, _ := address(strings.Trim(first, " \t"))
	return addr
}

// googleFrontEnds are the networks from which Google's global and classic Application Load Balancers connect. They append two
// entries to X-Forwarded-For: the client's address, and their own public one.
// https://cloud.google.com/load-balancing/docs/https#x-forwarded-for_header
var googleFrontEnds = []netip.Prefix{netip.MustParsePrefix("35.191.0.0/16"), netip.MustParsePrefix("130.211.0.0/22")}

// walk finds the client's address behind the trusted proxy at addr. It reads the list from its end, because each proxy appends
// its own peer. isOrigin is false if the list goes on before the result.
func walk(addr netip.Addr, trusted []netip.Prefix, forwardedFor, forwarded []string) (_ netip.Addr, isOrigin bool) {
	list := backwardList{lines: forwarded}
	read := forwardedElement
	usesForwardedFor := len(forwardedFor) > 0
	if usesForwardedFor {
		list.lines = forwardedFor
		read = address
	}

	for {
		element := list.pop()

		// Skip a Google Front End's own address. An operator can configure it to list only the client, so the first element of
		// the list is never skipped.
		isFrontEnd := usesForwardedFor && Within(googleFrontEnds, addr)
		if isFrontEnd && !list.usedUp() {
			if _, ok := read(element); !ok {
				return addr, false
			}
			element = list.pop()
		}

		if element == "" {
			return addr, true // the list has ended, so the proxy itself has sent the request
		}
		peer, ok := read(element)
		if !ok {
			return addr, false
		}
		if !Within(trusted, peer) {
			return peer, list.pop() == ""
		}
		addr = peer
	}
}

// backwardList reads a comma-separated list, which may span several header lines, from its end.
type backwardList struct {
	lines  []string
	rest   string // the unread beginning of the current line
	inLine bool   // the current line has a further element, which may be empty
}

func (l *backwardList) usedUp() bool { return !l.inLine && len(l.lines) == 0 }

// pop returns "" if no element is left. Empty elements do not count (RFC 9110, 5.6.1.2).
func (l *backwardList) pop() string {
	for !l.usedUp() {
		if !l.inLine {
			last := len(l.lines) - 1
			l.rest = l.lines[last]
			l.lines = l.lines[:last]
		}
		comma := strings.LastIndexByte(l.rest, ',')
		element := strings.Trim(l.rest[comma+1:], " \t")
		l.rest = l.rest[:max(comma, 0)]
		l.inLine = comma >= 0
		if element != "" {
			return element
		}
	}
	return ""
}

// address reads an element of X-Forwarded-For. Some proxies add the port, and some put IPv6 addresses in brackets.
func address(s string) (netip.Addr, bool) {
	if a, err := netip.ParseAddr(s); err == nil {
		return plain(a), true
	}
	if a, err := netip.ParseAddrPort(s); err == nil {
		return plain(a.Addr()), true
	}
	if len(s) > 2 && s[0] == '[' && s[len(s)-1] == ']' {
		a, err := netip.ParseAddr(s[1 : len(s)-1])
		return plain(a), err == nil && a.Is6()
	}
	return netip.Addr{}, false
}

// forwardedElement returns the only "for" address in an element of Forwarded.
//
// walk cuts the header at each comma, even within quotes. A piece of a quoted text then has an unmatched quote and is rejected
// here, so nobody can hide a forged element inside quotes.
func forwardedElement(s string) (addr netip.Addr, ok bool) {
	for more := true; more; {
		var pair string
		pair, s, more = strings.Cut(s, ";")
		name, value, _ := strings.Cut(strings.Trim(pair, " \t"), "=")
		if len(value) >= 2 && value[0] == '"' && value[len(value)-1] == '"' {
			value = value[1 : len(value)-1]
		}
		if strings.ContainsAny(value, `"\`) {
			return netip.Addr{}, false
		}
		if strings.EqualFold(name, "for") {
			if ok {
				return netip.Addr{}, false
			}
			addr, ok = address(value)
			if !ok {
				return netip.Addr{}, false
			}
		}
	}
	return addr, ok
}

// plain gives each client only one form of its address.
func plain(a netip.Addr) netip.Addr { return a.Unmap().WithZone("") }

func Within(networks []netip.Prefix, a netip.Addr) bool {
	for _, n := range networks {
		if n.Contains(a) {
			return true
		}
	}
	return false
}
