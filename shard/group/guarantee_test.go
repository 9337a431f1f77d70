package group_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// guaranteedGuests returns a hall with a guarantee of ten places a turn, whose line some anonymous guests of one network have joined.
func guaranteedGuests(t *testing.T, version uint32, places, guests int) (*run, network.Mark) {
	r := newRun(t)
	r.must(&shard.Upgrade{Version: version})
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
func TestShareRefusesAPromiseInOlderClusters(t *testing.T) {
	r, mark := guaranteedGuests(t, shard.GuaranteeVersion, 60, 6)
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

func TestPromiseOfAnOlderClusterIsKeptAfterTheUpgrade(t *testing.T) {
	r, mark := guaranteedGuests(t, shard.GuaranteeVersion, 60, 3)
	r.must(&shard.Upgrade{Version: waitroom.ShareTurnsVersion})
	for i := range 3 {
		r.must(&shard.Hold{Seats: seats(10*i, 10), Holder: fmt.Append(nil, i), TTL: hour, Buyer: true, Mark: mark})
	}
}

// parkedAfterADraw returns a hall where a network may have one guest inside, and the tickets of its others in the order of the draw.
func parkedAfterADraw(t *testing.T) (r *run, parked []uint32) {
	r = newRun(t)
	r.must(&shard.Upgrade{Version: waitroom.ShareTurnsVersion})
	r.create(hall(100), 1)
	r.must(&boxoffice.ChangeEvent{Rules: inventory.Rules{PerHolder: 10}})
	r.must(&waitroom.OpenRoom{ID: "room", Config: waitroom.Config{
		MaxActive: 100, NewPerMinute: 6000, FirstUse: hour, Session: hour, Guarantee: true, Lobby: true, OpensAt: r.now + 1000,
	}})
	const guests = network.LeastEntries / 2
	for i := range guests + 5 {
		buyer := asker(i, waitroom.Request{})
		if i < guests {
			buyer.Mark = network.NewMark(7, false)
		}
		r.must(&waitroom.Join{Marked: true, Entrants: []waitroom.Entrant{buyer}})
	}
	r.pass(time.Minute)
	r = r.restored()

	room := r.Rooms.Room(0)
	if info := room.Info(r.now); info.Admitted != 1+5 || info.Deferred != guests-1 {
		t.Fatalf("%d are inside, and %d are deferred", info.Admitted, info.Deferred)
	}
	return r, slices.DeleteFunc(drawnTickets(room), func(n uint32) bool { return stateOfTicket(r, n) != waitroom.Deferred })
}

func drawnTickets(room *waitroom.Room) (tickets []uint32) {
	var entries []waitroom.DrawEntry
	room.Entrants(1, 100, func(e waitroom.DrawEntry) { entries = append(entries, e) })
	slices.SortFunc(entries, func(a, b waitroom.DrawEntry) int { return cmp.Compare(a.Ordinal, b.Ordinal) })
	for _, e := range entries {
		n, _ := room.Find(e.ID)
		tickets = append(tickets, n)
	}
	return tickets
}

func stateOfTicket(r *run, n uint32) waitroom.TicketState {
	state, _, _ := r.Rooms.Room(0).State(n)
	return state
}

func TestParkedTicketsKeepTheOrderOfTheDraw(t *testing.T) {
	r, parked := parkedAfterADraw(t)
	if slices.IsSorted(parked) {
		t.Fatal("the draw has kept the order of arrival")
	}
	for _, n := range parked {
		r.pass(time.Hour)
		r = r.restored()
		if state := stateOfTicket(r, n); state != waitroom.Admitted {
			t.Fatalf("ticket %d of %v is in state %d", n, parked, state)
		}
	}
}

func TestParkedTicketsFollowTheRulesForGuests(t *testing.T) {
	for want, rules := range map[waitroom.TicketState]network.Rules{waitroom.Admitted: {Percent: 100}, waitroom.Barred: {NoAnonymous: true}} {
		r, parked := parkedAfterADraw(t)
		r.must(&boxoffice.ChangeEvent{Rules: inventory.Rules{PerHolder: 10}, Limits: inventory.HoldLimits{Guests: rules}})
		r.pass(time.Hour)
		r = r.restored()
		for _, n := range parked {
			if state := stateOfTicket(r, n); state != want {
				t.Errorf("with %+v, ticket %d is in state %d", rules, n, state)
			}
		}
	}
}

func TestDeferredTicketsArePromisedHalfOfThePlaces(t *testing.T) {
	r, _ := guaranteedGuests(t, shard.GuaranteeVersion, 200, 40)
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
