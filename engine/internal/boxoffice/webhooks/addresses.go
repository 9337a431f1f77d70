package webhooks

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Webhooks may connect only to certain addresses, to prevent server-side request forgery. A hook from the operator's
// configuration is trusted to say whether it may reach private addresses. A venue's hook is untrusted, and may reach only public
// addresses and the operator's Networks.

var ErrForbiddenAddress = errors.New("hooks: the address is not public")

// notPublic lists the special-purpose ranges of IANA that netip's predicates do not cover, and the IPv6 ranges that embed an arbitrary
// IPv4 address.
var notPublic = []netip.Prefix{
	netip.MustParsePrefix("0.0.0.0/8"),
	netip.MustParsePrefix("100.64.0.0/10"), // carrier-grade NAT
	netip.MustParsePrefix("192.0.0.0/24"),
	netip.MustParsePrefix("192.0.2.0/24"),
	netip.MustParsePrefix("192.88.99.0/24"),
	netip.MustParsePrefix("198.18.0.0/15"),
	netip.MustParsePrefix("198.51.100.0/24"),
	netip.MustParsePrefix("203.0.113.0/24"),
	netip.MustParsePrefix("240.0.0.0/4"),
	netip.MustParsePrefix("::/96"),
	netip.MustParsePrefix("::ffff:0:0:0/96"),
	netip.MustParsePrefix("64:ff9b::/96"),
	netip.MustParsePrefix("64:ff9b:1::/48"),
	netip.MustParsePrefix("100::/64"),
	netip.MustParsePrefix("100:0:0:1::/64"),
	netip.MustParsePrefix("2001::/23"),
	netip.MustParsePrefix("2001:db8::/32"),
	netip.MustParsePrefix("2002::/16"),
	netip.MustParsePrefix("3fff::/20"),
	netip.MustParsePrefix("5f00::/16"),
	netip.MustParsePrefix("fec0::/10"),
}

func isPublic(a netip.Addr) bool {
	a = a.Unmap().WithZone("")
	return a.IsGlobalUnicast() && !a.IsPrivate() && !slices.ContainsFunc(notPublic, func(p netip.Prefix) bool { return p.Contains(a) })
}

// allows permits plain http only within this machine.
func (h *Hook) allows(a netip.Addr, plain bool) bool {
	switch {
	case plain:
		return a.Unmap().IsLoopback()
	case h.Private:
		return true
	}
	return isPublic(a)
}

// Networks are the networks that an operator has opened to untrusted hooks.
type Networks []netip.Prefix

// allows reports whether an untrusted hook may connect to a. This machine's addresses, own, count as private even if they are
// public, because the node's operations port trusts connections from them.
func (n Networks) allows(a netip.Addr, plain bool, own []net.Addr) bool {
	a = a.Unmap().WithZone("")
	switch {
	case plain && !a.IsLoopback():
		return false
	case slices.ContainsFunc(n, func(p netip.Prefix) bool { return p.Contains(a) }):
		return true
	}
	return isPublic(a) && !slices.ContainsFunc(own, func(o net.Addr) bool {
		network, ok := o.(*net.IPNet)
		return ok && network.IP.Equal(a.AsSlice())
	})
}

// allowsHere is allows with this machine's present addresses. If they cannot be listed, only the opened networks are allowed.
func (n Networks) allowsHere(a netip.Addr, plain bool) bool {
	own, err := net.InterfaceAddrs()
	if err != nil {
		own = []net.Addr{&net.IPNet{IP: a.AsSlice()}}
	}
	return n.allows(a, plain, own)
}

// CheckURL validates an untrusted hook's URL. It does not resolve the host, because the result would reveal names in the
// operator's network. Each connection checks the address.
func (n Networks) CheckURL(text string) error {
	if err := (&Hook{URL: text}).checkURL(); err != nil {
		return err
	}
	u, _ := url.Parse(text)
	host := u.Hostname()
	if host == "localhost" {
		host = "127.0.0.1"
	}
	if a, err := netip.ParseAddr(host); err == nil && !n.allows(a, u.Scheme == "http", nil) {
		return fmt.Errorf("%s is not a public address, and the server's operator has not allowed its network", u.Hostname())
	}
	return nil
}

// isPlaceholder reports whether a URL is in a top-level domain that never exists publicly (RFC 2606), as in the documentation's
// examples. Only a private resolver could know it.
func isPlaceholder(text string) bool {
	u, err := url.Parse(text)
	return err == nil && slices.Contains([]string{".example", ".invalid"}, path.Ext(strings.ToLower(strings.TrimSuffix(u.Hostname(), "."))))
}

type dialFunc func(ctx context.Context, network, addr string) (net.Conn, error)

func dialNowhere(_ context.Context, network, addr string) (net.Conn, error) {
	return nil, &net.OpError{Op: "dial", Net: network, Err: fmt.Errorf("%w: %s", ErrForbiddenAddress, addr)}
}

func (h *Hook) isPlain() bool { return strings.HasPrefix(strings.ToLower(h.URL), "http:") }

// dialer checks each resolved address just before it connects there.
func dialer(allows func(a netip.Addr, plain bool) bool, plain bool) dialFunc {
	d := &net.Dialer{
		Timeout: dialTimeout, KeepAlive: 30 * time.Second,
		Control: func(_, addr string, _ syscall.RawConn) error {
			at, err := netip.ParseAddrPort(addr)
			if err != nil {
				return fmt.Errorf("%w: %s", ErrForbiddenAddress, addr)
			}
			if !allows(at.Addr(), plain) {
				return fmt.Errorf("%w: %s", ErrForbiddenAddress, at.Addr())
			}
			return nil
		},
	}
	return d.DialContext
}
