package engine_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/shard"
	"github.com/usherhq/usher/shard/boxoffice"
)

// Released versions stored times after the year 9999, and numbers that no float64 holds.
func TestBadStoredValuesBreakNothing(t *testing.T) {
	logger, log := newLog()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 1, Logger: logger}
	e, event := open(t, cfg)
	ctx := t.Context()
	set := e.Parts().Replicas
	year10000 := time.Date(10_000, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli()
	ref := must(e.Parts().Catalog.Event(ctx, event))(t)
	spec := ref.Settings
	spec.EventDate = "9999-12-31"
	must(set.Commit(ctx, ref.Group, &boxoffice.ChangeEvent{Event: ref.No, Meta: must(spec.Encode())(t), OffsaleAt: year10000, Rules: spec.Rules()}))(t)
	must(set.Commit(ctx, 0, &directory.PutKey{ID: "key_endless", Name: "n", Role: "viewer", Expires: year10000}))(t)
	must(set.Commit(ctx, ref.Group, &boxoffice.ImportBookings{Event: ref.No, Items: []boxoffice.ImportedBooking{{
		Import: shard.Import{Holder: []byte("ann"), Seats: []uint32{0}}, BookedAt: 1,
		Order: boxoffice.Order{Reference: "1", Free: []boxoffice.OrderField{{Key: "n", Kind: boxoffice.FreeJSON, Value: "1e999"}}},
	}}}))(t)

	e = reopen(t, e, cfg)
	bookings := must(e.Bookings(ctx, engine.BookingQuery{EventID: event}))(t)
	feed := must(e.Feed(ctx, engine.FeedQuery{News: true}))(t)
	for _, list := range []any{must(e.Events(ctx, engine.EventFilter{}))(t), must(e.Access().Keys(ctx))(t), feed, bookings} {
		noError(t, json.Unmarshal(must(json.Marshal(list))(t), new(any)))
	}
	if len(feed.Items) != 2 || len(bookings.Items) != 1 {
		t.Fatalf("%d items in the feed, and %d bookings", len(feed.Items), len(bookings.Items))
	}
	for _, id := range []string{"event=" + event, "key=key_endless", "booking=" + bookings.Items[0].BookingID} {
		enginetest.Eventually(t, "a warning with "+id, func() bool { return logged(log, "WARN", id) > 0 })
	}

	change := func(to func(*engine.EventSpec)) engine.Event {
		return must(e.ChangeEvent(ctx, engine.EventChange{EventID: event, Change: func(s *engine.EventSpec) error { to(s); return nil }}))(t)
	}
	if got := change(func(s *engine.EventSpec) { s.Name = "Typo" }).OffsaleAt; got.Year() != 9999 {
		t.Errorf("after another change the sale ends at %v", got)
	}
	if got := change(func(s *engine.EventSpec) { s.EventDate = "2099-06-01" }).OffsaleAt; got.Year() != 2099 {
		t.Errorf("after the correction the sale ends at %v", got)
	}
	must(e.Access().Revoke(ctx, "key_endless"))(t)
	must(e.ChangeBooking(ctx, engine.BookingChange{BookingID: bookings.Items[0].BookingID, OrderReference: new("2")}))(t)
}

// An import whose last batch is rejected has stored the earlier ones.
func TestOutcomeOfAnImportThatFailsHalfway(t *testing.T) {
	e := start(t, engine.Config{Groups: 3})
	ctx := t.Context()
	var items []engine.ImportItem
	var groups []int
	for i := range 3 {
		event := eventOn(t, e, fmt.Sprint("hall", i), smallChart(1))
		items = append(items, engine.ImportItem{EventID: event, SeatIDs: []string{"A-1"}, OrderReference: fmt.Sprint(i)})
		groups = append(groups, must(e.Parts().Catalog.Event(ctx, event))(t).Group)
	}
	if groups[1] == groups[0] || groups[1] == groups[2] {
		t.Fatalf("the events are in the groups %v", groups)
	}
	resume := e.StallReplica(groups[1])
	done := make(chan error)
	go func() { done <- errOf(e.ImportBookings(ctx, engine.ImportRequest{Items: items})) }()
	enginetest.Eventually(t, "the first batch", func() bool { return must(e.Event(ctx, items[0].EventID))(t).Seats.Booked == 1 })
	must(e.Parts().Replicas.Commit(ctx, groups[2], &boxoffice.CancelEvent{Reason: "storm"}))(t)
	resume()
	if err := <-done; engine.OutcomeOf(err) != engine.OutcomeUnknown {
		t.Errorf("%v has the outcome %s", err, engine.OutcomeOf(err))
	}
}
