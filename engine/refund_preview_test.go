package engine_test

import (
	"reflect"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/tax"
)

// The nights have different tax rates, so a preview that takes money from the wrong night or payment shows the wrong tax.
func TestPreviewEqualsTheRefundThatFollows(t *testing.T) {
	for name, c := range map[string]struct {
		chargeback int64
		nights     []int // cancelled one by one, before the rest of the booking
		keep       int64 // of each cancellation
	}{
		"whole":                    {},
		"whole, keeping some":      {keep: 130_00},
		"whole, charged back":      {chargeback: 70_00, keep: 25_00},
		"by night":                 {nights: []int{1, 0}},
		"by night, keeping some":   {nights: []int{2, 1}, keep: 25_00},
		"by night, charged back":   {chargeback: 50_00, nights: []int{2}, keep: 10_00},
		"the sale is charged back": {chargeback: 120_00, nights: []int{1}, keep: 70_00},
	} {
		t.Run(name, func(t *testing.T) {
			n := newThreeNights(t, func(night int, s *engine.EventSpec) { s.Taxes = included(tax.Percent(5 + 7*night)) })
			seats := slices.Concat(items(n.ids[:1], "B-1"), items(n.ids[1:2], "B-2"), items(n.ids[2:], "B-3"))
			id := book(t, n.e, claim(t, n.e, engine.HoldRequest{Items: seats})).BookingID
			n.move(id, 1, 180_00, "B-2", "A-2")
			n.move(id, 2, 240_00, "B-3", "A-3")
			if c.chargeback > 0 {
				n.loseDispute(id, c.chargeback)
			}
			for _, night := range c.nights {
				n.cancelAsPreviewed(engine.CancelRequest{BookingID: id, EventIDs: n.ids[night : night+1], Keep: new(euros(c.keep))})
			}
			n.cancelAsPreviewed(engine.CancelRequest{BookingID: id, Keep: new(euros(c.keep))})
		})
	}
}

// cancelAsPreviewed makes a cancellation, and compares what it adds to the ledger with its preview.
func (n *threeNights) cancelAsPreviewed(r engine.CancelRequest) {
	n.Helper()
	before := n.read(r.BookingID).Ledger
	p := must(n.e.PreviewCancel(n.Context(), r))(n)
	must(n.e.CancelBooking(n.Context(), r))(n)
	after := n.read(r.BookingID).Ledger

	refund := after.Refunded - before.Refunded
	kept := after.Kept - before.Kept
	if p.Refund != refund || p.Kept != kept || refund+kept == 0 {
		n.Errorf("%v: the preview is %+v, but %d is refunded and %d kept", r.EventIDs, p, refund, kept)
	}
	if refund == 0 {
		return
	}
	added := new(tax.Breakdown)
	addRefundedTax(added, after, 1)
	addRefundedTax(added, before, -1)
	if want := tax.Sum(refund, added); !reflect.DeepEqual(p.Tax, want) {
		n.Errorf("%v: the preview has the tax %+v, and the refund %+v", r.EventIDs, p.Tax, want)
	}
}

func addRefundedTax(sum *tax.Breakdown, l *ledger.Ledger, sign int64) {
	for _, entry := range l.Entries {
		if entry.Type == ledger.Refund && entry.State != ledger.Cancelled {
			sum.Add(entry.Tax, sign)
		}
	}
}
