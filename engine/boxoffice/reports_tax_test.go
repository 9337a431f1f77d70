package boxoffice_test

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/raftfsm/testkit"
)

// withTwoRates includes 25 % in prices. The type "pupil" costs the same, but has a rate of 0 %.
func withTwoRates(s *engine.EventSpec) {
	s.Taxes = tax.Rates{"VAT": {Percent: 25_0000, Included: true}}
	s.TicketTypes = map[string]map[string]engine.Money{"pupil": s.Prices}
	s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"pupil": {Taxes: &tax.Rates{"VAT": {Included: true}}}}
}

func withSharedBase(s *engine.EventSpec) {
	s.Taxes = tax.Rates{"GST": {Percent: 5_0000}, "pst": {Percent: 7_0000}}
	s.Fees = map[string]pricing.Fee{"order": {Per: pricing.PerBooking, Amount: new(euros(200)), Taxes: &tax.Rates{}}}
}

func (s *reportShop) makePupil(booking, seat string) {
	must(s.MoveBooking(s.t.Context(), engine.MoveRequest{BookingID: booking, TicketTypes: map[string]string{seat: "pupil"}}))(s.t)
}

// taxByRate returns a breakdown as its gross amount, and each rate's percentage, base and amount.
func taxByRate(b *tax.Breakdown) string {
	if b == nil {
		return "none"
	}
	text := fmt.Sprint(b.Gross)
	for _, it := range b.Rates {
		text += fmt.Sprintf(", %v%% of %d is %d", it.Percent, it.Base, it.Amount)
	}
	return text
}

func (s *reportShop) wantTax(by report.By, want ...string) {
	s.t.Helper()
	enginetest.Drain(s.t, s.Engine)
	var got []string
	for _, it := range must(s.Reports().Event(s.t.Context(), report.EventQuery{EventID: s.event, By: by}))(s.t).Items {
		got = append(got, it.Key+": "+taxByRate(it.Tax))
	}
	if !slices.Equal(got, want) {
		s.t.Errorf("the tax by %s:\n got %q\nwant %q", by, got, want)
	}
}

func TestReportCountsASharedBaseOnce(t *testing.T) {
	t.Parallel()
	s := newReportShop(t, withSharedBase)
	b := s.sell("A-1", "B-1", "B-2")
	s.wantItems(report.ByTax, "GST 5% added: 3 paid 10500 fees 200", "pst 7% added: 0 paid 10700", "overlap: 0 paid -10000", ": 0 paid 200")
	s.cancel(b, "A-1")
	s.wantTax(report.ByTax, "GST 5% added: 4200, 5% of 4000 is 200", "pst 7% added: 4280, 7% of 4000 is 280", "overlap: -4000", ": 200")
	s.wantTax(report.ByCategory, "gold: none", "silver: none")
	s.cancel(b)
	s.wantTax(report.ByTax, "GST 5% added: 0", "pst 7% added: 0", "overlap: 0", ": 0")

	s.event = s.newEvent("2030-05-02")
	s.sell("A-1")
	s.wantItems(report.ByTax, ": 1 paid 6000")
	s.wantTax(report.ByTax, ": none")
}

func TestReportedTaxCountsWithItsEntry(t *testing.T) {
	t.Parallel()
	s := newReportShop(t, withTwoRates)
	b := s.sell("B-1", "B-2")
	s.clock.Advance(time.Hour)
	s.makePupil(b, "B-2")
	s.clock.Advance(24 * time.Hour)
	s.move(b, "B-1", "A-1")
	s.wantTax(report.ByDay, "2030-04-01: 4000, 25% of 3200 is 800", "2030-04-02: 0, 0% of 2000 is 0, 25% of -1600 is -400", "2030-04-03: 4000, 25% of 3200 is 800")
	s.wantTax(report.BySeller, "ann: 4000, 0% of 2000 is 0, 25% of 1600 is 400", "bob: 4000, 25% of 3200 is 800")
	s.wantItems(report.ByTax, "VAT 0% included: 1 paid 2000", "VAT 25% included: 1 paid 6000")
}

