package shard

import (
	"fmt"
	"strings"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

// nextState has the state that each report leads to, for each state before it; 0: nothing changes. The columns
// are: authorized, captured, declined, failed, voided, refunded, uncollected.
var nextState = [CheckoutUncollected + 1][8]CheckoutState{
	CheckoutPaying:      {1: CheckoutBooked, CheckoutCaptured, CheckoutDeclined, CheckoutFailed, CheckoutFailed, 0, 0},
	CheckoutBooked:      {1: 0, CheckoutCaptured, 0, 0, CheckoutUncollected, 0, CheckoutUncollected},
	CheckoutCaptured:    {},
	CheckoutLapsed:      {1: CheckoutBooked, CheckoutCaptured, CheckoutVoided, CheckoutVoided, CheckoutVoided, 0, 0},
	CheckoutUnwinding:   {1: CheckoutUnwinding, CheckoutUnwinding, 0, 0, CheckoutVoided, CheckoutRefunded, 0},
	CheckoutDeclined:    {1: CheckoutBooked, CheckoutCaptured, 0, 0, 0, 0, 0},
	CheckoutFailed:      {1: CheckoutUnwinding, CheckoutUnwinding, 0, 0, 0, 0, 0},
	CheckoutVoided:      {1: CheckoutUnwinding, CheckoutUnwinding, 0, 0, 0, 0, 0},
	CheckoutRefunding:   {1: 0, 0, 0, 0, 0, CheckoutCaptured, 0},
	CheckoutRefunded:    {},
	CheckoutUncollected: {1: 0, CheckoutUnwinding, 0, 0, 0, 0, 0},
}

// seatsAfter has the statuses of the first three seats for each state.
var seatsAfter = [CheckoutUncollected + 1]string{
	CheckoutPaying: "110", CheckoutBooked: "220", CheckoutCaptured: "220", CheckoutLapsed: "000", CheckoutUnwinding: "000",
	CheckoutDeclined: "000", CheckoutFailed: "110", CheckoutVoided: "000", CheckoutRefunding: "200", CheckoutRefunded: "000",
	CheckoutUncollected: "000",
}

func TestEveryWordInEveryState(t *testing.T) {
	for st := CheckoutPaying; st <= CheckoutUncollected; st++ {
		for report := ReportAuthorized; report <= ReportUncollected; report++ {
			t.Run(fmt.Sprintf("state %d report %d", st, report), func(t *testing.T) {
				w := worldIn(t, st)
				w.wantSeats(seatsAfter[st])
				want := nextState[st][report]
				if want == 0 {
					w.unchanged(func() { w.wantAnswer(report, st) })
					return
				}
				w.wantAnswer(report, want)
				w.wantCheckout(1, want)
				seats := seatsAfter[want]
				if st == CheckoutFailed {
					seats = "110" // the hold is not affected
				}
				if st == CheckoutRefunding {
					seats = "200"
				}
				w.wantSeats(seats)
				w.reload()
				w.unchanged(func() { w.wantRepeated(report, want) })
			})
		}
	}
}

// wantAnswer fails the test unless the report is answered with this state.
func (w *world) wantAnswer(report Report, want CheckoutState) {
	w.Helper()
	if out := w.ok(w.report(1, report)); out.Checkout != want {
		w.Fatalf("answered with state %d, want %d", out.Checkout, want)
	}
}

// wantRepeated applies a report a second time. It skips reports that are a valid next step in the new state.
func (w *world) wantRepeated(report Report, st CheckoutState) {
	w.Helper()
	if nextState[st][report] == 0 || st == CheckoutUnwinding && (report == ReportAuthorized || report == ReportCaptured) {
		w.wantAnswer(report, st)
	}
}

// The table effects has a function exactly where nextState has a state.
func TestTransitionsAreThoseOfTheTable(t *testing.T) {
	for st := range effects {
		for report := range ReportCovered { // that one needs a dispute, and is tested in proptest/model/checkout
			if (effects[st][report] != nil) != (nextState[st][report] != 0) {
				t.Errorf("state %d, report %d: code and table differ", st, report)
			}
		}
	}
}

// A declined buyer has paid in another way before the report of the decline arrives. The outdated report must
// not end the checkout while the new payment must still be voided.
func TestOldDeclineLeavesWhatIsReserved(t *testing.T) {
	w := worldIn(t, CheckoutBooked)
	w.ok(w.trim(1, 0))
	w.wantCheckout(1, CheckoutUnwinding)
	w.wantAnswer(ReportDeclined, CheckoutUnwinding)
	w.wantAnswer(ReportVoided, CheckoutVoided)
}

func TestRefusalLastsAsLongAsItsRefund(t *testing.T) {
	w := worldIn(t, CheckoutRefunding)
	wantRefused := func(what string, report Report, step int64, want bool) {
		t.Helper()
		w.ok(w.reportWith(Settle{Checkout: 1, Word: report, Step: step}))
		w.reload()
		if c, _ := w.s.Checkout(1); c.RefundRefused != want {
			t.Errorf("after %s the checkout is %+v", what, c)
		}
	}
	wantRefused("the refusal of another refund", ReportRefundRefused, 1, false)
	wantRefused("a refusal", ReportRefundRefused, 0, true)
	wantRefused("an acceptance", ReportRefundAccepted, 0, false)
	wantRefused("another refusal", ReportRefundRefused, 0, true)
	wantRefused("the refund", ReportRefunded, 0, false)
	wantRefused("a late refusal", ReportRefundRefused, 0, false)
}

func TestPayPinsTheHold(t *testing.T) {
	w := tenSeats(t)
	h := w.ok(w.hold(0, 1))
	p := w.ok(w.payFor(Pay{Hold: 1, Token: h.Token, Grace: 5000, Options: []byte("card"), Key: key(1, 1)}))
	if p.Number != 1 || p.Expires != h.Expires+5000 || p.Checkout != CheckoutPaying || p.Token != h.Token {
		t.Fatalf("answered %+v", p)
	}
	if info := w.wantHold(1, inventory.HoldHeld); !info.Paying || info.Expires != p.Expires {
		t.Fatalf("the hold is %+v", info)
	}
	c := w.wantCheckout(1, CheckoutPaying)
	if c.Until != p.Expires || string(c.Options) != "card" || c.Key != key(1, 1) || c.Method != "sandbox" || c.Amount != 12_50 {
		t.Fatalf("the checkout is %+v", c)
	}
	w.reload()
	w.unchanged(func() {
		if out := w.wantError(ErrPaymentOpen, w.extend(1, 0, 20_000)); out.Number != 1 {
			t.Errorf("extend says %+v", out)
		}
		w.wantError(ErrPaymentOpen, w.book(1, 0))
		if out := w.wantError(ErrPaymentOpen, w.pay(1)); out.Number != 1 || out.Checkout != CheckoutPaying {
			t.Errorf("pay says %+v", out)
		}
		if out := w.ok(w.payFor(Pay{Hold: 1, Key: key(1, 1)})); !out.Replayed || out.Number != 1 || out.Expires != p.Expires {
			t.Errorf("repeated: %+v", out)
		}
		w.wantError(inventory.ErrIdempotencyMismatch, w.payFor(Pay{Hold: 1, Key: key(1, 2)}))
		w.wantError(ErrPaymentOpen, w.payFor(Pay{Hold: 1, Key: key(2, 1)}))
	})
	w.wait(14_000) // after the hold's own expiry
	w.ok(w.report(1, ReportAuthorized))
	if c := w.wantCheckout(1, CheckoutBooked); c.Options != nil || !c.Key.IsZero() || c.Payment != "pi_1" || c.Booking != 1 {
		t.Errorf("the checkout is %+v", c)
	}
	if b := w.wantBooking(1, inventory.BookingBooked, inventory.MoneyReserved, 0); b.Payment != "sandbox:pi_1" || b.Checkout != 1 || b.Amount != 12_50 {
		t.Errorf("the booking is %+v", b)
	}
	if out := w.ok(w.payFor(Pay{Hold: 1, Key: key(1, 1)})); !out.Replayed || out.Number != 1 || out.Count != 0 || out.Token != h.Token {
		t.Errorf("its key is answered with %+v", out)
	}
}

func TestPayIsRefused(t *testing.T) {
	w := tenSeats(t)
	w.ok(w.hold(0))
	w.ok(w.book(w.ok(w.hold(1)).Number, 0))
	w.ok(w.release(w.ok(w.hold(2)).Number, 0))
	w.unchanged(func() {
		w.wantError(ErrUnknownEvent, w.payFor(Pay{Event: 9, Hold: 1}))
		w.wantError(inventory.ErrUnknownHold, w.pay(9))
		w.wantError(inventory.ErrHoldReleased, w.pay(3))
		w.wantError(inventory.ErrStaleFencingToken, w.payFor(Pay{Hold: 1, Token: 99}))
		if out := w.wantError(inventory.ErrAlreadyBooked, w.pay(2)); out.Number != 1 {
			t.Errorf("it is booking %d", out.Number)
		}
		var out Result
		for _, c := range []Pay{
			{Method: nil}, {Method: []byte("a:b")}, {Method: make([]byte, MaxMethodLen+1)}, {Options: make([]byte, MaxOptionsLen+1)},
			{Amount: -1}, {Grace: -1}, {Grace: inventory.MaxTTL + 1}, {Amount: 1}, {Amount: 3, Currency: eur, Parts: []int64{1, 1}},
			{Amount: 3, Currency: eur, Parts: []int64{5, -2}},
		} {
			c.Hold = 1
			if c.Method == nil && (c.Amount != 0 || c.Grace != 0 || c.Options != nil) {
				c.Method = []byte("m")
			}
			w.s.Apply(w.now, &c, &out)
			w.wantError(inventory.ErrBadRequest, out)
		}
	})
}

func TestSettleIsRefused(t *testing.T) {
	w := worldIn(t, CheckoutBooked)
	w.unchanged(func() {
		w.wantError(ErrUnknownCheckout, w.report(2, ReportCaptured))
		w.wantError(inventory.ErrBadRequest, w.report(1, 0))
		w.wantError(inventory.ErrBadRequest, w.report(1, lastReport+1))
		w.wantError(inventory.ErrBadRequest, w.reportWith(Settle{Checkout: 1, Word: ReportCaptured, Payment: []byte{}}))
		w.wantError(inventory.ErrBadRequest, w.reportWith(Settle{Checkout: 1, Word: ReportCaptured, Payment: make([]byte, MaxPaymentIDLen+1)}))
		w.wantError(inventory.ErrBadRequest, w.reportWith(Settle{Checkout: 1, Word: ReportDeclined, Reason: make([]byte, inventory.MaxReasonLen+1)}))
		w.wantError(ErrOtherPayment, w.reportWith(Settle{Checkout: 1, Word: ReportCaptured, Payment: []byte("pi_2")}))
	})
}

func TestAnotherAmountUnwinds(t *testing.T) {
	w := worldIn(t, CheckoutPaying)
	w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportCaptured, Amount: 12_49, Currency: eur}))
	c := w.wantCheckout(1, CheckoutUnwinding)
	if !c.Taken || c.Payment != "pi_1" || !strings.Contains(c.Reason, "1250") || !strings.Contains(c.Reason, "1249") {
		t.Errorf("the checkout is %+v", c)
	}
	w.wantHold(1, inventory.HoldReleased)
	w.ok(w.report(1, ReportVoided))
	w.wantCheckout(1, CheckoutUnwinding) // captured money cannot be voided
	w.ok(w.report(1, ReportRefunded))
	w.wantCheckout(1, CheckoutRefunded)
}

