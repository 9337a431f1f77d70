package group_test

import (
	"errors"
	"testing"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/waitroom"
)

const searchedNights = 40

// newLongSearch returns a run at a cluster version in which two parties are about to be admitted. Only the last night has seats for
// the first party, and no night for the second.
func newLongSearch(t *testing.T, version uint32) *run {
	r := newRun(t)
	r.must(&shard.Upgrade{Version: version})
	r.fragmentedTour(20_000, searchedNights, 50, "")
	r.freeRow(searchedNights - 1)
	r.ask(0, 2, func(i int) waitroom.Request { return partyApart(4 * i) })
	r.now += time.Minute.Milliseconds()
	return r
}

func partyApart(skippedCategories int) waitroom.Request {
	q := ranked(15, skippedCategories)
	q.Apart = true
	return q
}

// freeRow makes 17 adjacent seats of the first category available.
func (r *run) freeRow(event uint32) {
	r.must(&shard.Block{Event: event, Seats: []uint32{5, 8, 11, 14, 17}, Unblock: true})
}

func (r *run) admitStep() uint32 {
	return r.must(&waitroom.Admit{Limit: stepLimit, Shared: true}).Count
}

func (r *run) offerOf(ticket uint32) waitroom.Offer {
	info, _ := r.Rooms.Room(0).Ticket(ticket, r.now)
	return info.Offer
}

func TestInterruptedSearchEndsWithTheSameOffer(t *testing.T) {
	whole := newLongSearch(t, shard.RequestsVersion)
	if whole.admitStep() == 0 {
		t.Fatal("the search is interrupted at a cluster version that lacks the rule")
	}
	whole.pass(0)

	r := newLongSearch(t, shard.PartialSearchVersion)
	if r.admitStep() != 0 {
		t.Fatal("the search of all nights is in one entry")
	}
	change := &waitroom.SetRequest{Ticket: 1, Request: new(ranked(2, 0)).Pack()}
	if err := r.apply(change).Err; !errors.Is(err, waitroom.ErrNotWaiting) {
		t.Errorf("a change of the request during its search: %v", err)
	}
	twin := r.restored()
	for r.Rooms.Due(r.now) {
		if r.admitStep() != twin.admitStep() || r.Rooms.Digest() != twin.Rooms.Digest() {
			t.Fatal("a restored replica continues in another way")
		}
	}
	if first := r.offerOf(1); first != whole.offerOf(1) || first.Event != searchedNights-1 {
		t.Errorf("the first party gets %+v, and %+v without interruptions", first, whole.offerOf(1))
	}
	if second := r.offerOf(2); second != whole.offerOf(2) || second.Miss != waitroom.MissSeats {
		t.Errorf("the second party gets %+v, and %+v without interruptions", second, whole.offerOf(2))
	}
}

func TestInterruptedSearchStartsOverAfterAPause(t *testing.T) {
	r := newLongSearch(t, shard.PartialSearchVersion)
	r.admitStep()
	r.must(&waitroom.Set{Mask: waitroom.SetState, State: waitroom.Paused})
	r.pass(time.Minute)
	r.freeRow(0)
	r.must(&waitroom.Set{Mask: waitroom.SetState, State: waitroom.Open})
	r.pass(time.Minute)
	if got := r.offerOf(1); got.Hold == 0 || got.Event != 0 {
		t.Errorf("the party gets %+v, though the first night has seats again", got)
	}
}
