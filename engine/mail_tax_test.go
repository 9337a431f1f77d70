package engine_test

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/core/guests"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/tax"
)

// wantReceipt checks that one message was sent, and the amounts and taxes of its order.
func (r *mailroom) wantReceipt(message, paid, refunded string) {
	r.Helper()
	describe := func(total *engine.Money, b *tax.Breakdown) string {
		if total == nil {
			return ""
		}
		text := fmt.Sprint(total.Amount, " = ", b.Net)
		for _, rate := range b.Rates {
			text += fmt.Sprint(" + ", rate.Name, " ", rate.Amount)
		}
		return text
	}
	o := r.want(message)[0].Orders[0]
	if p, back := describe(o.Amount, o.Tax), describe(o.Refunded, o.RefundedTax); p != paid || back != refunded {
		r.Errorf("paid %q and refunded %q, want %q and %q", p, back, paid, refunded)
	}
}

func TestMailedTaxFollowsAnOrder(t *testing.T) {
	r := newMailroom(t)
	r.change(r.event, func(s *engine.EventSpec) {
		s.Taxes = tax.Rates{"VAT": {Percent: 20_0000, Included: true}}
		s.TicketTypes = map[string]map[string]engine.Money{"exempt": s.Prices, "dinner": s.Prices}
		s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"exempt": {Taxes: &tax.Rates{}}, "dinner": {Taxes: &tax.Rates{"City": {Percent: 10_0000}}}}
	})
	b := r.sell("ada", "A-1", "A-2", "A-3")
	retype := func(seat, ticketType string) {
		must(r.e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: b.BookingID, TicketTypes: map[string]string{seat: ticketType}, PaymentMethod: "sandbox"}))(t)
	}
	r.wantReceipt("ada tickets 3", "18000 = 15000 + VAT 3000", "")
	retype("A-1", "exempt") // changes only the tax
	r.wantReceipt("ada order_changed 3", "18000 = 16000 + VAT 2000", "")
	retype("A-2", "dinner")
	const paid = "18600 = 17000 + City 600 + VAT 1000"
	r.wantReceipt("ada order_changed 3", paid, "")
	must(r.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-3"}, Keep: &engine.Money{Amount: 600, Currency: "EUR"}}))(t)
	r.wantReceipt("ada order_changed 2", paid, "5400 = 4500 + VAT 900")
	cancelSeats(t, r.e, b)
	r.wantReceipt("ada order_cancelled 0", paid, "18000 = 16500 + City 600 + VAT 900")
}

func TestMailedTaxOfSeveralNights(t *testing.T) {
	r := newMailroom(t)
	nights := []string{r.event, r.night("20:00"), r.night("21:00")}
	r.change(nights[1], func(s *engine.EventSpec) { s.Taxes = tax.Rates{"VAT": {Percent: 20_0000, Included: true}} })
	r.change(nights[2], func(s *engine.EventSpec) { s.Taxes = tax.Rates{"City": {Percent: 10_0000}} })
	b := r.pay("ada", engine.HoldRequest{HolderID: guests.HolderPrefix + "a", Items: items(nights, "A-1")})
	const paid = "18600 = 17000 + City 600 + VAT 1000"
	r.wantReceipt("ada tickets 3", paid, "")
	cancelSeats(t, r.e, b)
	r.wantReceipt("ada order_cancelled 0", paid, paid)
}

func TestMailedOfferWithoutItsTypes(t *testing.T) {
	r := newMailroom(t)
	ctx := t.Context()
	r.change(r.event, func(s *engine.EventSpec) {
		s.TicketTypes = map[string]map[string]engine.Money{"early": s.Prices}
		s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"early": {Tickets: 1}}
	})
	all := must(r.e.Hold(ctx, engine.HoldRequest{EventID: r.event, HolderID: "x", Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 100}}}))(t)
	for _, name := range []string{"ada", "bob"} {
		must(r.e.JoinWaitlist(ctx, engine.WaitRequest{
			EventID: r.event, HolderID: guests.HolderPrefix + name, Quantity: 1, Category: "standing", Email: name + "@example.org",
			Tickets: &engine.OfferTickets{Types: map[string]int{"early": 1}},
		}))(t)
	}
	noError(t, r.e.Release(ctx, engine.ReleaseRequest{HoldID: all.HoldID}))
	for _, m := range r.want("ada waitlist_offer 0", "bob waitlist_offer 0") {
		if m.TypesDropped != (m.To == "bob@example.org") {
			t.Errorf("%s: TypesDropped is %v", m.To, m.TypesDropped)
		}
	}
}

func TestMailedTaxOfMoneyThatHasNotMoved(t *testing.T) {
	entry := func(kind ledger.Type, state ledger.State, net int64) ledger.Entry {
		e := ledger.Entry{Type: kind, State: state, Tax: new(tax.Breakdown)}
		e.Amount, _ = e.Tax.Charge(net, tax.Rates{"City": {Percent: 10_0000}}.Set(), 1)
		return e
	}
	var o mail.Order
	mailing.SetReceipt(&o, ledger.New("EUR", []ledger.Entry{
		entry(ledger.Payment, ledger.Pending, 9000), entry(ledger.Payment, ledger.Cancelled, 800),
		entry(ledger.Refund, ledger.Pending, 100), entry(ledger.Refund, ledger.Owed, 200), entry(ledger.Refund, ledger.Cancelled, 400),
	}))
	if o.Tax.Amount != 900 || o.RefundedTax.Amount != 10 || o.OwedTax.Amount != 20 {
		t.Errorf("paid %+v, refunded %+v, owed %+v", o.Tax, o.RefundedTax, o.OwedTax)
	}
}
