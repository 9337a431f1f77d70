package claims

import (
	"context"
	"errors"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/proptest/process"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// groups is the number of groups of events. A sale has events in all of them.
const groups = 2

// site is where sales take place: one node or a cluster, in this process.
type site struct {
	nodes   []*node
	configs []engine.Config   // of a cluster's nodes
	clock   *enginetest.Clock // nil in a cluster, where nothing expires during a test
	sales   int
	keys    int
	seen    map[string]int // how often each case has occurred, see count
}

func (s *site) now() time.Time {
	if s.clock == nil {
		return time.Now()
	}
	return s.clock.Now()
}

func oneNode(t *testing.T) *site {
	s := &site{clock: enginetest.NewClock(time.Date(2099, 1, 1, 10, 0, 0, 0, time.UTC)), seen: map[string]int{}}
	s.nodes = []*node{serve(t, enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: groups}), enginetest.WithClock(s.clock)))}
	s.putHall(t)
	return s
}

func threeNodes(t *testing.T) *site {
	s := &site{nodes: make([]*node, 3), seen: map[string]int{}}
	dir := t.TempDir()
	addresses := []string{testkit.ReservePort(t), testkit.ReservePort(t), testkit.ReservePort(t)}
	for i, id := range []string{"a", "b", "c"} {
		c := &engine.Cluster{NodeID: id, Listen: addresses[i], Join: addresses, BootstrapExpect: 3, Insecure: true}
		s.configs = append(s.configs, engine.Config{Dir: filepath.Join(dir, id), Groups: groups, Cluster: c, DiskReserve: -1})
	}
	errs := make([]error, 3)
	var opening sync.WaitGroup // no node is ready before there is a majority
	for i := range s.nodes {
		opening.Go(func() { errs[i] = s.open(t, i) })
	}
	opening.Wait()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
	s.putHall(t)
	return s
}

// open starts node i of a cluster.
func (s *site) open(t *testing.T, i int) error {
	ctx, cancel := context.WithTimeout(t.Context(), process.Timeout)
	defer cancel()
	e, err := engine.Open(ctx, s.configs[i])
	if err != nil {
		return err
	}
	t.Cleanup(func() {
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	})
	s.nodes[i] = serve(t, e)
	return nil
}

func (s *site) putHall(t *testing.T) {
	if _, _, err := s.nodes[0].PutChart(t.Context(), "hall", hall()); err != nil {
		t.Fatal(err)
	}
}
