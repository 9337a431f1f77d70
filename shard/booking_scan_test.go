package shard

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard/inventory"
)

func TestScanBookings(t *testing.T) {
	w := tenSeats(t)
	for seat := range uint32(6) {
		w.ok(w.book(w.ok(w.hold(seat)).Number, 0))
	}
	w.ok(w.cancel(2))
	w.ok(w.cancel(5))
	holder := func() string { b, _ := w.event().BookingInfo(1); return b.Holder }()
	w.s.SearchBookings(holder).Events() // fills the index, so that no scan pays for that
	for what, c := range map[string]struct {
		scan BookingScan
		want []uint32
		last uint32
		left int
	}{
		"all":               {BookingScan{Look: 10, Most: 10}, []uint32{1, 2, 3, 4, 5, 6}, 6, 4},
		"behind one":        {BookingScan{After: 4, Look: 10, Most: 10}, []uint32{5, 6}, 6, 8},
		"as many as wanted": {BookingScan{Look: 10, Most: 2}, []uint32{1, 2}, 2, 8},
		"as many as looked": {BookingScan{Look: 3, Most: 10}, []uint32{1, 2, 3}, 3, 0},
		"those that stand":  {BookingScan{State: inventory.BookingBooked, Look: 10, Most: 3}, []uint32{1, 3, 4}, 4, 6},
		"those cancelled":   {BookingScan{State: inventory.BookingCancelled, Look: 10, Most: 10}, []uint32{2, 5}, 6, 4},
		"a holder's":        {BookingScan{Holder: holder, Look: 10, Most: 10}, []uint32{1, 2, 3, 4, 5, 6}, 6, 4},
		"nobody's":          {BookingScan{Holder: holder + "x", Look: 10, Most: 10}, nil, 6, 10},
		"behind the last":   {BookingScan{After: 6, Look: 10, Most: 10}, nil, 6, 10},
		"of no event":       {BookingScan{Event: 9, Look: 10, Most: 10}, nil, 0, 10},
	} {
		got := w.s.ScanBookings(&c.scan, nil)
		if !slices.Equal(got, c.want) || c.scan.After != c.last || c.scan.Look != c.left {
			t.Errorf("%s: %v up to %d, %d left to look; want %v up to %d, %d", what, got, c.scan.After, c.scan.Look, c.want, c.last, c.left)
		}
	}
	for n, want := range map[uint32]bool{0: false, 1: true, 6: true, 7: false} {
		if w.s.BookingIsShown(0, n) != want {
			t.Errorf("booking %d is led: %v", n, !want)
		}
	}
	if w.s.BookingIsShown(9, 1) {
		t.Error("a booking of no event")
	}
}

func TestHooksAreListed(t *testing.T) {
	w := tenSeats(t)
	for _, id := range []byte{3, 1, 2} {
		w.ok(w.deliver(id, 0))
	}
	if got := w.s.Subscribers(); !slices.Equal(got, [][16]byte{{3}, {1}, {2}}) {
		t.Errorf("the subscribers are %v", got)
	}
}
