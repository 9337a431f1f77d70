//go:build slow

package cluster

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/proptest/product/guides"
)

// docCommands returns the shell blocks of one chapter of docs/operations/cluster.md.
func docCommands(t *testing.T, chapter string) (blocks []string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("..", "..", "docs", "operations", "cluster.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range guides.Blocks(string(text)) {
		if b.Heading == chapter {
			blocks = append(blocks, b.Text)
		}
	}
	return blocks
}

// operatorShell is a machine on which an operator types commands. Its scp copies into directories that stand for hosts.
type operatorShell struct {
	t   *testing.T
	dir string
}

// scp copies files to HOST:PATH, like the real program: over a file that exists, or into a directory.
const scp = `#!/bin/sh -e
for last; do :; done
while [ $# -gt 1 ]; do cp "$1" "$HOSTS/${last%%:*}${last#*:}"; shift; done
`

func newOperatorShell(t *testing.T) *operatorShell {
	o := &operatorShell{t, t.TempDir()}
	if err := os.MkdirAll(o.path("bin"), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(o.path("bin/scp"), []byte(scp), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(process.Binary(t), o.path("bin/usher")); err != nil {
		t.Fatal(err)
	}
	return o
}

func (o *operatorShell) path(name string) string { return filepath.Join(o.dir, name) }

func (o *operatorShell) run(commands string) {
	o.t.Helper()
	c := exec.Command("sh", "-e", "-c", commands)
	c.Env = append(os.Environ(), "PATH="+o.path("bin")+":"+os.Getenv("PATH"), "HOSTS="+o.path("hosts"))
	c.Dir = o.dir
	if out, err := c.CombinedOutput(); err != nil {
		o.t.Fatalf("%v: %s\n%s", err, out, commands)
	}
}

// TestClusterCertificatesRenewed runs the commands of docs/operations/cluster.md, word for word, while clients buy: new
// certificates, then a new CA. Clients that may try a second node notice nothing, and no node is restarted for
// it. At the end each node is restarted, and works with the new files alone.
func TestClusterCertificatesRenewed(t *testing.T) {
	t.Parallel()
	renew, change := docCommands(t, "Renew certificates"), docCommands(t, "Change the CA")
	if len(renew) != 1 || len(change) != 3 {
		t.Fatalf("docs/operations/cluster.md must have 1 block of commands to renew certificates and 3 to change the CA, but has %d and %d", len(renew), len(change))
	}
	o := newOperatorShell(t)
	o.run(`usher cert ca --dir ca
		usher cert node n1 n2 n3 --ca ca/ca.pem --dir certs --days 13
		for n in n1 n2 n3; do mkdir -p hosts/$n/etc/usher; scp ca/ca.pem certs/$n.pem certs/$n-key.pem $n:/etc/usher/; done`)
	c := newCluster(t, process.Config{Shards: 1, Peers: func(id string) []string {
		etc := o.path("hosts/"+id+"/etc/usher") + "/"
		return []string{"--peer-cert", etc + id + ".pem", "--peer-key", etc + id + "-key.pem", "--peer-ca", etc + "ca.pem"}
	}})
	l := c.newLoad()
	l.start()
	l.hotGroup(c)
	errors := c.logged("ERROR")
	ends := func(least time.Duration) func() error {
		return func() error {
			v, err := c.Status(c.Nodes[0])
			if err != nil {
				return err
			}
			for _, n := range v.Nodes {
				if n.Certificate == nil || n.Certificate.State != engine.CertificateGood || time.Until(n.Certificate.End()) < least || len(n.Warnings) > 0 {
					return fmt.Errorf("node %s: %+v %q", n.NodeID, n.Certificate, n.Warnings)
				}
			}
			return nil
		}
	}
	if ends(0)() == nil {
		t.Error("nobody wants them renewed")
	}
	o.run(renew[0])
	c.Eventually(ends(300 * 24 * time.Hour))

	for i, step := range change {
		said := c.logged("INFO")
		o.run(step)
		c.Eventually(func() error {
			if n := len(linesWith(said(), "reloaded")); n < len(c.Nodes) {
				return fmt.Errorf("step %d: %d nodes have the new files", i+1, n)
			}
			return nil
		})
	}
	for _, n := range c.Nodes {
		n.Stop(t)
		l.bringBack(c, n)
	}
	l.stop()
	checkFew(t, 0, "the change of all certificates, at ERROR,", errors())
	l.checkAllAnswered()
	c.verify(l)
}
