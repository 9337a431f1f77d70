package engine_test

import (
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/till"
)

func (o *ledgerOffice) report(by report.By) report.Report {
	o.Helper()
	enginetest.Drain(o, o.Engine)
	r, err := boxoffice.Of(o.Engine).Reports().Event(o.Context(), report.EventQuery{EventID: o.event, By: by})
	o.ok(r, err)
	return r
}

func (o *ledgerOffice) wantKept(id string, net, kept int64) {
	o.Helper()
	if l := o.read(id).Ledger; l.Net != net || l.Kept != kept {
		o.Errorf("the ledger is %+v, want net %d and kept %d", l, net, kept)
	}
}

// anotherNight creates an event like the first.
func (o *ledgerOffice) anotherNight(change func(*engine.EventSpec)) engine.Event {
	o.Helper()
	first, err := o.Event(o.Context(), o.event)
	o.ok(first, err)
	spec := engine.EventSpec{VenueID: first.VenueID, ChartID: first.ChartID, EventDate: "2098-01-01", Prices: first.Prices}
	change(&spec)
	ev, err := o.CreateEvent(o.Context(), spec)
	o.ok(ev, err)
	return ev
}

func (o *ledgerOffice) sellNights(method, seat string, events ...string) string {
	o.Helper()
	r := engine.HoldRequest{HolderID: "ada"}
	for _, id := range events {
		r.Items = append(r.Items, engine.ItemRequest{EventID: id, SeatIDs: []string{seat}})
	}
	h, err := o.Hold(o.Context(), r)
	o.ok(h, err)
	return o.book(o.Context(), engine.BookRequest{HoldID: h.HoldID, PaymentMethod: method})
}

func TestKeptFollowsAChargeback(t *testing.T) {
	for _, method := range []string{"sandbox", "cash"} {
		o := newLedgerOffice(t)
		id := o.sell(method, "A-1")
		o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, KeepAll: true}))
		for _, c := range []struct {
			status       payment.DisputeStatus
			amount, kept int64
		}{{payment.DisputeOpen, 6000, 0}, {payment.DisputeWon, 6000, 6000}, {payment.DisputeLost, 6000, 0}, {payment.DisputeLost, 2000, 4000}} {
			o.ok(boxoffice.Of(o.Engine).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: id, DisputeID: "d", Status: c.status, Amount: new(euros(c.amount))}))
			o.wantKept(id, c.kept, c.kept)
			o.wantMoney("the report's kept", new(o.report("").Total.Kept), c.kept)
		}
		if _, err := boxoffice.Of(o.Engine).RefundKept(t.Context(), ledger.KeptRefund{BookingID: id}); !errors.As(err, new(*engine.InvalidError)) {
			t.Errorf("a refund that the chargeback would replace: %v", err)
		}

		// This chargeback is used up by the refund of the cancellation.
		id = o.sell(method, "A-2")
		o.ok(boxoffice.Of(o.Engine).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: id, DisputeID: "d", Status: payment.DisputeLost, Amount: new(euros(2000))}))
		o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, Keep: new(euros(1500))}))
		o.ok(boxoffice.Of(o.Engine).RefundKept(t.Context(), ledger.KeptRefund{BookingID: id, Amount: new(euros(500))}))
		o.wantKept(id, 1000, 1000)
		o.ok(boxoffice.Of(o.Engine).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: id, DisputeID: "d", Status: payment.DisputeWon}))
		o.wantKept(id, 1000, 1000)
	}
}

// After a day the checkout is forgotten, and the first night's record knows only its own share of the refunds.
func TestKeptMoneyOfTwoNightsIsRefundedLate(t *testing.T) {
	clock := enginetest.NewClock(time.Now())
	o := newLedgerOffice(t, enginetest.WithClock(clock))
	id := o.sellNights("cash", "A-1", o.event, o.anotherNight(func(*engine.EventSpec) {}).EventID)
	o.ok(o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, Keep: new(euros(1000))}))
	for _, left := range []int64{500, 0} {
		clock.Advance(72 * time.Hour)
		enginetest.Drain(t, o.Engine)
		o.ok(boxoffice.Of(o.Engine).RefundKept(t.Context(), ledger.KeptRefund{BookingID: id, Amount: new(euros(500))}))
		o.wantKept(id, left, left)
	}
	o.ok(boxoffice.Of(o.Engine).PayOut(t.Context(), boxoffice.PayoutRequest{BookingID: id, Amount: new(euros(12000))}))
	if b := o.read(id); b.PaymentStatus != engine.PaymentRefunded {
		t.Errorf("the payment is %s", b.PaymentStatus)
	}
}

