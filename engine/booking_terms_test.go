package engine_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/boxoffice/bookings"
	"github.com/usherhq/usher/engine/internal/boxoffice/mailing"
	"github.com/usherhq/usher/engine/internal/core/txn"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/engine/mail"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/engine/till"
	shardoffice "github.com/usherhq/usher/shard/boxoffice"
	"github.com/usherhq/usher/shard/inventory"
)

// These tests follow the terms of a sale, and its money, through exchanges and over several nights.

// threeNights is a series whose stalls (row A) cost 100.00 and whose circle (row B) costs 40.00. The stalls of all nights are also
// sold as the package "season", for 180.00.
type threeNights struct {
	*testing.T
	e     *engine.Engine
	cfg   engine.Config
	clock *enginetest.Clock
	ids   []string
}

func newThreeNights(t *testing.T, change func(night int, s *engine.EventSpec)) *threeNights {
	t.Parallel()
	return openThreeNights(t, engine.Config{}, change)
}

// openThreeNights is newThreeNights with a data directory or a cluster.
func openThreeNights(t *testing.T, cfg engine.Config, change func(night int, s *engine.EventSpec)) *threeNights {
	specs := make([]engine.EventSpec, 3)
	for i := range specs {
		specs[i] = engine.EventSpec{Series: "run", Prices: categoryPrices{"stalls": euros(100_00), "circle": euros(40_00)}}
		specs[i].Vouchers = map[string]pricing.Voucher{
			"HALF-PRICE": {Percent: 50_00}, "PRESS-GUEST": {Percent: 100_00, Tickets: 2}, "GIFT-CARD": {Amount: new(euros(50_00))},
		}
		if change != nil {
			change(i, &specs[i])
		}
	}
	n := &threeNights{T: t, cfg: cfg, clock: enginetest.NewClock(time.Date(2099, 5, 1, 12, 0, 0, 0, time.UTC))}
	n.cfg.Groups = 1
	n.cfg.Clock = n.clock
	n.cfg.Payments = map[string]payment.Provider{"sandbox": payment.NewSandbox(0), "cash": payment.NewCounter("cash"), "card": payment.NewCounter("card")}
	n.e, n.ids = openHouse(t, n.cfg, specs...)
	season := engine.PackageSpec{EventIDs: n.ids, Prices: categoryPrices{"stalls": euros(180_00)}}
	must(n.e.PutPackage(t.Context(), engine.PackageChange{EventID: n.ids[0], Name: "season", PackageSpec: season}))(t)
	return n
}

func included(percent tax.Percent) tax.Rates {
	return tax.Rates{"VAT": {Percent: percent * 1_0000, Included: true}}
}

// sell books seats of the first night, and returns the booking's id.
func (n *threeNights) sell(r engine.HoldRequest, seats ...string) string {
	n.Helper()
	r.EventID = n.ids[0]
	r.SeatIDs = seats
	b := book(n, n.e, claim(n, n.e, r))
	enginetest.Drain(n, n.e)
	return b.BookingID
}

// sellAtTill is sell for a payment that ann takes at the counter.
func (n *threeNights) sellAtTill(r engine.HoldRequest, method string, seats ...string) string {
	n.Helper()
	r.EventID = n.ids[0]
	r.SeatIDs = seats
	h := claim(n, n.e, r)
	pay := bookRequest(h, "")
	pay.PaymentMethod = method
	pay.PaymentOptions = methodOptions(method)
	pay.Seller = "ann"
	b := must(n.e.Book(n.Context(), pay))(n)
	enginetest.Drain(n, n.e)
	return b.BookingID
}

func (n *threeNights) read(id string) engine.Booking {
	n.Helper()
	n.clock.Advance(time.Second)
	enginetest.Drain(n, n.e)
	noError(n, enginetest.Check(n.e))
	return must(n.e.BookingByID(n.Context(), id))(n)
}

