package boxoffice_test

import (
	"errors"
	"reflect"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/till"
)

func (o *tillOffice) chargeTax() {
	o.ok(o.ChangeEvent(o.Context(), engine.EventChange{EventID: o.event, Change: func(s *engine.EventSpec) error {
		withTwoRates(s)
		return nil
	}}))
}

func (o *tillOffice) wantTax(r till.Report, entries ...string) {
	o.Helper()
	var got []string
	for _, e := range r.Entries {
		got = append(got, e.Type+": "+taxByRate(e.Tax))
	}
	if !slices.Equal(got, entries) {
		o.Errorf("the entries are %q, want %q", got, entries)
	}
}

func TestTillKeepsItsTaxInTheClosing(t *testing.T) {
	o := newTillOffice(t)
	ann := o.as("ann")
	o.sell(ann, "cash", o.seats("B-1"))
	o.sell(ann, "card", o.seats("B-2"))
	o.chargeTax()
	b := o.sell(ann, "card", o.seats("A-1", "A-2", "A-3"))
	for _, seat := range []string{"A-1", "A-2"} {
		o.ok(o.CancelBooking(ann, engine.CancelRequest{BookingID: b, SeatIDs: []string{seat}}))
	}
	o.ok(boxoffice.Of(o.Engine).PayOut(ann, boxoffice.PayoutRequest{BookingID: b}))
	r := o.want(ann, "", "cash EUR 1 6000 0 6000", "card EUR 4 24000 12000 12000")
	o.wantTax(r, "payout: -12000, 25% of -9600 is -2400", "sale: 18000, 25% of 14400 is 3600", "sale: none", "sale: none")
	card := r.Items[1].Tax
	if taxByRate(card) != "12000, 25% of 4800 is 1200" || card.Untaxed != 6000 {
		t.Errorf("the cards have %+v", card)
	}
	o.ok(o.tills.Close(ann, till.CloseRequest{Span: r.Span, Counts: []till.Count{{Method: "card", Currency: "EUR"}, {Method: "cash", Currency: "EUR"}}}))
	if items := o.want(ann, "").LastClosing.Items; items[0].Tax != nil || !reflect.DeepEqual(items[1].Tax, card) {
		t.Errorf("the closing has %+v and %+v", items[0].Tax, items[1].Tax)
	}
}

func TestTaxAdjustmentIsInTheTillOfTheSale(t *testing.T) {
	o := newTillOffice(t)
	ann, bob := o.as("ann"), o.as("bob")
	o.chargeTax()
	b := o.sell(ann, "cash", o.seats("A-1"))
	o.ok(o.tills.Close(ann, closingWith(o.want(ann, "", "cash EUR 1 6000 0 6000"), 6000)))
	o.ok(o.MoveBooking(bob, engine.MoveRequest{BookingID: b, TicketTypes: map[string]string{"A-1": "pupil"}}))
	o.want(bob, "")
	r := o.want(ann, "", "cash EUR 0 0 0 0")
	o.wantTax(r, "tax_adjustment: 0, 0% of 6000 is 0, 25% of -4800 is -1200")
	if _, err := o.tills.Close(ann, till.CloseRequest{Span: r.Span}); !errors.As(err, new(*engine.InvalidError)) {
		t.Errorf("a closing that would lose the adjustment: %v", err)
	}
	if got := must(o.tills.Close(ann, closingWith(r, 0)))(t).Items[0].Tax; !reflect.DeepEqual(got, r.Entries[0].Tax) {
		t.Errorf("the closing has %+v", got)
	}
}
