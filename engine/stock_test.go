package engine_test

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

// openShop opens an engine with the stock "shop", which has had one delivery.
func openShop(t *testing.T) (*engine.Engine, *engine.Stock, *enginetest.Clock) {
	clock := enginetest.NewClock(firstNight)
	e := start(t, engine.Config{Clock: clock})
	shop := e.Stock("shop")
	must(shop.Adjust(t.Context(), "delivery-1", engine.Counts{"air.42": 3, "air.43": 2, "socks": 50}))(t)
	return e, shop, clock
}

func wantLevel(t *testing.T, s *engine.Stock, item string, want engine.Level) {
	t.Helper()
	want.OnHand = want.Free + want.Held + want.Blocked
	if got := must(s.Levels(t.Context()))(t)[item]; got != want {
		t.Errorf("%s is %+v, want %+v", item, got, want)
	}
}

func wantShort(t *testing.T, err error, stockID string, left engine.Counts) {
	t.Helper()
	short, ok := errors.AsType[*engine.OutOfStockError](err)
	if !ok || !errors.Is(err, engine.ErrOutOfStock) || engine.Code(err) != "out_of_stock" || short.StockID != stockID || !maps.Equal(short.Left, left) {
		t.Errorf("%v (%s), want that %s has left %v", err, engine.Code(err), stockID, left)
	}
}

func TestStockHoldsABasketOrNothing(t *testing.T) {
	t.Parallel()
	e, shop, clock := openShop(t)
	book(t, e, must(shop.Hold(t.Context(), "order-1", "ada", engine.Counts{"air.42": 1, "socks": 2}))(t))
	must(shop.Hold(t.Context(), "order-2", "ben", engine.Counts{"air.42": 1}))(t)

	_, err := shop.Hold(t.Context(), "order-3", "cy", engine.Counts{"air.42": 2, "air.43": 3, "socks": 1})
	wantShort(t, err, "shop", engine.Counts{"air.42": 1, "air.43": 2})
	wantLevel(t, shop, "air.42", engine.Level{Free: 1, Held: 1, Sold: 1})
	wantLevel(t, shop, "socks", engine.Level{Free: 48, Sold: 2})

	batch := []engine.HoldRequest{{EventID: "shop", HolderID: "cy", Counts: engine.Counts{"socks": 8}}, {EventID: "shop", HolderID: "di", Counts: engine.Counts{"air.43": 9}}}
	results := e.HoldMany(t.Context(), batch)
	noError(t, results[0].Err)
	wantShort(t, results[1].Err, "shop", engine.Counts{"air.43": 2})
	if batch[0].Areas != nil || batch[0].Counts == nil {
		t.Errorf("HoldMany has changed its request: %+v", batch[0])
	}

	// Holds expire, and the stock outlives every date.
	clock.Advance(3 * 365 * 24 * time.Hour)
	enginetest.Drain(t, e)
	wantLevel(t, shop, "air.42", engine.Level{Free: 2, Sold: 1})
	must(shop.Hold(t.Context(), "order-4", "ben", engine.Counts{"air.42": 2}))(t)
	noError(t, enginetest.Check(e))
}

func TestAdjustmentCountsOnce(t *testing.T) {
	t.Parallel()
	e, shop, clock := openShop(t)
	delivery := engine.Counts{"socks": 10, "cap": 5}
	for _, later := range []time.Duration{0, time.Second, 30 * 24 * time.Hour} {
		clock.Advance(later)
		enginetest.Drain(t, e)
		levels := must(shop.Adjust(t.Context(), "delivery-2", delivery))(t)
		if want := (engine.Levels{"socks": {Free: 60, OnHand: 60}, "cap": {Free: 5, OnHand: 5}}); !maps.Equal(levels, want) {
			t.Errorf("after %v: %+v", later, levels)
		}
		wantIs(t, "another delivery", errOf(shop.Adjust(t.Context(), "delivery-2", engine.Counts{"socks": 11})), engine.ErrIdempotencyMismatch)
	}

	restored, _ := restore(t, backupOf(t, e), engine.RestoreOptions{})
	must(restored.Stock("shop").Adjust(t.Context(), "delivery-2", delivery))(t)
	wantLevel(t, restored.Stock("shop"), "socks", engine.Level{Free: 60})
	noError(t, enginetest.Check(restored))
}

