package engine_test

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
	"github.com/usherhq/usher/shard"
)

func passDays(t *testing.T, e *engine.Engine, clock *enginetest.Clock, days time.Duration) {
	t.Helper()
	for range 2 { // some records are forgotten only after others
		clock.Advance(days * 12 * time.Hour)
		enginetest.Drain(t, e)
	}
}

// newKey returns an idempotency key for a request that is sent only once.
func newKey() string { return rand.Text() }

func exchangeOf(bookingID, key, from, to string) engine.MoveRequest {
	return engine.MoveRequest{BookingID: bookingID, IdempotencyKey: key, Areas: []engine.AreaMove{{AreaID: from, ToAreaID: to, Quantity: 1}}}
}

func TestLateRetryChangesNoCount(t *testing.T) {
	t.Parallel()
	e, shop, clock := openShop(t)
	ctx := t.Context()
	id := sellBasket(t, e, "ada", engine.Counts{"air.42": 2, "socks": 9}).BookingID
	emptied := sellBasket(t, e, "ben", engine.Counts{"socks": 1}).BookingID
	cancel := func(r engine.CancelRequest) func(*engine.Engine) error {
		return func(e *engine.Engine) error { return errOf(e.CancelBooking(ctx, r)) }
	}
	block := func(r engine.BlockRequest, changed int) func(*engine.Engine) error {
		r.EventID = "shop"
		r.Areas = engine.Counts{"socks": changed}.Areas()
		return func(e *engine.Engine) error {
			done, err := e.Block(ctx, r)
			if err == nil && done.Changed != changed {
				return fmt.Errorf("%d have changed, want %d", done.Changed, changed)
			}
			return err
		}
	}
	writes := []struct {
		name string
		send func(*engine.Engine) error
	}{
		{"return", cancel(engine.CancelRequest{BookingID: id, Counts: engine.Counts{"socks": 2}, IdempotencyKey: "return"})},
		{"write-off", cancel(engine.CancelRequest{BookingID: id, Counts: engine.Counts{"socks": 1}, WriteOff: true, IdempotencyKey: "torn"})},
		{"return of the last unit", cancel(engine.CancelRequest{BookingID: emptied, Counts: engine.Counts{"socks": 1}, IdempotencyKey: "last"})},
		{"exchange", func(e *engine.Engine) error {
			return errOf(e.MoveBooking(ctx, exchangeOf(id, "size", "air.42", "air.43")))
		}},
		{"block", block(engine.BlockRequest{IdempotencyKey: "window"}, 5)},
		{"unblock", block(engine.BlockRequest{IdempotencyKey: "shelf", Unblock: true}, 1)},
	}
	want := engine.Levels{
		"air.42": {Free: 2, Sold: 1, OnHand: 2}, "air.43": {Free: 1, Sold: 1, OnHand: 1}, "socks": {Free: 39, Sold: 6, Blocked: 4, OnHand: 43},
	}
	sendAll := func(when string, e *engine.Engine) {
		t.Helper()
		for _, write := range writes {
			if err := write.send(e); err != nil {
				t.Errorf("the %s %s: %v", write.name, when, err)
			}
		}
		if levels := must(e.Stock("shop").Levels(ctx))(t); !maps.Equal(levels, want) {
			t.Fatalf("%s the levels are %+v", when, levels)
		}
		noError(t, enginetest.Check(e))
	}

	sendAll("at first", e)
	passDays(t, e, clock, 3)
	sendAll("days later", e)
	passDays(t, e, clock, 3)
	wantIs(t, "another return with the key", errOf(shop.Return(ctx, "return", id, engine.Counts{"socks": 3})), engine.ErrIdempotencyMismatch)
	passDays(t, e, clock, 3)
	restored, _ := restore(t, backupOf(t, e), engine.RestoreOptions{})
	sendAll("after a restore", restored)
}

