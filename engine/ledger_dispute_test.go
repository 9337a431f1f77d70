package engine_test

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
)

// dispute records a dispute of a booking's sale.
func (o *ledgerOffice) dispute(id, dispute string, status payment.DisputeStatus, cents int64) {
	o.Helper()
	o.ok(boxoffice.Of(o.Engine).RecordDispute(o.Context(), ledger.DisputeRequest{BookingID: id, DisputeID: dispute, Status: status, Amount: new(euros(cents))}))
}

func (o *ledgerOffice) cancel(id string, seats ...string) {
	o.Helper()
	o.ok(o.CancelBooking(o.Context(), engine.CancelRequest{BookingID: id, SeatIDs: seats}))
	enginetest.Drain(o, o.Engine)
}

// TestRefundsMatchTheProvidersAfterAChargeback: the chargeback stays with the refund that it has replaced.
func TestRefundsMatchTheProvidersAfterAChargeback(t *testing.T) {
	o := newLedgerOffice(t)
	id := o.sell("sandbox", "A-1", "A-2")
	o.dispute(id, "case-1", payment.DisputeLost, 4000)
	o.cancel(id, "A-1")
	o.cancel(id)
	entries := o.read(id).Ledger.Entries
	if last := entries[len(entries)-1]; last.Amount != 6000 || last.State != ledger.Succeeded {
		t.Errorf("the second refund is not the last entry: %+v", entries)
	}
	o.dispute(id, "case-1", payment.DisputeWon, 4000)
	if l := o.read(id).Ledger; l.Refunded != 12000 || l.Net != 0 {
		t.Errorf("after a late win: %+v", l)
	}
}

// TestChargebackOfASaleWithAMove: the move's payment does not refund what the bank has returned, and is the one that can be kept.
func TestChargebackOfASaleWithAMove(t *testing.T) {
	for _, c := range []struct {
		cancel engine.CancelRequest
		net    int64
	}{
		{engine.CancelRequest{Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}, IdempotencyKey: newKey()}, 3000},
		{engine.CancelRequest{Keep: new(euros(2000))}, 2000},
	} {
		o := newLedgerOffice(t)
		h, err := o.Hold(t.Context(), engine.HoldRequest{EventID: o.event, HolderID: "ada", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}})
		o.ok(h, err)
		id := o.book(t.Context(), engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox"})
		o.ok(o.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, Seats: map[string]string{"pit": "A-1"}, PaymentMethod: "sandbox"}))
		o.dispute(id, "case-1", payment.DisputeLost, 6000)
		c.cancel.BookingID = id
		o.ok(o.CancelBooking(t.Context(), c.cancel))
		if l := o.read(id).Ledger; l.Net != c.net {
			t.Errorf("want %d net: %+v", c.net, l)
		}
	}
}

// TestShopIsNotToldToRefundAChargeback: shops that know no ledger pay what is in Refunded.
func TestShopIsNotToldToRefundAChargeback(t *testing.T) {
	o := newLedgerOffice(t)
	id := o.sell("cash", "A-1")
	o.cancel(id)
	o.dispute(id, "case-1", payment.DisputeLost, 4000)
	o.wantMoney("refunded", o.read(id).Refunded, 2000)
}

// TestChargebacksAreSplitByEvent: none is lost, and each event's share adds up.
func TestChargebacksAreSplitByEvent(t *testing.T) {
	o := newLedgerOffice(t)
	later := enginetest.Hall(t, o.Engine, func(s *engine.EventSpec) { s.ShowTime = "22:00" })
	h, err := o.Hold(t.Context(), engine.HoldRequest{HolderID: "ada", Items: []engine.ItemRequest{
		{EventID: o.event, SeatIDs: []string{"A-1"}}, {EventID: later, SeatIDs: []string{"A-1"}},
	}})
	o.ok(h, err)
	id := o.book(t.Context(), engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox"})
	wantNets := func(first, second int64) {
		t.Helper()
		if l := o.read(id).Ledger; l.OfEvent(o.event).Net != first || l.OfEvent(later).Net != second {
			t.Errorf("want %d and %d net: %+v", first, second, l)
		}
	}
	o.dispute(id, "case-1", payment.DisputeWon, 12000)
	o.dispute(id, "case-2", payment.DisputeLost, 4000)
	wantNets(2000, 6000)
	o.cancel(id)
	wantNets(0, 0)
	o.dispute(id, "case-3", payment.DisputeLost, 1000)
	wantNets(-1000, 0) // money that the buyer gets twice uses the shares up again, in their order
}

// TestMoneyThatIsNotDueIsRejected: the shop learns that it must return it.
func TestMoneyThatIsNotDueIsRejected(t *testing.T) {
	o := newLedgerOffice(t)
	r := engine.MoveRequest{
		BookingID: o.sell("cash", "A-1"), Seats: map[string]string{"A-1": "A-2"}, IdempotencyKey: "k",
		PaymentMethod: "cash", PaymentOptions: []byte(`{"method":"cash","amount":{"amount":700,"currency":"EUR"}}`),
	}
	for range 2 {
		_, err := o.MoveBooking(t.Context(), r)
		if wrong, ok := errors.AsType[*payment.AmountError](err); !ok || wrong.Paid != euros(700) || !errors.Is(err, engine.ErrPaymentFailed) {
			t.Errorf("the move: %v", err)
		}
	}
}
