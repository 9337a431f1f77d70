package process

import (
	"fmt"
	"strings"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/inspect"
)

// AwaitApplied waits until every node has applied all that is committed.
func (c *Cluster) AwaitApplied(nodes []*Node) {
	c.T.Helper()
	c.WaitReady(nodes...)
	c.Eventually(func() error {
		var v engine.ClusterView
		if err := nodes[0].Admin().Read("/cluster", &v); err != nil {
			return err
		}
		for _, g := range v.Groups {
			for _, n := range nodes {
				lag, responds := g.Lag[n.ID]
				caughtUp := responds && lag <= 0
				if !g.Quorum || !caughtUp {
					return fmt.Errorf("group %d is led by %q, node %s is %d entries behind (answers: %v)", g.Group, g.Leader, n.ID, lag, responds)
				}
			}
		}
		return nil
	})
}

func (c *Cluster) Check(n *Node) {
	c.T.Helper()
	if out, err := c.Usher("check", "--data", n.Dir, "--json"); err != nil || !strings.HasPrefix(out, `{"ok":true`) {
		c.T.Errorf("%v: %.2000s", err, out)
	}
}

// Inspect checks the data directories of nodes that have ended, each by itself and all together.
func (c *Cluster) Inspect(nodes []*Node) {
	c.T.Helper()
	var dirs []string
	for _, n := range nodes {
		dirs = append(dirs, n.Dir)
		c.Check(n)
	}
	rep, err := inspect.Folders(c.T.Context(), dirs...)
	if err != nil {
		c.T.Fatal(err)
	}
	for _, p := range rep.Problems {
		c.T.Error(p)
	}

	// The directory must have been compared too.
	if !c.Alone && len(rep.Compared) != c.Shards+1 {
		c.T.Errorf("digests of %d groups were compared: %v", len(rep.Compared), rep.Compared)
	}
}