// move gives tickets seats on a night, with pairs of an old and a new seat. It checks the preview, and what the booking then costs.
func (n *threeNights) move(id string, night int, wantNet int64, pairs ...string) engine.Booking {
	n.Helper()
	r := engine.MoveRequest{BookingID: id, EventID: n.ids[night], Seats: map[string]string{}, PaymentMethod: "sandbox"}
	for pair := range slices.Chunk(pairs, 2) {
		r.Seats[pair[0]] = pair[1]
	}
	before := n.read(id)
	p := must(n.e.PreviewMove(n.Context(), r))(n)
	must(n.e.MoveBooking(n.Context(), r))(n)
	after := n.read(id)
	if after.Ledger.Net != wantNet || before.Ledger.Net+p.Due-p.Refund != wantNet {
		n.Errorf("%v on night %d: the preview is %+v, and the booking costs %d, want %d", pairs, night, p, after.Ledger.Net, wantNet)
	}
	return after
}

func (n *threeNights) cancelEvent(night int) {
	n.Helper()
	must(n.e.CancelEvent(n.Context(), engine.EventCancellation{EventID: n.ids[night], Reason: "flood"}))(n)
	enginetest.Drain(n, n.e)
}

// loseDispute records a chargeback. An amount of 0 means the whole sale.
func (n *threeNights) loseDispute(id string, amount int64) {
	n.Helper()
	r := ledger.DisputeRequest{BookingID: id, DisputeID: "case-1", Status: "lost"}
	if amount > 0 {
		r.Amount = new(euros(amount))
	}
	must(boxoffice.Of(n.e).RecordDispute(n.Context(), r))(n)
}

func (n *threeNights) report(by report.By) report.Report {
	n.Helper()
	return must(boxoffice.Of(n.e).Reports().Venue(n.Context(), report.VenueQuery{VenueID: "house", By: by}))(n)
}

// wantItem compares the tickets, the net and the discounts of one item of the venue's report.
func (n *threeNights) wantItem(by report.By, key string, tickets int, net, discounts int64) {
	n.Helper()
	items := n.report(by).Items
	i := slices.IndexFunc(items, func(it report.Item) bool { return it.Key == key })
	if i < 0 || items[i].Tickets != tickets || items[i].Net.Amount != net || items[i].Discounts.Amount != discounts {
		n.Errorf("by %s: want %q with %d tickets, a net of %d and discounts of %d, in %+v", by, key, tickets, net, discounts, items)
	}
}

// wantTicketsUsed compares how many tickets count against a voucher of the first night.
func (n *threeNights) wantTicketsUsed(when, code string, want int) {
	n.Helper()
	page := must(n.e.ListVouchers(n.Context(), engine.VoucherQuery{EventID: n.ids[0], Code: code}))(n)
	if got := page.Items[0].TicketsUsed; got != want {
		n.Errorf("%s, %d tickets count against %s, want %d", when, got, code, want)
	}
}

func TestPercentageFollowsAnExchangedTicket(t *testing.T) {
	n := newThreeNights(t, nil)
	half := n.sell(engine.HoldRequest{Voucher: "HALF-PRICE"}, "A-1")
	n.move(half, 1, 50_00)
	n.wantItem(report.ByVoucher, "HALF-PRICE", 1, 50_00, 50_00)
	n.move(half, 1, 20_00, "A-1", "B-1")
	n.move(half, 2, 50_00, "B-1", "A-1")

	free := n.sell(engine.HoldRequest{Voucher: "PRESS-GUEST"}, "B-2")
	n.move(free, 2, 0)
	n.move(free, 2, 0, "B-2", "A-2")
	n.wantItem(report.ByVoucher, "PRESS-GUEST", 1, 0, 100_00)
}

