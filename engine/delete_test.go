package engine_test

import (
	"bytes"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/quota"
	"github.com/usherhq/usher/raftfsm/directory"
	"github.com/usherhq/usher/raftfsm/inspect"
	"github.com/usherhq/usher/shard/boxoffice"
)

func deleteEvent(t testing.TB, e *engine.Engine, id string) error {
	return e.DeleteEvent(t.Context(), engine.EventDeletion{EventID: id})
}

// totalsOf returns what each group has, from a backup, whose invariants it checks.
func totalsOf(t testing.TB, e *engine.Engine) []engine.GroupTotals {
	t.Helper()
	var backup bytes.Buffer
	noError(t, e.Backup(t.Context(), &backup))
	return must(engine.VerifyBackup(&backup))(t).Groups
}

func wantNothingLeft(t testing.TB, e *engine.Engine) {
	t.Helper()
	for _, g := range totalsOf(t, e) {
		if g.Totals != (engine.Totals{Rooms: g.Rooms}) {
			t.Errorf("group %d has %+v", g.Group, g.Totals)
		}
	}
}

// deleteInGroup takes only the first step of a deletion, as a node does that crashes then.
func deleteInGroup(t *testing.T, e *engine.Engine, id string) {
	ref := must(e.Parts().Catalog.Event(t.Context(), id))(t)
	must(e.Parts().Replicas.Commit(t.Context(), ref.Group, &boxoffice.DeleteEvent{ID: id, Placement: ref.Nonce}))(t)
}

// TestDeleteEvent: everything of the event goes, those who follow it are told, and a new event with its id has nothing of it.
func TestDeleteEvent(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{Groups: 2})
	ctx := t.Context()
	spec := eventAt("hall", 1)
	putChart(t, e, "small", smallChart(3))
	putChart(t, e, "large", smallChart(4))
	spec.WaitingRoom = waitingRoom(nil)
	old := must(e.CreateEvent(ctx, spec))(t)
	id := old.EventID
	ada := admittedTo(t, e, id, "ada")
	h := claim(t, e, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "ada", AdmissionToken: ada.AdmissionToken})
	must(e.ChangeChart(ctx, engine.ChartChange{EventID: id, ChartID: "large", Prices: map[string]engine.Money{"stalls": euros(100), "circle": euros(0)}}))(t)
	one := must(e.Watch(ctx, id, must(e.SeatVersion(ctx, id))(t)))(t)
	defer one.Close()
	all := must(e.WatchAll(ctx, engine.EventFilter{}, nil))(t)
	defer all.Close()

	noError(t, deleteEvent(t, e, id))
	wantIs(t, "again", deleteEvent(t, e, id), engine.ErrUnknownEvent)
	wantIs(t, "the event", errOf(e.Event(ctx, id)), engine.ErrUnknownEvent)
	wantIs(t, "its watcher", errOf(one.Next(ctx)), engine.ErrUnknownEvent)
	if page, cursors := must(e.Events(ctx, engine.EventFilter{}))(t), must(e.Cursors(ctx))(t); len(page.Items)+len(cursors) > 0 {
		t.Errorf("it is listed: %+v %v", page, cursors)
	}
	feed := must(e.Feed(ctx, engine.FeedQuery{News: true}))(t).Items
	if len(feed) != 1 || feed[0].Type != "event.deleted" || *feed[0].News.(*engine.DeletedEvent) != (engine.DeletedEvent{EventID: id, VenueID: "hall"}) {
		t.Errorf("the feed has %+v", feed)
	}

	if next := must(e.CreateEvent(ctx, spec))(t); next.EventID != id || next.Epoch == old.Epoch || next.Seats.Available != 30 || roomOf(t, e, id).Joined != 0 {
		t.Errorf("the new event is %+v", next)
	}
	wantIs(t, "the old hold", errOf(e.HoldByID(ctx, h.HoldID)), engine.ErrUnknownHold)
	wantIs(t, "its payment", errOf(e.Book(ctx, bookRequest(h, ""))), engine.ErrUnknownHold)
	wantIs(t, "the old place in the queue", errOf(e.QueuePlace(ctx, ada.Ticket)), engine.ErrUnknownTicket)
	request := engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "ada", AdmissionToken: ada.AdmissionToken}
	if _, err := e.Hold(ctx, request); err == nil {
		t.Error("the old admission is valid")
	}
	request.AdmissionToken = admittedTo(t, e, id, "ada").AdmissionToken
	claim(t, e, request)
	if d := must(all.Next(ctx))(t); d.EventID != id || d.Chart.Len() != 30 {
		t.Errorf("the watcher of all events gets %+v", d)
	}

	noError(t, deleteEvent(t, e, id))
	for _, chart := range []string{"small", "large"} {
		noError(t, e.DeleteChart(ctx, engine.ChartDeletion{ChartID: chart}))
	}
	wantNothingLeft(t, e)
}

