package process

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
)

// Groups returns a node's replicas by group number. It fails if the node is not ready.
func (c *Cluster) Groups(n *Node) ([]engine.GroupStatus, error) {
	var v struct {
		Groups []engine.GroupStatus `json:"groups"`
	}
	err := n.Admin().Read("/readyz?verbose", &v)
	return v.Groups, err
}

// Leader returns the node that claims to lead a group in the highest term.
func (c *Cluster) Leader(group int) *Node {
	c.T.Helper()
	var leader *Node
	c.Eventually(func() error {
		term := uint64(0)
		for _, n := range c.Running() {
			all, err := c.Groups(n)
			if err == nil && all[group].State == "Leader" && all[group].Term > term {
				leader = n
				term = all[group].Term
			}
		}
		if leader == nil {
			return fmt.Errorf("nobody leads group %d", group)
		}
		return nil
	})
	return leader
}

func (c *Cluster) Usher(args ...string) (string, error) {
	out, err := exec.Command(Binary(c.T), args...).Output()
	if exit, ok := err.(*exec.ExitError); ok {
		err = fmt.Errorf("usher %s: %w: %s", strings.Join(args, " "), err, exit.Stderr)
	}
	return string(out), err
}

func (c *Cluster) Status(n *Node) (v engine.ClusterView, err error) {
	out, err := c.Usher("cluster", "status", "--admin", n.Ops, "--json")
	if err == nil {
		err = json.Unmarshal([]byte(out), &v)
	}
	return v, err
}

// Metric returns the value of a series, named as /metrics shows it.
func (n *Node) Metric(series string) (float64, error) {
	res, err := n.Admin().Expect(http.StatusOK, Get("/metrics"), nil)
	if err != nil {
		return 0, err
	}
	for line := range strings.Lines(res.Body) {
		if value, ok := strings.CutPrefix(line, series+" "); ok {
			return strconv.ParseFloat(strings.TrimSpace(value), 64)
		}
	}
	return 0, fmt.Errorf("%s has no metric %s", n.ID, series)
}

type Key struct {
	access.Created
	File string // for --key-file
}

func (c *Cluster) CreateKey(role string, flags ...string) (k Key) {
	c.T.Helper()
	out, err := c.Usher(append([]string{"key", "create", "--admin", c.Running()[0].Ops, "--name", role, "--role", role, "--json"}, flags...)...)
	if err == nil {
		err = json.Unmarshal([]byte(out), &k.Created)
	}
	if err == nil {
		k.File = filepath.Join(c.Folder, k.KeyID)
		err = os.WriteFile(k.File, []byte(k.Secret), 0o600)
	}
	if err != nil {
		c.T.Fatal(err)
	}
	return k
}