func TestGiftVoucherKeepsItsValueInExchanges(t *testing.T) {
	n := newThreeNights(t, nil)
	one := n.sell(engine.HoldRequest{Voucher: "GIFT-CARD"}, "A-1")
	n.move(one, 1, 0, "A-1", "B-1")
	n.move(one, 0, 50_00, "B-1", "A-1")

	// The voucher is worth 50.00 once, however its tickets are spread over the nights.
	pair := n.sell(engine.HoldRequest{Voucher: "GIFT-CARD"}, "B-2", "B-3")
	n.move(pair, 1, 90_00, "B-2", "A-2")
	n.move(pair, 2, 150_00, "B-3", "A-3")
	must(n.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: pair, SeatIDs: []string{"A-2"}}))(t)
	n.move(pair, 2, 15_00, "A-3", "B-3")
}

func TestMoveOnSeveralNightsGrantsAVoucherOnce(t *testing.T) {
	n := newThreeNights(t, func(_ int, s *engine.EventSpec) { s.Prices["circle"] = euros(10_00) })
	id := n.sell(engine.HoldRequest{Voucher: "GIFT-CARD"}, "B-1", "B-2", "B-3") // 20.00 of the voucher are left
	n.move(id, 1, 0, "B-2", "B-2")
	r := engine.MoveRequest{BookingID: id, Seats: map[string]string{}, PaymentMethod: "sandbox"}
	for _, ticket := range n.move(id, 2, 0, "B-3", "B-3").Tickets {
		r.Seats[ticket.TicketID] = "A-1"
	}
	must(n.e.MoveBooking(t.Context(), r))(t)
	n.wantItem(report.ByVoucher, "GIFT-CARD", 3, 250_00, 50_00)
}

func TestExchangeLeavesTheFeePerBookingWithItsChannel(t *testing.T) {
	n := newThreeNights(t, func(_ int, s *engine.EventSpec) {
		s.Fees = map[string]pricing.Fee{"order": {Per: pricing.PerBooking, Amount: new(euros(6_00))}}
		s.Channels = map[string]engine.Channel{"fans": {Key: "fans-2099", SeatIDs: []string{"A-1"}}}
	})
	id := n.sell(engine.HoldRequest{ChannelKey: "fans-2099"}, "A-1", "A-2")
	n.wantItem(report.ByChannel, "fans", 1, 103_00, 0)
	n.move(id, 1, 206_00, "A-1", "A-1")
	n.move(id, 0, 206_00, "A-1", "A-1")
	n.wantItem(report.ByChannel, "fans", 1, 103_00, 0)
}

func TestRefundedFeePerBookingIsNotTakenFromAnArrival(t *testing.T) {
	n := newThreeNights(t, func(_ int, s *engine.EventSpec) {
		s.Fees = map[string]pricing.Fee{"order": {Per: pricing.PerBooking, Amount: new(euros(6_00))}}
	})
	id := n.sell(engine.HoldRequest{}, "A-1", "B-1")
	n.move(id, 1, 146_00, "B-1", "B-1")
	must(n.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, EventIDs: n.ids[:1]}))(t)
	n.move(id, 0, 40_00, "B-1", "B-2")
	n.wantItem(report.ByCategory, "circle", 1, 40_00, 0)
}

func TestExchangedTicketHasNoShareOfKeptMoney(t *testing.T) {
	n := newThreeNights(t, nil)
	id := n.sell(engine.HoldRequest{}, "A-1", "B-1")
	must(n.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, SeatIDs: []string{"B-1"}, KeepAll: true}))(t)
	n.move(id, 1, 140_00)
	n.wantItem(report.ByCategory, "stalls", 1, 100_00, 0)
	n.wantItem(report.ByCategory, "circle", 0, 40_00, 0)
}

