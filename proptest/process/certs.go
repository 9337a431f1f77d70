package process

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/peertls"
)

// Certs is a small CA, with the certificates by which nodes authenticate each other.
type Certs struct {
	ca   *peertls.CA
	dir  string
	Life time.Duration // how long the next issued certificate is valid
	now  map[string]*peertls.Pair
}

func NewCerts(t testing.TB) *Certs {
	t.Helper()
	ca, _, err := peertls.NewCA("proptest", 365*24*time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	s := &Certs{ca: ca, dir: t.TempDir(), Life: 100 * 24 * time.Hour, now: map[string]*peertls.Pair{}}
	if err := ca.WriteCert(s.file("ca.crt"), false); err != nil {
		t.Fatal(err)
	}
	return s
}

func (s *Certs) file(name string) string { return filepath.Join(s.dir, name) }

func (s *Certs) Issue(t testing.TB, id string) {
	t.Helper()
	pair, err := s.ca.Issue(peertls.Request{NodeID: id, Life: s.Life})
	if err == nil {
		err = pair.Write(s.file(id+".crt"), s.file(id+".key"), true)
	}
	if err != nil {
		t.Fatalf("a certificate for node %s: %v", id, err)
	}
	s.now[id] = pair
}

func (s *Certs) flags(id string) []string {
	return []string{"--peer-cert", s.file(id + ".crt"), "--peer-key", s.file(id + ".key"), "--peer-ca", s.file("ca.crt")}
}

// checkShown checks that a node presents the certificate that was issued last.
func (s *Certs) checkShown(n *Node) error {
	own, err := tls.X509KeyPair(s.now[n.ID].Cert, s.now[n.ID].Key)
	if err != nil {
		return err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(s.ca.Cert())
	dialer := &net.Dialer{Timeout: 5 * time.Second}
	conn, err := tls.DialWithDialer(dialer, "tcp", n.Raft, &tls.Config{ServerName: n.ID, RootCAs: roots, Certificates: []tls.Certificate{own}})
	if err != nil {
		return fmt.Errorf("node %s: %w", n.ID, err)
	}
	shown := conn.ConnectionState().PeerCertificates[0].Raw
	if err := conn.Close(); err != nil {
		return fmt.Errorf("node %s: %w", n.ID, err)
	}
	block, _ := pem.Decode(s.now[n.ID].Cert)
	if block == nil {
		return errors.New("no PEM in what was issued")
	}
	if !bytes.Equal(shown, block.Bytes) {
		return fmt.Errorf("node %s shows another certificate than the one issued last", n.ID)
	}
	return nil
}

// Renew replaces the certificates of all nodes while they run, and waits until they are in use.
func (c *Cluster) Renew() {
	c.T.Helper()
	for _, n := range c.Nodes {
		c.Certs.Issue(c.T, n.ID)
	}
	for _, n := range c.Nodes {
		c.Eventually(func() error { return c.Certs.checkShown(n) })
	}
}
