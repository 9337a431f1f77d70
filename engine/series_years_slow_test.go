//go:build slow

package engine_test

import (
	"testing"
	"time"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/boxoffice"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/quota"
)

// A museum always has more slots on sale than one change could once select, and over time it has more than its quota.
func TestSeriesOutlivesItsLimits(t *testing.T) {
	const slotsPerDay, days = 32, 33
	const slots = slotsPerDay * days
	ctx := t.Context()
	y := openYears(t, t.TempDir(), enginetest.NewClock(firstNight))
	putChart(t, y.Engine, "inn", innChart())
	setQuota(t, y.Engine, "museum", quota.Events, slots)
	spec := engine.EventSpec{VenueID: "museum", ChartID: "inn", Series: "slots", OffsaleBeforeSeconds: new(0)}
	create := func(day time.Time, slot int) (engine.Event, error) {
		spec.EventDate = day.Format(time.DateOnly)
		spec.ShowTime = time.Time{}.Add(9*time.Hour + time.Duration(slot)*15*time.Minute).Format("15:04")
		return y.CreateEvent(ctx, spec)
	}

	for round := range 2 {
		tomorrow := y.clock.Now().AddDate(0, 0, 1)
		var ids []string
		for i := range slots {
			ids = append(ids, must(create(tomorrow.AddDate(0, 0, i/slotsPerDay), i%slotsPerDay))(t).EventID)
		}
		wantQuota(t, "one more slot", errOf(create(tomorrow.AddDate(0, 0, days), 0)), quota.Events, slots)

		change := engine.SeriesChange{Settings: &engine.EventChange{EventID: ids[0], Change: func(s *engine.EventSpec) error {
			s.Prices = categoryPrices{"double": euros(12_00), "suite": euros(12_00), "bed": euros(12_00)}
			return nil
		}}}
		if res := must(y.ChangeSeries(ctx, change))(t); len(res.Items) != slots || res.Rejected > 0 {
			t.Fatalf("round %d: the change has selected %d slots, and %d reject it", round, len(res.Items), res.Rejected)
		}
		if first := must(boxoffice.Of(y.Engine).Calendar(ctx, boxoffice.CalendarQuery{EventID: ids[0]}))(t).Items[0]; first.EventID != ids[0] {
			t.Errorf("round %d: the calendar begins with %s", round, first.EventID)
		}
		must(y.Hold(ctx, engine.HoldRequest{EventID: ids[0], Through: ids[1], SeatIDs: []string{"101"}, HolderID: "ada"}))(t)

		eventually(t, "the quota to be free again", func() bool {
			y.clock.Advance(35 * 24 * time.Hour)
			return usedBy(t, y.Engine, "museum", quota.Events) == 0
		})
	}
}
