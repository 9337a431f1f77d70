package engine_test

import (
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/ledger"
)

// haltGroupOf makes an event's group panic, and returns the skip that resumes it.
func haltGroupOf(t *testing.T, e *engine.Engine, event string) (skip engine.SkipRequest) {
	t.Helper()
	group, err := e.Panic(t.Context(), event)
	wantErr(t, "the command that panics", err, engine.ErrHalted, engine.OutcomeUnknown)
	eventually(t, "all replicas halt", func() bool {
		for _, s := range e.Admin().Status() {
			if s.Group == group && s.Panic == nil {
				return false
			} else if s.Group == group {
				skip = engine.SkipRequest{Group: group, Entry: s.Panic.Entry, Command: s.Panic.Command}
			}
		}
		return true
	})
	return skip
}

// readFeed returns the bookings in the feed after a cursor, one on each page, and the last page.
func readFeed(t *testing.T, e *engine.Engine, after string) (bookings []string, page engine.FeedPage) {
	t.Helper()
	for page = (engine.FeedPage{Next: after, More: true}); page.More; {
		page = must(e.Feed(t.Context(), engine.FeedQuery{After: page.Next, Limit: 1}))(t)
		for _, it := range page.Items {
			bookings = append(bookings, it.Booking.BookingID)
		}
	}
	return bookings, page
}

func TestOtherGroupsSellAfterAPanic(t *testing.T) {
	withReplicas(t, func(t *testing.T, replicas int) {
		ctx := t.Context()
		cfg := engine.Config{Dir: t.TempDir(), Groups: 2, Replicas: replicas}
		e, halted := open(t, cfg)
		other := newEvent(t, e, "2099-05-02")
		before := bookFor(t, e, "ada", halted, "A-1")
		kept := hold(t, e, halted, "A-2")
		enginetest.Drain(t, e)
		skip := haltGroupOf(t, e, halted)

		for i, when := range []string{"live", "after a restart"} {
			noError(t, e.Ready())
			_, err := e.Hold(ctx, engine.HoldRequest{EventID: halted, SeatIDs: []string{"A-3"}, HolderID: "bob"})
			wantErr(t, when+": a hold in the halted group", err, engine.ErrHalted, engine.OutcomeNotApplied)
			wantIs(t, when+": its booking", errOf(e.BookingByID(ctx, before.BookingID)), engine.ErrHalted)
			wantIs(t, when+": its bookings", errOf(e.Bookings(ctx, engine.BookingQuery{EventID: halted})), engine.ErrHalted)
			wantIs(t, when+": a backup", e.Backup(ctx, io.Discard), engine.ErrHalted)
			both := engine.HoldRequest{Items: items([]string{other, halted}, "B-1"), HolderID: "bob"}
			wantIs(t, when+": a hold over both groups", errOf(e.Hold(ctx, both)), engine.ErrHalted)

			bookFor(t, e, "ada", other, fmt.Sprint("A-", i+1))
			hold(t, e, newEvent(t, e, fmt.Sprint("2099-05-1", i)), "A-1") // the halted group has fewer events
			fresh := engine.WithConsistency(ctx, engine.Linearizable)
			events := must(e.Events(fresh, engine.EventFilter{}))(t)
			bookings := must(e.Bookings(fresh, engine.BookingQuery{HolderID: "ada"}))(t)
			holds := must(e.Holds(fresh, engine.HoldQuery{HolderID: "ada"}))(t)
			if len(events.Items) != i+2 || len(bookings.Items) != i+1 || len(holds.Items) != i+1 || len(must(e.Cursors(ctx))(t)) != i+2 {
				t.Errorf("%s: %d events, %d bookings, %d holds", when, len(events.Items), len(bookings.Items), len(holds.Items))
			}
			incomplete := []bool{
				events.Incomplete, bookings.Incomplete, holds.Incomplete,
				must(e.OpenPayments(ctx, engine.PaymentQuery{}))(t).Incomplete,
				must(e.Admin().EndedPayments(ctx, engine.PaymentQuery{}))(t).Incomplete,
				must(e.Admin().FailedMessages(ctx, engine.FailedMessageQuery{}))(t).Incomplete,
				must(boxoffice.Of(e).Disputes(ctx, ledger.DisputeQuery{}))(t).Incomplete,
				!must(e.Events(ctx, engine.EventFilter{VenueID: "elsewhere"}))(t).Incomplete,
				!must(e.Bookings(ctx, engine.BookingQuery{EventID: other}))(t).Incomplete,
			}
			if slices.Contains(incomplete, false) {
				t.Errorf("%s: lists are marked wrongly: %v", when, incomplete)
			}
			if i == 0 {
				e = reopen(t, e, cfg)
			}
		}

		wantInvalid(t, "a skip in the directory", errOf(e.Admin().SkipCommand(ctx, engine.SkipRequest{Entry: 1, Command: 1})), "group")
		if s := must(e.Admin().SkipCommand(ctx, skip))(t); s.Next != nil {
			t.Fatalf("halted again: %+v", s.Next)
		}
		must(e.BookingByID(ctx, before.BookingID))(t)
		book(t, e, kept)
		if events := must(e.Events(ctx, engine.EventFilter{}))(t); len(events.Items) != 4 || events.Incomplete {
			t.Errorf("after the skip: %+v", events)
		}
		noError(t, e.Backup(ctx, io.Discard))
	})
}

