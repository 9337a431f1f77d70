//go:build linux

package main

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/proptest/sim/internal/kernel"
)

// In the workload Stock, callers deliver, count, buy and return items, mostly around faults. In the end each item must have
// exactly what they were told.
//
// Usher does not remember a rejection, so a delayed attempt may succeed after its retry has failed. Therefore no adjustment or
// return here can fail at one time and succeed at another, and a hold that nobody knows of expires.

const (
	stockID     = "depot"
	suppliers   = 8
	shoppers    = 14
	oldShoppers = 70 // before the holiday; their bookings fill a page, which nodes can evict
	stockTTL    = 5 * time.Second
)

// depot is what the stock's callers were told.
var depot = struct {
	supplied, sold engine.Counts // deliveries less write-offs, and sales less returns
	records        int           // in the history
	adjustments    []engine.Adjustment
	oldOrders      []*order
	pastPlaces     int // added to the terrace of last season's nights
}{supplied: engine.Counts{}, sold: engine.Counts{}}

type order struct {
	bookingID string
	left      engine.Counts
}

func openStock() {
	limits := &engine.Limits{PerProduct: map[string]int{"shoes": 1}}
	createUnaudited(engine.EventSpec{StockID: stockID, IdempotencyKey: stockID, Limits: limits})
	adjust(engine.Adjustment{IdempotencyKey: "opening", Counts: engine.Counts{"shoes.0": 3, "socks": 6, "laces": 2 * oldShoppers}})
	if !script.Eviction {
		return
	}
	var wg sync.WaitGroup
	for i := range oldShoppers {
		wg.Go(func() {
			if o := buyBasket(fmt.Sprint("old shopper", i), "", engine.Counts{"laces": 2}); o != nil {
				depot.oldOrders = append(depot.oldOrders, o)
			}
		})
	}
	wg.Wait()
}

func runStock() {
	var wg sync.WaitGroup
	wg.Go(takeStock)
	for i := range suppliers {
		wg.Go(func() { deliver(i) })
	}
	for i := range shoppers {
		wg.Go(func() { shopAtDepot(fmt.Sprint("shopper", i)) })
	}
	for _, o := range depot.oldOrders[:min(4, len(depot.oldOrders))] {
		wg.Go(o.giveBackLate)
	}
	if script.Eviction {
		wg.Go(adjustPastNights)
	}
	wg.Wait()

	// Every adjustment is sent once more. With eviction, the first is days old.
	for _, a := range depot.adjustments {
		mustApply(stockID, a)
	}
}

func awaitFault() { time.Sleep(saleEnd - script.Length + nearFault() - kernel.Now()) }

func mustApply(id string, a engine.Adjustment) callTimes {
	_, times := mustCall("adjust "+a.IdempotencyKey, func(ctx context.Context, e *engine.Engine) (engine.Levels, error) {
		return e.Stock(id).Apply(ctx, a)
	})
	return times
}

// adjust makes an adjustment that cannot be refused.
func adjust(a engine.Adjustment) {
	if mustApply(stockID, a).unsure {
		count("adjustment retried")
	}
	addCounts(depot.supplied, 1, a.Counts)
	addCounts(depot.supplied, 1, a.Set)
	addCounts(depot.supplied, -1, a.IfOnHand)
	depot.records++
	depot.adjustments = append(depot.adjustments, a)
}

func addCounts(to engine.Counts, sign int, counts engine.Counts) {
	for item, n := range counts {
		to[item] += sign * n
	}
}

func deliver(supplier int) {
	awaitFault()
	counts := engine.Counts{fmt.Sprint("shoes.", supplier/2): 1 + rand.N(2), "socks": 1 + rand.N(3)}
	adjust(engine.Adjustment{IdempotencyKey: fmt.Sprint("delivery-", supplier), Counts: counts})
}

// takeStock counts an item that nobody else changes. A retry must succeed, although the count that it expects is gone.
func takeStock() {
	for i := range 3 {
		awaitFault()
		onHand := engine.Counts{"boxes": depot.supplied["boxes"]}
		adjust(engine.Adjustment{IdempotencyKey: fmt.Sprint("stocktake-", i), Set: engine.Counts{"boxes": 1 + rand.N(50)}, IfOnHand: onHand})
		count("stocktake")
	}
}

func adjustPastNights() {
	time.Sleep(kernel.Between(script.Length/6, script.Length))
	if isEvicted(lastSeason[0].id) {
		count("adjustment after eviction")
	}
	const places = 5
	mustApply(lastSeason[0].id, engine.Adjustment{IdempotencyKey: "terrace", Counts: engine.Counts{"terrace": places}, Through: lastSeason[1].id})
	depot.pastPlaces = places
}

