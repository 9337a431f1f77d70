package shard

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/usherhq/usher/shard/table"
)

// TestWhatWaits: the waiting time of a refund begins with the cancellation, not with the sale.
func TestWhatWaits(t *testing.T) {
	w := tenSeats(t)
	for seat := range uint32(2) {
		w.ok(w.hold(seat))
		w.ok(w.pay(seat + 1))
	}
	w.wait(1000)
	w.ok(w.report(1, ReportCaptured))
	w.wait(1000)
	w.ok(w.trim(1, 0))
	if c := w.wantCheckout(1, CheckoutRefunding); w.s.OwedSince(&c) != w.now || c.Owes() != 12_50 || c.Began != start {
		t.Errorf("since %d it waits for %d: %+v", w.s.OwedSince(&c), c.Owes(), c)
	}
	if c := w.wantCheckout(2, CheckoutPaying); w.s.OwedSince(&c) != start || c.Owes() != 0 {
		t.Errorf("since %d it waits for %d: %+v", w.s.OwedSince(&c), c.Owes(), c)
	}
}

func TestEndingsAfter(t *testing.T) {
	w := tenSeats(t)
	for seat := range uint32(3) {
		w.ok(w.hold(seat))
		w.ok(w.pay(seat + 1))
		w.ok(w.release(seat+1, 0))
		w.ok(w.endPayment(EndPayment{Checkout: seat + 1}))
	}
	first := w.s.EndingsAfter(Cursor{}, 2)
	if len(first) != 2 || first[0].Hold != 1 || first[1].Hold != 2 {
		t.Fatalf("the first two are %+v", first)
	}
	if rest := w.s.EndingsAfter(Cursor{first[1].At, first[1].Number}, 2); len(rest) != 1 || rest[0].Hold != 3 {
		t.Errorf("the rest is %+v", rest)
	}
}

// TestEndingsAfterAnyPlace: endings are in the order of their times, several at one time, and a page may begin
// anywhere.
func TestEndingsAfterAnyPlace(t *testing.T) {
	w := manyEndings(t)
	if first := w.s.EndingsAfter(Cursor{}, 3); len(first) != 3 || first[2].Number != 3 {
		t.Errorf("the first three are %+v", first)
	}
	for n := uint32(1); n <= w.s.endings.Last; n++ {
		e, _ := w.s.Ending(n)
		for _, after := range []Cursor{{e.At, n - 1}, {e.At - 1, ^uint32(0)}, {e.At, n}, {e.At, ^uint32(0)}, {e.At + 1, 0}} {
			want := uint32(1)
			for ; want <= w.s.endings.Last; want++ {
				if e, _ := w.s.Ending(want); (Cursor{e.At, want}).Compare(after) > 0 {
					break
				}
			}
			if got := w.s.EndingsAfter(after, 1); len(got) != min(1, int(w.s.endings.Last+1-want)) || len(got) == 1 && got[0].Number != want {
				t.Fatalf("after %+v comes %+v, want ending %d", after, got, want)
			}
		}
	}
}

// TestMissingEndings: endings are kept forever, so a snapshot without a page of them is refused.
func TestMissingEndings(t *testing.T) {
	z := manyEndings(t).s.Freeze()
	for n, r := range z.endings.All() {
		if n <= table.RecordsInPage {
			z.endings.Sum -= r.Sum(n)
		}
	}
	z.endings.Pages.Drop(0)
	if _, err := Restore(bytes.NewReader(frozenBytes(t, z)), nil, 0); !errors.Is(err, ErrBadSnapshot) || !strings.Contains(err.Error(), "ending 1 is missing") {
		t.Errorf("read as %v", err)
	}
}

// manyEndings returns a world with endings on two pages, three at each time.
func manyEndings(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, table.RecordsInPage+6)
	for n := uint32(1); n <= table.RecordsInPage+6; n++ {
		w.ok(w.hold(n - 1))
		w.ok(w.pay(n))
		w.ok(w.release(n, 0))
		w.ok(w.endPayment(EndPayment{Checkout: n}))
		if n%3 == 0 {
			w.wait(5)
		}
	}
	return w
}