// TestEventInUseStays: money, and holds of other events, keep an event.
func TestEventInUseStays(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(firstNight)
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 2}), enginetest.WithClock(clock))
	ctx := t.Context()
	putChart(t, e, "small", smallChart(3))
	var ids []string
	for day := 1; day <= 4; day++ {
		spec := eventAt("hall", day)
		spec.Prices = map[string]engine.Money{"stalls": euros(5000), "circle": euros(0)}
		ids = append(ids, must(e.CreateEvent(ctx, spec))(t).EventID)
	}
	b := bookFor(t, e, "ada", ids[0], "A-1")
	must(e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID}))(t)
	wantIs(t, "the payment", errOf(e.Book(ctx, bookRequest(hold(t, e, ids[1], "A-1"), `{"method":"sandbox","outcome":"decline"}`))), engine.ErrPaymentDeclined)
	both := claim(t, e, engine.HoldRequest{HolderID: "bob", Items: items(ids[2:], "A-1")})
	for _, id := range ids {
		wantRefusal(t, id, deleteEvent(t, e, id), engine.ErrEventInUse)
	}

	noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: both.HoldID}))
	enginetest.Drain(t, e)
	noError(t, deleteEvent(t, e, ids[3]))
	wantIs(t, "a hold with the deleted event", errOf(e.HoldByID(ctx, both.HoldID)), engine.ErrUnknownHold)
	clock.Advance(25 * time.Hour)
	noError(t, deleteEvent(t, e, ids[1]))
	noError(t, deleteEvent(t, e, ids[2]))
	wantRefusal(t, "with a cancelled booking", deleteEvent(t, e, ids[0]), engine.ErrEventInUse)
	totalsOf(t, e)
}

// TestDeletionRacesWithSales: either the event is deleted or the sale stands, and a hold over two events is whole or gone.
func TestDeletionRacesWithSales(t *testing.T) {
	t.Parallel()
	e, other := open(t, engine.Config{Groups: 2})
	ctx := t.Context()
	for day := 1; day <= 20; day++ {
		id := must(e.CreateEvent(ctx, eventAt("hall", day)))(t).EventID
		var sale, deletion error
		var all sync.WaitGroup
		if day%2 == 0 {
			h := hold(t, e, id, "A-1")
			all.Go(func() { _, sale = e.Book(ctx, bookRequest(h, "")) })
		} else {
			all.Go(func() {
				_, sale = e.Hold(ctx, engine.HoldRequest{HolderID: "ada", Items: items([]string{other, id}, seatIDs(3, 10)[day])})
			})
		}
		all.Go(func() { deletion = deleteEvent(t, e, id) })
		all.Go(func() { wantIs(t, "the list", errOf(e.Events(ctx, engine.EventFilter{Status: engine.EventOpen})), nil) })
		all.Wait()
		gone := errors.Is(sale, engine.ErrUnknownEvent) || errors.Is(sale, engine.ErrUnknownHold)
		if !(deletion == nil && gone || sale == nil && errors.Is(deletion, engine.ErrEventInUse)) {
			t.Errorf("day %d: the sale: %v; the deletion: %v", day, sale, deletion)
		}
	}
	totalsOf(t, e)
}

// TestLateRetriesAfterADeletion neither bring the old event back, nor delete the new one or a new chart.
func TestLateRetriesAfterADeletion(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ctx := t.Context()
	spec := eventAt("hall", 1)
	spec.IdempotencyKey = "first"
	deletion := engine.EventDeletion{EventID: must(e.CreateEvent(ctx, spec))(t).EventID, IdempotencyKey: "once"}
	noError(t, e.DeleteEvent(ctx, deletion))
	noError(t, e.DeleteEvent(ctx, deletion))
	wantIs(t, "the creation", errOf(e.CreateEvent(ctx, spec)), engine.ErrEventDeleted)
	must(e.CreateEvent(ctx, eventAt("hall", 1)))(t)
	noError(t, e.DeleteEvent(ctx, deletion))
	must(e.Event(ctx, deletion.EventID))(t)

	for range 2 {
		putChart(t, e, "spare", smallChart(1))
		noError(t, e.DeleteChart(ctx, engine.ChartDeletion{ChartID: "spare", IdempotencyKey: "once"}))
	}
	must(findChart(ctx, e, "spare", ""))(t)
}

