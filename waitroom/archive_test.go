package waitroom

import (
	"bytes"
	"testing"

	"github.com/usherhq/usher/shard/frame/frametest"
)

// Two replicas get the same commands, and one of them archives its room. Nobody can tell them apart.
func TestNobodySeesThatARoomIsArchived(t *testing.T) {
	const later = 100 * opens
	all := func(uint32) bool { return true }
	inv := newStock()
	kept := thaw(t, freeze(t, walk(t, 1, 300)), inv)
	if err := kept.Set(later/2, &Set{Mask: SetState | SetMaxActive, State: Open, MaxActive: 2}); err != nil {
		t.Fatal(err)
	}
	var crowd []Entrant
	for n := range uint64(20) {
		crowd = append(crowd, Entrant{ID: ident(1000 + n)})
	}
	if _, err := kept.Join(later/2, &Join{Room: 0, Entrants: crowd}); err != nil {
		t.Fatal(err)
	}
	kept.Step(later/2, 1000)
	if kept.Room(0).countInside() == 0 || len(kept.EvictableRooms(all, 1)) != 0 {
		t.Fatal("nobody is inside, or the room may leave all the same")
	}
	inv.ends = map[uint32]int64{0: 1, 1: 1, 2: 1}
	kept.Step(later, 1000)
	if len(kept.EvictableRooms(func(event uint32) bool { return event != 2 }, 1)) != 0 {
		t.Fatal("the room may leave while one of its events is in memory")
	}
	swapped, err := Restore(bytes.NewReader(freeze(t, kept)), inv, new(frametest.Archive), all)
	if err != nil {
		t.Fatal(err)
	}
	compare := func(when string, wantArchived bool) {
		t.Helper()
		if left, archived := swapped.Archived(0); archived != wantArchived || archived && left.Joined != kept.Room(0).Joined() {
			t.Errorf("%s: archived %v, with %+v", when, archived, left)
		}
		if swapped.Digest() != kept.Digest() || !bytes.Equal(freeze(t, swapped), freeze(t, kept)) || swapped.Check() != nil {
			t.Fatalf("%s: the replicas differ; Check: %v", when, swapped.Check())
		}
	}
	compare("restored", true)

	change := func() {
		for _, rs := range []*Rooms{kept, swapped} {
			if err := rs.Set(later, &Set{Mask: SetState | SetNewKey, State: Open}); err != nil {
				t.Fatal(err)
			}
		}
	}
	change()
	compare("changed", false)
	for _, changed := range []bool{true, false} {
		list := swapped.EvictableRooms(all, 1)
		if changed {
			change()
		}
		if err := list[0].Store(new(frametest.Archive)); err != nil {
			t.Fatal(err)
		}
		swapped.Evict(list, all)
		compare("stored", !changed)
	}

	clear(inv.ends) // the sales go on
	swapped.Reload(1)
	want, _ := kept.Step(2*later, 1000)
	if got, _ := swapped.Step(2*later, 1000); got != want || want == 0 {
		t.Errorf("%d are admitted, and %d by the replica that kept the room", got, want)
	}
	compare("on sale again", false)
}
