package shard

import (
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

var eur = [3]byte{'E', 'U', 'R'}

// tenSeats returns a world with one event of ten seats. Its checkouts cost 12.50 €.
func tenSeats(tb testing.TB) *world { return newWorld(tb, 10) }

func (w *world) payFor(c Pay) (out Result) {
	c.Method = []byte("sandbox")
	c.Currency = eur
	if c.Amount == 0 {
		c.Amount = 12_50
	}
	w.s.Apply(w.now, &c, &out)
	return out
}

// pay begins the checkout of a hold, with a grace of five seconds.
func (w *world) pay(hold uint32) Result { return w.payFor(Pay{Hold: hold, Grace: 5000}) }

// report applies a provider's report about checkout n.
func (w *world) report(n uint32, report Report) Result {
	return w.reportWith(Settle{Checkout: n, Word: report})
}

func (w *world) reportWith(c Settle) (out Result) {
	w.Helper()
	if c.Payment == nil {
		c.Payment = []byte("pi_1")
	}
	if c.Amount == 0 && c.Currency == [3]byte{} {
		c.Amount = 12_50
		c.Currency = eur
	}
	w.s.Apply(w.now, &c, &out)
	return out
}

func (w *world) trim(booking uint32, refund int64, seats ...uint32) (out Result) {
	w.s.Apply(w.now, &CancelSeats{Booking: booking, Refund: refund, Seats: seats}, &out)
	return out
}

// cancelAllSeats cancels a whole booking of an event.
func (w *world) cancelAllSeats(event, booking uint32) (out Result) {
	w.s.Apply(w.now, &CancelSeats{Event: event, Booking: booking}, &out)
	return out
}

// wantCheckout fails the test unless checkout n is in this state and Check passes.
func (w *world) wantCheckout(n uint32, want CheckoutState) CheckoutInfo {
	w.Helper()
	c, ok := w.s.Checkout(n)
	if !ok || c.State != want {
		w.Fatalf("checkout %d is %+v (%v), want state %d", n, c, ok, want)
	}
	w.check()
	return c
}

func (w *world) wantBooking(booking uint32, st inventory.BookingState, m inventory.MoneyState, refunded int64) inventory.BookingInfo {
	w.Helper()
	b, ok := w.event().BookingInfo(booking)
	if !ok || b.State != st || b.Money != m || b.Refunded != refunded {
		w.Fatalf("booking %d is %+v (%v), want state %d, money %d, %d refunded", booking, b, ok, st, m, refunded)
	}
	return b
}

// commandsTo has the commands that lead checkout 1, of hold 1 with seats 0 and 1, to each state.
var commandsTo = [CheckoutUncollected + 1]func(w *world){
	CheckoutPaying:    func(w *world) {},
	CheckoutBooked:    func(w *world) { w.ok(w.report(1, ReportAuthorized)) },
	CheckoutCaptured:  func(w *world) { w.ok(w.report(1, ReportCaptured)) },
	CheckoutLapsed:    func(w *world) { w.wait(15_000); w.ok(w.expire(100)) },
	CheckoutUnwinding: func(w *world) { w.ok(w.release(1, 0)) },
	CheckoutDeclined:  func(w *world) { w.ok(w.report(1, ReportDeclined)) },
	CheckoutFailed:    func(w *world) { w.ok(w.report(1, ReportFailed)) },
	CheckoutVoided:    func(w *world) { w.ok(w.release(1, 0)); w.ok(w.report(1, ReportVoided)) },
	CheckoutRefunding: func(w *world) { w.ok(w.report(1, ReportCaptured)); w.ok(w.trim(1, 5_00, 1)) },
	CheckoutRefunded: func(w *world) {
		w.ok(w.report(1, ReportCaptured))
		w.ok(w.trim(1, 0))
		w.ok(w.report(1, ReportRefunded))
	},
	CheckoutUncollected: func(w *world) { w.ok(w.report(1, ReportAuthorized)); w.ok(w.report(1, ReportUncollected)) },
}

// worldIn returns a world whose checkout 1 is in this state.
func worldIn(t *testing.T, st CheckoutState) *world {
	t.Helper()
	w := tenSeats(t)
	w.ok(w.hold(0, 1))
	w.ok(w.pay(1))
	commandsTo[st](w)
	w.wantCheckout(1, st)
	return w
}
