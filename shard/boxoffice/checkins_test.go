package boxoffice

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/opcode"
)

// sell books seats and returns the booking's number.
func (w *world) sell(seats ...uint32) uint32 {
	w.Helper()
	hold, err := w.hold(nil, seats...)
	if err != nil {
		w.Fatal(err)
	}
	var out shard.Result
	w.s.Apply(w.now, &shard.Book{Hold: hold}, &out)
	w.o.After(w.now)
	if out.Err != nil {
		w.Fatal(out.Err)
	}
	return out.Number
}

func (w *world) checkIn(booking, seat uint32, door string, once byte) shard.Result {
	w.Helper()
	return w.do(&CheckIn{Ticket: TicketRef{Booking: booking, Code: seat}, Door: door, Once: [16]byte{once}})
}

func TestATicketIsCheckedInOnce(t *testing.T) {
	w := newWorld(t)
	b := w.sell(3, 4)
	first := w.checkIn(b, 3, "north", 1)
	if first.Err != nil || first.Number != 1 {
		t.Fatalf("%+v", first)
	}
	if again := w.checkIn(b, 3, "north", 1); again.Err != nil || again.Number != 1 || !again.Replayed {
		t.Errorf("the same request again: %+v", again)
	}
	if other := w.checkIn(b, 3, "south", 2); !errors.Is(other.Err, ErrAlreadyCheckedIn) || other.Number != 1 {
		t.Errorf("at another door: %+v", other)
	}
	if wrong := w.checkIn(b, 4, "north", 1); !errors.Is(wrong.Err, inventory.ErrIdempotencyMismatch) {
		t.Errorf("the first request's key with another ticket: %+v", wrong)
	}
	if friend := w.checkIn(b, 4, "south", 3); friend.Err != nil || friend.Number != 2 {
		t.Errorf("the booking's other ticket: %+v", friend)
	}
	doors := w.o.Doors(0)
	if len(doors) != 2 || doors["north"] != 1 || doors["south"] != 1 {
		t.Errorf("checked in: %v", doors)
	}
	if last := w.s.Event(0).Booking(b); last.Kind != inventory.ChangeCheckedIn {
		t.Errorf("the feed has a change of kind %d", last.Kind)
	}
}

func TestOnlyTicketsThatStandAreCheckedIn(t *testing.T) {
	w := newWorld(t)
	b := w.sell(3, 4)
	var out shard.Result
	w.s.Apply(w.now, &shard.CancelSeats{Booking: b, Seats: []uint32{4}}, &out)
	if out.Err != nil {
		t.Fatal(out.Err)
	}
	for name, ticket := range map[string]TicketRef{
		"a seat that was cancelled": {Booking: b, Code: 4}, "somebody else's seat": {Booking: b, Code: 5},
		"no booking": {Code: 3}, "a booking that was never made": {Booking: b + 1, Code: 3},
		"a place in an area": {Booking: b, Code: inventory.AreaCode(0, 1)},
	} {
		if out := w.do(&CheckIn{Ticket: ticket, Once: [16]byte{9}}); !errors.Is(out.Err, ErrTicketEnded) {
			t.Errorf("%s: %+v", name, out)
		}
	}
	if out := w.do(&CheckIn{Ticket: TicketRef{Event: 7, Booking: 1}}); !errors.Is(out.Err, shard.ErrUnknownEvent) {
		t.Errorf("no such event: %+v", out)
	}
	if out := w.checkIn(b, 3, "", 1); out.Err != nil {
		t.Errorf("the seat that is left: %+v", out)
	}
}

func TestUndoneCheckinsAreForgotten(t *testing.T) {
	w := newWorld(t)
	b := w.sell(3)
	for i := range byte(64) {
		in := w.checkIn(b, 3, "north", i+1)
		if in.Err != nil {
			t.Fatalf("%d: %+v", i, in)
		}
		undo := &UndoCheckIn{Checkin: in.Number, Booking: b}
		if out, again := w.do(undo), w.do(undo); out.Err != nil || again.Err != nil {
			t.Fatalf("%+v, repeated %+v", out, again)
		}
	}
	if out := w.do(&UndoCheckIn{Checkin: 1, Booking: b + 1}); !errors.Is(out.Err, ErrUnknownCheckin) {
		t.Errorf("of another booking: %+v", out)
	}
	if len(w.o.Doors(0)) > 0 || w.o.NextDue() != w.now+inventory.Retention {
		t.Errorf("somebody is in: %v; next due at %d", w.o.Doors(0), w.o.NextDue())
	}
	w.now += inventory.Retention
	w.do(&Step{Limit: 10})
	if _, ok := w.o.Checkin(0, 1); ok || len(w.o.read(0).checkins.byOnce) != 0 {
		t.Errorf("check-in 1 is there: %v, with %d keys", ok, len(w.o.read(0).checkins.byOnce))
	}
	if out := w.checkIn(b, 3, "north", 1); out.Err != nil || out.Number != 65 {
		t.Errorf("%+v", out)
	}
}

