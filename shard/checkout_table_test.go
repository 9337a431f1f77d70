package shard

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
	"github.com/usherhq/usher/shard/table"
)

func TestCapturedCheckoutsGoAtOnce(t *testing.T) {
	w := newWorld(t, 200)
	for seat := range uint32(table.RecordsInPage + 1) {
		w.ok(w.pay(w.ok(w.hold(seat)).Number))
		if seat < table.RecordsInPage {
			w.ok(w.report(seat+1, ReportCaptured))
		}
	}
	if due := w.s.NextDue(); due > w.now {
		t.Errorf("due at %d, it is %d", due, w.now)
	}
	w.ok(w.expire(100))
	w.check()
	if _, ok := w.s.Checkout(1); ok {
		t.Error("a captured checkout is kept")
	}
	if _, ok := w.s.CheckoutOf(0, 1); ok {
		t.Error("a captured checkout is indexed")
	}
	if c := w.s.CheckoutOfBooking(0, 2); c.State != CheckoutCaptured || c.Hold != 2 || c.Booking != 2 || c.Amount != 12_50 || c.Method != "sandbox" {
		t.Errorf("its booking remembers %+v", c)
	}
	w.wantCheckout(table.RecordsInPage+1, CheckoutPaying)
	w.reload()
	// A forgotten checkout is rebuilt when some of its money must be refunded.
	w.ok(w.trim(3, 0))
	c := w.wantCheckout(table.RecordsInPage+2, CheckoutRefunding)
	if c.Hold != 3 || c.Method != "sandbox" || c.Payment != "pi_1" || c.Refunding != 12_50 {
		t.Errorf("the checkout is %+v", c)
	}
	w.ok(w.report(c.Number, ReportRefunded))
	w.wantBooking(3, inventory.BookingCancelled, inventory.MoneyReturned, 12_50)
}

// A buyer who paid late asks about the hold that expired, so the checkout must be known as long as the hold
// is.
func TestLateCheckoutsAreKeptForADay(t *testing.T) {
	w := newWorld(t, 100)
	w.ok(w.hold(0))
	w.ok(w.pay(1))
	w.wait(15_000)
	w.ok(w.report(1, ReportCaptured))
	for seat := range uint32(table.RecordsInPage - 1) {
		n := w.ok(w.pay(w.ok(w.hold(seat + 1)).Number)).Number
		w.ok(w.report(n, ReportCaptured))
	}
	w.wait(inventory.Retention - 1)
	w.ok(w.expire(1000))
	if c, ok := w.s.CheckoutOf(0, 1); !ok || !c.Late || c.Booking != 1 {
		t.Errorf("the checkout is %+v (%v)", c, ok)
	}
	w.wait(1)
	w.ok(w.expire(1000))
	if _, ok := w.s.CheckoutOf(0, 1); ok {
		t.Error("it is kept for longer")
	}
}

func TestOtherCheckoutsAreKeptForADay(t *testing.T) {
	w := newWorld(t, 10)
	for n := range uint32(table.RecordsInPage) {
		w.ok(w.pay(w.ok(w.hold(0)).Number))
		w.ok(w.report(n+1, ReportDeclined))
	}
	w.ok(w.hold(5))
	for range holdsInPage { // several attempts to pay one hold
		w.ok(w.extend(table.RecordsInPage+1, 0, inventory.MaxTTL))
		n := w.ok(w.pay(table.RecordsInPage + 1)).Number
		w.ok(w.report(n, ReportFailed))
	}
	w.wait(inventory.Retention - 1)
	w.ok(w.expire(1000))
	w.wantCheckout(1, CheckoutDeclined)
	w.wait(1)
	for w.s.NextDue() <= w.now {
		w.ok(w.expire(1))
		w.check()
	}
	if got := w.s.checkouts; got.Pages.At(0) != nil || got.Pages.At(1) != nil || len(got.index) != 0 || got.Sum != 0 {
		t.Errorf("what is left is %+v", got)
	}
	if c, _ := w.s.Checkout(w.s.Checkouts()); c.Number != 0 {
		t.Errorf("left is %+v", c)
	}
	w.reload()
}

