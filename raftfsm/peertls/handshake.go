package peertls

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"time"
)

// Server does the TLS handshake on an accepted connection. The peer's certificate must be signed by the CA and valid for clients.
// The caller checks its name with Vouches. If the handshake fails or ctx ends first, Server closes c.
func (s *Security) Server(ctx context.Context, c net.Conn) (*tls.Conn, error) {
	return shake(ctx, c, tls.Server(c, s.current().server))
}

// Client does the TLS handshake on a dialed connection. The peer's certificate must be signed by the CA, valid for servers, and
// name nodeID, unless that is "". If the handshake fails or ctx ends first, Client closes c.
//
// In TLS 1.3, if the server refuses the client's certificate, Client succeeds, and the first Read returns the error.
func (s *Security) Client(ctx context.Context, c net.Conn, nodeID string) (*tls.Conn, error) {
	return shake(ctx, c, tls.Client(c, s.current().clientConfig(nodeID)))
}

func shake(ctx context.Context, raw net.Conn, c *tls.Conn) (*tls.Conn, error) {
	err := c.HandshakeContext(ctx)
	if err == nil {
		return c, nil
	}
	var untrusted *tls.CertificateVerificationError
	if errors.As(err, &untrusted) && ctx.Err() == nil {
		err = explain(err, x509.ExtKeyUsageClientAuth)
	}
	err = fmt.Errorf("TLS with %v: %w", raw.RemoteAddr(), err)
	_ = raw.Close() // if ctx has ended, raw is closed already
	return nil, err
}

// serverConfig turns session tickets off: a resumed session would not be asked for a certificate, and so could outlive the CA
// that signed it.
func (m *material) serverConfig() *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true,
		Certificates: []tls.Certificate{m.own},
		ClientAuth:   tls.RequireAndVerifyClientCert, ClientCAs: m.roots,
	}
}

// clientConfig checks the server's certificate itself: crypto/tls would match the name as browsers do, with
// wildcards and regardless of case.
func (m *material) clientConfig(nodeID string) *tls.Config {
	return &tls.Config{
		MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true,
		InsecureSkipVerify: true, // VerifyConnection does it
		VerifyConnection: func(cs tls.ConnectionState) error {
			if _, err := m.verify(cs.PeerCertificates, x509.ExtKeyUsageServerAuth, time.Now()); err != nil {
				return err
			}
			if nodeID == "" {
				return nil
			}
			return checkNodeName(cs.PeerCertificates[0], nodeID)
		},
		// By default, crypto/tls sends a certificate only if the server lists its CA. With different CAs, the server would then
		// report a missing certificate instead of the real fault.
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &m.own, nil },
	}
}