func TestLateRetryOfAnEvictedReturn(t *testing.T) {
	t.Parallel()
	e, shop, clock := openShop(t)
	ctx := t.Context()
	const orders = 66
	must(shop.Adjust(ctx, "caps", engine.Counts{"caps": 3 * orders}))(t)
	var ids []string
	for i := range orders {
		ids = append(ids, sellBasket(t, e, fmt.Sprint("buyer", i), engine.Counts{"caps": 3}).BookingID)
		must(shop.Return(ctx, fmt.Sprint("return", i), ids[i], engine.Counts{"caps": 1}))(t)
	}
	ref := refOf(t, e, "shop")
	eventually(t, "the eviction", func() (evicted bool) {
		passDays(t, e, clock, 20)
		noError(t, e.Parts().Replicas.Reader(ref.Group).View(func(s *shard.State) { evicted = s.Event(ref.No).IsEvicted(1) }))
		return evicted
	})
	noError(t, enginetest.Snapshot(e))
	restored, _ := restore(t, backupOf(t, e), engine.RestoreOptions{})
	for _, e := range []*engine.Engine{e, restored} {
		must(e.Stock("shop").Return(ctx, "return0", ids[0], engine.Counts{"caps": 1}))(t)
		wantLevel(t, e.Stock("shop"), "caps", engine.Level{Free: orders, Sold: 2 * orders})
		noError(t, enginetest.Check(e))
	}
}

func openPricedShop(t *testing.T) (*engine.Engine, *engine.Stock, *enginetest.Clock, engine.Adjustment) {
	clock := enginetest.NewClock(firstNight)
	e := start(t, engine.Config{Clock: clock})
	delivery := engine.Adjustment{
		IdempotencyKey: "delivery", Counts: engine.Counts{"cap": 9, "hat": 9}, Prices: map[string]engine.Money{"cap": euros(10_00), "hat": euros(30_00)},
	}
	must(e.Stock("shop").Apply(t.Context(), delivery))(t)
	return e, e.Stock("shop"), clock, delivery
}

func TestLateRetryOfAPaidExchange(t *testing.T) {
	t.Parallel()
	e, shop, clock, _ := openPricedShop(t)
	ctx := t.Context()
	id := book(t, e, must(shop.Hold(ctx, "", "ada", engine.Counts{"cap": 3}))(t)).BookingID
	paid := exchangeOf(id, "paid", "cap", "hat")
	paid.PaymentMethod = "sandbox"
	declined := paid
	declined.IdempotencyKey = "declined"
	declined.PaymentOptions = json.RawMessage(`{"outcome":"decline"}`)

	for range 2 {
		if b := must(e.MoveBooking(ctx, paid))(t); b.Ledger.Paid != 50_00 {
			t.Errorf("the buyer has paid %d", b.Ledger.Paid)
		}
		if _, err := e.MoveBooking(ctx, declined); engine.OutcomeOf(err) != engine.OutcomeNotApplied {
			t.Errorf("the declined exchange: %v", err)
		}
		wantLevel(t, shop, "hat", engine.Level{Free: 8, Sold: 1})
		passDays(t, e, clock, 6)
	}
	noError(t, enginetest.Check(e))
}

func TestLateRetryRefundsNoMoreOfAFee(t *testing.T) {
	t.Parallel()
	e, shop, clock, _ := openPricedShop(t)
	ctx := t.Context()
	id := book(t, e, must(shop.Hold(ctx, "", "ada", engine.Counts{"cap": 3}))(t)).BookingID
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, KeepAll: true}))(t)
	for range 2 {
		b := must(boxoffice.Of(e).RefundKept(ctx, ledger.KeptRefund{BookingID: id, Amount: new(euros(5_00)), IdempotencyKey: "goodwill"}))(t)
		if b.Ledger.Kept != 25_00 {
			t.Errorf("%d are kept", b.Ledger.Kept)
		}
		passDays(t, e, clock, 3)
	}
}

func TestLateRetryOfAPayoutLeavesNewDebts(t *testing.T) {
	t.Parallel()
	e, shop, clock, _ := openPricedShop(t)
	ctx := t.Context()
	id := sellBasket(t, e, "ada", engine.Counts{"cap": 3}).BookingID
	payout := boxoffice.PayoutRequest{BookingID: id, IdempotencyKey: "first refund"}
	must(shop.Return(ctx, "first", id, engine.Counts{"cap": 1}))(t)
	must(boxoffice.Of(e).PayOut(ctx, payout))(t)
	passDays(t, e, clock, 3)
	must(shop.Return(ctx, "second", id, engine.Counts{"cap": 1}))(t)
	if b := must(boxoffice.Of(e).PayOut(ctx, payout))(t); b.Ledger.Owed != 10_00 {
		t.Errorf("%d are owed", b.Ledger.Owed)
	}
}

