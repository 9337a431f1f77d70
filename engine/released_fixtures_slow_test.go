//go:build slow

package engine_test

import (
	"os"
	"regexp"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/raftfsm/machine"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// No response shows how these fixtures are stored. So the scripts that open them would also pass if they had lost their point.

func TestReleasedOutboxHasUnfiledEntries(t *testing.T) {
	t.Parallel()
	folder := must(inspect.Replay(t.Context(), unpackRelease(t, "949c30a0d/outbox")))(t)
	defer folder.Close()
	directory := folder.Machines[0].(*machine.Directory).Dir
	unfiled := 0
	for _, m := range folder.Machines[1:] {
		outbox := m.(*machine.Seats).AuditOutbox()
		unfiled += len(directory.UnfiledAudit(outbox.Entries()))
	}
	if unfiled != 2 {
		t.Errorf("%d entries are only in an outbox, want 2", unfiled)
	}
}

func TestReleasedStockIsEvictedAgain(t *testing.T) {
	t.Parallel()
	const fixture = "949c30a0d/stock"
	e := start(t, engine.Config{Dir: unpackRelease(t, fixture), ArchiveAfter: time.Second})
	ref, booking, err := catalog.BookingID(releasedID(t, fixture, "ADA"))(t.Context(), e.Parts().Catalog)
	noError(t, err)
	eventually(t, "the eviction of Ada's booking", func() (evicted bool) {
		noError(t, e.Parts().Replicas.Reader(ref.Group).View(func(s *shard.State) { evicted = s.Event(ref.No).IsEvicted(booking) }))
		return evicted
	})
}

func TestReleasedStayIsAPlainSpan(t *testing.T) {
	t.Parallel()
	const fixture = "949c30a0d/rooms"
	e := start(t, engine.Config{Dir: unpackRelease(t, fixture)})
	ref, hold, err := catalog.HoldID(releasedID(t, fixture, "DAN"))(t.Context(), e.Parts().Catalog)
	noError(t, err)
	noError(t, e.Parts().Replicas.Reader(ref.Group).View(func(s *shard.State) {
		if h, known := s.Event(ref.No).Hold(hold); !known || h.Night() != inventory.HoldFirstNight {
			t.Error("Dan's hold is not the first night of a plain span")
		}
	}))
}

// releasedID returns the id that a fixture's file ids has under a name.
func releasedID(t *testing.T, fixture, name string) string {
	ids := must(os.ReadFile(releases + "/" + fixture + "/ids"))(t)
	return string(regexp.MustCompile(name + `=(\w+)`).FindSubmatch(ids)[1])
}
