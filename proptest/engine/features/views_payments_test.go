package features

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/till"
	"github.com/usherhq/usher/proptest/internal/property"
)

// TestMixedPaymentsFromSeeds changes a few orders many times, so that each has several payment methods, sellers and tax rates. It compares
// all views after each step, and then refunds everything, which must leave no money and no tax anywhere.
func TestMixedPaymentsFromSeeds(t *testing.T) {
	t.Parallel()
	reach := property.Once(
		"a refund draws on a provider and on a till", "a provider refunds an order that has cash too", "a move changes the tax of earlier payments",
		"a surcharge is refunded with other tax", "a cancellation has fees per booking", "a full refund of several methods and rates",
	)
	property.Seeds(t, 3, 40, reach, inWorld(t, func(w *world) error {
		o := newOffice(w)
		defer o.close()
		o.open()
		leftOut := []string{"dispute", "resell", "change an event", "there and back", "longer and back"}
		steps := where(o.steps(), func(s step) bool { return s.name != "sell" && !slices.Contains(leftOut, s.name) })
		for range 16 {
			o.take(o.pickStep(steps))
			o.compare("till: has each method of the report", o.compareMethods, o.sales...)
		}
		for _, s := range o.sales {
			o.refundInFull(s)
		}
		o.compareReports()
		o.compare("nothing is left after full refunds", o.needNothingLeft, o.sales...)
		return o.found.err()
	}))
}

// refundInFull cancels a booking, refunds what was kept, and pays out what is owed.
func (o *office) refundInFull(s *sale) {
	before := s.now
	if before.Status == engine.BookingBooked {
		r := engine.CancelRequest{BookingID: s.bookingID}
		p := must(o.e.PreviewCancel(staff, r))
		must(o.e.CancelBooking(staff, r))
		s.tell("cancel all")
		o.settle()
		o.comparePreview(s, "cancellation", p, &before)
	}
	if ledgerOf(&s.now).Kept > 0 {
		must(boxoffice.Of(o.e).RefundKept(staff, ledger.KeptRefund{BookingID: s.bookingID}))
		s.tell("refund all kept money")
	}
	o.payOutAll(s)
	o.settle()
	o.compareBookings()

	l := ledgerOf(&s.now)
	rates := make(map[string]bool)
	for _, e := range where(l.Entries, func(e ledger.Entry) bool { return e.Tax != nil }) {
		for _, it := range e.Tax.Rates {
			rates[report.TaxKey(it.Key)] = true
		}
	}
	o.sawIf(len(sumsBy(methodOf, l.Entries)) > 1 && len(rates) > 1, "a full refund of several methods and rates")
}

// needNothingLeft checks that the ledgers, the reports and the tills have neither money nor tax, under any heading.
func (o *office) needNothingLeft() {
	for _, s := range o.sales {
		for method, sum := range sumsBy(methodOf, ledgerOf(&s.now).Entries) {
			agree(method+" in the ledger of "+s.bookingID, sum, "nothing", cost{})
		}
	}
	for _, by := range []report.By{report.ByPaymentMethod, report.BySeller, report.ByEvent, report.ByVoucher} {
		for key, sum := range o.reportBy(by) {
			agree(fmt.Sprintf("%q in the report by %s", key, by), sum, "nothing", cost{})
		}
	}
	inTills := o.tillsByMethod()
	for _, method := range []string{cash, card} { // a provider's refunds pass no till
		agree(method+" in the tills", inTills[method], "nothing", cost{})
	}
}

func methodOf(e ledger.Entry) string { return e.Method }
func sellerOf(e ledger.Entry) string { return e.Seller }

// sumsBy returns what entries add to their ledgers' net, by a key.
func sumsBy(keyOf func(ledger.Entry) string, entries []ledger.Entry) map[string]cost {
	sums := make(map[string]cost)
	for _, e := range entries {
		sums[keyOf(e)] = sums[keyOf(e)].plus(netOf(e))
	}
	return sums
}

func (o *office) reportBy(by report.By) map[string]cost {
	sums := make(map[string]cost)
	for _, it := range must(boxoffice.Of(o.e).Reports().Venue(staff, report.VenueQuery{VenueID: "hall", By: by})).Items {
		sums[it.Key] = costOf(it.Tax, it.Net.Amount)
	}
	return sums
}

func (o *office) tillsByMethod() map[string]cost {
	sums := make(map[string]cost)
	for _, seller := range tills {
		for _, it := range must(o.tills().Report(staff, till.Span{Seller: seller, From: start.Add(-time.Hour), To: start.AddDate(1, 0, 0)})).Items {
			sums[it.Method] = sums[it.Method].plus(costOf(it.Tax, it.Net))
		}
	}
	return sums
}

// agreeByKey is agree for each key. A missing key counts as nothing.
func agreeByKey(what string, one map[string]cost, other string, another map[string]cost) {
	for _, key := range slices.Concat(slices.Sorted(maps.Keys(one)), slices.Sorted(maps.Keys(another))) {
		agree(fmt.Sprintf("%q in %s", key, what), one[key], "in "+other, another[key])
	}
}

// passesNoTill reports whether an entry's money moves without staff, or has yet to be paid out.
func passesNoTill(e ledger.Entry) bool {
	return e.Type == ledger.Chargeback || e.Type == ledger.ChargebackReversal || e.Type == ledger.Refund && e.PaidOutAt.IsZero()
}

