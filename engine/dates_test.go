package engine_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/shard/boxoffice"
)

// inApril returns an engine whose clock stands at 2030-04-01 12:00 UTC.
func inApril(t *testing.T) (*engine.Engine, *enginetest.Clock) {
	clock := enginetest.NewClock(time.Date(2030, 4, 1, 12, 0, 0, 0, time.UTC))
	e := enginetest.Open(t, enginetest.WithClock(clock))
	putChart(t, e, "house", houseChart())
	return e, clock
}

// inBerlin returns the settings of an event at 19:30 on a date.
func inBerlin(venue, date string) engine.EventSpec {
	return engine.EventSpec{VenueID: venue, ChartID: "house", EventDate: date, ShowTime: "19:30", Timezone: "Europe/Berlin"}
}

func berlinTime(t *testing.T, text string) *time.Time {
	return new(must(engine.ParseTime(text, "Europe/Berlin"))(t))
}

// warnedOf returns the fields that warnings name, except for prices.
func warnedOf(warnings []chart.Problem) string {
	var fields []string
	for _, w := range warnings {
		if !strings.HasPrefix(w.Where, "prices") {
			fields = append(fields, w.Where)
		}
	}
	return strings.Join(fields, " ")
}

func TestStartsWhereClocksChange(t *testing.T) {
	t.Parallel()
	e, _ := inApril(t)
	for _, c := range []struct{ zone, date, showTime, starts, warned string }{
		{"America/Santiago", "2030-09-08", "", "2030-09-08T04:00:00Z", ""}, // from 24:00 to 01:00
		{"America/Havana", "2031-03-09", "", "2031-03-09T05:00:00Z", ""},
		{"America/Havana", "2030-11-03", "", "2030-11-03T04:00:00Z", ""}, // from 01:00 to 00:00
		{"Europe/Berlin", "2030-10-27", "02:30", "2030-10-27T00:30:00Z", "show_time"},
		{"America/New_York", "2030-11-03", "01:30", "2030-11-03T05:30:00Z", "show_time"},
	} {
		ev := must(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "v", ChartID: "house", Timezone: c.zone, EventDate: c.date, ShowTime: c.showTime}))(t)
		if ev.StartsAt.Format(time.RFC3339) != c.starts || warnedOf(ev.Warnings) != c.warned {
			t.Errorf("%+v: starts %v, with %v", c, ev.StartsAt, ev.Warnings)
		}
	}
	for _, zone := range []string{"posix/Europe/Berlin", "localtime", "posixrules", "Factory"} {
		wantInvalid(t, zone, errOf(e.CreateEvent(t.Context(), engine.EventSpec{VenueID: "v", ChartID: "house", Timezone: zone, EventDate: "2030-05-01"})), "timezone")
	}
}

// Released versions stored zones that are refused, the later of two equal show times, and starts on the day before.
func TestStoredStartsStayUsable(t *testing.T) {
	t.Parallel()
	e, _ := inApril(t)
	for _, c := range []struct{ zone, date, showTime, stored, want string }{
		{"posix/Europe/Berlin", "2030-10-27", "02:30", "2030-10-27T01:30:00Z", "2030-10-27T01:30:00Z"},
		{"Factory", "2030-10-28", "19:30", "2030-10-28T19:30:00Z", "2030-10-28T19:30:00Z"},
		{"America/Santiago", "2030-09-08", "", "2030-09-08T03:00:00Z", "2030-09-08T04:00:00Z"},
	} {
		id := must(e.CreateEvent(t.Context(), inBerlin("v", c.date)))(t).EventID
		ref := must(e.Parts().Catalog.Event(t.Context(), id))(t)
		old := ref.Settings
		old.Timezone = c.zone
		old.ShowTime = c.showTime
		old.StartsAt = *berlinTime(t, c.stored)
		must(e.Parts().Replicas.Commit(t.Context(), ref.Group, &boxoffice.ChangeEvent{Event: ref.No, Meta: must(old.Encode())(t), OffsaleAt: ref.Offsale, Rules: old.Rules()}))(t)
		for _, ev := range []engine.Event{readCounts(t, e, id), mustChange(t, e, id, func(s *engine.EventSpec) { s.Name = "Hamlet" })} {
			if ev.StartsAt.Format(time.RFC3339) != c.want || ev.Timezone != c.zone {
				t.Errorf("%+v starts %v in %s", c, ev.StartsAt, ev.Timezone)
			}
		}
		mustChange(t, e, id, func(s *engine.EventSpec) { s.EventDate = "2031" + c.date[4:] })
	}
}

