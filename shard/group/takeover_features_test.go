package group_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/waitroom"
)

// adaTakesOver lets the confirmed guest ada take over a guest, checks the state, and returns ada's ticket in a restored replica.
func (r *run) adaTakesOver(guest string) waitroom.TicketInfo {
	r.Helper()
	r.must(&group.TakeOver{From: guest, To: "ada", Confirmed: true})
	if err := r.Check(); err != nil {
		r.Fatal(err)
	}
	ticket, isLive := r.restored().liveTicket("ada")
	if !isLive {
		r.Fatal("ada has no ticket")
	}
	return ticket
}

func TestTakenOverRequestCountsUntilItLeaves(t *testing.T) {
	r := guestRoom(t, waitroom.Config{MaxActive: 1})
	r.ask(0, 3, pairOfSeats)
	r.adaTakesOver("1")
	room := r.Rooms.Room(0)
	if ahead := room.RequestedAhead(2); ahead != 2 {
		t.Errorf("%d places are requested ahead of the next ticket", ahead)
	}
	r.must(&waitroom.Leave{Ticket: room.LiveTicket("ada")})
	if err := r.Check(); err != nil {
		t.Error(err)
	}
}

func TestTakeoverOfADeferredTicketWhileTheRoomDrains(t *testing.T) {
	r := guestRoom(t, waitroom.Config{MaxActive: 1})
	for i := range 8 {
		r.joinAsGuest(2 * i)
	}
	r.must(&waitroom.Set{Mask: waitroom.SetState, State: waitroom.Draining})
	before, _ := r.liveTicket("14")
	if after := r.adaTakesOver("14"); before.State != waitroom.Deferred || after.State != waitroom.Waiting {
		t.Errorf("%+v has become %+v", before, after)
	}
}

// After an outage, a takeover can come before the step that ends overdue admissions.
func TestTakeoverPrefersAPositionToAnOverdueTurn(t *testing.T) {
	r := guestRoom(t, waitroom.Config{MaxActive: 1})
	for i := range 3 {
		r.joinAsGuest(i)
	}
	before := r.adaTakesOver("2")
	r.now += hour
	if after := r.adaTakesOver("0"); after.State != waitroom.Waiting || after.Ordinal != before.Ordinal {
		t.Errorf("%+v has become %+v", before, after)
	}
}

func TestTakeoverPrefersANightWithSeats(t *testing.T) {
	r := newRun(t)
	r.must(&shard.Upgrade{Version: waitroom.TakeoverVersion})
	r.tour(striped(10, 10), 2, inventory.Rules{})
	r.must(&waitroom.Set{Mask: waitroom.SetState, State: waitroom.Paused, Reason: "not yet"})
	r.must(&shard.Block{Seats: seats(0, 10)})
	for night := range 2 {
		guest := asker(night, waitroom.Request{})
		guest.Wanted, _ = waitroom.Prefer(night)
		r.must(&waitroom.Join{Entrants: []waitroom.Entrant{guest}})
	}
	before := r.adaTakesOver("1")
	if after := r.adaTakesOver("0"); !after.Possible || after.Ordinal != before.Ordinal {
		t.Errorf("%+v has become %+v", before, after)
	}
}

func TestTakeoverOfAnErasedInvitation(t *testing.T) {
	r := guestRoom(t, waitroom.Config{MaxActive: 1, Invited: true})
	r.joinAsGuest(0)
	r.Rooms.EraseInvitation(r.now, 0, 1, "erased")
	r.adaTakesOver("0")
	if allowed := r.Rooms.SeatsAllowed(0, []byte("ada")); allowed != 2 {
		t.Errorf("the new holder may have %d places", allowed)
	}
}

func TestShopsBuyerDoesNotWaitForTheGuestsNetwork(t *testing.T) {
	r, _ := guaranteedGuests(t, waitroom.TakeoverVersion, 60, 6)
	for _, guest := range []string{"1", "2"} { // with guest 0, they use up the share of confirmed guests
		r.must(&group.TakeOver{From: guest, To: "confirmed " + guest, Confirmed: true})
	}
	r.must(&waitroom.Set{Mask: waitroom.SetMaxActive, MaxActive: 3})
	for _, guest := range []string{"3", "4"} {
		r.must(&group.TakeOver{From: guest, To: "buyer " + guest})
	}
	r = r.restored()
	r.must(&waitroom.Leave{Ticket: r.Rooms.Room(0).LiveTicket("buyer 3")})
	r.must(&waitroom.Set{Mask: waitroom.SetMaxActive, MaxActive: 4})
	r.pass(time.Second)
	if after, _ := r.liveTicket("buyer 4"); after.State != waitroom.Admitted || after.Mark != 0 {
		t.Errorf("the buyer's ticket is %+v", after)
	}
	if err := r.Check(); err != nil {
		t.Error(err)
	}
}

func TestWaitingListStaysBehindASuccessor(t *testing.T) {
	r := guestRoom(t, waitroom.Config{MaxActive: 1})
	r.joinAsGuest(0)
	newest, own := r.Rooms.AddParty(r.now, 0, asker(1, waitroom.Request{}).ID, []byte("1"), "")
	ada := r.adaTakesOver("0")
	if !r.Rooms.HoldsUp(0, newest, own) || !r.restored().Rooms.HoldsUp(0, newest, own) {
		t.Error("an earlier party overtakes the successor")
	}
	adasNewest, adasOwn := r.Rooms.AddParty(r.now, 0, ada.Entrant, []byte("ada"), "")
	if r.Rooms.HoldsUp(0, adasNewest, adasOwn) {
		t.Error("a party waits for its own ticket")
	}
	r.must(&waitroom.Leave{Ticket: adasOwn})
	if r.Rooms.HoldsUp(0, newest, own) {
		t.Error("a party waits for a successor that has left")
	}
}

func TestTakeoverStoresTheConfirmedAddress(t *testing.T) {
	r := guestRoom(t, waitroom.Config{MaxActive: 1, Lobby: true})
	r.joinAsGuest(0)
	r.must(&group.TakeOver{From: "0", To: "ada", Confirmed: true, Email: "ada@example.org"})
	room := r.Rooms.Room(0)
	if contact := room.Contact(room.LiveTicket("ada")); contact == nil || contact.Holder != "ada" || contact.Email != "ada@example.org" {
		t.Errorf("the contact is %+v", contact)
	}
}