// compareMethods compares the sums of all bookings by payment method and by seller.
func (o *office) compareMethods() {
	var entries []ledger.Entry
	for _, s := range o.sales {
		entries = append(entries, ledgerOf(&s.now).Entries...)
	}
	agreeByKey("the report by method", o.reportBy(report.ByPaymentMethod), "the ledgers", sumsBy(methodOf, entries))
	agreeByKey("the report by seller", o.reportBy(report.BySeller), "the ledgers", sumsBy(sellerOf, entries))
	agreeByKey("the tills", o.tillsByMethod(), "the ledgers", sumsBy(methodOf, slices.DeleteFunc(entries, passesNoTill)))
}

// compareSurcharges checks that a surcharge which has gone back in full has left no tax under its own method or seller.
func (o *office) compareSurcharges(s *sale) {
	entries := ledgerOf(&s.now).Entries
	if len(entries) == 0 || s.now.Disputes != nil {
		return
	}
	o.sawIf(slices.ContainsFunc(entries, func(e ledger.Entry) bool { return e.Reason == ledger.Repayment }), "a surcharge is refunded with other tax")
	takerOf := func(e ledger.Entry) string { return e.Method + " by " + e.Seller }
	for taker, sum := range sumsBy(takerOf, entries) {
		need(taker == takerOf(entries[0]) || sum.gross != 0 || sum == cost{}, "%s has no money, but %+v", taker, sum)
	}
}

func (o *office) compareBalance(s *sale) {
	l := s.now.Ledger
	if l == nil {
		return
	}
	b := *l.Balance
	agree("the balance", b.Tickets+b.Fees+b.ForResale+b.Kept+b.Other, "the net", l.Net)
	agree("the tickets in the balance", b.Tickets, "in the booking", priceOfTickets(s.now.Tickets).gross)
	agree("for resale and kept in the balance", [2]int64{b.ForResale, b.Kept}, "in the ledger", [2]int64{l.ForResale, l.Kept})
	if s.now.Disputes == nil {
		agree("what the balance does not explain", b.Other, "nothing", 0)
	}
}

// compareRoutes checks that each payment has refunded what the preview said, and in the way that it said.
func (o *office) compareRoutes(p ledger.Preview, before, after *ledger.Ledger) {
	wayOf := func(e ledger.Entry) string {
		way := fmt.Sprint(e.Method, " ", e.PaymentID, ", by hand: ", e.Method != sandbox)
		if e.State == ledger.Pending { // all other refunds have been made by now
			way += ", on hold"
		}
		return way
	}
	refundsOf := func(l *ledger.Ledger) map[string]cost {
		return sumsBy(wayOf, where(l.Entries, func(e ledger.Entry) bool { return e.Type == ledger.Refund }))
	}
	made := make(map[string]cost)
	earlier := refundsOf(before)
	for way, sum := range refundsOf(after) {
		made[way] = untaxed(earlier[way].gross - sum.gross)
	}

	announced := make(map[string]cost)
	var byHand, byProvider int64
	for _, r := range p.Refunds {
		way := fmt.Sprint(r.Method, " ", r.PaymentID, ", by hand: ", r.ByHand)
		if r.OnHold {
			way += ", on hold"
		}
		announced[way] = untaxed(r.Amount)
		if !r.ByHand {
			byProvider += r.Amount
		} else if !r.OnHold {
			byHand += r.Amount
		}
	}
	agreeByKey("the preview", announced, "the ledger", made)
	agree("what staff are told to pay out", byHand, "what is newly owed", after.Owed-before.Owed)
	o.sawIf(byHand > 0 && byProvider > 0, "a refund draws on a provider and on a till")
	o.sawIf(byHand == 0 && byProvider > 0 && sumsBy(methodOf, before.Entries)[cash].gross > 0, "a provider refunds an order that has cash too")
}

// compareTaxChange checks that the ledger's tax has changed as the preview said.
func (o *office) compareTaxChange(p ledger.Preview, before, after *ledger.Ledger) {
	change := costOf(after.Tax, after.Net).minus(costOf(before.Tax, before.Net))
	agree("the change of tax in the preview", costOf(p.TaxChange, change.gross), "in the ledger", change)
	o.sawIf(p.Due == 0 && p.Refund > 0 && change != cost{}.minus(costOf(p.Tax, p.Refund)), "a move changes the tax of earlier payments")
}

// compareCancelled checks that the items of a cancellation's preview add up, and are what the booking has lost.
func (o *office) compareCancelled(p ledger.Preview, before, after *engine.Booking) {
	c := p.Cancelled
	agree("the items", c.Tickets+c.BookingFees, "their total", c.Total)
	if before.Disputes != nil || before.Ledger == nil {
		return
	}
	was := before.Ledger.Balance
	is := after.Ledger.Balance
	agree("the total", c.Total, "the refund and what is kept", p.Refund+p.Kept)
	agree("the tickets and fees in the preview", [2]int64{c.Tickets, c.BookingFees},
		"those that have left the balance", [2]int64{was.Tickets + was.ForResale - is.Tickets - is.ForResale, was.Fees - is.Fees})
	o.sawIf(c.BookingFees > 0, "a cancellation has fees per booking")
}
