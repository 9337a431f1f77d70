package engine_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/access"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/quota"
)

// organizer returns the context of a shop whose key has these venues.
func organizer(t testing.TB, venues ...string) context.Context {
	i := &access.Identity{Role: access.Shop, Name: "web-shop", Venues: venues, Organizer: strings.Join(venues, ",")}
	return engine.WithCaller(t.Context(), engine.Caller{Name: i.Scope(), Identity: i})
}

func storeRows(ctx context.Context, e *engine.Engine, id string, rows int) error {
	_, _, err := e.PutChart(ctx, id, smallChart(rows))
	return err
}

// eventAt describes an event on the chart "small", on a day of January 2099.
func eventAt(venue string, day int) engine.EventSpec {
	return engine.EventSpec{VenueID: venue, EventDate: fmt.Sprintf("2099-01-%02d", day), ChartID: "small"}
}

func tourAt(venue string, day int, series string) engine.EventSpec {
	spec := eventAt(venue, day)
	spec.Series = series
	spec.WaitingRoom = waitingRoom(nil)
	return spec
}

func usedBy(t testing.TB, e *engine.Engine, venue string, name quota.Name) int64 {
	t.Helper()
	return must(e.Admin().Quotas().Usage(t.Context(), venue))(t).Quotas[name].Used
}

func setQuota(t testing.TB, e *engine.Engine, venue string, name quota.Name, limit int64) {
	t.Helper()
	must(e.Admin().Quotas().Set(t.Context(), quota.Change{VenueID: venue, Limits: map[quota.Name]int64{name: limit}}))(t)
}

func wantQuota(t testing.TB, what string, err error, name quota.Name, limit int64) {
	t.Helper()
	wantRefusal(t, what, err, quota.ErrExceeded)
	if e, ok := errors.AsType[*quota.Error](err); !ok || e.Quota != name || e.Limit != limit || e.Total <= limit {
		t.Errorf("%s: %v, want the quota %s of %d", what, err, name, limit)
	}
}

// TestOrganizersHaveTheirOwnSeries: two who race for a name each get a series of it, and a tour stays one series.
func TestOrganizersHaveTheirOwnSeries(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 2})
	a, b := organizer(t, "arena", "dome"), organizer(t, "club")
	for day := 1; day <= 5; day++ {
		var first, other engine.Event
		var errA, errB error
		var both sync.WaitGroup
		series := fmt.Sprint("summer-", day)
		both.Go(func() { first, errA = e.CreateEvent(a, tourAt("arena", day, series)) })
		both.Go(func() {
			spec := tourAt("club", day, series)
			spec.WaitingRoom.MaxActive++
			other, errB = e.CreateEvent(b, spec)
		})
		both.Wait()
		noError(t, errors.Join(errA, errB))
		second := must(e.CreateEvent(a, tourAt("dome", day, series)))(t)
		byAdmin := must(e.CreateEvent(t.Context(), tourAt("dome", day+10, series)))(t)
		if r := roomOf(t, e, first.EventID); !slices.Equal(r.Events, []string{first.EventID, second.EventID, byAdmin.EventID}) {
			t.Errorf("the tour's room has %v", r.Events)
		}
		if r := roomOf(t, e, other.EventID); !slices.Equal(r.Events, []string{other.EventID}) {
			t.Errorf("the other organizer's room has %v", r.Events)
		}
	}
}