func TestExchangeThereAndBackKeepsAnEarlierPrice(t *testing.T) {
	n := newThreeNights(t, nil)
	single, season := n.sell(engine.HoldRequest{}, "A-1"), n.sell(engine.HoldRequest{Package: "season"}, "A-2")
	mustChange(t, n.e, n.ids[0], func(s *engine.EventSpec) { s.Prices["stalls"] = euros(130_00) })
	n.move(single, 1, 40_00, "A-1", "B-1")
	n.move(single, 0, 100_00, "B-1", "A-1")

	first := n.read(season).Tickets[0].TicketID
	away := n.move(season, 1, 138_46, first, "B-2") // 60.00 of 130.00 is 18.46 of 40.00
	second := away.Tickets[slices.IndexFunc(away.Tickets, func(t engine.Ticket) bool { return t.SeatID == "B-2" })].TicketID
	n.move(season, 0, 180_00, second, "A-2")
}

func TestFeesAndChannelFollowAnExchangedTicket(t *testing.T) {
	n := newThreeNights(t, func(night int, s *engine.EventSpec) {
		s.Fees = map[string]pricing.Fee{
			"service": {Per: pricing.PerTicket, Amount: new(euros(int64(1_00 + night*2_00)))}, "order": {Per: pricing.PerBooking, Amount: new(euros(2_00))},
		}
		s.Channels = map[string]engine.Channel{"fans": {Key: "fans-2099", SeatIDs: []string{"A-1"}}}
		s.ChannelPrices = map[string]engine.ChannelPrices{"fans": {Prices: categoryPrices{"stalls": euros(70_00)}}}
	})
	id := n.sell(engine.HoldRequest{ChannelKey: "fans-2099"}, "A-1")
	n.move(id, 1, 73_00, "A-1", "A-2")
	n.move(id, 1, 43_00, "A-2", "B-2")
	n.wantItem(report.ByChannel, "fans", 1, 43_00, 0)
	if fees := n.report("").Total.Fees; fees != euros(3_00) {
		t.Errorf("the fees are %v", fees)
	}
	n.move(id, 0, 73_00, "B-2", "A-1")
	if p := must(n.e.PreviewCancel(t.Context(), engine.CancelRequest{BookingID: id}))(t); p.Fees != 3_00 {
		t.Errorf("a cancellation would give back %+v", p)
	}
}

func TestExchangeDoesNotGiveAVoucherBack(t *testing.T) {
	n := newThreeNights(t, nil)
	another := engine.HoldRequest{EventID: n.ids[0], SeatIDs: []string{"A-5"}, Voucher: "PRESS-GUEST"}
	id := n.sell(engine.HoldRequest{Voucher: "PRESS-GUEST"}, "A-1", "A-2")
	for _, night := range []int{1, 0, 2} {
		n.move(id, night, 0)
		refused(t, n.e, another, engine.ErrVoucherUsedUp)
	}
	must(n.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: id, SeatIDs: []string{"A-2"}}))(t)
	refused(t, n.e, another, engine.ErrVoucherUsedUp)

	// A ticket that is cancelled or resold gives its use back, on whichever night it is.
	must(n.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-1"}}))(t)
	claim(t, n.e, another)
	another.SeatIDs = []string{"A-6"}
	refused(t, n.e, another, engine.ErrVoucherUsedUp)
	book(t, n.e, hold(t, n.e, n.ids[2], "A-2"))
	n.read(id)
	claim(t, n.e, another)
}

