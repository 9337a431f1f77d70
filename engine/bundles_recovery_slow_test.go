//go:build slow

package engine_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/claims"
)

// TestCoordinatorDiesBetweenSteps stops a hold over three groups after each step and restarts the engine.
// Then the seats of all three nights must be held, or of none, and nothing may stay open. No group was told
// anything, so the engine has to find the unfinished hold itself.
func TestCoordinatorDiesBetweenSteps(t *testing.T) {
	t.Parallel()
	for stop := range 6 {
		t.Run(fmt.Sprint("after step ", stop), func(t *testing.T) {
			t.Parallel()
			clock := enginetest.NewRunningClock()
			cfg := engine.Config{Dir: t.TempDir(), Groups: 3, Clock: jumping{clock}}
			e, refs := openNights(t, cfg)
			committed := takeSteps(t, e, e.Reservation("ada", 10*time.Minute, refs, 1, 2), stop)
			noError(t, e.Close())
			clock.Advance(claims.WaitToAsk + time.Second)
			e = start(t, cfg)
			awaitQuiet(t, e)
			awaitSeat(t, e, refs, 1, committed)
			awaitSeat(t, e, refs, 2, committed)
		})
	}
}
