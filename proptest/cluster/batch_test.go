//go:build slow

package cluster

import (
	"errors"
	"slices"

	"github.com/usherhq/usher/proptest/process"
)

// holdMany makes several claims in one request; they may want the same seats. Each stands for itself, so the history
// has each as a call of its own. It returns the last one.
func (c *clusterClient) holdMany() (last *clusterCall) {
	calls := make([]*clusterCall, 2+c.rng.IntN(5))
	for i := range calls {
		call, w := c.anyClaim()
		c.prepare(call, w)
		calls[i] = call
	}
	first := c.node()
	answers := c.tryTogether(calls, first)
	var failed []*clusterCall
	for _, call := range calls {
		if call.failed() {
			failed = append(failed, call)
		}
	}
	if len(failed) > 0 {
		second := c.tryTogether(failed, c.otherNode(first))
		for i, call := range failed {
			answers[slices.Index(calls, call)] = second[i]
		}
	}
	for i, a := range answers {
		if last != nil {
			c.load.history.add(last)
		}
		last = calls[i]
		c.claimed(last, a)
	}
	return last
}

// tryTogether sends the calls as one batch, and returns the response to each.
func (c *clusterClient) tryTogether(calls []*clusterCall, n *process.Node) []process.Response {
	requests := make([]process.Request, len(calls))
	for i, call := range calls {
		requests[i] = call.write
	}
	start := c.load.history.now()
	answers, err := n.Public().Batch(requests)
	if errors.Is(err, process.ErrBadBatch) {
		c.load.t.Error(err)
	}
	for i, call := range calls {
		c.tried(call, n, start, answers[i], err)
	}
	return answers
}