func TestVoucherCountsExchangedTicketsAfterEvictionAndRestart(t *testing.T) {
	for _, scope := range []string{"event", "series"} {
		t.Run(scope, func(t *testing.T) {
			t.Parallel()
			n := openThreeNights(t, engine.Config{Dir: t.TempDir()}, func(night int, s *engine.EventSpec) {
				s.EventDate = []string{"2099-06-01", "2101-06-02", "2101-06-03"}[night]
				s.Vouchers["PRESS-GUEST"] = pricing.Voucher{Percent: 100_00, Tickets: 3, Scope: scope}
			})
			evict := func() {
				eventually(t, "the first night's eviction", func() bool {
					n.clock.Advance(10 * 24 * time.Hour)
					return n.e.IsArchived(n.ids[0])
				})
			}
			id := n.sell(engine.HoldRequest{Voucher: "PRESS-GUEST"}, "A-1", "A-2", "A-3")
			n.move(id, 1, 0)
			evict()
			n.wantTicketsUsed("after the eviction", "PRESS-GUEST", 3)
			n.e = reopen(t, n.e, n.cfg)
			n.wantTicketsUsed("after the log was replayed", "PRESS-GUEST", 3)

			evict()
			must(n.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, SeatIDs: []string{"A-1"}}))(t)
			must(n.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: id, SeatIDs: []string{"A-2"}}))(t)
			evict()
			noError(t, enginetest.Snapshot(n.e))
			n.e = reopen(t, n.e, n.cfg)
			n.wantTicketsUsed("after a cancellation and a snapshot", "PRESS-GUEST", 2)

			evict()
			book(t, n.e, hold(t, n.e, n.ids[1], "A-2"))
			n.read(id)
			n.wantTicketsUsed("after a resale", "PRESS-GUEST", 1)
			n.e, _ = restore(t, backupOf(t, n.e), engine.RestoreOptions{})
			n.wantTicketsUsed("after a restore", "PRESS-GUEST", 1)
		})
	}
}

func TestExchangeForANightThatIsOver(t *testing.T) {
	n := newThreeNights(t, func(_ int, s *engine.EventSpec) { s.ShowTime = "15:00" })
	id := n.sell(engine.HoldRequest{}, "A-1")
	n.move(id, 2, 100_00)
	n.clock.Advance(time.Date(2099, 6, 2, 16, 0, 0, 0, time.UTC).Sub(n.clock.Now()))

	r := engine.MoveRequest{BookingID: id, EventID: n.ids[0]}
	wantInvalid(t, "the preview", errOf(n.e.PreviewMove(t.Context(), r)), "event_id")
	wantInvalid(t, "the exchange", errOf(n.e.MoveBooking(t.Context(), r)), "event_id")
	for _, r := range []engine.MoveRequest{{BookingID: id, EventID: n.ids[0], Override: true}, {BookingID: id, EventID: n.ids[1]}} {
		if b := must(n.e.MoveBooking(t.Context(), r))(t); len(b.Warnings) != 1 || b.Warnings[0].Where != "event_id" {
			t.Errorf("%+v has the warnings %+v", r, b.Warnings)
		}
	}
}

func TestTillAndMailHaveTheTaxOfTheNewNight(t *testing.T) {
	n := newThreeNights(t, func(night int, s *engine.EventSpec) { s.Taxes = included([]tax.Percent{7, 19, 19}[night]) })
	wantTill := func(money, taxAmount int64, entries int) {
		t.Helper()
		n.clock.Advance(time.Second)
		r := must(till.New(boxoffice.Of(n.e).Reports(), n.e.Access()).Report(t.Context(), till.Span{Seller: "ann"}))(t)
		if it := r.Items[0]; it.Net != money || it.Tax.Amount != taxAmount || it.Tax.Untaxed != 0 || len(r.Entries) != entries {
			t.Errorf("the till has %d with %+v, in %+v", it.Net, it.Tax, r.Entries)
		}
	}
	id := n.sellAtTill(engine.HoldRequest{}, "cash", "A-1")
	b := n.move(id, 1, 100_00)
	wantTill(100_00, 15_97, 2)
	var o mail.Order
	mailing.SetReceipt(&o, b.Ledger)
	if got := taxByRate(o.Tax); got != "10000, 19% of 8403 is 1597" {
		t.Errorf("the mail has %s", got)
	}

	n.move(id, 2, 100_00) // the same rate needs no entry
	wantTill(100_00, 15_97, 2)
	must(n.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id}))(t)
	must(boxoffice.Of(n.e).PayOut(t.Context(), boxoffice.PayoutRequest{BookingID: id, By: "ann"}))(t)
	wantTill(0, 0, 3)
}

