package group_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/frame/frametest"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// Commands run while an event is being stored. One of them may give its tour a new night, whose claims read the event.
func TestTourThatResumesDuringAnEvictionStaysInMemory(t *testing.T) {
	r := newRun(t)
	r.must(&shard.Upgrade{Version: shard.GuaranteeVersion})
	archive := new(frametest.Archive)
	r.State.SetArchive(archive)
	r.create(hall(50), 2)
	r.buy(0, r.hold(0, seats(0, 2)))
	r.must(&boxoffice.ChangeEvent{Rules: inventory.Rules{PerHolder: inventory.CountHolders}, OffsaleAt: r.now})
	room := waitroom.OpenRoom{ID: "tour", Config: waitroom.Config{MaxActive: 1, NewPerMinute: 1, FirstUse: hour, Session: hour, PerHolder: 4}}
	r.must(&room)
	r.pass(1000 * time.Hour)
	r.must(&shard.Expire{Limit: shard.ExpireLimit})

	past := r.State.EvictableEvents(r.now, 2)
	if len(past) != 1 || past[0].Store(archive) != nil {
		t.Fatalf("%d events can be evicted, want the first night", len(past))
	}
	room.Event = 1
	r.must(&room)
	if r.State.Evict(past) != 0 {
		t.Error("the first night is evicted while its tour is on sale")
	}
}