// TestInterruptedDeletionIsFinished, by a retry, by a new event, or by the group's leader, also after a restore.
func TestInterruptedDeletionIsFinished(t *testing.T) {
	t.Parallel()
	cfg := engine.Config{Dir: t.TempDir(), Groups: 2}
	e, _ := open(t, cfg)
	ctx := t.Context()
	var ids []string
	for day := 1; day <= 3; day++ {
		ids = append(ids, must(e.CreateEvent(ctx, tourAt("arena", day, "tour")))(t).EventID)
	}
	for _, id := range ids {
		deleteInGroup(t, e, id)
	}
	var backup bytes.Buffer
	noError(t, e.Backup(ctx, &backup))
	noError(t, e.Close())
	if report := must(inspect.Folders(ctx, cfg.Dir))(t); len(report.Problems) > 0 {
		t.Errorf("usher check finds %q", report.Problems)
	}

	cfg.Dir = filepath.Join(t.TempDir(), "restored")
	must(engine.Restore(ctx, bytes.NewReader(backup.Bytes()), cfg.Dir, engine.RestoreOptions{}))(t)
	clock := enginetest.NewClock(time.Now())
	e = enginetest.OpenOnDisk(t, enginetest.WithConfig(cfg), enginetest.WithClock(clock))
	if page := must(e.Events(ctx, engine.EventFilter{VenueID: "arena"}))(t); len(page.Items) > 0 {
		t.Errorf("deleted events are listed: %+v", page.Items)
	}
	wantIs(t, "a read", errOf(e.Event(ctx, ids[0])), engine.ErrUnknownEvent)
	if err := deleteEvent(t, e, ids[0]); err != nil && !errors.Is(err, engine.ErrUnknownEvent) { // the leader may be quicker
		t.Error(err)
	}
	must(e.CreateEvent(ctx, tourAt("arena", 2, "tour")))(t)
	enginetest.Eventually(t, "only the new event counts", func() bool {
		clock.Advance(time.Minute)
		return usedBy(t, e, "arena", quota.Events) == 1
	})
	if r := roomOf(t, e, ids[1]); !slices.Equal(r.Events, ids[1:2]) {
		t.Errorf("its room has %v", r.Events)
	}
}

// TestDeletedNightLeavesItsSeries: the queue of the other nights goes on, and the night's place in the room can be used again.
func TestDeletedNightLeavesItsSeries(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	var ids []string
	for day := 1; day <= 16; day++ {
		ids = append(ids, must(e.CreateEvent(t.Context(), tourAt("hall", day, "run")))(t).EventID)
	}
	ada := joinWith(t, e, engine.JoinRequest{EventID: ids[0], HolderID: "ada", Nights: ids[:2]})
	noError(t, deleteEvent(t, e, ids[0]))
	if p, r := positionOf(t, e, ada.Ticket), roomOf(t, e, ids[1]); !slices.Equal(p.Events, ids[1:2]) || !slices.Equal(r.Events, ids[1:]) {
		t.Errorf("ada wants %v of %v", p.Events, r.Events)
	}
	last := must(e.CreateEvent(t.Context(), tourAt("hall", 17, "run")))(t).EventID
	claim(t, e, engine.HoldRequest{EventID: last, SeatIDs: []string{"A-1"}, HolderID: "bob", AdmissionToken: admittedTo(t, e, last, "bob").AdmissionToken})
	totalsOf(t, e)
}

// TestDeleteChart: only the owner's own events keep a chart.
func TestDeleteChart(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 2})
	a := organizer(t, "arena")
	b := organizer(t, "club")
	chart := engine.ChartDeletion{ChartID: "arena"}
	wantRefusal(t, "before it is stored", e.DeleteChart(a, chart), engine.ErrUnknownChart)
	noError(t, storeRows(a, e, "arena", 2))
	own := must(e.CreateEvent(a, engine.EventSpec{VenueID: "arena", EventDate: "2099-01-01", ChartID: "arena"}))(t)
	guest := must(e.CreateEvent(b, engine.EventSpec{VenueID: "club", EventDate: "2099-01-01", ChartID: "arena"}))(t)
	wantRefusal(t, "in use", e.DeleteChart(a, chart), engine.ErrChartInUse)

	must(e.ChangeChart(a, engine.ChartChange{EventID: own.EventID, ChartID: "small"}))(t)
	noError(t, e.DeleteChart(a, chart))
	wantIs(t, "by its id", errOf(findChart(a, e, "arena", "")), engine.ErrUnknownChart)
	must(findChart(b, e, "arena", guest.ChartSHA256))(t)
	hold(t, e, guest.EventID, "B-1")
	if usedBy(t, e, "arena", quota.Charts) != 0 || usedBy(t, e, "club", quota.ChartBytes) == 0 {
		t.Error("the version does not count for the venue that uses it")
	}
	wantRefusal(t, "a chart that an event has moved to", e.DeleteChart(t.Context(), engine.ChartDeletion{ChartID: "small"}), engine.ErrChartInUse)
	noError(t, deleteEvent(t, e, guest.EventID))
	wantIs(t, "after its last event", errOf(findChart(b, e, "arena", guest.ChartSHA256)), engine.ErrUnknownChart)
}

