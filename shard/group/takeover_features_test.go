package group_test

import (
	"testing"

	"github.com/usherhq/usher/shard/group"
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
