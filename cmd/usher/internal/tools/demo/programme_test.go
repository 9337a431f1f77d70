package demo

import (
	"slices"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/enginetest"
)

// keptData is the engine of a demo with --data, on which the theatre opens again and again.
type keptData struct {
	*engine.Engine
	t *testing.T
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// start opens the theatre with a show that has a waiting room, and returns the shows' events.
func (d keptData) start(now time.Time) (ids []string) {
	d.t.Helper()
	hall := sampleTheatre()
	hall.shows = append(hall.shows, showSpec{name: "Gala", days: 21, time: "21:00", gated: true})
	shows, err := openHalls(d.t.Context(), always(d.Engine), &messages{w: d.t.Output()}, now, hall)
	if err != nil {
		d.t.Fatal(err)
	}
	for _, s := range shows {
		ids = append(ids, s.id)
	}
	return ids
}

func (d keptData) events() []engine.Event {
	return must(d.Events(d.t.Context(), engine.EventFilter{})).Items
}

func (d keptData) change(id string, change func(*engine.EventSpec)) {
	must(d.ChangeEvent(d.t.Context(), engine.EventChange{EventID: id, Change: func(spec *engine.EventSpec) error {
		change(spec)
		return nil
	}}))
}

// checkProgramme checks that each of the eight nights is on sale once, with the season, the sold-out night and an open waiting room.
func (d keptData) checkProgramme(ids []string) {
	d.t.Helper()
	ctx := d.t.Context()
	nights := slices.DeleteFunc(d.events(), func(ev engine.Event) bool { return ev.Status == engine.EventCancelled })
	if len(nights) != 8 {
		d.t.Errorf("%d nights, want 8", len(nights))
	}
	for _, ev := range nights {
		if ev.Unpublished || ev.StartsAt.Before(time.Now()) || !ev.OffsaleAt.After(ev.StartsAt) || ev.OnsaleAt != nil && time.Until(*ev.OnsaleAt) > 48*time.Hour {
			d.t.Errorf("%s is not on sale: %+v", ev.EventID, ev)
		}
	}
	if seasons := must(d.Packages(ctx, ids[0])).Items; len(seasons) != 1 || seasons[0].Status != engine.PackageOpen || len(seasons[0].Nights) != 3 || !slices.Contains(seasons[0].EventIDs, ids[0]) {
		d.t.Errorf("the season: %+v", seasons)
	}
	if seats := must(d.Event(ctx, ids[1])).Seats; seats.Available != 0 {
		d.t.Errorf("the sold-out night has %+v", seats)
	}
	if room := must(d.Rooms().Room(ctx, ids[2])); room.State != "open" {
		d.t.Errorf("the waiting room is %s", room.State)
	}
}

func TestRestartKeepsTheShows(t *testing.T) {
	const day = 24 * time.Hour
	each := func(change func(*engine.EventSpec)) func(keptData, []string) {
		return func(d keptData, ids []string) {
			for _, id := range ids {
				d.change(id, change)
			}
		}
	}
	for name, c := range map[string]struct {
		ago   time.Duration
		visit func(d keptData, ids []string)
	}{
		"the next day":  {ago: day},
		"after a month": {ago: 31 * day},
		"after years":   {ago: 800 * day},
		"renamed":       {visit: each(func(spec *engine.EventSpec) { spec.Name = "Mine" })},
		"renamed, without fees": {visit: each(func(spec *engine.EventSpec) {
			spec.Name = "Mine"
			spec.Fees = nil
		})},
		"unpublished": {visit: each(func(spec *engine.EventSpec) { spec.Unpublished = true })},
		"opens later": {visit: each(func(spec *engine.EventSpec) { spec.OnsaleAt = new(time.Now().Add(5 * day)) })},
		"closed": {visit: each(func(spec *engine.EventSpec) {
			spec.OnsaleAt = new(time.Now().Add(-time.Hour))
			spec.OffsaleAt = new(time.Now().Add(-time.Minute))
		})},
		"postponed": {visit: func(d keptData, ids []string) {
			d.change(ids[1], func(spec *engine.EventSpec) {
				spec.EventDate = time.Now().Add(90 * day).Format(time.DateOnly)
				spec.ShowTime = "11:00"
			})
		}},
		"sold": {visit: func(d keptData, ids []string) {
			if err := (&show{engine: always(d.Engine), id: ids[0], presold: 1}).presell(d.t.Context()); err != nil {
				d.t.Fatal(err)
			}
		}},
		"room closed": {visit: func(d keptData, ids []string) {
			must(d.Rooms().SetRoom(d.t.Context(), ids[2], engine.RoomChange{State: new("closed")}))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			clock := enginetest.NewClock(time.Now().Add(-c.ago))
			d := keptData{enginetest.Open(t, enginetest.WithClock(clock)), t}
			before := d.start(clock.Now())
			clock.Advance(c.ago)
			enginetest.Drain(t, d.Engine)
			if c.visit != nil {
				c.visit(d, before)
			}
			if after := d.start(clock.Now()); !slices.Equal(after, before) {
				t.Errorf("the shows were %v, and are %v", before, after)
			}
			d.checkProgramme(before)
		})
	}
}

func TestRestartReplacesWhatIsGone(t *testing.T) {
	ctx := t.Context()
	d := keptData{enginetest.Open(t), t}
	ids := d.start(time.Now())
	cancel := func(id string) { must(d.CancelEvent(ctx, engine.EventCancellation{EventID: id, Reason: "rain"})) }

	cancel(ids[0]) // a night of the season
	if err := d.DeleteEvent(ctx, engine.EventDeletion{EventID: ids[2]}); err != nil {
		t.Fatal(err)
	}
	d.checkProgramme(d.start(time.Now()))

	for _, ev := range d.events() {
		if ev.Status != engine.EventCancelled {
			cancel(ev.EventID)
		}
	}
	ids = d.start(time.Now())
	d.checkProgramme(ids)
	if again := d.start(time.Now()); !slices.Equal(again, ids) {
		t.Errorf("the shows were %v, and are %v", ids, again)
	}
}

// A restart ends the sale of a rush, and leaves a visitor's own event and version of the chart alone.
func TestRestartTellsWhoseAnEventIs(t *testing.T) {
	ctx := t.Context()
	d := keptData{enginetest.Open(t), t}
	ids := d.start(time.Now())
	hall := sampleTheatre()
	rush := must(d.CreateEvent(ctx, hall.rushSpec()))
	own := must(d.CreateEvent(ctx, engine.EventSpec{VenueID: hall.venue, ChartID: hall.venue, EventDate: "2099-01-01", ShowTime: "19:00", Unpublished: true}))
	must(d.CancelEvent(ctx, engine.EventCancellation{EventID: ids[1], Reason: "rain"}))
	if next := d.start(time.Now()); next[1] == own.EventID || !must(d.Event(ctx, own.EventID)).Unpublished {
		t.Errorf("the visitor's event has become a show: %v", next)
	}
	if end := must(d.Event(ctx, rush.EventID)).OffsaleAt; end.After(time.Now()) {
		t.Errorf("the rush is on sale until %v", end)
	}

	hall.chart.Name = "Redrawn"
	drawn, _, err := d.PutChart(ctx, hall.venue, hall.chart)
	if err != nil {
		t.Fatal(err)
	}
	d.start(time.Now())
	if _, stored, err := d.Chart(ctx, hall.venue, ""); err != nil || stored.SHA256 != drawn.SHA256 {
		t.Errorf("the visitor's chart was replaced by %+v, %v", stored, err)
	}
}

// In Santiago, 8 September 2030 begins at 01:00.
func TestShowOnADayWithoutMidnight(t *testing.T) {
	hall := sampleTheatre()
	hall.shows = []showSpec{{name: "Gala", days: 7, time: "21:00"}}
	now := time.Date(2030, time.September, 1, 0, 30, 0, 0, must(time.LoadLocation("America/Santiago")))
	shows := must(openHalls(t.Context(), always(enginetest.Open(t)), &messages{w: t.Output()}, now, hall))
	if got, want := shows[0].id, "riverside:2030-09-08:21:00"; got != want {
		t.Errorf("the show is %s, want %s", got, want)
	}
}