func TestWriteOffAndStocktake(t *testing.T) {
	t.Parallel()
	e, shop, _ := openShop(t)
	ctx := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Name: "depot", Role: access.Admin}})
	h := must(shop.Hold(ctx, "", "ada", engine.Counts{"air.42": 2}))(t)
	wantShort(t, errOf(shop.Adjust(ctx, "loss", engine.Counts{"air.42": -2, "socks": -1, "cap": 1})), "shop", engine.Counts{"air.42": 1})
	if levels := must(shop.Levels(ctx))(t); len(levels) != 3 || levels["socks"].Free != 50 {
		t.Errorf("a refused adjustment has left %+v", levels)
	}

	// A sale between the count and its entry makes the stocktake fail.
	count := engine.Adjustment{IdempotencyKey: "count", Set: engine.Counts{"air.42": 7, "cap": 4}, IfOnHand: engine.Counts{"air.42": 3, "cap": 0}, Reason: "<January>"}
	book(t, e, h)
	changed, _ := errors.AsType[*engine.CountChangedError](errOf(shop.Apply(ctx, count)))
	if changed == nil || !maps.Equal(changed.OnHand, engine.Counts{"air.42": 1}) || engine.Code(changed) != "count_changed" {
		t.Fatalf("the stocktake has missed a sale: %v", changed)
	}
	count.IfOnHand["air.42"] = 1
	must(shop.Apply(ctx, count))(t)
	must(shop.Apply(ctx, count))(t)
	wantLevel(t, shop, "air.42", engine.Level{Free: 7, Sold: 2})

	page := must(shop.Adjustments(ctx, engine.AdjustmentQuery{Limit: 1}))(t)
	want := engine.AdjustmentRecord{At: page.Items[0].At, Counts: engine.Counts{"air.42": 6, "cap": 4}, Reason: "<January>", By: "depot"}
	if !reflect.DeepEqual(page.Items, []engine.AdjustmentRecord{want}) || want.At.IsZero() {
		t.Errorf("the newest adjustment is %+v", page.Items)
	}
	page = must(shop.Adjustments(ctx, engine.AdjustmentQuery{After: page.Next}))(t)
	if len(page.Items) != 1 || page.Items[0].Counts["socks"] != 50 || page.Next != "" {
		t.Errorf("the second page is %+v", page)
	}
}

func TestBadAdjustmentChangesNothing(t *testing.T) {
	t.Parallel()
	e, shop, _ := openShop(t)
	before := must(shop.Levels(t.Context()))(t)
	one := engine.Counts{"socks": 1}
	many := make(engine.Counts)
	for i := range engine.MaxStockItems {
		many[fmt.Sprint("item", i)] = 1
	}
	for field, all := range map[string][]engine.Adjustment{
		"counts":           {{}, {Counts: engine.Counts{"a b": 1}}, {Counts: engine.Counts{"": 1}}, {Counts: many}},
		"counts.socks":     {{Counts: engine.Counts{"socks": engine.MaxOnHand - 49, "cap": 1}}, {Counts: engine.Counts{"socks": 1 << 62}}},
		"counts.Socks":     {{Counts: engine.Counts{"Socks": 1}}},
		"set.socks":        {{Set: engine.Counts{"socks": -1}}, {Set: one, Counts: one, IfOnHand: one}},
		"if_on_hand.socks": {{Set: one}},
		"if_on_hand.cap":   {{Counts: one, IfOnHand: engine.Counts{"cap": 0}}},
		"prices.socks":     {{Counts: one, Prices: categoryPrices{"socks": euros(5_00)}}},
		"prices.air.42":    {{Counts: engine.Counts{"cap": 1}, Prices: categoryPrices{"cap": euros(5_00)}}},
		"through":          {{Counts: one, Through: "shop"}},
		"reason":           {{Counts: one, Reason: "\x00"}},
	} {
		for _, a := range all {
			a.IdempotencyKey = "k"
			wantInvalid(t, field, errOf(shop.Apply(t.Context(), a)), field)
		}
	}
	wantInvalid(t, "no key", errOf(shop.Adjust(t.Context(), "", one)), "Idempotency-Key")
	wantInvalid(t, "a negative claim", errOf(shop.Hold(t.Context(), "", "ada", engine.Counts{"socks": -1})), "counts.socks")
	wantInvalid(t, "an empty basket", errOf(shop.Hold(t.Context(), "", "ada", nil)), "counts")
	for _, err := range []error{
		errOf(shop.Hold(t.Context(), "", "ada", engine.Counts{"cap": 1})), errOf(shop.Adjust(t.Context(), "k", engine.Counts{"cap": -1})),
		errOf(e.Stock("other").Adjust(t.Context(), "k", engine.Counts{"cap": -1})),
	} {
		if !errors.Is(err, engine.ErrUnknownItem) || engine.Code(err) != "unknown_item" {
			t.Errorf("an unknown item: %v", err)
		}
	}
	for _, id := range []string{"", "a b", "shop:", "shop:_x", "shop:a:b"} {
		if _, err := e.Stock(id).Adjust(t.Context(), "k", one); engine.Code(err) != "bad_request" {
			t.Errorf("the id %q: %v", id, err)
		}
	}
	wantIs(t, "a night", errOf(e.Stock("inn:2030-01-01").Adjust(t.Context(), "k", one)), engine.ErrUnknownEvent)

	stocks := must(e.Events(t.Context(), engine.EventFilter{Stocks: true}))(t)
	if after := must(shop.Levels(t.Context()))(t); !maps.Equal(after, before) || len(stocks.Items) != 1 {
		t.Errorf("%d stocks, and levels %+v", len(stocks.Items), after)
	}
}

