package engine_test

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func wantLastAdjustment(t *testing.T, s *engine.Stock, records int, counts engine.Counts) engine.AdjustmentRecord {
	t.Helper()
	history := must(s.Adjustments(t.Context(), engine.AdjustmentQuery{}))(t).Items
	if len(history) != records || !maps.Equal(history[0].Counts, counts) {
		t.Fatalf("the history is %v, want %d records, of which the newest has %v", history, records, counts)
	}
	return history[0]
}

func TestReturnCountsOnce(t *testing.T) {
	t.Parallel()
	e, shop, _ := openShop(t)
	ctx := t.Context()
	id := sellBasket(t, e, "ada", engine.Counts{"air.42": 1, "socks": 3}).BookingID
	for range 2 {
		if b := must(shop.Return(ctx, "return-1", id, engine.Counts{"socks": 1}))(t); !slices.Equal(b.Areas, engine.Counts{"air.42": 1, "socks": 2}.Areas()) {
			t.Errorf("the booking has %v", b.Areas)
		}
	}
	wantLevel(t, shop, "socks", engine.Level{Free: 48, Sold: 2})
	wantIs(t, "another return with the key", errOf(shop.Return(ctx, "return-1", id, engine.Counts{"socks": 2})), engine.ErrIdempotencyMismatch)

	if b := must(shop.Return(ctx, "return-2", id, engine.Counts{"air.42": 1, "socks": 2}))(t); b.Status != engine.BookingCancelled {
		t.Errorf("after the last unit, the booking is %s", b.Status)
	}
	wantLevel(t, shop, "socks", engine.Level{Free: 50})
	wantLastAdjustment(t, shop, 1, engine.Counts{"air.42": 3, "air.43": 2, "socks": 50})
}

func TestBadReturnChangesNothing(t *testing.T) {
	t.Parallel()
	e, shop, _ := openShop(t)
	ctx := t.Context()
	id := sellBasket(t, e, "ada", engine.Counts{"socks": 3}).BookingID
	for _, writeOff := range []bool{false, true} {
		request := func(key string, counts engine.Counts) engine.CancelRequest {
			return engine.CancelRequest{BookingID: id, Counts: counts, WriteOff: writeOff, IdempotencyKey: key}
		}
		cancel := func(key string, counts engine.Counts) error { return errOf(e.CancelBooking(ctx, request(key, counts))) }
		wantInvalid(t, "no key", cancel("", engine.Counts{"socks": 1}), "Idempotency-Key")
		wantInvalid(t, "no item", cancel("k", engine.Counts{}), "counts")
		for _, n := range []int{-1, 0, 1001, 1 << 30} {
			wantInvalid(t, "out of range", cancel("k", engine.Counts{"socks": n}), "counts.socks")
		}
		wantIs(t, "too many", cancel("k", engine.Counts{"socks": 4}), engine.ErrNotOfBooking)
		wantIs(t, "not bought", cancel("k", engine.Counts{"socks": 1, "air.42": 1}), engine.ErrNotOfBooking)
		wantIs(t, "unknown", cancel("k", engine.Counts{"socks": 1, "hats": 1}), engine.ErrUnknownItem)
		wantIs(t, "a preview of too many", errOf(e.PreviewCancel(ctx, request("", engine.Counts{"socks": 4}))), engine.ErrNotOfBooking)
		must(e.PreviewCancel(ctx, request("", engine.Counts{"socks": 3})))(t)
	}
	wantInvalid(t, "areas without a key", errOf(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, Areas: engine.Counts{"socks": 1}.Areas()})), "Idempotency-Key")
	wantInvalid(t, "nothing", errOf(shop.Return(ctx, "k", id, nil)), "counts")
	wantInvalid(t, "another stock", errOf(e.Stock("kiosk").Return(ctx, "k", id, engine.Counts{"socks": 1})), "event_ids")
	wantLevel(t, shop, "socks", engine.Level{Free: 47, Sold: 3})
}

