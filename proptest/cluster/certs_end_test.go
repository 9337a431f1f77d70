//go:build slow

package cluster

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/peertls"
)

// certificateStates returns an error unless every running node shows the right state of each node's certificate
// in /readyz?verbose and in usher cluster status, and has a metric for it.
func (c *cluster) certificateStates(want map[string]engine.CertificateState) error {
	for _, at := range c.Running() {
		var ready struct {
			Nodes    []engine.SeenNode `json:"nodes"`
			Warnings []string          `json:"warnings"`
		}
		if err := at.Admin().Read("/readyz?verbose", &ready); err != nil {
			return err
		}
		if good := want[at.ID] == engine.CertificateGood; good != (len(ready.Warnings) == 0) {
			return fmt.Errorf("node %s warns of %q", at.ID, ready.Warnings)
		}
		status, err := c.Status(at)
		if err != nil {
			return err
		}
		metrics, err := at.Admin().Do(process.Get("/metrics"))
		if err != nil {
			return err
		}
		seen := map[string]*engine.Certificate{}
		for _, n := range ready.Nodes {
			seen[n.NodeID] = n.Certificate
		}
		for _, n := range status.Nodes {
			a := seen[n.NodeID]
			b := n.Certificate
			if a == nil || b == nil || a.State != want[n.NodeID] || b.State != want[n.NodeID] {
				return fmt.Errorf("node %s sees the certificate of %s as %+v and %+v, want %s", at.ID, n.NodeID, a, b, want[n.NodeID])
			}
			if line := fmt.Sprintf("usher_node_certificate_end_seconds{node=%q} ", n.NodeID); !strings.Contains(metrics.Body, line) {
				return fmt.Errorf("node %s has no metric %s", at.ID, line)
			}
		}
	}
	return nil
}

// TestClusterCertificateEnds: all nodes warn days before certificates expire, and when one has expired. Running nodes go
// on. A node whose certificate has expired does not start again until it has a new one.
func TestClusterCertificateEnds(t *testing.T) {
	t.Parallel()
	certs := process.NewCerts(t)
	certs.Life = 10 * 24 * time.Hour
	c := newCluster(t, process.Config{Shards: 1, Certs: certs})
	all := c.loggedFrom(nil, "WARN", "ERROR")
	n := c.Nodes[0]
	wantTold := func(words ...string) {
		t.Helper()
		c.Eventually(func() error {
			if told := linesWith(all(), words...); len(told) < len(c.Nodes) {
				return fmt.Errorf("%d lines of %d nodes say %q", len(told), len(c.Nodes), words)
			}
			return nil
		})
	}
	const soon, good = engine.CertificateSoon, engine.CertificateGood
	c.Eventually(func() error {
		return c.certificateStates(map[string]engine.CertificateState{"n1": soon, "n2": soon, "n3": soon})
	})
	wantTold("level=WARN", "ends=", "n1: ", "n2: ", "n3: ")

	c.Certs.Life = 100 * 24 * time.Hour
	c.Renew()
	c.Eventually(func() error {
		return c.certificateStates(map[string]engine.CertificateState{"n1": good, "n2": good, "n3": good})
	})

	var again time.Time // time for the next attempt: a node that stalls may miss the whole of a short life
	c.Eventually(func() error {
		if time.Now().After(again) {
			c.Certs.Life = 5 * time.Second
			c.Certs.Issue(t, n.ID)
			again = time.Now().Add(2 * c.Certs.Life)
		}
		return c.certificateStates(map[string]engine.CertificateState{"n1": engine.CertificateExpired, "n2": good, "n3": good})
	})
	wantTold("level=ERROR", "have expired", "n1: ")
	c.WaitReady(c.Nodes...)

	from := n.LogSize()
	n.Stop(t)
	n.Start(t)
	if said := n.AwaitRefusal(t, from); !strings.Contains(said, peertls.ErrExpired.Error()) {
		t.Errorf("it does not say why it cannot start: %s", said)
	}
	c.Certs.Life = 100 * 24 * time.Hour
	c.Certs.Issue(t, n.ID)
	n.Start(t)
	c.WaitReady(n)
}
