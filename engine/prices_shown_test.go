package engine_test

import (
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/pricing"
)

// rowA returns the ids of the seats in the stalls of houseChart, from a number on.
func rowA(from int) (ids []string) {
	for n := from; n <= 10; n++ {
		ids = append(ids, fmt.Sprint("A-", n))
	}
	return ids
}

func TestLowestPriceIsOfAFreePlace(t *testing.T) {
	h := newAskingHouse(t, 1, func(_ int, s *engine.EventSpec) {
		s.OnsaleAt = nil
		s.Prices["circle"] = euros(9000)
		s.SeatPrices = map[string]pricing.SeatPrice{}
		for i, amount := range []int64{700, 800, 900, 6000} {
			s.SeatPrices[fmt.Sprint("A-", i+1)] = pricing.SeatPrice{Money: euros(amount)}
		}
	})
	ctx := t.Context()
	night := h.nights[0]
	want := func(when string, price int64) {
		t.Helper()
		if got := must(boxoffice.Of(h.e).Calendar(ctx, boxoffice.CalendarQuery{EventID: night}))(t).Items[0].Price; got.Amount != price {
			t.Errorf("%s: the calendar has %v, want %d", when, got, price)
		}
	}
	want("at first", 700)
	book(t, h.e, h.atCounter("ann", "A-1"))
	want("after a sale", 800)
	must(h.e.Block(ctx, engine.BlockRequest{EventID: night, SeatIDs: []string{"A-2"}}))(t)
	want("after a block", 900)
	must(h.e.Block(ctx, engine.BlockRequest{EventID: night, SeatIDs: []string{"A-3"}, Channel: "club", ChannelKey: "club-only"}))(t)
	want("after an allotment", 5000)
	if stalls := must(h.e.Rooms().Progress(ctx, night))(t).Nights[0].Stock.Categories[0]; stalls.Price != 5000 || stalls.MaxPrice != 6000 {
		t.Errorf("the waiting room has %+v", stalls)
	}
	must(h.e.Block(ctx, engine.BlockRequest{EventID: night, SeatIDs: rowA(5), Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 20}}, IdempotencyKey: newKey()}))(t)
	want("with only a more expensive seat left", 6000)
}

func TestPresaleShowsAChannelsPriceWhileItHasSeats(t *testing.T) {
	h := newAskingHouse(t, 1, func(_ int, s *engine.EventSpec) {
		s.Channels = map[string]engine.Channel{"fans": {Key: "fans-only", SeatIDs: []string{"A-1"}, Presale: &engine.Presale{From: "2030-05-01 17:00", AllSeats: true}}}
		s.ChannelPrices = map[string]pricing.ChannelPrices{"fans": {Prices: categoryPrices{"stalls": euros(4000), "circle": euros(1000)}}}
	})
	ctx := t.Context()
	p := must(h.e.Join(ctx, engine.JoinRequest{EventID: h.nights[0], HolderID: "ann", ChannelKey: "fans-only"}))(t)
	stock := must(h.e.Rooms().Progress(engine.WithLine(ctx, p.LineID), h.nights[0]))(t).Nights[0].Stock
	if stalls, circle := stock.Categories[0], stock.Categories[1]; stalls.Price != 4000 || circle.Price != 2000 || stock.Left != 50 {
		t.Errorf("%+v", stock)
	}
}

func TestPackageMarksOffersThatNobodyCanGet(t *testing.T) {
	t.Parallel()
	r := openPackageRun(t, engine.Config{}, 2, nil)
	ctx := t.Context()
	want := func(when, marks string) {
		t.Helper()
		var got []string
		for _, o := range r.listed()[0].Offers {
			got = append(got, fmt.Sprintf("%s:%s:%t", o.TicketType, o.TicketTypeStatus, o.SoldOut))
		}
		r.same(when, got, marks)
	}
	limit := func(night int, info engine.TicketTypeInfo) {
		noError(t, r.patch(night, func(s *engine.EventSpec) { s.TicketTypeInfo = map[string]engine.TicketTypeInfo{"child": info} }))
	}
	limit(1, engine.TicketTypeInfo{Tickets: 1})
	want("at first", "[::false child::false]")
	claim(t, r.Engine, engine.HoldRequest{EventID: r.ids[1], HolderID: "bob", SeatIDs: []string{"A-1"}, Tickets: []engine.TicketRequest{{Type: "child", SeatID: "A-1"}}})
	want("when the last night's cap is reached", "[::false child:sold_out:false]")
	limit(0, engine.TicketTypeInfo{From: "2030-01-02"})
	want("before the type's sale", "[::false child:upcoming:false]")
	limit(1, engine.TicketTypeInfo{Until: "2029-12-01"})
	want("after the type's sale", "[::false child:ended:false]")

	must(r.Block(ctx, engine.BlockRequest{EventID: r.ids[0], SeatIDs: rowA(2)}))(t)
	want("with only standing places", "[::false child:ended:false]")
	must(r.Block(ctx, engine.BlockRequest{EventID: r.ids[1], Areas: []engine.AreaRequest{{AreaID: "pit", Quantity: 20}}, IdempotencyKey: newKey()}))(t)
	want("when each night has other places left", "[::true child:ended:true]")
}
