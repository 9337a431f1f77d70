package engine_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/boxoffice/billing"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// These tests commit the commands of earlier releases, which the engine no longer proposes, and then work with what they have stored.

// exchangeOfVersion17 returns a command that moves a ticket to another night without recording the sale that it comes from.
func (n *threeNights) exchangeOfVersion17(id string, night int, from, to string) *boxoffice.ChangeNights {
	n.Helper()
	first, booking, err := catalog.BookingID(id)(n.Context(), n.e.Parts().Catalog)
	noError(n, err)
	change := &bookings.Change{
		Action: boxoffice.ActionExchange, Booking: booking, To: refOf(n.T, n.e, n.ids[night]), Seats: map[string]string{from: to},
		Payment: boxoffice.Payment{Method: []byte("sandbox")},
	}
	var plan *bookings.PlannedChange
	noError(n, change.WithNights(n.Context(), first, func(v txn.View) (err error) {
		plan, err = bookings.PlanChange(v, change, inventory.Key{})
		return err
	}))
	plan.Nights.To.Origins = nil
	plan.Nights.Revisions = nil
	return plan.Nights
}

func (n *threeNights) commit(cmd *boxoffice.ChangeNights) {
	n.Helper()
	must(n.e.Parts().Replicas.Commit(n.Context(), refOf(n.T, n.e, n.ids[0]).Group, cmd))(n)
	enginetest.Drain(n, n.e)
}

func TestTicketsWithoutOriginsKeepTheirDiscounts(t *testing.T) {
	n := newThreeNights(t, nil)
	half := n.sell(engine.HoldRequest{Voucher: "HALF-PRICE"}, "A-1")
	n.commit(n.exchangeOfVersion17(half, 1, "A-1", "B-1"))
	n.move(half, 1, 50_00, "B-1", "A-1")
	n.move(half, 2, 20_00, "A-1", "B-1")
	n.wantTicketsUsed("after a second exchange", "HALF-PRICE", 1)
	n.move(half, 0, 50_00, "B-1", "A-1")
	n.wantItem(report.ByVoucher, "HALF-PRICE", 1, 50_00, 50_00)

	gift := n.sell(engine.HoldRequest{Voucher: "GIFT-CARD"}, "A-2", "A-3")
	n.commit(n.exchangeOfVersion17(gift, 1, "A-2", "B-2"))
	n.move(gift, 2, 30_00, "A-3", "B-3")
	n.move(gift, 0, 90_00, "B-2", "A-2")
	n.move(gift, 0, 150_00, "B-3", "A-3")
	n.wantItem(report.ByVoucher, "GIFT-CARD", 2, 150_00, 50_00)

	season := n.sell(engine.HoldRequest{Package: "season"}, "A-4")
	n.commit(n.exchangeOfVersion17(season, 1, n.read(season).Tickets[0].TicketID, "B-4"))
	n.move(season, 2, 144_00, "B-4", "B-4")
	n.move(season, 0, 180_00, "B-4", "A-4")
}

func TestTicketsWithoutOriginsCountAgainstTheirVoucher(t *testing.T) {
	n := newThreeNights(t, func(_ int, s *engine.EventSpec) { s.Prices["circle"] = euros(10_00) })
	id := n.sell(engine.HoldRequest{Voucher: "GIFT-CARD"}, "B-1", "B-2", "B-3") // 20.00 of the voucher are left
	for i, seat := range []string{"1", "2"} {
		// Version 17 did not let a discount grow.
		cmd := n.exchangeOfVersion17(id, 1+i, "B-"+seat, "A-"+seat)
		cmd.To.Night.Changes[0].Off = 10_00
		cmd.To.Night.Changes[0].Amount = 90_00
		cmd.To.Night.Payment.Amount = 90_00
		cmd.Payment.Amount = 90_00
		n.commit(cmd)
	}
	n.move(id, 0, 250_00, "B-3", "A-3")
}

// positionalBooking sells and four places in the pit, as the event's first hold and booking. It also returns the booking's
// places as positional commands list them.
func positionalBooking(t *testing.T) (e *engine.Engine, ref *catalog.Event, id string, places []boxoffice.Place) {
	t.Parallel()
	e = start(t, engine.Config{Groups: 1})
	ref = refOf(t, e, enginetest.Hall(t, e))
	id = book(t, e, claim(t, e, engine.HoldRequest{EventID: ref.ID, SeatIDs: []string{"A-1", "A-2"}, Areas: pit(4)})).BookingID
	enginetest.Drain(t, e)
	tickets := must(txn.Get(t.Context(), ref, func(v txn.View) (boxoffice.Tickets, error) { return billing.TicketsToChange(v, 1) }))(t)
	for _, ticket := range tickets.List {
		places = append(places, boxoffice.Place{Seat: ticket.Key, Amount: ticket.Amount})
	}
	return e, ref, id, places
}

