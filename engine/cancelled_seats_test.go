package engine_test

import (
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestCancelledEventHasNothingAvailable(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: enginetest.NewClock(firstNight)}
	n := openInnWith(t, cfg, 2, nil)
	ctx := t.Context()
	id := n.ids[0]
	beds := []engine.AreaRequest{{AreaID: "dorm", Quantity: 1}}
	must(n.Block(ctx, engine.BlockRequest{EventID: id, SeatIDs: []string{"103"}, Areas: beds, Channel: "agency", ChannelKey: "the agency's key", IdempotencyKey: newKey()}))(t)
	must(n.PutPackage(ctx, engine.PackageChange{EventID: id, Name: "both", EventIDs: n.ids, Prices: categoryPrices{"double": euros(1)}}))(t)
	book(t, n.Engine, hold(t, n.Engine, id, "101"))
	must(n.CancelEvent(ctx, engine.EventCancellation{EventID: id, Reason: "flood"}))(t)
	enginetest.Drain(t, n.Engine)

	check := func() {
		t.Helper()
		event := readCounts(t, n.Engine, id)
		n.same("the seats", event.Seats, engine.SeatCounts{Total: 4, Blocked: 4})
		n.same("the areas", event.Areas, []engine.AreaCount{{AreaID: "dorm", Capacity: 4, Blocked: 4}})
		seatMap := must(n.SeatMap(ctx, id, 0))(t)
		n.same("the map", []any{seatMap.Packed, seatMap.Areas, seatMap.Epoch}, []any{[]byte{0xff}, event.Areas, event.Epoch})
		n.same("the cursor", must(n.Cursors(ctx))(t)[id], must(n.SeatVersion(ctx, id))(t))
		n.same("the alternatives", len(must(n.Alternatives(ctx, id, []string{"101"}, 1))(t)), 0)
		n.same("the level", must(n.Stock(id).Levels(ctx))(t)["dorm"].Free, 0)
		n.same("the live figures", must(boxoffice.Of(n.Engine).OnSale(ctx, id))(t).Places.Free, 0)
		channel := must(n.ChannelAccess(ctx, engine.ChannelRequest{EventID: id, ChannelKey: "the agency's key"}))(t)
		n.same("the channel", len(channel.SeatIDs)+len(channel.Areas), 0)
		n.same("the other night", readCounts(t, n.Engine, n.ids[1]).Seats.Available, 4)
	}
	check()
	n.Engine = reopen(t, n.Engine, cfg)
	check()
}

func TestWatchersLearnThatACancelledEventHasNothingAvailable(t *testing.T) {
	t.Parallel()
	n := openInn(t, 1, nil)
	ctx := t.Context()
	id := n.ids[0]
	booking := book(t, n.Engine, hold(t, n.Engine, id, "101"))
	before := must(n.SeatVersion(ctx, id))(t)
	one := must(n.Watch(ctx, id, before))(t)
	defer one.Close()
	all := must(n.WatchAll(ctx, engine.EventFilter{}, must(n.Cursors(ctx))(t)))(t)
	defer all.Close()

	must(n.CancelEvent(ctx, engine.EventCancellation{EventID: id, Reason: "flood", KeepBookings: true}))(t)
	after := must(n.SeatVersion(ctx, id))(t)
	if after == before {
		t.Fatal("a cached map would stay valid")
	}
	wantIs(t, "a watcher", errOf(one.Next(ctx)), engine.ErrEpochChanged)
	delta := must(all.Next(ctx))(t)
	want := []engine.SeatChange{{Seat: 0, Status: engine.SeatBooked}}
	for seat := uint32(1); seat < 4; seat++ {
		want = append(want, engine.SeatChange{Seat: seat, Status: engine.SeatBlocked})
	}
	if !slices.Equal(delta.Seats, want) || !slices.Equal(delta.Areas, []engine.AreaFree{{}}) || delta.Cursor != after {
		t.Errorf("the watcher of all events gets %+v", delta)
	}

	again := must(n.Watch(ctx, id, after))(t)
	defer again.Close()
	must(n.CancelBooking(ctx, engine.CancelRequest{BookingID: booking.BookingID}))(t)
	n.same("a seat that comes back", must(again.Next(ctx))(t).Seats, []engine.SeatChange{{Seat: 0, Status: engine.SeatBlocked}})
}
