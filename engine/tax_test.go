package engine_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
)

func includedVAT(percent tax.Percent) *tax.Rates {
	return &tax.Rates{"vat": {Percent: percent * 1_0000, Included: true}}
}

// withTaxedFeesAndTypes sells seats at 25.00 with 7 %. Fees of 1.50 per ticket and 2.00 per booking have 19 %, and so have the types dinner
// (25.00) and vip (59.50).
func withTaxedFeesAndTypes(s *engine.EventSpec) {
	s.Prices = map[string]engine.Money{"seated": euros(2500), "standing": euros(1070)}
	s.Taxes = *includedVAT(7)
	s.TicketTypes = map[string]map[string]engine.Money{"dinner": {}, "vip": {"seated": euros(5950)}}
	s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"dinner": {Taxes: includedVAT(19)}, "vip": {Taxes: includedVAT(19)}}
	s.Fees = map[string]engine.Fee{
		"service": {Per: engine.PerTicket, Amount: new(euros(150)), Taxes: includedVAT(19)},
		"order":   {Per: engine.PerBooking, Amount: new(euros(200)), Taxes: includedVAT(19)},
	}
}

func officeWithTwoRates(t *testing.T) *ledgerOffice {
	t.Parallel()
	o := newLedgerOffice(t)
	noError(t, changeSpec(t, o.Engine, o.event, withTaxedFeesAndTypes))
	return o
}

// grossAndTaxes returns a breakdown as "gross percent:tax …".
func grossAndTaxes(b *tax.Breakdown) string {
	if b == nil {
		return "none"
	}
	text := fmt.Sprint(b.Gross)
	for _, it := range b.Rates {
		text += fmt.Sprintf(" %v:%d", it.Percent, it.Amount)
	}
	return text
}

func (o *ledgerOffice) wantBreakdown(what string, got *tax.Breakdown, want string) {
	o.Helper()
	if grossAndTaxes(got) != want || got != nil && got.Net+got.Amount != got.Gross {
		o.Errorf("%s has %+v, want %s", what, got, want)
	}
}

// wantLedgerTax checks the tax of a booking's ledger, and that it has these entries among others.
func (o *ledgerOffice) wantLedgerTax(id, total string, entries ...string) {
	o.Helper()
	l := o.read(id).Ledger
	o.wantBreakdown("the ledger", l.Tax, total)
	var got []string
	for _, e := range l.Entries {
		got = append(got, fmt.Sprint(e.Type, " ", grossAndTaxes(e.Tax)))
	}
	if slices.ContainsFunc(entries, func(e string) bool { return !slices.Contains(got, e) }) {
		o.Errorf("the ledger has %q, want %q", got, entries)
	}
}

func (o *ledgerOffice) retype(id, seat, ticketType string) error {
	o.read(id)
	return errOf(o.MoveBooking(o.Context(), engine.MoveRequest{BookingID: id, TicketTypes: pairs{seat: ticketType}, PaymentMethod: "sandbox"}))
}

func TestRefundReversesTheTaxThatWasCharged(t *testing.T) {
	o := officeWithTwoRates(t)
	const whole, one = "8150 7:492 19:104", "2650 7:164 19:24"
	r := o.request("sandbox", "A-1", "A-2", "A-3")
	noError(t, changeSpec(t, o.Engine, o.event, func(s *engine.EventSpec) { s.Taxes = tax.Rates{"vat": {Percent: 25_0000}} }))
	o.wantBreakdown("the hold", new(readHold(t, o.Engine, r.HoldID)).Price().Tax, whole)
	_, err := o.ChangeHold(t.Context(), engine.HoldChange{HoldID: r.HoldID, SeatIDs: &[]string{"A-1", "A-2", "A-3", "A-4"}})
	wantIs(t, "a change with the new rate", err, engine.ErrPricesChanged)
	b := must(o.Book(t.Context(), r))(t)
	o.wantBreakdown("the sale", b.Tax, whole)
	o.wantBreakdown("a ticket", o.read(b.BookingID).Tickets[0].Tax, one)

	o.wantBreakdown("the preview", must(o.PreviewCancel(t.Context(), engine.CancelRequest{BookingID: b.BookingID, SeatIDs: []string{"A-1"}}))(t).Tax, one)
	o.cancel(b.BookingID, "A-1")
	o.wantLedgerTax(b.BookingID, "5500 7:328 19:80", "payment "+whole, "refund "+one)
	o.ok(o.GiveBack(t.Context(), engine.ResaleRequest{BookingID: b.BookingID, SeatIDs: []string{"A-2"}}))
	o.wantLedgerTax(b.BookingID, "5500 7:328 19:80")
	o.wantLedgerTax(o.sell("sandbox", "A-2"), "3475 19:56 25:625")
	o.wantLedgerTax(b.BookingID, "2850 7:164 19:56")
	o.cancel(b.BookingID)
	o.wantLedgerTax(b.BookingID, "0")
	o.wantBreakdown("the cancelled booking", o.read(b.BookingID).Tax, whole)
}