func wantAdmitted(t *testing.T, e *engine.Engine, tickets []engine.Ticket) {
	t.Helper()
	for _, ticket := range tickets {
		must(e.CheckIn(t.Context(), engine.CheckinRequest{Ticket: ticket.TicketID, EventID: ticket.EventID}))(t)
	}
}

func TestTicketsOfAPositionalMoveStayValid(t *testing.T) {
	e, ref, id, places := positionalBooking(t)
	ctx := t.Context()
	pair := boxoffice.Pair{From: places[1].Seat, To: places[1].Seat + 1}
	places[1].Seat = pair.To
	must(e.Parts().Replicas.Commit(ctx, ref.Group, &boxoffice.MoveBooking{
		Event: ref.No, Booking: 1, Hold: 1, Settings: ref.Version, Pairs: []boxoffice.Pair{pair}, Places: places,
	}))(t)
	printed := must(e.BookingByID(ctx, id))(t).Tickets
	if len(printed) != 6 || printed[1].SeatID != "A-3" {
		t.Fatalf("after the move the tickets are %+v", printed)
	}

	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, TicketIDs: []string{printed[0].TicketID}}))(t)
	if left := must(e.BookingByID(ctx, id))(t).Tickets; !reflect.DeepEqual(left, printed[1:]) {
		t.Errorf("the tickets are %+v, want %+v", left, printed[1:])
	}
	wantAdmitted(t, e, printed[1:])
}

func TestTicketsOfAPositionalResaleAdmitOnceTakenBack(t *testing.T) {
	e, ref, id, places := positionalBooking(t)
	ctx := t.Context()
	printed := must(e.BookingByID(ctx, id))(t).Tickets
	listed := []uint32{places[0].Seat, inventory.AreaCode(0, 2)}
	must(e.Parts().Replicas.Commit(ctx, ref.Group, &boxoffice.GiveBack{Event: ref.No, Booking: 1, Seats: listed, Has: places}))(t)

	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, TicketIDs: []string{printed[3].TicketID}}))(t)
	must(e.TakeBack(ctx, engine.ResaleRequest{BookingID: id, Areas: pit(1), IdempotencyKey: newKey()}))(t)
	must(e.TakeBack(ctx, engine.ResaleRequest{BookingID: id}))(t)
	wantRefusal(t, "the cancelled ticket", errOf(e.CheckIn(ctx, engine.CheckinRequest{Ticket: printed[3].TicketID, EventID: ref.ID})), engine.ErrTicketEnded)
	wantAdmitted(t, e, slices.Delete(printed, 3, 4))
}

// TestRetryOfACancellationWithOneFingerprint: before cluster version 16, a key had only the fingerprint of the seats' numbers.
func TestRetryOfACancellationWithOneFingerprint(t *testing.T) {
	e, ref, id, places := positionalBooking(t)
	const withNumbers = true
	change := bookings.Change{Action: boxoffice.ActionCancel, Selection: bookings.Selection{Places: []uint32{places[1].Seat}}}
	key, _, err := (&txn.Key{Operation: "cancel", Value: "k"}).For(ref, change.KeyFields(id, withNumbers)...)
	noError(t, err)
	cancel := &shard.CancelSeats{Event: ref.No, Booking: 1, Seats: change.Selection.Places, Refund: places[1].Amount, Key: key}
	first := must(e.Parts().Replicas.Commit(t.Context(), ref.Group, cancel))(t)

	retry := engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-2"}, IdempotencyKey: "k"}
	if again := must(e.CancelBooking(t.Context(), retry))(t); again.Version != first.Version {
		t.Errorf("the retry got version %d, want %d", again.Version, first.Version)
	}
}

// TestRetryOfAClaimThatNamesNoBuyer: before cluster version 16, a buyer's claim was logged like an anonymous caller's.
func TestRetryOfAClaimThatNamesNoBuyer(t *testing.T) {
	t.Parallel()
	e, event := open(t, engine.Config{Groups: 1})
	r := engine.HoldRequest{EventID: event, SeatIDs: []string{"A-1"}, HolderID: "eve", IdempotencyKey: "k"}
	first := claim(t, e, r)
	if again := must(e.Hold(asBuyer(t, "eve"), r))(t); again.HoldID != first.HoldID {
		t.Errorf("the retry got %s, want %s", again.HoldID, first.HoldID)
	}
}