func TestNobodyGetsAUnitThatIsWrittenOff(t *testing.T) {
	t.Parallel()
	e, shop, _ := openShop(t)
	ctx := t.Context()
	id := sellBasket(t, e, "ada", engine.Counts{"air.42": 3, "socks": 2}).BookingID
	waiting := must(e.JoinWaitlist(ctx, engine.WaitRequest{EventID: "shop", HolderID: "ben", Quantity: 1, Category: "air.42"}))(t)
	seen := must(e.Feed(ctx, engine.FeedQuery{News: true}))(t).Next

	damaged := engine.CancelRequest{BookingID: id, Counts: engine.Counts{"air.42": 1}, WriteOff: true, IdempotencyKey: "damaged"}
	for range 2 {
		must(e.CancelBooking(ctx, damaged))(t)
	}
	wantLevel(t, shop, "air.42", engine.Level{Sold: 2})
	if record := wantLastAdjustment(t, shop, 2, engine.Counts{"air.42": -1}); !strings.Contains(record.Reason, id) {
		t.Errorf("the reason %q does not name the booking", record.Reason)
	}
	var types []string
	for _, item := range must(e.Feed(ctx, engine.FeedQuery{News: true, After: seen}))(t).Items {
		types = append(types, item.Type)
	}
	if len(types) != 2 || types[1] != "stock.changed" {
		t.Errorf("the feed has %v", types)
	}
	damaged.WriteOff = false
	wantIs(t, "the key without the write-off", errOf(e.CancelBooking(ctx, damaged)), engine.ErrIdempotencyMismatch)

	// A whole booking needs no key.
	for range 2 {
		must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, WriteOff: true}))(t)
	}
	wantLevel(t, shop, "air.42", engine.Level{})
	wantLevel(t, shop, "socks", engine.Level{Free: 48})
	wantLastAdjustment(t, shop, 3, engine.Counts{"air.42": -2, "socks": -2})
	if entry := must(e.WaitlistEntry(ctx, waiting.EntryID))(t); entry.HoldID != "" {
		t.Errorf("the waiting list was served: %+v", entry)
	}
	noError(t, enginetest.Check(e))
}

func TestWriteOffOfAChannelsUnit(t *testing.T) {
	t.Parallel()
	e, shop, _ := openShop(t)
	ctx := t.Context()
	must(e.Block(ctx, engine.BlockRequest{EventID: "shop", Areas: engine.Counts{"air.42": 3}.Areas(), Channel: "club", ChannelKey: "club-key", IdempotencyKey: "club"}))(t)
	hold := claim(t, e, engine.HoldRequest{EventID: "shop", HolderID: "ada", Counts: engine.Counts{"air.42": 2}, ChannelKey: "club-key"})
	id := must(e.Confirm(ctx, engine.ConfirmRequest{HoldID: hold.HoldID, Reference: "order"}))(t).BookingID
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, Counts: engine.Counts{"air.42": 1}, WriteOff: true, IdempotencyKey: "k"}))(t)
	wantLevel(t, shop, "air.42", engine.Level{Sold: 1, Blocked: 1})
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: id, WriteOff: true}))(t)
	wantLevel(t, shop, "air.42", engine.Level{Blocked: 1})
	noError(t, enginetest.Check(e))
}

func TestWriteOffOfPaidPlaces(t *testing.T) {
	t.Parallel()
	s := newLimitedSale(t)
	ctx := t.Context()
	nights := s.tour(nil)
	twoInPit := func(events ...string) (r engine.HoldRequest) {
		r.HolderID = "ada"
		for _, event := range events {
			r.Items = append(r.Items, engine.ItemRequest{EventID: event, Areas: engine.Counts{"pit": 2}.Areas()})
		}
		return r
	}

	// One night's place is refunded, and the organizer keeps a fee of the rest.
	id := s.sell(twoInPit(nights[0], nights[1])).BookingID
	one := engine.CancelRequest{BookingID: id, Counts: engine.Counts{"pit": 1}, EventIDs: nights[1:2], WriteOff: true, IdempotencyKey: "one"}
	refund := must(s.PreviewCancel(ctx, one))(t).Refund
	if b := must(s.CancelBooking(ctx, one))(t); refund == 0 || b.Refunded.Amount != refund {
		t.Errorf("%v is refunded, and the preview says %d", b.Refunded, refund)
	}
	wantLastAdjustment(t, s.Stock(nights[1]), 1, engine.Counts{"pit": -1})
	fee := engine.Money{Amount: 100, Currency: "EUR"}
	if b := must(s.CancelBooking(ctx, engine.CancelRequest{BookingID: id, Keep: &fee, WriteOff: true}))(t); b.Ledger.Kept != fee.Amount {
		t.Errorf("the ledger is %+v", b.Ledger)
	}
	for _, night := range nights[:2] {
		wantLevel(t, s.Stock(night), "pit", engine.Level{Free: 98})
	}

	elsewhere := enginetest.Hall(t, s.Engine, func(e *engine.EventSpec) { e.EventDate = firstNight.Add(time.Hour * 24 * 90).Format(time.DateOnly) })
	for what, r := range map[string]engine.HoldRequest{"seats": counterClaim(nights[0], "ada", "A-1"), "unrelated events": twoInPit(nights[0], elsewhere)} {
		refused := engine.CancelRequest{BookingID: s.sell(r).BookingID, WriteOff: true}
		wantInvalid(t, what, errOf(s.CancelBooking(ctx, refused)), "restock")
		wantInvalid(t, "a preview of "+what, errOf(s.PreviewCancel(ctx, refused)), "restock")
	}
}
