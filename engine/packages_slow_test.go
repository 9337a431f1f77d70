//go:build slow

package engine_test

import (
	"context"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/core/replicas"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// directoryHeader begins the Raft connections of group 0: see raftfsm/internal/peer/header.go.
const directoryHeader = "USHR\x02\x01\x00\x00"

// openBehindProxies is openCluster with one group, and with a proxy through which the other nodes reach each node.
func openBehindProxies(t *testing.T) (nodes []*engine.Engine, proxies []*testkit.Proxy) {
	t.Helper()
	m := newMembers(t)
	cfgs := m.three(func(c *engine.Config) { c.Groups = 1 })
	var addrs []string
	for _, cfg := range cfgs {
		p := testkit.NewProxy(t)
		t.Cleanup(p.Close)
		p.Lead(cfg.Cluster.Listen)
		proxies = append(proxies, p)
		addrs = append(addrs, p.Addr())
	}
	for i, cfg := range cfgs {
		cfg.Cluster.Advertise = addrs[i]
		cfg.Cluster.Join = addrs
	}
	nodes = m.open(cfgs...)
	putChart(t, nodes[0], "small", smallChart(3))
	return nodes, proxies
}

// TestPackageAtANodeWhoseDirectoryLags: the node has the package, but does not list its second night yet.
func TestPackageAtANodeWhoseDirectoryLags(t *testing.T) {
	t.Parallel()
	nodes, proxies := openBehindProxies(t)
	at := findFollower(nodes, 0)
	lagging, other := nodes[at], nodes[(at+1)%len(nodes)]
	prices := categoryPrices{"stalls": euros(100_00), "circle": euros(50_00)}
	createNight := func(date string) string {
		spec := engine.EventSpec{VenueID: "hall", EventDate: date, ChartID: "small", Series: "league", Prices: prices}
		return must(other.CreateEvent(t.Context(), spec))(t).EventID
	}
	first := createNight("2099-05-01")
	noError(t, lagging.Parts().Replicas.CatchUp(t.Context(), 0, replicas.Linearizable))

	makeFollower(t, lagging, 0)
	resume := proxies[at].Stall([]byte(directoryHeader))
	defer resume()
	nights := []string{first, createNight("2099-05-02")}
	spec := engine.PackageSpec{EventIDs: nights, Prices: prices}
	must(other.PutPackage(t.Context(), engine.PackageChange{EventID: first, Name: "all", PackageSpec: spec}))(t)
	awaitApplied(t, nodes) // all groups but the directory

	r := engine.HoldRequest{EventID: first, Package: "all", SeatIDs: []string{"A-1"}, HolderID: "ada"}
	short, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	h, err := lagging.Hold(short, r)
	if err == nil || replicas.IsRejection(err) {
		t.Fatalf("without the second night, the claim has got %+v: %v", h.Items, err)
	}

	resume()
	if h := claim(t, lagging, r); len(h.Items) != len(nights) || h.Amount != prices["stalls"] {
		t.Errorf("the hold has %+v for %v", h.Items, h.Amount)
	}
}
