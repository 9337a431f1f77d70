//go:build slow

package cluster

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/usherhq/usher/proptest/process"
)

// fronted is a cluster with keys and two gateways: inner in front of the nodes, and outer in front of inner. Clients have a
// shop's key.
type fronted struct {
	*cluster
	key          process.Key // of the gateways
	inner, outer *process.Node
}

func newFronted(t *testing.T, cfg process.Config) *fronted {
	t.Parallel()
	c := &fronted{cluster: newCluster(t, cfg)}
	c.key = c.CreateKey("gateway")
	shop := c.CreateKey("shop")
	for _, n := range c.Nodes {
		n.Secret = shop.Secret
	}
	c.inner = c.StartGateway(c.key, c.Nodes...)
	c.outer = c.StartGateway(c.key, c.inner)
	return c
}

// openHall creates the first event through both gateways, and watches it at each.
func (c *fronted) openHall() []*process.Watcher {
	c.T.Helper()
	for _, w := range process.Hall(process.Events[:1]) {
		c.outer.Public().Must(c.T, http.StatusCreated, w, nil)
	}
	return c.watchAll()
}

func (c *fronted) watchAll() (all []*process.Watcher) {
	c.T.Helper()
	for _, g := range c.Gateways {
		all = append(all, g.Watch(c.T, process.Events[0], process.LiveMap{}))
	}
	c.awaitRight(all...)
	return all
}

// seatClaim returns an idempotent claim of a seat in the first row of the first event.
func seatClaim(seat int) process.Request {
	w := process.Post("/v1/reservations", fmt.Sprintf(`{"event_id":%q,"seat_ids":[%q],"holder_id":"ada"}`, process.Events[0], process.Seat(0, seat)))
	w.Key = fmt.Sprint("seat-", seat)
	return w
}

// holdAt retries a claim until it is granted.
func (c *fronted) holdAt(n *process.Node, seat int) {
	c.T.Helper()
	c.Eventually(func() error {
		_, err := n.Public().Expect(http.StatusCreated, seatClaim(seat), nil)
		return err
	})
}

// live returns the map of a watcher whose subscription must not have ended.
func (c *fronted) live(w *process.Watcher) process.LiveMap {
	c.T.Helper()
	m := w.Map()
	if m.Err != nil {
		c.T.Fatalf("the watcher at %s: %v", w.At.ID, m.Err)
	}
	return m
}

// awaitRight waits until each watcher, and HTTP at its server, shows the seats that the cluster has committed.
func (c *fronted) awaitRight(watchers ...*process.Watcher) {
	c.T.Helper()
	for _, w := range watchers {
		c.Eventually(func() error {
			var want, got struct {
				Seats []process.SeatStatus
				Stale bool
			}
			path := "/v1/events/" + w.Event + "/seats"
			visitor := process.API{Base: w.At.API}
			if err := errors.Join(c.Running()[0].Public().Read(path+"?consistency=linearizable", &want), visitor.Read(path, &got)); err != nil {
				return err
			}
			m := c.live(w)
			if m.Seats == nil || m.Stale || got.Stale {
				return fmt.Errorf("%s has no fresh map: version %d, stale on the websocket %v, over HTTP %v", w.At.ID, m.Version, m.Stale, got.Stale)
			}
			for i, s := range want.Seats {
				if m.Status(i) != s.Status {
					return fmt.Errorf("seat %s is %s, but %s on the websocket of %s", s.SeatID, s.Status, m.Status(i), w.At.ID)
				}
			}
			return process.Unless(slices.Equal(got.Seats, want.Seats), "%s shows other seats over HTTP", w.At.ID)
		})
	}
}

// awaitStale waits until the watchers' gateways mark the seats as stale. They must stay ready.
func (c *fronted) awaitStale(watchers ...*process.Watcher) {
	c.T.Helper()
	for _, w := range watchers {
		c.Eventually(func() error {
			res := process.API{Base: w.At.API}.Must(c.T, http.StatusOK, process.Get("/v1/events/"+w.Event+"/seats"), nil)
			age := res.Header.Get("Usher-Stale")
			told := c.live(w).Stale
			return process.Unless(age != "" && told, "%s: Usher-Stale is %q, and stale on the websocket %v", w.At.ID, age, told)
		})
		w.At.Admin().Must(c.T, http.StatusOK, process.Get("/readyz"), nil)
	}
}

// wantNotApplied checks that a claim is certain to have had no effect.
func (c *fronted) wantNotApplied(g *process.Node, seat int) {
	c.T.Helper()
	if v, said := verdictOf(g.Public().Must(c.T, http.StatusServiceUnavailable, seatClaim(seat), nil), nil); v != notApplied {
		c.T.Errorf("%s without an upstream: %s", g.ID, said)
	}
}

func (c *fronted) mustRun(args ...string) {
	c.T.Helper()
	if _, err := c.Usher(args...); err != nil {
		c.T.Fatal(err)
	}
}

// TestGatewayKilled: a version from one gateway resumes at another one, at a node, and at one that has just started.
func TestGatewayKilled(t *testing.T) {
	c := newFronted(t, process.Config{})
	other := c.StartGateway(c.key, c.Nodes...)
	watchers := c.openHall()
	first := c.inner.Public().Must(t, http.StatusCreated, seatClaim(0), nil)
	c.awaitRight(watchers...)
	c.inner.Kill(t)

	if again := other.Public().Must(t, http.StatusCreated, seatClaim(0), nil); again.Identity() != first.Identity() {
		t.Errorf("the retry at another gateway got %s, want %s", again.Body, first.Body)
	}
	c.holdAt(other, 1)
	c.inner.Start(t)
	c.WaitConnected(c.inner, true)
	for _, at := range []*process.Node{other, c.Nodes[2], c.inner} {
		w := at.Watch(t, process.Events[0], watchers[0].Map())
		c.awaitRight(w)
		if !w.Map().Recovered {
			t.Errorf("%s sent a snapshot for one changed seat", at.ID)
		}
	}
	c.awaitRight(watchers[1:]...)
}

