package boxoffice_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/quota"
	"github.com/usherhq/usher/engine/report"
)

// reportShop sells a hall whose row A is gold at 60.00 EUR, and whose row B is silver at 20.00 EUR.
type reportShop struct {
	*engine.Engine
	t     testing.TB
	clock *enginetest.Clock
	event string

	fresh atomic.Pointer[report.Service] // set by forget
}

// forget replaces the reports by a service with an empty cache, so that the next report reads every booking.
func (s *reportShop) forget() { s.fresh.Store(newReports(s.Engine)) }

func (s *reportShop) Reports() *report.Service {
	return cmp.Or(s.fresh.Load(), boxoffice.Of(s.Engine).Reports())
}

func reportConfig() engine.Config {
	return engine.Config{Groups: 2, Payments: map[string]payment.Provider{"cash": payment.NewCounter("cash"), "card": payment.NewCounter("card")}}
}

var reportDay = time.Date(2030, 4, 1, 21, 30, 0, 0, time.UTC)

func newReportShop(t testing.TB, change ...func(*engine.EventSpec)) *reportShop {
	s := &reportShop{t: t, clock: enginetest.NewClock(reportDay)}
	s.Engine = enginetest.Open(t, enginetest.WithConfig(reportConfig()), enginetest.WithClock(s.clock))
	s.begin(change...)
	return s
}

func (s *reportShop) begin(change ...func(*engine.EventSpec)) {
	_, _, err := s.PutChart(s.t.Context(), "hall", enginetest.Chart(enginetest.Layout{
		Seats: 20, Areas: []chart.Area{{AreaID: "pit", Capacity: 10, Category: "silver"}},
		Seat: func(i int, seat *chart.Seat) { seat.Category = []string{"gold", "silver"}[i/10] },
	}))
	noError(s.t, err)
	s.event = s.newEvent("2030-05-01", change...)
}

func (s *reportShop) newEvent(date string, change ...func(*engine.EventSpec)) string {
	spec := engine.EventSpec{
		VenueID: "hall", ChartID: "hall", EventDate: date, Timezone: "Europe/Berlin", AllowGuessable: true,
		Prices: map[string]engine.Money{"gold": euros(6000), "silver": euros(2000)},
	}
	for _, set := range change {
		set(&spec)
	}
	return must(s.CreateEvent(s.t.Context(), spec))(s.t).EventID
}

func (s *reportShop) sell(seats ...string) string {
	return s.sellAs(engine.HoldRequest{EventID: s.event, SeatIDs: seats})
}

func (s *reportShop) sellAs(r engine.HoldRequest) string {
	r.HolderID = "ada"
	hold := must(s.Hold(s.t.Context(), r))(s.t)
	return must(s.Book(s.t.Context(), engine.BookRequest{HoldID: hold.HoldID, PaymentMethod: "cash", Seller: "ann"}))(s.t).BookingID
}

func (s *reportShop) cancel(booking string, seats ...string) {
	must(s.CancelBooking(s.t.Context(), engine.CancelRequest{BookingID: booking, SeatIDs: seats}))(s.t)
}

func (s *reportShop) move(booking, from, to string) {
	must(s.MoveBooking(s.t.Context(), engine.MoveRequest{BookingID: booking, Seats: map[string]string{from: to}, PaymentMethod: "card", Seller: "bob"}))(s.t)
}

// wantItems compares the items that have anything, each as its key, its tickets and its amounts that are not zero.
func (s *reportShop) wantItems(by report.By, want ...string) {
	s.t.Helper()
	enginetest.Drain(s.t, s.Engine)
	var got []string
	for _, it := range must(s.Reports().Event(s.t.Context(), report.EventQuery{EventID: s.event, By: by}))(s.t).Items {
		text := fmt.Sprintf("%s: %d", it.Key, it.Tickets)
		for i, m := range []engine.Money{it.Paid, it.Refunded, it.Kept, it.ChargedBack, it.Fees, it.Discounts} {
			if m.Amount != 0 {
				text += fmt.Sprintf(" %s %d", strings.Fields("paid refunded kept charged_back fees discounts")[i], m.Amount)
			}
		}
		if !strings.HasSuffix(text, ": 0") {
			got = append(got, text)
		}
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("by %s:\n got %q\nwant %q", by, got, want)
	}
}

