package shard

import "testing"

func TestFindSaleReadsEachBookingOnce(t *testing.T) {
	for _, bookings := range []uint32{200, 2000} {
		w := newWorld(t, 2000)
		for seat := range bookings {
			w.s.Apply(w.now, &Book{Hold: w.ok(w.hold(seat)).Number}, new(Result))
		}
		read := 0
		soldAs := func(_, n uint32) uint32 {
			read++
			return n
		}
		for _, c := range []struct {
			hold, booking uint32
			read          int
		}{{bookings - 99, bookings - 99, 100}, {bookings, bookings, 0}, {1, 1, int(bookings) - 100}, {2, 2, 0}, {bookings + 1, 0, 0}} {
			read = 0
			if n, done := w.s.FindSale(0, c.hold, 10_000, soldAs); n != c.booking || !done || read != c.read {
				t.Errorf("of %d, hold %d has booking %d after %d were read, want %+v", bookings, c.hold, n, read, c)
			}
		}
	}
}
