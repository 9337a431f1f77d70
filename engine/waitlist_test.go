package engine_test

import (
	"errors"
	"fmt"
	"reflect"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// soldOut returns an engine with an event without free seats, its clock, and one booking for each of its rows.
func soldOut(t *testing.T, change ...func(*engine.EventSpec)) (e *engine.Engine, clock *enginetest.Clock, hall string, rows []engine.Booking) {
	t.Helper()
	clock = enginetest.NewClock(time.Date(2030, 5, 1, 18, 0, 0, 0, time.UTC))
	e = enginetest.Open(t, enginetest.WithClock(clock))
	hall = enginetest.Hall(t, e, change...)
	for _, row := range []string{"A", "B", "C"} {
		h := must(e.Hold(t.Context(), engine.HoldRequest{EventID: hall, HolderID: "row-" + row, SeatIDs: seatsOf(row, 1, 10)}))(t)
		rows = append(rows, book(t, e, engine.Hold{HoldID: h.HoldID}))
	}
	pit := must(e.Hold(t.Context(), engine.HoldRequest{EventID: hall, HolderID: "pit", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 100}}}))(t)
	return e, clock, hall, append(rows, book(t, e, engine.Hold{HoldID: pit.HoldID}))
}

func seatsOf(row string, from, to int) (ids []string) {
	for n := from; n <= to; n++ {
		ids = append(ids, fmt.Sprintf("%s-%d", row, n))
	}
	return ids
}

func wait(t *testing.T, e *engine.Engine, r engine.WaitRequest) engine.WaitlistEntry {
	t.Helper()
	return must(e.JoinWaitlist(t.Context(), r))(t)
}

func entry(t *testing.T, e *engine.Engine, id string) engine.WaitlistEntry {
	t.Helper()
	return must(e.WaitlistEntry(t.Context(), id))(t)
}

func TestLapsedOfferGoesToTheNextParty(t *testing.T) {
	e, clock, hall, rows := soldOut(t)
	ann := wait(t, e, engine.WaitRequest{EventID: hall, HolderID: "ann", Quantity: 2, Category: "seated"})
	ben := wait(t, e, engine.WaitRequest{EventID: hall, HolderID: "ben", Quantity: 2, Category: "seated"})
	if ann.Status != engine.WaitWaiting || *ben.Ahead != 1 {
		t.Errorf("%+v, then %+v", ann, ben)
	}
	_, err := e.JoinWaitlist(t.Context(), engine.WaitRequest{EventID: hall, HolderID: "ann", Quantity: 1})
	var has *engine.WaitingError
	if !errors.As(err, &has) || has.EntryID != ann.EntryID {
		t.Errorf("ann joins again: %v", err)
	}
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: rows[1].BookingID, SeatIDs: []string{"B-4", "B-5"}}))(t)
	ann = entry(t, e, ann.EntryID)
	if ann.Status != engine.WaitOffered || !ann.ExpiresAt.Equal(clock.Now().Add(8*time.Minute)) || entry(t, e, ben.EntryID).Status != engine.WaitWaiting {
		t.Fatalf("two seats came back: %+v", ann)
	}
	clock.Advance(8 * time.Minute)
	ann = entry(t, e, ann.EntryID)
	if ann.Status != engine.WaitLapsed {
		t.Errorf("ann's offer ran out: %+v", ann)
	}
	ben = entry(t, e, ben.EntryID)
	if ben.Status != engine.WaitOffered {
		t.Fatalf("then it was ben's turn: %+v", ben)
	}
	b := book(t, e, engine.Hold{HoldID: ben.HoldID})
	ben = entry(t, e, ben.EntryID)
	if ben.Status != engine.WaitBooked || ben.BookingID != b.BookingID || b.HolderID != "ben" || b.Amount.Amount != 12000 {
		t.Errorf("ben's booking is %+v, his entry %+v", b, ben)
	}
	page, err := e.Waitlist(t.Context(), engine.WaitlistQuery{EventID: hall, Limit: 1})
	if err != nil || len(page.Items) != 1 || page.Items[0].EntryID != ann.EntryID || page.Next == "" {
		t.Fatalf("%+v, %v", page, err)
	}
	page, err = e.Waitlist(t.Context(), engine.WaitlistQuery{EventID: hall, Limit: 1, After: page.Next})
	if err != nil || len(page.Items) != 1 || page.Items[0].EntryID != ben.EntryID || page.Next != "" {
		t.Errorf("%+v, %v", page, err)
	}
}