// TestChartBelongsToTheLongestVenue: arena cannot touch a chart of arena.berlin, whichever of them stored it first.
func TestChartBelongsToTheLongestVenue(t *testing.T) {
	t.Parallel()
	for name, before := range map[string]func(t *testing.T, e *engine.Engine){
		"its owner was first": func(t *testing.T, e *engine.Engine) {
			noError(t, storeRows(organizer(t, "arena.berlin"), e, "arena.berlin.seated", 1))
		},
		"the other was first": func(t *testing.T, e *engine.Engine) {
			noError(t, storeRows(organizer(t, "arena"), e, "arena.berlin.seated", 2))
			noError(t, storeRows(organizer(t, "arena.berlin"), e, "arena.berlin.seated", 1))
		},
		"it has no owner in the log, and the venue has a key": func(t *testing.T, e *engine.Engine) {
			putChart(t, e, "arena.berlin.seated", smallChart(1))
			must(e.Access().Create(t.Context(), access.NewKey{Name: "b", Role: access.Shop, Venues: []string{"arena.berlin"}}))(t)
		},
		"it has no owner in the log, and the venue has an event": func(t *testing.T, e *engine.Engine) {
			putChart(t, e, "arena.berlin.seated", smallChart(1))
			must(e.CreateEvent(t.Context(), eventAt("arena.berlin", 1)))(t)
		},
	} {
		t.Run(name, func(t *testing.T) {
			e, _ := open(t, engine.Config{Groups: 1})
			before(t, e)
			a := organizer(t, "arena")
			chart := engine.ChartDeletion{ChartID: "arena.berlin.seated"}
			wantRefusal(t, "replaced", storeRows(a, e, chart.ChartID, 3), engine.ErrForbidden)
			wantRefusal(t, "deleted", e.DeleteChart(a, chart), engine.ErrForbidden)
			if _, info, err := e.Chart(a, chart.ChartID, ""); err != nil || info.Seats != 10 {
				t.Errorf("it has %d seats", info.Seats)
			}
			noError(t, storeRows(a, e, "arena.seated", 3))
			noError(t, e.DeleteChart(organizer(t, "arena.berlin"), chart))
		})
	}
}

// TestSameKeyNameAndIdempotencyKey: callers of two organizers with the same name do not get each other's responses.
func TestSameKeyNameAndIdempotencyKey(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	for _, venue := range []string{"arena", "club"} {
		ctx := organizer(t, venue)
		spec := eventAt(venue, 1)
		spec.IdempotencyKey = "1"
		id := must(e.CreateEvent(ctx, spec))(t).EventID
		h := must(e.Hold(ctx, engine.HoldRequest{EventID: id, SeatIDs: []string{"A-1"}, HolderID: "42", IdempotencyKey: "1"}))(t)
		if access.VenueOf(h.EventID) != venue {
			t.Errorf("%s got a hold of %s", venue, h.EventID)
		}
		noError(t, e.DeleteEvent(ctx, engine.EventDeletion{EventID: id, IdempotencyKey: "1"}))
		wantIs(t, venue, errOf(e.Event(ctx, id)), engine.ErrUnknownEvent)
	}
}

// TestQuotaHoldsForConcurrentCalls also shows that a deletion frees the quota, and that a retry needs none.
func TestQuotaHoldsForConcurrentCalls(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 2})
	ctx := organizer(t, "arena")
	setQuota(t, e, "arena", quota.Seats, 100)
	create := func(day int) error {
		spec := eventAt("arena", day)
		spec.IdempotencyKey = fmt.Sprint(day)
		return errOf(e.CreateEvent(ctx, spec))
	}
	errs := make([]error, 10)
	var all sync.WaitGroup
	for i := range errs {
		all.Go(func() { errs[i] = create(i + 1) })
	}
	all.Wait()
	if used := usedBy(t, e, "arena", quota.Seats); used != 90 {
		t.Fatalf("%d seats: %v", used, errs)
	}
	won := 1 + slices.Index(errs, nil)
	wantQuota(t, "a fourth", create(20), quota.Seats, 100)
	wantQuota(t, "a fourth by an admin", errOf(e.CreateEvent(t.Context(), eventAt("arena", 20))), quota.Seats, 100)
	noError(t, create(won))
	noError(t, errOf(e.CreateEvent(organizer(t, "club"), eventAt("club", 1))))
	noError(t, e.DeleteEvent(ctx, engine.EventDeletion{EventID: fmt.Sprintf("arena:2099-01-%02d", won)}))
	noError(t, create(19)) // the key of day 20 keeps its rejection
	setQuota(t, e, "arena", quota.Seats, quota.Default)
	noError(t, create(21))

	setQuota(t, e, "arena", quota.Deletions, 1)
	wantQuota(t, "after too many deletions", create(22), quota.Deletions, 1)
}