func TestDeclineIsRemembered(t *testing.T) {
	w := tenSeats(t)
	w.ok(w.hold(0))
	w.ok(w.payFor(Pay{Hold: 1, Key: key(1, 1)}))
	w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportDeclined, Reason: []byte("no funds")}))
	if c := w.wantCheckout(1, CheckoutDeclined); c.Reason != "no funds" || c.EndedAt != w.now {
		t.Errorf("the checkout is %+v", c)
	}
	w.wantHold(1, inventory.HoldReleased)
	if out := w.ok(w.payFor(Pay{Hold: 1, Key: key(1, 1)})); !out.Replayed || out.Count != 1 {
		t.Errorf("its key is answered with %+v", out)
	}
}

func TestFailureGivesTheHoldBack(t *testing.T) {
	w := worldIn(t, CheckoutFailed)
	if h := w.wantHold(1, inventory.HoldHeld); h.Paying || h.Expires != start+10_000 {
		t.Errorf("the hold is %+v", h)
	}
	w.ok(w.extend(1, 0, 20_000))
	w.ok(w.pay(1))
	if c := w.wantCheckout(2, CheckoutPaying); c.Try != 1 {
		t.Errorf("the second try is %+v", c)
	}
	if c, ok := w.s.CheckoutOf(0, 1); !ok || c.Number != 2 {
		t.Errorf("the hold's newest checkout is %+v", c)
	}
	w.wait(22_000) // within the grace, after the hold's own expiry
	w.ok(w.report(2, ReportFailed))
	w.wantCheckout(2, CheckoutFailed)
	w.wantHold(1, inventory.HoldExpired)
}

