package engine_test

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/report"
	"github.com/usherhq/usher/internal/serving"
)

// roundTrips counts how often a call asks a leader.
type roundTrips struct{ atomic.Int32 }

func (r *roundTrips) Pause()                     { r.Add(1) }
func (*roundTrips) Resume(context.Context) error { return nil }

func TestListsAskEachLeaderOnce(t *testing.T) {
	t.Parallel()
	e, ids := nights(t, engine.Config{Groups: 3}, "")
	for i := 1; i <= 8; i++ {
		if h := claim(t, e, engine.HoldRequest{HolderID: "ada", Items: items(ids, fmt.Sprint("A-", i))}); i%2 == 0 {
			must(e.Book(t.Context(), engine.BookRequest{HoldID: h.HoldID, PaymentMethod: "sandbox"}))(t)
		}
	}
	wantHeld(t, e, ids, 12, 12)
	var trips roundTrips
	// All calls share this context, and none may rely on the waits of an earlier one.
	ctx := serving.WithPauser(engine.WithConsistency(t.Context(), engine.Linearizable), &trips)
	want := func(list string, n int32, err error) {
		t.Helper()
		if got := trips.Swap(0); got != n || err != nil {
			t.Errorf("%s: %d round trips, want %d: %v", list, got, n, err)
		}
	}
	want("an event's bookings", 3, errOf(e.Bookings(ctx, engine.BookingQuery{EventID: ids[1]})))
	want("a holder's bookings", 3, errOf(e.Bookings(ctx, engine.BookingQuery{HolderID: "ada"})))
	want("the newest bookings", 3, errOf(e.Bookings(ctx, engine.BookingQuery{Newest: true})))
	want("guests", 3, errOf(boxoffice.Of(e).Guests(ctx, boxoffice.GuestQuery{EventID: ids[1]})))
	want("the door's list", 3, errOf(boxoffice.Of(e).DoorList(ctx, boxoffice.DoorListQuery{EventID: ids[1]})))
	want("holds", 3, errOf(e.Holds(ctx, engine.HoldQuery{HolderID: "ada"})))
	want("the feed: for its entries, and for their parts", 6, errOf(e.Feed(ctx, engine.FeedQuery{})))
	want("events, with the directory", 4, errOf(e.Events(ctx, engine.EventFilter{})))
	want("ledgers, with the directory", 4, boxoffice.Of(e).Reports().Ledgers(ctx, report.LedgerQuery{}, func(report.Share) {}))
	want("open payments", 3, errOf(e.OpenPayments(ctx, engine.PaymentQuery{})))
}
