package live

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/usherhq/usher/transport/internal/limits"
)

func TestMapThatIsClosedAtOnceKeepsItsSlotForAWhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		pool := must(limits.NewBudget(limits.BudgetSizes{}, slog.New(slog.DiscardHandler), nil)).SpanMaps
		check := func(when string, want int) {
			synctest.Wait()
			if used, _ := pool.Stats(); used != want {
				t.Errorf("%s, %d slots are in use, want %d", when, used, want)
			}
		}
		kept := must(takeMapSlot(t.Context(), pool))
		must(takeMapSlot(t.Context(), pool)).release()
		check("at first", 2)
		time.Sleep(minSlotTime)
		check("later", 1)
		kept.release()
		check("in the end", 0)
	})
}
