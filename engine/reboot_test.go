package engine_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// TestRetryAfterRebootWithWrongClock: a machine that boots with its clock a month ahead still knows the last idempotency keys.
func TestRetryAfterRebootWithWrongClock(t *testing.T) {
	t.Parallel()
	clock := testkit.NewClock()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: clock}
	e := must(engine.Open(t.Context(), cfg))(t)
	putHall(t, e)
	ev := must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", EventDate: "2099-01-01", ChartID: "hall"}))(t)
	claim := engine.HoldRequest{EventID: ev.EventID, SeatIDs: []string{"A-1"}, HolderID: "ada", IdempotencyKey: "in flight"}
	first := must(e.Hold(t.Context(), claim))(t)
	noError(t, e.Close())

	clock.ID = "another boot"
	clock.Jump(30 * 24 * time.Hour)
	e = must(engine.Open(t.Context(), cfg))(t)
	defer testkit.Close(t, e)
	clock.Elapse(50 * time.Minute)
	if retry := must(e.Hold(t.Context(), claim))(t); retry.HoldID != first.HoldID {
		t.Errorf("the retry has the hold %s, and the first attempt had %s", retry.HoldID, first.HoldID)
	}
}