func TestWaitRequestsThatCannotSucceed(t *testing.T) {
	e, _, hall, rows := soldOut(t)
	for _, c := range []struct {
		r     engine.WaitRequest
		field string
	}{
		{engine.WaitRequest{HolderID: "ann"}, "quantity"},
		{engine.WaitRequest{HolderID: "ann", Quantity: 101}, "quantity"},
		{engine.WaitRequest{HolderID: "ann", Quantity: 11, Category: "seated"}, "quantity"},
		{engine.WaitRequest{HolderID: "ann", Quantity: 31, Category: "seated", Apart: true}, "quantity"},
		{engine.WaitRequest{HolderID: "ann", Quantity: 1, Category: "box"}, "category"},
		{engine.WaitRequest{Quantity: 1}, "holder_id"},
	} {
		c.r.EventID = hall
		var bad *engine.InvalidError
		if _, err := e.JoinWaitlist(t.Context(), c.r); !errors.As(err, &bad) || bad.Field != c.field {
			t.Errorf("%+v: %v, want a mistake in %s", c.r, err, c.field)
		}
	}
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: rows[0].BookingID}))(t)
	wantIs(t, "a row is free", errOf(e.JoinWaitlist(t.Context(), engine.WaitRequest{EventID: hall, HolderID: "ann", Quantity: 10})), engine.ErrSeatsLeft)
	wantIs(t, "a guessed id", errOf(e.WaitlistEntry(t.Context(), "wait_00000000000000000000000000000")), engine.ErrUnknownEntry)
}

func TestLeavingTheWaitlist(t *testing.T) {
	e, _, hall, rows := soldOut(t)
	ann, ben := wait(t, e, engine.WaitRequest{EventID: hall, HolderID: "ann", Quantity: 10}), wait(t, e, engine.WaitRequest{EventID: hall, HolderID: "ben", Quantity: 10})
	must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: rows[2].BookingID}))(t)
	for range 2 {
		noError(t, e.LeaveWaitlist(t.Context(), ann.EntryID))
	}
	ann, ben = entry(t, e, ann.EntryID), entry(t, e, ben.EntryID)
	if ann.Status != engine.WaitLeft || ben.Status != engine.WaitOffered {
		t.Errorf("ann left her offer: %+v, ben %+v", ann, ben)
	}
	book(t, e, engine.Hold{HoldID: ben.HoldID})
	wantIs(t, "ben leaves after his booking", e.LeaveWaitlist(t.Context(), ben.EntryID), engine.ErrAlreadyBooked)
}

