package process

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"

	"github.com/usherhq/usher/engine"
)

// Groups returns the state of a node's replicas. It fails if the node is not ready.
func (c *Cluster) Groups(n *Node) ([]engine.GroupStatus, error) {
	var v struct {
		Groups []engine.GroupStatus `json:"groups"`
	}
	err := n.Admin().Read("/readyz?verbose", &v)
	return v.Groups, err
}

// Leader returns the leader of a group. If several nodes say that they lead, it returns the one with the highest term.
func (c *Cluster) Leader(group int) *Node {
	c.T.Helper()
	var leader *Node
	c.Eventually(func() error {
		term := uint64(0)
		for _, n := range c.Running() {
			all, err := c.Groups(n)
			if err == nil && all[group].State == "Leader" && all[group].Term > term {
				leader, term = n, all[group].Term
			}
		}
		if leader == nil {
			return fmt.Errorf("nobody leads group %d", group)
		}
		return nil
	})
	return leader
}

// Usher runs the binary, and returns its standard output.
func (c *Cluster) Usher(args ...string) (string, error) {
	out, err := exec.Command(Binary(c.T), args...).Output()
	if exit, ok := err.(*exec.ExitError); ok {
		err = fmt.Errorf("usher %s: %w: %s", strings.Join(args, " "), err, exit.Stderr)
	}
	return string(out), err
}

// Status returns the cluster as a node sees it.
func (c *Cluster) Status(n *Node) (v engine.ClusterView, err error) {
	out, err := c.Usher("cluster", "status", "--admin", n.Ops, "--json")
	if err == nil {
		err = json.Unmarshal([]byte(out), &v)
	}
	return v, err
}
