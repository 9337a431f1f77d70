//go:build slow

package cluster

import (
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/proptest/process"
)

// TestGatewaysSurviveUpstreams kills, and then pauses, the node that the gateways use, while clients buy only through them.
// The history must explain every outcome that a gateway has reported, and watchers keep their websockets without a gap.
func TestGatewaysSurviveUpstreams(t *testing.T) {
	c := newFronted(t, process.Config{})
	l := c.newRealLoad()
	watchers := c.watchAll()
	l.use(c.Gateways...)
	l.start()
	l.hotGroup(c.cluster)
	c.readOwnWrites(l, process.Rows-1)

	killed := c.Upstream()
	killed.Kill(t)
	t.Logf("accepted again %v after the kill", l.waitAccepted(c.cluster, c.outer.ID, l.history.now()))
	c.readOwnWrites(l, process.Rows-2)
	killed.Start(t)
	c.WaitReady(killed)

	paused := c.Upstream()
	paused.Signal(t, process.Pause)
	at := l.history.now()
	stuck := c.claimOnce(l, process.Rows-3)
	t.Logf("accepted again %v after the pause", l.waitAccepted(c.cluster, c.outer.ID, at))
	// It now reads the claims from its socket. After a pause of 10 s within a write, it would stop as for a stalled disk.
	paused.Signal(t, process.Continue)
	c.readOwnWrites(l, process.Rows-4)
	c.WaitReady(paused)
	c.resolve(l, stuck)

	l.stop()
	c.awaitRight(watchers...)
	c.verify(l)
}

// readOwnWrites holds seats of an unused row. The next map from the same gateway must show each.
func (c *fronted) readOwnWrites(l *load, row int) {
	c.T.Helper()
	const refreshTimeout = 500 * time.Millisecond // after which a gateway serves what it has
	shown := 0
	for i := range 20 {
		seat := process.Seat(row, i)
		g := c.Gateways[i%2]
		call := l.visitor(i/2, g).holdOf(l.events[0], seat)
		l.history.add(call)
		asked := time.Now()
		seats, err := seatsAt(g.Public(), l.events[0])
		switch {
		case err != nil:
			c.T.Error(err)
		case seats[l.events[0]+" "+seat] == "held":
			shown++
		case call.tries[0].verdict == wasDone && time.Since(asked) < refreshTimeout:
			c.T.Errorf("the map of %s does not show %v", g.ID, call)
		}
	}
	if shown == 0 {
		c.T.Error("no map has shown its caller's hold")
	}
}

// claimOnce claims seats of an unused row at the same time, without retries.
func (c *fronted) claimOnce(l *load, row int) []*clusterCall {
	calls := make([]*clusterCall, 12)
	var clients sync.WaitGroup
	for i := range calls {
		clients.Go(func() {
			client := l.visitor(i/2, c.Gateways[i%2])
			call, w := client.claim(l.events[0], []string{process.Seat(row, i)})
			calls[i] = call
			call.single = true
			client.claimed(call, client.call(call, w))
		})
	}
	clients.Wait()
	return calls
}

// resolve adds the claims of claimOnce to the history. It retries those of unknown outcome: nobody else wants their seats, so a
// refusal would mean that a claim has collided with its own first attempt.
func (c *fronted) resolve(l *load, calls []*clusterCall) {
	c.T.Helper()
	retried := 0
	for _, call := range calls {
		if call.verdict() == unknown {
			retried++
			client := l.visitor(call.client-clusterClients, nil)
			c.Eventually(func() error {
				client.claimed(call, client.try(call, c.outer))
				return process.Unless(!call.failed(), "no definite response: %v", call)
			})
		}
		if call.verdict() == wasRefused {
			c.T.Errorf("a free seat was refused: %v", call)
		}
		l.history.add(call)
	}
	if retried == 0 {
		c.T.Errorf("no claim that was sent to the paused node has an unknown outcome; the first: %v", calls[0])
	}
}
