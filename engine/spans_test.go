package engine_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// inn is a series with a night each day from 2030-01-02. Rooms 101 to 103 are doubles for 100.00, and room 101 is the best. Room 201
// is a suite for 200.00, and the area "dorm" has four beds for 30.00. Each booking has a cleaning fee of 5.00.
type inn struct {
	*engine.Engine
	t     *testing.T
	clock *enginetest.Clock
	ids   []string
}

func innChart() *chart.Chart {
	room := func(id, category string, x float64) chart.Seat {
		return chart.Seat{SeatID: id, Number: id, Category: category, X: &x, Y: new(0.0)}
	}
	return &chart.Chart{
		Name:        "Inn",
		Categories:  []chart.Category{{Name: "double"}, {Name: "suite"}, {Name: "bed"}},
		FocalPoints: []chart.Point{{}},
		Areas:       []chart.Area{{AreaID: "dorm", Name: "Dormitory", Capacity: 4, Category: "bed"}},
		Sections: []chart.Section{{Name: "House", Rows: []chart.Row{{Name: "1", Seats: []chart.Seat{
			room("101", "double", 1), room("102", "double", 2), room("103", "double", 3), room("201", "suite", 4),
		}}}}},
	}
}

// openInn opens an inn. change may alter the settings of each night.
func openInn(t *testing.T, nights int, change func(night int, s *engine.EventSpec)) *inn {
	return openInnWith(t, engine.Config{Clock: enginetest.NewClock(firstNight)}, nights, change)
}

// openInnWith is openInn with a configuration, whose clock must be an *enginetest.Clock.
func openInnWith(t *testing.T, cfg engine.Config, nights int, change func(night int, s *engine.EventSpec)) *inn {
	n := &inn{t: t, clock: cfg.Clock.(*enginetest.Clock)}
	n.Engine, _ = open(t, cfg)
	putChart(t, n.Engine, "inn", innChart())
	for night := range nights {
		s := engine.EventSpec{
			VenueID: "inn", ChartID: "inn", Series: "inn", AllowGuessable: true, EventDate: firstNight.AddDate(0, 0, 1+night).Format(time.DateOnly),
			Prices: categoryPrices{"double": euros(100_00), "suite": euros(200_00), "bed": euros(30_00)},
		}
		s.Fees = map[string]engine.Fee{"cleaning": {Per: engine.PerBooking, Amount: new(euros(5_00))}}
		if change != nil {
			change(night, &s)
		}
		n.ids = append(n.ids, must(n.CreateEvent(t.Context(), s))(t).EventID)
	}
	return n
}

// stay asks for some rooms from night first through night last; without rooms, for the best double.
func (n *inn) stay(first, last int, rooms ...string) engine.HoldRequest {
	r := engine.HoldRequest{EventID: n.ids[first], Through: n.ids[last], SeatIDs: rooms, HolderID: "ada"}
	if len(rooms) == 0 {
		r.Best = &engine.BestRequest{Quantity: 1, Category: "double"}
	}
	return r
}

func (n *inn) quote(r engine.HoldRequest) (engine.Quote, error) {
	return n.Quote(n.t.Context(), engine.QuoteRequest{
		EventID: r.EventID, Through: r.Through, SeatIDs: r.SeatIDs, Areas: r.Areas, Best: r.Best, Voucher: r.Voucher, ChannelKey: r.ChannelKey,
	})
}

// take holds a stay, and checks that its quote, the response and the hold as it is read agree on the rooms and the amount.
func (n *inn) take(r engine.HoldRequest, want int64) engine.Hold {
	n.t.Helper()
	q := must(n.quote(r))(n.t)
	h := claim(n.t, n.Engine, r)
	for _, got := range []engine.Hold{h, readHold(n.t, n.Engine, h.HoldID)} {
		if got.Amount != euros(want) || q.Amount != got.Amount || !reflect.DeepEqual(got.Price(), q.Price) {
			n.t.Errorf("the stay costs %v, want %d\n hold %+v\nquote %+v", got.Amount, want, got.Price(), q.Price)
		}
		if got.Through != r.Through || q.Through != r.Through || !slices.Equal(got.SeatIDs, q.SeatIDs) {
			n.t.Errorf("the hold has %v through %s, and the quote %v through %s", got.SeatIDs, got.Through, q.SeatIDs, q.Through)
		}
	}
	return h
}

