package engine_test

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/core/catalog"
	"github.com/usherhq/usher/engine/pricing"
	"github.com/usherhq/usher/engine/tax"
	"github.com/usherhq/usher/shard"
)

// packageRun is a series on houseChart, with a night every 60 days from 2030-01-02, and the package "all". Its stalls and pit cost
// 500.00, or 100.00 for a child. The circle is not sold as a package.
type packageRun struct {
	*engine.Engine
	t     *testing.T
	clock *enginetest.Clock
	ids   []string
	spec  engine.PackageSpec
}

type categoryPrices = map[string]engine.Money

func openPackageRun(t *testing.T, cfg engine.Config, nights int, change func(*engine.EventSpec)) *packageRun {
	r := &packageRun{t: t, clock: enginetest.NewClock(firstNight)}
	specs := make([]engine.EventSpec, nights)
	for i := range specs {
		specs[i] = engine.EventSpec{
			Series: "league", AllowGuessable: true, EventDate: firstNight.AddDate(0, 0, 1+60*i).Format(time.DateOnly), ShowTime: "12:00",
			Prices: categoryPrices{"stalls": euros(200_00), "circle": euros(230_00)},
		}
		specs[i].TicketTypes = map[string]categoryPrices{"child": {"stalls": euros(50_00)}}
		if change != nil {
			change(&specs[i])
		}
	}
	cfg.Clock = r.clock
	r.Engine, r.ids = openHouse(t, cfg, specs...)
	r.spec = engine.PackageSpec{EventIDs: r.ids, Prices: categoryPrices{"stalls": euros(500_00)}, TicketTypes: map[string]categoryPrices{"child": {"stalls": euros(100_00)}}}
	noError(t, r.put("all", r.spec))
	return r
}

func (r *packageRun) put(name string, spec engine.PackageSpec) error {
	return errOf(r.PutPackage(r.t.Context(), engine.PackageChange{EventID: r.ids[0], Name: name, PackageSpec: spec}))
}

func (r *packageRun) request(seats ...string) engine.HoldRequest {
	return engine.HoldRequest{EventID: r.ids[0], Package: "all", SeatIDs: seats, HolderID: "ada"}
}

// take holds a package, and checks the amount of its quote, of the response, and of the hold as it is read.
func (r *packageRun) take(req engine.HoldRequest, want int64) engine.Hold {
	r.t.Helper()
	q := must(r.Quote(r.t.Context(), engine.QuoteRequest{
		EventID: req.EventID, Package: req.Package, SeatIDs: req.SeatIDs, Areas: req.Areas, Best: req.Best, Tickets: req.Tickets, Voucher: req.Voucher,
		ChannelKey: req.ChannelKey, Channels: req.Channels, AtCounter: req.AtCounter, WaiveFees: req.WaiveFees, AdmissionToken: req.AdmissionToken,
	}))(r.t)
	h := claim(r.t, r.Engine, req)
	for _, got := range []engine.Hold{h, readHold(r.t, r.Engine, h.HoldID)} {
		if got.Amount != euros(want) || q.Amount != got.Amount || got.Package != req.Package || !reflect.DeepEqual(got.Price(), q.Price) {
			r.t.Errorf("%q costs %v, want %d\n hold %+v\nquote %+v", got.Package, got.Amount, want, got.Price(), q.Price)
		}
	}
	return h
}

func (r *packageRun) patch(night int, change func(*engine.EventSpec)) error {
	return errOf(r.ChangeEvent(r.t.Context(), engine.EventChange{EventID: r.ids[night], Change: func(s *engine.EventSpec) error { change(s); return nil }}))
}

func (r *packageRun) listed() []engine.Package {
	return must(r.Packages(r.t.Context(), r.ids[0]))(r.t).Items
}

func (r *packageRun) seatMap(key string) *engine.SeatMap {
	return must(r.PackageSeats(r.t.Context(), engine.PackageSeatsQuery{EventID: r.ids[0], Name: "all", ChannelKey: key}))(r.t)
}

func (r *packageRun) same(what string, got, want any) {
	r.t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		r.t.Errorf("%s: %v, want %v", what, got, want)
	}
}

