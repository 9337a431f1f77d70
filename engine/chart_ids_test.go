package engine_test

import (
	"testing"

	"github.com/usherhq/usher/engine"
	"github.com/usherhq/usher/engine/chart"
	"github.com/usherhq/usher/engine/enginetest"
	"github.com/usherhq/usher/engine/pricing"
)

// hallWithIDs is one row and a standing area, as a system that begins its ids with prefix would export them.
func hallWithIDs(prefix string) *chart.Chart {
	row := chart.Row{Name: "A"}
	for _, number := range []string{"1", "2", "3", "4"} {
		row.Seats = append(row.Seats, chart.Seat{SeatID: prefix + number, Number: number, Category: "all"})
	}
	return &chart.Chart{
		Categories: []chart.Category{{Name: "all"}},
		Sections:   []chart.Section{{Name: "Stalls", Rows: []chart.Row{row}}},
		Areas:      []chart.Area{{AreaID: prefix + "pit", Name: "Pit", Category: "all", Capacity: 5}},
	}
}

func TestSeatsOffSaleStaySoWhenOnlyTheirIDsChange(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	e := enginetest.Open(t)
	putChart(t, e, "hall", hallWithIDs("old-"))
	source := must(e.CreateEvent(ctx, engine.EventSpec{
		VenueID: "hall", ChartID: "hall", EventDate: "2099-05-01", Prices: map[string]engine.Money{"all": euros(1000)},
		Channels: map[string]engine.Channel{"press": {Key: "the-key-of-the-press", SeatIDs: []string{"old-2"}}},
	}))(t).EventID
	must(e.Block(ctx, engine.BlockRequest{EventID: source, SeatIDs: []string{"old-1"}, Areas: []engine.AreaRequest{{AreaID: "old-pit", Quantity: 5}}, IdempotencyKey: newKey()}))(t)
	putChart(t, e, "hall", hallWithIDs("new-"))

	copied := must(e.CopyEvent(ctx, engine.EventCopy{EventChange: engine.EventChange{EventID: source, Change: func(s *engine.EventSpec) error {
		s.EventDate = "2099-05-02"
		return nil
	}}}))(t).EventID
	must(e.ChangeEvent(ctx, engine.EventChange{EventID: source, Change: func(s *engine.EventSpec) error {
		s.SeatPrices = map[string]pricing.SeatPrice{"old-3": {Money: euros(9000)}}
		return nil
	}}))(t)
	if moved := must(e.ChangeChart(ctx, engine.ChartChange{EventID: source, ChartID: "hall"}))(t); len(moved.Warnings) > 0 {
		t.Errorf("the move loses %v", moved.Warnings)
	}

	for _, event := range []string{source, copied} {
		for what, r := range map[string]engine.HoldRequest{
			"the blocked seat":   {SeatIDs: []string{"new-1"}},
			"the channel's seat": {SeatIDs: []string{"new-2"}},
			"a blocked place":    {Areas: []engine.AreaRequest{{AreaID: "new-pit", Quantity: 1}}},
		} {
			r.EventID = event
			r.HolderID = "ada"
			wantIs(t, event+", "+what, errOf(e.Hold(ctx, r)), engine.ErrSeatsUnavailable)
		}
		hold(t, e, event, "new-4")
	}
	if got := hold(t, e, source, "new-3").Amount; got != euros(9000) {
		t.Errorf("the seat with its own price costs %v", got)
	}
}