func TestScansWithoutANetworkKeepTheirTime(t *testing.T) {
	w := newWorld(t)
	b := w.sell(3, 4)
	for seat, at := range map[uint32]int64{3: w.now - 5000, 4: w.now + 5000} {
		out := w.do(&CheckIn{Ticket: TicketRef{Booking: b, Code: seat}, At: at, Once: [16]byte{byte(seat)}})
		if c, _ := w.o.Checkin(0, out.Number); c.At != min(at, w.now) {
			t.Errorf("scanned at %d, now %d: %+v", at, w.now, c)
		}
	}
}

// TestLateScansAreJudgedByTheirTime: three offline doors report an entry, an exit and a re-entry in each order.
func TestLateScansAreJudgedByTheirTime(t *testing.T) {
	for _, order := range [][3]int{{0, 1, 2}, {0, 2, 1}, {1, 0, 2}, {1, 2, 0}, {2, 0, 1}, {2, 1, 0}} {
		w := newWorld(t)
		w.s.Apply(w.now, &shard.Upgrade{Version: shard.ConsoleVersion}, new(shard.Result))
		ticket := TicketRef{Booking: w.sell(3), Code: 3}
		scan := func(i byte, door string) CheckIn {
			return CheckIn{Ticket: ticket, Door: door, At: w.now - 9000 + 1000*int64(i), Once: [16]byte{i + 1}}
		}
		scans := []Command{new(scan(0, "north")), &CheckOut{scan(1, "west")}, new(scan(2, "south"))}
		for step, i := range order {
			lacksExit := step == 1 && order[2] == 1
			if out := w.do(scans[i]); out.Err != nil || (out.Count != 0) != lacksExit {
				t.Errorf("%v, step %d: %+v", order, step, out)
			}
		}
		for i, c := range scans {
			if out := w.do(c); out.Err != nil || out.Count != 0 || !out.Replayed {
				t.Errorf("%v, the retry of %d: %+v", order, i, out)
			}
		}
		if first, _ := w.o.CheckinOf(ticket); first.Door != "north" || w.o.Inside(0) != 1 || len(w.o.Doors(0)) != 1 {
			t.Errorf("%v: first in at %q, %d inside, at the doors %v", order, first.Door, w.o.Inside(0), w.o.Doors(0))
		}
		if out := w.checkIn(ticket.Booking, 3, "east", 9); !errors.Is(out.Err, ErrAlreadyCheckedIn) {
			t.Errorf("%v, a copy of the ticket: %+v", order, out)
		}
	}
}

// TestADuplicateDoesNotOutliveAnUndo: the ticket is valid again, as it was when such a scan was not stored.
func TestADuplicateDoesNotOutliveAnUndo(t *testing.T) {
	w := newWorld(t)
	w.s.Apply(w.now, &shard.Upgrade{Version: shard.ConsoleVersion}, new(shard.Result))
	b := w.sell(3)
	first := w.checkIn(b, 3, "north", 1)
	late := &CheckIn{Ticket: TicketRef{Booking: b, Code: 3}, At: w.now - 1, Once: [16]byte{2}}
	for range 2 {
		if out := w.do(late); out.Count != first.Number {
			t.Fatalf("%+v", out)
		}
	}
	w.do(&UndoCheckIn{Checkin: first.Number, Booking: b})
	if w.o.Inside(0) != 0 || len(w.o.Doors(0)) != 0 {
		t.Errorf("after the undo: %d inside, %v", w.o.Inside(0), w.o.Doors(0))
	}
	if out := w.do(late); out.Err != nil || out.Count != 0 || w.o.Inside(0) != 1 {
		t.Errorf("sent again: %+v", out)
	}
}

func TestATicketKeepsItsArrivalAndItsNewestScans(t *testing.T) {
	w := newWorld(t)
	ticket := TicketRef{Booking: w.sell(3), Code: 3}
	for i := range byte(MaxScans) {
		in, out := w.do(&CheckIn{Ticket: ticket, Once: [16]byte{1, i}}), w.do(&CheckOut{CheckIn{Ticket: ticket, Once: [16]byte{2, i}}})
		if in.Err != nil || out.Err != nil {
			t.Fatalf("%d: %v, %v", i, in.Err, out.Err)
		}
	}
	if scans := w.o.ScansOf(ticket); len(scans) != MaxScans || scans[0].Number != 1 || scans.Inside() {
		t.Errorf("%d scans, from %+v", len(scans), scans[0])
	}
}

func TestATicketScannedBeforeExitsExistedReenters(t *testing.T) {
	w := newWorld(t)
	ticket := TicketRef{Booking: w.sell(3), Code: 3}
	w.checkIn(ticket.Booking, 3, "north", 1)
	w.onSeats(&shard.Upgrade{Version: opcode.Oldest})
	if early := w.checkIn(ticket.Booking, 3, "south", 2); !errors.Is(early.Err, ErrAlreadyCheckedIn) {
		t.Errorf("before the exit: %+v", early)
	}
	exit := w.do(&CheckOut{CheckIn{Ticket: ticket, Once: [16]byte{3}}})
	again := w.checkIn(ticket.Booking, 3, "south", 4)
	if arrival, _ := w.o.CheckinOf(ticket); exit.Err != nil || again.Err != nil || arrival.Door != "north" || w.o.Inside(0) != 1 {
		t.Errorf("exit: %v, re-entry: %v, arrival: %+v, %d inside", exit.Err, again.Err, arrival, w.o.Inside(0))
	}
}