func TestPackageTakesAllNightsOrNone(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 3, nil)
	noError(t, r.put("spring", engine.PackageSpec{EventIDs: r.ids[1:], Prices: categoryPrices{"stalls": euros(301), "circle": euros(301)}}))
	before := r.seatMap("")
	spring := r.request("A-1")
	spring.Package = "spring"
	spring.Areas = []engine.AreaRequest{{AreaID: "pit", Quantity: 2}}
	book(t, r.Engine, r.take(spring, 903))
	refused(t, r.Engine, r.request("A-1", "A-2"), engine.ErrSeatsUnavailable)
	refused(t, r.Engine, r.request("B-1"), engine.ErrNotInPackage)
	m := r.seatMap("")
	r.same("the map", []any{m.Status(0), m.Status(1), m.Status(10), m.Areas[0].Free, m.Version > before.Version}, "[booked available blocked 18 true]")

	// The log searches in a category that is sold, and the engine among all of them.
	for _, category := range []string{"stalls", ""} {
		best := r.request()
		best.Best = &engine.BestRequest{Quantity: 2, Category: category, Near: "C-1"}
		best.Tickets = []engine.TicketRequest{{Type: "child"}}
		h := r.take(best, 600_00)
		r.same("the last night's seats", h.Items[2].SeatIDs, h.SeatIDs)
	}
	batched := r.HoldMany(t.Context(), []engine.HoldRequest{r.request("A-10")})[0]
	r.same("a batched claim", must(batched.Hold, batched.Err)(t).Amount, euros(500_00))
}

func TestConcurrentSearchesForAPackageAllWin(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 2, nil)
	best := r.request()
	best.Best = &engine.BestRequest{Quantity: 1}
	for _, result := range r.HoldMany(t.Context(), slices.Repeat([]engine.HoldRequest{best}, 10)) {
		noError(t, result.Err)
	}
}

func withPackageFees(s *engine.EventSpec) {
	s.AllowGuessable = true
	s.Fees = map[string]engine.Fee{
		"order": {Per: engine.PerBooking, Amount: new(euros(2_00)), Only: "online"}, "card": {Per: engine.PerBooking, Percent: 1_00},
		"levy": {Per: engine.PerTicket, Amount: new(euros(10))},
	}
	s.Vouchers = map[string]engine.Voucher{"HUNDRED": {Amount: new(euros(100_00))}, "HALF": {Percent: 50_00}}
}

func TestPackagePrices(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 3, withPackageFees)
	r.same("the offer", r.listed()[0].Offers[0], engine.PackageOffer{Category: "stalls", Price: euros(500_00), FirstPrice: euros(507_30), PerOrder: euros(7_00)})
	var holds []engine.Hold
	for want, req := range map[int64]engine.HoldRequest{
		507_30: {}, 406_30: {Voucher: "hundred"}, 254_80: {Voucher: "half"}, 505_00: {AtCounter: true, WaiveFees: []string{"levy"}},
	} {
		req.EventID = r.ids[1]
		req.Package = "all"
		req.Areas = []engine.AreaRequest{{AreaID: "pit", Quantity: 1}}
		holds = append(holds, r.take(req, want))
	}
	noError(t, r.patch(2, func(s *engine.EventSpec) { s.Vouchers["HALF"] = engine.Voucher{Percent: 5_00} }))
	half := r.request("A-1")
	half.Voucher = "half"
	refused(t, r.Engine, half, engine.ErrUnknownVoucher)

	r.spec.Prices["stalls"] = euros(600_00)
	noError(t, r.put("all", r.spec))
	noError(t, r.patch(1, func(s *engine.EventSpec) { s.Taxes = tax.Rates{"VAT": {Percent: tax.MaxPercent / 10}} }))
	holds = append(holds, r.take(r.request("A-1"), 608_30+20_01))
	noError(t, r.DeletePackage(t.Context(), engine.PackageID{EventID: r.ids[2], Name: "all"}))
	refused(t, r.Engine, r.request("A-2"), engine.ErrUnknownPackage)
	for _, h := range holds {
		r.same("the amount after the package is gone", readHold(t, r.Engine, h.HoldID).Amount, h.Amount)
	}
}