// A report that arrives after the hold's expiry, but before a sweep, finds the checkout expired.
func TestWordsOfAHoldThatLapsedUnseen(t *testing.T) {
	w := worldIn(t, CheckoutPaying)
	w.wait(15_000)
	w.ok(w.report(1, ReportAuthorized))
	if c := w.wantCheckout(1, CheckoutBooked); !c.Late {
		t.Errorf("the checkout is %+v", c)
	}
	w.wantHold(1, inventory.HoldExpired)
}

func TestNoticeCountsOnce(t *testing.T) {
	w := worldIn(t, CheckoutPaying)
	notice := Settle{Checkout: 1, Word: ReportAuthorized, Key: key(7, 7)}
	w.ok(w.reportWith(notice))
	w.ok(w.report(1, ReportCaptured))
	w.unchanged(func() {
		if out := w.ok(w.reportWith(notice)); !out.Replayed || out.Checkout != CheckoutCaptured || out.Number != 1 {
			t.Errorf("the second time: %+v", out)
		}
	})
}

// Paid seats are booked even if the idempotency table is full.
func TestFullTableDoesNotLoseAPaidSeat(t *testing.T) {
	w := worldWith(t, 10, CreateEvent{MaxKeys: 1})
	w.ok(w.hold(0))
	w.ok(w.payFor(Pay{Hold: 1, Key: key(1, 1)}))
	var out Result
	w.s.Apply(w.now, &Hold{Seats: []uint32{5}, TTL: 5000, Holder: []byte("bob"), Key: key(2, 2)}, &out)
	w.ok(out)
	w.ok(w.reportWith(Settle{Checkout: 1, Word: ReportAuthorized, Key: key(3, 3)}))
	w.wantCheckout(1, CheckoutBooked)
	if w.event().Keys() != 2 {
		t.Errorf("%d keys", w.event().Keys())
	}
	w.reload()
	if out := w.ok(w.payFor(Pay{Hold: 1, Key: key(1, 1)})); !out.Replayed || out.Number != 1 {
		t.Errorf("its key is answered with %+v", out)
	}
}

