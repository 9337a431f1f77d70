package shard

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

func (w *world) endPayment(c EndPayment) (out Result) {
	if c.Checkout == 0 {
		c.Checkout = 1
	}
	if c.By == nil {
		c.By, c.Reason = []byte("ann"), []byte("paid back by bank transfer")
	}
	w.s.Apply(w.now, &c, &out)
	return out
}

// TestPeopleEndPayments applies an operator's EndPayment in each state. It is refused while money is wanted
// for seats, and changes nothing if no payment is open. It never changes a seat.
func TestPeopleEndPayments(t *testing.T) {
	ended := map[CheckoutState]struct {
		to     CheckoutState
		amount int64
	}{
		CheckoutLapsed: {CheckoutVoided, 0}, CheckoutUnwinding: {CheckoutVoided, 12_50}, CheckoutRefunding: {CheckoutCaptured, 5_00},
	}
	for st := CheckoutPaying; st <= CheckoutUncollected; st++ {
		t.Run(fmt.Sprint("state ", st), func(t *testing.T) {
			w := worldIn(t, st)
			if st == CheckoutPaying || st == CheckoutBooked {
				w.unchanged(func() {
					if out := w.wantError(ErrMoneyWanted, w.endPayment(EndPayment{})); out.Checkout != st {
						t.Errorf("told that it is in state %d", out.Checkout)
					}
				})
				return
			}
			want, open := ended[st]
			if open {
				out := w.ok(w.endPayment(EndPayment{}))
				if out.Checkout != want.to || out.Count != 1 {
					t.Fatalf("answered %+v", out)
				}
				w.wantSeats(seatsAfter[st])
				w.wantCheckout(1, want.to)
				w.reload()
				e, ok := w.s.Ending(1)
				if !ok || e.State != want.to || e.Amount != want.amount || e.At != w.now || e.Hold != 1 || e.Method != "sandbox" ||
					e.By != "ann" || e.Reason != "paid back by bank transfer" {
					t.Errorf("remembered is %+v", e)
				}
			}
			w.unchanged(func() {
				if out := w.ok(w.endPayment(EndPayment{})); out.Count != 0 {
					t.Errorf("ended again: %+v", out)
				}
			})
			if !open && w.s.endings.Last != 0 {
				t.Error("something is remembered where nothing was ended")
			}
		})
	}
}

// TestPeopleEndWhatWasTaken: the booking is marked as fully refunded, and the feed has the change.
func TestPeopleEndWhatWasTaken(t *testing.T) {
	w := worldIn(t, CheckoutCaptured)
	w.ok(w.trim(1, 0))
	w.wantCheckout(1, CheckoutRefunding)
	end := w.s.FeedEnd()
	w.ok(w.endPayment(EndPayment{}))
	w.wantCheckout(1, CheckoutRefunded)
	w.wantBooking(1, inventory.BookingCancelled, inventory.MoneyReturned, 12_50)
	if f := w.s.Feed(end, 10, nil); len(f) != 1 || f[0].Kind != inventory.ChangeRefunded || f[0].Booking != 1 {
		t.Errorf("the feed has %+v", f)
	}
	w.unchanged(func() { w.ok(w.report(1, ReportRefunded)) }) // the provider's late report

	late := worldIn(t, CheckoutFailed) // money that was captured although the checkout had failed
	late.ok(late.report(1, ReportCaptured))
	late.ok(late.endPayment(EndPayment{}))
	late.wantCheckout(1, CheckoutRefunded)
}

