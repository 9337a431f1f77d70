package boxoffice

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

func (w *world) onSeats(c shard.Command) (number uint32) {
	w.Helper()
	var out shard.Result
	w.s.Apply(w.now, c, &out)
	if out.Err != nil {
		w.Fatal(out.Err)
	}
	w.after()
	return out.Number
}

// authorize books a place without capturing its payment. report ends that payment.
func (w *world) authorize(holder string, place uint32) (booking uint32, report func(shard.Report)) {
	euro := [3]byte{'E', 'U', 'R'}
	checkout := w.onSeats(&shard.Pay{Event: 1, Hold: w.claim(holder, place), Amount: 1000, Currency: euro, Method: []byte("card")})
	report = func(word shard.Report) {
		w.onSeats(&shard.Settle{Checkout: checkout, Word: word, Payment: []byte(holder), Amount: 1000, Currency: euro})
	}
	report(shard.ReportAuthorized)
	return w.s.Event(1).Bookings(), report
}

func TestEarlierVersionsResellBeforeTheCapture(t *testing.T) {
	w := newHall(t, inventory.Rules{})
	w.onSeats(&shard.Upgrade{Version: shard.CapturedResaleVersion - 1})
	w.giveBack(1, 0)
	w.authorize("eve", 0)
	if w.refunds(1) != 1000 {
		t.Errorf("%d is refunded, want 1000", w.refunds(1))
	}
}

// TestSeatIsResoldTwiceBeforeACapture: the first buyer never pays, so the seller's refund depends on the second.
func TestSeatIsResoldTwiceBeforeACapture(t *testing.T) {
	for last, want := range map[shard.Report]int64{shard.ReportCaptured: 1000, shard.ReportUncollected: 0} {
		for _, listsAgain := range []bool{false, true} {
			w := newHall(t, inventory.Rules{})
			w.onSeats(&shard.Upgrade{Version: shard.CapturedResaleVersion})
			w.giveBack(1, 0)
			first, reportFirst := w.authorize("eve", 0)
			w.giveBack(first, 0)
			if out := w.do(&TakeBack{Event: 1, Booking: 1}); !errors.Is(out.Err, inventory.ErrSeatsUnavailable) {
				t.Fatalf("the seller takes back a seat that its buyer has listed: %v", out.Err)
			}
			second, reportSecond := w.authorize("fay", 0)
			if listsAgain {
				w.giveBack(second, 0)
			}
			reportFirst(shard.ReportUncollected)
			if w.refunds(1) != 0 {
				t.Error("the seller is refunded before any capture")
			}
			w.s, w.o = w.restore(nil)
			reportSecond(last)
			if w.refunds(1) != want || w.refunds(first) != 0 || w.o.Resells(1, 1) != (want == 0) {
				t.Errorf("after report %d, the seller has %+v, and the first buyer %+v", last, w.o.Resales(1, 1), w.o.Resales(1, first))
			}
		}
	}
}

// TestPlaceIsResoldTwiceBeforeACapture: a standing place is freed by a buyer who never pays, and bought by another.
func TestPlaceIsResoldTwiceBeforeACapture(t *testing.T) {
	place := inventory.AreaCode(0, 1)
	for last, want := range map[shard.Report]int64{shard.ReportCaptured: 1000, shard.ReportUncollected: 0} {
		w := newHall(t, inventory.Rules{})
		w.onSeats(&shard.Upgrade{Version: shard.CapturedResaleVersion})
		seller := w.book(w.claim("ada", inventory.AreaCode(0, 3)))
		w.giveBack(seller, place)
		first, reportFirst := w.authorize("eve", place)
		w.giveBack(first, place)
		_, reportSecond := w.authorize("fay", place)
		reportFirst(shard.ReportUncollected)
		reportSecond(last)
		if w.refunds(seller) != want {
			t.Errorf("after report %d, the seller has %+v", last, w.o.Resales(1, seller))
		}
	}
}