func withFees(s *engine.EventSpec) {
	s.Fees = map[string]pricing.Fee{"order": {Per: pricing.PerBooking, Amount: new(euros(410))}, "service": {Per: pricing.PerTicket, Amount: new(euros(100))}}
}

func TestFeesPerBookingAreDividedByPrice(t *testing.T) {
	t.Parallel()
	s := newReportShop(t, withFees)
	b := s.sell("A-1", "B-1")
	s.wantItems(report.ByCategory, "gold: 1 paid 6405 fees 405", "silver: 1 paid 2205 fees 205")
	s.cancel(b, "B-1")
	s.wantItems(report.ByCategory, "gold: 1 paid 6405 fees 405", "silver: 0 paid 2205 refunded 2100 fees 105")
	s.cancel(b)
	s.wantItems(report.ByCategory, "gold: 0 paid 6405 refunded 6405", "silver: 0 paid 2205 refunded 2205")
}

func TestDiscountsAreThoseOfValidTickets(t *testing.T) {
	t.Parallel()
	s := newReportShop(t, func(s *engine.EventSpec) { s.Vouchers = map[string]pricing.Voucher{"HALF": {Percent: 5000}} })
	b := s.sellAs(engine.HoldRequest{EventID: s.event, SeatIDs: []string{"A-1", "B-1"}, Voucher: "half"})
	s.sell("B-2")
	s.wantItems(report.ByVoucher, "HALF: 2 paid 4000 discounts 4000", ": 1 paid 2000")
	s.cancel(b, "A-1")
	s.wantItems(report.ByCategory, "gold: 0 paid 3000 refunded 3000", "silver: 2 paid 3000 discounts 1000")
}

func TestTheRestOfTheTopItemsAddsUp(t *testing.T) {
	t.Parallel()
	s := newReportShop(t)
	for _, seats := range [][]string{{"B-1", "B-2"}, {"A-1"}, {"B-3"}, {"A-2", "A-3"}} {
		s.sell(seats...)
		s.clock.Advance(24 * time.Hour)
	}
	r := must(s.Reports().Event(t.Context(), report.EventQuery{EventID: s.event, By: report.ByDay, Top: 2}))(t)
	if len(r.Items) != 2 || r.Items[0].Key != "2030-04-02" || r.Items[1].Key != "2030-04-04" ||
		r.Omitted != 2 || r.Rest.Tickets != 3 || r.Rest.Net != euros(6000) || r.Total.Net != euros(24000) {
		t.Errorf("got %+v, with the rest %+v", r, r.Rest)
	}
}

func TestMoneyFollowsAMovedTicket(t *testing.T) {
	t.Parallel()
	s := newReportShop(t)
	b := s.sell("B-1", "B-2")
	s.clock.Advance(time.Hour) // past midnight in Berlin, but not in UTC
	s.move(b, "B-1", "A-1")
	s.wantItems(report.ByCategory, "gold: 1 paid 6000", "silver: 1 paid 2000")
	s.wantItems(report.ByPaymentMethod, "card: 0 paid 4000", "cash: 2 paid 4000")
	s.wantItems(report.BySeller, "ann: 2 paid 4000", "bob: 0 paid 4000")
	s.wantItems(report.ByDay, "2030-04-01: 2 paid 4000", "2030-04-02: 0 paid 4000")

	s.cancel(b)
	s.move(s.sell("A-3", "A-4"), "A-4", "B-4")
	s.wantItems(report.ByCategory, "gold: 1 paid 12000 refunded 6000", "silver: 1 paid 8000 refunded 6000")
}

func TestKeptMoneyAndChargebacks(t *testing.T) {
	t.Parallel()
	s := newReportShop(t)
	must(s.CancelBooking(t.Context(), engine.CancelRequest{BookingID: s.sell("A-1", "B-1"), SeatIDs: []string{"A-1"}, Keep: new(euros(500))}))(t)
	s.wantItems(report.ByCategory, "gold: 0 paid 6000 refunded 5500 kept 500", "silver: 1 paid 2000")

	s.event = s.newEvent("2030-05-02")
	dispute := ledger.DisputeRequest{BookingID: s.sell("A-1", "B-1"), DisputeID: "dp", Status: payment.DisputeOpen, Amount: new(euros(4000))}
	must(boxoffice.Of(s.Engine).RecordDispute(t.Context(), dispute))(t)
	s.wantItems(report.ByCategory, "gold: 1 paid 6000 charged_back 3000", "silver: 1 paid 2000 charged_back 1000")
	dispute.Status = payment.DisputeWon
	must(boxoffice.Of(s.Engine).RecordDispute(t.Context(), dispute))(t)
	s.wantItems(report.ByCategory, "gold: 1 paid 6000", "silver: 1 paid 2000")
}

