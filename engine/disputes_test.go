package engine_test

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
)

func cancelSeats(t *testing.T, e *engine.Engine, b engine.Booking, seats ...string) engine.Booking {
	t.Helper()
	return must(e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: seats}))(t)
}

func recordDispute(t *testing.T, e *engine.Engine, b engine.Booking, status payment.DisputeStatus, amount *engine.Money) engine.Booking {
	t.Helper()
	return must(boxoffice.Of(e).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: b.BookingID, DisputeID: "case-1", Status: status, Amount: amount}))(t)
}

// wantMoney waits until the background work is done, and checks a booking's payment.
func wantMoney(t *testing.T, e *engine.Engine, b engine.Booking, status engine.PaymentStatus, refunded int64) {
	t.Helper()
	enginetest.Drain(t, e)
	b = must(e.BookingByID(t.Context(), b.BookingID))(t)
	got := int64(0)
	if b.Refunded != nil {
		got = b.Refunded.Amount
	}
	if b.PaymentStatus != status || got != refunded {
		t.Errorf("the payment is %s with %d refunded, want %s with %d; disputes: %+v", b.PaymentStatus, got, status, refunded, b.Disputes)
	}
}

// TestChargebackReplacesRefunds: the lost amount counts against the first refunds, also after a restart, and is refunded after
// a late win.
func TestChargebackReplacesRefunds(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Groups: 1, Dir: t.TempDir()}
	e, id := open(t, cfg)
	b := book(t, e, hold(t, e, id, "A-1", "A-2"))
	recordDispute(t, e, b, payment.DisputeLost, new(euros(4000)))
	cancelSeats(t, e, b, "A-1")
	wantMoney(t, e, b, engine.PaymentChargedBack, 1000)
	e = reopen(t, e, cfg)
	recordDispute(t, e, b, payment.DisputeOpen, nil) // a late report
	cancelSeats(t, e, b)
	wantMoney(t, e, b, engine.PaymentChargedBack, 6000)
	recordDispute(t, e, b, payment.DisputeWon, nil)
	wantMoney(t, e, b, engine.PaymentRefunded, 10000)
}

// TestCancelOnDispute: the sandbox's dispute frees the seats, and nothing is refunded.
func TestCancelOnDispute(t *testing.T) {
	t.Parallel()
	reg := prometheus.NewRegistry()
	e := start(t, engine.Config{Groups: 1, Registerer: reg})
	id := enginetest.Hall(t, e, func(s *engine.EventSpec) { s.CancelOnDispute = payment.DisputeOpen })
	b := must(e.Book(t.Context(), bookRequest(hold(t, e, id, "A-1"), `{"outcome":"dispute"}`)))(t)
	wantMoney(t, e, b, engine.PaymentDisputed, 0)
	hold(t, e, id, "A-1")
	if recordDispute(t, e, b, payment.DisputeWon, nil).Status != engine.BookingCancelled {
		t.Error("the booking stands")
	}
	wantMoney(t, e, b, engine.PaymentDisputed, 0) // the sandbox's own dispute is still open
	counted := 0.0
	for _, family := range must(reg.Gather())(t) {
		for _, m := range family.Metric {
			if family.GetName() == "usher_disputes_total" {
				counted += m.GetCounter().GetValue()
			}
		}
	}
	if counted != 2 {
		t.Errorf("%v changes of disputes were counted", counted)
	}
}

// TestChargebackLowersWhatTheShopOwes: a refund that the shop has not paid out yet is not paid a second time.
func TestChargebackLowersWhatTheShopOwes(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1, Payments: map[string]payment.Provider{"external": must(payment.NewExternal())(t)}})
	r := bookRequest(hold(t, e, id, "A-1", "A-2"), `{"reference":"order-1"}`)
	r.PaymentMethod = "external"
	b := must(e.Book(t.Context(), r))(t)
	want := func(owed, net int64) {
		t.Helper()
		enginetest.Drain(t, e)
		if l := must(e.BookingByID(t.Context(), b.BookingID))(t).Ledger; l.Owed != owed || l.Net != net {
			t.Errorf("want %d owed and %d net: %+v", owed, net, l)
		}
	}
	cancelSeats(t, e, b, "A-1")
	recordDispute(t, e, b, payment.DisputeOpen, new(euros(4000)))
	want(0, 5000)
	recordDispute(t, e, b, payment.DisputeLost, nil)
	want(1000, 5000)
	must(boxoffice.Of(e).PayOut(t.Context(), boxoffice.PayoutRequest{BookingID: b.BookingID}))(t)
	want(0, 5000)
	cancelSeats(t, e, b)
	want(5000, 0)
}

