//go:build slow && !race

package payments

import (
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/internal/fakestripe"
	"github.com/usherhq/usher/proptest/process"
)

// sharedKill kills one node for many stages at once, when all of them have reached their step.
type sharedKill struct {
	mu       sync.Mutex
	missing  int // stages that have not reached their step
	node     *process.Node
	answered []*trap
	at       time.Time
	done     chan struct{} // closed when the node is dead
}

func newSharedKill(stages int) *sharedKill {
	return &sharedKill{missing: stages, done: make(chan struct{})}
}

// await waits until all stages have arrived and their common node is killed. The calls in the given traps
// are answered right before that. It returns the time of the kill.
func (d *sharedKill) await(t *testing.T, n *process.Node, answered []*trap) time.Time {
	t.Helper()
	d.mu.Lock()
	if d.node != nil && d.node != n {
		t.Errorf("all checkouts must run on the node that is killed, but this one runs on node %s, the others on node %s", n.ID, d.node.ID)
	}
	d.node = n
	d.answered = append(d.answered, answered...)
	d.mu.Unlock()
	d.arrive(t)
	select {
	case <-d.done:
	case <-time.After(process.Timeout):
		t.Fatal("the other checkouts did not reach their step")
	}
	return d.at
}

// arrive counts a stage. A stage that has failed has to arrive too, so that no other stage waits for it.
func (d *sharedKill) arrive(t *testing.T) {
	t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.missing--
	if d.missing > 0 {
		return
	}
	d.at = time.Now()
	for _, tr := range d.answered {
		tr.open(fakestripe.None)
	}
	if d.node != nil {
		d.node.Kill(t)
	}
	close(d.done)
}

// runAll runs all steps at the same time, each with its own seats, and kills the node once.
func (s *killStage) runAll() []string {
	s.t.Helper()
	rows := make([]string, len(checkoutSteps))
	fate := newSharedKill(len(rows))
	first := s.next
	s.next += len(rows)
	var all sync.WaitGroup
	for i := range checkoutSteps {
		all.Go(func() {
			s.t.Run(checkoutSteps[i].at, func(t *testing.T) {
				rows[i] = s.beside(t, fate, first+i).runBeside(&checkoutSteps[i])
			})
		})
	}
	all.Wait()
	s.killed = fate.node
	return rows
}

// beside returns a stage for one step, in the same hall and with the same shared kill.
func (s *killStage) beside(t *testing.T, fate *sharedKill, next int) *killStage {
	c := *s.c
	c.T = t
	own := &killStage{t: t, c: &c, provider: s.provider, prices: s.prices, shop: newFeedShop(), next: next, shared: fate}
	t.Cleanup(own.buyers.Wait)
	return own
}

func (s *killStage) runBeside(step *checkoutStep) string {
	s.t.Helper()
	defer func() {
		if !s.reachedKill { // the step failed before its kill
			s.shared.arrive(s.t)
		}
	}()
	return s.run(step)
}