func TestResaleRefundsWhatIsSold(t *testing.T) {
	e, _, hall, rows := soldOut(t)
	ann := wait(t, e, engine.WaitRequest{EventID: hall, HolderID: "ann", Quantity: 1})
	given, err := e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: rows[0].BookingID, SeatIDs: []string{"A-1", "A-2", "A-3"}, IdempotencyKey: "give"})
	if err != nil || len(given.Items) != 3 || given.Items[2].Status != engine.ResaleOnSale || *given.Items[2].Amount != euros(6000) {
		t.Fatalf("%+v, %v", given, err)
	}
	if again, err := e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: rows[0].BookingID, SeatIDs: []string{"A-1", "A-2", "A-3"}, IdempotencyKey: "give"}); err != nil || len(again.Items) != 3 {
		t.Errorf("repeated: %+v, %v", again, err)
	}
	ann = entry(t, e, ann.EntryID)
	if ann.Status != engine.WaitOffered {
		t.Fatalf("who waits comes first: %+v", ann)
	}
	offer := must(e.HoldByID(t.Context(), ann.HoldID))(t)
	wantIs(t, "somebody holds the seat", errOf(e.TakeBack(t.Context(), engine.ResaleRequest{BookingID: rows[0].BookingID, SeatIDs: offer.SeatIDs})), engine.ErrSeatsUnavailable)
	book(t, e, offer)
	eventually(t, "the money for one seat went back", func() bool {
		b := must(e.BookingByID(t.Context(), rows[0].BookingID))(t)
		return b.Refunded != nil && b.Refunded.Amount == 6000 && len(b.SeatIDs) == 7
	})
	left := must(e.TakeBack(t.Context(), engine.ResaleRequest{BookingID: rows[0].BookingID}))(t)
	states := make(map[engine.ResaleStatus]int)
	for _, it := range left.Items {
		states[it.Status]++
	}
	if b, err := e.BookingByID(t.Context(), rows[0].BookingID); err != nil || len(b.SeatIDs) != 9 || states[engine.ResaleSold] != 1 || states[engine.ResaleTakenBack] != 2 {
		t.Errorf("after the others were taken back: %+v, %+v, %v", b, left, err)
	}
}

func TestBookingCanGiveEverythingBack(t *testing.T) {
	e, _, hall, rows := soldOut(t)
	for _, b := range rows[2:] {
		must(e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID}))(t)
		if b, err := e.BookingByID(t.Context(), b.BookingID); err != nil || len(b.SeatIDs)+len(b.Areas)+len(b.Tickets) != 0 || b.Status != engine.BookingBooked {
			t.Errorf("%+v, %v", b, err)
		}
		wantIs(t, "nothing is left to give back", errOf(e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID})), engine.ErrNotOfBooking)
	}
	if ev, err := e.Event(t.Context(), hall); err != nil || ev.Seats.Available != 10 || ev.Areas[0].Free != 100 {
		t.Errorf("%+v, %v", ev, err)
	}
}

func TestRepeatedResaleIsListedOnce(t *testing.T) {
	e, _, _, rows := soldOut(t)
	for _, b := range []engine.Booking{rows[0], rows[3]} {
		all := engine.ResaleRequest{BookingID: b.BookingID}
		listed := engine.Resale{}
		for range 5 {
			must(e.GiveBack(t.Context(), all))(t)
			listed = must(e.TakeBack(t.Context(), all))(t)
		}
		after := must(e.BookingByID(t.Context(), b.BookingID))(t)
		for i := range min(len(after.Tickets), len(b.Tickets)) {
			after.Tickets[i].TicketID = b.Tickets[i].TicketID // all else is as it was
		}
		if len(listed.Items) != len(b.Tickets) || !reflect.DeepEqual(after.Tickets, b.Tickets) || after.Refunded != nil {
			t.Errorf("after five rounds %d of %d tickets are listed, and the booking is %+v", len(listed.Items), len(b.Tickets), after)
		}
	}
}

func TestPartyThatLeftAfterTheSaleStaysAwayIfItIsExtended(t *testing.T) {
	e, clock, hall, _ := soldOut(t)
	ann := wait(t, e, engine.WaitRequest{EventID: hall, HolderID: "ann", Quantity: 2})
	ben := wait(t, e, engine.WaitRequest{EventID: hall, HolderID: "ben", Quantity: 2})
	endInAnHour := func(s *engine.EventSpec) { s.OffsaleAt = new(clock.Now().Add(time.Hour)) }
	mustChange(t, e, hall, endInAnHour)
	clock.Advance(2 * time.Hour)
	noError(t, e.LeaveWaitlist(t.Context(), ann.EntryID))
	mustChange(t, e, hall, endInAnHour)
	ann, ben = entry(t, e, ann.EntryID), entry(t, e, ben.EntryID)
	if ann.Status != engine.WaitLeft || ben.Status != engine.WaitWaiting {
		t.Errorf("ann is %s, and ben %s", ann.Status, ben.Status)
	}
}