func TestPackageInMidSeason(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{Dir: t.TempDir()}, 6, nil) // the first two shares are 83.34, the others 83.33
	must(r.CancelEvent(t.Context(), engine.EventCancellation{EventID: r.ids[3], Reason: "frost"}))(t)
	noError(t, r.DeleteEvent(t.Context(), engine.EventDeletion{EventID: r.ids[4]}))
	noError(t, r.patch(1, func(s *engine.EventSpec) { s.EventDate = "2031-01-01" }))
	r.clock.Advance(24*time.Hour - time.Minute)
	first := keyed(r.request("A-1"))
	h := r.take(first, 333_34)
	book(t, r.Engine, h)

	r.clock.Advance(time.Minute)
	r.same("a retry after the first night has begun", claim(t, r.Engine, first).HoldID, h.HoldID)
	first.SeatIDs = []string{"A-2"}
	refused(t, r.Engine, first, engine.ErrIdempotencyMismatch)

	r.evictFirst()
	r.spec.DisplayName = "The rest"
	noError(t, r.put("all", r.spec))
	r.Parts().Catalog.Forget()
	r.same("the first night to come", r.take(r.request("A-2"), 250_00).EventID, r.ids[2])
	r.same("loaded, and evicted", []bool{r.Parts().Catalog.Cached(r.ids[0]) != nil, r.IsArchived(r.ids[0])}, "[false true]")
	r.clock.Advance(300 * 24 * time.Hour)
	book(t, r.Engine, r.take(r.request("A-3"), 83_33))
	r.clock.Advance(300 * 24 * time.Hour)
	refused(t, r.Engine, r.request("A-4"), engine.ErrNotOnSale)
	r.same("the status", r.listed()[0].Status, engine.PackageEnded)
}

func (r *packageRun) evictFirst() {
	r.clock.Advance(5 * 24 * time.Hour)
	r.clock.Advance(32 * 24 * time.Hour)
	eventually(r.t, "the first night is evicted", func() bool { return r.IsArchived(r.ids[0]) })
}

func TestPackageIsNeverPricedFromTwoDefinitions(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 3, nil)
	half := must(r.Parts().Catalog.Season(t.Context(), r.ids[0]))(t)
	half.Listings = slices.Clone(half.Listings)
	half.Listings[1] = &catalog.Listing{Listed: half.Listings[1].Listed, Cancelled: true} // so that it is not written, as after a crash
	r.spec.Prices["stalls"] = euros(900_00)
	noError(t, r.Parts().Events.PutPackage(t.Context(), half, "all", r.spec))
	refused(t, r.Engine, r.request("A-1"), engine.ErrNotOnSale)
	r.same("the status", r.listed()[0].Status, engine.PackageIncomplete)
	noError(t, r.put("all", r.spec))
	r.take(r.request("A-1"), 900_00)
}

func TestPackageWithANightOnAnotherChart(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 2, nil)
	c := houseChart()
	row := &c.Sections[0].Rows[0]
	row.Seats = row.Seats[1:]
	c.Areas = nil
	c.Categories[0] = chart.Category{Name: "front"}
	for i := range row.Seats {
		row.Seats[i].Category = "front"
	}
	row.Seats[0].Category = "circle"
	putChart(t, r.Engine, "cup", c)
	must(r.ChangeChart(t.Context(), engine.ChartChange{EventID: r.ids[1], ChartID: "cup", RenamedCategories: map[string]string{"stalls": "front"}}))(t)
	hold(t, r.Engine, r.ids[1], "A-3")
	refused(t, r.Engine, r.request("A-1"), engine.ErrNotInPackage)
	refused(t, r.Engine, r.request("A-2"), engine.ErrNotInPackage)
	best := r.request()
	best.Best = &engine.BestRequest{Quantity: 1, Near: "A-1", Category: "stalls"}
	r.same("the best seat", r.take(best, 500_00).Items[1].SeatIDs, "[A-4]")
	r.same("the pit and the offer", []any{r.seatMap("").Areas[0].Free, r.listed()[0].Offers[0].Price.Amount}, "[0 50000]")
}