func (n *inn) same(what string, got, want any) {
	n.t.Helper()
	if fmt.Sprint(got) != fmt.Sprint(want) {
		n.t.Errorf("%s: %v, want %v", what, got, want)
	}
}

// inTheWay checks that a stay is refused because of some nights.
func (n *inn) inTheWay(r engine.HoldRequest, nights ...int) {
	n.t.Helper()
	var want []string
	for _, night := range nights {
		want = append(want, n.ids[night])
	}
	span, ok := errors.AsType[*engine.SpanUnavailableError](refused(n.t, n.Engine, r, engine.ErrSeatsUnavailable))
	if !ok || !slices.Equal(span.EventIDs, want) || !slices.Contains(want, span.Cause.EventID) {
		n.t.Errorf("the refusal is %v, want one because of %v", span, want)
	}
}

func dearThirdNight(night int, s *engine.EventSpec) {
	if night == 2 {
		s.Prices["double"] = euros(140_00)
	}
}

func TestSpanHasOneFeeAndOnePass(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, dearThirdNight)
	b := book(t, n.Engine, n.take(n.stay(0, 2, "101"), 345_00))
	b = must(n.BookingByID(t.Context(), b.BookingID))(t)
	n.same("the booking", []any{b.Through, len(b.Items), *b.Amount}, []any{n.ids[2], 3, euros(345_00)})
	passes := must(boxoffice.Of(n.Engine).Passes(t.Context(), b.BookingID))(t)
	if len(passes) != 1 || !slices.Equal(passes[0].EventIDs, n.ids[:3]) {
		t.Errorf("the passes are %+v, want one for three nights", passes)
	}

	beds := engine.HoldRequest{EventID: n.ids[1], Through: n.ids[3], Areas: []engine.AreaRequest{{AreaID: "dorm", Quantity: 2}}}
	b = book(t, n.Engine, n.take(beds, 185_00))
	n.same("the passes for two beds", len(must(boxoffice.Of(n.Engine).Passes(t.Context(), b.BookingID))(t)), 2)
	n.same("one night", book(t, n.Engine, n.take(n.stay(3, 3), 105_00)).Through, n.ids[3])

	var items engine.HoldRequest
	for _, id := range n.ids[:3] {
		items.Items = append(items.Items, engine.ItemRequest{EventID: id, SeatIDs: []string{"103"}})
	}
	n.same("the same nights as items", claim(t, n.Engine, items).Amount, euros(355_00))
}