// If earlier tries of a hold may have been forgotten, the next try gets a higher number than all of them.
func TestTriesGoOnWhenTheyWereForgotten(t *testing.T) {
	w := newWorld(t, 10)
	w.ok(w.hold(5))
	for try := range uint32(table.RecordsInPage) {
		w.ok(w.extend(1, 0, inventory.MaxTTL))
		w.ok(w.pay(1))
		w.ok(w.report(try+1, ReportFailed))
		if c, _ := w.s.Checkout(try + 1); c.Try != try {
			t.Fatalf("try %d is %+v", try, c)
		}
	}
	for range 25 {
		w.wait(inventory.MaxTTL - 1)
		w.ok(w.extend(1, 0, inventory.MaxTTL))
		w.ok(w.expire(100))
	}
	if _, ok := w.s.CheckoutOf(0, 1); ok {
		t.Fatal("the tries are not forgotten")
	}
	w.ok(w.pay(1))
	if c := w.wantCheckout(table.RecordsInPage+1, CheckoutPaying); c.Try < table.RecordsInPage {
		t.Errorf("the next one is %+v", c)
	}
}

// Money of an earlier try may arrive at any time, after any number of other checkouts.
func TestCheckoutTry(t *testing.T) {
	w := newWorld(t, 10)
	w.ok(w.hold(5))
	w.ok(w.pay(1))
	w.ok(w.report(1, ReportFailed))
	w.ok(w.hold(6))
	for range 2 * table.RecordsInPage {
		w.ok(w.report(w.ok(w.pay(2)).Number, ReportFailed))
	}
	w.ok(w.pay(1))
	for try, number := range []uint32{1, 2*table.RecordsInPage + 2} {
		if c, ok := w.s.CheckoutTry(0, 1, uint32(try)); !ok || c.Number != number {
			t.Errorf("try %d is %+v (%v)", try, c, ok)
		}
	}
	if c, ok := w.s.CheckoutTry(0, 1, 2); ok {
		t.Errorf("found is %+v", c)
	}
}

// An open checkout keeps its whole page. If a newer page is dropped, the hold's older checkout is found
// again.
func TestForgettingFindsTheOlderCheckout(t *testing.T) {
	w := newWorld(t, 10)
	w.ok(w.hold(0))
	w.ok(w.pay(1))
	w.ok(w.report(1, ReportFailed))
	w.ok(w.hold(9))
	w.ok(w.pay(2))
	w.ok(w.release(2, 0)) // checkout 2 is now unwinding
	for n := uint32(3); n <= table.RecordsInPage; n++ {
		h := w.ok(w.hold(5)).Number
		w.ok(w.pay(h))
		w.ok(w.report(n, ReportDeclined))
	}
	w.ok(w.pay(1))
	w.ok(w.report(table.RecordsInPage+1, ReportDeclined))
	for n := uint32(table.RecordsInPage + 2); n <= 2*table.RecordsInPage; n++ {
		h := w.ok(w.hold(5)).Number
		w.ok(w.pay(h))
		w.ok(w.report(n, ReportDeclined))
	}
	w.wait(inventory.Retention)
	w.ok(w.expire(1000))
	if c, ok := w.s.CheckoutOf(0, 1); !ok || c.Number != 1 {
		t.Errorf("found is %+v", c)
	}
	w.reload()
	if c, ok := w.s.CheckoutOf(0, 1); !ok || c.Number != 1 {
		t.Errorf("found again is %+v", c)
	}
}