func TestPackageFollowsTheRulesOfItsNights(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 2, func(s *engine.EventSpec) {
		s.WaitingRoom = waitingRoom(nil)
		s.Limits = &engine.Limits{PerHolder: 2}
		s.TicketRules = map[string]engine.TicketRule{"child": {}}
		s.Channels = map[string]engine.Channel{"season": {Key: "season-stock", SeatIDs: []string{"A-1", "A-2"}}}
	})
	req := r.request("A-1")
	refused(t, r.Engine, req, engine.ErrAdmissionRequired)
	req.AdmissionToken = admittedTo(t, r.Engine, r.ids[1], "ada").AdmissionToken
	refused(t, r.Engine, req, engine.ErrSeatsUnavailable)
	r.same("A-1 without and with the key", []any{r.seatMap("").Status(0), r.seatMap("season-stock").Status(0)}, "[booked available]")
	req.ChannelKey = "season-stock"
	req.Tickets = []engine.TicketRequest{{Type: "child", SeatID: "A-1"}}
	refused(t, r.Engine, req, engine.ErrTicketsMissing)
	req.Tickets = nil
	change := engine.HoldChange{HoldID: r.take(req, 500_00).HoldID, SeatIDs: &[]string{"A-2"}, ChannelKey: req.ChannelKey}
	wantRefusal(t, "a change without the admission", errOf(r.ChangeHold(t.Context(), change)), engine.ErrAdmissionRequired)
	change.AdmissionToken = req.AdmissionToken
	must(r.ChangeHold(t.Context(), change))(t)
	req.SeatIDs = nil
	req.Best = &engine.BestRequest{Quantity: 1, Near: "A-1"}
	req.ChannelKey = ""
	req.Channels = []string{"season"}
	r.same("the best seat of a member", r.take(req, 500_00).SeatIDs, "[A-1]")
	refused(t, r.Engine, req, engine.ErrLimitExceeded)

	oneNight := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: access.Buyer, Holder: "ada", Events: r.ids[:1]}})
	wantRefusal(t, "a token for one night", errOf(r.Hold(oneNight, req)), engine.ErrForbidden)
	noError(t, r.patch(1, func(s *engine.EventSpec) { s.Unpublished = true }))
	r.same("packages for a buyer and for staff", []int{len(must(r.Packages(oneNight, r.ids[0]))(t).Items), len(r.listed())}, "[0 1]")
}

func TestPackageHasTheCheckoutOfItsFirstNight(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 2, nil)
	askForEmail := func(s *engine.EventSpec) { s.Checkout = &engine.Checkout{Email: engine.Required} }
	buyer := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: access.Buyer, Holder: "ada"}})
	buy := func(req engine.HoldRequest) error {
		return errOf(r.Book(buyer, bookRequest(claim(t, r.Engine, req), "")))
	}
	noError(t, r.patch(1, askForEmail))
	noError(t, buy(r.request("A-1")))
	wantInvalid(t, "both nights without the package", buy(engine.HoldRequest{Items: items(r.ids, "A-2"), HolderID: "ada"}), "email")
	noError(t, r.patch(0, askForEmail))
	wantInvalid(t, "the package", buy(r.request("A-3")), "email")
}

func TestChangePackageHold(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 3, withPackageFees)
	req := r.request("A-1", "A-2")
	req.TTL = 10 * 24 * time.Hour
	h := r.take(req, 1012_60)
	change := func(c engine.HoldChange, seats string, amount int64) {
		t.Helper()
		c.FencingToken = h.FencingToken
		c.IdempotencyKey = h.HoldID
		c.HoldID = h.HoldID
		next := must(r.ChangeHold(t.Context(), c))(t)
		r.same("the new hold", []any{next.Items[1].SeatIDs, next.Amount.Amount, next.ExpiresAt}, []any{seats, amount, h.ExpiresAt})
		r.same("the old hold, and a retry", []string{readHold(t, r.Engine, h.HoldID).ReplacedBy, must(r.ChangeHold(t.Context(), c))(t).HoldID}, []string{next.HoldID, next.HoldID})
		h = next
	}
	hold(t, r.Engine, r.ids[2], "A-3")
	_, err := r.ChangeHold(t.Context(), engine.HoldChange{HoldID: h.HoldID, SeatIDs: &[]string{"A-3"}})
	if taken, ok := errors.AsType[*engine.SeatsUnavailableError](err); !ok || taken.EventID != r.ids[2] || readCounts(t, r.Engine, r.ids[0]).Seats.Held != 2 {
		t.Fatalf("a seat that is taken on the last night: %v", err)
	}
	change(engine.HoldChange{SeatIDs: &[]string{"A-2", "A-4"}, Tickets: []engine.TicketRequest{{SeatID: "A-4", Type: "child"}}, Voucher: new("hundred")}, "[A-2 A-4]", 507_60)

	r.spec.Prices["stalls"] = euros(600_00)
	noError(t, r.put("all", r.spec))
	change(engine.HoldChange{SeatIDs: &[]string{"A-2"}}, "[A-2]", 406_30)
	wantRefusal(t, "after a rise", errOf(r.ChangeHold(t.Context(), engine.HoldChange{HoldID: h.HoldID, SeatIDs: &[]string{"A-1"}})), engine.ErrPricesChanged)

	r.clock.Advance(48 * time.Hour)
	change(engine.HoldChange{SeatIDs: &[]string{}, Best: &engine.BestRequest{Quantity: 1, Near: "A-9"}, Reprice: true}, "[A-9]", 305_20)
	r.same("the first night, and what the one before holds", []any{h.EventID, readCounts(t, r.Engine, r.ids[0]).Seats.Held}, []any{r.ids[1], 0})

	r.spec.EventIDs = r.ids[:2]
	noError(t, r.put("all", r.spec))
	wantRefusal(t, "with other nights", errOf(r.ChangeHold(t.Context(), engine.HoldChange{HoldID: h.HoldID, SeatIDs: &[]string{"A-8"}, Reprice: true})), engine.ErrNotChangeable)
}

