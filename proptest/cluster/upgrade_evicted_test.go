//go:build slow && !race

package cluster

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/clock"
	"github.com/usherhq/usher/shard/opcode"
)

// skipDays stops all nodes, and starts them again some days later by the time of their groups.
func (c *cluster) skipDays(days int64) {
	for _, n := range c.Nodes {
		n.Stop(c.T)
	}
	for _, n := range c.Nodes {
		for _, path := range must(filepath.Glob(filepath.Join(n.Dir, "groups", "*", clock.FileName))) {
			f := must(clock.ReadFile(path))
			f.Logical += days * 24 * time.Hour.Milliseconds()
			if err := os.WriteFile(path, must(f.Encode()), 0o600); err != nil {
				c.T.Fatal(err)
			}
		}
		n.Start(c.T)
	}
	c.WaitReady(c.Nodes...)
}

// purge erases a person, which makes every node write snapshots.
func (c *cluster) purge(email string) {
	var e engine.Erasure
	c.Eventually(func() error {
		_, err := c.Nodes[0].Public().Expect(http.StatusAccepted, process.Request{Method: "POST", Path: "/v1/erasures", Body: fmt.Sprintf(`{"email":%q}`, email), Key: email}, &e)
		return err
	})
	c.Eventually(func() error {
		err := c.Nodes[0].Public().Read("/v1/erasures/"+e.ErasureID, &e)
		return process.Unless(err == nil && e.Status == engine.ErasureDone, "%+v, %v", e, err)
	})
}

// TestRollingUpgradeWithEvictedEvents replaces the newest release node by node, with snapshots in between. The release must be
// able to read them until the last node is upgraded. Afterwards a new node gets the evicted events as blocks.
func TestRollingUpgradeWithEvictedEvents(t *testing.T) {
	t.Parallel()
	released := process.Released(t)
	flags := []string{"--archive-after", "1h", "--erase-within", "4s"}
	c := newCluster(t, process.Config{Binary: released, Flags: flags})
	api := c.Nodes[0].Public()
	ends := fmt.Sprintf(`,"offsale_at":%q`, time.Now().Add(time.Hour).UTC().Format(time.RFC3339))
	api.Must(t, http.StatusCreated, process.Hall(nil)[0], nil)
	for i, event := range process.Events {
		api.Must(t, http.StatusCreated, process.CreateEvent(event, ends), nil)
		for seat := range 3 {
			must(buyWithRetries(api, event, process.Seat(0, seat), "ann", fmt.Sprintf(`,"email":"buyer-%d-%d@example.org"`, i, seat)))
		}
	}
	c.Eventually(func() error { // a checkout that is still open keeps its event in memory
		var open struct{ Items []any }
		err := c.Nodes[0].Admin().Read("/payments/open", &open)
		return process.Unless(err == nil && len(open.Items) == 0, "open payments: %v, %v", open.Items, err)
	})
	c.skipDays(40)
	c.purge("nobody@example.org")
	c.skipDays(1) // a start evicts at once

	wantOrders := func(n *process.Node, want int) {
		c.Eventually(func() error {
			var page engine.BookingPage
			err := n.Public().Read("/v1/bookings?holder_id=ann", &page)
			return process.Unless(err == nil && len(page.Items) == want, "node %s has %d bookings of %d: %v", n.ID, len(page.Items), want, err)
		})
	}
	wantEvicted := func(n *process.Node) {
		loads := 0.0
		for group := 1; group <= c.Shards; group++ {
			loads += must(n.Metric(fmt.Sprintf(`usher_evicted_loads_total{group="%d",lock="free"}`, group)))
		}
		if loads == 0 {
			t.Errorf("node %s has evicted nothing", n.ID)
		}
	}
	for i, n := range c.Nodes {
		n.Stop(t)
		n.Binary = process.Binary(t)
		n.Start(t)
		c.WaitReady(n)
		wantOrders(n, 9-i)
		wantEvicted(n)
		c.purge(fmt.Sprintf("buyer-0-%d@example.org", i))
		if i < len(c.Nodes)-1 {
			n.Stop(t)
			c.compareDigests(released, n)
			n.Start(t)
			c.WaitReady(n)
		}
	}

	c.awaitVersion(opcode.Newest)
	c.purge("buyer-1-0@example.org")
	c.Binary = process.Binary(t)
	joined := c.Grow("n4")
	for _, n := range c.Nodes {
		wantOrders(n, 5)
	}
	wantEvicted(joined)
	c.AwaitApplied(c.Nodes)
	for _, n := range c.Nodes {
		n.Stop(t)
	}
	c.Inspect(c.Nodes)
	wantErased(t, joined.Dir, "buyer-0-0", "buyer-1-0")
	wantOnDisk(t, joined.Dir, "state.bin", "buyer-2-0")
}
