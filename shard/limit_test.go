package shard

import (
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func (w *world) wantHolderSeats(holder string, want uint32) {
	w.Helper()
	if got := w.event().HolderSeats(holder); got != want {
		w.Fatalf("%s has %d, want %d", holder, got, want)
	}
}

// The limit counts held and booked seats. Freed seats no longer count.
func TestLimitCountsHeldAndBooked(t *testing.T) {
	w := theatre(t, inventory.Rules{PerHolder: 4}, 1, "......")
	a := w.ok(w.hold(0, 1))
	w.ok(w.book(w.ok(w.hold(2)).Number, 0))
	w.wantHolderSeats("ann", 3)
	if out := w.wantError(inventory.ErrLimitExceeded, w.hold(3, 4)); out.Count != 3 {
		t.Fatalf("answer is %+v", out)
	}
	w.ok(w.hold(inventory.AreaCode(0, 1)))
	w.wantError(inventory.ErrLimitExceeded, w.hold(inventory.AreaCode(1, 1)))
	w.reload()
	w.wantHolderSeats("ann", 4)
	w.ok(w.release(a.Number, 0))
	w.ok(w.cancel(1))
	w.wantHolderSeats("ann", 1)
	w.ok(w.hold(3, 4, 5))
}

func TestLimitIsOneHolders(t *testing.T) {
	w := theatre(t, inventory.Rules{PerHolder: 1}, 2, "......")
	w.ok(w.hold(0))
	w.ok(w.claim(Claim{Items: []inventory.Item{night(0, 1)}, Holder: []byte("bob")}))
	w.ok(w.claim(items(night(1, 0)))) // the limit is for each event
	w.wantHolderSeats("bob", 1)
	w.wantHolderSeats("eve", 0)
}

// An expired hold does not count toward its holder's limit, even before a sweep.
func TestLimitForgetsWhatHasLapsed(t *testing.T) {
	w := theatre(t, inventory.Rules{PerHolder: 2}, 1, "......")
	w.ok(w.holdFor(inventory.MinTTL, 0, 1))
	w.wait(inventory.MinTTL)
	w.ok(w.hold(4, 5))
	w.wantHolderSeats("ann", 2)
	w.wantHold(1, inventory.HoldExpired)
}

func TestLimitOfManyWays(t *testing.T) {
	w := theatre(t, inventory.Rules{PerHolder: 2}, 2, "......")
	w.wantError(inventory.ErrLimitExceeded, w.claim(items(bestOf(0, 3))))
	w.wantError(inventory.ErrLimitExceeded, w.claim(items(night(1, 0), night(0, 0, 1, 2))))
	it := night(0, 0, 1, 2)
	it.IfGone = inventory.GoneReplace
	w.wantError(inventory.ErrLimitExceeded, w.claim(items(it)))
	w.wantGranted(w.claim(Claim{Items: []inventory.Item{bestOf(0, 2), bestOf(1, 2)}, Same: true}), []uint32{2, 3}, []uint32{2, 3})
}