func TestMoveOfAPackageTicket(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 3, withPackageFees)
	req := r.request("A-1")
	req.Voucher = "hundred"
	b := book(t, r.Engine, r.take(req, 406_30)) // the first night has 166.67 less 33.33, the levy, and 6.00 of fees per booking
	move := func(m engine.MoveRequest, night int, more int64) {
		t.Helper()
		net := must(r.BookingByID(t.Context(), b.BookingID))(t).Ledger.Net
		m.BookingID = b.BookingID
		m.EventIDs = r.ids[night : night+1]
		m.PaymentMethod = "sandbox"
		must(r.MoveBooking(t.Context(), m))(t)
		enginetest.Drain(t, r.Engine)
		r.same(fmt.Sprint("the difference for ", m.Seats, m.TicketTypes), must(r.BookingByID(t.Context(), b.BookingID))(t).Ledger.Net-net, more)
	}
	enginetest.Drain(t, r.Engine)
	move(engine.MoveRequest{Seats: map[string]string{"A-1": "A-2"}}, 0, 0)
	move(engine.MoveRequest{Seats: map[string]string{"A-2": "B-1"}}, 0, 30_00)
	move(engine.MoveRequest{Seats: map[string]string{"B-1": "A-1"}}, 0, -30_00)
	move(engine.MoveRequest{TicketTypes: map[string]string{"A-1": "child"}}, 0, 33_34-166_67)
	r.same("what the first night refunds", must(r.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID, EventIDs: r.ids[:1]}))(t).Ledger.Net, 406_30-133_44)

	// A ticket from another night keeps its discount, and the fees per booking stay.
	b = book(t, r.Engine, r.take(engine.HoldRequest{EventID: r.ids[0], SeatIDs: []string{"A-5"}, Voucher: "hundred"}, 103_10))
	enginetest.Drain(t, r.Engine)
	move(engine.MoveRequest{EventID: r.ids[1]}, 0, 0)
	move(engine.MoveRequest{Seats: map[string]string{"A-5": "B-5"}}, 1, 30_00)

	// A night of a package saves the same percentage on a cheaper one, and so is not free there.
	b = book(t, r.Engine, r.take(r.request("A-7"), 507_30))
	must(change(t, r.Engine, r.ids[2], func(s *engine.EventSpec) { s.Prices["stalls"] = euros(20_00) }))(t)
	move(engine.MoveRequest{EventID: r.ids[2], Seats: map[string]string{"A-7": "A-8"}}, 1, 16_67-166_67)
}

func TestLatePaymentOfAPackage(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 3, func(s *engine.EventSpec) {
		withPackageFees(s)
		s.Channels = map[string]engine.Channel{"season": {Key: "season-stock", SeatIDs: []string{"A-1"}}}
	})
	req := r.request("A-1")
	req.ChannelKey = "season-stock"
	req.Voucher = "hundred"
	ref, number, err := catalog.HoldID(r.take(req, 406_30).HoldID)(t.Context(), r.Parts().Catalog)
	noError(t, cmp.Or(err, r.DeletePackage(t.Context(), engine.PackageID{EventID: r.ids[0], Name: "all"})))
	r.clock.Advance(time.Hour)
	s := &shard.Settle{Word: shard.ReportCaptured}
	noError(t, r.ReserveAgain(t.Context(), ref, &shard.CheckoutInfo{Number: 1, State: shard.CheckoutLapsed, Hold: number}, s))
	again := readHold(t, r.Engine, ref.HoldID(s.Anew))
	r.same("the new hold", []any{again.Package, again.Amount.Amount}, "[all 40630]")
}

