package boxoffice

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/inventory"
)

// TestTermsAreForgotten: the terms of an ended hold go after the hold itself, and those of a booking stay.
func TestTermsAreForgotten(t *testing.T) {
	w := newWorld(t)
	terms := &Terms{Events: []EventTerms{{Settings: 1, Types: []TicketType{{Name: "child", Count: 1}}, Voucher: "SUMMER"}}}
	for range 300 {
		n, err := w.hold(terms, 1)
		if err != nil {
			t.Fatal(err)
		}
		var out shard.Result
		w.s.Apply(w.now, &shard.Release{Hold: n}, &out)
	}
	n, err := w.hold(terms, 1, 2)
	if err != nil {
		t.Fatal(err)
	}
	var out shard.Result
	w.s.Apply(w.now, &shard.Book{Hold: n}, &out)
	w.o.After(w.now)
	if got := w.o.PriceTerms(0, 1); len(got.Types) != 1 {
		t.Errorf("a hold that has just ended has the terms %+v", got)
	}
	for range 60 {
		w.now += inventory.MaxTTL
		w.s.Apply(w.now, &shard.Expire{Limit: 1000}, &out)
		for w.o.NextDue() <= w.now {
			if out := w.do(&Step{Limit: 100}); out.Err != nil {
				t.Fatal(out.Err)
			}
		}
	}
	if n := w.o.read(0).terms.byHold.Len(); n != 1 {
		t.Errorf("%d holds have terms after 60 hours, want that of the booking", n)
	}
	records := 0
	for range w.o.read(0).terms.all() {
		records++
	}
	if records > 64 {
		t.Errorf("%d records are stored", records)
	}
	sold := w.o.PriceTerms(0, n)
	if sold.Hold != n || !slices.Equal(sold.Seats, []uint32{1, 2}) || sold.Voucher != "SUMMER" {
		t.Errorf("the booking was sold for %+v", sold)
	}
}