func TestKeptFeesKeepTheirTax(t *testing.T) {
	o := officeWithTwoRates(t)
	id := o.sell("sandbox", "A-1", "A-2")
	o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-1"}, Keep: new(euros(150))}))
	o.wantLedgerTax(id, "3000 7:164 19:80", "kept 150 19:24", "refund 2500 7:164")
	rest := engine.CancelRequest{BookingID: id, Keep: new(euros(1600))}
	o.wantBreakdown("the preview", must(o.PreviewCancel(t.Context(), rest))(t).Tax, "1250 7:82")
	o.ok(o.CancelBooking(t.Context(), rest))
	o.wantLedgerTax(id, "1750 7:82 19:80", "kept 1600 7:82 19:56", "refund 1250 7:82")
	o.ok(boxoffice.Of(o.Engine).RefundKept(t.Context(), ledger.KeptRefund{BookingID: id}))
	o.wantLedgerTax(id, "0")
}

func TestMovesHaveTheRatesOfTheirSale(t *testing.T) {
	o := officeWithTwoRates(t)
	id := o.sell("sandbox", "A-1")
	noError(t, changeSpec(t, o.Engine, o.event, func(s *engine.EventSpec) {
		s.Taxes = *includedVAT(10)
		s.TicketTypes["later"] = nil
		s.TicketTypeInfo["later"] = engine.TicketTypeInfo{Taxes: new(tax.Rates)}
	}))
	noError(t, o.retype(id, "A-1", "dinner"))
	o.wantLedgerTax(id, "2850 19:455", "tax_adjustment 0 7:-164 19:399")
	noError(t, o.retype(id, "A-1", "vip"))
	o.wantLedgerTax(id, "6300 19:1006", "payment 3450 19:551")
	noError(t, o.retype(id, "A-1", ""))
	o.wantLedgerTax(id, "2850 7:164 19:56", "refund 3450 7:-164 19:950")
	wantInvalid(t, "a type whose rates the sale lacks", o.retype(id, "A-1", "later"), "ticket_types")
}

func TestChargebackTakesItsShareOfTax(t *testing.T) {
	o := officeWithTwoRates(t)
	id := o.sell("sandbox", "A-1")
	o.dispute(id, "first", payment.DisputeOpen, 1425)
	o.wantLedgerTax(id, "1425 7:82 19:28")
	o.dispute(id, "first", payment.DisputeWon, 1425)
	o.wantLedgerTax(id, "2850 7:164 19:56", "chargeback_reversal 1425 7:82 19:28")
	o.dispute(id, "second", payment.DisputeLost, 1001)
	o.cancel(id)
	o.wantLedgerTax(id, "0")
}

func TestOnlyTheSurchargeOfAnImportHasTax(t *testing.T) {
	o := officeWithTwoRates(t)
	id := o.bring(engine.ImportItem{SeatIDs: []string{"A-1"}, Amount: new(euros(2650))}).BookingID
	o.wantLedgerTax(id, "none")
	noError(t, o.retype(id, "A-1", "vip"))
	o.wantLedgerTax(id, "6100 19:551", "payment none", "payment 3450 19:551")
	noError(t, o.retype(id, "A-1", ""))
	o.wantLedgerTax(id, "2650", "refund 3450 19:551")
}

