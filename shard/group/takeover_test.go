package group_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/group"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/network"
	"github.com/usherhq/usher/waitroom"
)

// guestRoom returns a hall with a limit of four places per holder, and a room with the settings.
func guestRoom(t *testing.T, cfg waitroom.Config) *run {
	r := newRun(t)
	r.must(&shard.Upgrade{Version: waitroom.TakeoverVersion})
	r.create(hall(50), 1)
	r.must(&boxoffice.ChangeEvent{Rules: inventory.Rules{PerHolder: 4}})
	cfg.NewPerMinute = 6000
	cfg.FirstUse = hour
	cfg.Session = hour
	if cfg.Lobby {
		cfg.OpensAt = r.now + hour
	}
	r.must(&waitroom.OpenRoom{ID: "room", Config: cfg})
	return r
}

// joinAsGuest lets the anonymous guest i join, with the invitation i if the room needs one. Half of the guests share a network.
func (r *run) joinAsGuest(i int) {
	guest := asker(i, waitroom.Request{})
	guest.Mark = network.NewMark(network.ID(1+i%2*i), false)
	if !r.Rooms.Room(0).Info(r.now).Config.Invited {
		r.must(&waitroom.Join{Marked: true, Entrants: []waitroom.Entrant{guest}})
		return
	}
	code := fmt.Sprint("code", i)
	r.must(&waitroom.Invite{List: []waitroom.Invitation{{Code: code, Seats: 2}}})
	r.must(&waitroom.JoinInvited{Marked: true, Invitees: []waitroom.Invitee{{Entrant: guest, Code: code, Holder: fmt.Sprint(i)}}})
}

func (r *run) liveTicket(holder string) (info waitroom.TicketInfo, ok bool) {
	room := r.Rooms.Room(0)
	if n := room.LiveTicket(holder); n != 0 {
		return room.Ticket(n, r.now)
	}
	return info, false
}

func (r *run) drawList() (list []waitroom.DrawEntry) {
	r.Rooms.Room(0).Entrants(1, 1000, func(e waitroom.DrawEntry) { list = append(list, e) })
	return list
}

// Random joins, leaves and takeovers. Each takeover must keep the place, the crowd, the draw's list and all invariants.
func TestTakeoverKeepsThePlace(t *testing.T) {
	for name, cfg := range map[string]waitroom.Config{
		"line":      {MaxActive: 3},
		"draw":      {MaxActive: 3, Lobby: true},
		"guarantee": {MaxActive: 3, Guarantee: true},
		"invited":   {MaxActive: 3, Lobby: true, Invited: true},
	} {
		t.Run(name, func(t *testing.T) {
			r := guestRoom(t, cfg)
			rng := rand.New(rand.NewPCG(1, 2))
			taken := map[waitroom.TicketState]int{}
			for i := range 150 {
				r.joinAsGuest(i)
				if i == 40 {
					r.pass(time.Hour)
				}
				r.pass(time.Second)
				someone := fmt.Sprint(rng.IntN(i + 1))
				if i%4 == 0 {
					someone = admittedGuest(r, i)
				}
				if before, ok := r.liveTicket(someone); ok {
					r.checkTakeover(someone, before)
					taken[before.State]++
				}
				if i%3 == 0 && i > 40 {
					r.endFirstAdmission()
				}
			}
			if taken[waitroom.Waiting] == 0 || taken[waitroom.Admitted] == 0 || cfg.Lobby && taken[waitroom.InLobby] == 0 {
				t.Errorf("the takeovers by state: %v", taken)
			}
		})
	}
}

// admittedGuest returns the first of the guests 0…last who is admitted, or else the last.
func admittedGuest(r *run, last int) string {
	for i := range last {
		if ticket, _ := r.liveTicket(fmt.Sprint(i)); ticket.State == waitroom.Admitted {
			return fmt.Sprint(i)
		}
	}
	return fmt.Sprint(last)
}

func (r *run) endFirstAdmission() {
	var tickets []uint32
	r.Rooms.Room(0).EachAdmission(func(n uint32, _ int64, _ bool) { tickets = append(tickets, n) })
	if len(tickets) > 0 {
		r.must(&waitroom.Leave{Ticket: slices.Min(tickets)})
	}
}