func TestGatewaysWithoutNodes(t *testing.T) {
	c := newFronted(t, process.Config{})
	watchers := c.openHall()
	c.holdAt(c.outer, 0)
	c.awaitRight(watchers...)
	visit := func() {
		for _, path := range []string{"/", "/v1/events/" + process.Events[0], "/v1/charts/hall"} {
			process.API{Base: c.outer.API}.Must(t, http.StatusOK, process.Get(path), nil)
		}
	}
	visit()
	for _, n := range c.Nodes {
		n.Kill(t)
	}
	c.WaitConnected(c.inner, false)
	newcomer := c.outer.Watch(t, process.Events[0], process.LiveMap{})
	watchers = append(watchers, newcomer)
	c.awaitStale(watchers...)
	if m := newcomer.Map(); m.Status(0) != "held" {
		t.Errorf("a newcomer sees the held seat as %s", m.Status(0))
	}
	visit()
	c.wantNotApplied(c.outer, 1)

	for _, n := range c.Nodes {
		n.Start(t)
	}
	c.holdAt(c.outer, 2)
	c.awaitRight(watchers...)
	if m := newcomer.Map(); m.Status(1) != "available" {
		t.Errorf("the seat of the claim that was not applied is %s", m.Status(1))
	}
}

// TestGatewaysAfterRestore: running gateways follow a node back to an earlier version.
func TestGatewaysAfterRestore(t *testing.T) {
	c := newFronted(t, process.Config{Alone: true})
	n := c.Nodes[0]
	backup := filepath.Join(c.Folder, "backup")
	watchers := c.openHall()
	c.holdAt(c.outer, 0)
	c.mustRun("backup", "--admin", n.Ops, "--out", backup)
	for seat := 1; seat < 20; seat++ {
		c.holdAt(c.outer, seat)
	}
	c.awaitRight(watchers...)
	lost := watchers[1].Map()

	n.Stop(t)
	n.Dir += "-restored"
	c.mustRun("restore", "--replace", "--file", backup, "--data", n.Dir)
	n.Start(t)
	c.holdAt(c.outer, 30)
	watchers = append(watchers, c.outer.Watch(t, process.Events[0], lost))
	c.awaitRight(watchers...)
	for _, w := range watchers {
		if m := w.Map(); m.Epoch == lost.Epoch || m.Status(1) != "available" {
			t.Errorf("%s: epoch %s after %s, and a seat that was held after the backup is %s", w.At.ID, m.Epoch, lost.Epoch, m.Status(1))
		}
	}
}

// TestGatewayKeyRevoked: a revocation cuts off the gateways with that key, also behind another gateway, and no others.
func TestGatewayKeyRevoked(t *testing.T) {
	c := newFronted(t, process.Config{Alone: true})
	leaked := c.CreateKey("gateway")
	direct, chained := c.StartGateway(leaked, c.Nodes...), c.StartGateway(leaked, c.inner)
	watchers := c.openHall()
	c.mustRun("key", "revoke", leaked.KeyID, "--admin", c.Nodes[0].Ops)
	for _, g := range []*process.Node{direct, chained} {
		c.WaitConnected(g, false)
		c.Eventually(func() error {
			return process.Unless(strings.Contains(g.LogFrom(0), "revoked"), "%s does not log why it has no upstream", g.ID)
		})
		if strings.Contains(g.LogFrom(0), leaked.Secret) {
			t.Errorf("%s logs its key", g.ID)
		}
	}
	c.wantNotApplied(direct, 0)
	c.awaitStale(watchers[2:]...)
	c.holdAt(c.outer, 1)
	c.awaitRight(watchers[:2]...)
}

// TestGatewayKeepsOrganizersApart: what one caller has read through gateways is not served to the next from their memory.
func TestGatewayKeepsOrganizersApart(t *testing.T) {
	c := newFronted(t, process.Config{Alone: true})
	owner, rival := c.CreateKey("shop", "--venue", "hall"), c.CreateKey("shop", "--venue", "club")
	c.openHall()
	var h process.Hold
	own := process.API{Base: c.outer.API, Secret: owner.Secret}
	own.Must(t, http.StatusCreated, seatClaim(0), &h)
	own.Must(t, http.StatusCreated, process.CreateEvent(process.Events[1], `,"unpublished":true`), nil)
	hidden := "/v1/events/" + process.Events[1]
	for _, path := range []string{hidden, hidden + "/seats", "/v1/reservations/" + h.HoldID} {
		own.Must(t, http.StatusOK, process.Get(path), nil)
		for _, secret := range []string{"", rival.Secret, c.key.Secret} {
			want, err := process.API{Base: c.Nodes[0].API, Secret: secret}.Do(process.Get(path))
			if err != nil || want.Status/100 != 4 {
				t.Fatalf("%s at the node: status %d, %v", path, want.Status, err)
			}
			process.API{Base: c.outer.API, Secret: secret}.Must(t, want.Status, process.Get(path), nil)
		}
	}
}
