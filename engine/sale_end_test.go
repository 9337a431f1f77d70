package engine_test

import (
	"errors"
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
)

func endsBefore(d time.Duration) *int { return new(int(d.Seconds())) }

func TestRelativeEndOfSaleAcrossClockChanges(t *testing.T) {
	n := openInn(t, 0, nil)
	for _, c := range []struct {
		zone, date, showTime string
		before               time.Duration
		want                 string
	}{
		{"Europe/Berlin", "2030-05-01", "08:00", 0, "2030-05-01 08:00 CEST"},
		{"Europe/Berlin", "2030-03-31", "03:15", 30 * time.Minute, "2030-03-31 01:45 CET"},
		{"Europe/Berlin", "2030-03-30", "", -28 * time.Hour, "2030-03-31 04:00 CEST"},
		{"Europe/Berlin", "2030-10-26", "", -28 * time.Hour, "2030-10-27 04:00 CET"},
		{"Europe/Berlin", "2031-03-29", "", -26*time.Hour - 30*time.Minute, "2031-03-30 03:30 CEST"},
		{"Europe/Berlin", "2031-10-25", "", -26*time.Hour - 30*time.Minute, "2031-10-26 02:30 CEST"},
		{"America/Havana", "2030-03-10", "", 0, "2030-03-10 01:00 CDT"},
	} {
		ev := must(n.CreateEvent(t.Context(), engine.EventSpec{
			VenueID: "inn", ChartID: "inn", Timezone: c.zone, EventDate: c.date, ShowTime: c.showTime, OffsaleBeforeSeconds: endsBefore(c.before),
		}))(t)
		if got := engine.FormatTime(ev.Local(*ev.OffsaleAt)); got != c.want {
			t.Errorf("the sale of %s ends %s, want %s", ev.EventID, got, c.want)
		}
	}
}

func TestLateGuestIsSoldUntilTheRelativeEnd(t *testing.T) {
	n := openInn(t, 3, func(_ int, s *engine.EventSpec) { s.OffsaleBeforeSeconds = endsBefore(-28 * time.Hour) })
	end := *must(n.Event(t.Context(), n.ids[0]))(t).OffsaleAt

	n.clock.Advance(end.Sub(n.clock.Now()) - time.Second)
	must(n.Hold(t.Context(), n.stay(0, 1, "101")))(t)
	if ev := must(n.Event(t.Context(), n.ids[0]))(t); ev.Status != engine.EventOpen {
		t.Errorf("the night is %s while it is on sale", ev.Status)
	}
	if first := must(boxoffice.Of(n.Engine).Calendar(t.Context(), boxoffice.CalendarQuery{EventID: n.ids[2]}))(t).Items[0]; first.EventID != n.ids[0] || first.Status != engine.CalendarOnSale {
		t.Errorf("the calendar begins with %+v", first)
	}

	n.clock.Advance(time.Second)
	alone := engine.HoldRequest{EventID: n.ids[0], SeatIDs: []string{"102"}, HolderID: "bob"}
	for _, r := range []engine.HoldRequest{alone, n.stay(0, 1, "102")} {
		_, err := n.Hold(t.Context(), r)
		if over, ok := errors.AsType[*engine.SaleOverError](err); !ok || !over.OffsaleAt.Equal(end) {
			t.Errorf("a claim through %q after the end: %v", r.Through, err)
		}
	}
	must(n.Hold(t.Context(), n.stay(1, 2, "102")))(t)
}

// The calendar skips the past of a series, but not an old night whose sale goes on.
func TestCalendarKeepsAnOldNightThatIsOnSale(t *testing.T) {
	n := openInn(t, 12, func(night int, s *engine.EventSpec) {
		if night == 1 {
			s.OffsaleAt = new(firstNight.AddDate(1, 0, 0))
		}
	})
	n.clock.Advance(12 * 24 * time.Hour)
	items := must(boxoffice.Of(n.Engine).Calendar(t.Context(), boxoffice.CalendarQuery{EventID: n.ids[0]}))(t).Items
	if len(items) != 2 || items[0].EventID != n.ids[1] || items[1].EventID != n.ids[11] {
		t.Errorf("the calendar has %+v", items)
	}
}
