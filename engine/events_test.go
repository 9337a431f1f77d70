package engine_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/internal/boxoffice/events"
	"github.com/usherhq/usher/engine/internal/core/settings"
	"github.com/usherhq/usher/engine/payment"
	"github.com/usherhq/usher/raftfsm/directory"
)

// inDays returns the date n days from now in UTC, for EventSpec.EventDate.
func inDays(c *enginetest.Clock, n int) string {
	return c.Wall().UTC().AddDate(0, 0, n).Format(time.DateOnly)
}

// TestSaleEndsWithTheDay: without offsale_at, a future event's sale ends with its day in its time zone.
// Seats held by then can be paid, extended and released.
func TestSaleEndsWithTheDay(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	date := inDays(clock, 3)
	e, ids := openHouse(t, engine.Config{Groups: 1, Clock: clock}, engine.EventSpec{EventDate: date, ShowTime: "23:30", Timezone: "Pacific/Kiritimati"})
	ctx := t.Context()
	ev, err := e.Event(ctx, ids[0])
	if err != nil || ev.OffsaleAt == nil {
		t.Fatalf("%+v, %v", ev, err)
	}
	if want := date + "T10:00:00Z"; ev.OffsaleAt.Format(time.RFC3339) != want {
		t.Fatalf("the sale ends at %s, want %s", ev.OffsaleAt, want)
	}
	clock.Advance(ev.OffsaleAt.Sub(clock.Wall()) - 3*time.Minute)
	booked := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-1"}})
	kept := claim(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-2"}})
	clock.Advance(4 * time.Minute)
	for _, mode := range []engine.Mode{engine.ModeDirect, engine.ModeSkipLocked, engine.ModeOptimistic, engine.ModeLease, engine.ModeAuto} {
		err := refused(t, e, engine.HoldRequest{EventID: ids[0], SeatIDs: []string{"A-5"}, Mode: mode}, engine.ErrNotOnSale)
		var over *engine.SaleOverError
		if !errors.Is(err, engine.ErrSaleOver) || !errors.As(err, &over) || over.EventID != ids[0] || !over.OffsaleAt.Equal(*ev.OffsaleAt) {
			t.Errorf("%s: %v", mode, err)
		}
	}
	refused(t, e, engine.HoldRequest{EventID: ids[0], Best: &engine.BestRequest{Quantity: 2}}, engine.ErrSaleOver)
	wantIs(t, "extended", errOf(e.Extend(ctx, engine.ExtendRequest{HoldID: kept.HoldID, FencingToken: kept.FencingToken, TTL: time.Minute})), nil)
	wantIs(t, "released", e.Release(ctx, engine.ReleaseRequest{HoldID: kept.HoldID}), nil)
	b, err := e.Book(ctx, engine.BookRequest{HoldID: booked.HoldID, PaymentMethod: "sandbox"})
	if err != nil {
		t.Fatalf("paid: %v", err)
	}
	wantIs(t, "cancelled", errOf(e.CancelBooking(ctx, engine.CancelRequest{BookingID: b.BookingID})), nil)
}

// venueOf turns the name of a test case into a venue id.
func venueOf(what string) string {
	return strings.NewReplacer(" ", "-", ",", "", "'", "").Replace(what)
}

// TestOffsaleAt: the end of a sale, with and without offsale_at.
func TestOffsaleAt(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, _ := openHouse(t, engine.Config{Groups: 1, Clock: clock})
	ctx := t.Context()
	at := func(d time.Duration) *time.Time { return onsaleIn(clock, d) }
	for what, c := range map[string]struct {
		spec engine.EventSpec
		want *time.Time
	}{
		"asked for":                         {engine.EventSpec{EventDate: inDays(clock, 9), OffsaleAt: at(time.Hour)}, at(time.Hour)},
		"asked for, beyond the day":         {engine.EventSpec{EventDate: inDays(clock, 9), OffsaleAt: at(999 * time.Hour)}, at(999 * time.Hour)},
		"long past":                         {engine.EventSpec{EventDate: inDays(clock, -9)}, nil},
		"long past, and so is its end":      {engine.EventSpec{EventDate: inDays(clock, -9), OffsaleAt: at(-time.Hour)}, at(-time.Hour)},
		"on sale before, by its day's end":  {engine.EventSpec{EventDate: inDays(clock, 9), OnsaleAt: at(time.Hour)}, nil},
		"with a waiting room before a sale": {engine.EventSpec{EventDate: inDays(clock, 9), WaitingRoom: waitingRoom(nil), OnsaleAt: at(time.Hour), OffsaleAt: at(2 * time.Hour)}, at(2 * time.Hour)},
	} {
		c.spec.VenueID = venueOf(what)
		c.spec.ChartID = "house"
		c.spec.Timezone = "Europe/Berlin"
		ev, err := e.CreateEvent(ctx, c.spec)
		if err != nil {
			t.Errorf("%s: %v", what, err)
			continue
		}
		if ev.OffsaleAt == nil || c.want != nil && ev.OffsaleAt.Sub(*c.want).Abs() > time.Minute {
			t.Errorf("%s: ends at %v, want %v", what, ev.OffsaleAt, c.want)
		}
	}
	soon := at(time.Hour)
	for what, spec := range map[string]engine.EventSpec{
		"before it begins":         {EventDate: inDays(clock, 9), OnsaleAt: at(2 * time.Hour), OffsaleAt: soon},
		"as it begins":             {EventDate: inDays(clock, 9), OnsaleAt: soon, OffsaleAt: soon},
		"past, and the day is not": {EventDate: inDays(clock, 9), OffsaleAt: at(-time.Hour)},
		"before time":              {EventDate: inDays(clock, 9), OffsaleAt: &time.Time{}},
	} {
		spec.VenueID = "refused"
		spec.ChartID = "house"
		_, err := e.CreateEvent(ctx, spec)
		wantInvalid(t, what, err, "offsale_at")
	}
}

// TestCreationAfterTheSale: a creation repeated with its idempotency key gets the same response after the
// event's sale and day have ended.
func TestCreationAfterTheSale(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, _ := openHouse(t, engine.Config{Groups: 1, Clock: clock})
	specs := []engine.EventSpec{
		{VenueID: "asked", EventDate: inDays(clock, 2), OffsaleAt: onsaleIn(clock, time.Hour)},
		{VenueID: "itself", EventDate: inDays(clock, 2)},
	}
	create := func(spec engine.EventSpec) string {
		t.Helper()
		spec.ChartID = "house"
		spec.IdempotencyKey = "k"
		ev, err := e.CreateEvent(t.Context(), spec)
		if err != nil || ev.OffsaleAt == nil {
			t.Fatalf("%+v, %v", ev, err)
		}
		text := must(json.Marshal(ev))(t)
		return string(text)
	}
	first := []string{create(specs[0]), create(specs[1])}
	for _, d := range []time.Duration{2 * time.Hour, 100 * time.Hour} {
		clock.Advance(d)
		for i, spec := range specs {
			if again := create(spec); again != first[i] {
				t.Errorf("first %s\nagain %s", first[i], again)
			}
		}
	}
}

// TestWaitingRoomOfASaleThatEnds: after the sale, waiting holders see that it has ended, and no new ones
// can join.
func TestWaitingRoomOfASaleThatEnds(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	room := waitingRoom(func(w *engine.WaitingRoom) {
		w.MaxActive = 1
		w.SessionSeconds = 86_400
	})
	e, ids := openHouse(t, engine.Config{Groups: 1, Clock: jumping{clock}},
		engine.EventSpec{EventDate: inDays(clock, 9), Series: "run", WaitingRoom: room, OffsaleAt: onsaleIn(clock, time.Hour)},
		engine.EventSpec{EventDate: inDays(clock, 9), ShowTime: "20:00", Series: "run", WaitingRoom: room, OffsaleAt: onsaleIn(clock, 2*time.Hour)})
	ctx := t.Context()
	admittedTo(t, e, ids[0], "ada")
	first := joinWith(t, e, engine.JoinRequest{EventID: ids[0], HolderID: "bob", Nights: ids[:1]})
	any := join(t, e, ids[0], "eve")
	if first.SaleOver || first.NothingLeft || first.EventID != ids[0] {
		t.Errorf("during the sale: %+v", first)
	}
	clock.Advance(time.Hour + time.Minute)
	if p := positionOf(t, e, first.Ticket); !p.SaleOver || !p.NothingLeft || p.State != engine.QueueWaiting || p.ETA != nil {
		t.Errorf("after it: %+v", p)
	}
	if p := positionOf(t, e, any.Ticket); p.SaleOver || p.NothingLeft || p.EventID != ids[1] {
		t.Errorf("who wants any night: %+v", p)
	}
	_, err := e.Join(ctx, engine.JoinRequest{EventID: ids[0], HolderID: "new", Nights: ids[:1]})
	wantRefusal(t, "somebody new", err, engine.ErrSaleOver)
	if again := joinWith(t, e, engine.JoinRequest{EventID: ids[0], HolderID: "bob", Nights: ids[:1]}); again.Ticket != first.Ticket {
		t.Errorf("who has a place is given another: %+v", again)
	}
	clock.Advance(time.Hour)
	positions, err := e.JoinMany(ctx, ids[0], []engine.JoinRequest{{HolderID: "bob"}, {HolderID: "new"}})
	if !errors.Is(err, engine.ErrRoomClosed) || !errors.Is(err, engine.ErrSaleOver) || len(positions) != 2 || positions[0].Ticket != first.Ticket || positions[1].Ticket != "" {
		t.Errorf("many: %+v, %v", positions, err)
	}
}

// TestLateMoneyAfterTheSale: if money arrives after both the hold and the sale have ended, it is returned,
// for one event and for several in different groups.
func TestLateMoneyAfterTheSale(t *testing.T) {
	t.Parallel()
	p := newProvider()
	clock := enginetest.NewRunningClock()
	p.authorize = func(ctx context.Context, c payment.Charge) (payment.Payment, error) {
		clock.Advance(time.Hour)
		return p.Sandbox.Authorize(context.WithoutCancel(ctx), c)
	}
	spec := func(more time.Duration) engine.EventSpec {
		return engine.EventSpec{EventDate: inDays(clock, 9), ShowTime: "20:0" + fmt.Sprint(int(more.Hours())), OffsaleAt: onsaleIn(clock, more+30*time.Minute)}
	}
	e, ids := openHouse(t, engine.Config{Groups: 3, Clock: jumping{clock}, PaymentGrace: -1, Payments: sandbox(p)},
		spec(0), spec(time.Hour), spec(2*time.Hour))
	for i, r := range []engine.HoldRequest{{EventID: ids[0], SeatIDs: []string{"A-1"}}, {Items: items(ids[1:], "A-2")}} {
		r.TTL = 20 * time.Minute
		h := claim(t, e, r)
		_, err := e.Book(t.Context(), bookRequest(h, ""))
		wantRefusal(t, fmt.Sprint("hold ", i), err, engine.ErrHoldExpired)
		if got := awaitPayment(t, e, h.HoldID, engine.HoldPaymentReturned); !got.Payment.Late || p.charge(t, h).Status != payment.Voided {
			t.Errorf("hold %d: %+v", i, got.Payment)
		}
	}
}

func TestEventsList(t *testing.T) {
	t.Parallel()
	e, first := open(t, engine.Config{Groups: 3})
	ctx := t.Context()
	want := []string{}
	for _, s := range []engine.EventSpec{
		{VenueID: "b", EventDate: "2026-01-02", Name: "Übergang"},
		{VenueID: "a", EventDate: "2026-01-02", Series: "s"},
		{VenueID: "a", EventDate: "2026-01-02", ShowTime: "09:00", Series: "s"},
		{VenueID: "a", EventDate: "2026-01-01", ShowTime: "23:00", Series: "s"},
	} {
		s.ChartID = "small"
		must(e.CreateEvent(ctx, s))(t)
	}
	want = append(want, "a:2026-01-01:23:00", "a:2026-01-02", "b:2026-01-02", "a:2026-01-02:09:00", first)
	list := func(f engine.EventFilter) (ids []string, next string) {
		t.Helper()
		p := must(e.Events(ctx, f))(t)
		for _, ev := range p.Items {
			ids = append(ids, ev.EventID)
		}
		return ids, p.Next
	}
	for limit := 1; limit <= 6; limit++ {
		var all []string
		for after, page := "", 0; page < 9; page++ {
			ids, next := list(engine.EventFilter{Limit: limit, After: after})
			all = append(all, ids...)
			after = next
			if after == "" {
				break
			}
		}
		if fmt.Sprint(all) != fmt.Sprint(want) {
			t.Errorf("pages of %d: %v, want %v", limit, all, want)
		}
	}
	for _, c := range []struct {
		f    engine.EventFilter
		want []string
	}{
		{engine.EventFilter{Series: "s"}, []string{want[0], want[1], want[3]}},
		{engine.EventFilter{VenueID: "b"}, want[2:3]},
		{engine.EventFilter{From: "2026-01-02", To: "2026-01-02"}, want[1:4]},
		{engine.EventFilter{From: "2026-01-03"}, want[4:]},
		{engine.EventFilter{Query: "über"}, want[2:3]},
		{engine.EventFilter{Query: "HALL"}, want[4:]},
		{engine.EventFilter{Query: "nothing"}, nil},
	} {
		if got, _ := list(c.f); fmt.Sprint(got) != fmt.Sprint(c.want) {
			t.Errorf("%+v: %v, want %v", c.f, got, c.want)
		}
	}
	for field, f := range map[string]engine.EventFilter{
		"limit": {Limit: 1001}, "from": {From: "2026-02-30"}, "to": {To: "x"}, "series": {Series: "a b"},
		"venue_id": {VenueID: "ä"}, "q": {Query: "\x00"}, "after": {After: "!!"},
	} {
		_, err := e.Events(ctx, f)
		wantInvalid(t, field, err, field)
	}
}

func TestOnsale(t *testing.T) {
	t.Parallel()
	clock := enginetest.NewRunningClock()
	e, _ := open(t, engine.Config{Groups: 1, Clock: clock})
	ctx := t.Context()
	at := clock.Wall().Add(time.Hour)
	ev, err := e.CreateEvent(ctx, engine.EventSpec{VenueID: "v", EventDate: "2099-03-01", ChartID: "small", OnsaleAt: &at})
	if err != nil || ev.OnsaleAt == nil || !ev.OnsaleAt.Equal(at.Truncate(time.Millisecond)) {
		t.Fatalf("%+v, %v", ev, err)
	}
	*ev.OnsaleAt = time.Time{} // the caller may change its copy
	r := engine.HoldRequest{EventID: ev.EventID, SeatIDs: []string{"A-1"}, HolderID: "ada"}
	for range 3 {
		_, err = e.Hold(ctx, r)
		wantRefusal(t, "before the sale", err, engine.ErrNotOnSale)
	}
	clock.Advance(time.Hour + time.Second)
	wantIs(t, "on sale", errOf(e.Hold(ctx, r)), nil)
	if again, err := e.Event(ctx, ev.EventID); err != nil || again.OnsaleAt.IsZero() {
		t.Errorf("the cache was written to: %+v, %v", again, err)
	}
}

func TestEventTimes(t *testing.T) {
	t.Parallel()
	e, _ := open(t, engine.Config{Groups: 1})
	for _, c := range []struct{ date, show, zone, want string }{
		{"2026-08-16", "19:30", "Europe/London", "2026-08-16T18:30:00Z"},
		{"2026-08-16", "", "", "2026-08-15T23:00:00Z"},
		{"2024-02-29", "23:59", "America/New_York", "2024-03-01T04:59:00Z"},
	} {
		ev, err := e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "v", EventDate: c.date, ShowTime: c.show, Timezone: c.zone, ChartID: "small"})
		if err != nil || ev.StartsAt.Format(time.RFC3339) != c.want {
			t.Errorf("%s %s in %s starts at %v, %v; want %s", c.date, c.show, c.zone, ev.StartsAt, err, c.want)
		}
		id := "v:" + c.date
		if c.show != "" {
			id += ":" + c.show
		}
		if ev.EventID != id || ev.HoldSeconds != 480 || ev.Strategy != "direct" {
			t.Errorf("event is %+v", ev)
		}
	}
}