func (r *run) checkTakeover(guest string, before waitroom.TicketInfo) {
	r.Helper()
	list := r.drawList()
	frozen := r.Freeze()
	snapshot := machineBytes(r, frozen)
	holder := "confirmed " + guest
	for range 2 { // the second is a retry
		r.must(&group.TakeOver{From: guest, To: holder, Confirmed: true})
	}

	after, has := r.liveTicket(holder)
	_, guestHas := r.liveTicket(guest)
	if !has || guestHas || after.Mark.IsAnonymous() || after.Mark.Network() != before.Mark.Network() {
		r.Fatalf("%+v has become %+v, and the guest has a ticket: %v", before, after, guestHas)
	}
	isKept := after.State == before.State && after.Position == before.Position && after.Deadline == before.Deadline && after.Guaranteed == before.Guaranteed
	if !isKept && before.State != waitroom.Deferred {
		r.Fatalf("%+v has become %+v", before, after)
	}
	if !slices.Equal(list, r.drawList()) || !bytes.Equal(snapshot, machineBytes(r, frozen)) {
		r.Fatal("the draw's list or an earlier snapshot has changed")
	}
	if r.Rooms.SeatsAllowed(0, []byte(guest)) != 0 || !r.Rooms.IsInvited(0, []byte(holder)) {
		r.Fatal("the invitation has stayed with the guest")
	}
	if err := r.Check(); err != nil {
		r.Fatal(err)
	}
	if restored, _ := r.restored().liveTicket(holder); restored != after {
		r.Fatalf("%+v is restored as %+v", after, restored)
	}
}

func TestTakeoverKeepsTheBetterOfTwoPlaces(t *testing.T) {
	r := guestRoom(t, waitroom.Config{MaxActive: 1})
	for i := range 5 {
		r.joinAsGuest(i)
	}
	for _, c := range []struct {
		from          string
		position, all uint32
	}{{"3", 3, 4}, {"4", 3, 3}, {"1", 1, 2}, {"0", 0, 1}} {
		r.must(&group.TakeOver{From: c.from, To: "ada", Confirmed: true})
		got, _ := r.liveTicket("ada")
		if waiting := r.Rooms.Room(0).Info(r.now).Waiting; got.Position != c.position || waiting != c.all {
			t.Errorf("after guest %s: position %d of %d, want %d of %d", c.from, got.Position, waiting, c.position, c.all)
		}
	}
	if err := r.Check(); err != nil {
		t.Error(err)
	}
}

// One turn must not buy the limit of two holders.
func TestNoTakeoverOfATurnWithSeats(t *testing.T) {
	r := guestRoom(t, waitroom.Config{MaxActive: 1})
	r.joinAsGuest(0)
	claim := func(seat int) uint32 {
		var out group.Result
		hold := &shard.Hold{Seats: seats(seat, 1), Holder: []byte("0"), TTL: hour, Admitted: true}
		r.Apply(r.Advance(r.now), &group.Envelope{Cmd: hold, Admission: waitroom.TicketRef{Ticket: 1}}, &out)
		if out.Err != nil {
			t.Fatal(out.Err)
		}
		return out.Number
	}
	takeover := &group.TakeOver{From: "0", To: "ada", Confirmed: true}
	first := claim(3)
	second := claim(4)
	if err := r.apply(takeover).Err; err != waitroom.ErrInUse {
		t.Errorf("with holds: %v", err)
	}
	r.buy(0, first)
	r.must(&shard.Release{Hold: second})
	if _, inside := r.liveTicket("0"); !inside || r.apply(takeover).Err != waitroom.ErrInUse {
		t.Error("a turn that has booked was taken over, or has ended")
	}
}

// The anonymous guests of one network may be promised 15 of these 60 places, and its confirmed guests 30.
func TestTakeoverOfATicketThatWaitsForItsNetwork(t *testing.T) {
	r, _ := guaranteedGuests(t, waitroom.TakeoverVersion, 60, 0)
	for i := range 6 {
		r.joinAsGuest(2 * i)
	}
	r.pass(time.Minute)
	for _, c := range []struct {
		guest     string
		confirmed bool
		was, is   waitroom.TicketState
		ordinal   uint64
	}{
		{"10", true, waitroom.Deferred, waitroom.Admitted, 6},
		{"8", false, waitroom.Deferred, waitroom.Admitted, 5},
		{"6", true, waitroom.Deferred, waitroom.Admitted, 4},
		{"4", true, waitroom.Deferred, waitroom.Deferred, 0},
		{"0", false, waitroom.Admitted, waitroom.Admitted, 1},
	} {
		before, _ := r.liveTicket(c.guest)
		r.must(&group.TakeOver{From: c.guest, To: "new " + c.guest, Confirmed: c.confirmed})
		r.pass(time.Second)
		if err := r.Check(); err != nil {
			t.Fatal(err)
		}
		after, _ := r.restored().liveTicket("new " + c.guest)
		if before.State != c.was || after.State != c.is || after.Ordinal != c.ordinal {
			t.Errorf("guest %s: %+v has become %+v", c.guest, before, after)
		}
	}
}