// TestDisputeOfSeveralNights: a lost dispute cancels all nights, and only the undisputed part is refunded.
func TestDisputeOfSeveralNights(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{Groups: 2})
	var items []engine.ItemRequest
	for _, at := range []string{"18:00", "19:00", "20:00"} {
		id := enginetest.Hall(t, e, func(s *engine.EventSpec) {
			s.ShowTime = at
			s.CancelOnDispute = payment.DisputeLost
		})
		items = append(items, engine.ItemRequest{EventID: id, SeatIDs: []string{"A-1"}})
	}
	b := book(t, e, must(e.Hold(t.Context(), engine.HoldRequest{HolderID: "ann", Items: items}))(t))
	wantMoney(t, e, b, engine.PaymentCaptured, 0)
	recordDispute(t, e, b, payment.DisputeLost, new(euros(5000)))
	wantMoney(t, e, b, engine.PaymentChargedBack, 13000)
	for _, it := range items {
		hold(t, e, it.EventID, "A-1")
	}
	recordDispute(t, e, b, payment.DisputeWon, nil)
	wantMoney(t, e, b, engine.PaymentRefunded, 18000)
}

// TestDisputeWithholdsEveryRefund: whatever ends a ticket, a payment that was charged back is not refunded as well.
func TestDisputeWithholdsEveryRefund(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		refund int64
		change func(t *testing.T, e *engine.Engine, b engine.Booking)
	}{
		"a resale": {6000, func(t *testing.T, e *engine.Engine, b engine.Booking) {
			must(e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}}))(t)
			awaitMoney(t, e, bookFor(t, e, "bob", b.EventID, "A-1").BookingID, engine.PaymentCaptured)
		}},
		"a cheaper place": {3000, func(t *testing.T, e *engine.Engine, b engine.Booking) {
			must(e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"A-1": "pit"}}))(t)
		}},
		"a cancelled event": {12000, func(t *testing.T, e *engine.Engine, b engine.Booking) {
			must(e.CancelEvent(t.Context(), engine.EventCancellation{EventID: b.EventID, Reason: "storm"}))(t)
			await(t, "the booking is cancelled", b.BookingID, e.BookingByID, func(b engine.Booking) bool { return b.Status == engine.BookingCancelled })
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := start(t, engine.Config{Groups: 1})
			b := bookFor(t, e, "ada", enginetest.Hall(t, e), "A-1", "A-2")
			wantMoney(t, e, b, engine.PaymentCaptured, 0)
			recordDispute(t, e, b, payment.DisputeOpen, nil)
			c.change(t, e, b)
			wantMoney(t, e, b, engine.PaymentDisputed, 0)
			recordDispute(t, e, b, payment.DisputeLost, nil)
			wantMoney(t, e, b, engine.PaymentChargedBack, 0)
			recordDispute(t, e, b, payment.DisputeWon, nil)
			enginetest.Drain(t, e)
			if l := must(e.BookingByID(t.Context(), b.BookingID))(t).Ledger; l.Refunded != c.refund || l.Net != 12000-c.refund {
				t.Errorf("want %d refunded after the win: %+v", c.refund, l)
			}
		})
	}
}

// TestDisputeOfAMove: only the move's payment is charged back, so a cancellation refunds the sale's.
func TestDisputeOfAMove(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{Groups: 1})
	b := book(t, e, claim(t, e, engine.HoldRequest{EventID: enginetest.Hall(t, e), Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}}))
	wantMoney(t, e, b, engine.PaymentCaptured, 0)
	b = must(e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, Seats: map[string]string{"pit": "A-1"}, PaymentMethod: "sandbox"}))(t)
	r := ledger.DisputeRequest{BookingID: b.BookingID, DisputeID: "case-1", Status: payment.DisputeLost, PaymentID: b.Ledger.Entries[1].PaymentID}
	must(boxoffice.Of(e).RecordDispute(t.Context(), r))(t)
	cancelSeats(t, e, b)
	wantMoney(t, e, b, engine.PaymentChargedBack, 3000)
	if l := must(e.BookingByID(t.Context(), b.BookingID))(t).Ledger; l.Paid != 6000 || l.ChargedBack != 3000 || l.Net != 0 {
		t.Errorf("%+v", l)
	}
}

// TestDisputeDoesNotCancelANightThatHasBegun: the booking's first event is not its earliest.
func TestDisputeDoesNotCancelANightThatHasBegun(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(firstNight)
	e := start(t, engine.Config{Groups: 2, Clock: clock})
	clock.Attach(e)
	var ids []string
	for _, date := range []string{"2030-02-01", "2030-01-01"} {
		ids = append(ids, enginetest.Hall(t, e, func(s *engine.EventSpec) {
			s.EventDate = date
			s.CancelOnDispute = payment.DisputeOpen
		}))
	}
	b := book(t, e, claim(t, e, engine.HoldRequest{Items: items(ids, "A-1")}))
	wantMoney(t, e, b, engine.PaymentCaptured, 0)
	clock.Advance(9 * time.Hour)
	if got := recordDispute(t, e, b, payment.DisputeOpen, nil); got.Status != engine.BookingBooked {
		t.Errorf("the booking is %s", got.Status)
	}
}