func TestSpanCountsVouchersAndPercentageFeesOnce(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, func(night int, s *engine.EventSpec) {
		dearThirdNight(night, s)
		s.Fees["service"] = engine.Fee{Per: engine.PerBooking, Percent: 10_00}
		s.Vouchers = map[string]engine.Voucher{"GIFT": {Amount: new(euros(150_00))}, "HALF": {Percent: 50_00}, "ALL": {Amount: new(euros(900_00))}}
	})
	anyRoom := n.stay(0, 2)
	anyRoom.Best.Category = "" // the price is unknown until this node has searched
	for voucher, discounted := range map[string]int64{"": 340_00, "GIFT": 190_00, "HALF": 170_00, "ALL": 0} {
		for _, r := range []engine.HoldRequest{n.stay(0, 2, "102"), n.stay(0, 2), anyRoom} {
			r.Voucher = voucher
			want := discounted + discounted/10 + 5_00
			b := book(t, n.Engine, n.take(r, want))
			b = must(n.CancelBooking(t.Context(), engine.CancelRequest{BookingID: b.BookingID}))(t)
			n.same("the amount of the cancelled booking", b.Amount, new(euros(want)))
		}
	}

	two := n.stay(0, 2, "101", "102")
	two.Voucher = "GIFT"
	h := n.take(two, 588_00)
	h = must(n.ChangeHold(t.Context(), engine.HoldChange{HoldID: h.HoldID, SeatIDs: &[]string{"101"}}))(t)
	n.same("one room less", []any{h.Amount, h.Through, len(h.Items)}, []any{euros(214_00), n.ids[2], 3})
	h = must(n.ChangeHold(t.Context(), engine.HoldChange{HoldID: h.HoldID, Best: &engine.BestRequest{Quantity: 1, Category: "suite"}}))(t)
	n.same("a suite more", []any{h.Amount, h.Items[2].SeatIDs}, []any{euros(874_00), "[101 201]"})
}

func TestSpanRefusalNamesTheNightsInTheWay(t *testing.T) {
	t.Parallel()
	n := openInn(t, 5, nil)
	n.take(n.stay(1, 1, "101", "103"), 205_00)
	n.take(n.stay(2, 2, "103"), 105_00)
	n.take(n.stay(3, 3, "102"), 105_00)
	n.inTheWay(n.stay(0, 4, "103"), 1, 2)
	n.inTheWay(n.stay(0, 4), 1, 3) // each night has a double, but not the same one
	_, err := n.quote(n.stay(0, 4))
	if span, ok := errors.AsType[*engine.SpanUnavailableError](err); !ok || len(span.EventIDs) != 2 {
		t.Errorf("the quote's refusal is %v, want that of the claim", err)
	}

	n.take(n.stay(4, 4, "101", "102", "103"), 305_00)
	n.inTheWay(n.stay(0, 4), 4)
	beds := engine.HoldRequest{EventID: n.ids[2], Through: n.ids[3], Areas: []engine.AreaRequest{{AreaID: "dorm", Quantity: 3}}}
	n.take(beds, 185_00)
	beds.EventID = n.ids[0]
	n.inTheWay(beds, 2, 3)
	n.same("the free rooms of the first night", readCounts(t, n.Engine, n.ids[0]).Seats.Available, 4)
}

func TestBestKeepsLongGapsWhole(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(int, *engine.EventSpec){
		"the log searches": nil,
		"the node searches": func(_ int, s *engine.EventSpec) {
			s.Fees["cleaning"] = engine.Fee{Per: engine.PerBooking, Amount: new(euros(5_00)), SkipFree: true}
			s.SeatPrices = map[string]engine.SeatPrice{"201": {Money: euros(250_00)}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			n := openInn(t, 6, change)
			n.take(n.stay(0, 0, "102", "103"), 205_00)
			n.take(n.stay(3, 3, "103"), 105_00)
			near := n.stay(1, 2)
			near.Best.Near = "101"
			n.same("near a room", must(n.quote(near))(t).SeatIDs, "[101]")
			n.same("taken on both sides", n.take(n.stay(1, 2), 205_00).SeatIDs, "[103]")
			n.same("taken before", n.take(n.stay(1, 1), 105_00).SeatIDs, "[102]")
			n.same("the whole series", n.take(n.stay(0, 5), 605_00).SeatIDs, "[101]")
		})
	}
}