func TestInvalidPackages(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 2, nil)
	dollars := categoryPrices{"stalls": {Amount: 100, Currency: "USD"}}
	for field, change := range map[string]func(*engine.PackageSpec){
		"event_ids":                 func(p *engine.PackageSpec) { p.EventIDs = r.ids[:1] },
		"event_ids[0]":              func(p *engine.PackageSpec) { p.EventIDs = []string{"hall:2099-05-01:19:30", r.ids[0]} },
		"event_ids[1]":              func(p *engine.PackageSpec) { p.EventIDs = []string{r.ids[0], r.ids[0]} },
		"prices":                    func(p *engine.PackageSpec) { p.Prices = dollars },
		"prices.box":                func(p *engine.PackageSpec) { p.Prices = categoryPrices{"box": euros(1)} },
		"prices.stalls.amount":      func(p *engine.PackageSpec) { p.Prices = categoryPrices{"stalls": {Amount: 1001, Currency: "KWD"}} },
		"ticket_types.senior":       func(p *engine.PackageSpec) { p.TicketTypes = map[string]categoryPrices{"senior": p.Prices} },
		"ticket_types.child.circle": func(p *engine.PackageSpec) { p.TicketTypes = map[string]categoryPrices{"child": {"circle": euros(1)}} },
	} {
		spec := engine.PackageSpec{EventIDs: r.ids, Prices: r.spec.Prices}
		change(&spec)
		wantInvalid(t, field, r.put("all", spec), field)
	}
	wantInvalid(t, "a night in another currency", r.patch(0, func(s *engine.EventSpec) {
		s.Prices = dollars
		s.TicketTypes = nil
	}), "packages.all.prices.stalls.currency")
}

func TestVoucherOfASeries(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	r := openPackageRun(t, engine.Config{Dir: dir}, 3, func(s *engine.EventSpec) {
		s.Vouchers = map[string]engine.Voucher{"TWICE": {Percent: 10_00, Uses: 2, Scope: engine.ScopeSeries}}
	})
	for _, id := range r.ids {
		must(r.AddVouchers(t.Context(), engine.VoucherAddition{EventID: id, List: []pricing.CodedVoucher{{Code: "FOUR", Percent: 10_00, Tickets: 4, Scope: engine.ScopeSeries}}}))(t)
	}
	with := func(code, pkg string, night, places int) engine.HoldRequest {
		return engine.HoldRequest{EventID: r.ids[night], Package: pkg, Voucher: code, Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: places}}}
	}
	refused(t, r.Engine, with("FOUR", "all", 0, 2), engine.ErrVoucherTooSmall)
	h := r.take(with("FOUR", "all", 0, 1), 450_00)
	must(r.ChangeHold(t.Context(), engine.HoldChange{HoldID: h.HoldID, SeatIDs: &[]string{"A-1"}, Areas: &[]engine.AreaRequest{}}))(t)
	refused(t, r.Engine, with("FOUR", "", 2, 2), engine.ErrVoucherTooSmall)

	book(t, r.Engine, r.take(with("TWICE", "all", 0, 1), 450_00))
	single := book(t, r.Engine, r.take(with("TWICE", "", 0, 1), 180_00))
	refused(t, r.Engine, with("TWICE", "", 1, 1), engine.ErrVoucherUsedUp)
	r.evictFirst()
	refused(t, r.Engine, with("TWICE", "all", 1, 1), engine.ErrVoucherUsedUp)
	noError(t, enginetest.Snapshot(r.Engine))
	r.Engine = reopen(t, r.Engine, engine.Config{Dir: dir, Clock: r.clock})
	list := must(r.ListVouchers(t.Context(), engine.VoucherQuery{EventID: r.ids[2]}))(t).Items
	r.same("the list", []any{list[1].Scope, list[1].Used, list[0].Used, list[0].TicketsUsed}, "[series 0 2 4]")
	must(r.CancelBooking(t.Context(), engine.CancelRequest{BookingID: single.BookingID}))(t)
	r.take(with("TWICE", "", 1, 1), 180_00)
}
