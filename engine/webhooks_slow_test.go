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