func shopAtDepot(holder string) {
	awaitFault()
	var orders []*order
	var wg sync.WaitGroup
	for i := range 2 {
		wg.Go(func() {
			basket := engine.Counts{fmt.Sprint("shoes.", i*rand.N(suppliers/2)): 1, "socks": 1 + rand.N(2)}
			if o := buyBasket(holder, fmt.Sprint("-", i), basket); o != nil {
				orders = append(orders, o)
			}
		})
	}
	wg.Wait()
	if len(orders) > 1 {
		fail("product's limit", "%s has bought %v and %v", holder, orders[0].left, orders[1].left)
	}
	if len(orders) == 1 && !kernel.OneIn(4) {
		orders[0].giveBack()
	}
}

// buyBasket returns nil if the hold or its confirmation is refused.
func buyBasket(holder, keySuffix string, basket engine.Counts) *order {
	r := engine.HoldRequest{EventID: stockID, HolderID: holder, IdempotencyKey: holder + keySuffix, Counts: basket, TTL: stockTTL}
	hold, _, err := call(r.IdempotencyKey+" holds", func(ctx context.Context, e *engine.Engine) (engine.Hold, error) { return e.Hold(ctx, r) })
	expect(holder+"'s basket", err, engine.ErrOutOfStock, engine.ErrUnknownItem, engine.ErrLimitExceeded)
	switch {
	case isAny(err, engine.ErrOutOfStock):
		count("out of stock")
	case isAny(err, engine.ErrLimitExceeded):
		count("product's limit enforced")
	}
	if err != nil {
		return nil
	}

	booking, _, err := call(r.IdempotencyKey+" confirms", func(ctx context.Context, e *engine.Engine) (engine.Booking, error) {
		return e.Confirm(ctx, engine.ConfirmRequest{HoldID: hold.HoldID, Reference: r.IdempotencyKey})
	})
	expect(holder+"'s confirmation", err, engine.ErrHoldExpired)
	if err != nil {
		return nil
	}
	addCounts(depot.sold, 1, basket)
	return &order{booking.BookingID, maps.Clone(basket)}
}

func (o *order) giveBack() {
	awaitFault()
	o.cancel(engine.Counts{oneOf(slices.Sorted(maps.Keys(o.left))): 1})
	if kernel.OneIn(2) {
		awaitFault()
		o.cancel(nil)
	}
}

func (o *order) giveBackLate() {
	time.Sleep(kernel.Between(script.Length/6, script.Length/2))
	if isEvicted(stockID) {
		count("return after eviction")
	}
	o.giveBack()
}

// cancel returns some units, or with nil all that are left. Only a part needs an idempotency key.
func (o *order) cancel(part engine.Counts) {
	r := engine.CancelRequest{BookingID: o.bookingID, Counts: part, WriteOff: kernel.OneIn(2)}
	returned := maps.Clone(o.left)
	if part != nil {
		r.IdempotencyKey = "return-" + o.bookingID
		returned = part
	}
	_, times := mustCall("return of "+o.bookingID, func(ctx context.Context, e *engine.Engine) (engine.Booking, error) { return e.CancelBooking(ctx, r) })
	if times.unsure {
		count("return retried")
	}
	addCounts(o.left, -1, returned)
	addCounts(depot.sold, -1, returned)
	if r.WriteOff {
		addCounts(depot.supplied, -1, returned)
		depot.records++
		count("unit written off")
	}
}

func checkStock(ctx context.Context, e *engine.Engine) error {
	if !script.Stock {
		return nil
	}
	levels, err := e.Stock(stockID).Levels(ctx)
	history, historyErr := e.Stock(stockID).Adjustments(ctx, engine.AdjustmentQuery{Limit: 1000})
	if err := cmp.Or(err, historyErr); err != nil {
		return err
	}
	want := engine.Levels{}
	for item, supplied := range depot.supplied {
		unsold := supplied - depot.sold[item]
		want[item] = engine.Level{Free: unsold, Sold: depot.sold[item], OnHand: unsold}
	}
	if !maps.Equal(levels, want) {
		return fmt.Errorf("the stock has %+v, but its callers were told %+v", levels, want)
	}
	recorded := engine.Counts{}
	for _, record := range history.Items {
		addCounts(recorded, 1, record.Counts)
	}
	if len(history.Items) != depot.records || !maps.Equal(recorded, depot.supplied) {
		return fmt.Errorf("the stock's history has %v in %d records, but its callers were told %v in %d", recorded, len(history.Items), depot.supplied, depot.records)
	}

	for _, night := range lastSeason {
		levels, err := e.Stock(night.id).Levels(ctx)
		if want := cancelledBuyers + depot.pastPlaces; err != nil || levels["terrace"].Free != want {
			return cmp.Or(err, fmt.Errorf("the terrace of %s has %+v, and not %d places", night.id, levels["terrace"], want))
		}
	}
	return nil
}
