package boxoffice

import (
	"errors"
	"fmt"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func (w *world) upgrade() {
	w.s.Apply(w.now, &shard.Upgrade{Version: shard.IsolationVersion}, new(shard.Result))
}

// step applies a Step in an entry that has work left for only one turn.
func (w *world) step() {
	w.o.worked = entryWork - 1
	w.do(&Step{Limit: 100})
}

func TestInterruptedRoundComesBeforeBuyers(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	w.upgrade()
	w.claim("cat", inventory.AreaCode(0, 3))
	pair := w.join("pam", Wish{Quantity: 2})
	ann := w.join("ann", Wish{Quantity: 1})
	ben := w.join("ben", Wish{Quantity: 1})
	w.o.worked = entryWork // by other commands of the entry
	w.do(&GiveBack{Event: 1, Booking: 1, Seats: []uint32{0}, Has: []Place{{Seat: 0}}})
	w.cancel(6)
	w.want("the entry has no work left", map[uint32]PartyStatus{ann: PartyWaiting})

	w.o.BeginEntry()
	for _, c := range []Command{
		&TakeBack{Event: 1, Booking: 1},
		&JoinWaitlist{Event: 1, Holder: []byte("eve"), Wish: Wish{Quantity: 1}, Offer: 900_000},
		&MoveBooking{Event: 1, Booking: 2, Hold: 2, Settings: 1, Exchange: Exchange{[]Pair{{1, 5}}, []Place{{Seat: 5}}}},
	} {
		if out := w.do(c); !errors.Is(out.Err, ErrOffering) {
			t.Errorf("%T: %v", c, out.Err)
		}
	}
	if err := w.o.BeforeClaim(w.now, 1); !errors.Is(err, ErrOffering) || w.o.NextDue() > w.now {
		t.Errorf("a claim: %v, and a step is due at %d", err, w.o.NextDue())
	}

	w.s, w.o = w.restore(nil)
	w.step()
	w.want("the pair has had its turn", map[uint32]PartyStatus{pair: PartyWaiting, ann: PartyWaiting})
	w.cancel(7) // beside seat 5, so the round must begin again
	w.step()
	w.want("two seats are side by side", map[uint32]PartyStatus{pair: PartyOffered, ann: PartyWaiting})
	w.step()
	w.step()
	w.want("one seat was left", map[uint32]PartyStatus{ann: PartyOffered, ben: PartyWaiting})
	if err := w.o.BeforeClaim(w.now, 1); err != nil || w.o.NextDue() <= w.now {
		t.Errorf("after the round a claim: %v, and a step is due at %d", err, w.o.NextDue())
	}
}

// A line whose search has failed is not searched again when the round continues.
func TestRoundSearchesOnceForEachLine(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	w.upgrade()
	w.claim("cat", inventory.AreaCode(0, 3))
	for i := range 30 {
		w.join(fmt.Sprint("party ", i), Wish{Quantity: uint32(2 + i%3)})
	}
	w.o.worked = entryWork
	for _, booking := range []uint32{1, 3, 5, 7} {
		w.cancel(booking)
	}
	steps := 0
	for ; w.o.IsOffering(1); steps++ {
		w.step()
	}
	if steps != 3 {
		t.Errorf("%d steps of one search each for 3 lines", steps)
	}
}

func TestRoundContinuesBehindAPartyThatWasPassedOver(t *testing.T) {
	w := newHall(t, inventory.Rules{PerHolder: 10})
	w.upgrade()
	ann, ben := w.join("ann", Wish{Quantity: 1, Category: 1}), w.join("ben", Wish{Quantity: 1, Category: 1})
	w.do(&ChangeEvent{Event: 1, Rules: inventory.Rules{PerHolder: 1}})
	w.claim("ann", inventory.AreaCode(0, 1))
	w.o.worked = entryWork
	w.cancel(1)
	w.step()
	w.s, w.o = w.restore(nil)
	w.step()
	w.want("ann may have no more", map[uint32]PartyStatus{ann: PartyWaiting, ben: PartyOffered})
}

// Replicas of earlier releases serve the whole list at once.
func TestRoundIsNotInterruptedBeforeTheUpgrade(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	ann := w.join("ann", Wish{Quantity: 1, Category: 1})
	w.o.worked = entryWork
	w.cancel(1)
	w.want("a seat is free", map[uint32]PartyStatus{ann: PartyOffered})
}