func TestFreeOfCharge(t *testing.T) {
	w := tenSeats(t)
	w.ok(w.hold(0))
	var out Result
	w.s.Apply(w.now, &Pay{Hold: 1, Method: []byte("external")}, &out)
	w.ok(out)
	w.s.Apply(w.now, &Settle{Checkout: 1, Word: ReportCaptured, Payment: []byte("x"), Currency: eur}, &out)
	w.ok(out)
	w.wantCheckout(1, CheckoutCaptured)
	w.ok(w.trim(1, 0))
	w.wantCheckout(1, CheckoutRefunded)
	w.wantBooking(1, inventory.BookingCancelled, inventory.MoneyReturned, 0)
}

// A key belongs to one request from its first use. It can neither pay for another hold while the first is
// being paid, nor return the first one's answer.
func TestKeyOfAnotherHold(t *testing.T) {
	w := tenSeats(t)
	w.ok(w.hold(0))
	w.ok(w.hold(1))
	w.ok(w.payFor(Pay{Hold: 1, Key: key(1, 1)}))
	w.reload()
	w.unchanged(func() { w.wantError(inventory.ErrIdempotencyMismatch, w.payFor(Pay{Hold: 2, Key: key(1, 2)})) })
	w.wait(10_000)
	w.ok(w.expire(9))
	w.ok(w.hold(2))
	w.wantCheckout(1, CheckoutLapsed)
	w.wantError(inventory.ErrIdempotencyMismatch, w.payFor(Pay{Hold: 3, Key: key(1, 3)}))
	w.ok(w.report(1, ReportAuthorized))
	if out := w.ok(w.payFor(Pay{Hold: 1, Key: key(1, 1)})); !out.Replayed || out.Number != 1 {
		t.Errorf("answered %+v", out)
	}
	w.ok(w.payFor(Pay{Hold: 3, Key: key(2, 3)}))
	w.ok(w.report(2, ReportFailed))
	w.ok(w.payFor(Pay{Hold: 3, Key: key(2, 4)})) // the first payment had no result
}

// A seat of an event with prices may be free. Some providers report no currency for an amount of 0.
func TestNothingIsPaidInAnyCurrency(t *testing.T) {
	for name, said := range map[string][3]byte{"in none": {}, "in the event's": eur} {
		t.Run(name, func(t *testing.T) {
			w := tenSeats(t)
			w.ok(w.hold(0))
			var out Result
			w.s.Apply(w.now, &Pay{Hold: 1, Currency: eur, Method: []byte("stripe")}, &out)
			w.ok(out)
			w.s.Apply(w.now, &Settle{Checkout: 1, Word: ReportCaptured, Payment: []byte("free_1"), Currency: said}, &out)
			w.ok(out)
			w.wantCheckout(1, CheckoutCaptured)
			w.wantSeats("200")
		})
	}
}