func TestEachNightHasItsOwnTax(t *testing.T) {
	o := officeWithTwoRates(t)
	untaxed := o.anotherNight(func(*engine.EventSpec) {}).EventID
	added := o.anotherNight(func(s *engine.EventSpec) {
		s.EventDate = "2098-01-02"
		s.Taxes = tax.Rates{"vat": {Percent: 10_0000}}
	}).EventID
	const whole = "8100 7:164 10:250 19:56"
	h := claim(t, o.Engine, engine.HoldRequest{Items: items([]string{untaxed, o.event, added}, "A-1")})
	o.wantBreakdown("the hold", h.Price().Tax, whole)
	id := payInSandbox(t, o.Engine, h.HoldID).BookingID
	o.wantLedgerTax(id, whole, "payment none", "payment 2750 10:250")
	cancel := engine.CancelRequest{BookingID: id, Keep: new(euros(2850))}
	o.wantBreakdown("the preview", must(o.PreviewCancel(t.Context(), cancel))(t).Tax, "5250 7:164 10:250")
	o.ok(o.CancelBooking(t.Context(), cancel))
	o.wantLedgerTax(id, "2850 19:56")
	o.ok(boxoffice.Of(o.Engine).RefundKept(t.Context(), ledger.KeptRefund{BookingID: id}))
	o.wantLedgerTax(id, "0")
}

func TestCounterHasItsOwnFees(t *testing.T) {
	o := officeWithTwoRates(t)
	ctx := t.Context()
	noError(t, changeSpec(t, o.Engine, o.event, func(s *engine.EventSpec) {
		s.Fees["order"] = engine.Fee{Per: engine.PerBooking, Amount: new(euros(200)), Only: pricing.Online}
	}))
	r := engine.HoldRequest{EventID: o.event, HolderID: "ada", SeatIDs: []string{"A-1"}, AtCounter: true, WaiveFees: []string{"servce"}}
	wantInvalid(t, "an unknown fee", errOf(o.Hold(ctx, r)), "waive_fees")
	r.WaiveFees = []string{"service"}
	r.IdempotencyKey = "sale"
	online := r
	online.AtCounter = false
	wantInvalid(t, "a waiver online", errOf(o.Hold(ctx, online)), "waive_fees")
	result := o.HoldMany(ctx, []engine.HoldRequest{r})[0]
	h := *must(result.Hold, result.Err)(t)
	o.wantMoney("without fees", &h.Amount, 2500)
	r.WaiveFees = nil
	wantIs(t, "the same key without the waiver", errOf(o.Hold(ctx, r)), engine.ErrIdempotencyMismatch)

	change := func(c engine.HoldChange, want int64) {
		t.Helper()
		c.HoldID = h.HoldID
		h = must(o.ChangeHold(ctx, c))(t)
		o.wantMoney("the changed hold", &h.Amount, want)
	}
	three := &[]string{"A-1", "A-2", "A-3"}
	wantIs(t, "more seats online", errOf(o.ChangeHold(ctx, engine.HoldChange{HoldID: h.HoldID, SeatIDs: three})), engine.ErrPricesChanged)
	change(engine.HoldChange{SeatIDs: three, AtCounter: true}, 7500)
	change(engine.HoldChange{SeatIDs: new((*three)[:2]), AtCounter: true, WaiveFees: new([]string)}, 5300)
	change(engine.HoldChange{AtCounter: true, WaiveFees: &[]string{"service"}}, 5000)
	change(engine.HoldChange{SeatIDs: new((*three)[:1])}, 2500)
	id := payInSandbox(t, o.Engine, h.HoldID).BookingID
	noError(t, o.retype(id, "A-1", "vip"))
	o.wantLedgerTax(id, "5950 19:950")
}
