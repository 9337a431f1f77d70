//go:build slow && !race

package payments

import (
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/proptest/process"
)

// killStage has real nodes that take money. Steps run on it one after another, each with the data
// that the one before has left.
type killStage struct {
	t        *testing.T
	c        *process.Cluster
	provider *fakeProvider
	prices   *priceList
	shop     *shop

	cases       []*checkoutCase
	next        int         // number of the next case, which determines its seats
	shared      *sharedKill // of all stages whose steps run at the same time; nil: this stage runs alone
	reachedKill bool        // this stage has reached its kill
	at          time.Time
	killed      *process.Node // and not started again yet
	buyers      sync.WaitGroup
}

// must retries a request at the running nodes until one gives the wanted response, because any may be down.
func (s *killStage) must(status int, w process.Request) (a process.Response) {
	s.t.Helper()
	s.c.Eventually(func() (err error) {
		for _, n := range s.c.Running() {
			a, err = n.Public().Expect(status, w, nil)
			if err == nil {
				return nil
			}
		}
		return err
	})
	return a
}

func (s *killStage) ask(path string, into any) (err error) {
	for _, n := range s.c.Running() {
		if err = n.Public().Read(path, into); err == nil {
			return nil
		}
	}
	return err
}

func (s *killStage) leader(d *checkoutCase) *process.Node {
	if len(s.c.Nodes) == 1 {
		return s.c.Nodes[0]
	}
	return s.c.Leader(process.GroupOf(d.hold))
}

// killAt kills the leader while a call is in the trap. The call never gets a response.
func (s *killStage) killAt(d *checkoutCase, tr *trap) {
	s.t.Helper()
	tr.wait(s.t)
	s.kill(d)
	tr.open(fakestripe.Drop)
	s.revive()
}

// killAfterAnswer kills the leader right after the call in the trap is answered.
func (s *killStage) killAfterAnswer(d *checkoutCase, tr *trap) {
	s.t.Helper()
	tr.wait(s.t)
	s.kill(d, tr)
	s.revive()
}

// kill kills the node that drives a case, right after the calls in the given traps are answered.
func (s *killStage) kill(d *checkoutCase, answered ...*trap) {
	s.t.Helper()
	if n := s.leader(d); s.shared != nil {
		s.reachedKill = true
		s.at = s.shared.await(s.t, n, answered)
	} else {
		s.at = time.Now()
		s.killed = n
		for _, tr := range answered {
			tr.open(fakestripe.None)
		}
		n.Kill(s.t)
	}
}

// revive restarts a single node. Of three nodes, the other two go on without it.
func (s *killStage) revive() {
	s.t.Helper()
	if len(s.c.Nodes) == 1 {
		s.killed.Start(s.t)
		s.c.WaitReady(s.killed)
		return
	}
	s.provider.node.Store(s.c.Running()[0])
}

// back restarts the killed node of three.
func (s *killStage) back() {
	s.t.Helper()
	if !s.killed.Runs() {
		s.killed.Start(s.t)
		s.c.WaitReady(s.killed)
	}
}
