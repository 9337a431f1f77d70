package proxy

import "net/netip"

// Network returns the addresses that count as one client: an IPv4 address, or the /56 that an IPv6 subscriber gets
// (RFC 6177). It is invalid if many clients may have the address, because a proxy does not tell theirs. Buyers do not come
// from private networks, so such an address is a proxy's.
func Network(a netip.Addr) netip.Prefix {
	if a.IsLoopback() || a.IsPrivate() || a.IsLinkLocalUnicast() {
		return netip.Prefix{}
	}
	network, _ := a.Prefix(min(a.BitLen(), 56)) // cannot fail; the zero Addr has the zero Prefix
	return network
}