// TestChartDeletionRacesWithCreation: no event is left without its chart.
func TestChartDeletionRacesWithCreation(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{Groups: 2})
	for day := 1; day <= 15; day++ {
		putChart(t, e, "small", smallChart(1))
		var creation, deletion error
		var both sync.WaitGroup
		both.Go(func() { _, creation = e.CreateEvent(t.Context(), eventAt("hall", day)) })
		both.Go(func() { deletion = e.DeleteChart(t.Context(), engine.ChartDeletion{ChartID: "small"}) })
		both.Wait()
		switch id := fmt.Sprintf("hall:2099-01-%02d", day); {
		case creation == nil && errors.Is(deletion, engine.ErrChartInUse):
			hold(t, e, id, "A-1")
			noError(t, deleteEvent(t, e, id))
		case deletion != nil || !errors.Is(creation, engine.ErrUnknownChart) || engine.OutcomeOf(creation) != engine.OutcomeNotApplied:
			t.Fatalf("the creation: %v; the deletion: %v", creation, deletion)
		}
	}
}

// TestLeftoverChartsAreDropped: what an interrupted request has sent does not stay.
func TestLeftoverChartsAreDropped(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(firstNight)
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 1}), enginetest.WithClock(clock))
	for group := range 2 {
		noError(t, e.Parts().Charts.Send(t.Context(), group, e.Parts().Charts.Pack([32]byte{1}, 1, []byte("{}"))))
	}
	for range 2 {
		clock.Advance(time.Minute)
	}
	wantNothingLeft(t, e)
}

// TestDeletionEndsTheWaitingList: its offers leave the feed, and only the event's organizer is told.
func TestDeletionEndsTheWaitingList(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	ctx := t.Context()
	all := hold(t, e, id, seatIDs(3, 10)...)
	entry := must(e.JoinWaitlist(ctx, engine.WaitRequest{EventID: id, HolderID: "bob", Quantity: 2}))(t)
	noError(t, e.Release(ctx, engine.ReleaseRequest{HoldID: all.HoldID}))
	noError(t, deleteEvent(t, e, id))
	enginetest.Drain(t, e)
	wantIs(t, "the entry", errOf(e.WaitlistEntry(ctx, entry.EntryID)), engine.ErrUnknownEntry)
	for venue, want := range map[string]int{"hall": 1, "club": 0} {
		page := must(e.Feed(ctx, engine.FeedQuery{News: true, Scope: engine.CallerFrom(organizer(t, venue)).Identity}))(t)
		if len(page.Items) != want || want == 1 && page.Items[0].Type != "event.deleted" {
			t.Errorf("%s reads %+v", venue, page.Items)
		}
	}
	totalsOf(t, e)
}

// TestEventCreatedAgainWithItsKey has another epoch, so that no cache takes it for the deleted one. A late activation of that one
// is not for it.
func TestEventCreatedAgainWithItsKey(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(firstNight)
	e := enginetest.Open(t, enginetest.WithConfig(engine.Config{Groups: 1}), enginetest.WithClock(clock))
	ctx := t.Context()
	spec := eventAt("hall", 1)
	spec.IdempotencyKey = "first"
	putChart(t, e, "small", smallChart(3))
	old := must(e.CreateEvent(ctx, spec))(t)
	late := &directory.ActivateEvent{EventID: old.EventID, Placement: must(e.Parts().Catalog.Event(ctx, old.EventID))(t).Nonce}
	noError(t, deleteEvent(t, e, old.EventID))
	clock.Advance(25 * time.Hour)
	next, retry := must(e.CreateEvent(ctx, spec))(t), must(e.CreateEvent(ctx, spec))(t)
	if next.Epoch == old.Epoch || retry.Epoch != next.Epoch {
		t.Errorf("the epochs are %s, then %s, and %s for its retry", old.Epoch, next.Epoch, retry.Epoch)
	}
	wantIs(t, "the late activation", errOf(e.Parts().Replicas.Commit(ctx, 0, late)), engine.ErrUnknownEvent)
	totalsOf(t, e)
}
