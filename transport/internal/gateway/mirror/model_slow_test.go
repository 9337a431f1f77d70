//go:build slow

package mirror

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/transport/internal/backend"
)

// TestMirrorsAgainstEngine has two gateways at a node, and a third that moves between all three. Links fail, so upstreams lag.
func TestMirrorsAgainstEngine(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		rapid.SyncTest(rt, func(rt *rapid.T) {
			w := &world{n: newNode(rapidTB{t, rt}), history: map[engine.Cursor]*engine.SeatMap{}}
			for i := range w.gateways {
				w.gateways[i] = newGateway(w.n.t, w.n.b)
				w.newest[i] = map[string]uint64{}
			}
			w.gateways[2].link.connect(w.gateways[0].b)
			rt.Repeat(rapid.StateMachineActions(w))
			for i, upstream := range []*backend.Backend{w.n.b, w.n.b, w.gateways[0].b} {
				w.gateways[i].link.connect(upstream)
			}
			advance(4 * maxBackoff)
			for _, g := range w.gateways {
				w.n.checkCopy(g)
			}
		})
	})
}