func TestTransfersAtOneRateCancelOut(t *testing.T) {
	n := newThreeNights(t, func(_ int, s *engine.EventSpec) {
		s.Prices = categoryPrices{"stalls": euros(24_90), "circle": euros(15_50)}
		s.Taxes = included(19)
		s.Fees = map[string]pricing.Fee{"service": {Per: pricing.PerTicket, Amount: new(euros(1_50))}}
	})
	id := n.sell(engine.HoldRequest{}, "A-1", "A-2")
	b := n.move(id, 1, 43_40, "A-1", "A-1", "A-2", "B-2")
	var o mail.Order
	mailing.SetReceipt(&o, b.Ledger)
	if o.Tax.Amount != 8_44 || o.RefundedTax.Amount != 1_51 || b.Ledger.Tax.Amount != 6_93 {
		t.Errorf("%+v was paid and %+v refunded, which leaves %+v", o.Tax, o.RefundedTax, b.Ledger.Tax)
	}

	sum := new(tax.Breakdown)
	for _, e := range n.move(id, 2, 52_80, "A-1", "A-1", "B-2", "A-2").Ledger.Entries {
		if e.Type == ledger.TransferIn || e.Type == ledger.TransferOut {
			sum.Add(e.Tax, e.Sign())
		}
	}
	if len(sum.Rates) > 0 {
		t.Errorf("the transfers leave %+v", sum)
	}
}

func withTaxedFees(_ int, s *engine.EventSpec) {
	s.Taxes = included(7)
	s.Fees = map[string]pricing.Fee{
		"order":   {Per: pricing.PerBooking, Amount: new(euros(2_38)), Taxes: new(included(19))},
		"service": {Per: pricing.PerTicket, Amount: new(euros(1_19)), Taxes: new(included(19))},
	}
}

func TestKeptMoneyIsTheFeesOfAllNightsFirst(t *testing.T) {
	n := newThreeNights(t, withTaxedFees)
	wantKept := func(what string, r engine.CancelRequest, fees, taxAmount int64) {
		t.Helper()
		if p := must(n.e.PreviewCancel(t.Context(), r))(t); p.Fees != fees {
			t.Errorf("%s: the preview is %+v", what, p)
		}
		r.Keep = new(euros(fees))
		before := n.read(r.BookingID).Ledger
		p := must(n.e.PreviewCancel(t.Context(), r))(t)
		must(n.e.CancelBooking(t.Context(), r))(t)
		l := n.read(r.BookingID).Ledger
		if got, want := taxByRate(l.Tax), fmt.Sprintf("%d, 19%% of %d is %d", fees, fees-taxAmount, taxAmount); got != want || l.Kept != fees {
			t.Errorf("%s: %d is kept, and the tax is %s, want %s", what, l.Kept, got, want)
		}
		if p.Tax.Amount != before.Tax.Amount-taxAmount {
			t.Errorf("%s: the preview has the tax %+v", what, p.Tax)
		}
	}
	wantKept("a season ticket", engine.CancelRequest{BookingID: n.sell(engine.HoldRequest{Package: "season"}, "A-1")}, 5_95, 95)
	wantKept("its nights by name", engine.CancelRequest{BookingID: n.sell(engine.HoldRequest{Package: "season"}, "A-1"), EventIDs: n.ids}, 5_95, 95)
	several := book(t, n.e, claim(t, n.e, engine.HoldRequest{Items: items(n.ids[:2], "A-1")}))
	wantKept("two single nights", engine.CancelRequest{BookingID: several.BookingID}, 7_14, 1_14)
}

