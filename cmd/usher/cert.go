package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/usherhq/usher/cmd/usher/internal/cli"
	"github.com/usherhq/usher/raftfsm/peertls"
)

type certCmd struct {
	CA   certCACmd   `cmd:"" name:"ca" help:"Create a CA: ca.pem, which all nodes trust, and ca-key.pem, which signs their certificates."`
	Node certNodeCmd `cmd:"" help:"Create a key and a certificate for each node, signed by the CA."`
}

func (c *certCmd) Help() string {
	return `The nodes of a cluster use TLS between them, and each presents a certificate with its node id. A first cluster needs:

  usher cert ca --dir ca
  usher cert node n1 n2 n3 --ca ca/ca.pem --dir certs

Each node gets ca.pem and its own two files from certs (--peer-ca, --peer-cert, --peer-key). It reloads changed files without a restart. Keep ca-key.pem off the nodes: whoever has it can join the cluster. In production use your own PKI, with the node's id as a DNS name or as the URI usher:node:<id> in each certificate. The certificates must be valid for servers and for clients.`
}

type certFlags struct {
	Dir   string `default:"." placeholder:"DIR" help:"Directory to write to. It is created if it does not exist."`
	Force bool   `xor:"there" help:"Replace existing files."`
	Keep  bool   `xor:"there" help:"Keep existing files if they are valid, for scripts that run more than once. A node certificate that expires within 30 days is replaced."`
	cli.JSONFlag
}

const day = 24 * time.Hour

func validity(days int) (time.Duration, error) {
	const maxDays = 36500
	if days < 1 || days > maxDays {
		return 0, fmt.Errorf("--days %d: want 1 to %d", days, maxDays)
	}
	return time.Duration(days) * day, nil
}

type issuedCert struct {
	NodeID      string    `json:"node_id,omitempty"`
	Certificate string    `json:"certificate"`
	Key         string    `json:"key"`
	NotAfter    time.Time `json:"not_after"`
	Kept        bool      `json:"kept"`
}

func (m *issuedCert) print(t *cli.Term) {
	outcome := "written"
	if m.Kept {
		outcome = "already exists"
	}
	t.Printf("%s, %s: %s, valid until %s\n", m.Certificate, m.Key, outcome, cli.Time(m.NotAfter))
}

// makeDir creates the directory, readable for everybody. The key files have modes of their own.
func (c *certFlags) makeDir() error { return os.MkdirAll(c.Dir, 0o755) }

// keptPair reports whether a certificate and its key exist and are to be kept. If not, they must be written.
func (c *certFlags) keptPair(cert, key string) (bool, error) {
	existsErr := peertls.Absent(c.Force, cert, key) // nil if neither file exists, or with --force
	if existsErr == nil {
		return false, nil
	}
	if !c.Keep {
		return false, fmt.Errorf("%w: --force replaces it, --keep leaves it", existsErr)
	}
	for _, path := range []string{cert, key} {
		if _, err := os.Lstat(path); err != nil {
			return false, fmt.Errorf("--keep: only one of the pair's two files exists: %w", err)
		}
	}
	return true, nil
}

type certCACmd struct {
	Days int    `default:"3650" placeholder:"N" help:"How many days the CA is valid (${default})."`
	Name string `default:"Usher peers" help:"Name of the CA in its certificate (${default})."`
	certFlags
}

func (c *certCACmd) Run(_ context.Context, t *cli.Term) error {
	lifetime, err := validity(c.Days)
	if err != nil {
		return err
	}
	cert := &issuedCert{Certificate: filepath.Join(c.Dir, "ca.pem"), Key: filepath.Join(c.Dir, "ca-key.pem")}
	cert.Kept, err = c.keptPair(cert.Certificate, cert.Key)
	if err != nil {
		return err
	}
	if cert.Kept {
		err = c.keep(cert)
	} else {
		err = c.write(cert, lifetime)
	}
	if err != nil {
		return err
	}
	if c.JSON {
		return t.JSON(cert)
	}
	cert.print(t)
	return nil
}

func (c *certCACmd) keep(cert *issuedCert) error {
	ca, err := peertls.LoadCA(cert.Certificate, cert.Key)
	if err != nil {
		return err
	}
	cert.NotAfter = ca.NotAfter()
	return nil
}

func (c *certCACmd) write(cert *issuedCert, lifetime time.Duration) error {
	_, pair, err := peertls.NewCA(c.Name, lifetime)
	if err != nil {
		return fmt.Errorf("--name: %w", err)
	}
	if err := c.makeDir(); err != nil {
		return err
	}
	cert.NotAfter = pair.NotAfter
	return pair.Write(cert.Certificate, cert.Key, c.Force)
}
