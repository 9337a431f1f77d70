package boxoffice

import (
	"errors"
	"slices"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/fields"
	"github.com/usherhq/usher/shard/inventory"
)

// worldOfVersion returns a world of a cluster version, in which booking 1 has the seats 3 and 4.
func worldOfVersion(t *testing.T, version uint32) *world {
	w := newWorld(t)
	w.s.Apply(w.now, &shard.Upgrade{Version: version}, new(shard.Result))
	w.sell(3, 4)
	return w
}

// changeOfBooking returns a command for booking 1 of worldOfVersion.
func (w *world) changeOfBooking(action Action, change TicketChange) *ChangeTickets {
	c := &ChangeTickets{Booking: 1, Action: action, Settings: 1, Hold: w.s.Event(0).Booking(1).Hold, Changes: []TicketChange{change}}
	c.From = w.o.Tickets(0, 1)
	if c.From.Revision == 0 {
		c.From = Tickets{SoldAs: c.Hold, List: TicketList{SoldTicket(3), SoldTicket(4)}}
	}
	return c
}

func TestOwnListingIsRefusedFromItsVersionOn(t *testing.T) {
	for version, want := range map[uint32]error{shard.GuardedChangesVersion - 1: nil, shard.GuardedChangesVersion: ErrOwnListing} {
		w := worldOfVersion(t, version)
		if out := w.do(w.changeOfBooking(ActionGiveBack, TicketChange{Index: 1})); out.Err != nil {
			t.Fatal(out.Err)
		}
		if out := w.do(w.changeOfBooking(ActionExchange, TicketChange{Seat: 4})); out.Err != want {
			t.Errorf("version %d: %v, want %v", version, out.Err, want)
		}
	}
}

func TestLastCodeBlamesTheBooking(t *testing.T) {
	for version, want := range map[uint32]error{shard.GuardedChangesVersion - 1: inventory.ErrTooManyHolds, shard.GuardedChangesVersion: ErrCodesUsedUp} {
		w := worldOfVersion(t, version)
		c := w.changeOfBooking(ActionReissue, TicketChange{})
		c.From.List[0].Code = codeOf(0, maxIssue-1)
		if out := w.do(c); out.Err != want {
			t.Errorf("version %d: %v, want %v", version, out.Err, want)
		}
	}
}

func TestFullLedgerTakesNoFurtherPayment(t *testing.T) {
	w := worldOfVersion(t, shard.GuardedChangesVersion)
	record := paidRecord{Booking: 1, Payments: slices.Repeat([]uint32{w.sell(7)}, maxPaidChanges+1)} // one has arrived late
	var stored paidRecord
	if err := fields.Read(fields.Append(nil, &record), &stored); err != nil || !slices.Equal(stored.Payments, record.Payments) {
		t.Fatalf("a snapshot has %d payments: %v", len(stored.Payments), err)
	}
	w.o.write(0).paid.store(w.o.gen, record)

	c := w.changeOfBooking(ActionExchange, TicketChange{Seat: 5})
	c.Payment.Amount = 100
	if err := w.o.RefuseChange(w.now, c, new(shard.Result)); err != ErrTooManyPayments || !errors.Is(err, ErrBookingExhausted) {
		t.Errorf("a move that costs more: %v", err)
	}
}

// TestPassCountsOnATicketWithAHighIssue: the ticket has taken the index of another while the booking's passes had the issue 4.
func TestPassCountsOnATicketWithAHighIssue(t *testing.T) {
	l := TicketList{{Key: codeOf(0, 9), Code: codeOf(0, 10), Revoked: 4, Reissue: 4, ReissuedAt: 100}}
	counts := func(issue uint32, at int64) bool {
		code := l.CodeFor(0, Pass{Issue: issue})
		return !l[0].Succeeds(code) && l[0].CountsScan(code, at)
	}
	if got := []bool{counts(0, 150), counts(2, 150), counts(4, 150)}; !slices.Equal(got, []bool{false, false, true}) {
		t.Errorf("offline scans of the passes 0, 2 and 4 count: %v", got)
	}
	l = l.Reissue([]TicketChange{{}}, 200, 2)
	if got := []bool{counts(0, 150), counts(4, 150), counts(4, 250), counts(12, 250)}; !slices.Equal(got, []bool{false, true, false, true}) {
		t.Errorf("after a replacement, they count: %v", got)
	}
}