// TestVenuesOfAKeyShareTheDefault, unless they have a limit of their own.
func TestVenuesOfAKeyShareTheDefault(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ctx := organizer(t, "a", "b", "c")
	setQuota(t, e, "c", quota.Events, 7)
	for _, venue := range []string{"a", "b", "c"} {
		must(e.CreateEvent(ctx, eventAt(venue, 1)))(t)
	}
	a := must(e.Admin().Quotas().Usage(ctx, "a"))(t).Quotas
	c := must(e.Admin().Quotas().Usage(ctx, "c"))(t).Quotas
	if a[quota.Events] != (quota.Use{Used: 1, Counted: 2, Limit: 5000, Default: true}) || a[quota.Seats].Counted != 90 ||
		c[quota.Events] != (quota.Use{Used: 1, Counted: 1, Limit: 7}) {
		t.Errorf("a: %+v\nc: %+v", a, c)
	}
}

// TestChartQuotasCountOldVersions, and a chart that is refused leaves nothing behind.
func TestChartQuotasCountOldVersions(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{Groups: 1})
	ctx := organizer(t, "arena")
	size := int64(0)
	setQuota(t, e, "arena", quota.Charts, 3)
	for rows := 1; rows <= 3; rows++ {
		noError(t, storeRows(ctx, e, "arena", rows))
		doc, _, err := e.Chart(ctx, "arena", "")
		noError(t, err)
		size += int64(len(doc))
		if rows == 1 {
			must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "arena", EventDate: "2099-01-01", ChartID: "arena"}))(t)
		}
	}
	if used := usedBy(t, e, "arena", quota.ChartBytes); used != size {
		t.Errorf("%d bytes are counted, and the versions have %d", used, size)
	}
	before := totalsOf(t, e)[0].Charts
	wantQuota(t, "a fourth", storeRows(ctx, e, "arena", 4), quota.Charts, 3)
	if now := totalsOf(t, e)[0].Charts; now != before {
		t.Errorf("the directory has %d documents, and had %d", now, before)
	}
	noError(t, storeRows(ctx, e, "arena", 3))
	noError(t, e.DeleteChart(ctx, engine.ChartDeletion{ChartID: "arena", OldVersions: true}))
	if used := usedBy(t, e, "arena", quota.Charts); used != 2 {
		t.Errorf("%d versions, want the event's and the current one", used)
	}
	limit := usedBy(t, e, "arena", quota.ChartBytes) + 100
	setQuota(t, e, "arena", quota.ChartBytes, limit)
	wantQuota(t, "more bytes", storeRows(ctx, e, "arena", 4), quota.ChartBytes, limit)
}

// TestChangesNeedQuota: an event cannot grow beyond a quota by another chart, or by longer settings.
func TestChangesNeedQuota(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	ctx := organizer(t, "arena")
	id := must(e.CreateEvent(ctx, eventAt("arena", 1)))(t).EventID
	noError(t, storeRows(ctx, e, "arena.large", 6))
	grow := engine.ChartChange{EventID: id, ChartID: "arena.large"}
	setQuota(t, e, "arena", quota.Seats, 59)
	wantQuota(t, "a larger chart", errOf(e.ChangeChart(ctx, grow)), quota.Seats, 59)
	setQuota(t, e, "arena", quota.Seats, 60)
	must(e.ChangeChart(ctx, grow))(t)
	if used := usedBy(t, e, "arena", quota.Seats); used != 60 {
		t.Errorf("%d seats", used)
	}
	rename := func(name string) error {
		return errOf(e.ChangeEvent(ctx, engine.EventChange{EventID: id, Change: func(s *engine.EventSpec) error { s.Name = name; return nil }}))
	}
	limit := usedBy(t, e, "arena", quota.SettingsBytes) + 20
	setQuota(t, e, "arena", quota.SettingsBytes, limit)
	noError(t, rename("Tosca"))
	wantQuota(t, "a longer name", rename(strings.Repeat("Tosca", 9)), quota.SettingsBytes, limit)
}