// TestFeedLosesNothingToAPanic: also a booking with a part in each group arrives, and holds up only its own group.
func TestFeedLosesNothingToAPanic(t *testing.T) {
	t.Parallel()
	e, halted := open(t, engine.Config{Groups: 3})
	second, third := newEvent(t, e, "2099-05-02"), newEvent(t, e, "2099-05-03")
	watcher := must(e.WatchAll(t.Context(), engine.EventFilter{}, nil))(t)
	defer watcher.Close()
	heldBack := []string{
		bookFor(t, e, "ada", halted, "A-1").BookingID,
		book(t, e, claim(t, e, engine.HoldRequest{Items: items([]string{second, halted}, "A-2")})).BookingID,
	}
	enginetest.Drain(t, e) // a capture moves its booking to the end of the feed
	heldBack = append(heldBack, bookFor(t, e, "ada", second, "A-3").BookingID)
	free := bookFor(t, e, "ada", third, "A-1").BookingID
	enginetest.Drain(t, e)
	skip := haltGroupOf(t, e, halted)

	got, page := readFeed(t, e, "")
	if !slices.Equal(got, []string{free}) || !page.Incomplete {
		t.Errorf("while halted the feed has %q, incomplete: %v", got, page.Incomplete)
	}
	for range 2 {
		if d := must(watcher.Next(t.Context()))(t); d.EventID == halted {
			t.Error("the watcher has seats of the halted group")
		}
	}
	must(e.Admin().SkipCommand(t.Context(), skip))(t)
	got, page = readFeed(t, e, page.Next)
	slices.Sort(got)
	slices.Sort(heldBack)
	if !slices.Equal(got, heldBack) || page.Incomplete {
		t.Errorf("after the skip the feed has %q, want %q; incomplete: %v", got, heldBack, page.Incomplete)
	}
	if d := must(watcher.Next(t.Context()))(t); d.EventID != halted {
		t.Errorf("after the skip the watcher has %s", d.EventID)
	}
}

// TestHaltedGroupKeepsItsChartPrivate: whether its events are published cannot be read.
func TestHaltedGroupKeepsItsChartPrivate(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 2})
	putChart(t, e, "secret", smallChart(2))
	hidden := must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "hall", EventDate: "2099-05-02", ChartID: "secret", Unpublished: true}))(t)
	haltGroupOf(t, e, hidden.EventID)
	buyer := engine.WithCaller(t.Context(), engine.Caller{Identity: &access.Identity{Role: access.Buyer}})
	for chart, want := range map[string]error{"secret": engine.ErrHalted, "small": nil} {
		_, _, err := e.Chart(buyer, chart, "")
		wantIs(t, chart, err, want)
	}
}

// TestHaltedReplicaDoesNotGuessWhyASaleIsOver: a replica can stop between a claim's rejection and its response.
func TestHaltedReplicaDoesNotGuessWhyASaleIsOver(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 2})
	must(e.CancelEvent(t.Context(), engine.EventCancellation{EventID: id, Reason: "Storm"}))(t)
	ref := refOf(t, e, id)
	wantIs(t, "a running replica", engine.SaleOver(ref), engine.ErrEventCancelled)
	haltGroupOf(t, e, id)
	wantErr(t, "a halted replica", engine.SaleOver(ref), engine.ErrHalted, engine.OutcomeNotApplied)
}

// A halted replica cannot tell that an earlier attempt was granted.
func TestHaltedGroupRejectsNoRetry(t *testing.T) {
	t.Parallel()
	e, event := open(t, engine.Config{Groups: 1})
	request := keyed(engine.HoldRequest{EventID: event, SeatIDs: []string{"A-1"}, HolderID: "ada"})
	claim(t, e, request)
	must(e.ChangeEvent(t.Context(), addRoom(event, nil)))(t)
	claim(t, e, request)

	wantIs(t, "the halt", e.Halt(t.Context(), 1), engine.ErrHalted)
	wantIs(t, "the retry", errOf(e.Hold(t.Context(), request)), engine.ErrHalted)
}