func TestSpanIsCheckedAgainstItsSeries(t *testing.T) {
	t.Parallel()
	n := openInn(t, engine.MaxSpan+1, func(night int, s *engine.EventSpec) { s.Unpublished = night == 5 })
	other := must(n.CreateEvent(t.Context(), engine.EventSpec{VenueID: "annex", ChartID: "inn", EventDate: "2030-01-03"}))(t).EventID
	for what, ends := range map[string][2]string{
		"backwards": {n.ids[2], n.ids[1]}, "too long": {n.ids[0], n.ids[engine.MaxSpan]}, "another series": {n.ids[0], other}, "no series": {other, other},
	} {
		_, err := n.Hold(t.Context(), engine.HoldRequest{EventID: ends[0], Through: ends[1], SeatIDs: []string{"101"}, HolderID: "ada"})
		wantInvalid(t, what, err, "through")
	}
	longest := book(t, n.Engine, n.take(n.stay(1, engine.MaxSpan, "101"), 6405_00))
	longest = must(n.CancelBooking(t.Context(), engine.CancelRequest{BookingID: longest.BookingID}))(t)
	n.same("the longest stay", longest.Amount, new(euros(6405_00)))

	_, err := n.Hold(asBuyer(t, "ada"), n.stay(4, 6, "102"))
	wantErr(t, "over an unpublished night", err, engine.ErrNotOnSale, engine.OutcomeNotApplied)
	ends := &access.Identity{Role: access.Shop, Name: "desk", Events: []string{n.ids[0], n.ids[2]}}
	_, err = n.Hold(engine.WithCaller(t.Context(), engine.Caller{Identity: ends}), n.stay(0, 2, "102"))
	wantErr(t, "over a night outside of the scope", err, access.ErrForbidden, engine.OutcomeNotApplied)
}

func TestSpanIsNotSoldAfterItsFirstNightButIsReplayed(t *testing.T) {
	t.Parallel()
	n := openInn(t, 3, nil)
	n.clock.Advance(24 * time.Hour)
	r := n.stay(0, 2)
	r.IdempotencyKey = "once"
	first := must(n.Hold(t.Context(), r))(t)
	n.clock.Advance(13 * time.Hour)
	n.take(n.stay(1, 2), 205_00)

	again := must(n.Hold(t.Context(), r))(t)
	n.same("the retry", []any{again.HoldID, again.Through, again.Amount}, []any{first.HoldID, n.ids[2], first.Amount})
	r.Through = n.ids[1]
	refused(t, n.Engine, r, engine.ErrIdempotencyMismatch)
	over, _ := errors.AsType[*engine.SaleOverError](refused(t, n.Engine, n.stay(0, 2), engine.ErrSaleOver))
	n.same("the night that is over", over.EventID, n.ids[0])
}

func TestSpansInABatchAreAsAlone(t *testing.T) {
	t.Parallel()
	gift := func(_ int, s *engine.EventSpec) {
		s.Vouchers = map[string]engine.Voucher{"GIFT": {Amount: new(euros(150_00))}}
	}
	alone, batched := openInn(t, 6, gift), openInn(t, 6, gift)
	withGift := alone.stay(4, 5, "201")
	withGift.Voucher = "GIFT"
	keyed := alone.stay(3, 3, "103")
	keyed.IdempotencyKey = "once"
	keyed.Accept = engine.AcceptSubstitute
	rounds := [][]engine.HoldRequest{
		{alone.stay(0, 0, "102", "103"), keyed, withGift, alone.stay(2, 1)},
		{alone.stay(1, 2), keyed, alone.stay(0, 3, "201", "404")},
		{alone.stay(1, 1), alone.stay(0, 4, "103")},
	}
	describe := func(h *engine.Hold, err error) string {
		if err != nil {
			return fmt.Sprintf("%T %[1]v", err)
		}
		return fmt.Sprint(h.SeatIDs, h.Through, h.Amount, h.Price(), h.Items)
	}
	for _, round := range rounds {
		for i, got := range batched.HoldMany(t.Context(), round) {
			want, err := alone.Hold(t.Context(), round[i])
			alone.same(fmt.Sprintf("%+v", round[i]), describe(got.Hold, got.Err), describe(&want, err))
		}
	}
	must(batched.Hold(t.Context(), keyed))(t) // both paths give a request the same fingerprint
}
