package group_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// guaranteedGuests returns a hall with a guarantee of ten places a turn, whose line some anonymous guests of one network have joined.
func guaranteedGuests(t *testing.T, places, guests int) (*run, network.Mark) {
	r := newRun(t)
	r.must(&shard.Upgrade{Version: shard.GuaranteeVersion})
	r.create(hall(places/2), 1) // as many standing places as seats
	r.must(&boxoffice.ChangeEvent{Rules: inventory.Rules{PerHolder: 10}})
	r.must(&waitroom.OpenRoom{ID: "room", Config: waitroom.Config{MaxActive: 100, NewPerMinute: 6000, FirstUse: hour, Session: hour, Guarantee: true}})
	mark := network.NewMark(7, false)
	for i := range guests {
		guest := asker(i, waitroom.Request{})
		guest.Mark = mark
		r.must(&waitroom.Join{Marked: true, Entrants: []waitroom.Entrant{guest}})
	}
	r.pass(time.Minute)
	return r.restored(), mark
}

// The anonymous guests of one network may hold 15 of these 60 places at a time.
func TestPlacesAreKeptWhileANetworkHoldsItsShare(t *testing.T) {
	r, mark := guaranteedGuests(t, 60, 6)
	first := r.must(&shard.Hold{Seats: seats(0, 10), Holder: []byte("0"), TTL: hour, Buyer: true, Mark: mark})
	last := &shard.Hold{Seats: seats(10, 10), Holder: []byte("2"), TTL: hour, Buyer: true, Mark: mark}
	if err := r.apply(last).Err; err != network.ErrPlaces {
		t.Fatalf("a claim beyond the share: %v", err)
	}
	if err := r.apply(&shard.Hold{Seats: seats(20, 1), Holder: []byte("stranger"), TTL: hour}).Err; err != inventory.ErrPromised {
		t.Fatalf("a claim of the guests' places: %v", err)
	}
	r.must(&shard.Release{Hold: first.Number})
	r.must(last)
	if err := r.Check(); err != nil {
		t.Error(err)
	}
}

func TestDeferredTicketsArePromisedHalfOfThePlaces(t *testing.T) {
	r, _ := guaranteedGuests(t, 200, 40)
	if info := r.Rooms.Room(0).Info(r.now); info.Admitted != 10 || info.Promised != 100 {
		t.Fatalf("%d guests are inside with %d places", info.Admitted, info.Promised)
	}
	for range 3 {
		r.pass(time.Hour)
	}
	if info := r.Rooms.Room(0).Info(r.now); info.Deferred+info.Waiting > 0 {
		t.Errorf("%d guests have had no turn", info.Deferred+info.Waiting)
	}
}
