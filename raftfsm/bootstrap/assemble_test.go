package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/outcome"
	"github.com/usherhq/usher/raftfsm/testkit"
	"github.com/usherhq/usher/shard/opcode"
)

// testPort is the port of a node that is in no cluster.
type testPort struct {
	*Port
	addr string
}

func openTestPort(t *testing.T, id string, incarnation byte, change ...func(*PortConfig)) testPort {
	t.Helper()
	cfg := PortConfig{Groups: 2, Voters: 3, Self: directory.Member{NodeID: id, Incarnation: directory.ID128{incarnation}, Version: opcode.Newest}}
	for _, c := range change {
		c(&cfg)
	}
	if cfg.Listener == nil {
		cfg.Listener = listenAt(t, "127.0.0.1:0")
	}
	cfg.Self.Addr = cfg.Listener.Addr().String()
	p := Open(cfg)
	t.Cleanup(func() {
		if err := p.Close(); err != nil {
			t.Errorf("closing the port of %s: %v", id, err)
		}
	})
	return testPort{p, cfg.Self.Addr}
}

func listenAt(t *testing.T, addr string) net.Listener {
	t.Helper()
	ln, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	return ln
}

func addrsOf(ports []testPort) (addrs []string) {
	for _, p := range ports {
		addrs = append(addrs, p.addr)
	}
	return addrs
}

// TestBootstrapNodesAgree: all bootstrap nodes get the same cluster, whatever the order of their lists.
func TestBootstrapNodesAgree(t *testing.T) {
	t.Parallel()
	var ports []testPort
	for i := range 3 {
		ports = append(ports, openTestPort(t, fmt.Sprintf("n%d", i), byte(i+1)))
	}
	addrs := addrsOf(ports)
	got := make([]Joined, 3)
	var wg sync.WaitGroup
	for i, p := range ports {
		list := append(append([]string{}, addrs[i:]...), addrs[:i]...)
		wg.Go(func() {
			time.Sleep(time.Duration(i) * 100 * time.Millisecond) // the nodes start one after the other
			var err error
			got[i], err = p.Assemble(t.Context(), Config{Join: list, Expect: 3})
			if err != nil {
				t.Error(err)
			}
			p.SetCluster(got[i])
		})
	}
	wg.Wait()
	for i := range got {
		if got[i].Cluster.IsZero() || got[i].Cluster != got[0].Cluster || len(got[i].Founders) != 3 || got[i].Founders[0].NodeID != "n0" {
			t.Errorf("n%d is in %v of %v, n0 in %v", i, got[i].Cluster, got[i].Founders, got[0].Cluster)
		}
	}
	// After the bootstrap, a new node asks to join. A node with a bootstrap node's id but another data directory is refused.
	var asked []directory.Member
	let := func(_ context.Context, m directory.Member) (Joined, error) {
		asked = append(asked, m)
		if m.NodeID == "n1" {
			return Joined{}, directory.ErrNodeWiped
		}
		return got[0], nil
	}
	ports[0].Serve(Node{Join: let})
	late := openTestPort(t, "n9", 9)
	j, err := late.Assemble(t.Context(), Config{Join: addrs[:1], Expect: 1})
	if err != nil || j.Cluster != got[0].Cluster || len(j.Founders) != 0 || len(asked) != 1 || asked[0].NodeID != "n9" {
		t.Errorf("%+v, %v, asked %v", j, err, asked)
	}
	wiped := openTestPort(t, "n1", 77)
	if _, err := wiped.Assemble(t.Context(), Config{Join: addrs[:1], Expect: 1}); !errors.Is(err, directory.ErrNodeWiped) {
		t.Errorf("a wiped bootstrap node: %v", err)
	}
}

// TestNobodyBootstrapsAlone: no cluster is bootstrapped while one of the expected nodes is missing.
func TestNobodyBootstrapsAlone(t *testing.T) {
	t.Parallel()
	a, b := openTestPort(t, "a", 1), openTestPort(t, "b", 2)
	missing := testkit.ReservePort(t)
	ctx, cancel := context.WithCancel(t.Context())
	told := make(chan string, 10)
	done := make(chan error, 1)
	go func() {
		_, err := a.Assemble(ctx, Config{Join: []string{a.addr, b.addr, missing}, Expect: 3, Report: func(why string) { told <- why }})
		done <- err
	}()
	why := ""
	testkit.Eventually(t, "the third alone is missing", func() bool { // at first the second node may be slow to answer
		select {
		case why = <-told:
		default:
		}
		return strings.Contains(why, "waiting for 1 of the 3") && strings.Contains(why, missing)
	})
	cancel()
	if err := <-done; !errors.Is(err, outcome.ErrStarting) || !errors.Is(err, context.Canceled) {
		t.Errorf("%v", err)
	}
}

func TestFoundersThatDoNotFit(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		other testPort
		want  string
	}{
		"the same id":     {openTestPort(t, "a", 2), `both node "a"`},
		"other groups":    {openTestPort(t, "b", 2, func(c *PortConfig) { c.Groups = 4 }), "4 groups"},
		"other voters":    {openTestPort(t, "b", 2, func(c *PortConfig) { c.Voters = 5 }), "with 5 voters"},
		"a read replica":  {openTestPort(t, "b", 2, func(c *PortConfig) { c.Self.ReadReplica = true }), "read replica"},
		"too few of them": {openTestPort(t, "b", 2), "3 nodes should bootstrap"},
	} {
		a := openTestPort(t, "a", 1)
		cfg := Config{Join: []string{a.addr, c.other.addr}, Expect: 2}
		if strings.HasPrefix(name, "too few") {
			cfg.Expect = 3
		}
		if _, err := a.Assemble(t.Context(), cfg); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}
