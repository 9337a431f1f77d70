package engine

import (
	"testing"
	"time"

	"github.com/usherhq/usher/shard"
)

// TestExpiredNightsAreToldAtTheFirstLook: the first scan tells the other groups that a hold over several
// events has expired. It does not wait for a coordinator, because none exists, and the seats stay held in
// these groups until then.
func TestExpiredNightsAreToldAtTheFirstLook(t *testing.T) {
	t.Parallel()
	clock := newAheadClock()
	e, refs := openNights(t, Config{Dir: t.TempDir(), Groups: 3, Clock: clock})
	defer closeEngine(t, e)
	var items []ItemRequest
	for _, ref := range refs {
		items = append(items, ItemRequest{EventID: ref.ID, SeatIDs: []string{"1"}})
	}
	if _, err := e.Hold(t.Context(), HoldRequest{HolderID: "ada", Items: items, TTL: time.Minute}); err != nil {
		t.Fatal(err)
	}
	clock.pass(time.Minute)
	awaitHeld(t, e, refs[0], 0)
	e.jobs.CatchUp()
	for _, ref := range refs[1:] {
		held := -1
		if err := e.replicas.Reader(ref.Group).View(func(s *shard.State) { held = int(s.Event(ref.No).Counts().Held) }); err != nil || held != 0 {
			t.Errorf("%s: %d seats are held, %v", ref.ID, held, err)
		}
	}
}
