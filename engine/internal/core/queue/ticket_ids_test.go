package queue

import (
	"bytes"
	"os"
	"testing"

	"github.com/usherhq/usher/waitroom"
)

// endlessSale is an inventory whose events always have seats.
type endlessSale struct{}

func (endlessSale) Left(uint32, int64) bool  { return true }
func (endlessSale) Over(uint32, int64) bool  { return false }
func (endlessSale) Held(uint32, uint32) bool { return false }

// The same holder gets ticket 1 in two laps. The id and the token of the first must not open the second.
func TestNumberOfAnotherLapHasAnotherID(t *testing.T) {
	snapshot, err := os.ReadFile("../../../../waitroom/testdata/last_page.snapshot")
	if err != nil {
		t.Fatal(err)
	}
	rooms, err := waitroom.Restore(bytes.NewReader(snapshot), endlessSale{}, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	handle := func() *Room { return newRoom(nil, 3, new(rooms.Room(0).Info(1))) }
	join := func(entrant [16]byte) uint32 {
		return rooms.Apply(1, &waitroom.Join{Entrants: []waitroom.Entrant{{ID: entrant}}}).Joined[0].Ticket
	}
	r := handle()
	ada := r.EntrantID("ada")
	oldID := r.TicketID(1)
	oldToken, err := r.verify("", r.Token(1, 1, ada, 0))
	if err != nil || !r.madeTicket(&oldToken.ticket) {
		t.Fatalf("the token is invalid in its own lap: %v", err)
	}

	var last uint32
	for i := range 1023 {
		last = join([16]byte{byte(i), byte(i >> 8), 1})
	}
	lastID := r.TicketID(last)
	if n := join(ada); n != 1 {
		t.Fatalf("ticket %d follows %d", n, last)
	}
	r.keys.follow(rooms.Room(0))
	if _, ok := r.TicketNumber(oldID); ok || r.madeTicket(&oldToken.ticket) {
		t.Error("the id or the token of the first lap is valid again")
	}

	// A restore keeps the ids that were given, and changes those to come.
	if err := rooms.BeginEra([32]byte{1}); err != nil {
		t.Fatal(err)
	}
	restored := handle()
	restored.keys.follow(rooms.Room(0))
	for id, want := range map[string]bool{lastID: true, r.TicketID(1): true, r.TicketID(2): false, oldID: false} {
		if n, ok := restored.TicketNumber(id); ok != want {
			t.Errorf("after a restore, the id of ticket %d is valid: %v, want %v", n, ok, want)
		}
	}
}