func TestAResaleRefundsItsOwnTicket(t *testing.T) {
	t.Parallel()
	s := newReportShop(t)
	must(s.GiveBack(t.Context(), engine.ResaleRequest{BookingID: s.sell("A-1", "B-1"), SeatIDs: []string{"A-1", "B-1"}}))(t)
	s.wantItems(report.ByCategory, "gold: 0 paid 6000", "silver: 0 paid 2000")
	s.sell("B-1")
	s.wantItems(report.ByCategory, "gold: 0 paid 6000", "silver: 1 paid 4000 refunded 2000")
}

func TestATicketKeepsItsChannel(t *testing.T) {
	t.Parallel()
	s := newReportShop(t, func(s *engine.EventSpec) {
		s.Channels = map[string]engine.Channel{"fans": {Key: "open sesame", SeatIDs: []string{"A-1", "A-2"}}}
	})
	s.sellAs(engine.HoldRequest{EventID: s.event, SeatIDs: []string{"A-1", "B-1"}, ChannelKey: "open sesame"})
	must(s.ChangeEvent(t.Context(), engine.EventChange{EventID: s.event, Change: func(s *engine.EventSpec) error {
		clear(s.Channels)
		return nil
	}}))(t)
	s.sell("A-2")
	s.wantItems(report.ByChannel, "fans: 1 paid 6000", ": 2 paid 8000")
}

func TestStandingPlacesOfAChannel(t *testing.T) {
	t.Parallel()
	s := newReportShop(t)
	pit := func(places int) []engine.AreaRequest { return []engine.AreaRequest{{AreaID: "pit", Quantity: places}} }
	for date, sold := range map[string]struct {
		fees []func(*engine.EventSpec)
		want []string
	}{
		"2030-05-02": {want: []string{"fans: 2 paid 4000", ": 1 paid 2000"}},
		"2030-05-03": {[]func(*engine.EventSpec){withFees}, []string{"fans: 2 paid 4473 fees 473", ": 1 paid 2237 fees 237"}},
	} {
		s.event = s.newEvent(date, sold.fees...)
		must(s.Block(t.Context(), engine.BlockRequest{EventID: s.event, Areas: pit(2), Channel: "fans", ChannelKey: "open sesame", IdempotencyKey: "fans"}))(t)
		s.sellAs(engine.HoldRequest{EventID: s.event, Areas: pit(3), ChannelKey: "open sesame"})
		s.wantItems(report.ByChannel, sold.want...)
	}
}

func (s *reportShop) archive() {
	s.clock.Advance(35 * 24 * time.Hour)
	s.clock.Advance(35 * 24 * time.Hour)
	enginetest.Eventually(s.t, "the event is archived", func() bool {
		s.clock.Advance(time.Minute)
		return must(s.Admin().Quotas().Usage(s.t.Context(), "hall"))(s.t).Quotas[quota.Events].Used == 0
	})
}

func TestArchivedEvents(t *testing.T) {
	t.Parallel()
	s := &reportShop{t: t, clock: enginetest.NewClock(reportDay)}
	s.Engine = enginetest.OpenOnDisk(t, enginetest.WithConfig(reportConfig()), enginetest.WithClock(s.clock))
	s.begin(withFees)
	b := s.sell("B-1", "B-2")
	s.archive()
	s.wantItems(report.BySeller, "ann: 2 paid 4610 fees 610")
	must(boxoffice.Of(s.Engine).RecordDispute(t.Context(), ledger.DisputeRequest{BookingID: b, DisputeID: "dp", Status: payment.DisputeLost}))(t) // no seat changes
	s.archive()
	s.wantItems(report.BySeller, "ann: 2 paid 4610 charged_back 4610 fees 610")
}
