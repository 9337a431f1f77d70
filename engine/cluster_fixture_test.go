package engine_test

import (
	"errors"
	"path/filepath"
	"sync"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// members runs the nodes of one cluster in this process, each configured as in a process of its own.
type members struct {
	t     *testing.T
	dir   string
	mu    sync.Mutex
	ports map[string]string
}

func newMembers(t *testing.T, ids ...string) *members {
	m := &members{t: t, dir: t.TempDir(), ports: map[string]string{}}
	for _, id := range ids {
		m.port(id)
	}
	return m
}

// port reserves an address for a node, which listens on it later.
func (m *members) port(id string) string {
	m.t.Helper()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ports[id] == "" {
		m.ports[id] = testkit.ReservePort(m.t)
	}
	return m.ports[id]
}

func (m *members) config(id string, expect int, join ...string) engine.Config {
	c := &engine.Cluster{NodeID: id, Listen: m.port(id), BootstrapExpect: expect, Insecure: true}
	for _, j := range join {
		c.Join = append(c.Join, m.port(j))
	}
	return engine.Config{Dir: filepath.Join(m.dir, id), Groups: 2, Cluster: c}
}

// three returns the configurations of the nodes a, b and c, which bootstrap one cluster.
func (m *members) three(change ...func(*engine.Config)) (cfgs []engine.Config) {
	for _, id := range []string{"a", "b", "c"} {
		cfg := m.config(id, 3, "a", "b", "c")
		for _, f := range change {
			f(&cfg)
		}
		cfgs = append(cfgs, cfg)
	}
	return cfgs
}

// start starts a node without waiting until it is ready.
func (m *members) start(cfg engine.Config) (*engine.Engine, error) {
	e, err := engine.Start(m.t.Context(), cfg)
	if err == nil {
		m.t.Cleanup(func() { wantIs(m.t, "Close", e.Close(), nil) })
	}
	return e, err
}

// open opens all nodes at the same time, since none is ready before there is a majority.
func (m *members) open(cfgs ...engine.Config) []*engine.Engine {
	m.t.Helper()
	all := make([]*engine.Engine, len(cfgs))
	errs := make([]error, len(cfgs))
	var wg sync.WaitGroup
	for i, cfg := range cfgs {
		wg.Go(func() {
			all[i], errs[i] = m.start(cfg)
			if errs[i] == nil {
				errs[i] = all[i].WaitReady(m.t.Context())
			}
		})
	}
	wg.Wait()
	noError(m.t, errors.Join(errs...))
	return all
}

// openCluster opens three nodes with the chart "small". Each reads its own replica, and forwards writes to the group's leader.
func openCluster(t *testing.T, groups int, change ...func(*engine.Config)) []*engine.Engine {
	t.Helper()
	m := newMembers(t)
	nodes := m.open(m.three(append(change, func(c *engine.Config) { c.Groups = groups })...)...)
	putChart(t, nodes[0], "small", smallChart(3))
	return nodes
}

// newEvent creates a free event on the chart "small".
func newEvent(t testing.TB, e *engine.Engine, date string) string {
	t.Helper()
	return must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", EventDate: date, ChartID: "small"}))(t).EventID
}

func putHall(t *testing.T, e *engine.Engine) {
	t.Helper()
	putChart(t, e, "hall", smallChart(8))
}

// hallEvent creates an event with eight rows. Row A costs 50.00 EUR.
func hallEvent(t *testing.T, e *engine.Engine) engine.Event {
	t.Helper()
	putHall(t, e)
	return must(e.CreateEvent(t.Context(), engine.EventSpec{
		VenueID: "hall", EventDate: "2099-01-01", ChartID: "hall", Prices: map[string]engine.Money{"stalls": euros(5000), "circle": euros(0)},
	}))(t)
}

func clusterOf(t *testing.T, e *engine.Engine) *engine.ClusterView {
	t.Helper()
	return must(e.Admin().ClusterStatus(t.Context()))(t)
}

// transferLead makes another replica the leader of a group. It retries, because a transfer fails during an election.
func transferLead(t *testing.T, e *engine.Engine, group int) {
	t.Helper()
	eventually(t, "another leader", func() bool { return errOf(e.Admin().TransferLead(t.Context(), group, "", "")) == nil })
}