func TestLateRetryOfADeliveryIgnoresNewPrices(t *testing.T) {
	t.Parallel()
	e, shop, clock, delivery := openPricedShop(t)
	must(change(t, e, "shop", func(s *engine.EventSpec) { s.Prices["cap"] = euros(12_00) }))(t)
	passDays(t, e, clock, 3)
	must(shop.Apply(t.Context(), delivery))(t)
	wantLevel(t, shop, "cap", engine.Level{Free: 9})
}

func TestExchangeOfUnitsNeedsAKey(t *testing.T) {
	t.Parallel()
	e, shop, _ := openShop(t)
	ctx := t.Context()
	id := sellBasket(t, e, "ada", engine.Counts{"air.42": 3}).BookingID
	for name, r := range map[string]engine.MoveRequest{
		"areas": exchangeOf(id, "", "air.42", "air.43"),
		"seats": {BookingID: id, Seats: map[string]string{"air.42": "air.43"}},
	} {
		must(e.PreviewMove(ctx, r))(t)
		wantInvalid(t, name, errOf(e.MoveBooking(ctx, r)), "Idempotency-Key")
	}
	wantInvalid(t, "a block", errOf(e.Block(ctx, engine.BlockRequest{EventID: "shop", Areas: engine.Counts{"air.43": 1}.Areas()})), "Idempotency-Key")
	wantLevel(t, shop, "air.43", engine.Level{Free: 2})
}

func TestDeliveryCountsOnceAmongColleagues(t *testing.T) {
	t.Parallel()
	e, shop, clock := openShop(t)
	deliver := func(caller string, socks int) error {
		ctx := engine.WithCaller(t.Context(), engine.Caller{Name: caller})
		return errOf(shop.Apply(ctx, engine.Adjustment{IdempotencyKey: "note-17", Counts: engine.Counts{"socks": socks}, Reason: "by " + caller}))
	}
	noError(t, deliver("ada", 10))
	passDays(t, e, clock, 3)
	wantIs(t, "the same note", deliver("ben", 10), engine.ErrIdempotencyMismatch)
	noError(t, deliver("cy", 3))
	noError(t, deliver("ada", 10))
	wantLevel(t, shop, "socks", engine.Level{Free: 63})
}

func TestChangeOfPlacesByCountNeedsAKey(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{})
	ctx := t.Context()
	event := enginetest.Hall(t, e)
	id := book(t, e, claim(t, e, engine.HoldRequest{EventID: event, SeatIDs: []string{"A-1"}, Areas: pit(6)})).BookingID
	for name, err := range map[string]error{
		"cancellation":         errOf(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, Areas: pit(1)})),
		"cancellation by type": errOf(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, Tickets: []engine.TicketRequest{{AreaID: "pit"}}})),
		"resale":               errOf(e.GiveBack(ctx, engine.ResaleRequest{BookingID: id, Areas: pit(1)})),
		"move":                 errOf(e.MoveBooking(ctx, engine.MoveRequest{BookingID: id, Best: &engine.BestRequest{Quantity: 1}, BestFor: []string{"pit"}, PaymentMethod: "sandbox"})),
	} {
		wantInvalid(t, name, err, "Idempotency-Key")
	}

	// A seat can neither leave nor arrive twice, and a revision is outdated by the first attempt.
	must(e.MoveBooking(ctx, engine.MoveRequest{BookingID: id, Seats: map[string]string{"A-1": "pit", "pit": "A-2"}, PaymentMethod: "sandbox"}))(t)
	read := must(e.BookingByID(ctx, id))(t)
	guarded := engine.CancelRequest{BookingID: id, Areas: pit(1), IfRevision: read.Revision()}
	must(e.CancelBooking(ctx, guarded))(t)
	wantIs(t, "the retry", errOf(e.CancelBooking(ctx, guarded)), engine.ErrBookingChanged)
}

