//go:build slow

package engine_test

import (
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/shard"
)

// TestHookListIsFull: when the list of failed messages is full, later messages wait and are not lost. Sending all of them
// again before the receiver works does no harm.
func TestHookListIsFull(t *testing.T) {
	const most = shard.MaxAside
	x := newHookRig(t, 1)
	r := x.addHook(time.Nanosecond)
	r.refuses(http.StatusBadRequest, "")
	x.open(1)
	c := enginetest.Chart(enginetest.Layout{Seats: most + 1})
	event := eventOn(t, x.e, "big", c)
	for _, seat := range idsOf(c) {
		bookFor(t, x.e, "ada", event, seat)
	}
	last := x.awaitFailed(most)[most-1]
	x.clock.Advance(time.Second)
	x.retry(allMessages, most)
	x.until("the same list", func() bool {
		now := x.failed()
		return len(now) == most && now[0].Since.After(last.Since) && !slices.ContainsFunc(now, func(m engine.FailedMessage) bool { return m.Retrying })
	})
	r.responds(nil)
	x.retry(allMessages, most)
	x.until("all bookings", func() bool { return r.bookings() == most+1 })
	x.awaitFailed(0)
}

// TestHooksSurviveFailover: the next leader continues to send, and nothing is lost.
func TestHooksSurviveFailover(t *testing.T) {
	x := newHookRig(t, 2)
	r := x.addHook(0)
	all := openCluster(t, 1, func(c *engine.Config) {
		c.Hooks = x.cfg.Hooks
		c.Clock = x.clock
	})
	x.events = []string{hallEvent(t, all[0]).EventID}
	seats := seatIDs(4, 10)
	sell := func(e *engine.Engine, n int) {
		for _, seat := range seats[:n] {
			bookFor(t, e, "ada", x.events[0], seat)
		}
		seats = seats[n:]
	}
	for round := range 3 {
		sell(all[round], 8)
		transferLead(t, all[0], 1)
		sell(all[(round+1)%3], 4)
	}
	leader := -1
	eventually(t, "a leader", func() bool {
		leader = slices.Index([]string{"a", "b", "c"}, clusterOf(t, all[0]).Groups[1].Leader)
		return leader >= 0
	})
	noError(t, all[leader].Close())
	x.e = all[(leader+1)%3]
	sell(x.e, 4)
	eventually(t, "all 40 bookings", func() bool { return r.bookings() == 40 })
	r.checkAll()
}
