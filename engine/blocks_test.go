package engine_test

import (
	"bytes"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

func inPit(places int) []engine.AreaRequest {
	return []engine.AreaRequest{{AreaID: "pit", Quantity: places}}
}

func TestBlocksEndAfterARestartAndARestore(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	clock := enginetest.NewClock(time.Now())
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Clock: clock}
	e, ids := openHouse(t, cfg, engine.EventSpec{})
	until := clock.Now().Add(time.Hour).Format(time.RFC3339)
	must(e.Block(ctx, engine.BlockRequest{EventID: ids[0], SeatIDs: []string{"A-1"}, Areas: inPit(5), Until: until, IdempotencyKey: newKey()}))(t)
	noError(t, enginetest.Snapshot(e))
	must(e.Block(ctx, engine.BlockRequest{EventID: ids[0], Areas: inPit(3), Until: until, Channel: "fans", ChannelKey: "open sesame", IdempotencyKey: newKey()}))(t)
	var backup bytes.Buffer
	noError(t, e.Backup(ctx, &backup))
	wantBlocked := func(what string, e *engine.Engine, seats, places int) {
		t.Helper()
		enginetest.Drain(t, e)
		if ev := must(e.Event(ctx, ids[0]))(t); ev.Seats.Blocked != seats || ev.Areas[0].Blocked != places || ev.Areas[0].Free != 20-places {
			t.Errorf("%s: %+v and %+v, want %d seats and %d places blocked", what, ev.Seats, ev.Areas[0], seats, places)
		}
		noError(t, enginetest.Check(e))
	}

	e = reopen(t, e, cfg)
	wantBlocked("restarted", e, 1, 8)
	clock.Advance(time.Hour)
	wantBlocked("at the end", e, 0, 0)

	noError(t, e.Close())
	cfg.Dir = filepath.Join(t.TempDir(), "restored")
	must(engine.Restore(ctx, bytes.NewReader(backup.Bytes()), cfg.Dir, engine.RestoreOptions{}))(t)
	e = start(t, cfg)
	clock.Advance(time.Hour) // log time goes on from the backup's
	wantBlocked("restored after the end", e, 0, 0)
}

func TestChannelsOfATokenOpenPlaces(t *testing.T) {
	t.Parallel()
	e, ids := openHouse(t, engine.Config{}, engine.EventSpec{})
	must(e.Block(t.Context(), engine.BlockRequest{EventID: ids[0], SeatIDs: []string{"A-1"}, Channel: "press", ChannelKey: "extra extra"}))(t)
	must(e.Block(t.Context(), engine.BlockRequest{EventID: ids[0], Areas: inPit(20), Channel: "fans", ChannelKey: "open sesame", IdempotencyKey: newKey()}))(t)
	_ = refused(t, e, engine.HoldRequest{EventID: ids[0], Areas: inPit(1), Channels: []string{"press"}}, engine.ErrSeatsUnavailable)
	claim(t, e, engine.HoldRequest{EventID: ids[0], Areas: inPit(2), Channels: []string{"press", "fans"}})
	claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-2"}, Channels: []string{""}}) // no channel has this name
}

func TestBlockedPlacesAreNotResold(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e, ids := openHouse(t, engine.Config{}, engine.EventSpec{})
	buy := func(places int) engine.Booking {
		return book(t, e, claim(t, e, engine.HoldRequest{EventID: ids[0], Areas: inPit(places)}))
	}
	seller := buy(20)
	wantResold := func(want int) {
		t.Helper()
		enginetest.Drain(t, e)
		items := must(e.Resale(ctx, seller.BookingID))(t).Items
		if sold := slices.DeleteFunc(items, func(i engine.ResaleItem) bool { return i.Status != engine.ResaleSold }); len(sold) != want {
			t.Errorf("%d places are resold, want %d", len(sold), want)
		}
		noError(t, enginetest.Check(e))
	}
	enginetest.Drain(t, e)
	must(e.GiveBack(ctx, engine.ResaleRequest{BookingID: seller.BookingID, Areas: inPit(5), IdempotencyKey: newKey()}))(t)
	must(e.Block(ctx, engine.BlockRequest{EventID: ids[0], Areas: inPit(3), IdempotencyKey: newKey()}))(t)
	buy(2)
	wantResold(2)
	must(e.Block(ctx, engine.BlockRequest{EventID: ids[0], Areas: inPit(3), Unblock: true, IdempotencyKey: newKey()}))(t)
	buy(3)
	wantResold(5)
}