func TestDisputeActsOnEveryEvent(t *testing.T) {
	o := newLedgerOffice(t)
	gala := o.anotherNight(func(s *engine.EventSpec) { s.CancelOnDispute = payment.DisputeLost }).EventID
	for _, id := range []string{o.sellNights("sandbox", "A-1", gala, o.event), o.sellNights("sandbox", "A-2", o.event, gala)} {
		for i, status := range []payment.DisputeStatus{payment.DisputeOpen, payment.DisputeLost} {
			o.ok(boxoffice.Of(o.Engine).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: id, DisputeID: "d", Status: status}))
			if got := len(o.read(id).Tickets); got != 2-2*i {
				t.Errorf("%d tickets are valid when the dispute is %s", got, status)
			}
		}
	}
	if page, err := boxoffice.Of(o.Engine).Disputes(t.Context(), ledger.DisputeQuery{EventID: gala}); len(page.Items) != 2 {
		t.Errorf("the gala's disputes are %+v, %v", page, err)
	}
}

func TestErasureRemovesTheNotesOfChargebacks(t *testing.T) {
	o := newLedgerOffice(t)
	notes := []string{"Cy Marchbank lost his card", "the card is of CY@example.org.", "fraudulent"}
	ids := []string{}
	for i, seat := range []string{"A-1", "A-2", "A-3"} {
		r := o.request("cash", seat)
		if i == 0 {
			r.Email = "cy@example.org"
		}
		ids = append(ids, o.book(t.Context(), r))
		o.ok(boxoffice.Of(o.Engine).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: ids[i], DisputeID: "d", Status: payment.DisputeLost, Reason: notes[i]}))
	}
	o.ok(o.Admin().Erase(t.Context(), engine.EraseRequest{Email: "cy@example.org"}))
	enginetest.Drain(t, o.Engine)
	o.ok(boxoffice.Of(o.Engine).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: ids[0], DisputeID: "d", Status: payment.DisputeLost, Reason: notes[0]})) // sent again
	for i, want := range []string{"(erased)", "(erased)", "fraudulent"} {
		if d := o.read(ids[i]).Disputes[0]; d.Reason != want || d.Status != payment.DisputeLost || d.Amount.Amount != 6000 {
			t.Errorf("the dispute with %q is %+v", notes[i], d)
		}
	}
}

func TestReissueChangesNoFigure(t *testing.T) {
	o := newLedgerOffice(t)
	id := o.sell("cash", "A-1", "A-2")
	o.ok(o.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, Seats: map[string]string{"A-2": "pit"}}))
	before := o.report(report.ByCategory)
	o.ok(boxoffice.Of(o.Engine).ReissueTickets(t.Context(), boxoffice.ReissueRequest{BookingID: id}))
	if after := o.report(report.ByCategory); !reflect.DeepEqual(after, before) || after.Items[0].Paid.Amount != 6000 || after.Items[0].Refunded.Amount != 0 {
		t.Errorf("the report is %+v, and was %+v", after, before)
	}
}

func TestOneTillInAnyLetterCase(t *testing.T) {
	clock := enginetest.NewClock(time.Now())
	o := newLedgerOffice(t, enginetest.WithClock(clock))
	var id string
	for _, seller := range []string{"Große Kasse", "große  kasse", "GROSSE KASSE"} {
		r := o.request("cash")
		r.Seller = seller
		id = o.book(t.Context(), r)
	}
	o.ok(boxoffice.Of(o.Engine).CorrectTender(t.Context(), ledger.TenderCorrection{BookingID: id, Method: "card"}))
	if items := o.report(report.BySeller).Items; len(items) != 1 || items[0].Key != "Große Kasse" || items[0].Paid.Amount != 9000 {
		t.Errorf("the sellers are %+v", items)
	}
	clock.Advance(time.Minute)
	tills := till.New(boxoffice.Of(o.Engine).Reports(), o.Access())
	counts := []till.Count{{Method: "cash", Currency: "EUR", Counted: 6000}, {Method: "card", Currency: "EUR", Counted: 3000}}
	c, err := tills.Close(t.Context(), till.CloseRequest{Seller: "Große Kasse", To: o.Access().Now(), Counts: counts})
	o.ok(c, err)
	if c.Items[0].Difference != 0 || c.Items[1].Difference != 0 {
		t.Errorf("the closing is %+v", c)
	}
	if r, err := tills.Report(t.Context(), till.Span{Seller: "GROSSE KASSE"}); r.LastClosing == nil || r.EntryCount != 0 {
		t.Errorf("after the closing the till is %+v, %v", r, err)
	}
}

