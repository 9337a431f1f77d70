package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/cmd/usher/internal/system"
	"github.com/usherhq/usher/raftfsm/peertls"
)

type certNodeCmd struct {
	NodeID []string `arg:"" name:"node-id" help:"Ids of the nodes, as in usher serve --node-id."`
	Host   []string `placeholder:"NAME-OR-IP" help:"A DNS name or IP address to put into the certificate. Repeatable, for one node only. Usher's nodes do not check it."`
	CA     string   `name:"ca" placeholder:"FILE" help:"The CA's certificate (ca.pem in --dir). A copy of it goes to --dir."`
	CAKey  string   `name:"ca-key" placeholder:"FILE" help:"The CA's private key (ca-key.pem beside --ca)."`
	Days   int      `default:"365" placeholder:"N" help:"How many days the certificates are valid (${default}), at most until the CA expires."`
	certFlags
}

// renewBefore is how long before its expiry --keep replaces a certificate, because a deployment script may not run again for
// weeks. For short-lived certificates, a third of --days is used instead.
const renewBefore = 30 * day

type certNodes struct {
	CA    string        `json:"ca"`
	Nodes []*issuedCert `json:"nodes"`
}

func (c *certNodeCmd) Run(_ context.Context, t *cli.Term) error {
	lifetime, err := c.check()
	if err != nil {
		return err
	}
	c.findCA()
	ca, err := peertls.LoadCA(c.CA, c.CAKey)
	if err != nil {
		return err
	}

	// Check all file names first, so that a conflict leaves nothing half written.
	report, err := c.plan()
	if err != nil {
		return err
	}
	if err := errors.Join(c.makeDir(), ca.WriteCert(report.CA, c.Force)); err != nil {
		return err
	}
	for _, cert := range report.Nodes {
		if err := c.issueOrKeep(ca, cert, report.CA, lifetime); err != nil {
			return fmt.Errorf("node %s: %w", cert.NodeID, err)
		}
	}
	if c.JSON {
		return t.JSON(report)
	}
	for _, cert := range report.Nodes {
		cert.print(t)
	}
	return nil
}

func (c *certNodeCmd) check() (time.Duration, error) {
	if len(c.Host) > 0 && len(c.NodeID) > 1 {
		return 0, errors.New("--host needs a single node: several nodes cannot share a name")
	}
	seen := map[string]bool{}
	for _, id := range c.NodeID {
		if err := peertls.CheckNodeID(id); err != nil {
			return 0, err
		}
		if seen[id] {
			return 0, fmt.Errorf("node id %q is given twice", id)
		}
		seen[id] = true
	}
	return validity(c.Days)
}

func (c *certNodeCmd) findCA() {
	if c.CA == "" {
		c.CA = filepath.Join(c.Dir, "ca.pem")
	}
	if c.CAKey == "" {
		c.CAKey = filepath.Join(filepath.Dir(c.CA), "ca-key.pem")
	}
}

// plan lists the files to write. It fails if one of them exists, or two nodes would share one.
func (c *certNodeCmd) plan() (*certNodes, error) {
	report := &certNodes{CA: filepath.Join(c.Dir, "ca.pem")}

	// FileKey gives the same key to paths that the file system treats as the same name.
	taken := map[string]string{system.FileKey(report.CA): "the CA", system.FileKey(filepath.Join(c.Dir, "ca-key.pem")): "the CA"}
	for _, id := range c.NodeID {
		cert := &issuedCert{NodeID: id, Certificate: filepath.Join(c.Dir, id+".pem"), Key: filepath.Join(c.Dir, id+"-key.pem")}
		for _, path := range []string{cert.Certificate, cert.Key} {
			if owner, ok := taken[system.FileKey(path)]; ok {
				return nil, fmt.Errorf("node id %q: its file %s would overwrite that of %s", id, path, owner)
			}
			taken[system.FileKey(path)] = "node " + id
		}
		var err error
		cert.Kept, err = c.keptPair(cert.Certificate, cert.Key)
		if err != nil {
			return nil, err
		}
		report.Nodes = append(report.Nodes, cert)
	}
	return report, nil
}

// issueOrKeep writes a new certificate. If cert.Kept is set, it does so only if the existing one has expired or expires soon.
func (c *certNodeCmd) issueOrKeep(ca *peertls.CA, cert *issuedCert, caFile string, lifetime time.Duration) error {
	force := c.Force
	if cert.Kept {
		err := c.keep(cert, caFile)
		switch {
		case errors.Is(err, peertls.ErrExpired):
			// An expired certificate is renewed below.
		case err != nil:
			return err
		case time.Until(cert.NotAfter) >= min(renewBefore, lifetime/3):
			return nil
		}
		cert.Kept = false
		force = true
	}
	pair, err := ca.Issue(peertls.Request{NodeID: cert.NodeID, Hosts: c.Host, Life: lifetime})
	if err != nil {
		return err
	}
	cert.NotAfter = pair.NotAfter
	return pair.Write(cert.Certificate, cert.Key, force)
}

func (c *certNodeCmd) keep(cert *issuedCert, caFile string) error {
	loaded, err := peertls.Load(peertls.Files{Cert: cert.Certificate, Key: cert.Key, CA: caFile}, nil)
	if err != nil {
		return err
	}
	cert.NotAfter = loaded.NotAfter()
	return loaded.BindTo(cert.NodeID)
}