func TestNewItemsArriveDuringASale(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{})
	shop := e.Stock("acme:drop")
	const deliveries = 24
	var sold atomic.Int64
	var wg sync.WaitGroup
	for i := range deliveries {
		wg.Go(func() {
			item := fmt.Sprint("size.", i)
			_, err := shop.Adjust(t.Context(), item, engine.Counts{item: 1, "socks": 1})
			if err == nil {
				_, err = shop.Hold(t.Context(), item, "ada", engine.Counts{item: 1, "socks": 1})
			}
			if err != nil {
				t.Errorf("%s: %v", item, err)
				return
			}
			sold.Add(1)
		})
	}
	wg.Wait()
	wantLevel(t, shop, "socks", engine.Level{Held: deliveries})
	if levels := must(shop.Levels(t.Context()))(t); len(levels) != deliveries+1 || sold.Load() != deliveries {
		t.Errorf("%d sales, levels %+v", sold.Load(), levels)
	}
	noError(t, enginetest.Check(e))
}

func TestStockHasSettingsAndPrices(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{})
	spec := engine.EventSpec{StockID: "acme:drop", Prices: categoryPrices{"air.42": euros(120_00)}, Limits: &engine.Limits{PerHolder: 2}}
	if ev := must(e.CreateEvent(t.Context(), spec))(t); ev.EventID != "acme:drop" || ev.StockID != ev.EventID || ev.VenueID != "acme" || len(ev.Warnings) > 0 {
		t.Errorf("the stock is %+v", ev)
	}
	shop := e.Stock("acme:drop")
	wantShort(t, errOf(shop.Hold(t.Context(), "", "ada", engine.Counts{"air.42": 1})), "acme:drop", engine.Counts{"air.42": 0})
	must(shop.Adjust(t.Context(), "1", engine.Counts{"air.42": 5}))(t)
	first := must(shop.Hold(t.Context(), "", "ada", engine.Counts{"air.42": 1}))(t)

	wantInvalid(t, "no price", errOf(shop.Adjust(t.Context(), "2", engine.Counts{"socks": 5})), "prices.socks")
	must(shop.Apply(t.Context(), engine.Adjustment{IdempotencyKey: "2", Counts: engine.Counts{"socks": 5}, Prices: categoryPrices{"socks": euros(5_00)}}))(t)
	wantIs(t, "the limit", errOf(shop.Hold(t.Context(), "", "ada", engine.Counts{"socks": 2})), engine.ErrLimitExceeded)
	second := must(shop.Hold(t.Context(), "", "ada", engine.Counts{"socks": 1}))(t)
	if a, b := book(t, e, first).Amount, book(t, e, second).Amount; a.Amount != 120_00 || b.Amount != 5_00 {
		t.Errorf("the bookings cost %v and %v", a, b)
	}

	change := func(f func(*engine.EventSpec)) error {
		return errOf(e.ChangeEvent(t.Context(), engine.EventChange{EventID: "acme:drop", Change: func(s *engine.EventSpec) error { f(s); return nil }}))
	}
	wantInvalid(t, "a date", change(func(s *engine.EventSpec) { s.EventDate = "2099-01-01" }), "event_date")
	wantInvalid(t, "an event", change(func(s *engine.EventSpec) { s.StockID = "" }), "stock_id")
	noError(t, change(func(s *engine.EventSpec) { s.WaitingRoom = &engine.WaitingRoom{MaxActive: 1, NewPerMinute: 1} }))
	must(shop.Apply(t.Context(), engine.Adjustment{IdempotencyKey: "3", Counts: engine.Counts{"cap": 5}, Prices: categoryPrices{"cap": euros(9_00)}}))(t)
	wantIs(t, "the queue", errOf(shop.Hold(t.Context(), "", "ben", engine.Counts{"cap": 1})), engine.ErrAdmissionRequired)
	wantLevel(t, shop, "air.42", engine.Level{Free: 4, Sold: 1})
}