func TestDinarsCanBeCharged(t *testing.T) {
	o := newLedgerOffice(t)
	dinars := func(fils int64) engine.Money { return engine.Money{Amount: fils, Currency: "KWD"} }
	o.event = o.anotherNight(func(s *engine.EventSpec) {
		for category := range s.Prices {
			s.Prices[category] = dinars(12_250)
		}
		s.Vouchers = map[string]engine.Voucher{"SPRING-SALE": {Percent: 15_00}}
	}).EventID
	hold := func(want int64, seats ...string) string {
		t.Helper()
		h, err := o.Hold(t.Context(), engine.HoldRequest{EventID: o.event, SeatIDs: seats, HolderID: "ada", Voucher: "SPRING-SALE"})
		o.ok(h, err)
		if h.Amount.Amount != want {
			t.Errorf("%v cost %v, want %d", seats, h.Amount, want)
		}
		return h.HoldID
	}
	hold(10_410, "B-1")
	ev, err := o.ChangeEvent(t.Context(), engine.EventChange{EventID: o.event, Change: func(s *engine.EventSpec) error {
		s.Fees = map[string]engine.Fee{"service": {Per: "ticket", Percent: 2_50}, "post": {Per: "booking", Amount: new(dinars(125))}}
		s.SeatPrices = map[string]engine.SeatPrice{"B-2": {Money: dinars(9_995)}}
		return nil
	}})
	if text, _ := json.Marshal(ev.Warnings); !strings.Contains(string(text), "fees.post") || !strings.Contains(string(text), "seat_prices.B-2") {
		t.Errorf("the warnings are %s, %v", text, err)
	}
	id := o.book(t.Context(), engine.BookRequest{HoldID: hold(36_750-5_510+3*260+130, "A-1", "A-2", "A-3"), PaymentMethod: "sandbox"})
	for _, ticket := range o.read(id).Tickets {
		if ticket.Price.Amount%10 != 0 {
			t.Errorf("%v cannot be refunded to a card", ticket.Price)
		}
	}
	if _, err := o.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, Keep: new(dinars(1_005))}); !errors.As(err, new(*engine.InvalidError)) {
		t.Errorf("keeping 1.005 KWD: %v", err)
	}
}

func TestPreviewKeepsNothingThatIsChargedBack(t *testing.T) {
	o := newLedgerOffice(t)
	id := o.sell("sandbox", "A-1")
	o.ok(boxoffice.Of(o.Engine).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: id, DisputeID: "d", Status: payment.DisputeLost, Amount: new(euros(2000))}))
	if p, err := o.PreviewCancel(t.Context(), engine.CancelRequest{BookingID: id, KeepAll: true}); p.Kept != 4000 || p.Covered != 2000 {
		t.Errorf("the preview is %+v, %v", p, err)
	}
}

func TestNewChartKeepsTheCurrencyOfSales(t *testing.T) {
	o := newLedgerOffice(t)
	o.sell("sandbox", "A-1")
	ev, err := o.Event(t.Context(), o.event)
	o.ok(ev, err)
	for category := range ev.Prices {
		ev.Prices[category] = engine.Money{Amount: 100, Currency: "USD"}
	}
	if _, err := o.ChangeChart(t.Context(), engine.ChartChange{EventID: o.event, ChartID: ev.ChartID, Prices: ev.Prices}); !errors.As(err, new(*engine.InvalidError)) {
		t.Errorf("prices in dollars: %v", err)
	}
}

func TestMoveIntoAChannelCanBeUndone(t *testing.T) {
	o := newLedgerOffice(t)
	o.event = o.anotherNight(func(s *engine.EventSpec) {
		s.Channels = map[string]engine.Channel{"fans": {Key: "key-of-the-fans", SeatIDs: []string{"A-1"}}}
		s.ChannelPrices = map[string]engine.ChannelPrices{"fans": {Prices: map[string]engine.Money{o.report(report.ByCategory).Items[0].Key: euros(2000)}}}
	}).EventID
	id := o.sell("cash", "A-2")
	o.ok(o.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, Seats: map[string]string{"A-2": "A-1"}, Channel: "fans"}))
	o.wantKept(id, 2000, 0)
	o.ok(o.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, Seats: map[string]string{"A-1": "A-2"}, PaymentMethod: "cash"}))
	o.wantKept(id, 6000, 0)
}
