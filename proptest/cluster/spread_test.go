//go:build slow

package cluster

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
)

// giveAll makes one node lead all groups, as it happens after the others were restarted.
func (c *cluster) giveAll(to *process.Node) {
	c.T.Helper()
	c.Eventually(func() error {
		for _, n := range c.Running() {
			if n != to {
				if _, err := c.Usher("cluster", "transfer", "--from", n.ID, "--to", to.ID, "--admin", to.Ops); err != nil {
					return err
				}
			}
		}
		return c.leads(map[string]int{to.ID: c.Shards + 1})
	})
}

// leads returns an error unless each node leads the wanted number of groups. A node that is not in want leads none.
func (c *cluster) leads(want map[string]int) error {
	v, err := c.Status(c.Running()[0])
	if err != nil {
		return err
	}
	for _, n := range v.Nodes {
		if n.Leads != want[n.NodeID] {
			return fmt.Errorf("node %s leads %d groups, not %d", n.NodeID, n.Leads, want[n.NodeID])
		}
	}
	return nil
}

// spread spreads the leaders, and checks that they are even after that. The nodes in without must lead no group.
func (c *cluster) spread(without ...string) (s engine.LeadSpread) {
	c.T.Helper()
	out, err := c.Usher("cluster", "spread", "--admin", c.Running()[0].Ops, "--json")
	if err == nil {
		err = json.Unmarshal([]byte(out), &s)
	}
	if err != nil {
		c.T.Fatal(err)
	}
	least := c.Shards + 1
	most := 0
	for id, n := range s.Leads {
		if slices.Contains(without, id) {
			most += n * c.Shards
		} else {
			least = min(least, n)
			most = max(most, n)
		}
	}
	if most-least > 1 || len(s.Leads) != len(c.Running()) || len(s.LeftOut) != len(without) {
		c.T.Errorf("spread: %+v", s)
	}
	return s
}