func TestCopiedEndOfSaleOnADayWithoutAMidnight(t *testing.T) {
	t.Parallel()
	e, _ := inApril(t)
	spec := inBerlin("v", "2030-09-01")
	spec.Timezone = "America/Santiago"
	spec.OffsaleAt = new(time.Date(2030, 9, 1, 4, 0, 0, 0, time.UTC)) // midnight there
	source := must(e.CreateEvent(t.Context(), spec))(t)
	copied := must(e.CopyEvent(t.Context(), engine.EventCopy{EventChange: engine.EventChange{EventID: source.EventID, Change: func(s *engine.EventSpec) error {
		s.EventDate = "2030-09-08"
		return nil
	}}}))(t)
	if got := copied.OffsaleAt.UTC().Format(time.RFC3339); got != "2030-09-08T04:00:00Z" {
		t.Errorf("the sale ends at %s, not when the day begins", got)
	}
}

func TestWarningsOfDates(t *testing.T) {
	t.Parallel()
	e, _ := inApril(t)
	type edit = func(*engine.EventSpec)
	date := func(day string) edit { return func(s *engine.EventSpec) { s.EventDate = day } }
	ends := func(at string) edit { return func(s *engine.EventSpec) { s.OffsaleAt = berlinTime(t, at) } }
	begins := func(at string) edit { return func(s *engine.EventSpec) { s.OnsaleAt = berlinTime(t, at) } }
	queue := func(s *engine.EventSpec) { s.WaitingRoom = &engine.WaitingRoom{MaxActive: 5, NewPerMinute: 5} }
	both := func(a, b edit) edit { return func(s *engine.EventSpec) { a(s); b(s) } }
	nothing := func(s *engine.EventSpec) { s.Name = "Hamlet" }
	for venue, c := range map[string]struct {
		create, change   edit
		created, changed string
	}{
		"postponed":          {nothing, date("2030-06-01"), "", ""},
		"end-stays-behind":   {ends("2030-05-01 19:30"), date("2030-05-02"), "", "offsale_at"},
		"end-stays-ahead":    {ends("2030-05-01 19:30"), date("2030-04-10"), "", "offsale_at"},
		"later-in-the-day":   {ends("2030-05-01 19:30"), func(s *engine.EventSpec) { s.ShowTime = "21:00" }, "", "offsale_at"},
		"end-moves-too":      {ends("2030-05-01 19:30"), both(date("2030-06-01"), ends("2030-05-31 12:00")), "", ""},
		"ends-early":         {ends("2030-04-02 19:30"), nothing, "offsale_at", ""},
		"ends-late":          {ends("2030-05-02 02:00"), ends("2031-05-01 19:30"), "", "offsale_at"},
		"past":               {date("2020-05-01"), date("2030-05-01"), "event_date", "offsale_at"},
		"moved-to-the-past":  {nothing, date("2020-05-01"), "", "event_date"},
		"begins-late":        {begins("2030-05-01 21:00"), nothing, "onsale_at", ""},
		"moved-before-sale":  {begins("2030-04-20 21:00"), date("2030-04-20"), "", "onsale_at"},
		"opens-again":        {both(date("2030-03-01"), ends("2030-03-01 19:30")), both(date("2030-06-01"), func(s *engine.EventSpec) { s.OffsaleAt = nil }), "event_date", "offsale_at"},
		"room-has-opened":    {queue, begins("2030-04-20 10:00"), "", ""},
		"room-moves-with-it": {both(queue, begins("2030-04-10 10:00")), begins("2030-04-20 10:00"), "", ""},
	} {
		spec := inBerlin(venue, "2030-05-01")
		c.create(&spec)
		ev := must(e.CreateEvent(t.Context(), spec))(t)
		if changed := mustChange(t, e, ev.EventID, c.change); warnedOf(ev.Warnings) != c.created || warnedOf(changed.Warnings) != c.changed {
			t.Errorf("%s: created with %v, changed with %v", venue, ev.Warnings, changed.Warnings)
		}
	}
}

