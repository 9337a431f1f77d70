//go:build slow

package engine_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestPaymentContinuesAfterAPanic(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(time.Now())
	e, event := open(t, engine.Config{Groups: 1, Clock: clock})
	h := hold(t, e, event, "A-1")
	_, err := e.Book(t.Context(), bookRequest(h, `{"method":"sandbox","outcome":"pending","delay_ms":2000}`))
	wantIs(t, "Book", err, engine.ErrPaymentPending)
	skip := haltGroupOf(t, e, event)
	eventually(t, "nobody drives the checkout", func() bool { return e.Resting(1) == 0 })
	must(e.Admin().SkipCommand(t.Context(), skip))(t)
	await(t, "the hold is booked", h.HoldID, e.HoldByID, func(h engine.Hold) bool {
		clock.Advance(100 * time.Millisecond)
		return h.Status == engine.HoldBooked
	})
}
