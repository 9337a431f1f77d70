package shard

import (
	"errors"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func TestImport(t *testing.T) {
	w := newWorld(t, 10)
	w.ok(w.hold(3))
	var out Result
	c := &Import{Seats: []uint32{1, 2}, Holder: []byte("ann"), Sale: inventory.Sale{Amount: 900, Currency: [3]byte{'E', 'U', 'R'}, Payment: []byte("imported:7")}}
	holds, err := w.s.HoldImport(w.now, 0, c, inventory.MinTTL, &out)
	if err != nil {
		t.Fatal(err)
	}
	n := w.s.SellImport(w.now, 0, holds[0].Hold, c)
	b, _ := w.s.Event(0).BookingInfo(n)
	if b.Money != inventory.MoneyElsewhere || b.Last.Kind != inventory.ChangeImported || b.Amount != 900 || len(b.Seats) != 2 {
		t.Errorf("%+v", b)
	}
	if _, err := w.s.HoldImport(w.now, 0, &Import{Seats: []uint32{2, 3}, Holder: []byte("bob")}, inventory.MinTTL, &out); !errors.Is(err, inventory.ErrSeatsUnavailable) || len(out.Conflicts) != 2 {
		t.Errorf("taken seats: %v, %+v", err, out.Conflicts)
	}
	for _, seats := range [][]uint32{{1}, nil} { // one seat, then the rest
		w.s.Apply(w.now, &CancelSeats{Event: 0, Booking: n, Seats: seats, Refund: 450}, &out)
		b, _ = w.s.Event(0).BookingInfo(n)
		if out.Err != nil || out.Checkout != 0 || b.Money != inventory.MoneyElsewhere || b.Refunded != 0 {
			t.Errorf("without %v: %+v, %+v", seats, b, out)
		}
	}
	if b.State != inventory.BookingCancelled {
		t.Errorf("%+v", b)
	}
	if err := w.s.Check(); err != nil {
		t.Error(err)
	}
}