func TestHoldsThatOutlastTheEvent(t *testing.T) {
	t.Parallel()
	e, clock := inApril(t)
	const day = 24 * time.Hour
	ctx := t.Context()
	soon := must(e.CreateEvent(ctx, inBerlin("a", "2030-04-03")))(t).EventID
	later := must(e.CreateEvent(ctx, inBerlin("b", "2030-05-01")))(t).EventID
	want := func(what string, h engine.Hold, events ...string) {
		t.Helper()
		if !slices.EqualFunc(h.Warnings, events, func(w chart.Problem, id string) bool { return strings.Contains(w.Problem, id) }) {
			t.Errorf("%s: %v", what, h.Warnings)
		}
	}
	r := engine.HoldRequest{EventID: soon, SeatIDs: []string{"A-1"}, HolderID: "ada", TTL: 14 * day, IdempotencyKey: "invoice"}
	want("for 14 days", must(e.Hold(ctx, r))(t), soon)
	want("a retry", must(e.Hold(ctx, r))(t), soon)
	nights := must(e.Hold(ctx, engine.HoldRequest{Items: items([]string{later, soon}, "A-2"), HolderID: "ada", TTL: 14 * day}))(t)
	want("two nights", nights, soon)
	want("two nights, read", readHold(t, e, nights.HoldID), soon)

	h := must(e.Hold(ctx, engine.HoldRequest{EventID: later, SeatIDs: []string{"A-3"}, HolderID: "ada", TTL: 14 * day}))(t)
	want("in time", h)
	want("extended", must(e.Extend(ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: 40 * day}))(t), later)
	want("shortened", must(e.Extend(ctx, engine.ExtendRequest{HoldID: h.HoldID, FencingToken: h.FencingToken, TTL: 20 * day}))(t))
	if ev := mustChange(t, e, later, func(s *engine.EventSpec) { s.EventDate = "2030-04-18" }); warnedOf(ev.Warnings) != "event_date" {
		t.Errorf("the event is brought forward: %v", ev.Warnings)
	}
	want("after that", readHold(t, e, h.HoldID), later)

	clock.Advance(2*day + 5*time.Hour + 28*time.Minute) // two minutes before the show
	want("a usual hold", hold(t, e, soon, "A-4"))
}

func TestPartiesLapseWhenTheSaleEnds(t *testing.T) {
	t.Parallel()
	end := time.Date(2030, 5, 1, 18, 0, 1, 0, time.UTC)
	e, clock, hall, _ := soldOut(t, func(s *engine.EventSpec) { s.OffsaleAt = &end })
	ann := wait(t, e, engine.WaitRequest{EventID: hall, HolderID: "ann", Quantity: 2})
	enginetest.Drain(t, e)
	clock.Advance(time.Second)
	lapsed := must(e.Waitlist(t.Context(), engine.WaitlistQuery{EventID: hall, Status: engine.WaitLapsed}))(t)
	ann = entry(t, e, ann.EntryID)
	if ann.Status != engine.WaitLapsed || ann.Ahead != nil || len(lapsed.Items) != 1 {
		t.Errorf("%+v; listed: %+v", ann, lapsed)
	}
}

func TestEventsAreFoundWithoutAccents(t *testing.T) {
	t.Parallel()
	e, _ := inApril(t)
	spec := inBerlin("opera", "2030-05-01")
	spec.Name = "Die Zauberflöte: Mozart’s last"
	must(e.CreateEvent(t.Context(), spec))(t)
	for query, want := range map[string]int{"zauberflote": 1, "FLOETE": 1, "mozart's": 1, "e: m": 1, "Zauberflute": 0, "\u00ad": 0} {
		if page := must(e.Events(t.Context(), engine.EventFilter{Query: query}))(t); len(page.Items) != want {
			t.Errorf("%q finds %d events", query, len(page.Items))
		}
	}
}
