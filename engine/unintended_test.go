package engine_test

import (
	"maps"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/invalid"
	"github.com/usherhq/usher/shard/boxoffice"
)

// renamedHouse is innChart with another section, and so with other ids.
func renamedHouse() *chart.Chart {
	c := innChart()
	c.Sections[0].Name = "Annex"
	for i := range c.Sections[0].Rows[0].Seats {
		c.Sections[0].Rows[0].Seats[i].SeatID += "a"
	}
	return c
}

func TestRenamedSectionFreesNothing(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, nil)
	ctx := t.Context()
	must(n.Block(ctx, engine.BlockRequest{EventID: n.ids[0], SeatIDs: []string{"101"}, Reason: "leak"}))(t)
	must(n.Block(ctx, engine.BlockRequest{EventID: n.ids[1], SeatIDs: []string{"101"}, Channel: "agency", ChannelKey: "the agency's key"}))(t)
	putChart(t, n.Engine, "inn", renamedHouse())

	for i, id := range n.ids {
		request := engine.EventCopy{EventID: id, Change: func(s *engine.EventSpec) error { toNight(5 + i)(s); return nil }}
		wantSubcode(t, "a copy", errOf(n.CopyEvent(ctx, request)), invalid.DropsSettings)
		request.Override = i == 0
		request.WithoutBlocks = i == 1
		hold(t, n.Engine, must(n.CopyEvent(ctx, request))(t).EventID, "101a")

		wantSubcode(t, "a move", errOf(n.ChangeChart(ctx, engine.ChartChange{EventID: id, ChartID: "inn"})), invalid.DropsSettings)
	}
	must(n.ChangeChart(ctx, engine.ChartChange{EventID: n.ids[0], ChartID: "inn", Renamed: map[string]string{"101": "101a"}}))(t)
	refused(t, n.Engine, engine.HoldRequest{EventID: n.ids[0], SeatIDs: []string{"101a"}}, engine.ErrSeatsUnavailable)
	must(n.ChangeChart(ctx, engine.ChartChange{EventID: n.ids[1], ChartID: "inn", Override: true}))(t)
	hold(t, n.Engine, n.ids[1], "101a")
}

func TestBlockThatOvertakesAMoveIsKept(t *testing.T) {
	t.Parallel()
	beds := []engine.AreaRequest{{AreaID: "dorm", Quantity: 3}}
	cases := map[string]struct {
		block engine.BlockRequest
		want  error
	}{
		"a blocked seat":    {engine.BlockRequest{SeatIDs: []string{"101"}}, boxoffice.ErrChartChanged},
		"an allotted seat":  {engine.BlockRequest{SeatIDs: []string{"101"}, Channel: "agency", ChannelKey: "the agency's key"}, boxoffice.ErrChartChanged},
		"too many places":   {engine.BlockRequest{Areas: beds}, boxoffice.ErrChartChanged},
		"places that fit":   {engine.BlockRequest{Areas: engine.Counts{"dorm": 2}.Areas()}, nil},
		"a seat that stays": {engine.BlockRequest{SeatIDs: []string{"102"}}, nil},
	}
	n := openInn(t, len(cases), nil)
	smaller := renamedHouse()
	smaller.Areas[0].Capacity = 2
	putChart(t, n.Engine, "inn", smaller)

	for night, name := range slices.Sorted(maps.Keys(cases)) {
		c := cases[name]
		c.block.EventID = n.ids[night]
		c.block.IdempotencyKey = newKey()
		move := engine.ChartChange{EventID: n.ids[night], ChartID: "inn", Renamed: map[string]string{"102": "102a"}}
		wantIs(t, name, n.ChangeChartOver(t.Context(), move, func() { must(n.Block(t.Context(), c.block))(t) }), c.want)
		n.same(name, len(must(n.Blocks(t.Context(), n.ids[night]))(t).Items), 1)
	}
}

func TestRenamedAreaKeepsItsLimit(t *testing.T) {
	t.Parallel()
	n := openInn(t, 1, func(_ int, s *engine.EventSpec) { s.Limits = &engine.Limits{PerProduct: map[string]int{"dorm": 1}} })
	c := innChart()
	c.Areas[0].AreaID = "bunks"
	putChart(t, n.Engine, "inn", c)
	wantSubcode(t, "the move", errOf(n.ChangeChart(t.Context(), engine.ChartChange{EventID: n.ids[0], ChartID: "inn"})), invalid.DropsSettings)
}