// TestPeopleEndOneStep: EndPayment does not end a refund that was requested after the operator looked.
func TestPeopleEndOneStep(t *testing.T) {
	w := worldIn(t, CheckoutRefunding)
	w.ok(w.trim(1, 2_00, 0))
	if out := w.ok(w.endPayment(EndPayment{})); out.Checkout != CheckoutRefunding {
		t.Fatalf("answered %+v", out)
	}
	if c := w.wantCheckout(1, CheckoutRefunding); c.Returned != 5_00 || c.Refunding != 7_50 {
		t.Fatalf("the checkout is %+v", c)
	}
	w.unchanged(func() { w.ok(w.endPayment(EndPayment{})) })
	w.ok(w.endPayment(EndPayment{Step: 5_00}))
	w.wantCheckout(1, CheckoutRefunded)
	if e, _ := w.s.Ending(2); e.Amount != 7_50 || w.s.endings.Last != 2 {
		t.Errorf("remembered is %+v", e)
	}
}

// TestEndingsAreInTheDigest: replicas with different endings have different digests.
func TestEndingsAreInTheDigest(t *testing.T) {
	digests := map[uint64]bool{}
	for _, by := range []string{"ann", "bob"} {
		for _, why := range []string{"in cash", "written off"} {
			w := worldIn(t, CheckoutUnwinding)
			w.ok(w.endPayment(EndPayment{By: []byte(by), Reason: []byte(why)}))
			digests[w.s.Digest()] = true
		}
	}
	if len(digests) != 4 {
		t.Errorf("%d digests of 4 states", len(digests))
	}
}

func TestEndPaymentIsRefused(t *testing.T) {
	w := worldIn(t, CheckoutUnwinding)
	w.unchanged(func() {
		w.wantError(ErrUnknownCheckout, w.endPayment(EndPayment{Checkout: 2}))
		by, why := []byte("ann"), []byte("so")
		for _, c := range []EndPayment{
			{By: by}, {By: []byte{}, Reason: why}, {By: by, Reason: why, Step: -1},
			{By: make([]byte, MaxByLen+1), Reason: why}, {By: by, Reason: make([]byte, inventory.MaxReasonLen+1)},
		} {
			w.wantError(inventory.ErrBadRequest, w.endPayment(c))
		}
	})
}

// TestEndingsOutliveTheirCheckouts: an ending is kept after its checkout was forgotten.
func TestEndingsOutliveTheirCheckouts(t *testing.T) {
	w := worldIn(t, CheckoutUnwinding)
	w.ok(w.endPayment(EndPayment{}))
	for range table.RecordsInPage {
		h := w.ok(w.hold(5))
		w.ok(w.pay(h.Number))
		w.ok(w.report(w.s.Checkouts(), ReportDeclined))
	}
	w.wait(2 * inventory.Retention)
	w.ok(w.expire(1 << 20))
	if _, ok := w.s.Checkout(1); ok {
		t.Fatal("the checkout is still there")
	}
	w.reload()
	if e, ok := w.s.Ending(1); !ok || e.By != "ann" {
		t.Errorf("remembered is %+v", e)
	}
}

// TestForgedEndings: a snapshot with impossible endings is refused, even if its checksums are right.
func TestForgedEndings(t *testing.T) {
	for what, change := range map[string]func(*ending){
		"an unknown event":   func(r *ending) { r.event = 7 },
		"an unknown hold":    func(r *ending) { r.hold = 9 },
		"an unknown booking": func(r *ending) { r.booking = 3 },
		"a negative amount":  func(r *ending) { r.amount = -1 },
		"no operator":        func(r *ending) { r.by = "" },
		"an open state":      func(r *ending) { r.state = CheckoutBooked },
	} {
		w := worldIn(t, CheckoutUnwinding)
		w.ok(w.endPayment(EndPayment{}))
		good := *w.s.endings.Get(1)
		r := good
		change(&r)
		table.Put(&w.s.endings, 1, r, w.s.gen)
		if err := w.s.Check(); err == nil {
			t.Errorf("%s passes Check", what)
		}
		if _, err := Restore(bytes.NewReader(snapshotOf(t, w.s)), nil, 0); !errors.Is(err, ErrBadSnapshot) {
			t.Errorf("%s: read as %v", what, err)
		}
		table.Put(&w.s.endings, 1, good, w.s.gen) // the cleanup checks that the state is valid again, so the change was the only fault
	}
}
