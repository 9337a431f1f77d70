package group_test

import (
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// The anonymous guests of one network may hold 15 of these 50 seats.
func TestPromisesKeepToTheShareOfANetwork(t *testing.T) {
	r := newRun(t)
	r.must(&shard.Upgrade{Version: shard.GuaranteeVersion})
	r.create(hall(50), 1)
	r.must(&boxoffice.ChangeEvent{Rules: inventory.Rules{PerHolder: 10}})
	r.must(&waitroom.OpenRoom{ID: "room", Config: waitroom.Config{MaxActive: 10, NewPerMinute: 6000, FirstUse: hour, Session: hour, Guarantee: true}})
	mark := network.NewMark(7, false)
	for i, want := range []uint32{10, 5, 0} {
		guest := asker(i, waitroom.Request{})
		guest.Mark = mark
		r.must(&waitroom.Join{Marked: true, Entrants: []waitroom.Entrant{guest}})
		if got, _ := r.Rooms.Room(0).Ticket(uint32(1+i), r.now); got.State != waitroom.Admitted || got.Guaranteed != want {
			t.Fatalf("guest %d is not guaranteed %d: %+v", i, want, got)
		}
		r = r.restored()
	}

	// The last guest takes more than was promised, which must not cost the first one anything.
	r.must(&shard.Hold{Seats: seats(0, 10), Holder: []byte("2"), TTL: hour, Buyer: true, Mark: mark})
	r.must(&shard.Hold{Seats: seats(10, 10), Holder: []byte("0"), TTL: hour, Buyer: true, Mark: mark})
	if err := r.Check(); err != nil {
		t.Error(err)
	}
}
