package engine_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
)

func TestChartThatIsTooLargeForAPlanGetsNoEvent(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e := enginetest.Open(t)
	for name, enlarge := range map[string]func(c *chart.Chart){
		"areas": func(c *chart.Chart) {
			for i := range chart.MaxAreas + 1 {
				c.Areas = append(c.Areas, chart.Area{AreaID: fmt.Sprint("pitch", i), Category: c.Categories[0].Name, Capacity: 1})
			}
		},
		"categories": func(c *chart.Chart) {
			for i := range chart.MaxGroups {
				c.Categories = append(c.Categories, chart.Category{Name: fmt.Sprint(i)})
			}
		},
	} {
		large := enginetest.Chart(enginetest.Layout{Seats: 3, PerRow: 3})
		enlarge(large)
		if _, _, err := e.PutChart(ctx, name, large); !errors.As(err, new(*chart.BadChart)) {
			t.Errorf("the upload of too many %s: %v", name, err)
		}
		if err := e.PutUnchecked(ctx, name, large); err != nil {
			t.Fatal(err)
		}
		_, err := e.CreateEvent(ctx, engine.EventSpec{VenueID: "hall", EventDate: "2099-05-01", ChartID: name})
		if invalid, ok := errors.AsType[*engine.InvalidError](err); !ok || invalid.Field != "chart_id" {
			t.Errorf("an event with too many %s: %v", name, err)
		}
	}
}