func TestMisspelledProductIsRefused(t *testing.T) {
	t.Parallel()
	n := openInn(t, 0, nil)
	must(n.CreateEvent(t.Context(), engine.EventSpec{StockID: "shop", Prices: categoryPrices{"sneaker.42": euros(90_00), "v1": euros(1_00)}}))(t)
	limit := func(product string) error {
		return changeSpec(t, n.Engine, "shop", func(s *engine.EventSpec) { s.Limits = &engine.Limits{PerProduct: map[string]int{product: 1}} })
	}
	for _, product := range []string{"Sneaker", "sneakers", "snaeker"} {
		wantInvalid(t, product, limit(product), "limits.per_product."+product)
	}
	for _, product := range []string{"sneaker", "hoodie", "v2"} { // also ahead of the first delivery
		noError(t, limit(product))
	}
}

func TestCopyRenewsNoVoucherUnasked(t *testing.T) {
	t.Parallel()
	gift := engine.Voucher{Percent: 100_00, Tickets: 2}
	n := openInn(t, 1, func(_ int, s *engine.EventSpec) {
		s.Vouchers = map[string]engine.Voucher{"FOR-THE-MAYOR": gift, "EARLYBIRD": {Percent: 10_00, Uses: 50}}
	})
	must(n.AddVouchers(t.Context(), engine.VoucherAddition{EventID: n.ids[0], List: coded(gift, "RAFFLE-PRIZE")}))(t)
	request := engine.EventCopy{EventID: n.ids[0], Vouchers: []string{"earlybird"}, Change: func(s *engine.EventSpec) error { toNight(1)(s); return nil }}
	copied := must(n.CopyEvent(t.Context(), request))(t).EventID
	refused(t, n.Engine, withVoucher(copied, "FOR-THE-MAYOR"), engine.ErrUnknownVoucher)
	refused(t, n.Engine, withVoucher(copied, "RAFFLE-PRIZE"), engine.ErrUnknownVoucher)
	claim(t, n.Engine, withVoucher(copied, "EARLYBIRD"))
}

func TestPresaleNeedsAStartOfTheGeneralSale(t *testing.T) {
	t.Parallel()
	n := openInn(t, 1, func(_ int, s *engine.EventSpec) { s.Unpublished = true })
	withPresale := func(s *engine.EventSpec) {
		s.Channels = map[string]engine.Channel{"fans": {Key: "the key of the fans", Presale: &engine.Presale{From: dateOf(0), AllSeats: true}}}
	}
	spec := innNight(9)
	withPresale(&spec)
	wantInvalid(t, "a new event", errOf(n.CreateEvent(t.Context(), spec)), "onsale_at")
	wantInvalid(t, "an unpublished event", changeSpec(t, n.Engine, n.ids[0], withPresale), "onsale_at")
	spec.OnsaleAt = new(firstNight.AddDate(0, 0, 3))
	id := must(n.CreateEvent(t.Context(), spec))(t).EventID
	mustChange(t, n.Engine, id, func(s *engine.EventSpec) { s.OnsaleAt = nil }) // opens the sale now
}

func TestPostponementReleasesNoBlockEarly(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, func(_ int, s *engine.EventSpec) { s.ShowTime = "19:00" })
	ctx := t.Context()
	blockUntil := func(event, night int) {
		must(n.Block(ctx, engine.BlockRequest{EventID: n.ids[event], SeatIDs: []string{"101"}, Until: dateOf(night) + " 17:00"}))(t)
	}
	blockUntil(0, 0)
	wantSubcode(t, "a later date", n.postpone(0, 30), invalid.ReleasesEarly)
	mustChange(t, n.Engine, n.ids[0], func(s *engine.EventSpec) { s.ShowTime = "19:30" })
	blockUntil(0, 30)
	noError(t, n.postpone(0, 30))

	blockUntil(1, 1)
	must(n.ChangeEvent(ctx, engine.EventChange{EventID: n.ids[1], Override: true, Change: func(s *engine.EventSpec) error { toNight(31)(s); return nil }}))(t)
	n.clock.Advance(5 * 24 * time.Hour)
	refused(t, n.Engine, engine.HoldRequest{EventID: n.ids[0], SeatIDs: []string{"101"}}, engine.ErrSeatsUnavailable)
}

func TestBuyerCannotBookPastTheCheckoutOfAShop(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, func(night int, s *engine.EventSpec) {
		s.Prices = nil
		if night == 1 {
			s.Prices = categoryPrices{"double": euros(0), "suite": euros(0), "bed": euros(0)}
		}
	})
	ada := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: access.Buyer, KeyID: "key", Name: "web", Holder: "ada"}})
	unpriced := hold(t, n.Engine, n.ids[0], "101")
	wantInvalid(t, "without prices", errOf(n.Book(ada, bookRequest(unpriced, ""))), "prices")
	both := claim(t, n.Engine, engine.HoldRequest{Items: items([]string{n.ids[1], n.ids[0]}, "102")})
	wantInvalid(t, "beside an event with prices", errOf(n.Book(ada, bookRequest(both, ""))), "prices")
	book(t, n.Engine, unpriced)
	must(n.Book(ada, bookRequest(hold(t, n.Engine, n.ids[1], "101"), "")))(t)
}