func TestReportedTaxOfAVenueIsThatOfItsLedgers(t *testing.T) {
	t.Parallel()
	s := newReportShop(t, withTwoRates, withFees)
	ctx := t.Context()
	shared, plain := s.newEvent("2030-05-02", withSharedBase), s.newEvent("2030-05-03")
	yen := s.newEvent("2030-05-04", func(s *engine.EventSpec) {
		s.Prices = map[string]engine.Money{"gold": {Amount: 999, Currency: "JPY"}, "silver": {Currency: "JPY"}}
		s.Vouchers = map[string]pricing.Voucher{"HALF": {Percent: 5000}}
	}, withTwoRates)
	seat := []string{"A-9"}
	old := engine.ImportItem{EventID: s.event, SeatIDs: []string{"B-9"}, Amount: new(euros(2000)), OrderReference: "old"}
	bookings := []string{
		s.sell("A-1", "B-1"),
		s.sellAs(engine.HoldRequest{Items: []engine.ItemRequest{{EventID: plain, SeatIDs: seat}, {EventID: shared, SeatIDs: seat}, {EventID: s.event, SeatIDs: seat}}}),
		must(s.ImportBookings(ctx, engine.ImportRequest{Items: []engine.ImportItem{old}}))(t)[0].BookingID,
		s.sellAs(engine.HoldRequest{EventID: yen, SeatIDs: seat, Voucher: "HALF"}),
	}
	s.wantTaxOfLedgers(bookings)
	s.clock.Advance(time.Hour)
	must(s.CancelBooking(ctx, engine.CancelRequest{BookingID: bookings[0], SeatIDs: []string{"A-1"}, Keep: new(euros(333))}))(t)
	must(boxoffice.Of(s.Engine).RecordDispute(ctx, ledger.DisputeRequest{BookingID: bookings[1], DisputeID: "dp", Status: payment.DisputeOpen, Amount: new(euros(7777))}))(t)
	s.move(bookings[2], "B-9", "A-2")
	s.wantTaxOfLedgers(bookings)
}

// wantTaxOfLedgers compares the venue's totals, and the sums of its items, with the ledgers of all its bookings.
func (s *reportShop) wantTaxOfLedgers(bookings []string) {
	s.t.Helper()
	enginetest.Drain(s.t, s.Engine)
	net := map[string]int64{}
	want := map[string]*tax.Breakdown{}
	for _, id := range bookings {
		l := must(s.BookingByID(s.t.Context(), id))(s.t).Ledger
		net[l.Currency] += l.Net
		want[l.Currency] = tax.Sum(net[l.Currency], want[l.Currency], l.Tax)
	}
	for _, by := range []report.By{report.ByEvent, report.ByVoucher, report.ByDay, report.BySeller, report.ByPaymentMethod, report.ByTax} {
		for top := range 2 {
			r := must(s.Reports().Venue(s.t.Context(), report.VenueQuery{VenueID: "hall", By: by, Top: top}))(s.t)
			for _, sales := range append(r.OtherCurrencies, r.Sales) {
				sum := cmp.Or(sales.Rest, &report.Figures{Tax: new(tax.Breakdown)}).Tax
				for _, it := range sales.Items {
					sum.Add(it.Tax, 1)
					if by == report.ByTax && it.Key != "" && it.Tax.Untaxed != 0 {
						s.t.Errorf("the net of %s is not its base plus its tax: %+v", it.Key, it.Tax)
					}
				}
				if want := want[sales.Total.Net.Currency]; !reflect.DeepEqual(sum, want) || !reflect.DeepEqual(sales.Total.Tax, want) {
					s.t.Errorf("by %s, top %d: the items have %+v, the total %+v, and the ledgers %+v", by, top, sum, sales.Total.Tax, want)
				}
			}
		}
	}
}

func TestReportedTaxOfCachedBlocks(t *testing.T) {
	t.Parallel()
	s := newReportShop(t)
	bookings := s.stadium(520, withTwoRates)
	s.wantTaxOfLedgers(bookings)
	s.makePupil(bookings[0], "s0")
	s.cancel(bookings[519])
	s.wantTaxOfLedgers(bookings)
}

func TestReportedTaxOfAnArchivedEvent(t *testing.T) {
	t.Parallel()
	s := &reportShop{t: t, clock: enginetest.NewClock(reportDay)}
	s.Engine = enginetest.OpenOnDisk(t, enginetest.WithConfig(reportConfig()), enginetest.WithClock(s.clock))
	s.begin(withTwoRates)
	s.makePupil(s.sell("B-1", "B-2"), "B-2")
	must(s.ChangeEvent(t.Context(), engine.EventChange{EventID: s.event, Change: func(s *engine.EventSpec) error {
		s.Taxes = nil
		return nil
	}}))(t)
	s.archive()
	s.wantTax(report.ByTax, "VAT 0% included: 2000, 0% of 2000 is 0", "VAT 25% included: 2000, 25% of 1600 is 400")
}

// BenchmarkReportedTax measures the first report on 5,000 bookings.
func BenchmarkReportedTax(b *testing.B) {
	for name, change := range map[string][]func(*engine.EventSpec){"without": nil, "with": {withTwoRates}} {
		b.Run(name, func(b *testing.B) {
			s := newReportShop(b)
			s.stadium(5000, change...)
			before := testkit.CPUTime(b)
			for b.Loop() {
				must(newReports(s.Engine).Event(b.Context(), report.EventQuery{EventID: s.event}))(b)
			}
			b.ReportMetric((testkit.CPUTime(b)-before).Seconds()*1000/float64(b.N), "cpu-ms/op")
		})
	}
}
