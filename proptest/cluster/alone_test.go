//go:build slow

package cluster

import (
	"encoding/json"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/internal/property"
	"github.com/usherhq/usher/proptest/process"
)

// TestKill kills a single node under load, USHER_PROPTEST_KILLS times (default 3). It has no peer to recover from, so everything
// that it has acknowledged must be on its disk. A request that got no response has a single outcome when it is retried.
func TestKill(t *testing.T) {
	c := newCluster(t, process.Config{Alone: true})
	l := c.newLoad()
	n := c.Nodes[0]
	l.pause = time.Microsecond // so that each kill cuts writes off
	l.start()
	rng := rand.New(rand.NewPCG(uint64(property.FirstSeed(t)), 0))
	for range property.FromEnv(t, "USHER_PROPTEST_KILLS", 3) {
		due := len(l.history.all()) + 300 + rng.IntN(1200)
		c.Eventually(func() error { return process.Unless(len(l.history.all()) >= due, "fewer than %d calls", due) })
		func() {
			l.outage.Lock()
			defer l.outage.Unlock()
			n.Kill(t)
			n.Start(t)
			c.WaitReady(n)
		}()
		l.awaitCallsInFlight()
	}
	l.end()
	l.checkAllAnswered()
	l.checkRetries(n)
	l.checkExpiries(n)
	c.verify(l)
}

// checkRetries repeats the accepted calls that a kill had cut off, and a tenth of the others. They must get the same response.
func (l *load) checkRetries(n *process.Node) {
	for i, call := range l.history.all() {
		if call.verdict() != wasDone || len(call.tries) == 1 && i%10 != 0 {
			continue
		}
		first := call.last().response
		if again, err := n.Public().Do(call.write); err != nil || again.Status != first.Status || again.Identity() != first.Identity() {
			l.t.Errorf("%v\nagain: %d %s, %v", call, again.Status, again.Body, err)
		}
	}
}

// checkExpiries checks that each live hold is what its last response said, with its expiry.
func (l *load) checkExpiries(n *process.Node) {
	last := map[string]string{} // by hold
	for _, call := range l.history.all() {
		last[call.hold] = call.last().response.Body
	}
	for _, s := range l.stakes {
		if s.status != "held" {
			continue
		}
		var got, want process.Hold
		n.Public().Must(l.t, 200, process.Get("/v1/reservations/"+s.hold), &got)
		if err := json.Unmarshal([]byte(last[s.hold]), &want); err != nil || got.ExpiresAt != want.ExpiresAt || got.Token != want.Token {
			l.t.Errorf("a hold was acknowledged as %+v, but is %+v: %v", want, got, err)
		}
	}
}