func TestFeePerBookingOutlastsItsNight(t *testing.T) {
	n := newThreeNights(t, func(_ int, s *engine.EventSpec) {
		s.Fees = map[string]pricing.Fee{"order": {Per: pricing.PerBooking, Amount: new(euros(2_00))}}
	})
	n.sell(engine.HoldRequest{Package: "season"}, "A-1")
	n.cancelEvent(0)
	if total := n.report("").Total; total.Net != euros(122_00) || total.Fees != euros(2_00) {
		t.Errorf("the venue has %+v", total)
	}
}

func TestChargebackGoesToTheNightThatWasRefunded(t *testing.T) {
	n := newThreeNights(t, nil)
	season := n.sell(engine.HoldRequest{Package: "season"}, "A-1")
	several := book(t, n.e, claim(t, n.e, engine.HoldRequest{Items: items(n.ids, "A-2")})).BookingID
	enginetest.Drain(t, n.e)
	must(n.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: several}))(t)
	n.cancelEvent(1)
	for id, want := range map[string]int64{season: 60_00, several: 100_00} {
		n.loseDispute(id, 0)
		for _, night := range n.ids {
			if l := n.read(id).Ledger.OfEvent(night); l.ChargedBack != want {
				t.Errorf("%s has %d charged back, want %d", night, l.ChargedBack, want)
			}
		}
	}
}

func TestPreviewOfANightCountsAChargebackOnce(t *testing.T) {
	n := newThreeNights(t, nil)
	id := n.sellAtTill(engine.HoldRequest{Package: "season"}, "card", "A-1")
	must(n.e.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id, EventIDs: n.ids[:1]}))(t)
	n.loseDispute(id, 15_00)
	before := n.read(id).Ledger
	p := must(n.e.PreviewCancellation(t.Context(), n.ids[1]))(t)
	n.cancelEvent(1)
	if more := n.read(id).Ledger.Refunded - before.Refunded; more != 60_00 || p.Refunds[0].ByStaff != more {
		t.Errorf("the preview is %+v, and %d was refunded", p.Refunds, more)
	}
}

func TestChargebackLowersWhatAResaleRefunds(t *testing.T) {
	n := newThreeNights(t, nil)
	for seat, chargeback := range map[string]int64{"B-1": 40_00, "B-2": 15_00} {
		id := n.sellAtTill(engine.HoldRequest{}, "card", seat)
		must(n.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: id}))(t)
		n.loseDispute(id, chargeback)
		promised := n.read(id).Ledger.ForResale
		book(t, n.e, hold(t, n.e, n.ids[0], seat))
		if refunded := n.read(id).Ledger.Refunded; promised != 40_00-chargeback || refunded != promised {
			t.Errorf("after a chargeback of %d, %d was for resale, and %d is refunded", chargeback, promised, refunded)
		}
	}
}

func TestVenueCountsABookingOnce(t *testing.T) {
	n := newThreeNights(t, nil)
	n.sell(engine.HoldRequest{Package: "season"}, "A-1")
	n.move(n.sell(engine.HoldRequest{}, "A-2", "A-3"), 2, 140_00, "A-2", "B-2")
	for _, by := range []report.By{report.ByCategory, report.ByDay, report.ByVoucher, report.ByTax} {
		r := n.report(by)
		sum := 0
		for _, item := range r.Items {
			sum += item.Bookings
		}
		if r.Total.Bookings != 2 || sum != 2 {
			t.Errorf("by %s, the venue has %d bookings, and its items %d", by, r.Total.Bookings, sum)
		}
	}
	later := must(boxoffice.Of(n.e).Reports().Venue(t.Context(), report.VenueQuery{VenueID: "house", From: "2099-06-02", By: report.ByEvent}))(t)
	if later.Total.Bookings != 2 || later.Items[0].Bookings != 1 || later.Items[1].Bookings != 2 {
		t.Errorf("the last two nights have %+v", later)
	}
}

