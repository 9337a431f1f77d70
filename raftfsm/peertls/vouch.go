package peertls

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"strings"
)

// Vouches returns an ErrPeerName unless the peer's certificate names the node: by a DNS name that is nodeID, byte for byte, or by
// the URI usher:node:<nodeID>.
//
// A certificate for usher-0 is also valid for usher-0.2, usher-0.3 and so on: see Replacement.
func Vouches(c *tls.Conn, nodeID string) error {
	peers := c.ConnectionState().PeerCertificates
	if len(peers) == 0 {
		return fmt.Errorf("%w %q: the peer presented none", ErrPeerName, nodeID)
	}
	return checkNodeName(peers[0], nodeID)
}

func checkNodeName(leaf *x509.Certificate, nodeID string) error {
	if nodeID == "" {
		return fmt.Errorf("%w: no node id is given", ErrPeerName)
	}
	for _, name := range leaf.DNSNames {
		if coversMember(name, nodeID) {
			return nil
		}
	}
	for _, uri := range leaf.URIs {
		if named, ok := strings.CutPrefix(uri.String(), nodeURI); ok && coversMember(named, nodeID) {
			return nil
		}
	}
	return fmt.Errorf("%w %q: it is for %q", ErrPeerName, nodeID, namesOf(leaf))
}

const nodeURI = "usher:node:"

func namesOf(leaf *x509.Certificate) []string {
	all := append([]string{}, leaf.DNSNames...)
	for _, uri := range leaf.URIs {
		all = append(all, uri.String())
	}
	return all
}