func TestWriteOffOfWhatIsOnSaleAgainIsRefused(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	ctx := t.Context()
	nights := s.tour(nil)
	refused := func(what string, r engine.CancelRequest) {
		t.Helper()
		r.WriteOff = true
		for _, err := range []error{errOf(s.PreviewCancel(ctx, r)), errOf(s.CancelBooking(ctx, r))} {
			if engine.Code(err) != "booking_changed" || !strings.Contains(err.Error(), "adjustment") {
				t.Errorf("%s: %v", what, err)
			}
		}
	}

	single := s.sell(engine.HoldRequest{EventID: nights[0], HolderID: "ada", Areas: pit(2)}).BookingID
	must(s.CancelBooking(ctx, engine.CancelRequest{BookingID: single}))(t)
	refused("a booking", engine.CancelRequest{BookingID: single})
	refused("its only night", engine.CancelRequest{BookingID: single, EventIDs: nights[:1]})

	var stay engine.HoldRequest
	stay.HolderID = "ben"
	for _, night := range nights[:2] {
		stay.Items = append(stay.Items, engine.ItemRequest{EventID: night, Areas: pit(2)})
	}
	id := s.sell(stay).BookingID
	must(s.CancelBooking(ctx, engine.CancelRequest{BookingID: id, EventIDs: nights[:1]}))(t)
	refused("a night", engine.CancelRequest{BookingID: id, EventIDs: nights[:1]})
	refused("one of two nights", engine.CancelRequest{BookingID: id, EventIDs: nights[:2]})
	for range 2 {
		must(s.CancelBooking(ctx, engine.CancelRequest{BookingID: id, EventIDs: nights[1:2], WriteOff: true}))(t)
	}
	wantLevel(t, s.Stock(nights[0]), "pit", engine.Level{Free: 100})
	wantLevel(t, s.Stock(nights[1]), "pit", engine.Level{Free: 98})
}

func TestFeeOfARefundedBookingIsRefused(t *testing.T) {
	t.Parallel()
	e, shop, _, _ := openPricedShop(t)
	ctx := t.Context()
	sell := func() string {
		return book(t, e, must(shop.Hold(ctx, "", "ada", engine.Counts{"cap": 2}))(t)).BookingID
	}
	for _, keeping := range []engine.CancelRequest{{Keep: new(euros(1_00))}, {KeepAll: true}} {
		keeping.BookingID = sell()
		for range 2 {
			must(e.CancelBooking(ctx, keeping))(t)
		}
		keeping.BookingID = sell()
		must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: keeping.BookingID}))(t)
		wantIs(t, "the preview", errOf(e.PreviewCancel(ctx, keeping)), engine.ErrBookingChanged)
		wantIs(t, "a fee after the refund", errOf(e.CancelBooking(ctx, keeping)), engine.ErrBookingChanged)
	}
}

func TestFeeThatARefundOvertakesIsRefused(t *testing.T) {
	t.Parallel()
	n := openInn(t, 1, nil)
	id := book(t, n.Engine, hold(t, n.Engine, n.ids[0], "101")).BookingID
	refund := func() { must(n.CancelBooking(t.Context(), engine.CancelRequest{BookingID: id}))(t) }
	wantIs(t, "the fee", n.CancelOver(t.Context(), engine.CancelRequest{BookingID: id, Keep: new(euros(10_00))}, refund), engine.ErrBookingChanged)
}

func TestKeepingAllOfAPartlyRefundedBookingIsRefused(t *testing.T) {
	t.Parallel()
	e, shop, _, _ := openPricedShop(t)
	ctx := t.Context()
	sell := func() string {
		return book(t, e, must(shop.Hold(ctx, "", "ada", engine.Counts{"cap": 2}))(t)).BookingID
	}
	all := engine.CancelRequest{BookingID: sell(), KeepAll: true}
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: all.BookingID, Keep: new(euros(1_00))}))(t)
	wantIs(t, "all after a fee", errOf(e.CancelBooking(ctx, all)), engine.ErrBookingChanged)

	all.BookingID = sell()
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: all.BookingID, Counts: engine.Counts{"cap": 1}, IdempotencyKey: "one"}))(t)
	for range 2 { // the refund was for the other cap
		must(e.CancelBooking(ctx, all))(t)
	}
}