func TestStocksAreListedApart(t *testing.T) {
	t.Parallel()
	e, event := open(t, engine.Config{})
	venue := access.VenueOf(event)
	for _, id := range []string{venue + ":b", venue, "zoo"} {
		must(e.Stock(id).Adjust(t.Context(), "k", engine.Counts{"cap": 1}))(t)
	}
	for _, c := range []struct {
		filter engine.EventFilter
		want   []string
	}{
		{engine.EventFilter{}, []string{event}},
		{engine.EventFilter{Descending: true}, []string{event}},
		{engine.EventFilter{VenueID: venue, To: "2999-01-01"}, []string{event}},
		{engine.EventFilter{Stocks: true}, []string{venue, venue + ":b", "zoo"}},
		{engine.EventFilter{Stocks: true, VenueID: venue, Descending: true}, []string{venue + ":b", venue}},
	} {
		var got []string
		c.filter.Limit = 1
		for more := true; more; more = c.filter.After != "" {
			page := must(e.Events(t.Context(), c.filter))(t)
			for _, ev := range page.Items {
				got = append(got, ev.EventID)
			}
			c.filter.After = page.Next
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%+v lists %q, want %q", c.filter, got, c.want)
		}
	}
}

func TestDeliveryReachesTheFeedAndTheWaitingList(t *testing.T) {
	t.Parallel()
	e, shop, _ := openShop(t)
	book(t, e, must(shop.Hold(t.Context(), "", "ada", engine.Counts{"air.43": 2}))(t))
	party := must(e.JoinWaitlist(t.Context(), engine.WaitRequest{EventID: "shop", HolderID: "ben", Quantity: 1, Category: "air.43"}))(t)
	must(shop.Adjust(t.Context(), "delivery-2", engine.Counts{"air.43": 3}))(t)
	wantLevel(t, shop, "air.43", engine.Level{Free: 2, Held: 1, Sold: 2})

	var types []string
	for _, item := range must(e.Feed(t.Context(), engine.FeedQuery{News: true}))(t).Items {
		types = append(types, item.Type)
		if levels, ok := item.News.(*engine.StockLevels); ok && (levels.StockID != "shop" || levels.Items["air.43"].OnHand != 3) {
			t.Errorf("the feed has %+v", levels)
		}
	}
	if !slices.Contains(types, "stock.changed") || !slices.Contains(types, "event.changed") || !slices.Contains(types, "waitlist.offered") {
		t.Errorf("the feed has %q for %+v", types, party)
	}
}

func TestAdjustmentOfNights(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, nil)
	first := n.Stock(n.ids[0])
	beds := func(night int) int { return must(n.Stock(n.ids[night]).Levels(t.Context()))(t)["dorm"].Free }
	adjust := func(key string, delta int) error {
		return errOf(first.Apply(t.Context(), engine.Adjustment{IdempotencyKey: key, Counts: engine.Counts{"dorm": delta}, Through: n.ids[2]}))
	}
	must(n.Stock(n.ids[1]).Hold(t.Context(), "", "ada", engine.Counts{"dorm": 3}))(t)
	wantShort(t, adjust("repair", -2), n.ids[1], engine.Counts{"dorm": 1})
	noError(t, adjust("cots", 4))
	noError(t, adjust("cots", 4))
	if got := []int{beds(0), beds(1), beds(2), beds(3)}; !slices.Equal(got, []int{8, 5, 8, 4}) {
		t.Errorf("free beds: %v", got)
	}
	wantIs(t, "a new room type", errOf(first.Adjust(t.Context(), "k", engine.Counts{"loft": 1})), engine.ErrUnknownArea)
	must(n.Hold(t.Context(), engine.HoldRequest{EventID: n.ids[0], Through: n.ids[2], Counts: engine.Counts{"dorm": 5}, HolderID: "ben"}))(t)

	// Another chart keeps what was added, and what was added keeps its holds.
	move := func(change func(*chart.Chart)) error {
		c := innChart()
		change(c)
		putChart(t, n.Engine, "inn", c)
		return errOf(n.ChangeChart(t.Context(), engine.ChartChange{EventID: n.ids[0], ChartID: "inn"}))
	}
	noError(t, move(func(c *chart.Chart) { c.Areas[0].Capacity = 2 }))
	wantLevel(t, first, "dorm", engine.Level{Free: 1, Held: 5})
	wantIs(t, "no dormitory", move(func(c *chart.Chart) { c.Areas = nil }), engine.ErrSeatsUnavailable)
	noError(t, enginetest.Check(n.Engine))
}