// If a page is dropped between two others, the checkouts on both sides of it are linked to each other.
func TestForgettingJoinsWhatIsLeft(t *testing.T) {
	w := newWorld(t, 10)
	w.ok(w.hold(0))
	kept := map[uint32]uint32{1: 9, 3: 8} // page number → seat whose checkout keeps the page
	open := make(map[uint32]uint32)
	for page := range uint32(3) {
		first := page*table.RecordsInPage + 1
		w.ok(w.pay(1))
		w.ok(w.report(first, ReportFailed))
		for n := first + 1; n < first+table.RecordsInPage; n++ {
			seat, keeps := kept[page+1]
			keeps = keeps && n == first+1
			if !keeps {
				seat = 5
			}
			h := w.ok(w.hold(seat)).Number
			w.ok(w.pay(h))
			if keeps {
				w.ok(w.release(h, 0)) // it is now unwinding
				open[page+1] = n
			} else {
				w.ok(w.report(n, ReportDeclined))
			}
		}
	}
	w.check()
	w.wait(inventory.Retention)
	w.ok(w.expire(1000))
	w.reload()
	if p := w.s.checkouts.Pages; p.At(0) == nil || p.At(1) != nil || p.At(2) == nil {
		t.Fatalf("left are %v", p)
	}
	w.wantOpen(open[1], open[3])
	w.ok(w.report(open[3], ReportVoided))
	w.wait(inventory.Retention)
	w.ok(w.expire(1000))
	w.check()
	if c, ok := w.s.CheckoutOf(0, 1); !ok || c.Number != 1 {
		t.Errorf("found is %+v", c)
	}
}

func TestOpenCheckoutsComeInOrder(t *testing.T) {
	w := newWorld(t, 10)
	for seat := range uint32(6) {
		w.ok(w.pay(w.ok(w.hold(seat)).Number))
	}
	w.ok(w.report(2, ReportCaptured))
	w.ok(w.report(4, ReportDeclined))
	w.ok(w.report(5, ReportAuthorized))
	w.reload()
	w.wantOpen(1, 3, 5, 6)
}

// wantOpen fails the test unless exactly these checkouts are open, and are found from every starting number.
func (w *world) wantOpen(want ...uint32) {
	w.Helper()
	if n := w.s.CountOpenCheckouts(); n != len(want) {
		w.Errorf("%d are open, not %d", n, want)
	}
	for after := range w.s.Checkouts() + 2 {
		var got []uint32
		for c := range w.s.OpenCheckouts(after) {
			got = append(got, c.Number)
		}
		if i, _ := slices.BinarySearch(want, after+1); !slices.Equal(got, want[i:]) {
			w.Errorf("open after %d are %d, not %d", after, got, want[i:])
		}
	}
}

// A frozen state does not change when its checkouts do.
func TestFrozenCheckoutsStayAsTheyWere(t *testing.T) {
	w := worldIn(t, CheckoutBooked)
	z := w.s.Freeze()
	before := snapshotOf(t, w.s)
	w.ok(w.trim(1, 1_00, 0))
	w.ok(w.report(1, ReportCaptured))
	w.ok(w.deliver(1, 1))
	w.ok(w.hold(5))
	w.ok(w.pay(2))
	if string(frozenBytes(t, z)) != string(before) {
		t.Error("a frozen state changed")
	}
}

// A hold that is older than Retention may have lost its newest checkout while an older, open one is still
// stored. The next charge must not reuse the key of the lost one.
func TestTriesGoOnWhenTheNewestWasForgotten(t *testing.T) {
	w := newWorld(t, 10)
	w.ok(w.hold(0))
	w.ok(w.extend(1, 0, inventory.MaxTTL))
	w.ok(w.pay(1))
	w.ok(w.report(1, ReportFailed))
	w.ok(w.hold(9))
	w.ok(w.pay(2))
	w.ok(w.release(2, 0)) // checkout 2 is now unwinding, and keeps the first page
	for n := uint32(3); n <= 2*table.RecordsInPage; n++ {
		w.ok(w.pay(1))
		w.ok(w.report(n, ReportFailed))
	}
	newest, _ := w.s.CheckoutOf(0, 1)
	for range 25 {
		w.wait(inventory.MaxTTL - 1)
		w.ok(w.extend(1, 0, inventory.MaxTTL))
		w.ok(w.expire(100))
	}
	if c, ok := w.s.CheckoutOf(0, 1); !ok || c.Number != table.RecordsInPage {
		t.Fatalf("the newest that is left is %+v", c)
	}
	w.ok(w.pay(1))
	if c := w.wantCheckout(2*table.RecordsInPage+1, CheckoutPaying); c.Try <= newest.Try {
		t.Errorf("try %d comes after %d", c.Try, newest.Try)
	}
}