// TestSelling: a group counts as selling from the start of a sale until its end, or until the event begins
// if the sale has no end.
func TestSelling(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e := start(t, engine.Config{Groups: 2})
	putChart(t, e, "one", smallChart(1))
	begins, ends := time.Date(2099, 5, 1, 10, 0, 0, 0, time.UTC), time.Date(2099, 6, 1, 19, 0, 0, 0, time.UTC)
	ev := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2099-06-01", ShowTime: "20:00", ChartID: "one", OnsaleAt: &begins, OffsaleAt: &ends}))(t)
	endless := must(e.CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2099-07-01", ShowTime: "20:00", ChartID: "one"}))(t)
	storeAsBefore(t, e, endless.EventID, func(_ *settings.Settings, offsale *int64) { *offsale = 0 })
	for _, c := range []struct {
		event string
		at    time.Time
		want  bool
	}{
		{ev.EventID, begins.Add(-time.Second), false}, {ev.EventID, begins, true}, {ev.EventID, ends.Add(-time.Second), true}, {ev.EventID, ends, false},
		{endless.EventID, endless.StartsAt.Add(-time.Second), true}, {endless.EventID, endless.StartsAt, false},
	} {
		if got, err := (&events.Sales{Catalog: e.Parts().Catalog}).Groups(c.at); err != nil || got[refOf(t, e, c.event).Group] != c.want {
			t.Errorf("%s at %s: selling is %v, %v", c.event, c.at, got, err)
		}
	}
}

// A node whose directory is behind takes an event for unfinished, and creates it again. It may have been changed by then.
func TestLateCompletionOfAChangedEvent(t *testing.T) {
	t.Parallel()
	e, id := open(t, engine.Config{Groups: 1})
	var placed *directory.Placement
	noError(t, e.Parts().Replicas.Reader(0).ViewDirectory(func(d *directory.Directory) { placed = d.Placement(id) }))
	noError(t, changeSpec(t, e, id, func(s *engine.EventSpec) { s.Name = "Hamlet" }))
	noError(t, e.Parts().Catalog.Finish(t.Context(), placed))
	if name := must(e.Event(t.Context(), id))(t).Name; name != "Hamlet" {
		t.Errorf("the event is called %q", name)
	}

	other := *placed
	other.Create.Secret[0]++
	wantIs(t, "another event with the id", e.Parts().Catalog.Finish(t.Context(), &other), engine.ErrEventExists)
}