func TestMoveWithinANightThatIsOverOverridesNothing(t *testing.T) {
	n := newThreeNights(t, nil)
	id := n.sell(engine.HoldRequest{}, "A-1")
	n.clock.Advance(33 * 24 * time.Hour)
	if b := must(n.e.MoveBooking(t.Context(), engine.MoveRequest{BookingID: id, EventID: n.ids[0], Seats: map[string]string{"A-1": "A-2"}}))(t); len(b.Warnings) > 0 {
		t.Errorf("the warnings are %+v", b.Warnings)
	}
}

func TestTicketOnAFreeNightShowsTheFeeOfItsSale(t *testing.T) {
	n := newThreeNights(t, func(_ int, s *engine.EventSpec) {
		s.Fees = map[string]pricing.Fee{"service": {Per: pricing.PerTicket, Amount: new(euros(1_00))}}
	})
	free := engine.EventSpec{VenueID: "house", EventDate: "2099-06-04", ChartID: "house", Series: "run"}
	n.ids = append(n.ids, must(n.e.CreateEvent(t.Context(), free))(t).EventID)
	id := n.sell(engine.HoldRequest{}, "A-1")
	if price := n.move(id, 3, 1_00).Tickets[0].Price; price == nil || *price != euros(1_00) {
		t.Errorf("the ticket costs %v", price)
	}
	n.move(id, 3, 1_00, "A-1", "B-1")
	n.move(id, 0, 101_00, "B-1", "A-1")
}

func TestPackageKeepsItsSavingWhenItsFirstPlaceLosesItsPrice(t *testing.T) {
	n := newThreeNights(t, nil)
	id := n.sell(engine.HoldRequest{Package: "season"}, "A-1")
	n.move(id, 1, 180_00, n.read(id).Tickets[0].TicketID, "A-2")
	mustChange(t, n.e, n.ids[0], func(s *engine.EventSpec) { s.Prices["stalls"] = euros(0) })
	n.move(id, 1, 144_00, "A-2", "B-2") // 60.00 of 100.00 is 24.00 of 40.00
}

// TestConcurrentMovesGrantAVoucherOnce plans a move on one night, and commits it after a move on another night.
func TestConcurrentMovesGrantAVoucherOnce(t *testing.T) {
	n := newThreeNights(t, func(_ int, s *engine.EventSpec) {
		s.Prices = categoryPrices{"stalls": euros(40_00), "circle": euros(10_00)}
	})
	id := n.sell(engine.HoldRequest{Voucher: "GIFT-CARD"}, "B-1", "B-2") // 30.00 of the voucher are left
	n.move(id, 1, 0, "B-2", "B-2")

	first := refOf(t, n.e, n.ids[0])
	move := &bookings.Change{Action: shardoffice.ActionExchange, Booking: 1, Seats: map[string]string{"B-1": "A-1"}}
	var plan *bookings.PlannedChange
	noError(t, txn.WithNights(t.Context(), first, 1, nil, func(v txn.View) (err error) {
		plan, err = bookings.PlanChange(v, move, inventory.Key{})
		return err
	}))
	n.move(id, 1, 0, "B-2", "A-2")
	res, err := n.e.Parts().Replicas.Commit(t.Context(), first.Group, plan.Command)
	if err := cmp.Or(err, res.Err); !errors.Is(err, engine.ErrBookingChanged) {
		t.Fatalf("the outdated move: %v", err)
	}
	n.move(id, 0, 30_00, "B-1", "A-1")
}

func TestChargebackLowersTheResalesOfSeveralNightsOnce(t *testing.T) {
	n := newThreeNights(t, withTaxedFees)
	id := n.sellAtTill(engine.HoldRequest{Package: "season"}, "card", "A-1")
	must(n.e.GiveBack(t.Context(), engine.ResaleRequest{BookingID: id}))(t)
	n.loseDispute(id, 70_00)
	l := n.read(id).Ledger
	for i, want := range []int64{0, 52_38, 61_19} {
		if got := l.OfEvent(n.ids[i]).ForResale; got != want {
			t.Errorf("night %d has %d for resale, want %d", i, got, want)
		}
	}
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
