package engine_test

import (
	"errors"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func onePair(s *engine.EventSpec) { s.Limits = &engine.Limits{PerProduct: map[string]int{"air": 1}} }

func wantProductLimit(t *testing.T, what string, err error, want engine.LimitError) {
	t.Helper()
	if got, ok := errors.AsType[*engine.LimitError](err); !ok || *got != want {
		t.Errorf("%s: %v, want %+v", what, err, want)
	}
}

func wantOnePair(t *testing.T, what string, err error, has int) {
	t.Helper()
	wantProductLimit(t, what, err, engine.LimitError{EventID: "shop", Product: "air", Limit: 1, Has: has})
}

// sellBasket holds a basket of the stock "shop", and confirms it.
func sellBasket(t *testing.T, e *engine.Engine, holder string, basket engine.Counts) engine.Booking {
	t.Helper()
	hold := claim(t, e, engine.HoldRequest{EventID: "shop", HolderID: holder, Counts: basket})
	return must(e.Confirm(t.Context(), engine.ConfirmRequest{HoldID: hold.HoldID, Reference: "order"}))(t)
}

func TestOnePairAndAnySocks(t *testing.T) {
	t.Parallel()
	e, shop, _ := openShop(t)
	ctx := t.Context()
	hold := func(holder string, basket engine.Counts) error { return errOf(shop.Hold(ctx, "", holder, basket)) }
	sale := sellBasket(t, e, "ada", engine.Counts{"air.42": 1})
	mustChange(t, e, "shop", onePair)
	must(shop.Adjust(ctx, "new", engine.Counts{"air.44": 5, "air": 5, "airbed": 5}))(t)

	for _, item := range []string{"air.42", "air.43", "air.44", "air"} {
		wantOnePair(t, item, hold("ada", engine.Counts{item: 1, "socks": 1}), 1)
	}
	wantOnePair(t, "two sizes", hold("ben", engine.Counts{"air.42": 1, "air.44": 1}), 0)
	socks := must(shop.Hold(ctx, "", "ada", engine.Counts{"socks": 9, "airbed": 2}))(t)
	more := engine.Counts{"socks": 9, "air.43": 1}.Areas()
	wantOnePair(t, "a change", errOf(e.ChangeHold(ctx, engine.HoldChange{HoldID: socks.HoldID, Areas: &more})), 1)
	wantOnePair(t, "the waiting list", errOf(e.JoinWaitlist(ctx, engine.WaitRequest{EventID: "shop", HolderID: "ada", Quantity: 1, Category: "air.43"})), 1)
	elsewhere := engine.ItemRequest{EventID: enginetest.Hall(t, e), SeatIDs: []string{"A-1"}}
	both := engine.HoldRequest{HolderID: "ada", Items: []engine.ItemRequest{elsewhere, {EventID: "shop", Areas: more}}}
	wantOnePair(t, "two events", errOf(e.Hold(ctx, both)), 1)

	// Another size is no second pair, and a return gives the allowance back.
	must(e.MoveBooking(ctx, engine.MoveRequest{BookingID: sale.BookingID, Seats: map[string]string{"air.42": "air.43"}, IdempotencyKey: "size"}))(t)
	must(shop.Return(ctx, "return", sale.BookingID, engine.Counts{"air.43": 1}))(t)
	noError(t, hold("ada", engine.Counts{"air.44": 1}))

	swap := engine.MoveRequest{BookingID: sellBasket(t, e, "ada", engine.Counts{"socks": 1}).BookingID, Seats: map[string]string{"socks": "air.42"}}
	swap.IdempotencyKey = "swap"
	wantOnePair(t, "a move", errOf(e.MoveBooking(ctx, swap)), 1)
	swap.Override = true
	swap.IdempotencyKey = "override"
	wantWarningAbout(t, must(e.MoveBooking(ctx, swap))(t).Warnings, "limits.per_product.air")

	if removed := mustChange(t, e, "shop", func(s *engine.EventSpec) { delete(s.Limits.PerProduct, "air") }); removed.Limits != nil {
		t.Errorf("the limits are %+v", removed.Limits)
	}
	noError(t, hold("ada", engine.Counts{"air.44": 2}))
	noError(t, enginetest.Check(e))
}

func TestProductLimitIsSetBeforeItsItemsAndSurvivesARestart(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	config := engine.Config{Dir: t.TempDir(), Clock: enginetest.NewClock(firstNight)}
	e := must(engine.Open(ctx, config))(t)
	spec := engine.EventSpec{StockID: "shop"}
	onePair(&spec)
	if created := must(e.CreateEvent(ctx, spec))(t); len(created.Warnings) > 0 {
		t.Errorf("an empty stock has the warnings %v", created.Warnings)
	}
	must(e.Stock("shop").Adjust(ctx, "delivery", engine.Counts{"socks": 5, "air.42": 5}))(t)
	sellBasket(t, e, "ada", engine.Counts{"air.42": 1})
	noError(t, errors.Join(enginetest.Snapshot(e), e.Close()))

	e = must(engine.Open(ctx, config))(t)
	defer e.Close()
	wantOnePair(t, "after a restart", errOf(e.Stock("shop").Hold(ctx, "", "ada", engine.Counts{"air.42": 1})), 1)
}

func TestProductLimitOfAnEventsArea(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	event := enginetest.Hall(t, s.Engine, func(e *engine.EventSpec) { e.Limits = &engine.Limits{PerProduct: map[string]int{"pit": 2}} })
	r := engine.HoldRequest{EventID: event, HolderID: "ada", SeatIDs: []string{"A-1", "A-2", "A-3"}, Counts: engine.Counts{"pit": 3}}
	wantProductLimit(t, "three in the pit", errOf(s.Hold(t.Context(), r)), engine.LimitError{EventID: event, Product: "pit", Limit: 2})
	r.Counts["pit"] = 2
	first := claim(t, s.Engine, r)

	// The first hold expires, and cannot be confirmed once its holder has the places again.
	s.advance(time.Hour)
	r.SeatIDs = nil
	claim(t, s.Engine, r)
	wantIs(t, "a late confirmation", errOf(s.Confirm(t.Context(), engine.ConfirmRequest{HoldID: first.HoldID, Reference: "late"})), engine.ErrHoldExpired)
}

func TestRequestsKeepToProductLimits(t *testing.T) {
	t.Parallel()
	e, _, clock := openShop(t)
	sellBasket(t, e, "ada", engine.Counts{"air.42": 1})
	sellBasket(t, e, "ben", engine.Counts{"air.42": 1})
	mustChange(t, e, "shop", func(s *engine.EventSpec) {
		onePair(s)
		s.WaitingRoom = waitingRoom(nil)
	})
	ask := func(holder string, categories ...string) engine.Place {
		joined := joinWith(t, e, engine.JoinRequest{EventID: "shop", HolderID: holder, Request: &engine.SeatRequest{Quantity: 1, Categories: categories}})
		clock.Advance(time.Second)
		enginetest.Drain(t, e)
		return positionOf(t, e, joined.Ticket)
	}
	accept := func(holder string, p engine.Place) (engine.Hold, error) {
		return e.AcceptHold(t.Context(), engine.AcceptRequest{HoldID: p.HoldID, HolderID: holder})
	}
	if p := ask("ada", "air.43"); p.NoHold != engine.NoHoldLimit {
		t.Errorf("a second pair: %+v", p)
	}
	if h := must(accept("ben", ask("ben", "air.43", "socks")))(t); h.Areas[0].AreaID != "socks" {
		t.Errorf("Ben is offered %v", h.Areas)
	}

	offer := ask("cy", "air.43")
	claim(t, e, engine.HoldRequest{EventID: "shop", HolderID: "cy", Counts: engine.Counts{"air.42": 1}, AtCounter: true})
	wantOnePair(t, "an offer after a sale at the counter", errOf(accept("cy", offer)), 1)
}

func TestBadProductLimits(t *testing.T) {
	t.Parallel()
	e, _, _ := openShop(t)
	set := func(product string, n int) (engine.Event, error) {
		return change(t, e, "shop", func(s *engine.EventSpec) { s.Limits = &engine.Limits{PerProduct: map[string]int{product: n}} })
	}
	wantInvalid(t, "an item", errOf(set("air.42", 1)), "limits.per_product")
	wantInvalid(t, "no name", errOf(set("", 1)), "limits.per_product")
	for _, n := range []int{-1, 0, 1001} {
		wantInvalid(t, "out of range", errOf(set("air", n)), "limits.per_product.air")
	}
	wantWarningAbout(t, must(set("hoodie", 1))(t).Warnings, "limits.per_product.hoodie")
}