// TestArchivedEventsLeaveTheQuota: ended and cancelled events count for as long as they are in memory.
func TestArchivedEventsLeaveTheQuota(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewClock(firstNight)
	e := openYears(t, t.TempDir(), clock)
	ctx := organizer(t, "arena")
	putChart(t, e.Engine, "small", smallChart(3))
	setQuota(t, e.Engine, "arena", quota.Events, 2)
	ended := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "arena", EventDate: "2030-01-02", ChartID: "small"}))(t).EventID
	cancelled := must(e.CreateEvent(ctx, tourAt("arena", 1, "tour")))(t).EventID
	must(e.CancelEvent(ctx, engine.EventCancellation{EventID: cancelled, Reason: "storm"}))(t)
	wantQuota(t, "after a cancellation", errOf(e.CreateEvent(ctx, eventAt("arena", 2))), quota.Events, 2)

	e.endAll()
	enginetest.Eventually(t, "the events are archived", func() bool {
		clock.Advance(time.Minute)
		return usedBy(t, e.Engine, "arena", quota.Events) == 0
	})
	for day := 2; day <= 3; day++ {
		must(e.CreateEvent(ctx, eventAt("arena", day)))(t)
	}
	resume := engine.EventChange{EventID: ended, Change: func(s *engine.EventSpec) error { s.EventDate = "2099-06-01"; return nil }}
	wantQuota(t, "an archived event goes on sale again", errOf(e.ChangeEvent(ctx, resume)), quota.Events, 2)
	noError(t, e.DeleteEvent(ctx, engine.EventDeletion{EventID: cancelled}))
	wantRefusal(t, "the chart of an archived event", e.DeleteChart(t.Context(), engine.ChartDeletion{ChartID: "small"}), engine.ErrChartInUse)
	totalsOf(t, e.Engine)
}

// TestPrivateChartOfALongerVenue: arena cannot read the chart of an unpublished event of arena.berlin either.
func TestPrivateChartOfALongerVenue(t *testing.T) {
	t.Parallel()
	e := start(t, engine.Config{Groups: 1})
	berlin := organizer(t, "arena.berlin")
	noError(t, storeRows(berlin, e, "arena.berlin", 1))
	must(e.CreateEvent(berlin, engine.EventSpec{VenueID: "arena.berlin", EventDate: "2099-01-01", ChartID: "arena.berlin", Unpublished: true}))(t)
	must(findChart(berlin, e, "arena.berlin", ""))(t)
	wantIs(t, "for arena", errOf(findChart(organizer(t, "arena"), e, "arena.berlin", "")), engine.ErrUnknownChart)
}

// TestPrivateChartCannotBeBorrowed by an event of another organizer, which would show it.
func TestPrivateChartCannotBeBorrowed(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	arena, club := organizer(t, "arena"), organizer(t, "club")
	on := func(venue string, day int, hidden bool) engine.EventSpec {
		spec := eventAt(venue, day)
		spec.ChartID = "arena"
		spec.Unpublished = hidden
		return spec
	}
	noError(t, storeRows(arena, e, "arena", 4))
	must(e.CreateEvent(arena, on("arena", 1, true)))(t)
	move := engine.ChartChange{EventID: must(e.CreateEvent(club, eventAt("club", 1)))(t).EventID, ChartID: "arena"}
	wantRefusal(t, "a new event", errOf(e.CreateEvent(club, on("club", 2, false))), engine.ErrUnknownChart)
	wantRefusal(t, "a move", errOf(e.ChangeChart(club, move)), engine.ErrUnknownChart)
	must(e.CreateEvent(arena, on("arena", 2, false)))(t)
	must(e.ChangeChart(club, move))(t)
}

// TestPageSharesTheQuotaOfItsKey, although its origin confines it to one venue.
func TestPageSharesTheQuotaOfItsKey(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	key := organizer(t, "a", "b")
	must(e.CreateEvent(key, eventAt("a", 1)))(t)
	page := *engine.CallerFrom(key).Identity
	page.Venues = []string{"b"}
	page.Page = "https://b.example"
	ctx := engine.WithCaller(t.Context(), engine.Caller{Identity: &page})
	must(e.CreateEvent(ctx, eventAt("b", 1)))(t)
	if got := must(e.Admin().Quotas().Usage(ctx, "b"))(t).Quotas[quota.Events]; got.Used != 1 || got.Counted != 2 {
		t.Errorf("the page has %+v", got)
	}
}
