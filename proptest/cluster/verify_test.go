//go:build slow

package cluster

import (
	"fmt"
	"maps"

	"github.com/usherhq/usher/proptest/process"
)

// verify ends the load, and compares everything with what the clients were told: on each running node,
// seat by seat in the order of the history, and in the nodes' directories.
func (c *cluster) verify(l *load) {
	c.T.Helper()
	l.end()
	c.resolveSearches(l)
	nodes := c.Running()
	if !c.Alone {
		c.AwaitApplied(nodes)
	}
	final := c.awaitSameMaps(l, nodes)
	for _, n := range nodes {
		c.verifyStakes(l, n)
	}
	l.checkNoDoubles()
	l.history.linearize(c.T, final)
	for _, n := range nodes {
		n.Stop(c.T)
	}
	c.Inspect(nodes)
}

// end stops the load once it has made enough calls, however slow the machine is, and logs a summary.
func (l *load) end() {
	if l.stopped() && l.checkVolume() != nil {
		l.start()
	}
	process.Eventually(l.t, l.checkVolume)
	l.stop()
	l.t.Log(l.history.summary())
	for i, call := range l.history.failures(0) {
		if i < 5 {
			l.t.Logf("left without a response: %v", call)
		}
	}
}

// awaitSameMaps waits until all nodes show the same seats, and returns their status by event and seat.
func (c *cluster) awaitSameMaps(l *load, nodes []*process.Node) map[string]string {
	c.T.Helper()
	final := map[string]string{}
	for _, event := range l.events {
		c.Eventually(func() error {
			first, err := seatsAt(nodes[0].Public(), event)
			if err != nil {
				return err
			}
			for _, n := range nodes[1:] {
				other, err := seatsAt(n.Public(), event)
				if err != nil {
					return err
				}
				if !maps.Equal(first, other) {
					return fmt.Errorf("nodes %s and %s show different seats of %s", nodes[0].ID, n.ID, event)
				}
			}
			maps.Copy(final, first)
			return nil
		})
	}
	return final
}

// seatsAt returns the status of each seat of an event, by event and seat.
func seatsAt(api process.API, event string) (map[string]string, error) {
	seats, err := api.Seats(event)
	if err == nil && len(seats) != process.Rows*process.Seats {
		err = fmt.Errorf("event %s has %d seats at %s", event, len(seats), api.Base)
	}
	statuses := map[string]string{}
	for _, s := range seats {
		statuses[event+" "+s.SeatID] = s.Status
	}
	return statuses, err
}

// checkAllAnswered checks that every call of the stopped load got a definite response.
func (l *load) checkAllAnswered() {
	l.t.Helper()
	failures := l.history.failures(0)
	for _, call := range failures[:min(10, len(failures))] {
		l.t.Errorf("a client was left without a response: %v", call)
	}
}

// checkNoDoubles checks that no two holds have the same seat, and no two the same token.
func (l *load) checkNoDoubles() {
	l.t.Helper()
	owner := map[string]*stake{}
	tokens := map[string]*stake{}
	for _, s := range l.stakes {
		for _, token := range s.tokens() {
			if other := tokens[token]; other != nil {
				l.t.Errorf("fencing token %s was given twice: %+v and %+v", token, *other, *s)
			}
			tokens[token] = s
		}
		if s.perhaps != "" || s.status != "held" && s.status != "booked" {
			continue
		}
		for _, key := range s.keys() {
			if other := owner[key]; other != nil {
				l.t.Errorf("seat %s was sold twice: %+v and %+v", key, *other, *s)
			}
			owner[key] = s
		}
	}
}

// checkVolume checks that each kind of call has occurred several times: without load the test would check nothing.
func (l *load) checkVolume() error {
	counts := map[string]int{}
	for _, c := range l.history.all() {
		counts[string(c.verb)+" "+string(c.verdict())]++
	}
	for _, want := range []string{"hold ok", "hold refused", "extend ok", "release ok", "book ok", "cancel ok"} {
		if counts[want] < 5 {
			return fmt.Errorf("only %d × %s: too few to test anything", counts[want], want)
		}
	}
	return nil
}