func TestCancellationThatAChangeOvertakesIsRebuilt(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, nil)
	ctx := t.Context()
	for i, r := range []engine.CancelRequest{{KeepAll: true}, {IfRevision: "any"}} {
		r.BookingID = book(t, n.Engine, claim(t, n.Engine, n.stay(2*i, 2*i+1, "101"))).BookingID
		dropNight := func() {
			must(n.CancelBooking(ctx, engine.CancelRequest{BookingID: r.BookingID, EventIDs: []string{n.ids[2*i+1]}}))(t)
		}
		wantIs(t, "the overtaken command", n.CancelOver(ctx, r, dropNight), engine.ErrBookingChanged)
	}
}

func TestOneOfConcurrentChangesPassesItsRevision(t *testing.T) {
	t.Parallel()
	n := openInn(t, 1, nil)
	ctx := t.Context()
	id := book(t, n.Engine, hold(t, n.Engine, n.ids[0], "101")).BookingID
	for round := range 10 {
		seen := must(n.BookingByID(ctx, id))(t)
		var passed atomic.Int32
		var clerks sync.WaitGroup
		for clerk := range 8 {
			clerks.Go(func() {
				_, err := n.ChangeBooking(ctx, engine.BookingChange{BookingID: id, BuyerName: new(fmt.Sprint("Ada ", round, clerk)), IfRevision: seen.Revision()})
				if err == nil {
					passed.Add(1)
				} else if !errors.Is(err, engine.ErrBookingChanged) {
					t.Error(err)
				}
			})
		}
		clerks.Wait()
		n.same("the changes that pass", int(passed.Load()), 1)
	}
}

func TestFeeOfARefundedNightIsRefused(t *testing.T) {
	t.Parallel()
	n := openInn(t, 4, nil)
	id := book(t, n.Engine, claim(t, n.Engine, n.stay(0, 3, "101"))).BookingID
	cancel := func(r engine.CancelRequest, nights ...string) error {
		n.clock.Advance(time.Second)
		r.BookingID = id
		r.EventIDs = nights
		_, previewErr := n.PreviewCancel(t.Context(), r)
		_, err := n.CancelBooking(t.Context(), r)
		n.same("whether the preview fails", previewErr != nil, err != nil)
		return err
	}
	plain := engine.CancelRequest{}
	fee := engine.CancelRequest{Keep: new(euros(10_00))}
	all := engine.CancelRequest{KeepAll: true}

	noError(t, cancel(plain, n.ids[3]))
	wantIs(t, "a fee", cancel(fee, n.ids[3]), engine.ErrBookingChanged)
	wantIs(t, "all of two nights", cancel(all, n.ids[2], n.ids[3]), engine.ErrBookingChanged)
	for range 2 { // the open night pays the fee
		noError(t, cancel(fee, n.ids[2], n.ids[3]))
	}
	wantIs(t, "a higher fee", cancel(engine.CancelRequest{Keep: new(euros(20_00))}, n.ids[2]), engine.ErrBookingChanged)

	noError(t, cancel(plain))
	noError(t, cancel(fee, n.ids[2]))
	wantIs(t, "another night's fee", cancel(fee, n.ids[1]), engine.ErrBookingChanged)
	wantIs(t, "an earlier cancellation's fee", cancel(fee), engine.ErrBookingChanged)
}

func TestBlockOfPlacesNeedsAKey(t *testing.T) {
	t.Parallel()
	n := openInn(t, 2, nil)
	for _, unblock := range []bool{false, true} {
		r := engine.BlockRequest{EventID: n.ids[0], Areas: engine.Counts{"dorm": 1}.Areas(), Unblock: unblock}
		wantInvalid(t, "one night", errOf(n.Block(t.Context(), r)), "Idempotency-Key")
		wantInvalid(t, "a series", errOf(n.ChangeSeries(t.Context(), engine.SeriesChange{Block: &r})), "Idempotency-Key")
		must(n.ChangeSeries(t.Context(), engine.SeriesChange{Block: &r, DryRun: true}))(t)
	}
}
